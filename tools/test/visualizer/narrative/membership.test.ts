/** How the timeline shows membership changes. */
import { expect, test } from 'vitest'
import { NONE, type Timeline } from '../../../src/visualizer/model/timeline.ts'
import { rowText } from '../../../src/visualizer/narrative/labels.ts'
import { explainRow, logOf, pageOf } from '../logs.ts'

const members = (...ids: number[]) => ids.map((id) => ({ id, address: `server-${id}` }))

/** A log line from a server whose current configuration has these IDs. */
function line(server: number, event: string, ids: number[], extra: object = {}) {
  const { state, ...rest } = { state: {}, ...extra }
  const fullState = { commitIndex: 0, lastLogIndex: 0, members: ids, ...state }
  return {
    event,
    server,
    term: 1,
    role: 'Follower',
    msg: event,
    state: fullState,
    ...rest,
  }
}

/** A log line that appends a configuration entry with these IDs. */
function appendLine(server: number, index: number, ids: number[], extra: object = {}) {
  const entry = {
    index,
    term: 1,
    command: null,
    configuration: { members: members(...ids) },
  }
  const state = { lastLogIndex: index }
  return line(server, 'append', ids, { entries: [entry], state, ...extra })
}

const LOG = logOf(
  { event: 'test-start', servers: 2, msg: '' },
  line(0, 'start', [0, 1]),
  appendLine(0, 1, [0, 1], { role: 'Leader' }),
  line(2, 'start', []),
  appendLine(2, 1, [0, 1]),
  appendLine(0, 2, [0, 1, 2], { role: 'Leader' }),
  appendLine(2, 2, [0, 1, 2]),
  appendLine(0, 3, [1, 2], { role: 'Leader' }),
  line(0, 'commit', [1, 2], {
    role: 'Leader',
    state: { commitIndex: 3, lastLogIndex: 3, matchIndex: { 1: 3, 2: 3 } },
  }),
  line(0, 'role', [1, 2], { state: { votedFor: 0, lastLogIndex: 3 } }),
)

/** Lists each period in which a server is not a member. */
function nonMemberSpans({ header }: Timeline): string[] {
  return header.outsiders.map(({ lane, kind, fromRow, toRow }) => {
    return `${header.lanes[lane]?.label} ${kind}, ${fromRow} to ${toRow}`
  })
}

test('tracks a server from new to learner to member, and a removed one as gone', async () => {
  const { timeline } = await pageOf(LOG)
  expect(nonMemberSpans(timeline)).toEqual([
    '2 new, 3 to 4',
    '2 learns, 4 to 6',
    '0 gone, 7 to 10',
  ])
  const lane = timeline.laneOfServer(2)
  expect([2, 3, 4, 6].map((row) => timeline.isToCome(lane, row))).toEqual([
    true,
    false,
    false,
    false,
  ])
  const labels = [3, 4, 5, 6].map((row) => timeline.standingChangedAt(lane, row))
  expect(labels).toEqual(['not yet a member', 'learner', null, 'member'])
})

test('a configuration entry is described by the change it makes', async () => {
  const { timeline } = await pageOf(LOG)
  const summaries = [2, 5, 6, 7].map((row) => rowText(timeline, row)[1])
  expect(summaries).toEqual([
    '+1 [members 0, 1]',
    '+1 [add server 2]',
    '+1 [add server 2]',
    '+1 [remove server 0]',
  ])
  const last = timeline.logs.entry(timeline.logs.headAt(timeline.laneOfServer(0), 9))
  expect(last.command).toBe('remove server 0')
})

test('a configuration entry has the same description in an RPC as in the log', async () => {
  const sent = {
    index: 0,
    term: 1,
    command: null,
    configuration: { members: members(0, 2) },
  }
  const args = { term: 1, prevLogIndex: 2, prevLogTerm: 1, entries: [sent] }
  const rpc = { id: '1', method: 'AppendEntries', kind: 'request', from: 0, to: 1, args }
  const extra = {
    event: 'send',
    server: 0,
    term: 1,
    rpc,
    msg: 'sends AppendEntries to 1',
  }
  const { timeline } = await pageOf(LOG + logOf(extra))
  expect(rowText(timeline, timeline.rows - 1)[1]).toContain('+1 [remove server 0]')
})

test('a leader that removes itself is left out of the quorum, and steps down', async () => {
  const page = await pageOf(LOG)
  const commit = await explainRow(page, 8)
  expect(commit.counted).toEqual([
    { id: 1, isIn: true },
    { id: 2, isIn: true },
  ])
  expect(commit.knew.at(-1)).toBe(
    'It believed that servers 1 and 2 had entry 3 (matchIndex): 2 of 2 members, ' +
      'not counting itself (it is not a member).',
  )
  expect((await explainRow(page, 9)).rule?.title).toBe(
    'Leaders: step down after removal',
  )
  expect((await explainRow(page, 5)).rule?.title).toBe(
    'A new configuration takes effect',
  )
})

test.each([7, 'all', {}, [null], [{ id: 1 }], ['<b>']])(
  'tolerates a malformed member list: %j',
  async (malformed) => {
    const entries = [{ index: 2, term: 1, configuration: { members: malformed } }]
    const state = { members: malformed, lastLogIndex: 2 }
    const bad = { event: 'append', server: 0, term: 1, entries, state, msg: 'm' }
    const page = await pageOf(logOf(bad, bad))
    const { timeline } = page
    for (const row of [0, 1]) {
      expect((await explainRow(page, row)).counted).toEqual([])
      expect(timeline.standingChangedAt(timeline.lane[row] ?? NONE, row)).not.toBe(
        'member',
      )
    }
  },
)
