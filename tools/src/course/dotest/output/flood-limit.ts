/** Output up to this many lines is never cut. */
const MAX_LINES = 400
const HEAD_LINES = 200
const TAIL_LINES = 100
/** Even a learner's own lines can be a flood. */
const MAX_KEPT_LINES = 500

interface HeldLine {
  readonly text: string
  /** The heading of the line's test. */
  readonly heading: string
  readonly isKept: boolean
}

/** Prints the start and the end of a long log, and the lines that must not be missed. */
export class FloodLimit {
  private readonly print: (text: string) => void
  private readonly held: HeldLine[] = []
  private readonly kept: HeldLine[] = []
  private count = 0
  private heading = ''

  constructor(print: (text: string) => void) {
    this.print = print
  }

  add(line: HeldLine): void {
    this.count += 1
    if (this.count <= HEAD_LINES) this.printUnderHeading(line)
    else this.held.push(line)
    if (this.count <= MAX_LINES) return
    for (const dropped of this.held.splice(0, this.held.length - TAIL_LINES)) {
      if (dropped.isKept && this.kept.length < MAX_KEPT_LINES) this.kept.push(dropped)
    }
  }

  /** @param note words the advice about the lines that were left out. */
  finish(note: (omittedCount: number) => string): void {
    const omittedCount = this.count - HEAD_LINES - this.kept.length - this.held.length
    if (omittedCount > 0) this.print(note(omittedCount))
    for (const line of [...this.kept, ...this.held]) this.printUnderHeading(line)
  }

  private printUnderHeading({ text, heading }: HeldLine): void {
    if (heading !== this.heading) this.print(heading)
    this.heading = heading
    this.print(text)
  }
}
