/** A three-way merge of lines, which ignores what a formatter changes within a line. */
import { applyHunks, type Hunk, hunksBetween } from '../../../base/source/line-diff.ts'

export interface MergedLines {
  readonly text: string
  /** The line in `own` at which each edit starts that couldn't be made. */
  readonly conflicts: readonly number[]
}

/** Also ignores how deep a folder is, which changes its paths to the repository. */
export function normalize(code: string): string {
  return code.replaceAll(/,(?=\s*(?:[)\]}]|$))|[\s;]|\.\.\//g, '').replaceAll('"', "'")
}

/**
 * Makes the edits from `base` to `own` in `next`. Unlike git, it accepts an edit right
 * beside one of ours, such as a statement that we both add to the end of a constructor.
 */
export function mergeLines(own: string, base: string, next: string): MergedLines {
  const baseLines = base.split('\n')
  const ours = editsBetween(baseLines, next.split('\n'))
  const conflicts: number[] = []
  const accepted = editsBetween(baseLines, own.split('\n')).filter((hunk) => {
    if (ours.some((other) => isSame(hunk, other))) return false
    const overlaps = ours.some(({ start, end }) => start < hunk.end && hunk.start < end)
    if (overlaps) conflicts.push(hunk.newStart + 1)
    return !overlaps
  })
  return { text: applyHunks(baseLines, [...ours, ...accepted]), conflicts }
}

/** The lines at which the edits from `base` to `own` start. */
export function editedLines(own: string, base: string): number[] {
  return editsBetween(base.split('\n'), own.split('\n')).map(
    ({ newStart }) => newStart + 1,
  )
}

/** A formatter that wraps a line differently has changed nothing. */
function editsBetween(base: readonly string[], edited: readonly string[]) {
  return hunksBetween(base, edited, normalize).filter(
    ({ start, end, lines }) =>
      normalize(base.slice(start, end).join('')) !== normalize(lines.join('')) ||
      normalize(lines.join('')) === '',
  )
}

function isSame(a: Hunk, b: Hunk): boolean {
  const hasSameLines = normalize(a.lines.join('')) === normalize(b.lines.join(''))
  return a.start === b.start && a.end === b.end && hasSameLines
}
