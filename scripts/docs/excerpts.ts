/**
 * Keeps the code excerpts in the chapters in sync with the parts.
 *
 * A comment before a Markdown code block names the definition to show:
 *
 *     <!-- excerpt: part1/src/raft.ts#ConsensusModule.startElection -->
 *
 * To show only some of it, quote a unique fragment of the first and last lines:
 *
 *     <!-- excerpt: part1/src/raft.ts#ConsensusModule from "votedFor:" to "votesReceived" -->
 *
 * `npm run excerpts` fills the blocks, and puts a caption that links to the source below
 * each. With `--check` it changes nothing and fails if one is out of date. To refer to a
 * test, put its name in single quotes.
 *
 * The same command captions each experiment's diff with the place to edit, and updates
 * the links in docs/go.md and the README's reading times.
 */
import { isUtf8 } from 'node:buffer'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, posix, relative } from 'node:path'
import { createProgram } from '../../tools/src/base/cli/command.ts'
import { runMain } from '../../tools/src/base/cli/exit.ts'
import { writeFilesAtomic } from '../../tools/src/base/cli/files/atomic-write.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { printLine } from '../../tools/src/base/cli/terminal/print.ts'
import { unbroken } from '../../tools/src/base/cli/terminal/wrap.ts'
import { applyChange, locateChange } from '../../tools/src/base/markdown/changes.ts'
import { markdownFiles } from '../../tools/src/base/markdown/files.ts'
import {
  type CodeBlock,
  parseCodeBlocks,
  parseComments,
  UnclosedBlockError,
} from '../../tools/src/base/markdown/read.ts'
import { findDefinitions } from '../../tools/src/base/source/definitions.ts'
import { fillGoPage, GO_PAGE } from './go-page.ts'
import { fillReadingTimes, README } from './reading-times.ts'

/** Enough for a whole method, and still readable without scrolling. */
const MAX_LINES = 22

/** A problem with an excerpt. The message is printed after its file and line. */
export class ExcerptError extends Error {}

export interface FillResult {
  /** Unchanged if there are problems. */
  readonly text: string
  /** The blocks that differ from the source, with line numbers from the original. */
  readonly differences: readonly string[]
  /** Blocks that can't be filled. If there are any, no block is updated. */
  readonly problems: readonly string[]
}

interface Excerpt {
  readonly file: string
  readonly symbol: string
  readonly firstLine: number
  readonly lines: readonly string[]
}

const CAPTIONED_MARKER = /^(?:excerpt|change|add|fix):/
const CAPTION_PATTERN = /^ *<sub>(\[.*\]\(.*#L\d+.*\)|Edit .*)<\/sub>$/

/**
 * Updates a chapter's code blocks and their captions from the source.
 *
 * @param pathToRoot leads from the chapter's folder to the top of the repository.
 */
export function fillExcerpts(
  text: string,
  readSource: (file: string) => string,
  pathToRoot = '..',
): FillResult {
  const lines = text.split('\n')
  const problems = findMarkerProblems(text)
  const differences: string[] = []
  if (problems.length > 0) return { text, differences, problems }
  const blocks = parseCodeBlocks(text)
  for (let block = blocks.pop(); block; block = blocks.pop()) {
    if (!CAPTIONED_MARKER.test(block.marker)) continue
    try {
      const { code, caption } = contentsOf(block, blocks, readSource, pathToRoot)
      const start = block.firstLine - 1
      const fenceIndex = start + block.lines.length
      const hasCaption =
        lines[fenceIndex + 1] === '' && CAPTION_PATTERN.test(lines[fenceIndex + 2] ?? '')
      const end = fenceIndex + (hasCaption ? 3 : 1)
      const expected = [
        ...code,
        lines[fenceIndex]?.trim(),
        '',
        `<sub>${caption}</sub>`,
      ].map((line) => (line ? block.indentation + line : ''))
      if (expected.join('\n') === lines.slice(start, end).join('\n')) continue
      differences.unshift(
        `${block.firstLine}: differs from ${markerAddress(block.marker)}`,
      )
      lines.splice(start, end - start, ...expected)
    } catch (error) {
      if (!(error instanceof ExcerptError)) throw error
      problems.unshift(`${block.firstLine - 2}: ${error.message}`)
    }
  }
  if (problems.length > 0) return { text, differences: [], problems }
  return { text: lines.join('\n'), differences, problems }
}

/** The comments allowed in a chapter. Anything else is probably a typo. */
const MARKER_PATTERN =
  /^(?:excerpt: \S.*|run(?: exit \d+)?(?:, open at [\d.]+)?|not run: .+|(?:change|add|fix|file): \S+|clone|bugs|@content)$/

/** Catches problems that would otherwise go unnoticed, like a marker with no block. */
function findMarkerProblems(text: string): string[] {
  const crlfLine = text.split('\n').findIndex((line) => line.endsWith('\r'))
  if (crlfLine !== -1) return [`${crlfLine + 1}: has a Windows line end; use \\n alone`]
  try {
    parseCodeBlocks(text)
  } catch (error) {
    if (error instanceof UnclosedBlockError)
      return [`${error.line}: this block does not end`]
    throw error
  }
  return parseComments(text).flatMap(({ text, line, hasBlock }) => {
    if (text === null || !MARKER_PATTERN.test(text))
      return `${line}: ${NO_MARKER_MESSAGE}`
    const isStray = CAPTIONED_MARKER.test(text) && !hasBlock
    return isStray ? `${line}: no block of code follows this` : []
  })
}

const NO_MARKER_MESSAGE =
  'this comment marks nothing; a marker needs the line above a block to itself, like ' +
  '<!-- excerpt: part1/src/messages.ts#Role -->'

function markerAddress(marker: string): string {
  return marker.replace(CAPTIONED_MARKER, '').trim()
}

const ADDRESS_PATTERN =
  /^(?<file>\S+?)#(?<symbol>'.+'|\S+?)(?: from "(?<from>.+?)")?(?: to "(?<to>.+?)")?$/

/** The caption is Markdown, so that it shows on a code host as well as on the site. */
function contentsOf(
  { marker, lines: diff }: CodeBlock,
  earlierBlocks: readonly CodeBlock[],
  readSource: (file: string) => string,
  pathToRoot: string,
): { code: readonly string[]; caption: string } {
  const link = (text: string, file: string, from: number, to: number): string =>
    `[${text}](${posix.join(pathToRoot, file)}#L${from}-L${to})`
  if (marker.startsWith('excerpt:')) {
    const { file, symbol, firstLine, lines } = excerptFor(marker, readSource)
    const lastLine = firstLine + lines.length - 1
    const caption = link(`\`${symbol}\` in ${file}`, file, firstLine, lastLine)
    return { code: lines, caption }
  }
  const file = markerAddress(marker)
  // An exercise exists only in the reader's clone, and so do the lines that a fix edits.
  if (file.startsWith('exercises/') || marker.startsWith('fix:'))
    return { code: diff, caption: `Edit ${file}` }
  const place = locateChange(readSource(file), diff)
  if (!place) {
    throw new ExcerptError(
      `this diff must match ${file} in exactly one place; ` +
        `run ${unbroken('npm run propagate')}, or edit the diff`,
    )
  }
  // The reader's file has the lasting edits so far, but the link leads to our file.
  const edited = earlierBlocks
    .filter((block) => [`add: ${file}`, `fix: ${file}`].includes(block.marker))
    .reduce((text, { lines }) => applyChange(text, lines) || text, readSource(file))
  const { firstLine, lastLine } = locateChange(edited, diff) ?? place
  const range =
    firstLine === lastLine ? `line ${firstLine}` : `lines ${firstLine}–${lastLine}`
  const caption = `Edit ${link(`${file}, ${range}`, file, place.firstLine, place.lastLine)}`
  return { code: diff, caption }
}

function excerptFor(marker: string, readSource: (file: string) => string): Excerpt {
  const address = markerAddress(marker)
  const { file, symbol, from, to } = ADDRESS_PATTERN.exec(address)?.groups ?? {}
  if (!file || !symbol) {
    throw new ExcerptError(
      `"${address}" is not an address of an excerpt like part1/src/messages.ts#Role`,
    )
  }
  const definition = definitionExcerpt(readSource(file), symbol, file)
  const skippedCount = from ? findUniqueLine(definition.lines, from, address) : 0
  let lines = definition.lines.slice(skippedCount)
  if (to) lines = lines.slice(0, findFirstLine(lines, to, address) + 1)
  if (lines.length > MAX_LINES) {
    throw new ExcerptError(
      `${address} has ${lines.length} lines, more than ${MAX_LINES}; ` +
        'show a part of it, with from "…" and to "…"',
    )
  }
  return {
    file,
    symbol,
    firstLine: definition.firstLine + skippedCount,
    lines: dedent(lines),
  }
}

/** Finds the line that contains `text`, and rejects an ambiguous match. */
function findUniqueLine(
  lines: readonly string[],
  text: string,
  address: string,
): number {
  const at = findFirstLine(lines, text, address)
  const duplicate = lines.findIndex((line, i) => i > at && line.includes(text))
  if (duplicate === -1) return at
  throw new ExcerptError(`${address}: more than one line contains "${text}"`)
}

function findFirstLine(lines: readonly string[], text: string, address: string): number {
  const at = lines.findIndex((line) => line.includes(text))
  if (at === -1) throw new ExcerptError(`${address}: no line contains "${text}"`)
  return at
}

/** The lines that define `Name`, `Class.member` or a named test. */
function definitionExcerpt(source: string, symbol: string, file: string): Excerpt {
  const found = findDefinitions(source, file).filter(({ name }) => name === symbol)
  const [match] = found
  if (!match || found.length > 1) {
    const count = match ? `${found.length} definitions of` : 'no'
    throw new ExcerptError(`${file} has ${count} ${symbol}`)
  }
  const { firstLine, lastLine } = match
  return {
    file,
    symbol,
    firstLine,
    lines: source.split('\n').slice(firstLine - 1, lastLine),
  }
}

function dedent(lines: readonly string[]): string[] {
  const depths = lines.filter(Boolean).map((line) => line.search(/\S/))
  const depth = Math.min(...depths)
  return lines.map((line) => line.slice(depth))
}

/** @returns the process's exit code. */
export function main(root: string, isCheck: boolean): number {
  let failureCount = 0
  // The README goes last, because filling a chapter can change its reading time.
  const files = markdownFiles(root).sort(
    (a, b) => Number(a === README) - Number(b === README),
  )
  for (const file of files) {
    const { text, differences, problems } = fillFile(root, file)
    if (!isCheck && differences.length > 0) writeFilesAtomic([[join(root, file), text]])
    for (const problem of problems) printLine(`${file}:${problem}`)
    for (const difference of differences) {
      printLine(`${file}:${difference}${isCheck ? '' : ', and was filled again'}`)
    }
    failureCount += problems.length + (isCheck ? differences.length : 0)
  }
  if (isCheck && failureCount > 0)
    printLine('npm run excerpts updates the blocks that differ.')
  return failureCount === 0 ? 0 : 1
}

function fillFile(root: string, file: string): FillResult {
  const bytes = readFileSync(join(root, file))
  const text = bytes.toString('utf8')
  const pathToRoot = relative(dirname(file), '.')
  if (isUtf8(bytes) && file === GO_PAGE) return fillCompanion(root, text)
  if (isUtf8(bytes) && file === README) return fillReadme(root, text)
  if (isUtf8(bytes))
    return fillExcerpts(text, (source) => readSource(root, source), pathToRoot)
  const line = text.slice(0, text.indexOf('\ufffd')).split('\n').length
  const problems = [`${line}: is not UTF-8; save the file in that encoding`]
  return { text, differences: [], problems }
}

function fillCompanion(root: string, page: string): FillResult {
  const read = (file: string): string => readSource(root, file)
  // A missing file is reported along with the link to it.
  const { text, problems } = fillGoPage(page, (file) =>
    existsSync(join(root, file)) ? read(file) : '',
  )
  if (problems.length > 0) return { text: page, differences: [], problems }
  const filled = fillExcerpts(text, read)
  return text === page
    ? filled
    : { ...filled, differences: ['1: has outdated links or test names'] }
}

function fillReadme(root: string, page: string): FillResult {
  const read = (file: string): string => readSource(root, file)
  const filled = fillExcerpts(page, read, '.')
  if (filled.problems.length > 0) return filled
  // A missing chapter is reported along with the link to it.
  const { text, differences } = fillReadingTimes(filled.text, (file) =>
    existsSync(join(root, file)) ? read(file) : null,
  )
  return { text, differences: [...filled.differences, ...differences], problems: [] }
}

function readSource(root: string, file: string): string {
  const path = join(root, file)
  const isInRepository = !relative(root, path).startsWith('..')
  if (isInRepository && statSync(path, { throwIfNoEntry: false })?.isFile()) {
    return readFileSync(path, 'utf8')
  }
  throw new ExcerptError(`there is no file ${file}`)
}

if (process.argv[1] === import.meta.filename) {
  process.exitCode = await runMain(async () => {
    const command = createProgram('npm run excerpts --')
      .description('Updates the code excerpts in the chapters from the source.')
      .option('--check', 'change nothing, but fail if a block is out of date', false)
      .parse()
    return main(ROOT, command.opts<{ check: boolean }>().check)
  })
}
