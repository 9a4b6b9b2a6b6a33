/** The wrappers that put text in front of each line. */
import { type Layer, sourceOfLabels, sourceOfPath } from './layer.ts'
import { parseSyslogTime, parseWrapperTime } from './wrapper-time.ts'

type Groups = Partial<Record<string, string>>

export interface Prefix {
  /** A line has at most one prefix of each kind. */
  readonly kind: string
  readonly pattern: RegExp
  /**
   * A program's own output can look like most prefixes, so they are believed only once
   * a log line is found behind one: either for all lines, or for those of that source.
   */
  readonly needsProof?: 'once' | 'per source'
  /** Applies only directly behind a prefix of this kind. */
  readonly after?: string
  readonly read: (groups: Groups) => Omit<Layer, 'text'>
}

const regex = (...parts: string[]): RegExp => new RegExp(`^${parts.join('')}`, 'u')
const { raw } = String

const CLOCK = raw`\d\d:\d\d:\d\d(?:[.,]\d{1,9})?`
const ZONE = raw`(?:Z|[+-]\d\d:?\d\d)`
const ISO = raw`\d{4}-\d\d-\d\dT${CLOCK}${ZONE}?`
const ANY_DATE = raw`\d{4}-\d\d-\d\d[T ]${CLOCK}(?: ?${ZONE}| UTC)?`
const RUNTIME_TIME = raw`(?<time>\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}${ZONE})`
const EPOCH = raw`\d{10}(?:\.\d{1,9}|\d{3}|\d{6}|\d{9})?`
const NOT_A_DATE = raw`(?!\d{4}-\d\d-\d\d[T ]|\d\d:\d\d:\d\d[ .,])`
const LEVELS = 'trace|debug|info|notice|warn|warning|error|fatal'
const NOT_A_LEVEL = raw`(?!(?:${LEVELS}|${LEVELS.toUpperCase()})\b)`
const PREFIX_END = '(?: |$)'
/** A name in Kubernetes. */
const K8S_NAME = raw`(?!raft \d{4}/)${NOT_A_LEVEL}[a-z][a-z\d.-]{0,252}`

/** The times of rsyslog and of journalctl's `short` modes. */
const SYSLOG_TIME = [
  raw`(?<month>\p{L}{3,5}\.?| ?\d\d?[月월]) {1,2}(?<day>\d\d?) (?<clock>${CLOCK})`,
  raw`(?<time>${ISO}|${EPOCH})`,
  raw`\p{L}{1,4}\.? (?<full>\d{4}-\d\d-\d\d ${CLOCK} (?:[A-Z]{2,5}|[+-]\d{2,4}))`,
  // The time since boot means nothing on another host.
  raw`\[ {0,9}\d{1,9}\.\d{6}[ <>*.\d]{0,24}\]`,
].join('|')

function readSyslog({
  month,
  day = '',
  clock = '',
  time,
  full,
  host,
  tag,
  pid,
}: Groups) {
  return {
    time: month ? parseSyslogTime(month, day, clock) : parseWrapperTime(time ?? full),
    source: { name: host === '-' ? '' : (host ?? ''), program: tag, pid },
  }
}

const readTime = ({ time }: Groups) => ({ time: parseWrapperTime(time) })
const readPod = ({ name = '', program }: Groups) => ({ source: { name, program } })
const readPath = ({ path = '' }: Groups) => ({ source: sourceOfPath(path) })

function readLoki({ time, labels = '' }: Groups): Omit<Layer, 'text'> {
  const pairs = [...labels.matchAll(/\b(\w+)="([^"]*)"/g)].map(([, ...pair]) => pair)
  return { ...readTime({ time }), source: sourceOfLabels(Object.fromEntries(pairs)) }
}

const sternPrefix = (words: string): Prefix => ({
  kind: 'pod',
  pattern: regex(words, PREFIX_END),
  needsProof: 'per source',
  read: readPod,
})

/** The first that applies wins. */
export const PREFIXES: readonly Prefix[] = [
  {
    kind: 'container',
    pattern: regex(raw`\[pod/(?<name>[^\s/\]]+)/(?<program>[^\s\]]+)\]`, PREFIX_END),
    read: readPod,
  },
  {
    // Compose, and Swarm's `service.1.task@node |`.
    kind: 'container',
    pattern: new RegExp(
      raw`^(?!(?:${LEVELS}) +\|)(?<name>[\d_.-]{0,64}[a-z][\w.@-]{0,200}) +\|${PREFIX_END}`,
      'i',
    ),
    read: readPod,
  },
  {
    kind: 'CRI',
    pattern: regex(
      raw`(?<time>${ISO}) (?<channel>std(?:out|err)) (?<tag>[FP])`,
      PREFIX_END,
    ),
    read: ({ time, channel = '', tag }) => ({
      time: parseWrapperTime(time),
      channel,
      isPartial: tag === 'P',
    }),
  },
  {
    // RFC 5424
    kind: 'syslog',
    pattern: regex(
      raw`(?:\d{1,6} )?<\d{1,3}>1 (?<time>\S+) (?<host>\S+) (?<tag>\S+) (?<pid>\S+) \S+ `,
      raw`(?:-|(?:\[(?:[^\]\\]|\\.){0,2000}\]){1,20})(?: \ufeff?|$)`,
    ),
    read: readSyslog,
  },
  {
    // RFC 3164 and journalctl. A line needs a host or a PID.
    kind: 'syslog',
    pattern: regex(
      raw`(?:<\d{1,3}>)?(?:${SYSLOG_TIME}) (?![^\s[]{1,100}: )`,
      raw`(?:${NOT_A_LEVEL}(?<host>\w[\w.-]{0,252}) (?:[a-z\d]+\.[a-z]+ )?)?`,
      raw`(?<tag>[\w(/][\w()@./-]{0,200})(?:\[(?<pid>\d+)\])?:`,
      PREFIX_END,
    ),
    needsProof: 'once',
    read: readSyslog,
  },
  {
    // Loki's logcli
    kind: 'Loki',
    pattern: regex(raw`(?<time>${ISO}) \{(?<labels>(?:\w+="[^"]*"(?:, ?)?){0,99})\} +`),
    read: readLoki,
  },
  // The --timestamps option of Docker, kubectl and stern
  {
    kind: 'runtime',
    pattern: regex(RUNTIME_TIME, PREFIX_END),
    after: 'container',
    read: readTime,
  },
  {
    kind: 'runtime',
    pattern: regex(RUNTIME_TIME, raw` (?=\s{0,99}(?:\{|(?:raft)?\d{4}[-/]\d\d))`),
    read: readTime,
  },
  {
    // Grafana's text export, and any other program that adds a time
    kind: 'timestamps',
    pattern: regex(
      raw`(?:\d{13}\t)?\[?(?<time>${ANY_DATE}|${EPOCH}|\d\d-\d\d ${CLOCK})\]?(?:[\t ]|$)`,
    ),
    needsProof: 'once',
    read: readTime,
  },
  {
    // grep -n and cat -n
    kind: 'line number',
    pattern: regex(raw` {0,6}${NOT_A_DATE}\d{1,9}[:\t-]`),
    needsProof: 'once',
    read: () => ({}),
  },
  {
    // The context lines of grep -H
    kind: 'file',
    pattern: regex(raw`(?<path>[^\s:"{]{1,300}?\.log(?:\.\d+)?)-`),
    needsProof: 'per source',
    read: readPath,
  },
  {
    // grep -H, whose files have a digit, a directory or an extension; not a Go caller.
    kind: 'file',
    pattern: regex(
      raw`(?![ \[]|[^:]{0,300}(?:\.go|\.rs|\.py|[ T]\d\d):)`,
      raw`(?=[^:]{0,300}[\d./]|syslog|messages)`,
      raw`(?<path>(?:[A-Z]:\\)?[^:"{\t=]{1,300}): ?`,
    ),
    needsProof: 'per source',
    read: readPath,
  },
  sternPrefix(raw`${K8S_NAME} (?<name>${K8S_NAME}) (?<program>${K8S_NAME})`),
  sternPrefix(raw`(?<name>${K8S_NAME}) (?<program>${K8S_NAME})`),
  sternPrefix(
    raw`\[?(?=[a-z.-]{1,252}\d)(?<name>${K8S_NAME})(?: (?<program>${K8S_NAME})\]|\])?`,
  ),
]
