/** Matches the start of a new line, as opposed to a wrapped continuation. */
const BEGINNING =
  /^(?:\{"(?:level|time|Time)":|=== |##\[error\]|(?:\d{4}\/\d\d\/\d\d )?\d\d:\d\d:\d\d(?:\.\d+)? \[|\s*--- [A-Z]{4}: |\s+\S+\.go:\d+: |(?:PASS|FAIL|ok|panic:)(?:\s|$))/

/** Nobody reads logs in a narrower terminal. */
const LEAST_WIDTH = 40

/**
 * Rejoins lines that were hard-wrapped when they were copied from a terminal. We infer
 * the terminal's width when one of the longest lines ends inside brackets.
 */
export class Wrapping {
  /** How many lines were joined to the previous ones. */
  private joined = 0
  /** How many lines end within brackets, but not at that width. */
  private doubtful = 0
  private width: number | null = null
  /** The batch in which the width was last searched for. */
  private searched: readonly unknown[] | null = null

  /**
   * Returns the joined line, or null if `next` is not a continuation.
   *
   * @param before the line so far, and the `length` of its last fragment.
   * @param lines the batch that contains `next`.
   */
  join<Line>(
    before: { readonly text: string; readonly length: number },
    next: string,
    lines: readonly Line[],
    textOf: (line: Line) => string,
  ): string | null {
    if (before.length < LEAST_WIDTH || BEGINNING.test(next)) return null
    if (this.width === null && this.searched !== lines) {
      this.width = widthOf(lines.map(textOf))
      this.searched = lines
    }
    // Terminals do not copy a space at the end of a line.
    const lost = (this.width ?? 0) - before.length
    if (lost === 0 || lost === 1) {
      this.joined += 1
      return before.text + ' '.repeat(lost) + next
    }
    if (isCut(before.text)) this.doubtful += 1
    return null
  }

  /** Warnings to show the user. */
  notes(): string[] {
    const { joined, doubtful, width } = this
    const notes: string[] = []
    if (joined > 0) {
      notes.push(`rejoined lines that a terminal had wrapped at ${width} characters`)
    }
    if (doubtful > 0) {
      notes.push(
        `${doubtful} lines end inside brackets, as if a terminal had wrapped them; ` +
          'save the output to a file instead of copying it',
      )
    }
    return notes
  }
}

/** The width at which lines were wrapped, or null if it cannot be determined. */
function widthOf(lines: readonly string[]): number | null {
  const width = lines.reduce((most, { length }) => Math.max(most, length), 0)
  const isWrapped = lines.some((line, i) => {
    const next = lines[i + 1]
    if (line.length < width - 1 || next === undefined) return false
    return isCut(line) && !BEGINNING.test(next)
  })
  return isWrapped ? width : null
}

/** Whether an event's line ends inside brackets. */
function isCut(text: string): boolean {
  if (!BEGINNING.test(text)) return false
  const opening = text.match(/[[{(]/g)?.length ?? 0
  return opening > (text.match(/[\]})]/g)?.length ?? 0)
}
