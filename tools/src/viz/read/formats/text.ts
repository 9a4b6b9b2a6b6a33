/** Handwritten debug logs: a time, some tags, the server, then free text. */
import { MAX_MESSAGE_LENGTH } from './event-words.ts'
import type { LogFormat } from './format.ts'
import { PROSE_NOTE, ProseReader } from './prose.ts'
import { TEST_BANNER, TestFraming } from './test-framing.ts'
import { CLOCK, DAY, ZONE } from './timestamp.ts'
import { type Timestamp, toRecord, toTime } from './values.ts'

type TimeFormat = readonly [RegExp, (time: string) => Timestamp | undefined]

/** 6.5840's suggested logger counts tenths of a millisecond. */
function fromTicks(ticks: string): Timestamp {
  return { time: Number(ticks) / 10, timeResolutionMs: 0.1 }
}

const TIME_FORMATS: readonly TimeFormat[] = [
  [/^(\d{6,8}) (?=\[?[A-Z])/, fromTicks],
  // A short counter could be the writer's number, unless a topic and the writer follow.
  [
    /^ *(\d{1,9})\s+(?=\[?[A-Z][A-Z\d]+\]?\s+(?:\[|\[?(?:S|Server |Node ))\d)/,
    fromTicks,
  ],
  [/^\[? *(\d+(?:\.\d+)?) ?ms\]?/, toTime],
  [/^\[?(\d{10,19}(?:\.\d+)?)\]? /, toTime],
  [/^\[? *(\d+\.\d+)s?\]? /, (seconds) => toTime(Number(seconds) * 1000)],
  // Not anchored, because log.SetPrefix puts its text first.
  [new RegExp(String.raw`\[?((?:${DAY}[T ])?${CLOCK}${ZONE}?)\]?`), toTime],
  [/^ *(\d{3,9})\s+(?=\[?[A-Z])/, fromTicks],
]
/** The earliest match names the writer; later ones name its peers. */
const SERVER_PATTERNS: readonly RegExp[] = [
  /[[({]?\b(?<!(?:to|from|for|by) [[({]?)(?:(?:server|node|peer|raft|replica|rf|me|id|leader|follower|candidate)(?:_?id)?[-_ :=#[(]{0,2}[sn]?|[snpr])(\d{1,5})\b(?!\.\d)[\])}]?/i,
  /(?<!\w|(?:term|index|to|from|for|by) )[[({<][ #]?(\d{1,3})(?:[\])}>]|(?=[ :|,/@-]+[a-z]))/i,
  /^(?:\S+\.go:\d+: )?(\d{1,2})(?::| (?=[a-z]))/i,
]
const RAFT_WORDS =
  /\b(?:term|T\d+)\b|leader|candidate|follower|election|vot(?:e|ing)|heartbeat|append|commit/i

function splitTime(line: string): [Timestamp | undefined, string] {
  for (const [expression, convert] of TIME_FORMATS) {
    const match = expression.exec(line.slice(0, MAX_MESSAGE_LENGTH))
    const time = match && convert(match[1] ?? '')
    if (match && time) return [time, line.replace(match[0], '').trim()]
  }
  return [undefined, line]
}

function splitLine(line: string) {
  const [time, rest] = splitTime(line)
  const [match] = SERVER_PATTERNS.map((expression) =>
    expression.exec(rest.slice(0, MAX_MESSAGE_LENGTH)),
  )
    .filter((candidate) => candidate !== null)
    .sort((a, b) => a.index - b.index)
  // Without a time, a server in mid-line is probably part of the tester's output.
  if (!match || (!time && match.index > 0 && !rest.startsWith('[')))
    return { time, server: undefined, msg: rest }
  const after = rest.slice(match.index + match[0].length).replace(/^[\s:,|]+/, '')
  const prefix = rest.slice(0, match.index)
  const isMidSentence = /(?:^| )[a-z]+ /.test(prefix)
  return {
    time,
    prefix,
    server: String(Number(match[1])),
    msg: isMidSentence || after === '' ? rest : after,
  }
}

export const text: LogFormat = {
  name: 'text',
  isProse: true,
  recognizes(line, fields) {
    if (fields || line.startsWith('{"')) return false
    if (TEST_BANNER.test(line)) return true
    if (!RAFT_WORDS.test(line)) return false
    const { time, server } = splitLine(line)
    return time !== undefined && server !== undefined
  },
  createParser() {
    const framing = new TestFraming()
    let prose = new ProseReader()
    return {
      parse(line) {
        const frame = framing.parse(line)
        if (frame?.event === 'test-start') prose = new ProseReader()
        if (frame) return frame
        const { time, server, msg, prefix } = splitLine(line)
        if (server === undefined) return { ...time, event: 'other', msg }
        return toRecord(prose.read(msg, { ...time, server }, prefix))
      },
      notes: () => [PROSE_NOTE],
    }
  },
}
