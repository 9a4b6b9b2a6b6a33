/**
 * The repository-specific checks of `npm run check`. Each prints a summary line,
 * followed by any problems.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createProgram } from '../../base/cli/command.ts'
import { runMain } from '../../base/cli/exit.ts'
import { ROOT } from '../../base/cli/root.ts'
import { printError, printLine } from '../../base/cli/terminal/print.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { listParts } from '../../base/parts/find.ts'
import { currentFileList, FILE_LIST } from '../../base/parts/released-part.ts'
import {
  compareSources,
  consensusModuleMembers,
  findDriftedTests,
  minKeptPercent,
  type PartFiles,
  readFiles,
} from './copies.ts'
import { checkPartImports, checkToolImports, type ImportReport } from './imports.ts'
import { changedDiffs } from './part-diffs.ts'

interface CheckResult {
  readonly summary: string
  readonly problems: readonly string[]
}

const parts = listParts(ROOT)

process.exitCode = await runMain(async () => {
  createProgram('checks')
    .description('Checks copies between parts, and imports.')
    .parse()
  const results = [
    ...checkDrift(),
    checkFileList(),
    ...checkClassExists(),
    ...checkRaftGrowth(),
    ...checkSharedTests(),
    ...(await checkImports()),
  ]
  for (const { summary, problems } of results) {
    printLine(summary)
    for (const problem of problems) printError(`  error: ${problem}`)
  }
  return results.some(({ problems }) => problems.length > 0) ? 1 : 0
})

function readIfExists(part: string, file: string): string | null {
  const path = join(ROOT, part, file)
  return existsSync(path) ? readFileSync(path, 'utf8') : null
}

function readPartFiles(part: string): PartFiles {
  return readFiles(join(ROOT, part))
}

/** A test with the same name as in the previous part must have the same body. */
function checkSharedTests(): CheckResult[] {
  return parts.slice(1).map((part, i) => {
    const before = parts[i] as string
    const problems = findDriftedTests(
      readPartFiles(before),
      readPartFiles(part),
      before,
    ).map(
      ({ file, testName }) =>
        `${part}/${file}: ${testName} differs from ${before}; make them the ` +
        `same, or give the reason in a comment above it: // Not as in ${before}: …`,
    )
    return {
      summary: `${before} → ${part}: tests with the same name match`,
      problems,
    }
  })
}

/** The imports between modules, in tools and in the parts. */
async function checkImports(): Promise<CheckResult[]> {
  const toResult = (name: string, { modules, problems }: ImportReport) => ({
    summary: `${name}: checked the imports of ${modules} modules`,
    // Without swc it finds no modules, and no errors either.
    problems: modules > 0 ? problems : ['no modules were found; is @swc/core missing?'],
  })
  const reports = await Promise.all([
    checkToolImports(ROOT),
    checkPartImports(ROOT, parts),
  ])
  return [toResult('tools', reports[0]), toResult('parts', reports[1])]
}

/** The diff between two parts changes only on purpose. */
function checkDrift(): CheckResult[] {
  return parts.slice(1).map((part, i) => ({
    summary: `${parts[i]} → ${part}: the diff matches its recorded fingerprints`,
    problems: changedDiffs(ROOT, parts[i] as string, part).map(
      (path) =>
        `the diff between ${path} and ${parts[i]} has changed; make the edit in the ` +
        `earliest part and run ${unbroken('npm run propagate')}, or accept the new diff with ` +
        unbroken('npm run propagate -- --record'),
    ),
  }))
}

/** An upgrade of an exercise takes the files in this list. */
function checkFileList(): CheckResult {
  const recorded = readIfExists('.', FILE_LIST) ?? ''
  // A reader may have added tests.
  const isNewTest = (line: string) =>
    line.endsWith('.test.ts') &&
    !recorded.includes(`${line.slice(line.lastIndexOf(' '))}\n`)
  const lines = currentFileList(ROOT).split('\n')
  const isCurrent = lines.filter((line) => !isNewTest(line)).join('\n') === recorded
  const problem = `it is out of date; run ${unbroken('npm run propagate -- --record')}`
  return {
    summary: `${FILE_LIST} lists the parts' files`,
    problems: isCurrent ? [] : [problem],
  }
}

/** Every part has a ConsensusModule. */
function checkClassExists(): CheckResult[] {
  return parts
    .filter(
      (part) =>
        consensusModuleMembers(readIfExists(part, 'src/raft.ts') ?? '').length === 0,
    )
    .map((part) => ({
      summary: part,
      problems: [`${part}/src/raft.ts must have a class ConsensusModule`],
    }))
}

/** Each part should only add to raft.ts, changing few lines and moving nothing. */
function checkRaftGrowth(): CheckResult[] {
  return parts.slice(1).flatMap((part, i) => {
    const before = parts[i] as string
    const [oldSource, newSource] = [
      readIfExists(before, 'src/raft.ts'),
      readIfExists(part, 'src/raft.ts'),
    ]
    if (oldSource === null || newSource === null) return []
    const { lines, kept, reindented, missing, moved } = compareSources(
      oldSource,
      newSource,
    )
    const percent = (100 * kept) / lines
    const ratio = `${kept} of ${lines} lines (${percent.toFixed(1)}%)`
    return {
      summary: `${before} → ${part} raft.ts: ${ratio} are kept, ${reindented.length} reindented`,
      problems: [
        ...(percent < minKeptPercent(part)
          ? [
              `${part} must keep at least ${minKeptPercent(part)}% of the lines; make the edit in ${before} too`,
            ]
          : []),
        ...reindented.map((line) => `only the indentation changed: ${line.trim()}`),
        ...missing.map(
          (name) => `${part} no longer has a member ${name}; keep its name`,
        ),
        ...moved.map((name) => `${part} has moved ${name} up; keep the order`),
      ],
    }
  })
}
