/**
 * Git reports a conflict when two changes merely touch, or when one side moves the lines
 * that the other changes. This settles those cases, and leaves the real conflicts to git.
 */
import { diffArrays } from 'diff'
import { type MergeInput, type MergeResult, merge } from '../../base/cli/git.ts'

/** A method or function, up to its parameters. */
const METHOD_HEADER = /^ {0,2}\w[\w <>]*\(/

const TAG_SEPARATOR = '\u0001'

/** Replaces the lines from `start` up to `end`. If they are equal, it inserts. */
interface Hunk {
  readonly start: number
  readonly end: number
  readonly lines: readonly string[]
}

/** Like `merge`, but with conflicts only where both sides change the same lines. */
export function mergeHunks(
  target: MergeInput,
  base: string,
  edit: MergeInput,
): MergeResult {
  const shared = shareHunks(target.text, base, edit.text)
  const tag = (text: string): string =>
    withMethodNames(text.split('\n'))
      .map(([, line]) => line)
      .join('\n')
  const { text, hasConflicts } = merge(
    { ...target, text: tag(target.text) },
    tag(shared.base),
    { ...edit, text: tag(shared.edited) },
  )
  const lines = text.split('\n').map((line) => line.split(TAG_SEPARATOR)[0])
  return { text: lines.join('\n'), hasConflicts }
}

/** Copies to both `base` and `edited` the target's hunks that don't overlap the edit. */
function shareHunks(
  target: string,
  base: string,
  edited: string,
): { readonly base: string; readonly edited: string } {
  const [baseLines, editedLines] = [base.split('\n'), edited.split('\n')]
  const lineMap = new LineMap(baseLines, editedLines)
  const shared = hunksBetween(baseLines, target.split('\n')).flatMap((hunk) => {
    const placed = lineMap.place(hunk)
    return placed ? [{ hunk, placed }] : []
  })
  const [inBase, inEdited] = [shared.map((s) => s.hunk), shared.map((s) => s.placed)]
  return { base: apply(baseLines, inBase), edited: apply(editedLines, inEdited) }
}

/** Knows where an edit has put each line. */
class LineMap {
  private readonly before: readonly string[]
  private readonly after: readonly string[]
  private readonly kept: ReadonlyMap<number, number>
  /** Lines that are now elsewhere, or indented differently. */
  private readonly moved: ReadonlyMap<number, number>

  constructor(before: readonly string[], after: readonly string[]) {
    this.before = before
    this.after = after
    this.kept = pairLines(withMethodNames(before), withMethodNames(after))
    const taken = new Set(this.kept.values())
    const trimmed = (lines: readonly string[]): NumberedLine[] =>
      lines.map((line, i) => [i, line.trim()])
    this.moved = pairLines(
      trimmed(before).filter(([i]) => !this.kept.has(i)),
      trimmed(after).filter(([i]) => !taken.has(i)),
    )
  }

  /** The same hunk for the edited lines, or null if the edit overlaps it. */
  place(hunk: Hunk): Hunk | null {
    const { start, end, lines } = hunk
    if (start === end) return this.placeInsertion(hunk)
    const first = this.find(start)
    if (first === undefined) return null
    for (let i = start; i < end; i += 1) {
      if (this.find(i) !== first + i - start) return null
    }
    return { start: first, end: first + end - start, lines: this.indent(lines, start) }
  }

  private placeInsertion({ start, lines }: Hunk): Hunk | null {
    const at = (index: number, neighbor: number): Hunk => ({
      start: index,
      end: index,
      lines: this.indent(lines, neighbor),
    })
    const [above, below] = [this.find(start - 1), this.find(start)]
    if (above !== undefined && above + 1 === below) return at(below, start)
    const [keptAbove, keptBelow] = [this.kept.get(start - 1), this.kept.get(start)]
    if (keptAbove === undefined)
      return keptBelow === undefined ? null : at(keptBelow, start)
    if (keptBelow === undefined) return at(keptAbove + 1, start - 1)
    // Both sides insert here. The order matters for statements, but not for methods.
    const ours = methodHeaders(this.after.slice(keptAbove + 1, keptBelow))
    const theirs = methodHeaders(lines)
    const areMethods = ours.length > 0 && theirs.length > 0
    return areMethods && !ours.some((header) => theirs.includes(header))
      ? at(keptBelow, start)
      : null
  }

  private find(index: number): number | undefined {
    return this.kept.get(index) ?? this.moved.get(index)
  }

  /** Shifts `lines` as far as the edit has shifted the line at `index`. */
  private indent(lines: readonly string[], index: number): string[] {
    const depth = (line = ''): number => line.length - line.trimStart().length
    const shift = depth(this.after[this.find(index) ?? -1]) - depth(this.before[index])
    return lines.map(
      (line) => line && ' '.repeat(Math.max(0, depth(line) + shift)) + line.trimStart(),
    )
  }
}

type NumberedLine = readonly [index: number, text: string]

/** Lines count as kept only within their method. Otherwise they have moved. */
function withMethodNames(lines: readonly string[]): NumberedLine[] {
  let method = ''
  return lines.map((line, i) => {
    method = METHOD_HEADER.exec(line)?.[0] ?? method
    const key = line + TAG_SEPARATOR + method
    if (/^ {0,2}\}$/.test(line)) method = ''
    return [i, key]
  })
}

function pairLines(
  before: readonly NumberedLine[],
  after: readonly NumberedLine[],
): Map<number, number> {
  const texts = (lines: readonly NumberedLine[]): string[] => lines.map(([, t]) => t)
  const pairs = new Map<number, number>()
  let [i, j] = [0, 0]
  for (const { added, removed, count } of diffArrays(texts(before), texts(after))) {
    for (let k = 0; k < count && !added && !removed; k += 1)
      pairs.set(before[i + k]?.[0] ?? 0, after[j + k]?.[0] ?? 0)
    if (!added) i += count
    if (!removed) j += count
  }
  return pairs
}

function hunksBetween(before: readonly string[], after: readonly string[]): Hunk[] {
  const pairs = pairLines([...before.entries()], [...after.entries()])
  const hunks: Hunk[] = []
  let [start, from] = [0, 0]
  for (const [end, to] of pairs.set(before.length, after.length)) {
    if (end > start || to > from)
      hunks.push({ start, end, lines: after.slice(from, to) })
    start = end + 1
    from = to + 1
  }
  return hunks
}

/** Whole methods and functions come with a blank line. */
function methodHeaders(lines: readonly string[]): string[] {
  return lines.includes('') ? lines.filter((line) => METHOD_HEADER.test(line)) : []
}

function apply(lines: readonly string[], hunks: readonly Hunk[]): string {
  const result = [...lines]
  for (const hunk of hunks
    .toSorted((a, b) => a.start - b.start || a.end - b.end)
    .reverse())
    result.splice(hunk.start, hunk.end - hunk.start, ...hunk.lines)
  return result.join('\n')
}
