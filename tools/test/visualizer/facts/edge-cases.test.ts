import { expect, test } from 'vitest'
import { testLogger } from '../../../src/base/testlog/logger.ts'
import { ChangeRecorder } from '../../../src/sim/simulator/change-recorder.ts'
import { NodeLogs } from '../../../src/sim/simulator/node-logs.ts'
import type { Entry, ServerView } from '../../../src/sim/simulator/view.ts'
import { electionAt } from '../../../src/visualizer/facts/elections.ts'
import {
  believedHolders,
  creditedAt,
  referenceNodes,
} from '../../../src/visualizer/facts/entries.ts'
import { requestsWithoutReply } from '../../../src/visualizer/facts/messages.ts'
import {
  changeUpTo,
  lastContact,
  lastCrash,
} from '../../../src/visualizer/facts/servers.ts'
import { committedCount, faultStarts } from '../../../src/visualizer/facts/totals.ts'
import { ruleNameForEvent } from '../../../src/visualizer/narrative/rule-for-event.ts'
import { applyFilters, NO_FILTERS } from '../../../src/visualizer/page/view/filter.ts'
import { timelineOf } from '../logs.ts'

const rpc = (
  id: string,
  method: string,
  kind: 'request' | 'reply',
  from: number,
  to: number,
  args = {},
) => ({ id, method, kind, from, to, args })

test('a vote outlives its voter, and no other grant counts', async () => {
  const grant = (from: number, term: number, method = 'RequestVote') => {
    const reply = rpc(`${from}`, method, 'reply', from, 0, { voteGranted: true })
    return [
      { event: 'send', server: from, term, rpc: reply },
      { event: 'receive', server: 0, term: 2, rpc: reply },
    ]
  }
  const timeline = await timelineOf(
    ...[
      grant(1, 2),
      grant(1, 2),
      grant(2, 2, 'PreVote'),
      grant(3, 1),
      grant(4, 2),
    ].flat(),
    { event: 'fault', fault: { kind: 'crash', peer: 1 } },
    {
      event: 'role',
      server: 0,
      role: 'Leader',
      term: 2,
      state: { members: [0, 1, 2, 3] },
    },
  )
  expect(electionAt(timeline, timeline.rows - 1)).toMatchObject({
    counted: [0, 1],
    isMajority: false,
    strays: ['duplicate', 'preVote', 'otherTerm', 'nonMember'].map((kind) => ({ kind })),
  })
})

test('a restart separates what a server did before from what it does after', async () => {
  const receive = (id: string, method: string, from: number) => ({
    event: 'receive',
    server: 0,
    rpc: rpc(id, method, 'request', from, 0),
  })
  const start = { event: 'start', server: 0, role: 'Follower' }
  const timeline = await timelineOf(
    start,
    receive('a', 'AppendEntries', 1),
    receive('b', 'Put', 100),
    { event: 'role', server: 0, role: 'Dead' },
    { event: 'fault', fault: { kind: 'crash', peer: 0 } },
    start,
    receive('c', 'Put', 100),
    { event: 'vote', server: 0, state: { votedFor: 1 } },
  )
  const lane = timeline.laneOfServer(0)
  expect(lastCrash(timeline, lane, 7)).toEqual({ aliveRow: 2, row: 4, startRow: 5 })
  expect(requestsWithoutReply(timeline, lane)).toEqual([6])
  expect([1, 2].map((leader) => lastContact(timeline, 7, leader))).toEqual([1, -1])
  expect(changeUpTo(timeline, 7)).toEqual({ before: 6, after: 7 })
})

test.each([
  [[1, 1, 2], 1],
  [[1, 2, 2], 2],
])(
  'a commit outranks the leader only with a majority: terms %j',
  async (terms, right) => {
    const timeline = await timelineOf(
      ...terms.map((term, server) => ({
        event: 'append',
        server,
        entries: [{ index: 1, term, command: '' }],
      })),
      { event: 'commit', server: 0, state: { commitIndex: 1 } },
    )
    const nodes = referenceNodes(timeline, 3, 1, 1, timeline.laneOfServer(2))
    expect(timeline.logs.entry(nodes.get(1) ?? 0).term).toBe(right)
  },
)

test('a leader credits the peers that are at or past an index', async () => {
  const state = {
    commitIndex: 2,
    matchIndex: { 1: 1, 2: 2, 3: 3 },
    members: [0, 1, 2, 3],
  }
  const commit = { event: 'commit', server: 0, role: 'Leader', state }
  const timeline = await timelineOf(commit, { ...commit, role: 'Follower' })
  expect(Object.fromEntries(creditedAt(timeline, 0, 2) ?? [])).toEqual({ 2: 2, 3: 3 })
  expect(believedHolders(timeline, 0)).toMatchObject({ isMajority: true })
  expect(believedHolders(timeline, 1)).toBeNull()
})

test('an entry that two leaders commit counts once', async () => {
  const commits = [2, 3].map((commitIndex, server) => ({
    event: 'commit',
    server,
    role: 'Leader',
    state: { commitIndex },
  }))
  expect(committedCount(await timelineOf(...commits))).toBe(3)
})

test('repairs, operator requests and a link to oneself are not faults', async () => {
  const faults = [
    ...['cut', 'mend'].flatMap((kind) =>
      [0, 1, 2].map((from) => ({ kind, from, to: 1 })),
    ),
    { kind: 'transfer', peer: 0, over: true },
    ...['pull-cable', 'put-cable'].map((kind) => ({ kind, peer: 0 })),
  ]
  const timeline = await timelineOf(
    ...faults.map((fault) => ({ event: 'fault', fault })),
  )
  expect([...faultStarts(timeline)]).toEqual([0, 2, 7])
})

test('hiding heartbeats leaves those that were lost', async () => {
  const lines = ['receive', 'drop'].flatMap((end) =>
    ['send', end].map((event) => ({
      event,
      server: 0,
      rpc: rpc(end, 'AppendEntries', 'request', 0, 1),
    })),
  )
  const timeline = await timelineOf(...lines)
  expect([
    ...applyFilters(timeline, { ...NO_FILTERS, hideHeartbeats: true }).rows,
  ]).toEqual([2, 3])
})

test('only part 4’s linearizable reads are said to use the log', () => {
  const requests = [
    { operation: {} },
    { operation: {}, stale: true },
    { asked: {}, consistency: 'follower' },
    { asked: {}, consistency: 'stale' },
  ]
  const rules = requests.map((args) =>
    ruleNameForEvent(
      { event: 'send', rpc: rpc('1', 'Get', 'request', 100, 0, args) },
      true,
    ),
  )
  expect(rules).toEqual(['request', 'staleRead', 'read', 'staleRead'])
})

test('an added operation is said to use the log only if it has a session', () => {
  const rules = [{ op: 'count' }, { op: 'count', session: [2, 1, 0] }].map((asked) =>
    ruleNameForEvent(
      { event: 'send', rpc: rpc('1', 'Count', 'request', 100, 0, { asked }) },
      true,
    ),
  )
  expect(rules).toEqual([null, 'request'])
})

/** A server with three entries, and its log's lines from then on. */
function recordedServer() {
  const lines: string[] = []
  const root = testLogger({ write: (line) => lines.push(JSON.parse(line).msg) }, 't', {
    now: () => 0,
  })
  const log: Entry[] = [...'abc'].map((command) => ({ term: 1, command }))
  const view = {
    role: 'Leader',
    firstIndex: 1,
    lastIndex: 3,
    commitIndex: 0,
    lastApplied: 0,
    entryAt: (index: number) => log[index - 1],
  }
  const recorder = new ChangeRecorder(root)
  recorder.watch(view as ServerView)
  recorder.catchUp()
  expect(lines.splice(0)).toEqual(['appends entries 1–3'])
  return {
    lines,
    log,
    view,
    recorder,
    logger: new NodeLogs(root, () => false).child({}, recorder),
  }
}

test('a snapshot that replaces a longer log is not taken for a truncation', () => {
  const { lines, view, recorder, logger } = recordedServer()
  Object.assign(view, { firstIndex: 3, lastIndex: 2, commitIndex: 2 })
  logger.info(
    { event: 'snapshot', state: { lastLogIndex: 2, commitIndex: 2 } },
    'installs',
  )
  recorder.catchUp()
  expect(lines).toEqual(['installs'])
})

test('an entry that is overwritten in place is logged once', () => {
  const { lines, log, recorder } = recordedServer()
  log[1] = { term: 2, command: 'x' }
  recorder.catchUp()
  recorder.catchUp()
  expect(lines).toEqual(['truncates its log from entry 2', 'appends entries 2–3'])
})

test.each(['apply', 'snapshot', 'untraced'])(
  'a response follows its cause: %s',
  (event) => {
    const { lines, view, logger } = recordedServer()
    const response = rpc('1', 'Get', 'reply', 0, 100, { outcome: 'done' })
    view.commitIndex = 1
    for (const step of ['send', 'drop'])
      logger.info({ event: step, rpc: response }, step)
    view.lastApplied = 1
    if (event !== 'untraced') logger.info({ event, state: { lastApplied: 1 } }, event)
    logger.info({ event: 'note' }, 'later')
    const cause = event === 'untraced' ? 'applies entry 1: a' : event
    expect(lines).toEqual(['commits up to entry 1', cause, 'send', 'drop', 'later'])
  },
)
