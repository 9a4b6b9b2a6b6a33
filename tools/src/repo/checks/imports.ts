import { join } from 'node:path'
import { execa } from 'execa'
import { globSync } from 'tinyglobby'
import { readText } from '../../base/cli/files/read-text.ts'
import { ROOT } from '../../base/cli/root.ts'

/** The part of dependency-cruiser's output that is used here. */
interface CruiseOutput {
  readonly summary: {
    readonly totalCruised: number
    readonly violations: readonly {
      readonly from: string
      readonly to: string
      readonly rule: { readonly name: string }
      readonly cycle?: readonly { readonly name: string }[]
    }[]
  }
}

export interface ImportReport {
  readonly modules: number
  /** One message per violation, naming the import and the rule. */
  readonly problems: readonly string[]
}

/** Checks the imports in the tools against tools/.dependency-cruiser.js. */
export function checkToolImports(root: string): Promise<ImportReport> {
  return cruise(root, '.dependency-cruiser.js', ['tools/src', 'scripts', 'playground'])
}

/** Exercises and puzzles are copies of a part, so they depend on whatever it imports. */
const FOR_PARTS = ['harness', 'http', 'part-config', 'simulator', 'testing'].map(
  (name) => `tools/${name}`,
)
const TOOLS_IMPORT = /(?<=\b(?:from|import)\s*\(?')(?:\.\.\/)*tools\b[^']*/g

/** Checks the parts and the server against .dependency-cruiser.parts.js and `FOR_PARTS`. */
export async function checkPartImports(
  root: string,
  parts: readonly string[],
): Promise<ImportReport> {
  const folders = [...parts, 'server'].map((name) => `${name}/src`)
  const { modules, problems } = await cruise(
    root,
    '.dependency-cruiser.parts.js',
    folders,
  )
  const patterns = parts.map((part) => `${part}/{*,src/**/*,test/**/*}.ts`)
  const unlisted = globSync(patterns, { cwd: root }).flatMap((file) =>
    (readText(join(root, file)).match(TOOLS_IMPORT) ?? [])
      .filter((specifier) => !FOR_PARTS.includes(specifier))
      .map(
        (specifier) =>
          `${file} → ${specifier}: a part may import ${FOR_PARTS.join(', ')}`,
      ),
  )
  return { modules, problems: [...problems, ...unlisted] }
}

async function cruise(
  root: string,
  rulesFile: string,
  folders: readonly string[],
): Promise<ImportReport> {
  const toolsDir = join(ROOT, 'tools')
  const options = ['--config', join(toolsDir, rulesFile), '--output-type', 'json']
  // macOS may leave a binary ._NAME beside each file.
  options.push('--exclude', '/[.]_')
  // It doesn't run under tsx, so it needs its own process.
  const { stdout } = await execa('depcruise', [...options, ...folders], {
    cwd: root,
    preferLocal: true,
    localDir: toolsDir,
  })
  const { totalCruised, violations } = (JSON.parse(stdout) as CruiseOutput).summary
  return {
    modules: totalCruised,
    problems: violations.map(({ from, to, rule, cycle }) => {
      const importChain = cycle ? cycle.map(({ name }) => name) : [to]
      return `${[from, ...importChain].join(' → ')}: ${rule.name}`
    }),
  }
}
