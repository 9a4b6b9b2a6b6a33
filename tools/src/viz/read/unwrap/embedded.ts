/** Finds a Raft library's message in a line that another program's logger wrote. */
import { ETCD_CALLER, etcd } from '../formats/etcd.ts'
import type { LogFormat } from '../formats/format.ts'
import { hashicorp } from '../formats/hashicorp.ts'
import { parseTimestamp } from '../formats/timestamp.ts'
import { type Fields, parseObject } from '../ndjson.ts'
import { parseSyslogTime, parseWrapperTime, type WrapperTime } from './wrapper-time.ts'

/** A line as the format's parser expects it. */
export interface Message {
  readonly text: string
  readonly fields: Fields | null
  /** The time in the part of the line that was removed. */
  readonly time?: WrapperTime | undefined
}

const { raw } = String

/** A date in a line such as "Build Date: …" doesn't tell when it was logged. */
const BANNER_FIELD = /^\s*[A-Z][a-z][\w ]{0,40}: /

const anyOf = (...patterns: string[]): string => `(?:${patterns.join('|')})`

const ETCD_VERBS = anyOf(
  'became (?:pre-)?(?:follower|candidate|leader)|is starting a new election',
  '(?:elected|changed|lost|no) leader|stepped down to|switched to configuration',
  raw`\[(?:logterm|term|commit|quorum|peers)[: ]|has received \d`,
  '(?:received|sent|sends) Msg',
)
const ETCD_MESSAGE = new RegExp(
  raw`(?:raft\.node: |newRaft |\b)[0-9a-f]{1,16} ${ETCD_VERBS}`,
)
/** Unlike a student's log, etcd has long IDs. */
const ETCD_SIGNATURE = new RegExp(raw`\b[0-9a-f]{12,16} ${ETCD_VERBS}`)
const HASHICORP_VERBS = anyOf(
  raw`entering \w+ state|election won|initial configuration|failed to contact`,
  raw`(?:heartbeat|election) timeout (?:from \S+ )?reached`,
  'pre-vote successful|vote granted',
)
const HASHICORP_MESSAGE = new RegExp(
  raw`\b(?:Node at \S+ \[\w+\] )?${HASHICORP_VERBS}`,
  'i',
)
const HASHICORP_SIGNATURE =
  /starting election\W+(?:last-leader|term=\d+ tally=)|election won\W+term=\d+ tally=/
const LEVEL = raw`\[(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)\] `
const HASHICORP_LEVEL = new RegExp(raw`${LEVEL} *[\w.-]+: `)

const DATE = raw`\d{4}[-/]\d\d[-/]\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)?`
/** The headers that the parsers know: capnslog's, raft's own, zap's and hclog's. */
const ETCD_HEADER = raw`(?:raft ?)?${DATE}(?: [A-Z] \| | [A-Z]+: |\t[a-zA-Z]+\t)`
const HASHICORP_HEADER = raw`\s{0,9}(?:\[[a-z_-]+\] )?(?:${DATE} )?${LEVEL}`
const LOGGER_HEADER = new RegExp(`^(?:${ETCD_HEADER}|${HASHICORP_HEADER})`)
const INNER_HEADER = new RegExp(raw`${ETCD_HEADER}|${DATE} \[[A-Z]{3,5}\] `)

const DATE_TIME_PATTERN =
  /\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?: ?(?:Z|[+-]\d\d:?\d\d))?/
/** glog and klog, and CockroachDB's variant with a year. */
const GLOG_TIME = /^[IWEF](\d\d)?(\d\d)(\d\d) (\d\d:\d\d:\d\d\.\d+) /
const SYSLOG_TIME = /\b([A-Z][a-z]{2}) {1,2}(\d\d?) (\d\d:\d\d:\d\d(?:\.\d+)?)/
const LOGFMT = /(?:^| )(?:msg|message)=/
const LOGFMT_PAIR = /(?:^| )([\w.@-]+)=(?:"([^"\\]*(?:\\.[^"\\]*)*)"|(\S*))/g
const MESSAGE_KEYS = ['msg', 'message', '@message', 'Message', 'M', 'body', 'log']
const TIME_KEYS = ['ts', 'time', 'timestamp', '@timestamp', 'Time', 'T', 't', 'date']
const LOGGER_KEYS = new Set([...MESSAGE_KEYS, ...TIME_KEYS, 'level', 'caller', 'logger'])
/** Messages start early, and this bounds the searches. */
const MAX_SEARCH_LENGTH = 2000

export const hasLoggerHeader = (text: string): boolean => LOGGER_HEADER.test(text)

export function startsWithMessage(text: string): boolean {
  const head = text.slice(0, 100).replace(/^(?:raft(?:\.node)?: |newRaft )+/, '')
  return (
    ETCD_SIGNATURE.exec(head)?.index === 0 ||
    (HASHICORP_MESSAGE.exec(head)?.index === 0 && looksLikeFormat(hashicorp, text, null))
  )
}

/** An excerpt of a few lines may lack the ones that the format itself goes by. */
export function looksLikeFormat(
  format: LogFormat,
  text: string,
  fields: Fields | null,
  options = {},
): boolean {
  return (
    format.recognizes(text, fields, options) ||
    (format === etcd && ETCD_SIGNATURE.test(text)) ||
    (format === hashicorp && HASHICORP_SIGNATURE.test(text))
  )
}

/** Returns null if the line needs no change, which is quick for the usual loggers. */
export function findMessage(
  format: LogFormat,
  text: string,
  fields: Fields | null,
): Message | null {
  if (format !== etcd && format !== hashicorp) return null
  if (fields) return isUsualJson(format, fields) ? null : fromFields(format, fields)
  if (LOGGER_HEADER.test(text)) {
    // The columns of zap's console output vary from program to program.
    return format === etcd && text.includes('\t') ? fromText(format, text) : null
  }
  const head = text.slice(0, MAX_SEARCH_LENGTH)
  const braceIndex = head.indexOf('{"')
  const json = braceIndex === -1 ? '' : text.slice(braceIndex).trimEnd()
  const inner =
    parseObject(Buffer.from(json), json) ??
    (LOGFMT.test(head) ? parseLogfmt(text) : null)
  const message = inner && fromFields(format, inner)
  if (message) return { ...message, time: message.time ?? findTime(head) }
  return fromText(format, text)
}

function isUsualJson(format: LogFormat, fields: Fields): boolean {
  if (format === hashicorp) return typeof fields['@message'] === 'string'
  const { ts, msg, caller } = fields
  if (ts === undefined || typeof msg !== 'string') return false
  return (
    (typeof caller === 'string' && ETCD_CALLER.test(caller)) ||
    (ETCD_MESSAGE.exec(msg)?.index ?? 0) === 0
  )
}

function fromFields(format: LogFormat, fields: Fields): Message | null {
  const message = MESSAGE_KEYS.map((key) => fields[key]).find(
    (value) => typeof value === 'string',
  )
  if (message === undefined) return null
  const outerTime = TIME_KEYS.map((key) => parseWrapperTime(fields[key])).find(Boolean)
  const trimmed = message.trimEnd()
  if (LOGGER_HEADER.test(trimmed))
    return { text: trimmed, fields: null, time: outerTime }
  const { text, time = outerTime } = fromText(format, trimmed) ?? { text: trimmed }
  if (LOGGER_HEADER.test(text)) return { text, fields: null, time }
  const details = Object.entries(fields).filter(([key]) => !LOGGER_KEYS.has(key))
  const rewritten = Object.fromEntries([
    [format === etcd ? 'msg' : '@message', text],
    ...details,
  ])
  return { text: JSON.stringify(rewritten), fields: rewritten, time }
}

function fromText(format: LogFormat, text: string): Message | null {
  const head = text.slice(0, MAX_SEARCH_LENGTH)
  const headerIndex = INNER_HEADER.exec(head)?.index ?? 0
  if (headerIndex > 0 && !LOGGER_HEADER.test(text))
    return { text: text.slice(headerIndex), fields: null }
  const index =
    format === etcd
      ? ETCD_MESSAGE.exec(head)?.index
      : (HASHICORP_LEVEL.exec(head)?.index ??
        indexAfterModule(head) ??
        HASHICORP_MESSAGE.exec(head)?.index)
  if (index === undefined && BANNER_FIELD.test(head)) return null
  const time = findTime(head.slice(0, index))
  if (index === undefined)
    return time && !LOGGER_HEADER.test(text) ? { text, fields: null, time } : null
  // A quote, a tab or an attribute ends a message of etcd's, which has none of them.
  const terminator = format === etcd ? /["\t]| +[a-z][\w.-]*=(?!\()| \{/ : /"\]/
  return { text: text.slice(index).split(terminator, 1)[0] ?? '', fields: null, time }
}

function indexAfterModule(text: string): number | undefined {
  const match = /\braft: /.exec(text)
  return match ? match.index + match[0].length : undefined
}

function findTime(prefix: string): WrapperTime | undefined {
  const [, year, month, day = '', clock = ''] = GLOG_TIME.exec(prefix) ?? []
  if (year !== undefined) return parseWrapperTime(`20${year}-${month}-${day} ${clock}`)
  if (month !== undefined) return parseSyslogTime(month, day, clock)
  const dated = DATE_TIME_PATTERN.exec(prefix)?.[0]
  if (dated !== undefined) return parseWrapperTime(dated)
  const [, monthName, ...rest] = SYSLOG_TIME.exec(prefix) ?? []
  if (monthName !== undefined)
    return parseSyslogTime(monthName, rest[0] ?? '', rest[1] ?? '')
  const timeOfDay = parseTimestamp(/\b\d\d:\d\d:\d\d(?:\.\d+)?/.exec(prefix)?.[0])
  return timeOfDay ? { ...timeOfDay, hasZone: false } : undefined
}

function parseLogfmt(text: string): Fields {
  const pairs = [...text.slice(0, 10 * MAX_SEARCH_LENGTH).matchAll(LOGFMT_PAIR)]
  return Object.fromEntries(
    pairs.map(([, key, quoted, plain]) => [
      key,
      plain ??
        quoted?.replace(
          /\\(.)/g,
          (_, escaped) => ({ n: '\n', t: '\t' })[escaped as string] ?? escaped,
        ),
    ]),
  )
}
