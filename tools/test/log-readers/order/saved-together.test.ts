/** Rotating, concatenating or filtering logs must not change what they show. */
import { expect, test } from 'vitest'
import type { Analysis } from '../../../src/visualizer/format/analysis.ts'
import {
  asHclog,
  asZap,
  etcd,
  hashicorp,
  type Line,
  summarize,
  summarizeFiles,
  toText,
} from '../cluster-logs.ts'
import { analyzeLogs } from '../saved-logs.ts'

const termsAndViolations = (pages: readonly Analysis[]) =>
  pages.map(({ terms, violations }) => [
    ...terms.flatMap(({ term, leader }) => (leader ? term : [])),
    ...violations.map(({ invariant }) => invariant),
  ])

const notesFor = async (log: string) => (await analyzeLogs({ log })).notes

test('a restore shows wherever the log was rotated', async () => {
  const { starts, wins } = etcd
  const before = [...wins(1, 1, 2), ...wins(1, 10, 3), ...wins(1, 20, 4)]
  const after = [...wins(1, 70, 2), ...wins(1, 90, 3)]
  const lines = [...before, ...starts(1, 60, 1), ...after]
  for (const splitIndex of [before.length + 2, before.length + 4]) {
    const pages = await summarizeFiles({
      's1.log': toText(lines.slice(splitIndex), asZap),
      's1.log.1': toText(lines.slice(0, splitIndex), asZap),
    })
    expect(termsAndViolations(pages)).toEqual([
      [2, 3, 4],
      [2, 3],
    ])
  }
})

test('a restore whose start was filtered out is suggested', async () => {
  const lines = [...etcd.wins(1, 1, 5), ...etcd.wins(1, 70, 2)]
  expect(await notesFor(toText(lines, asZap))).toContain('wiped or restored')
})

test.each([
  [3, [3, 3, 'Election Safety']],
  [4, [3, 4]],
])('two servers in one file win terms 3 and %d', async (term, expected) => {
  const lines = [...hashicorp.wins(1, 1, 3), ...hashicorp.wins(2, 6, term)]
  expect(termsAndViolations(await summarize(lines, asHclog, () => 'all.log'))).toEqual([
    expected,
  ])
})

test('in a shared file, another server’s victory proves no term', async () => {
  // Server 2's second campaign and the third server's own lines are missing.
  const lines: Line[] = [
    ...hashicorp.wins(1, 1, 2),
    hashicorp.enters(2, 5, 'candidate', 'term=2'),
    [3, 5.5, 'election won: term=2 tally=2'],
    hashicorp.enters(2, 9, 'leader'),
  ]
  const [page] = await summarize(lines, asHclog, () => 'all.log')
  expect(page?.violations).toEqual([])
})

test('concatenated logs keep their names when the pods swapped addresses', async () => {
  const incarnation = (pod: number, at: number, host: number, term: number): Line[] => [
    [pod, at, '==> Starting Consul agent...'],
    [pod, at, `==> Node name: 'pod-${pod}'`],
    hashicorp.enters(pod, at, 'follower', '', host),
    ...hashicorp.wins(pod, at + 10 * term, term, host),
  ]
  const lines = [
    ...incarnation(1, 0, 1, 2),
    ...incarnation(1, 100, 2, 5),
    ...incarnation(2, 0, 2, 3),
    ...incarnation(2, 100, 1, 4),
  ]
  const [page] = await summarizeFiles({ 'all.log': toText(lines, asHclog) })
  const leaders = page?.terms.map(({ leader }) => leader)
  expect(leaders).toEqual(['pod-1', 'pod-2', 'pod-2', 'pod-1'])
})

test('a build date in a banner is not the time of the line', async () => {
  const text = [
    toText(hashicorp.wins(1, 100, 2), asHclog),
    '     Version: Vault v1.21.4, built 2024-01-02T03:04:05Z\n',
    toText(hashicorp.wins(1, 200, 3), asHclog),
  ].join('')
  expect(await notesFor(text)).toBe('')
})

test('a leader whose term was filtered out is reported as missing', async () => {
  const text = toText([hashicorp.enters(1, 1, 'leader')], asHclog)
  expect(await notesFor(text)).toContain('no line gives its term')
})

test('a restart right after the election is not taken for a step-down', async () => {
  const lines = [
    ...etcd.wins(1, 1, 2, 2),
    ...etcd.wins(2, 100, 3),
    etcd.line(1, 100.5, 'became follower at term 2'),
  ]
  const [page] = await summarize(lines, asZap)
  expect(page?.terms.at(-1)?.cause).toContain("the log doesn't show")
})

/** Consul 1.7's JSON is indented, and shows no address. Server 1 wins. */
const CONSUL_JSON = [
  [1, 'initial configuration'],
  [1, 'serf: EventMemberJoin: s1 10.0.0.1'],
  [2, 'initial configuration'],
  [2, 'serf: EventMemberJoin: s2 10.0.0.2'],
  [1, 'entering candidate state', 2],
  [1, 'entering leader state'],
  [2, 'entering follower state'],
].map(([id, message, term], second) => {
  const time = `2025-06-01T12:00:0${second}.000Z`
  const fields = {
    '@message': message,
    '@module': 'agent.server.raft',
    '@timestamp': time,
    term,
  }
  return {
    id,
    prefix: `${time} s${id} consul[7]: `,
    text: `    ${JSON.stringify(fields)}\n`,
  }
})

test('a leader without an address is never mistaken for another server', async () => {
  const inSyslog = CONSUL_JSON.map(({ prefix, text }) => prefix + text).join('')
  expect((await analyzeLogs({ inSyslog })).verdict.leaders).toEqual(['2 s1'])
  const byServer = CONSUL_JSON.toSorted((a, b) => Number(a.id) - Number(b.id))
  for (const lines of [CONSUL_JSON, byServer]) {
    const { verdict, notes } = await analyzeLogs({
      log: lines.map(({ text }) => text).join(''),
    })
    expect(verdict.leaders).toEqual([])
    expect(notes).toContain("pass each server's own log")
  }
})

test('a Kubernetes lease is no election of etcd', async () => {
  const log = 'pod_11111111-2222-3333-4444-555555555555 became leader\n'
  await expect(analyzeLogs({ log })).rejects.toThrow('no lines of a known log format')
})
