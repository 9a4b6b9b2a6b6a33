/** Shows the differences between two parts as a page. */
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import type { Command } from 'commander'
import { createProgram } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { writableFolder } from '../../base/cli/files/writable.ts'
import { openPage } from '../../base/cli/open.ts'
import { ROOT } from '../../base/cli/root.ts'
import { printError, printLine, printVerbatim } from '../../base/cli/terminal/print.ts'
import { basePartName } from '../../base/parts/find.ts'
import { findFile, readParts } from './arguments.ts'
import { compareParts, filterComparison, type PartComparison } from './compare.ts'
import { SKIP_REASON } from './files.ts'
import { splitLesson } from './lesson.ts'
import { renderDiffPage, summarizeComparison } from './page.ts'

interface Options {
  readonly file?: string
  readonly solution: boolean
  readonly out?: string
  readonly open: boolean
}

const HELP = `
The page shows the later part's change notes, then the code that its chapter
teaches. From one part to the next, the changes are grouped by idea. Tests,
READMEs and plumbing are collapsed at the bottom. For an exercise or a part of
your own, the page opens on every source file that differs, except in
src/operation. Anything that isn't source code, such as keys and data, is only
named. The page is written to timelines/diff/ and opens in your browser.

Examples:
  npm run diff -- part3                       everything that part 3 changes
  npm run diff -- 2 3                         the same
  npm run diff -- part2 part3 --file raft.ts  a single file, in file order
  npm run diff -- --file part3/src/raft.ts    the same
  npm run diff -- part1 part3 --no-open --out changes.html
  npm run diff -- part1 exercises/part1       your code against the solution
                                              (asks first)

To stay in the terminal, use git:
  git diff --no-index part2/src/raft.ts part3/src/raft.ts

Exit codes:
  0  the page was written
  2  unknown part, option or file, or the page cannot be written`

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const command = createCommand().parse()
  const { file, out, open, solution } = command.opts<Options>()
  const [from, to] = readParts(command.args, file)
  if (basePartName(from) === basePartName(to) && !solution)
    await confirmShowSolution(basePartName(from))
  const unfiltered = compareParts(ROOT, from, to)
  const comparison =
    file === undefined
      ? unfiltered
      : filterComparison(unfiltered, [findFile(unfiltered, file)])
  const name = `${from}-${to}`.replaceAll('/', '-')
  const page = resolve(out ?? join(writableFolder('timelines'), 'diff', `${name}.html`))
  await writePage(page, renderDiffPage(ROOT, comparison))
  printSummary(comparison)
  const url = pathToFileURL(page).href
  printVerbatim(`page  ${url}`)
  if (open) await openPage(url)
  return 0
}

function createCommand(): Command {
  return createProgram('npm run diff --')
    .description('Shows the differences between two parts as a page.')
    .argument('[partA]', 'the earlier part; alone, the part whose changes to show')
    .argument('[partB]', 'the later part')
    .option('--solution', 'show the solution of an exercise without asking', false)
    .option('--file <name>', 'show only this file (its path, or the end of it)')
    .option('--out <file>', 'where to write the page')
    .option('--no-open', 'do not open the page in the browser')
    .addHelpText('after', HELP)
}

/** @throws UsageError when the user declines, or cannot be asked. */
async function confirmShowSolution(part: string): Promise<void> {
  if (!process.stdin.isTTY) {
    throw new UsageError(`this shows the solution of ${part}; add --solution to see it`)
  }
  process.stderr.write(`This shows the solution of ${part}. Show it? [y/N] `)
  // Without an output, readline leaves Ctrl-C and Ctrl-D to the terminal.
  const input = createInterface({ input: process.stdin })
  const { value: answer = '', done } = await input[Symbol.asyncIterator]().next()
  input.close()
  if (done) printError('')
  if (!/^y(es)?$/i.test(answer.trim())) throw new UsageError('the solution stays hidden')
}

async function writePage(file: string, page: string): Promise<void> {
  try {
    await writeFileAtomic(file, [page])
  } catch (error) {
    throw new UsageError(`the page cannot be written: ${(error as Error).message}`)
  }
}

function printSummary(comparison: PartComparison): void {
  const { from, to, leftOut } = comparison
  const [lesson, rest] = splitLesson(comparison)
  const lines = [
    `${from} → ${to}: ${summarizeComparison(comparison)}`,
    ...fileSummaryLines(lesson),
    ...(rest.paths.length > 0
      ? [`  the rest   ${summarizeComparison(rest)}; see the page`]
      : []),
    ...(leftOut.length > 0
      ? [`  left out   ${leftOut.join(', ')} (${SKIP_REASON})`]
      : []),
  ]
  printLine(lines.join('\n'))
}

/** A line for each file: those that differ in reading order, then the others. */
function fileSummaryLines({
  paths,
  changed,
  added,
  removed,
  unchanged,
}: PartComparison): string[] {
  const lines = new Map([
    ...changed.map(({ path, diff: { addedLines, deletedLines } }) => {
      return [path, `  changed    ${path}  +${addedLines} −${deletedLines}`] as const
    }),
    ...added.map(
      ({ path, lines }) => [path, `  new        ${path}  +${lines}`] as const,
    ),
    ...removed.map(
      ({ path, lines }) => [path, `  removed    ${path}  −${lines}`] as const,
    ),
  ])
  return [
    ...paths.flatMap((path) => lines.get(path) ?? []),
    ...unchanged.map((path) => `  unchanged  ${path}`),
  ]
}
