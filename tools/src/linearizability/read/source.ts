/** What the readers share. They handle syntax only; normalize.ts assigns the meaning. */

/** One event as the file spells it, converted to JSON values. */
export interface RawEvent {
  readonly fields: Readonly<Record<string, unknown>>
  readonly line: number
  readonly format: 'json' | 'edn' | 'log' | 'old log'
}

/** Consumes a file line by line, and throws on a syntax error. */
export interface HistorySource {
  take(line: string, lineNumber: number): void
  /** Returns the events, after the last line. */
  finish(): readonly RawEvent[]
}

/** The lines that were skipped because they contain no operation. */
export interface SkippedLines {
  count: number
  /** The line number of the first one. */
  first: number
  /** Why an operation may be missing, or null. If one is, no verdict is certain. */
  missing: string | null
}

export function noSkippedLines(): SkippedLines {
  return { count: 0, first: 0, missing: null }
}

export function skipLine(
  skipped: SkippedLines,
  lineNumber: number,
  isFragment: boolean,
): void {
  skipped.count += 1
  skipped.first ||= lineNumber
  if (isFragment) skipped.missing ??= `line ${lineNumber} has only part of an operation`
}
