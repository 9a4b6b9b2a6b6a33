import { OVERSIZED_LINE } from '../../../cli/lines.ts'
import type {
  FormatOptions,
  LogFormat,
  LogRecord,
  StreamParser,
} from '../formats/format.ts'
import { SPECIFIC_FORMATS } from '../formats/index.ts'
import { type Fields, invalidEventReason, parseObject } from '../ndjson.ts'
import { plainText } from '../plain-text.ts'
import { hasAddedTimestamp, type InputLine, splitTimestamp } from './containers.ts'
import { SegmentBuilder } from './segments.ts'
import { type LogOrigin, type Segment, serverIds } from './track.ts'

const DAY_MS = 24 * 60 * 60 * 1000
/** A larger difference from the container's timestamp means another time zone or epoch. */
const MAX_LOG_DELAY_MS = 60_000

export type SkipHandler = (reason: string | null, line: number) => void

export function decodeLine({ bytes, number, time }: InputLine): {
  text: string
  fields: Fields | null
  time: number | undefined
} {
  const raw = bytes.toString('utf8')
  const text = plainText(raw)
  if (time === undefined && hasAddedTimestamp(text))
    return decodeLine(splitTimestamp(text, number))
  return {
    text,
    fields: parseObject(text === raw ? bytes : Buffer.from(text), text),
    time,
  }
}

/** Parses a stream with one of the formats in ../formats, and buffers it for merging. */
export class FormatReader {
  private readonly parser: StreamParser
  private readonly builder: SegmentBuilder
  private readonly onSkip: SkipHandler
  private lastTime = 0
  private days = 0

  constructor(
    origin: LogOrigin,
    format: LogFormat,
    options: FormatOptions,
    onSkip: SkipHandler,
  ) {
    const isGeneric = !SPECIFIC_FORMATS.includes(format)
    this.parser = format.createParser(options)
    this.builder = new SegmentBuilder({
      origin,
      format: format.name,
      isGeneric,
      test: undefined,
    })
    this.onSkip = onSkip
  }

  take(line: InputLine): void {
    const { bytes, number } = line
    if (bytes === OVERSIZED_LINE) this.onSkip(invalidEventReason(bytes), number)
    if (bytes === OVERSIZED_LINE || bytes.length === 0) return
    const { text, fields, time } = decodeLine(line)
    const parsed = this.parser.parse(text, fields)
    const record =
      time === undefined ? this.withDay(parsed) : withContainerTime(parsed, time)
    this.builder.add({ record, bytes, number })
  }

  finish(): Segment[] {
    const segments = this.builder.finish()
    const [first, second] = segments
    if (
      !first ||
      !second ||
      first.test !== undefined ||
      serverIds(first.tracks).size > 0
    )
      return segments
    // Build output before the first test doesn't need a timeline.
    for (const track of first.tracks) {
      for (const { number } of track.lines.drain()) this.onSkip(null, number)
    }
    return segments.slice(1)
  }

  notes(): string[] {
    return this.parser.notes?.() ?? []
  }

  /** A time of day that falls by half a day has passed midnight. */
  private withDay(record: LogRecord): LogRecord {
    const { time } = record
    if (time === undefined || time >= DAY_MS) return record
    this.days += Math.round((this.lastTime - time) / DAY_MS)
    this.days = Math.max(0, this.days)
    this.lastTime = time
    return this.days === 0 ? record : { ...record, time: time + this.days * DAY_MS }
  }
}

function withContainerTime(record: LogRecord, time: number): LogRecord {
  const { time: own = Infinity, timeResolutionMs = 0 } = record
  const isPrecise = timeResolutionMs <= 1 && Math.abs(own - time) < MAX_LOG_DELAY_MS
  return isPrecise ? record : { ...record, time, timeResolutionMs: 0 }
}
