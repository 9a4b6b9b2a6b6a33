/** Applies a diff by its code alone, so that links survive the rewording of comments. */
import { parsePatch, type StructuredPatchHunk } from 'diff'

/** Strings are matched too, because `//` inside one starts no comment. */
const STRING_OR_COMMENT = /(['"`])(?:\\.|(?!\1)[^\\])*\1?|\/\/.*|\/\*.*?(?:\*\/|$)/g
/** A hunk can begin inside a block comment, so we recognize its lines by their star. */
const COMMENT_CONTINUATION = /^\s*\*(\s|\/|$)/

interface Line {
  readonly index: number
  /** Without comments or indentation. */
  readonly code: string
  readonly isBlank: boolean
}

/**
 * The file keeps its own comments, even those that the diff removes.
 *
 * @returns false if the code that the diff changes is not there.
 * @throws Error if the diff is malformed.
 */
export function applyIgnoringComments(text: string, diff: string): string | false {
  const source = text.split('\n')
  const lines = source.map(parseLine)
  const hunks = parsePatch(diff).flatMap((patch) => patch.hunks)
  const output: string[] = []
  let cursor = 0
  let shift = 0
  const copyUpTo = (end: number) => {
    output.push(...source.slice(cursor, end))
    cursor = end
  }
  for (const hunk of withoutCommentFragments(hunks)) {
    const match = locateHunk(hunk, lines, cursor, shift)
    if (!match) {
      if (hunk.lines.some(changesCode)) return false
      continue
    }
    shift = match.shift
    copyUpTo(match.indexes[0] ?? cursor)
    for (const line of hunk.lines) {
      if (line.startsWith('+')) output.push(line.slice(1))
      else if (codeOf(line.slice(1)) !== '') {
        const index = match.indexes.shift() ?? cursor
        copyUpTo(line.startsWith('-') ? index : index + 1)
        cursor = index + 1
      }
    }
  }
  copyUpTo(source.length)
  const result = output.join('\n')
  return result !== text && result
}

/**
 * Finds the hunk's code lines at or after `from`. Among several matches, it prefers one
 * with comments and blank lines in the same places, and then the nearest, as patch does.
 */
function locateHunk(
  hunk: StructuredPatchHunk,
  lines: readonly Line[],
  from: number,
  expectedShift: number,
): { indexes: number[]; shift: number } | undefined {
  const oldLines = hunk.lines
    .filter((line) => !line.startsWith('+'))
    .map((line, index) => parseLine(line.slice(1), index))
  const oldCodeLines = oldLines.filter(({ code }) => code !== '')
  const [first] = oldCodeLines
  if (!first) return undefined
  const codeLines = lines.slice(from).filter(({ code }) => code !== '')
  const matches = codeLines.flatMap((line, at) => {
    if (!oldCodeLines.every(({ code }, i) => codeLines[at + i]?.code === code)) return []
    const start = line.index - first.index
    const { length: score } = oldLines.filter(({ index, code, isBlank }) => {
      const other = lines[start + index]
      return other?.code === code && other.isBlank === isBlank
    })
    const indexes = codeLines
      .slice(at, at + oldCodeLines.length)
      .map(({ index }) => index)
    const shift = start + 1 - hunk.oldStart
    return [{ indexes, shift, score, distance: Math.abs(shift - expectedShift) }]
  })
  // Closing brackets are everywhere, so choosing among them would be a guess.
  if (matches.length > 1 && !oldCodeLines.some(({ code }) => /\w/.test(code)))
    return undefined
  return matches.sort((a, b) => b.score - a.score || a.distance - b.distance)[0]
}

/** Drops lines added to an existing block comment: outside it, they would not compile. */
function withoutCommentFragments(
  hunks: readonly StructuredPatchHunk[],
): StructuredPatchHunk[] {
  let inAddedComment = false
  const isKept = (line: string, at: number, lines: readonly string[]): boolean => {
    if (!line.startsWith('+')) return !line.startsWith('\\')
    const text = line.slice(1)
    if (inAddedComment) {
      inAddedComment = !text.includes('*/')
      return true
    }
    if (!opensComment(text)) return !COMMENT_CONTINUATION.test(text)
    const next = lines.slice(at + 1).find((later) => /^( |\+.*\*\/)/.test(later))
    inAddedComment = !COMMENT_CONTINUATION.test(next ?? '')
    return inAddedComment
  }
  return hunks.map((hunk) => ({ ...hunk, lines: hunk.lines.filter(isKept) }))
}

/** Commenting out a block changes code too, although it adds only the delimiters. */
function changesCode(line: string): boolean {
  const text = line.slice(1)
  if (line.startsWith('+') && text.includes('/*') !== text.includes('*/')) return true
  return /^[+-]/.test(line) && codeOf(text) !== ''
}

function opensComment(text: string): boolean {
  const last = text.match(STRING_OR_COMMENT)?.at(-1) ?? ''
  return last.startsWith('/*') && !last.endsWith('*/')
}

function parseLine(text: string, index: number): Line {
  return { index, code: codeOf(text), isBlank: text.trim() === '' }
}

function codeOf(text: string): string {
  if (COMMENT_CONTINUATION.test(text)) return ''
  return text
    .replace(STRING_OR_COMMENT, (match, quote) => {
      if (!quote) return ''
      // A string with a space in it is a message, which may be reworded like a comment.
      return match.includes(' ') ? "''" : match
    })
    .trim()
}
