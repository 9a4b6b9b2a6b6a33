/** Shows the differences between two parts, side by side, as a page. */
import { dirname, join, relative, resolve, sep } from 'node:path'
import { createInterface } from 'node:readline'
import { pathToFileURL } from 'node:url'
import type { Command } from 'commander'
import { writeFileAtomic } from '../cli/atomic-write.ts'
import { createProgram } from '../cli/command.ts'
import { runMain, UsageError } from '../cli/exit.ts'
import { openPage } from '../cli/open.ts'
import { printError, printLine, printVerbatim } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import { writableFolder } from '../cli/writable.ts'
import { basePartName, listParts, resolvePart } from '../parts/find.ts'
import { currentPath } from '../parts/moved.ts'
import { readChapterPassages } from './chapter.ts'
import {
  compareParts,
  filterComparison,
  type PartComparison,
  SKIP_REASON,
} from './compare.ts'
import { splitLesson } from './lesson.ts'
import { readChangeNote } from './note.ts'
import { linkOnPage, renderDiffPage, summarizeComparison } from './page.ts'

interface Options {
  readonly file?: string
  readonly solution: boolean
  readonly out?: string
  readonly open: boolean
}

const HELP = `
The page shows the later part's change notes, then the files that its chapter
teaches. Tests, READMEs and plumbing are collapsed at the bottom. For an
exercise or a part of your own, the page opens on every source file that
differs, except in src/operation. The page is written to timelines/diff/ and
opens in your browser.

Examples:
  npm run diff -- part1 part2                 everything that part 2 changes
  npm run diff -- part2 part3 --file raft.ts  a single file
  npm run diff -- part1 part3 --no-open --out changes.html
  npm run diff -- part1 exercises/part1       your code next to the solution
                                              (asks first)

Exit codes:
  0  the page was written
  2  unknown part, option or file, or the page cannot be written`

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const command = createCommand().parse()
  const [from, to] = readParts(command.args)
  const { file, out, open, solution } = command.opts<Options>()
  if (basePartName(from) === basePartName(to) && !solution)
    await confirmShowSolution(basePartName(from))
  const unfiltered = compareParts(ROOT, from, to)
  const comparison =
    file === undefined
      ? unfiltered
      : filterComparison(unfiltered, [findFile(unfiltered, file)])
  const name = `${from}-${to}`.replaceAll('/', '-')
  const page = resolve(out ?? join(writableFolder('timelines'), 'diff', `${name}.html`))
  const rootUrl = relative(dirname(page), ROOT).split(sep).join('/') || '.'
  const urlOf = (target: string) =>
    linkOnPage(comparison, target) ?? `${rootUrl}/${target}`
  const laterParts = partsBetween(from, to)
  const notes = laterParts
    .map((part) => readChangeNote(ROOT, part, urlOf))
    .filter((note) => note !== null)
  const passages = laterParts.flatMap((part) =>
    readChapterPassages(ROOT, part, urlOf('docs')),
  )
  await writePage(page, renderDiffPage(comparison, notes, passages))
  printSummary(comparison)
  const url = pathToFileURL(page).href
  printVerbatim(`page  ${url}`)
  if (open) await openPage(url)
  return 0
}

function createCommand(): Command {
  return createProgram('npm run diff --')
    .description('Shows the differences between two parts, side by side, as a page.')
    .argument('<partA>', 'the earlier part')
    .argument('<partB>', 'the later part')
    .option('--solution', 'show the solution of an exercise without asking', false)
    .option('--file <name>', 'show only this file (a path within the part, or a suffix)')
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

function readParts(args: readonly string[]): [from: string, to: string] {
  const parts = listParts(ROOT)
  const [from = '', to = ''] = args.map((argument) => {
    const part = resolvePart(argument, parts)
    if (part !== null) return part
    throw new UsageError(`there is no part "${argument}"; there are ${parts.join(', ')}`)
  })
  if (from === to)
    throw new UsageError(`${from} and ${to} are the same part; name another`)
  return [from, to]
}

/** Finds a file by its current path, its former path, or a unique suffix. */
function findFile(comparison: PartComparison, name: string): string {
  const { paths } = comparison
  const matches = paths.filter((path) => `/${path}`.endsWith(`/${name}`))
  const path =
    currentPath(name, paths) ?? (matches.length === 1 ? matches[0] : undefined)
  if (path !== undefined) return path
  const candidates = matches.length > 1 ? matches : paths
  const problem = matches.length > 1 ? 'there is more than one file' : 'there is no file'
  throw new UsageError(`${problem} "${name}"; there are ${candidates.join(', ')}`)
}

/** The parts in between, each of which describes its own changes. */
function partsBetween(from: string, to: string): string[] {
  const parts = listParts(ROOT)
  const indexes = [from, to].map((part) => parts.indexOf(basePartName(part)))
  const [start, end] = indexes.sort((a, b) => a - b)
  return parts.slice((start ?? 0) + 1, (end ?? 0) + 1)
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
    ...leftOut.map((path) => `  left out   ${path}  ${SKIP_REASON}`),
    ...(rest.paths.length > 0
      ? [`  the rest   ${summarizeComparison(rest)}; see the page`]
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
