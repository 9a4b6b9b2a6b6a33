/** A three-way merge of lines, which ignores what a formatter changes within a line. */
import { diffArrays } from 'diff'

export interface MergedLines {
  readonly text: string
  /** The line in `own` at which each edit starts that couldn't be made. */
  readonly conflicts: readonly number[]
}

/** An edit that replaces the lines of the base from `start` up to `end`. */
interface Hunk {
  readonly start: number
  end: number
  readonly lines: string[]
  /** Where it starts in the edited text, from 1. */
  readonly line: number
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
  const ours = hunksBetween(baseLines, next.split('\n'))
  const conflicts: number[] = []
  const accepted = hunksBetween(baseLines, own.split('\n')).filter((hunk) => {
    if (ours.some((other) => isSame(hunk, other))) return false
    const overlaps = ours.some(({ start, end }) => start < hunk.end && hunk.start < end)
    if (overlaps) conflicts.push(hunk.line)
    return !overlaps
  })
  const hunks = [...ours, ...accepted].sort((a, b) => a.start - b.start || a.end - b.end)
  for (const { start, end, lines } of hunks.toReversed())
    baseLines.splice(start, end - start, ...lines)
  return { text: baseLines.join('\n'), conflicts }
}

/** The lines at which the edits from `base` to `own` start. */
export function editedLines(own: string, base: string): number[] {
  return hunksBetween(base.split('\n'), own.split('\n')).map(({ line }) => line)
}

function hunksBetween(base: readonly string[], edited: readonly string[]): Hunk[] {
  const hunks: Hunk[] = []
  let [at, editedAt] = [0, 0]
  let open: Hunk | null = null
  const changes = diffArrays(base.map(normalize), edited.map(normalize))
  for (const { added, removed, count } of changes) {
    if (added || removed) {
      open ??= { start: at, end: at, lines: [], line: editedAt + 1 }
      if (hunks.at(-1) !== open) hunks.push(open)
      if (added) open.lines.push(...edited.slice(editedAt, editedAt + count))
      else open.end += count
    } else open = null
    if (!added) at += count
    if (!removed) editedAt += count
  }
  // A formatter that wraps a line differently has changed nothing.
  return hunks.filter(
    ({ start, end, lines }) =>
      normalize(base.slice(start, end).join('')) !== normalize(lines.join('')) ||
      normalize(lines.join('')) === '',
  )
}

function isSame(a: Hunk, b: Hunk): boolean {
  const hasSameLines = normalize(a.lines.join('')) === normalize(b.lines.join(''))
  return a.start === b.start && a.end === b.end && hasSameLines
}
