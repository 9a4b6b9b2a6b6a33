/**
 * Git reports a conflict when two changes merely touch, or when one side moves the lines
 * that the other changes. This settles those cases, and leaves the real conflicts to git.
 */
import { type MergeInput, type MergeResult, merge } from '../../base/cli/git.ts'
import {
  applyHunks,
  type Hunk,
  hunksBetween,
  pairLines,
} from '../../base/source/line-diff.ts'

/** A method or function, up to its parameters. */
const METHOD_HEADER = /^ {0,2}\w[\w <>]*\(/

const TAG_SEPARATOR = '\u0001'

/** Like `merge`, but with conflicts only where both sides change the same lines. */
export function mergeHunks(
  target: MergeInput,
  base: string,
  edit: MergeInput,
): MergeResult {
  const shared = shareHunks(target.text, base, edit.text)
  const tag = (text: string): string => withMethodNames(text.split('\n')).join('\n')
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
  return {
    base: applyHunks(baseLines, inBase),
    edited: applyHunks(editedLines, inEdited),
  }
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
    this.moved = pairMovedLines(before, after, this.kept)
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

/** Lines count as kept only within their method. Otherwise they have moved. */
function withMethodNames(lines: readonly string[]): string[] {
  let method = ''
  return lines.map((line) => {
    method = METHOD_HEADER.exec(line)?.[0] ?? method
    const key = line + TAG_SEPARATOR + method
    if (/^ {0,2}\}$/.test(line)) method = ''
    return key
  })
}

/** Pairs the lines that aren't in `kept`, ignoring their indentation. */
function pairMovedLines(
  before: readonly string[],
  after: readonly string[],
  kept: ReadonlyMap<number, number>,
): Map<number, number> {
  const taken = new Set(kept.values())
  const from = [...before.keys()].filter((i) => !kept.has(i))
  const to = [...after.keys()].filter((i) => !taken.has(i))
  const pairs = pairLines(
    from.map((i) => before[i]?.trim() ?? ''),
    to.map((i) => after[i]?.trim() ?? ''),
  )
  return new Map([...pairs].map(([i, j]) => [from[i] ?? 0, to[j] ?? 0]))
}

/** Whole methods and functions come with a blank line. */
function methodHeaders(lines: readonly string[]): string[] {
  return lines.includes('') ? lines.filter((line) => METHOD_HEADER.test(line)) : []
}
