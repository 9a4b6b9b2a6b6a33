/** Jepsen's history.edn: one map per line, or a vector of maps in any layout. */
import { EDNListParser } from 'edn-data/dist/parse.js'
import { createEdnParser, ednToJson, keywordName } from './edn-values.ts'
import { HistoryError } from './events.ts'
import {
  type HistorySource,
  noSkippedLines,
  type RawEvent,
  type SkippedLines,
} from './source.ts'
import { isRecord } from './values.ts'

/** The bottom of the parser's stack while it is in a vector or a list. */
const SEQUENCES: readonly unknown[] = [0, 1]

const NANOSECONDS_PER_MS = 1_000_000

export class EdnSource implements HistorySource {
  readonly left: SkippedLines
  private readonly parser = createEdnParser()
  private readonly events: RawEvent[] = []
  private lastLine = 0

  constructor(left: SkippedLines = noSkippedLines()) {
    this.left = left
  }

  take(line: string, number: number): void {
    this.lastLine = number
    for (const value of this.valuesIn(`${line}\n`)) this.add(value, number)
  }

  finish(): readonly RawEvent[] {
    if (this.parser.stack.length > 0 || this.parser.mode !== 0) {
      this.left.missing = `line ${this.lastLine} ends in the middle of an operation`
    }
    return this.events
  }

  /** The complete values, without waiting for the end of the vector around them. */
  private valuesIn(text: string): unknown[] {
    const values: unknown[] = this.parser.next(text)
    if (this.parser.isDone())
      throw new HistoryError('a closing bracket has no opening one')
    const [bottom] = this.parser.stack
    return SEQUENCES.includes(bottom?.[0]) ? [...values, ...bottom[1].splice(0)] : values
  }

  private add(value: unknown, line: number): void {
    if (Array.isArray(value)) {
      for (const item of value) this.add(item, line)
      return
    }
    const fields = ednToJson(isRecord(value) && 'tag' in value ? value.val : value)
    if (!isRecord(fields)) throw new HistoryError('an event must be a map')
    for (const name of ['type', 'process', 'f']) fields[name] = keywordName(fields[name])
    if (typeof fields.time === 'number') fields.time /= NANOSECONDS_PER_MS
    this.events.push({ fields, line, format: 'edn' })
  }
}

/** @deprecated Use `parseEdn` in edn-values.ts, which tells keywords from strings. */
export function firstValueIn(text: string): unknown {
  const parser = new EDNListParser({
    mapAs: 'object',
    keywordAs: 'string',
    listAs: 'array',
  })
  const unwrap = (value: unknown): unknown => {
    if (typeof value === 'bigint') return `${value}`
    if (Array.isArray(value)) return value.map(unwrap)
    return isRecord(value) && 'tag' in value && 'val' in value
      ? unwrap(value.val)
      : value
  }
  const [first] = parser.next(`(${text} )`)
  return parser.stack.length === 0 ? unwrap(first) : undefined
}
