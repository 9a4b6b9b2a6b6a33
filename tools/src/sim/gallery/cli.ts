import { resolve } from 'node:path'
import { redirectTempDir } from '../../base/cli/cleanup.ts'
import { createProgram } from '../../base/cli/command.ts'
import { EXIT_USAGE, runMain, UsageError } from '../../base/cli/exit.ts'
import { describeMutedCall, muteConsole } from '../../base/cli/terminal/mute-console.ts'
import {
  colorize,
  colorizeDiff,
  printError,
  printLine,
  printRow,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import {
  compileWithBug,
  findGalleryBug,
  type GalleryBug,
  readGallery,
} from '../../base/parts/gallery-bugs.ts'
import {
  EXIT_VIOLATION,
  type ExploreOptions,
  formatSeedFlags,
  withSearchOptions,
} from '../explore/options.ts'
import { type Finding, showCounterexample, showFinding } from '../explore/report.ts'
import { loadPart } from '../explore/run/load.ts'
import { describeScheduleSize } from '../explore/schedules/describe.ts'
import { generateSchedule } from '../explore/schedules/generate.ts'
import { generatorOptionsFor, showSearchProgress } from '../explore/search.ts'
import {
  findShortestCase,
  readShortestCases,
  saveShortestCase,
} from '../explore/shortest.ts'
import { Explorer } from '../explore/workers/explorer.ts'

/** If a bug needs more seeds than this, the schedule generator needs improving. */
const DEFAULT_SEEDS = 10_000

interface RunOptions extends ExploreOptions {
  readonly all: boolean
}

/** A row of the results table. The field names are part of the JSON output. */
interface ResultRow {
  readonly name: string
  readonly found: boolean
  /** How many seeds it took, including the one that found it. */
  readonly seeds: number
  readonly invariant: string | null
}

const HELP = `
Each bug is a small change to a part, and is stored as a diff in tools/gallery/.

Examples:
  npm run gallery -- list               list the bugs
  npm run gallery -- show figure-8      show what a bug violates, and its diff
  npm run gallery -- run figure-8       find a failing schedule and show its
                                        timeline
  npm run gallery -- run --all          search for every bug
  npm run gallery -- run --all --json   print rows of { name, found, seeds,
                                        invariant }
  npm run gallery -- shortest figure-8  find and save the shortest
                                        counterexample

Exit codes:
  0  every requested bug was found
  1  a bug was not found
  2  unknown bug or option, or the bug's diff no longer applies`

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  let exitCode = 0
  const command = createProgram('npm run gallery --')
    .description('Browse known Raft bugs and watch the explorer find them.')
    .addHelpText('after', HELP)
  command
    .command('list')
    .description('list the bugs by group')
    .action(() => {
      exitCode = listBugs()
    })
  command
    .command('show')
    .description('show what a bug violates, where it was seen, and its diff')
    .argument('<name>')
    .action((name: string) => printBug(findGalleryBug(name)))
  withSearchOptions(command.command('run'), DEFAULT_SEEDS)
    .description('search for a schedule that exposes a bug')
    .argument('[name]')
    .option('--all', 'search for every bug in the gallery', false)
    .action(async (name: string | undefined, options: RunOptions) => {
      exitCode = await runCommand(name, options)
    })
  command
    .command('shortest')
    .description('find and save the shortest counterexample for each bug')
    .argument('<names...>')
    .action(async (names: readonly string[]) => {
      exitCode = await findShortestRuns(names.map(findGalleryBug))
    })
  await command.parseAsync()
  return exitCode
}

/** Takes about a minute per bug. @returns the exit code. */
async function findShortestRuns(bugs: readonly GalleryBug[]): Promise<number> {
  let missed = 0
  for (const bug of bugs) {
    const failingCase = await findShortestCase(bug)
    await saveShortestCase(bug.name, failingCase)
    const summary =
      failingCase &&
      `${describeScheduleSize(failingCase.schedule)}: ${failingCase.violation.message}`
    printRow(`${bug.name}  `, summary ?? 'not found')
    if (!failingCase) missed += 1
  }
  return missed > 0 ? EXIT_VIOLATION : 0
}

function listBugs(): number {
  const { bugs, problems } = readGallery()
  const width = Math.max(...bugs.map(({ name }) => name.length))
  let group = ''
  for (const bug of bugs) {
    if (bug.group !== group)
      printLine(`${group ? '\n' : ''}${colorize('bold', bug.group)}`)
    group = bug.group
    printRow(`  ${bug.name.padEnd(width)}  `, bug.title)
  }
  return reportProblems(problems)
}

/** @returns the exit code for these problems. */
function reportProblems(problems: readonly string[]): number {
  for (const problem of problems) printError(`error: ${problem}`)
  return problems.length > 0 ? EXIT_USAGE : 0
}

function printBug({ title, breaks, seen, description, diff }: GalleryBug): void {
  printLine(`${colorize('bold', title)}\n\n${description}\n`)
  printRow('Violates  ', breaks)
  printRow('Seen      ', `${seen}\n`)
  printLine(colorizeDiff(diff))
}

async function runCommand(
  name: string | undefined,
  options: RunOptions,
): Promise<number> {
  if (options.all === (name !== undefined)) {
    throw new UsageError('specify either one bug name or --all')
  }
  redirectTempDir('raft-explore-')
  muteConsole((call) => printError(describeMutedCall(call)))
  const explorer = await Explorer.create(options.jobs)
  try {
    if (name === undefined) return await runAll(explorer, options)
    return await runOne(explorer, findGalleryBug(name), options)
  } finally {
    await explorer.close()
  }
}

async function runOne(
  explorer: Explorer,
  bug: GalleryBug,
  options: RunOptions,
): Promise<number> {
  const { row, finding } = await searchForBug(explorer, bug, options)
  if (options.json) {
    printVerbatim(JSON.stringify(row))
  } else {
    printBug(bug)
    if (finding) {
      const outDir = resolve(options.outDir)
      await printShortestRun(bug.name, finding.code, outDir)
      // The run that opens in the browser comes last, so that it stays on the screen.
      await showFinding(finding, { outDir, open: options.open })
    } else {
      printLine(`\nNot found in ${row.seeds} seeds.`)
    }
  }
  return row.found ? 0 : EXIT_VIOLATION
}

/** The explorer's run is one of many, so also show the shortest known one, if any. */
async function printShortestRun(
  name: string,
  code: string,
  outDir: string,
): Promise<void> {
  const shortest = readShortestCases()[name]
  if (!shortest) return
  printLine(
    `\nThe shortest known run, with ${describeScheduleSize(shortest.schedule)}:\n`,
  )
  await showCounterexample(
    await loadPart(code),
    { ...shortest, mistake: name },
    { outDir, open: false },
  )
}

async function runAll(explorer: Explorer, options: RunOptions): Promise<number> {
  const { bugs, problems } = readGallery()
  const width = Math.max(...bugs.map(({ name }) => name.length))
  const rows: ResultRow[] = []
  if (!options.json)
    printLine(colorize('bold', `${'bug'.padEnd(width)}  seeds  invariant`))
  for (const bug of bugs) {
    const { row } = await searchForBug(explorer, bug, options)
    rows.push(row)
    const seeds = String(row.seeds).padStart(5)
    const text = `${row.name.padEnd(width)}  ${seeds}  ${row.invariant ?? 'NOT FOUND'}`
    if (!options.json) printLine(row.found ? text : colorize('red', text))
  }
  const missed = rows.filter(({ found }) => !found)
  if (options.json) printVerbatim(JSON.stringify(rows))
  else
    printLine(
      `\n${rows.length - missed.length} of ${rows.length} bugs found; ${summarizeSeeds(rows)}`,
    )
  return reportProblems(problems) || (missed.length > 0 ? EXIT_VIOLATION : 0)
}

async function searchForBug(
  explorer: Explorer,
  bug: GalleryBug,
  baseOptions: RunOptions,
): Promise<{ row: ResultRow; finding: Finding | null }> {
  const { name, lease } = bug
  const options = { ...baseOptions, ...(lease && { lease }) }
  const code = await compileWithBug(bug)
  const part = await loadPart(code)
  const generatorOptions = generatorOptionsFor(part, options)
  const { from, seeds } = options
  const search = { code, from, seeds, generatorOptions, keepGoing: false }
  const progress = await showSearchProgress(name, seeds)
  const tally = await explorer
    .search(search, (soFar) => progress.update(soFar.seeds))
    .finally(progress.stop)
  const [first] = tally.found
  if (!first)
    return { row: { name, found: false, seeds, invariant: null }, finding: null }
  const { seed, violation } = first
  const { invariant } = violation
  return {
    row: { name, found: true, seeds: seed - from + 1, invariant },
    finding: {
      part: bug.part,
      mistake: name,
      code,
      foundWithSeed: seed,
      violation,
      schedule: generateSchedule(seed, generatorOptions, part),
      replay: `npm run gallery -- run ${name} --from ${seed}${formatSeedFlags(options)}`,
    },
  }
}

function summarizeSeeds(rows: readonly ResultRow[]): string {
  const seeds = rows.map((row) => row.seeds).sort((a, b) => a - b)
  return `half of them within ${seeds[seeds.length >> 1]} seeds, all within ${seeds.at(-1)}`
}
