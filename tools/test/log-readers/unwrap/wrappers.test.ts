// @module-tag slow
import { describe, expect, test } from 'vitest'
import { PROSE_NOTE } from '../../../src/log-readers/formats/guessed/prose.ts'
import {
  analyzeLogs,
  clusterLog,
  type Line,
  LOGGERS,
  type LoggerName,
  linesOf,
  memberFiles,
  NAMING_WRAPPERS,
  toText,
  WRAPPERS,
  type WrapperName,
  wrap,
} from '../saved-logs.ts'
import { election } from '../synthetic-etcd.ts'

const SPLIT_VERDICT = {
  pages: 1,
  leaders: ['2 m0', '3 m1', '3 m2'],
  violations: ['Election Safety'],
}
const splitBrainLog = (logger: LoggerName) => clusterLog(logger, [0, 1], true)
const iso = (time: number) => new Date(time).toISOString()

test.each(Object.keys(WRAPPERS) as WrapperName[])(
  'a split brain is found behind %s',
  async (wrapper) => {
    for (const logger of ['zap', 'hclog'] as const) {
      const clean = await analyzeLogs(memberFiles(splitBrainLog(logger)))
      const lines = wrap(splitBrainLog(logger), wrapper)
      // The names and the separation of the members must come from the wrapper.
      const files =
        wrapper in NAMING_WRAPPERS ? { all: toText(lines) } : memberFiles(lines)
      expect(await analyzeLogs(files)).toMatchObject({
        verdict: SPLIT_VERDICT,
        times: clean.times,
        rows: clean.rows,
        notes: clean.notes,
      })
    }
  },
)

test.each(Object.keys(LOGGERS) as LoggerName[])(
  'messages are found under %s',
  async (logger) => {
    const { verdict, times } = await analyzeLogs(memberFiles(splitBrainLog(logger)))
    expect(verdict).toEqual(SPLIT_VERDICT)
    expect(iso(times[0] ?? 0)).toMatch(/-06-01T12:00:03\.4\d\dZ/)
  },
)

describe('exports with records', () => {
  const lines = splitBrainLog('zap')
  const fields = ({ member, text }: Line) => [`MESSAGE=${text}`, `_HOSTNAME=m${member}`]
  const quote = (text: string) => `"${text.replaceAll('"', '""')}"`
  const streams = [0, 1, 2].map((member) => ({
    stream: { pod: `m${member}` },
    values: linesOf(lines, member)
      .toReversed()
      .map(({ time, text }) => [`${time}000000`, text]),
  }))
  const journal = wrap(lines, 'journal JSON').map(({ text }) => text)

  test.each<[string, string[]]>([
    [
      'journalctl -o export',
      lines.flatMap((line) => [
        '__CURSOR=s=1',
        `__REALTIME_TIMESTAMP=${line.time}000`,
        ...fields(line),
        '',
      ]),
    ],
    [
      'journalctl -o verbose',
      [
        '-- Logs begin at Sun 2025-06-01 11:00:00 UTC. --',
        ...lines.flatMap((line) => [
          `Sun ${iso(line.time).slice(0, -1).replace('T', ' ')}000 UTC [s=1;i=2]`,
          ...fields(line).map((field) => `    ${field}`),
        ]),
      ],
    ],
    [
      'journalctl -o json-pretty',
      journal.map((text) => JSON.stringify(JSON.parse(text), null, '\t')),
    ],
    ['journalctl -o json-seq', journal.map((text) => `\u001e${text}`)],
    ['journalctl -o json-sse', journal.map((text) => `data: ${text}\n`)],
    [
      "Loki's API",
      [
        JSON.stringify({
          status: 'success',
          data: { resultType: 'streams', result: streams },
        }),
      ],
    ],
    [
      "Grafana's JSON",
      [
        JSON.stringify(
          lines.map(({ member, time, text }) => ({
            line: text,
            timestamp: `${time}000000`,
            fields: { pod: `m${member}` },
          })),
          null,
          2,
        ),
      ],
    ],
    [
      "Grafana's CSV",
      [
        '"Time","Line","pod"',
        ...lines.map(
          ({ member, time, text }) => `${iso(time)},${quote(text)},m${member}`,
        ),
      ],
    ],
    [
      'tail',
      Object.entries(memberFiles(lines)).map(
        ([name, text]) => `==> ${name} <==\n${text}`,
      ),
    ],
  ])('%s', async (_, saved) => {
    expect(await analyzeLogs({ all: saved.join('\n') })).toMatchObject({
      verdict: SPLIT_VERDICT,
      rows: lines.length,
    })
  })
})

test('evidence points at the line in the saved file', async () => {
  const lines = wrap(splitBrainLog('zap'), 'journalctl')
  const { evidence } = await analyzeLogs({ all: toText(lines) })
  expect(evidence).toHaveLength(2)
  for (const { line, text } of evidence) expect(lines[line - 1]?.text).toContain(text)
})

describe('times', () => {
  const bareLines = election(2, 0).map((line) => ({ ...line, text: line.msg }))
  const electedAt = bareLines.find(({ msg }) => msg.includes('became leader'))?.time

  test("a line without a time gets the wrapper's", async () => {
    expect(
      (await analyzeLogs({ all: toText(wrap(bareLines, 'rsyslog')) })).times,
    ).toEqual([electedAt])
  })

  test("a wrapper's local time is put on the log's clock", async () => {
    const timestamped = clusterLog('capnslog', [0])
    const mixed = bareLines.map((line, i) =>
      line.time === electedAt || i === 0 ? line : (timestamped[i] as Line),
    )
    const local = mixed.map((line) => ({ ...line, time: line.time + 7_200_000 }))
    expect(
      await analyzeLogs({ all: toText(wrap(local, 'short-precise')) }),
    ).toMatchObject({
      times: [electedAt],
      notes: '',
    })
  })

  test("a log's local time is put on the wrapper's clock", async () => {
    const local = clusterLog('capnslog', [0]).map((line) => ({
      ...line,
      text: line.text.replace(' 12:', ' 14:'),
    }))
    expect((await analyzeLogs(memberFiles(wrap(local, 'CRI')))).times).toEqual([
      electedAt,
    ])
  })
})

describe('a system log', () => {
  const syslogLine = (text: string) => `Jun  1 12:00:03 m0 ${text}\n`

  test('may hold other programs', async () => {
    const log =
      syslogLine('systemd[1]: Started.') +
      syslogLine('kubelet[9]: 12:00:03 node 4 is leader in term 9') +
      toText(wrap(splitBrainLog('hclog'), 'journalctl'))
    const { verdict, notes } = await analyzeLogs({ log })
    expect(verdict).toEqual(SPLIT_VERDICT)
    expect(notes).toContain('without Raft logs: m0 kubelet, m0 systemd')
  })

  test('may hold several members on one host', async () => {
    const lines = clusterLog('hclog', [0, 1, 2, 1], true).map(({ member, text }) =>
      syslogLine(`raftd[${member + 7}]: ${text}`),
    )
    expect((await analyzeLogs({ log: lines.join('') })).verdict).toMatchObject({
      leaders: [
        '2 m0 raftd[7]',
        '3 m0 raftd[8]',
        '4 m0 raftd[9]',
        '5 m0 raftd[8]',
        '5 m0 raftd[9]',
      ],
      violations: ['Election Safety'],
    })
  })

  test("doesn't give one host's name to several members", async () => {
    const lines = splitBrainLog('zap').map((line) => ({
      ...line,
      text: syslogLine(`raftd[7]: ${line.text}`).trim(),
    }))
    expect((await analyzeLogs(memberFiles(lines))).verdict).toEqual(SPLIT_VERDICT)
  })
})

test('a fragment continues on its own channel', async () => {
  const [first, ...rest] = wrap(linesOf(splitBrainLog('zap'), 0), 'CRI fragments')
  const noise = '2025-06-01T12:00:03.400000417Z stdout F hello\n'
  const { rows, notes } = await analyzeLogs({
    log: `${first?.text}\n${noise}${toText(rest)}`,
  })
  expect({ rows, notes }).toEqual({
    rows: linesOf(splitBrainLog('zap'), 0).length + 1,
    notes: '',
  })
})

test('text that only looks like a wrapper is kept', async () => {
  const log = [1, 2]
    .map((id) => `Jun  1 12:00:0${id} node${id} raft[7]: became leader in term ${id}\n`)
    .join('')
  expect((await analyzeLogs({ log })).notes.split('\n')).toEqual([
    `log: ${PROSE_NOTE}`,
    expect.stringContaining('log:1: Jun  1 12:00:01 node1'),
  ])
})

test('--pattern sees the wrapper that it describes', async () => {
  const log = '2025-06-01T12:00:00.000000417Z stderr F leader 4\n'
  const pattern = String.raw`^\S+ (?<server>\w+) F (?<role>\w+) (?<term>\d+)`
  expect((await analyzeLogs({ log }, { pattern })).verdict.leaders).toEqual(['4 stderr'])
})

describe('lines that look familiar but yield no events are quoted', () => {
  test('in a known format', async () => {
    const line =
      '{"ts":"2025-06-01T12:00:00Z","what":"8e9e05c52164694d became leader at term 2"}'
    expect((await analyzeLogs({ log: `\n${line}\n` })).notes).toContain(
      `yield no events, such as line 2: ${line}`,
    )
  })

  test('in an unknown one', async () => {
    const line = '[INFO] ["became leader at term 6"]'
    await expect(analyzeLogs({ log: `Welcome\n${line}\n` })).rejects.toThrow(
      `--pattern): ${line}`,
    )
  })
})
