/** Runs whose columns are machines, which may run any server of any cluster. */

import { expect, test } from 'vitest'
import { formatJson } from '../../../src/visualizer/command/report.ts'
import { deposedIn } from '../../../src/visualizer/facts/deposed.ts'
import { electionAt } from '../../../src/visualizer/facts/elections.ts'
import { keyMoments } from '../../../src/visualizer/narrative/key-moments.ts'
import { logOf, timelineOf, write } from '../logs.ts'

const START = { event: 'test-start', servers: 2, machines: true }

/** The lines of a machine that runs this server. */
function on(server: number, serverId: number, clusterId: string | null = 'a') {
  const line = (event: string, role: string, term: number, state: object = {}) => ({
    ...{ event, server, role, term },
    state: { serverId, clusterId, members: [5, 6], lastLogIndex: 0, ...state },
  })
  return {
    starts: (term = 0, state = {}) => line('start', 'Follower', term, state),
    votes: (term: number, votedFor: number) =>
      line('vote', 'Follower', term, { votedFor }),
    leads: (term: number) => line('role', 'Leader', term, { votedFor: serverId }),
  }
}

/** Machine 1 grants machine 0 its vote. */
const GRANT = (['send', 'receive'] as const).map((event) => ({
  ...{ event, server: event === 'send' ? 1 : 0, term: 1 },
  rpc: {
    ...{ id: '1', method: 'RequestVote', kind: 'reply', from: 1, to: 0 },
    args: { term: 1, voteGranted: true },
  },
}))

async function reportFor(...lines: object[]) {
  const [report] = JSON.parse(formatJson(await write(logOf(START, ...lines))))
  return report
}

test('votes and members go by server ID, whatever the machine', async () => {
  const [first, second, third] = [on(0, 5), on(1, 6), on(2, 0)]
  const lines = [first.starts(), second.starts(), third.starts(), second.votes(1, 5)]
  lines.push(...(GRANT as never[]), first.leads(1))
  const timeline = await timelineOf(START, ...lines)
  expect(keyMoments(timeline).map(({ text }) => text)).toEqual([
    'Machine 2 started, but never saw itself become a member',
    'Machine 0 became leader of term 1',
  ])
  expect(electionAt(timeline, lines.length).counted).toEqual([5, 6])
  expect(await reportFor(...lines)).toMatchObject({
    leaders: [{ term: 1, server: '5', machine: 0, cluster: 'a' }],
    violations: [],
  })
})

test('a second cluster may reuse a term, and deposes nobody', async () => {
  const founder = on(1, 5, null)
  const lines = [on(0, 5, null).starts(), on(0, 5).leads(1), founder.starts()]
  lines.push(founder.leads(1), on(1, 5, 'b').leads(1), on(1, 5, 'b').leads(2))
  lines.push(on(1, 5, 'b').starts(2), on(1, 5, 'b').leads(3))
  expect(await reportFor(...lines)).toMatchObject({
    leaders: ['a', 'b', 'b', 'b'].map((cluster) => ({ cluster })),
    violations: [],
  })
  const timeline = await timelineOf(START, ...lines)
  expect(deposedIn(timeline, timeline.laneOfServer(0))).toEqual([])
  expect(keyMoments(timeline)[1]?.text).toBe(
    'Machine 1 became leader of term 1 in cluster b',
  )
})

test('a machine with a new ID owes nothing to its last server', async () => {
  const report = await reportFor(on(0, 5).starts(3), on(0, 6).starts(0))
  expect(report).toMatchObject({ violations: [], warnings: [] })
})

test.each<[string, string, object[]]>([
  ['Election Safety', 'in one cluster', [on(0, 5).leads(1), on(1, 6).leads(1)]],
  ['Election Safety', 'under one ID', [on(0, 5).leads(1), on(1, 5).leads(1)]],
  [
    'Election Safety',
    'among founders that pick different cluster IDs',
    [
      ...[on(0, 5, null).starts(), on(1, 6, null).starts()],
      ...[on(0, 5, null).leads(1), on(0, 5, 'a').leads(1), on(1, 6, null).leads(1)],
      on(1, 6, 'b').leads(1),
    ],
  ],
  ['One Vote per Term', 'on one machine', [on(0, 5).votes(1, 6), on(0, 5).votes(1, 7)]],
])('%s is still checked %s', async (invariant, _where, lines) => {
  expect((await reportFor(...lines)).violations).toMatchObject([{ invariant }])
})
