/** Uses excerpt markers to find the chapter passages that explain a piece of code. */
import { parseCodeBlocks, parseHeadings } from '../../base/markdown/read.ts'
import { findDeclarations } from './declarations.ts'
import { readMarkdown } from './links.ts'

/** A paragraph of a chapter that has an excerpt under it. */
export interface ChapterPassage {
  readonly part: string
  /** The heading above it. */
  readonly heading: string
  /** The file in the part, and the symbol in the file. */
  readonly path: string
  readonly symbol: string
  /** The lines in the excerpt. */
  readonly lines: readonly string[]
}

/** `excerpt: part2/src/raft.ts#ConsensusModule.submit`; a test by its name in quotes. */
const EXCERPT_MARKER = /^excerpt: (part\d+)\/([^#\s]+)#('[^']*'|\S+)/

/** The passages in a part's chapter that quote that part's own code. */
export function readChapterPassages(root: string, part: string): ChapterPassage[] {
  const text = readMarkdown(root, `docs/${part}.md`)
  const headings = parseHeadings(text)
  return parseCodeBlocks(text).flatMap(({ marker, firstLine, lines }) => {
    const [, excerptPart, path, symbol] = EXCERPT_MARKER.exec(marker) ?? []
    if (excerptPart !== part || path === undefined || symbol === undefined) return []
    const heading = headings.findLast(({ line }) => line < firstLine)?.text ?? part
    return { part, heading, path, symbol, lines }
  })
}

/** A range of lines, from 1, that a passage explains. */
interface ExplainedRange {
  readonly passage: ChapterPassage
  readonly firstLine: number
  readonly lastLine: number
}

/**
 * The lines of a file that passages explain: a declaration as a whole, but for a class,
 * which is most of the file, only the lines of the excerpt.
 */
export function explainedRanges(
  text: string,
  path: string,
  passages: readonly ChapterPassage[],
): ExplainedRange[] {
  const filePassages = passages.filter((passage) => passage.path === path)
  if (filePassages.length === 0) return []
  const declarations = findDeclarations(text, path)
  const lines = text.split('\n').map((line) => line.trim())
  return filePassages.flatMap((passage) => {
    const range =
      declarations.find(({ symbol }) => symbol === passage.symbol) ??
      findLineRange(passage.lines, lines)
    return range ? [{ passage, ...range }] : []
  })
}

/** Finds consecutive lines in others, ignoring the indentation of both. */
function findLineRange(excerpt: readonly string[], lines: readonly string[]) {
  const start = lines.findIndex((_, at) =>
    excerpt.every((line, i) => lines[at + i] === line.trim()),
  )
  if (start === -1 || excerpt.length === 0) return null
  return { firstLine: start + 1, lastLine: start + excerpt.length }
}
