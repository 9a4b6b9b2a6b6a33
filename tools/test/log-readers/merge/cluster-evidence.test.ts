// @module-tag slow
/** Which servers form a cluster, and whose a line is, when the logs say little. */
import { expect, test } from 'vitest'
import {
  asHclog,
  asZap,
  etcd,
  hashicorp,
  type Line,
  perServer,
  shift,
  toText,
} from '../cluster-logs.ts'
import { analyzeLogs } from '../saved-logs.ts'

const HOUR_S = 3600
const ASSUMED_JOIN = 'assuming that these logs belong to one cluster'
const ASSUMED_SPLIT = 'that the clusters are separate'

const { starts, wins, line } = etcd

test.each<[string, Line[], string]>([
  [
    'a cluster ID',
    [...starts(1, 0, 2), ...starts(3, 0, 2), ...wins(1, 5, 3), ...wins(3, 6, 3)],
    '',
  ],
  [
    'a leader that both name',
    [...wins(2, 0, 2, 1, 3), ...wins(1, 5, 3), ...wins(3, 6, 3)],
    '',
  ],
  ['nothing', [...wins(2, 0, 2), ...wins(1, 0, 3), ...wins(3, 0, 3)], ASSUMED_JOIN],
])('a split brain shows across time zones, joined by %s', async (_, lines, note) => {
  const { verdict, notes } = await analyzeLogs(perServer(shift(lines, 3, HOUR_S)))
  expect(verdict).toMatchObject({ pages: 1, violations: ['Election Safety'] })
  expect(notes.split(',')[0]).toBe(note)
})

test('a wrong clock does not make a wiped member look like a restore', async () => {
  const vote = (id: number) =>
    line(
      id,
      1,
      `[logterm: 1, index: 3, vote: 0] cast MsgVote for ${'1a'.repeat(8)} [logterm: 1, index: 3] at term 2`,
    )
  const lines = [
    ...[2, 3].map(vote),
    ...wins(1, 1, 2, 2, 3),
    ...starts(3, 10, 1),
    ...wins(3, 11, 2),
    ...wins(2, 20, 3, 1),
  ]
  const { verdict } = await analyzeLogs(perServer(shift(lines, 3, HOUR_S)))
  expect(verdict.pages).toBe(1)
  expect(verdict.violations).toContain('Election Safety')
})

test('a wrong clock does not make a restore look like a split brain', async () => {
  const lines = [
    ...wins(1, 1, 2, 2, 3),
    ...wins(2, 10, 3, 1, 3),
    ...[1, 2, 3].flatMap((id) => starts(id, 60, 1)),
    ...wins(3, 61, 2, 1, 2),
  ]
  const { verdict } = await analyzeLogs(perServer(shift(lines, 1, HOUR_S)))
  expect(verdict).toMatchObject({ pages: 2, violations: [] })
})

test('two clusters in one file are split only if they never name each other', async () => {
  const lines = [...wins(1, 0, 2, 2), ...wins(4, 1, 2, 5)]
  const apart = await analyzeLogs({ all: toText(lines) })
  expect(apart.verdict).toMatchObject({ pages: 2, violations: [] })
  expect(apart.notes).toContain(ASSUMED_SPLIT)
  const linked = await analyzeLogs({ all: toText([...lines, ...wins(1, 9, 3, 4)]) })
  expect(linked.verdict).toMatchObject({ pages: 1, violations: ['Election Safety'] })
})

test('different products are separate, even if they name no peers', async () => {
  const asNomad = (line: Line) => asHclog(line).replace('agent.server', 'nomad')
  const consul = toText(hashicorp.wins(1, 0, 3), asHclog)
  const nomad = toText(hashicorp.wins(2, 0, 3), asNomad)
  for (const files of [{ consul, nomad }, { both: consul + nomad }]) {
    const { verdict, notes } = await analyzeLogs(files)
    expect(verdict).toMatchObject({ pages: 2, violations: [] })
    expect(notes).not.toContain('assuming')
  }
})

test.each([
  [['main', 'main', 'events', 'events'], 2],
  [['etcd1', 'etcd2', 'etcd3', 'etcd4'], 1],
])('in a syslog, the programs %j are %i clusters', async (programs, pages) => {
  const syslog = programs.flatMap((program, i) =>
    wins(i + 1, 0, 2 + i).map(
      (own) => `Mar  1 00:00:00 h${i % 2} ${program}[7]: ${asZap(own)}\n`,
    ),
  )
  expect((await analyzeLogs({ syslog: syslog.join('') })).verdict.pages).toBe(pages)
})

test('a concatenated excerpt keeps the victory that it begins with', async () => {
  const lines = [hashicorp.enters(2, 0, 'follower'), ...hashicorp.wins(1, 1, 3).slice(1)]
  const { verdict } = await analyzeLogs({ all: toText(lines, asHclog) })
  expect(verdict.leaders).toEqual(['3 10.0.0.1:8300'])
})

test('a hashicorp line may show where it was logged', async () => {
  const format = (line: Line) => asHclog(line).replace(']  ', ']  raft/raft.go:33: ')
  const { verdict } = await analyzeLogs({ s1: toText(hashicorp.wins(1, 0, 3), format) })
  expect(verdict.leaders).toEqual(['3 10.0.0.1:8300'])
})

test('a note quotes a line that was not read', async () => {
  const asJson = (msg: string) =>
    JSON.stringify({ '@message': msg, '@module': 'nomad.raft' })
  const merged = [1, 2]
    .map((id) => `Advertise Addrs: HTTP: 10.0.0.${id}:1; RPC: 10.0.0.${id}:2;`)
    .concat('entering leader state')
  const anonymous = await analyzeLogs({ all: merged.map(asJson).join('\n') })
  expect(anonymous.unread).toEqual(['all:3'])
  const lines: Line[] = [...wins(1, 0, 2), [1, 5, 'received signal; shutting down']]
  const shipped = toText(lines, (line) => JSON.stringify({ message: asZap(line) }))
  expect((await analyzeLogs({ shipped })).notes).toMatch(/line 3: .*received signal/)
  expect((await analyzeLogs({ plain: toText(lines) })).notes).toBe('')
})

test('stray lines beside a cluster’s log are no test', async () => {
  const syslog = toText(
    wins(1, 0, 2),
    (own) => `Mar  1 00:00:00 h1 etcd[7]: ${asZap(own)}`,
  )
  const agent = '2025-03-01 10:00:00 [INFO] agent: started\n'
  for (const stray of [agent, '10:00:00 [12] rotated\n'])
    expect((await analyzeLogs({ syslog: syslog + stray })).verdict.pages).toBe(1)
})
