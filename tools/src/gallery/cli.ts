/** The bug gallery CLI: lists known Raft bugs and runs the explorer to find them. */
import { Console } from 'node:console'
import { resolve } from 'node:path'
import { program } from '../cli/command.ts'
import { keepTemporaryFilesIn } from '../cli/ending.ts'
import { EXIT_USAGE, exitCodeOf, UsageError } from '../cli/exit.ts'
import { complain, paint, paintDiff, say } from '../cli/print.ts'
import { sizeOf } from '../explore/describe.ts'
import { drawSchedule } from '../explore/draw.ts'
import { Explorer } from '../explore/explore.ts'
import { loadPart } from '../explore/load.ts'
import {
  EXIT_FOUND,
  type ExploreOptions,
  optionsOfSeed,
  withSearchOptions,
} from '../explore/options.ts'
import { drawOptionsFor, showSearch } from '../explore/search.ts'
import { findShortest, readShortest } from '../explore/shortest.ts'
import { type Finding, showFinding, showShortest } from '../explore/show.ts'
import {
  compileMistake,
  findMistake,
  type Mistake,
  readGallery,
} from '../parts/mistake.ts'

/** If a bug needs more seeds than this, the schedule generator needs improving. */
const DEFAULT_SEEDS = 10_000

interface RunOptions extends ExploreOptions {
  readonly all: boolean
}

/** A row of the results table. The field names are part of the JSON output. */
interface Row {
  readonly name: string
  readonly found: boolean
  /** How many seeds it took, including the one that found it. */
  readonly seeds: number
  readonly invariant: string | null
}

const HELP = `
Each bug removes or changes one line of Raft, and is stored as a diff in tools/gallery/.

Examples:
  npm run gallery -- list                  list the bugs
  npm run gallery -- show figure-8         show what a bug violates, and its diff
  npm run gallery -- run figure-8          find a failing schedule and show its timeline
  npm run gallery -- run --all             search for every bug
  npm run gallery -- run --all --json      print rows of { name, found, seeds, invariant }
  npm run gallery -- shortest figure-8     find and save the shortest counterexample

Exit codes:
  0  every requested bug was found
  1  a bug was not found
  2  unknown bug or option, or the bug's diff no longer applies`

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  let exitCode = 0
  const command = program('npm run gallery --')
    .description('Browse known Raft bugs and watch the explorer find them.')
    .addHelpText('after', HELP)
  command
    .command('list')
    .description('list the bugs by group')
    .action(() => {
      exitCode = list()
    })
  command
    .command('show')
    .description('show what a bug violates, where it was seen, and its diff')
    .argument('<name>')
    .action((name: string) => showMistake(findMistake(name)))
  withSearchOptions(command.command('run'), DEFAULT_SEEDS)
    .description('search for a schedule that exposes a bug')
    .argument('[name]')
    .option('--all', 'search for every bug in the gallery', false)
    .action(async (name: string | undefined, options: RunOptions) => {
      exitCode = await runAsked(name, options)
    })
  command
    .command('shortest')
    .description('find and save the shortest counterexample for each bug')
    .argument('<names...>')
    .action(async (names: readonly string[]) => {
      exitCode = await lookForShortest(names.map(findMistake))
    })
  await command.parseAsync()
  return exitCode
}

/** Takes about a minute per bug. @returns the exit code. */
async function lookForShortest(mistakes: readonly Mistake[]): Promise<number> {
  let missed = 0
  for (const mistake of mistakes) {
    const found = await findShortest(mistake)
    const told = found && `${sizeOf(found.schedule)}: ${found.violation.message}`
    say(`${mistake.name}  ${told ?? 'not found'}`)
    if (!found) missed += 1
  }
  return missed > 0 ? EXIT_FOUND : 0
}

function list(): number {
  const { mistakes, problems } = readGallery()
  const width = Math.max(...mistakes.map(({ name }) => name.length))
  let group = ''
  for (const mistake of mistakes) {
    if (mistake.group !== group)
      say(`${group ? '\n' : ''}${paint('bold', mistake.group)}`)
    group = mistake.group
    say(`  ${mistake.name.padEnd(width)}  ${mistake.title}`)
  }
  return tellProblems(problems)
}

/** @returns the exit code for these problems. */
function tellProblems(problems: readonly string[]): number {
  for (const problem of problems) complain(`error: ${problem}`)
  return problems.length > 0 ? EXIT_USAGE : 0
}

function showMistake({ title, breaks, seen, story, diff }: Mistake): void {
  say(`${paint('bold', title)}\n\n${story}\n`)
  say(`Violates  ${breaks}`)
  say(`Seen      ${seen}\n`)
  say(paintDiff(diff))
}

async function runAsked(name: string | undefined, options: RunOptions): Promise<number> {
  if (options.all === (name !== undefined)) {
    throw new UsageError('specify either one bug name or --all')
  }
  keepTemporaryFilesIn('raft-explore-')
  globalThis.console = new Console(process.stderr)
  const explorer = await Explorer.create(options.jobs)
  try {
    if (name === undefined) return await runAll(explorer, options)
    return await runOne(explorer, findMistake(name), options)
  } finally {
    await explorer.close()
  }
}

async function runOne(
  explorer: Explorer,
  mistake: Mistake,
  options: RunOptions,
): Promise<number> {
  const { row, finding } = await lookFor(explorer, mistake, options)
  if (options.json) {
    say(JSON.stringify(row))
  } else {
    showMistake(mistake)
    if (finding) {
      await showFinding(finding, { outDir: resolve(options.outDir), open: options.open })
      await tellShortest(mistake, resolve(options.outDir))
    } else {
      say(`\nNot found in ${row.seeds} seeds.`)
    }
  }
  return row.found ? 0 : EXIT_FOUND
}

/** The explorer's run is one of many, so also show the shortest known one, if any. */
async function tellShortest({ name }: Mistake, outDir: string): Promise<void> {
  const known = readShortest()[name]
  if (!known) return
  say(`\nThe shortest known run, with ${sizeOf(known.schedule)}:\n`)
  await showShortest(
    await loadPart(await compileMistake(findMistake(name))),
    { ...known, mistake: name },
    { outDir, open: false },
  )
}

async function runAll(explorer: Explorer, options: RunOptions): Promise<number> {
  const { mistakes, problems } = readGallery()
  const width = Math.max(...mistakes.map(({ name }) => name.length))
  const rows: Row[] = []
  if (!options.json) say(paint('bold', `${'bug'.padEnd(width)}  seeds  invariant`))
  for (const mistake of mistakes) {
    const { row } = await lookFor(explorer, mistake, options)
    rows.push(row)
    const seeds = String(row.seeds).padStart(5)
    const text = `${row.name.padEnd(width)}  ${seeds}  ${row.invariant ?? 'NOT FOUND'}`
    if (!options.json) say(row.found ? text : paint('red', text))
  }
  const missed = rows.filter(({ found }) => !found)
  if (options.json) say(JSON.stringify(rows))
  else
    say(`\n${rows.length - missed.length} of ${rows.length} bugs found; ${spread(rows)}`)
  return tellProblems(problems) || (missed.length > 0 ? EXIT_FOUND : 0)
}

async function lookFor(
  explorer: Explorer,
  mistake: Mistake,
  asked: RunOptions,
): Promise<{ row: Row; finding: Finding | null }> {
  const { name, lease } = mistake
  const options = { ...asked, ...(lease && { lease }) }
  const code = await compileMistake(mistake)
  const part = await loadPart(code)
  const draw = drawOptionsFor(part, options)
  const { from, seeds } = options
  const search = { code, from, seeds, draw, keepGoing: false }
  const progress = await showSearch(name, seeds)
  const tally = await explorer.search(search, (soFar) => progress.update(soFar.seeds))
  progress.stop()
  const [first] = tally.found
  if (!first)
    return { row: { name, found: false, seeds, invariant: null }, finding: null }
  const { seed, violation } = first
  const { invariant } = violation
  return {
    row: { name, found: true, seeds: seed - from + 1, invariant },
    finding: {
      part: mistake.part,
      mistake: name,
      code,
      foundWithSeed: seed,
      violation,
      schedule: drawSchedule(seed, draw, part),
      replay: `npm run gallery -- run ${name} --from ${seed}${optionsOfSeed(options)}`,
    },
  }
}

function spread(rows: readonly Row[]): string {
  const seeds = rows.map((row) => row.seeds).sort((a, b) => a - b)
  return `half of them within ${seeds[seeds.length >> 1]} seeds, all within ${seeds.at(-1)}`
}
