import { expect, test } from 'vitest'
import { beginFault } from '../../../src/sim/simulator/faults/index.ts'
import { keyMoments, rowAtTime } from '../../../src/visualizer/narrative/key-moments.ts'
import { rowText } from '../../../src/visualizer/narrative/labels.ts'
import { eventfulPage } from '../eventful-page.ts'
import { logOf, pageOf, timelineOf } from '../logs.ts'
import { currentLeader, realLog } from '../real-logs.ts'

const START = { event: 'test-start', servers: 3 }
const at = (server: number, role: string, term: number, event: string, more = {}) => ({
  server,
  role,
  term,
  event,
  msg: event,
  state: {},
  ...more,
})
const entry = (index: number, term: number, command: string | null, more = {}) => ({
  entries: [{ index, term, command, ...more }],
})
const rpc = (
  id: string,
  method: string,
  kind: string,
  args: object,
  from = 0,
  to = 1,
) => ({
  rpc: { id, method, kind, from, to, args },
})

async function tell(log: string): Promise<string[]> {
  return keyMoments((await pageOf(log)).timeline).map(({ text }) => text)
}

test('a summary has the faults, leaders, lost entries and recoveries in order', async () => {
  const { timeline } = await eventfulPage()
  const moments = keyMoments(timeline)
  expect(moments.map(({ text }) => text).join('\n')).toMatch(
    new RegExp(
      [
        '^Server 1 became leader of term 1',
        'Server 1 was isolated',
        'accepted entry 2 \\(“lost command”\\), but never learned in term 1 whether it committed',
        'became leader of term 2\n',
        'Server 1 removed entry 2 \\(“lost command”\\) from the log',
        'restarted and recovered entries 1 and 2 from disk',
        'The network healed',
      ].join('.*'),
      's',
    ),
  )
  const isolation = moments.find(({ kind }) => kind === 'fault')
  expect(rowAtTime(timeline, 550)).toBe(isolation?.row)
})

test('failed campaigns collapse, and so does a flood of leaders', async () => {
  const log = realLog({ test: 'isolated' }, (simulation) => {
    simulation.advance(400)
    beginFault(simulation, { kind: 'disconnect', server: 0 })
    simulation.advance(1500)
  })
  expect((await tell(log)).at(-1)).toMatch(
    /^Server 0, isolated, campaigned in terms 2 to \d without winning$/,
  )
  const leaders = Array.from({ length: 50 }, (_, i) => [
    at(0, 'Leader', i + 1, 'role'),
    at(0, 'Follower', i + 2, 'role'),
  ])
  expect(await tell(logOf(START, ...leaders.flat()))).toContain(
    '48 more elections were won in terms 2 to 49',
  )
})

test('snapshots, membership changes, transfers and retries are listed', async () => {
  const configuration = (...ids: number[]) => ({
    configuration: { members: ids.map((id) => ({ id })) },
  })
  const put = { operation: { op: 'put', key: 'x', value: '1' } }
  const request = { client: 100, f: 'put', key: 'x', value: '1' }
  const read = { client: 100, f: 'get', key: 'x', stale: true }
  const send = (id: string) => ({
    client: 100,
    event: 'send',
    ...rpc(id, 'Put', 'request', put),
  })
  const log = logOf(
    START,
    at(0, 'Leader', 1, 'append', entry(1, 1, null, configuration(0))),
    at(0, 'Leader', 1, 'append', {
      ...entry(2, 1, null, configuration(0, 1)),
      state: { members: [0, 1] },
    }),
    at(0, 'Leader', 1, 'commit', { state: { commitIndex: 2, lastApplied: 2 } }),
    at(0, 'Leader', 1, 'snapshot'),
    at(0, 'Leader', 1, 'snapshot', { index: 3, snapshot: { index: 2 } }),
    at(1, 'Follower', 1, 'snapshot', {
      state: { lastApplied: 2 },
      snapshot: { index: 2 },
    }),
    at(0, 'Leader', 1, 'send', rpc('9', 'TimeoutNow', 'request', {})),
    { ...request, event: 'invoke' },
    send('1'),
    {
      client: 100,
      event: 'receive',
      ...rpc('1', 'Put', 'reply', { outcome: 'not done' }),
    },
    send('2'),
    send('3'),
    { ...request, event: 'return', outcome: 'done' },
    { ...read, event: 'invoke' },
    { ...read, event: 'return', outcome: 'done', answer: { value: '0' } },
  )
  expect((await tell(log)).slice(1)).toEqual([
    'Server 0 added server 1, making the members {0, 1}',
    'Server 0 took a snapshot up to entry 2',
    'Server 1 installed the leader’s snapshot, up to entry 2',
    'Server 0 asked server 1 to take over as leader',
    'Client 100 retried once for lack of a definite reply, and put x "1" ended as done',
    'Client 100 completed get x (stale allowed) → "0"',
  ])
})

test.each([{ from: 'x' }, { prefix: 'x' }, { key: 7 }])(
  'the retry of an operation with %j is told apart from a similar one',
  async (fields) => {
    const call = (event: string, to: string) => ({
      ...{ client: 100, event, f: 'move', key: '', args: { ...fields, to } },
      outcome: 'done',
    })
    const send = (id: string, to: string) => ({
      client: 100,
      event: 'send',
      ...rpc(id, 'Move', 'request', { asked: { ...fields, op: 'move', to } }),
    })
    const log = logOf(
      START,
      ...[call('invoke', 'a'), send('1', 'a'), call('invoke', 'b'), send('2', 'b')],
      ...[send('3', 'b'), call('return', 'b'), call('return', 'a')],
    )
    const retries = (await tell(log)).filter((text) => text.includes('retried'))
    expect(retries).toEqual([expect.stringMatching(/retried once .* move .* to="b"/)])
  },
)

test('the latest snapshot is the one that covers the most', async () => {
  const take = (server: number, lastApplied: number) => [
    at(server, 'Follower', 1, 'apply', { state: { lastApplied } }),
    at(server, 'Follower', 1, 'snapshot'),
    at(server, 'Follower', 1, 'snapshot', { index: 2 }),
  ]
  expect(await tell(logOf(...take(0, 20), ...take(1, 27), ...take(2, 15)))).toEqual([
    'Servers 0, 1 and 2 took snapshots, the latest up to entry 27',
  ])
})

test.each([
  ['Election Safety', 'Election Safety was violated'],
  ['Snapshot Coverage', 'The invariant “Snapshot Coverage” was violated'],
  ['Termination', 'The code kept running, and had to be stopped'],
  ['No Exceptions', 'The code threw an exception'],
  ['Availability', 'The cluster stopped making progress'],
])('a failure under the name %s is described in a sentence', async (invariant, text) => {
  const error = { message: 'no', invariant }
  const log = logOf(
    { event: 'test-start' },
    { event: 'test-end', status: 'fail', error },
  )
  expect(await tell(log)).toEqual([text])
})

test('each of a test’s failures is listed at its own row', async () => {
  const step = { event: 'test-step', step: { line: 7, status: 'fail' } }
  const soft = { message: 'soft', line: 7 }
  const check = { event: 'check', invariant: 'Log Matching' }
  const failuresIn = async (lines: object[], error: object) => {
    const end = { event: 'test-end', status: 'fail', error }
    const timeline = await timelineOf({ event: 'test-start' }, ...lines, end)
    const texts = keyMoments(timeline).map(({ row, text }) => `${row} ${text}`)
    return [`opens at ${timeline.openingRow}`, ...texts]
  }
  expect(await failuresIn([step, step], { ...soft, others: [soft] })).toEqual([
    'opens at 1',
    '1 The check on line 7 failed 2 times, and the test went on',
  ])
  expect(await failuresIn([step, check], { message: 'hard', others: [soft] })).toEqual([
    'opens at 2',
    '1 The check on line 7 failed, and the test went on',
    '2 Log Matching was violated',
    '3 The test failed',
  ])
})

test('a crashed server’s log has what it had synced, and no more', async () => {
  const { timeline } = await pageOf(
    realLog({ test: 'crash' }, (simulation) => {
      simulation.advance(400)
      const leader = currentLeader(simulation)
      simulation.submit(leader, 'synced')
      simulation.advance(100)
      simulation.submit(leader, 'only in memory')
      beginFault(simulation, { kind: 'crash', server: leader })
    }),
  )
  const [{ lane = 0, fromRow = 0 } = {}] = timeline.header.faults
  expect(
    [fromRow - 1, fromRow].map((row) => timeline.logs.lastIndexAt(lane, row)),
  ).toEqual([2, 1])
})

test.each(['add server 3', 'members of the band', 'no-op'])(
  'the command “%s” is only a command',
  async (command) => {
    const log = logOf(
      START,
      at(0, 'Leader', 1, 'append', entry(1, 1, command)),
      at(0, 'Leader', 1, 'commit', { state: { commitIndex: 1 } }),
    )
    expect((await tell(log)).slice(1)).toEqual([
      `Server 0 committed entry 1 (“${command}”)`,
    ])
  },
)

test('failed pre-votes are listed within one term, and with their last time', async () => {
  const preVote = (term: number) => [
    at(0, 'Follower', term, 'timer'),
    at(0, 'Follower', term, 'send', rpc('1', 'PreVote', 'request', {})),
  ]
  const terms = [0, 1, 1, 1]
    .flatMap(preVote)
    .toSpliced(2, 0, at(0, 'Follower', 1, 'role'))
  const timeline = await timelineOf(START, ...terms)
  expect(keyMoments(timeline)).toMatchObject([
    {
      text: 'Server 0 asked for pre-votes 3 times, but stayed in term 1',
      row: 4,
      lastRow: 8,
    },
  ])
})

test('a server is called partitioned only for the pre-votes before the heal', async () => {
  const preVotes = [0, 1].flatMap(() => [
    at(0, 'Follower', 0, 'timer'),
    at(0, 'Follower', 0, 'send', rpc('1', 'PreVote', 'request', {})),
  ])
  const partition = {
    event: 'fault',
    fault: { kind: 'partition', groups: [[0], [1, 2]] },
  }
  const heal = { event: 'fault', fault: { kind: 'heal' } }
  const timeline = await timelineOf(START, partition, ...preVotes, heal, ...preVotes)
  const texts = keyMoments(timeline).map(({ text }) => text)
  expect(texts.filter((text) => text.includes('pre-votes'))).toEqual([
    'Server 0, partitioned, asked for pre-votes 2 times, but stayed in term 0',
    'Server 0 asked for pre-votes 2 times, but stayed in term 0',
  ])
})

test('a group of operations spans them all, but none that the teardown cuts off', async () => {
  const operation = (key: string, more = {}) =>
    ['invoke', 'return'].map((event) => ({
      client: 100,
      f: 'get',
      key,
      event,
      ...(event === 'return' && { outcome: 'done', ...more }),
    }))
  const cutOff = operation('c', { outcome: 'unknown', teardown: true })
  const timeline = await timelineOf(
    START,
    ...operation('a'),
    ...operation('b'),
    ...cutOff,
  )
  expect(keyMoments(timeline)).toMatchObject([{ row: 2, lastRow: 4 }])
})

test.each([
  ['Follower', 1, 'it got 2 of 3 votes, but it stepped down'],
  ['Candidate', 2, 'it got 2 of 3 votes'],
  [null, 1, 'it got 2 of 3 votes'],
])(
  'a reply that was still on its way isn’t called late: %s',
  async (role, term, cause) => {
    const vote = { term: 1, voteGranted: true }
    const timeline = await timelineOf(
      START,
      at(0, 'Candidate', 1, 'role'),
      at(0, 'Candidate', 1, 'send', rpc('1', 'RequestVote', 'request', { term: 1 })),
      at(
        0,
        'Candidate',
        1,
        'send',
        rpc('2', 'RequestVote', 'request', { term: 1 }, 0, 2),
      ),
      at(0, 'Candidate', 1, 'receive', rpc('1', 'RequestVote', 'reply', vote, 1, 0)),
      ...(role ? [at(0, role, term, 'role')] : []),
    )
    expect(timeline.header.analysis?.terms[0]?.cause).toBe(`no winner: ${cause}`)
  },
)

test('rows read as sentences, in old logs too', async () => {
  const command = '{"op":"append","key":"x","value":"once "}'
  const success = { term: 1, success: true, conflictTerm: 0, conflictIndex: 0 }
  const timeline = await timelineOf(
    at(0, 'Leader', 1, 'progress', { msg: 'peer 1: matchIndex 14, nextIndex 15' }),
    at(0, 'Leader', 1, 'submit', {
      index: 1,
      command,
      msg: `accepts entry 1: ${command}`,
    }),
    at(0, 'Leader', 1, 'receive', rpc('1', 'AppendEntries', 'reply', success)),
  )
  expect([
    rowText(timeline, 0)[2],
    rowText(timeline, 1)[2],
    rowText(timeline, 2)[1],
  ]).toEqual([
    'sets matchIndex 14, nextIndex 15 for 1',
    'accepts entry 1: append x "once "',
    'term 1, success',
  ])
})

test('a restarted process no longer leads, and a step down is not its disk write', async () => {
  const fault = (kind: string) => ({ event: 'fault', fault: { kind, peer: 2 } })
  const timeline = await timelineOf(
    { server: 2, event: 'send', role: 'Leader', term: 4 },
    fault('crash'),
    fault('restart'),
    { server: 1, event: 'role', role: 'Leader', term: 5 },
    { server: 1, event: 'persist', role: 'Follower', term: 6 },
    { server: 1, event: 'role', role: 'Follower', term: 6 },
  )
  expect(keyMoments(timeline).map(({ row, text }) => `${row} ${text}`)).toEqual([
    '0 Server 2 was already leader of term 4',
    '1 Server 2 crashed',
    '2 Server 2 restarted',
    '3 Server 1 became leader of term 5',
    '5 Server 1 learned of term 6 and stepped down',
  ])
})
