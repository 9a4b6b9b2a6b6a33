/** Puts a learner's comments back into code that an upgrade has replaced. */
import { parseSync } from 'oxc-parser'
import { findDefinitions, nameAt } from '../../../base/source/definitions.ts'
import { lineAt } from '../../../base/source/text.ts'
import { normalize } from './merge-lines.ts'

interface CommentLine {
  /** Without the comment's markers. */
  readonly text: string
  /** From 0. */
  readonly index: number
}

/** The lines of comments in `own` that are in none of the `others`. */
function commentsOnlyIn(
  own: string,
  others: readonly string[],
  file: string,
): CommentLine[] {
  const known = new Set(
    others.flatMap((other) => commentsIn(other, file)).map(({ text }) => text),
  )
  return commentsIn(own, file).filter(({ text }) => !known.has(text))
}

/**
 * Each goes above the line that it was about. If that is gone, it goes above the
 * declaration, or else to the end of the file.
 *
 * @param ours the versions of the file that we gave.
 */
export function withOwnComments(
  merged: string,
  own: string,
  ours: readonly string[],
  file: string,
): string {
  const missing = commentsOnlyIn(own, [merged, ...ours], file)
  if (missing.length === 0) return merged
  const [lines, ownLines] = [merged.split('\n'), own.split('\n')]
  const definitions = findDefinitions(merged, file)
  const ownDefinitions = findDefinitions(own, file)
  const codeOf = (line: string) => normalize(line.replace(/\/[/*].*|^\s*\*.*/, ''))
  const placeOf = ({ index }: CommentLine): number => {
    const at = ownLines.findIndex((line, i) => i >= index && codeOf(line) !== '')
    const name = nameAt(ownDefinitions, at + 1)
    const range = definitions.find((each) => each.name === name)
    const [start, end] = range
      ? [range.firstLine - 1, range.lastLine]
      : [0, lines.length]
    const code = codeOf(ownLines[at] ?? '')
    const same = lines.findIndex(
      (line, i) => i >= start && i < end && /\w/.test(code) && codeOf(line) === code,
    )
    return same !== -1 ? same : range ? start : lines.length - 1
  }
  const places = missing.map(placeOf)
  return lines
    .flatMap((line, i) => [
      ...missing
        .filter((_, j) => places[j] === i)
        .map(({ text }) => `${/^\s*/.exec(line)?.[0]}// ${text}`),
      line,
    ])
    .join('\n')
}

function commentsIn(code: string, file: string): CommentLine[] {
  return parseSync(file, code).comments.flatMap(({ value, start }) => {
    const first = lineAt(code, start) - 1
    return value
      .split('\n')
      .map((line, i) => ({ text: line.replace(/^[\s*]*/, '').trim(), index: first + i }))
      .filter(({ text }) => text !== '')
  })
}
