/** Compares two versions of a text line by line. Indexes count from 0. */
import { diffArrays } from 'diff'

/** Replaces the lines from `start` up to `end`. If they are equal, it inserts. */
export interface Hunk {
  readonly start: number
  readonly end: number
  readonly lines: readonly string[]
}

/** Maps the index of each line that is kept to its new one. */
export function pairLines(
  before: readonly string[],
  after: readonly string[],
): Map<number, number> {
  const pairs = new Map<number, number>()
  let [i, j] = [0, 0]
  for (const { added, removed, count } of diffArrays([...before], [...after])) {
    for (let k = 0; k < count && !added && !removed; k += 1) pairs.set(i + k, j + k)
    if (!added) i += count
    if (!removed) j += count
  }
  return pairs
}

/** @param keyOf lines count as equal if their keys are. */
export function hunksBetween(
  before: readonly string[],
  after: readonly string[],
  keyOf = (line: string): string => line,
): (Hunk & { readonly newStart: number })[] {
  const pairs = pairLines(before.map(keyOf), after.map(keyOf))
  const hunks = []
  let [start, newStart] = [0, 0]
  for (const [end, newEnd] of pairs.set(before.length, after.length)) {
    if (end > start || newEnd > newStart)
      hunks.push({ start, end, newStart, lines: after.slice(newStart, newEnd) })
    start = end + 1
    newStart = newEnd + 1
  }
  return hunks
}

export function applyHunks(lines: readonly string[], hunks: readonly Hunk[]): string {
  const result = [...lines]
  const sorted = hunks.toSorted((a, b) => a.start - b.start || a.end - b.end)
  for (const { start, end, lines } of sorted.reverse())
    result.splice(start, end - start, ...lines)
  return result.join('\n')
}
