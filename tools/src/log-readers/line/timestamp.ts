/** The notations of time that loggers and wrappers write, and their parser. */

export interface Timestamp {
  /** In ms since 1970, or since midnight if there is no date. */
  readonly time: number
  readonly timeResolutionMs: number
}

const { raw } = String

export const DAY_MS = 24 * 60 * 60 * 1000

// Pieces for patterns that include a time. They capture nothing.
export const DAY = raw`\d{4}[-/]\d\d[-/]\d\d`
export const CLOCK = raw`\d\d:\d\d:\d\d(?:[.,]\d{1,12})?`
export const ZONE = raw`(?:Z|[+-]\d\d(?::?\d\d)?)`
export const DATE_TIME = `${DAY}[T ]${CLOCK}(?: ?${ZONE}| UTC)?`
export const EPOCH = raw`\d{10}(?:\.\d{1,9}|\d{3}|\d{6}|\d{9})?`

const TIMESTAMP = new RegExp(
  raw`^((?:${DAY}[T ])?\d\d?:[0-5]\d):([0-5]\d|60)(?:[.,](\d{1,12}))? ?` +
    // An abbreviation such as CET is ambiguous, so it counts as no zone.
    raw`(?:Z|[A-Z]{3,5}|([+-]\d\d(?::?\d\d)?)(?: [\w+-]+)?(?: m=\S+)?)?$`,
  'i',
)
/** Syslog's "Jun  1", and glog's "0601", to which CockroachDB adds a year. */
const SHORT_DATE = new RegExp(raw`^ ?(?:(\S+) {1,2}|(\d\d)?(\d\d))(\d\d?) (${CLOCK})$`)
const TIME_IN_TEXT = [
  raw`(?<=^[IWEF])\d{4,6} ${CLOCK}`,
  DATE_TIME,
  raw`\b[A-Z][a-z]{2} {1,2}\d\d? ${CLOCK}`,
  raw`\b${CLOCK}`,
].map((source) => new RegExp(source))
const ZONED_TIME = new RegExp(`${CLOCK} ?(?:${ZONE}|UTC|GMT)|^${EPOCH}$`)
/** journalctl follows the locale. These cover English and much of Europe. */
const MONTHS = [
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
const DECIMAL = /^\d+(?:\.\d+)?$/
const ZERO_CHAR_CODE = 48
/** Indexed by the number of digits after the seconds. */
const RESOLUTIONS_MS = Array.from({ length: 13 }, (_, digits) => 1000 / 10 ** digits)

/** Consecutive lines mostly share their minute, and parsing a date is slow. */
let cachedMinute = { minute: '', zone: '', time: Number.NaN }

/**
 * Accepts ISO 8601 and its Python and Go variants (UTC if there is no zone), syslog's and
 * glog's dates, a time of day, and epoch times. The magnitude of a number tells its unit:
 * s, ms, µs or ns.
 */
export function parseTimestamp(value: unknown): Timestamp | null {
  if (typeof value === 'number') return parseEpoch(value)
  if (typeof value !== 'string') return null
  const fastResult = parseInCachedMinute(value)
  if (fastResult !== null) return fastResult
  const match = TIMESTAMP.exec(value)
  if (match === null)
    return DECIMAL.test(value) ? parseEpoch(Number(value)) : parseShortDate(value)
  const minute = match[1] ?? ''
  const fraction = match[3] ?? ''
  const zone = match[4] ?? '+00'
  if (minute !== cachedMinute.minute || zone !== cachedMinute.zone) {
    cachedMinute = { minute, zone, time: parseMinute(minute, zone) }
  }
  if (Number.isNaN(cachedMinute.time)) return null
  const timeResolutionMs = RESOLUTIONS_MS[fraction.length] ?? 0
  const offsetMs = Number(match[2]) * 1000 + Number(fraction) * timeResolutionMs
  return { time: cachedMinute.time + offsetMs, timeResolutionMs }
}

/** The most complete timestamp in a line's header, as it is written there. */
export function findTimestamp(header: string): string | undefined {
  return TIME_IN_TEXT.find((pattern) => pattern.test(header))?.exec(header)?.[0]
}

/** Otherwise, the text has some local time, perhaps of another year. */
export const hasZone = (text: string): boolean => ZONED_TIME.test(text)

/** Without a year, this assumes the latest such date that isn't far ahead. */
function parseShortDate(text: string): Timestamp | null {
  const [, name = '', year, digits = name, day, clock] = SHORT_DATE.exec(text) ?? []
  const month = /^\d\d?\D?$/.test(digits)
    ? Number.parseInt(digits, 10) - 1
    : MONTHS.findIndex((pattern) => pattern.test(name))
  const timeOfDay = month < 0 ? null : parseTimestamp(clock)
  if (!timeOfDay) return null
  const inYear = (year: number) => Date.UTC(year, month, Number(day)) + timeOfDay.time
  const thisYear = new Date().getUTCFullYear()
  const isAhead = inYear(thisYear) > Date.now() + 30 * DAY_MS
  const time = inYear(year ? 2000 + Number(year) : thisYear - Number(isAhead))
  return { ...timeOfDay, time }
}

/** The usual case, `…:SS.fffZ` in the same minute as the line before, needs no regex. */
function parseInCachedMinute(text: string): Timestamp | null {
  const { minute, zone, time } = cachedMinute
  const secondsOffset = minute.length + 1
  const digits = text.length - secondsOffset - 4
  if (zone !== '+00' || Number.isNaN(time) || digits < 1 || digits > 9) return null
  if (
    text[secondsOffset - 1] !== ':' ||
    text[secondsOffset + 2] !== '.' ||
    text[text.length - 1] !== 'Z'
  )
    return null
  // Faster than startsWith, if the text is a slice of its line.
  if (text.indexOf(minute) !== 0) return null
  const seconds = parseDigits(text, secondsOffset, 2)
  const fraction = parseDigits(text, secondsOffset + 3, digits)
  if (!(seconds < 60 && fraction >= 0)) return null
  const timeResolutionMs = RESOLUTIONS_MS[digits] ?? 0
  return {
    time: time + (seconds * 1000 + fraction * timeResolutionMs),
    timeResolutionMs,
  }
}

function parseDigits(text: string, start: number, count: number): number {
  let value = 0
  for (let i = start; i < start + count; i += 1) {
    const digit = text.charCodeAt(i) - ZERO_CHAR_CODE
    if (digit < 0 || digit > 9) return Number.NaN
    value = 10 * value + digit
  }
  return value
}

function parseMinute(minute: string, zone: string): number {
  const hasDate = minute.length > 5
  const date = hasDate ? minute.slice(0, 10).replaceAll('/', '-') : '1970-01-01'
  const clock = minute.slice(hasDate ? 11 : 0).padStart(5, '0')
  const zoneMinutes = zone.length > 3 ? zone.slice(-2) : '00'
  return Date.parse(`${date}T${clock}${zone.slice(0, 3)}:${zoneMinutes}`)
}

function parseEpoch(value: number): Timestamp | null {
  if (!(value >= 0 && value < 1e20)) return null
  if (value >= 1e17) return { time: value / 1e6, timeResolutionMs: 1e-6 }
  if (value >= 1e14) return { time: value / 1e3, timeResolutionMs: 1e-3 }
  // A number too small for a recent date counts ms since the program started.
  if (value >= 1e11 || value < 1e9) return { time: value, timeResolutionMs: 1 }
  return { time: value * 1000, timeResolutionMs: Number.isInteger(value) ? 1000 : 1 }
}
