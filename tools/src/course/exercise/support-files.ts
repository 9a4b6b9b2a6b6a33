/** Everything in an exercise besides `src`: its tests, configuration and README. */
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../base/cli/files/read-text.ts'
import { dotestCommand, quoteTestName, relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { fixTestImports, pathToRoot, withPathsToRoot } from '../../base/parts/copy.ts'
import type { Files } from '../../base/parts/files.ts'
import { linkPackages, packageJsonFor } from '../../base/parts/packages.ts'
import { type ExercisePlan, parseSymbol, readPlan, shortName } from './plan.ts'

/** The solution, and files that an exercise doesn't need. */
const EXCLUDED_PATH =
  /^(src|node_modules|dist|timelines|exercise\.json|test\/(.*\/)?readme\.test\.ts)$/

/**
 * Overwrites nothing.
 *
 * @param folder has `src`, but no `test` yet.
 * @param name the exercise's path, if the folder will be renamed.
 */
export function addSupportFiles(
  root: string,
  part: string,
  folder: string,
  name = displayPath(root, folder),
): void {
  const source = join(root, part)
  const generated = generatedFiles(
    root,
    part,
    folder,
    readText(join(source, 'package.json')),
    name,
  )
  for (const [file, text] of generated) {
    if (!existsSync(join(folder, file))) writeFileSync(join(folder, file), text)
  }
  cpSync(source, folder, {
    recursive: true,
    force: false,
    filter: (file) => !EXCLUDED_PATH.test(relativePath(source, file)),
  })
  fixTestImports(root, folder)
  linkPackages(root, folder, part)
}

/** What `addSupportFiles` makes of these files of the part. */
export function supportFiles(
  root: string,
  part: string,
  folder: string,
  files: Files,
): Files {
  const toRoot = pathToRoot(root, folder)
  const copied = [...files]
    .filter(([file]) => !file.startsWith('src/') && !EXCLUDED_PATH.test(file))
    .map(([file, text]) => [file, withPathsToRoot(text, file, toRoot)] as const)
  return new Map([
    ...copied,
    ...generatedFiles(root, part, folder, files.get('package.json') ?? ''),
  ])
}

function generatedFiles(
  root: string,
  part: string,
  folder: string,
  packageJson: string,
  name = displayPath(root, folder),
): Files {
  return new Map([
    // With a name of its own, editors treat the package separately.
    [
      'package.json',
      packageJsonFor(root, packageJson, folder, name.replaceAll('/', '-')),
    ],
    ['tsconfig.json', exerciseTsconfig()],
    ['README.md', readmeFor(part, name, readPlan(root, part))],
  ])
}

/**
 * Allows unused names, since the code that will use them isn't written yet.
 *
 * Without `allowUnreachableCode`, "fix all on save" would delete the carried-over code
 * below a `throw`.
 */
function exerciseTsconfig(): string {
  // A part that a reader added may have no tsconfig.json of its own.
  const { compilerOptions } = JSON.parse(
    readFileSync(join(ROOT, 'tsconfig.json'), 'utf8'),
  )
  const { paths: _, ...options } = compilerOptions
  const config = {
    compilerOptions: { ...options, noUnusedLocals: false, noUnusedParameters: false },
    include: ['src', 'test'],
  }
  return `${JSON.stringify(config, null, 2)}\n`
}

function readmeFor(part: string, name: string, plan: ExercisePlan): string {
  const stages = plan.stages.flatMap(({ title, write, read, chapter }, i) => [
    `${i + 1}. **${title}** (${read}; docs/${part}.md, “${chapter}”)`,
    ...(write.length === 0
      ? ['   - nothing new to write: your existing code must pass']
      : write.map(({ symbol, sections }) => {
          return `   - \`${shortName(symbol)}\` in ${parseSymbol(symbol).file} (${sections})`
        })),
  ])
  return `# ${part}, written by you

${plan.teaches}

To debug your code, call \`this.trace('debug', 'a message')\` in \`ConsensusModule\`. \`${dotestCommand()}\` prints your message along with the other events.

The methods for you to write throw \`not yet\`, and their doc comments say what they must do. Work through the stages in order:

${stages.join('\n')}

The grader adds two final stages that inject random faults. The chapter contains the solution, so the grader points you to a spoiler-free copy.

| Command (from the repository root) | What it does |
|---|---|
| \`npm run grade -- ${name}\` | shows which stages pass, and explains the first failure |
| \`npm run grade -- ${name} --watch\` | grades again on every save |
| \`${dotestCommand(name)} ${quoteTestName('NAME')}\` | runs one test, prints the servers’ events, and writes a timeline |
| \`npm run exercise -- ${part} --give METHOD\` | fills in one method from the solution |
| \`npm run explore -- ${name}\` | searches for a fault schedule that breaks your code |
| \`npm run diff -- ${part} ${name}\` | compares your code with the solution |
`
}

export function displayPath(root: string, folder: string): string {
  const name = relativePath(root, folder)
  return name.startsWith('..') ? folder : name
}
