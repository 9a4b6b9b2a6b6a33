import type { SourceLocation } from '../shared/event.ts'
import { GoReader } from './golog.ts'
import type { Fields } from './ndjson.ts'
import { plainText } from './plain.ts'
import type { Runs } from './runs.ts'

const RESULTS: ReadonlyMap<unknown, string> = new Map([
  ['pass', 'PASS'],
  ['fail', 'FAIL'],
  ['skip', 'SKIP'],
])

interface Package {
  readonly reader: GoReader
  /** The incomplete last line of output. */
  line: string
  /** Where that line began. */
  location?: SourceLocation | undefined
}

/** Reads `go test -json`, whose output events can split a line anywhere. */
export class GoJsonReader {
  private readonly runs: Runs
  private readonly packages = new Map<unknown, Package>()

  constructor(runs: Runs) {
    this.runs = runs
  }

  /** Returns false when the fields are not an event of `go test -json`. */
  take(fields: Fields, location?: SourceLocation): boolean {
    const { Action, Package, Test, Output, Elapsed } = fields
    if (typeof Action !== 'string') return false
    const of = this.packageOf(Package)
    // The Test field replaces the `=== NAME` lines of `go test -v`.
    if (typeof Test === 'string' && of.line === '') of.reader.switchTo(Test)
    if (typeof Output === 'string') this.print(of, Output, location)
    const result = RESULTS.get(Action)
    if (result === undefined || typeof Test !== 'string') return true
    this.print(of, of.line && '\n')
    // A program that dies prints no result.
    const seconds = typeof Elapsed === 'number' ? Elapsed : 0
    if (of.reader.isRunning(Test)) {
      if (result === 'FAIL') of.reader.abort(Test)
      this.print(of, `--- ${result}: ${Test} (${seconds.toFixed(2)}s)\n`, location)
    }
    return true
  }

  /** Warnings about the log as a whole. */
  notes(): string[] {
    return [...this.packages.values()].flatMap(({ reader }) => reader.notes())
  }

  finish(): void {
    for (const of of this.packages.values()) {
      this.print(of, of.line && '\n')
      of.reader.finish()
    }
  }

  private packageOf(name: unknown): Package {
    const known = this.packages.get(name)
    if (known) return known
    const of = { reader: new GoReader(this.runs), line: '' }
    this.packages.set(name, of)
    return of
  }

  private print(of: Package, output: string, location?: SourceLocation): void {
    if (of.line === '') of.location = location
    if (!output.includes('\n')) {
      of.line += output
      return
    }
    const lines = (of.line + output).split(/\r?\n/)
    of.line = lines.pop() ?? ''
    for (const line of lines.map((line) => plainText(line).trimEnd())) {
      if (line !== '') of.reader.take(line, Buffer.from(line), of.location)
      of.location = location
    }
  }
}
