import { describe, expect, test } from 'vitest'
import { tempFolder } from '../../support/temp-folder.ts'
import { leader, logOf, pageOf } from '../../visualizer/logs.ts'
import { analyzeLogs, clusterLog, memberFiles, toText, wrap } from '../saved-logs.ts'

const record = (node: string, role: string, second: number) =>
  JSON.stringify({
    ts: `2025-03-01T10:00:0${second}Z`,
    node,
    role,
    term: 1,
    msg: `became ${role}`,
  })
const FIRST = record('n1', 'leader', 1)
const RIVAL = record('n2', 'leader', 2)
const LAST = record('n3', 'follower', 3)

const unreadIn = async (...lines: string[]) =>
  (await analyzeLogs({ log: `${lines.join('\n')}\n` })).unread

describe('a line of a JSON log', () => {
  test.each([
    ['cut before its role', RIVAL.slice(0, 30)],
    ['cut in its message', RIVAL.slice(0, -6)],
    ['without its start', RIVAL.slice(-22)],
    ['with a trailing comma', RIVAL.replace('}', ',}')],
    ['glued to another', RIVAL.slice(0, 40) + LAST],
    ['after zeros', '\0'.repeat(8) + RIVAL],
    ['overwritten with zeros', '\0'.repeat(80)],
    ['in plain text', 'n2: I am the leader of term 1'],
  ])('is unread if it is %s', async (_, line) => {
    expect(await unreadIn(FIRST, line, LAST)).toEqual(['log:2'])
  })

  test.each([
    ['a banner', '*** raftd 2.1 is starting as a follower in term 0 ***'],
    ['a corrupt record about something else', '{"msg":"GET /health","status":20'],
    ['a printed value', 'stored {"a":{"b":1}}'],
  ])('is harmless if it is %s', async (_, line) => {
    expect(await unreadIn(FIRST, line, LAST)).toEqual([])
  })

  test('is read if it follows the zeros that a rotation leaves', async () => {
    const log = `${'\0'.repeat(100)}${FIRST}\n${RIVAL}\n`
    expect((await analyzeLogs({ log })).verdict.violations).toEqual(['Election Safety'])
  })

  test('may be cut if it is the first or the last, but not corrupt', async () => {
    const log = `${RIVAL.slice(9)}\n${FIRST}\n${RIVAL.slice(0, -3)}\n\n`
    const { unread, notes } = await analyzeLogs({ log })
    expect(unread).toEqual([])
    expect(notes).toMatch(/line 1 is incomplete.*line 3 is incomplete/s)
    for (const last of [RIVAL.replace('}', ',}'), `?${RIVAL}`, 'n2 is leader in term 1'])
      expect(await unreadIn(FIRST, last)).toEqual(['log:2'])
  })
})

test.each(['compose', 'Docker'] as const)(
  'a corrupt line of etcd is unread when saved by %s',
  async (wrapper) => {
    const lines = wrap(clusterLog('zap', [0, 1]), wrapper).map((line, i) =>
      i === 3 ? { ...line, text: line.text.slice(0, 60) } : line,
    )
    expect((await analyzeLogs({ log: toText(lines) })).unread).toEqual(['log:4'])
  },
)

describe("a directory's file without events", () => {
  const logs = memberFiles(clusterLog('zap', [0, 1]))
  const unreadBeside = async (name: string, text: string) => {
    const inputs = [tempFolder({ ...logs, [name]: text })]
    return (await analyzeLogs({}, { inputs })).unread
  }

  test.each([
    ['west.log', 'west|LEADER|term=2\n'],
    ['west', 'west @ 10:00:03 -> state=StateLeader currentTerm=2\n'],
    ['west.log', '{"ts":1,"box":"west","epoch":2,"state":"leader"}\n'],
    ['west.log', 'became leader: term=2\n'],
    ['m3.csv', '10,m3,leader,2\n'],
    ['m0.log.1', 'm0 voted for m1 in term 1\n'],
    ['m3.log', '{"box":"m3","era":2,"is":"leader"}\n'],
  ])('%s is unread if it holds %j', async (name, text) => {
    expect(await unreadBeside(name, text)).toEqual([`${name}:1`])
  })

  test.each([
    ['m0.log.1', 'forwarding a request to the leader\n'],
    ['m3.log', 'listening on port 2380\n'],
    ['notes.txt', 'I think that m1 was the leader in term 3.\n'],
    ['status.log', '{"Status":{"leader":12,"raftTerm":3},"term":3}\n'],
    ['agent.json', '{"raft":{"state":"Leader","term":"3"}}\n'],
    ['metrics', 'etcd_server_is_leader 1\netcd_debugging_term 3\n'],
    ['scheduler.log', 'I0301 10:00:00.1 pod-7 became leader\n'],
    ['config.json', '{"name": "m0", "peers": [\n'],
  ])('%s is harmless if it holds %j', async (name, text) => {
    expect(await unreadBeside(name, text)).toEqual([])
  })
})

test('a page claims no invariant that an unread line could violate', async () => {
  const whole = logOf(leader(0, 1), leader(1, 2), { event: 'test-end' })
  const analysisOf = async (log: string) => (await pageOf(log)).timeline.header.analysis
  expect((await analysisOf(whole))?.checked).toContain('Election Safety')
  expect(await analysisOf(whole.replace(/"term":2.*/, '"te'))).toMatchObject({
    checked: [],
    unchecked: expect.arrayContaining(['Election Safety']),
    unread: { line: 2 },
  })
})
