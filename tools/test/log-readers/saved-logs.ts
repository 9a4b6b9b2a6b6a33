/** Generates cluster logs, and the forms in which operators save them. */
import { basename } from 'node:path'
import type { WriteOptions } from '../../src/visualizer/command/timelines.ts'
import { writeAll } from '../visualizer/logs.ts'
import { election } from './synthetic-etcd.ts'

export interface Line {
  readonly member: number
  readonly time: number
  readonly text: string
}

type Message = Omit<Line, 'text'> & { readonly msg: string }
export type Files = Record<string, string>

const iso = (time: number) => new Date(time).toISOString()
const isoNanos = (time: number) => iso(time).replace('Z', '000417Z')
const slashDate = (time: number) => iso(time).replaceAll('-', '/').replace('T', ' ')
const spaceDate = (time: number) => iso(time).slice(0, -1).replace('T', ' ')
const json = JSON.stringify

function hashicorpElection(term: number, winner: number): Message[] {
  const node = (member: number, role: string) =>
    `"Node at 10.0.0.${member + 1}:8201 [${role}]"`
  const messages: (readonly [number, string])[] = [
    [winner, 'heartbeat timeout reached, starting election: last-leader-addr='],
    [winner, `entering candidate state: node=${node(winner, 'Candidate')} term=${term}`],
    [winner, `pre-vote successful, starting election: term=${term} tally=2`],
    [winner, `election won: term=${term} tally=2`],
    [winner, `entering leader state: leader=${node(winner, 'Leader')}`],
    ...[0, 1, 2]
      .filter((member) => member !== winner)
      .map(
        (id) =>
          [
            id,
            `entering follower state: follower=${node(id, 'Follower')} leader-address=10.0.0.${winner + 1}:8201`,
          ] as const,
      ),
  ]
  const start = election(term, winner)[0]?.time ?? 0
  return messages.map(([member, msg], i) => ({ member, msg, time: start + 3 * i }))
}

function asHclogJson({ time, msg }: Message): string {
  const pairs = [...msg.matchAll(/([\w-]+)=(?:"([^"]*)"|(\S*))/g)]
  return json({
    '@level': 'info',
    '@message': msg.split(':')[0],
    '@module': 'storage.raft',
    '@timestamp': iso(time),
    ...Object.fromEntries(pairs.map(([, key, quoted, plain]) => [key, quoted ?? plain])),
  })
}

type Logger = readonly [typeof hashicorpElection, (message: Message) => string]

export const LOGGERS = {
  zap: [
    election,
    ({ time, msg }) =>
      json({ level: 'info', ts: iso(time), caller: 'raft/raft.go:7', msg }),
  ],
  'zap console': [election, ({ time, msg }) => `${iso(time)}\tINFO\traft\t${msg}`],
  capnslog: [election, ({ time, msg }) => `${spaceDate(time)}000 I | raft: ${msg}`],
  logrus: [
    election,
    ({ time, msg }) =>
      `time="${isoNanos(time)}" level=info msg=${json(msg)} module=raft`,
  ],
  slog: [
    election,
    ({ time, msg }) => json({ time: iso(time), level: 'INFO', msg: `raft: ${msg}` }),
  ],
  glog: [
    election,
    ({ time, msg }) => `I0601 ${iso(time).slice(11, -1)}000      17 log.go:34] ${msg}`,
  ],
  brackets: [
    election,
    ({ time, msg }) =>
      `[${slashDate(time).replace('Z', ' +00:00')}] [INFO] [raft.go:7] [${json(msg)}]`,
  ],
  hclog: [
    hashicorpElection,
    ({ time, msg }) => `${iso(time)} [INFO]  storage.raft: ${msg}`,
  ],
  'hclog JSON': [hashicorpElection, asHclogJson],
  'hclog in logrus': [
    hashicorpElection,
    ({ time, msg }) =>
      `time="${iso(time)}" level=info msg=${json(`[INFO]  raft: ${msg}`)}`,
  ],
  'hclog through slog': [
    hashicorpElection,
    ({ time, msg }) =>
      `time=${iso(time)} level=INFO msg=${msg.replace(/^([^:]*):/, '"$1"')}`,
  ],
} as const satisfies Record<string, Logger>

export type LoggerName = keyof typeof LOGGERS

/**
 * The winners lead terms 2, 3 and so on. In a split brain, a partitioned member also wins
 * the last of them.
 */
export function clusterLog(
  logger: LoggerName,
  winners: readonly number[],
  isSplit = false,
  clockErrorsMs: readonly number[] = [],
): Line[] {
  const [elect, format] = LOGGERS[logger]
  const lastTerm = winners.length + 1
  const rival = ((winners.at(-1) ?? 0) + 1) % 3
  const messages = winners.flatMap((winner, i) =>
    elect(i + 2, winner).filter(
      ({ member }) => !isSplit || i + 2 < lastTerm || member !== rival,
    ),
  )
  const rivalMessages = elect(lastTerm, rival).filter(
    ({ member }) => isSplit && member === rival,
  )
  return [
    ...messages,
    ...rivalMessages.map((line) => ({ ...line, time: line.time + 100 })),
  ]
    .map((line) => ({ ...line, time: line.time + (clockErrorsMs[line.member] ?? 0) }))
    .map((message) => ({ ...message, text: format(message) }))
}

/** Gives the members other IDs and ports, and perhaps another product's logger. */
export function otherCluster(lines: readonly Line[], isOtherProduct: boolean): Line[] {
  return lines.map((line) => ({
    ...line,
    text: line.text
      .replace(/\b(?=\d*[a-f])[\da-f]{16}\b/g, (id) => `ee${id.slice(2)}`)
      .replaceAll(':8201', ':4647')
      .replace('storage.raft', isOtherProduct ? 'nomad.raft' : '$&'),
  }))
}

const host = ({ member }: Line) => `m${member}`
const syslogDate = ({ time }: Line) => `Jun  1 ${iso(time).slice(11, 19)}`
const journalMessage = (line: Line) => `${host(line)} raftd[812]: ${line.text}`
const journalFields = (line: Line) => ({
  __REALTIME_TIMESTAMP: `${line.time}000`,
  MESSAGE: line.text,
  _HOSTNAME: host(line),
  SYSLOG_IDENTIFIER: 'raftd',
})
const dockerLine = (log: string, { time }: Line) =>
  json({ log, stream: 'stderr', time: isoNanos(time) })

type Wrapper = (line: Line) => string | string[]

/** Wrappers that name the member. */
export const NAMING_WRAPPERS = {
  journalctl: (line) => `${syslogDate(line)} ${journalMessage(line)}`,
  'journalctl in German': (line) =>
    `Jun 01 ${iso(line.time + 7_200_000).slice(11, 19)} ${journalMessage(line)}`,
  'journalctl in Chinese': (line) =>
    `6月 01 ${iso(line.time).slice(11, 19)} ${journalMessage(line)}`,
  'short-iso': (line) => `${iso(line.time).slice(0, 19)}+0000 ${journalMessage(line)}`,
  'short-precise': (line) =>
    `Jun 01 ${iso(line.time).slice(11, -1)}000 ${journalMessage(line)}`,
  'short-full': (line) =>
    `Sun ${spaceDate(line.time).slice(0, 19)} UTC ${journalMessage(line)}`,
  'short-unix': (line) => `${(line.time / 1000).toFixed(6)} ${journalMessage(line)}`,
  'short-monotonic': (line) =>
    `[  ${((line.time % 1e6) / 1000).toFixed(6)}] ${journalMessage(line)}`,
  'journal JSON': (line) => json(journalFields(line)),
  'journal JSON with bytes': (line) =>
    json({ ...journalFields(line), MESSAGE: [...Buffer.from(`\u001b[1m${line.text}`)] }),
  'RFC 3164': (line) => `<30>${syslogDate(line)} ${host(line)} raftd: ${line.text}`,
  rsyslog: (line) =>
    `${iso(line.time).replace('Z', '000+00:00')} ${journalMessage(line).replaceAll('\t', '#011')}`,
  'RFC 5424': (line) =>
    `<30>1 ${iso(line.time)} ${host(line)} raftd 812 - [origin ip="a\\]b"] ${line.text}`,
  logcli: (line) =>
    `${iso(line.time).slice(0, 19)}Z {pod="${host(line)}", stream="stderr"}  ${line.text}`,
  'logcli JSON': (line) =>
    json({
      labels: { pod: host(line) },
      line: line.text,
      timestamp: isoNanos(line.time),
    }),
  'grep -H': (line) => `logs/${host(line)}.log:${line.text}`,
  'grep -rn': (line) => `./${host(line)}/raftd.log:${line.time % 1000}:${line.text}`,
  stern: (line) => `${host(line)} raftd ${line.text}`,
  'stern with namespaces': (line) =>
    `prod \u001b[32m${host(line)}\u001b[0m raftd ${isoNanos(line.time)} ${line.text}`,
  'stern JSON': (line) =>
    json({ message: line.text, podName: host(line), containerName: 'raftd' }),
  kubectl: (line) => `[pod/${host(line)}/raftd] ${line.text}`,
  compose: (line) => `${host(line)}  | ${isoNanos(line.time)} ${line.text}`,
} as const satisfies Record<string, Wrapper>

export const WRAPPERS = {
  ...NAMING_WRAPPERS,
  CRI: ({ time, text }) => `${isoNanos(time)} stderr F ${text}`,
  'CRI fragments': ({ time, text }) => [
    `${isoNanos(time)} stderr P ${text.slice(0, 30)}`,
    `${isoNanos(time)} stderr P ${text.slice(30, 50)}`,
    `${isoNanos(time)} stderr F ${text.slice(50)}`,
  ],
  Docker: (line) => dockerLine(`${line.text}\n`, line),
  'Docker fragments': (line) => [
    dockerLine(line.text.slice(0, 40), line),
    dockerLine(`${line.text.slice(40)}\n`, line),
  ],
  Grafana: ({ time, text }) => `${spaceDate(time)}\t${text}`,
  'Grafana with epochs': ({ time, text }) => `${time}\t${iso(time)}\t${text}`,
  'grep -n': ({ time, text }) => `${time % 1000}:${text}`,
} as const satisfies Record<string, Wrapper>

export type WrapperName = keyof typeof WRAPPERS

export function wrap(lines: readonly Line[], name: WrapperName): Line[] {
  return lines.flatMap((line) =>
    [WRAPPERS[name](line)].flat().map((text) => ({ ...line, text })),
  )
}

export const toText = (lines: readonly Line[]): string =>
  lines.map(({ text }) => `${text}\n`).join('')

export const linesOf = (lines: readonly Line[], member: number): Line[] =>
  lines.filter((line) => line.member === member)

/** One file per member that has lines. */
export function memberFiles(lines: readonly Line[]): Files {
  const members = [...new Set(lines.map(({ member }) => member))].sort()
  return Object.fromEntries(
    members.map((id) => [`m${id}.log`, toText(linesOf(lines, id))]),
  )
}

export async function analyzeLogs(files: Files, options: Partial<WriteOptions> = {}) {
  const { pages, problems, unread } = await writeAll(files, options)
  const terms = pages.flatMap(({ analysis }) => analysis.terms)
  const violations = pages.flatMap(({ analysis }) => analysis.violations)
  return {
    verdict: {
      pages: pages.length,
      leaders: terms
        .flatMap(({ term, leader }) => (leader ? `${term} ${leader}` : []))
        .sort(),
      violations: violations.map(({ invariant }) => invariant),
    },
    times: terms.map(({ time }) => time),
    rows: pages.reduce((sum, { events, leftOut }) => sum + events + leftOut, 0),
    evidence: violations.flatMap(({ evidence }) => evidence),
    warnings: pages.flatMap(({ analysis }) =>
      analysis.warnings.map(({ message }) => message),
    ),
    notes: problems.join('\n'),
    unread: unread.map(({ file, line }) => `${basename(file)}:${line}`),
  }
}
