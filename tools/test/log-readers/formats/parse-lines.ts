import type { Fields } from '../../../src/base/events/ndjson.ts'
import type {
  FormatOptions,
  LogFormat,
  LogRecord,
} from '../../../src/log-readers/line/format.ts'

/** A line of text, or the fields of a JSON line. */
export type Line = string | Fields

/** Feeds the lines to one parser. */
export function parse(
  format: LogFormat,
  lines: readonly Line[],
  options: FormatOptions = {},
): LogRecord[] {
  const parser = format.createParser(options)
  return lines.map((line) =>
    typeof line === 'string'
      ? parser.parse(line, null)
      : parser.parse(JSON.stringify(line), line),
  )
}
