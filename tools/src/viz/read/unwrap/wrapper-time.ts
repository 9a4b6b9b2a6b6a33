/** Reads the timestamps of wrappers, and reconciles them with a line's own. */
import type { LogRecord } from '../formats/format.ts'
import { parseTimestamp } from '../formats/timestamp.ts'

export interface WrapperTime {
  readonly time: number
  readonly timeResolutionMs: number
  /** Otherwise, it is some local time, perhaps of another year. */
  readonly hasZone: boolean
}

const DAY_MS = 24 * 60 * 60 * 1000
/** Time zones differ by multiples of this. */
const ZONE_STEP_MS = 15 * 60 * 1000
const MAX_ZONE_MS = 14 * 60 * 60 * 1000
/** How long a line may take to reach the program that stamps it. */
const MAX_DELAY_MS = 60_000
const ENDS_IN_ZONE = /(?:Z|UTC|GMT|:\d\d(?:\.\d+)? ?[+-]\d\d:?\d\d|^[\d.]+)$/
const HAS_ZONE = /:\d\d(?:\.\d+)? ?(?:Z|[+-]\d\d:?\d\d)/

/** journalctl follows the locale. These cover English and much of Europe. */
const MONTH_PATTERNS = [
  /^(?:jan|ene|gen|янв)/i,
  /^(?:f[eé][bv]|фев)/i,
  /^(?:m[aä]r|mrt|мар)/i,
  /^(?:a[pvb]r|апр)/i,
  /^(?:ma[yig]|mei|ма[йя])/i,
  /^(?:jun|juin|giu|июн)/i,
  /^(?:jul|juil|lug|июл)/i,
  /^(?:aug|ao[uû]|ago|авг)/i,
  /^(?:se[pt]|сен)/i,
  /^(?:o[cku]t|ott|окт)/i,
  /^(?:nov|ноя)/i,
  /^(?:d[eéi][cz]|дек)/i,
]

export function parseWrapperTime(value: unknown): WrapperTime | undefined {
  if (typeof value !== 'string' && typeof value !== 'number') return undefined
  const text = `${value}`
  // An abbreviation such as CET is ambiguous, so it counts as no zone.
  const parsed = parseTimestamp(text) ?? parseTimestamp(text.replace(/ [A-Z]{2,5}$/, ''))
  return parsed ? { ...parsed, hasZone: ENDS_IN_ZONE.test(text) } : undefined
}

/** Syslog omits the year, so this assumes the latest such date that isn't far ahead. */
export function parseSyslogTime(
  month: string,
  day: string,
  clock: string,
): WrapperTime | undefined {
  const monthIndex =
    (Number.parseInt(month, 10) || MONTH_PATTERNS.findIndex((m) => m.test(month)) + 1) -
    1
  const timeOfDay = parseTimestamp(clock)
  if (monthIndex < 0 || !timeOfDay) return undefined
  const now = new Date()
  const inYear = (year: number) =>
    Date.UTC(year, monthIndex, Number(day)) + timeOfDay.time
  const year = now.getUTCFullYear()
  const time = inYear(inYear(year) > now.getTime() + 30 * DAY_MS ? year - 1 : year)
  return { time, timeResolutionMs: timeOfDay.timeResolutionMs, hasZone: false }
}

/** Puts a stream's lines on one clock, whether or not they have their own time. */
export class WrapperClock {
  /** What to add to a wrapper's time; unknown until a line has both times. */
  offsetMs: number | undefined

  /** Returns null if the record has no date of its own, and needs a `stamp`. */
  reconcile(record: LogRecord, wrapper: WrapperTime, line: Buffer): LogRecord | null {
    const { time: lineTime = 0, timeResolutionMs = 0 } = record
    if (lineTime < 365 * DAY_MS) return null
    const zoneMs = Math.round((wrapper.time - lineTime) / ZONE_STEP_MS) * ZONE_STEP_MS
    const delayMs = wrapper.time - lineTime - zoneMs
    const clocksAgree = Math.abs(delayMs) < MAX_DELAY_MS
    const isLocal =
      zoneMs !== 0 &&
      clocksAgree &&
      wrapper.hasZone &&
      Math.abs(zoneMs) <= MAX_ZONE_MS &&
      !HAS_ZONE.test(line.toString('latin1', 0, 200))
    const time = isLocal ? lineTime + zoneMs : lineTime
    this.offsetMs = time - wrapper.time + (clocksAgree ? delayMs : 0)
    const isMorePrecise =
      timeResolutionMs > 1 &&
      wrapper.timeResolutionMs <= 1 &&
      delayMs >= 0 &&
      delayMs < 2 * timeResolutionMs
    if (isMorePrecise) return this.stamp(record, wrapper)
    return isLocal ? { ...record, time } : record
  }

  stamp(record: LogRecord, { time, timeResolutionMs }: WrapperTime): LogRecord {
    return { ...record, time: time + Math.round(this.offsetMs ?? 0), timeResolutionMs }
  }
}
