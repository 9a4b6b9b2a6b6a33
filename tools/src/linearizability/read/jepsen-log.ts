/** Reads the operations in a jepsen.log, in Jepsen's output, or in a history.txt. */
import { parseEdn } from './edn-values.ts'
import {
  type HistorySource,
  type RawEvent,
  type SkippedLines,
  skipLine,
} from './source.ts'

/**
 * Process, type, function, value and an optional error, separated by tabs. The prefix
 * varies: nothing, `INFO  jepsen.util - `, or a date.
 */
export const LOG_EVENT =
  /(?:^|\s)(?!:type\s)(\d+|:[\w.-]+|nemesis)\s+:(invoke|ok|fail|info)\s+(?::(\S+)|(\[.{0,200}?\]))\s+(\S.*)$/

/** A line with part of an operation, which was probably truncated. */
export const LOG_FRAGMENT =
  /jepsen\.util(?: -|:)? *\d+\s|(?<!:type)\s:(?:invoke|ok|fail|info)\s+:|^\d+\s+:\w/

export class JepsenLogSource implements HistorySource {
  readonly left: SkippedLines
  private readonly events: RawEvent[] = []

  constructor(skipped: SkippedLines) {
    this.left = skipped
  }

  take(line: string, lineNumber: number): void {
    const event = parseLine(line, lineNumber)
    if (event) this.events.push(event)
    else skipLine(this.left, lineNumber, LOG_FRAGMENT.test(line))
  }

  finish(): readonly RawEvent[] {
    return this.events
  }
}

function parseLine(text: string, line: number): RawEvent | null {
  const match = LOG_EVENT.exec(text)
  if (!match) return null
  const [, processName = '', type, keyword, vector, rest = ''] = match
  const [column = '', ...errors] = rest.trimEnd().split('\t')
  const [value, ...extra] = parseEdn(column)
  // An info line may hold free-form text, and spaces may separate a failure's error.
  if (type !== 'info' && value === undefined) return null
  if (type !== 'info' && type !== 'fail' && extra.length > 0) return null
  const process = processName.replace(/^:/, '')
  const error = errors[0] ?? extra[0]
  const isOldFormat = text.slice(0, match.index).trimEnd().endsWith('jepsen.util -')
  const fields = { process, type, f: keyword ?? vector, value, error }
  return { fields, line, format: isOldFormat ? 'old log' : 'log' }
}
