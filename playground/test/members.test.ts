/** Membership changes and leadership transfer in the playground. */

import { expect, test } from 'vitest'
import type { UntimedAction } from '../src/sim/action.ts'
import { fromHash, toHash } from '../src/sim/link.ts'
import { isRoutine } from '../src/sim/significance.ts'
import { describeEvent, serverLabels } from '../src/view/format.ts'
import { describeWaitingChange } from '../src/view/panels/waiting-changes.ts'
import { actAndWait, clusterWithLeader, newSimulation, play } from './cluster.ts'
import './parts.ts'

test('an added server catches up and becomes a member', async () => {
  const simulation = await clusterWithLeader(7)
  await actAndWait(simulation, { do: 'add' }, 10)
  expect(simulation.ids).toEqual([0, 1, 2, 3])
  expect(simulation.nonMemberStatus(3)).toBe('new')
  expect(simulation.changesAt(3)).toEqual({
    canAdd: true,
    canRemove: false,
    canLead: false,
  })
  await simulation.runTo(simulation.now + 2000)
  expect(simulation.members).toEqual([0, 1, 2, 3])
  expect(simulation.nonMemberStatus(3)).toBeNull()
  expect(simulation.changesAt(3)?.canLead).toBe(true)
})

test('a removed server leaves, and the cluster stays live without it', async () => {
  const simulation = await clusterWithLeader(7)
  await actAndWait(simulation, { do: 'remove', server: 0 }, 3000)
  expect(simulation.members).toEqual([1, 2])
  expect(simulation.nonMemberStatus(0)).toBe('gone')
  await simulation.runTo(simulation.now + 12_000)
  expect(simulation.violation).toBeNull()
})

test('leadership transfers to the chosen server', async () => {
  const simulation = await clusterWithLeader(7)
  await actAndWait(simulation, { do: 'lead', server: 2 }, 500)
  expect(simulation.leader).toBe(2)
  expect(simulation.events.map(describeEvent).join()).not.toContain('gives up')
})

test('a leadership transfer that fails is reported', async () => {
  const run = await play(7, '600,cut,0,2;610,lead,2', 2000)
  expect(run.leader).toBe(0)
  expect(run.events.map(describeEvent)).toContain(
    'The leader gives up the transfer to server 2: server 2 did not become leader in time',
  )
})

test('the client’s lost message is described as its own', async () => {
  const run = await play(7, '600,crash,1;610,ask,get at server,x,1', 700)
  expect(run.events.map(describeEvent)).toContain(
    'The client’s Get to 1 is lost: server is down',
  )
})

test.each(['crash', 'pause', 'disconnect'] as const)(
  'after a %s, a server can be removed but not made leader',
  async (fault) => {
    const simulation = await clusterWithLeader(7)
    await actAndWait(simulation, { do: fault, server: 2 }, 0)
    expect(simulation.changesAt(2)).toMatchObject({ canRemove: true, canLead: false })
  },
)

test('membership actions do nothing in parts without membership changes', async () => {
  const simulation = newSimulation(6)
  expect(simulation.changesAt(0)).toBeNull()
  await actAndWait(simulation, { do: 'add' }, 100)
  await actAndWait(simulation, { do: 'remove', server: 0 }, 100)
  expect(simulation.ids).toEqual([0, 1, 2])
})

test('a link can refer to an added server, but not to a nonexistent one', () => {
  const hashWith = (actions: string) => `part=7&servers=3&seed=1&t=900&do=${actions}`
  const target = fromHash(hashWith('100,add;200,lead,3;300,remove,3'))
  if (!target || !('recording' in target)) throw new Error('expected a recording')
  expect(toHash(target.recording, target.time)).toBe(
    hashWith('100,add;200,lead,3;300,remove,3'),
  )
  expect(() => fromHash(hashWith('100,add;200,lead,4'))).toThrow('must be from 0 to 3')
})

test('an applied configuration isn’t called a no-op', async () => {
  const simulation = await clusterWithLeader(7)
  await actAndWait(simulation, { do: 'add' }, 2000)
  await actAndWait(simulation, { do: 'lead', server: 1 }, 1000)
  const applied = simulation.events.filter(
    ({ event, server }) => event === 'apply' && server === 0,
  )
  expect(applied.map(describeEvent)).toEqual([
    'Server 0 applies entry 1: members 0, 1, 2',
    'Server 0 applies entry 2: members 0, 1, 2, 3',
    'Server 0 applies entry 3: no-op',
  ])
})

test.each([
  ['a removed server', '600,remove,2;1200,crash,0', [0, 1]],
  ['a server that missed its removal', '600,cut,0,2;600,remove,2;900,crash,0', [0, 1]],
  ['a server whose removal is uncommitted', '600,crash,1;600,remove,2', [0, 1]],
  ['a new server', '600,crash,0;600,crash,1;600,add;600,add', [0, 1, 2]],
])('%s doesn’t count toward a healthy majority', async (_, actions, members) => {
  const run = await play(7, actions, 7_000)
  expect(run.leader).toBeNull()
  expect(run.members).toEqual(members)
  expect(run.violation).toBeNull()
})

test('a change that had to wait gets time to finish', { tags: 'slow' }, async () => {
  // The leader gives up on server 3 after 6 s. One of these checks lands as 4 joins.
  for (let at = 1_600; at < 2_100; at += 50) {
    const run = await play(7, `600,add;601,crash,3;650,add;${at},release`, 11_000)
    expect(run.violation).toBeNull()
    expect(run.members).toEqual([0, 1, 2, 4])
  }
})

test.each([
  ['600,add;601,crash,3', 1_000, 'add server 3: it has crashed, so it can’t catch up'],
  ['600,add;601,cut,0,3', 1_000, 'add server 3: its link to the leader is cut'],
  ['600,add', 610, 'add server 3: it is catching up as a learner'],
  ['600,add;601,pause,3;700,add', 1_000, 'is waiting for server 3'],
  ['600,remove,2', 610, 'remove server 2: the new configuration is in the leader’s log'],
  ['600,remove,2;601,remove,1', 610, 'remove server 1: another change has to commit'],
  ['600,pause,0;601,remove,2', 700, 'the leader, server 0, is paused'],
  ['600,crash,0;601,remove,2', 700, 'remove server 2: there is no leader.'],
  [
    '600,crash,1;601,remove,2',
    700,
    'can count on 1 of the members (0, 1), and a quorum is 2',
  ],
  ['600,crash,1;601,remove,2', 2_000, 'no leader; 1 of the members (0, 1) is available'],
  ['600,lead,1;601,remove,2', 610, 'the leader is transferring leadership'],
])(
  'after %s, a change still waits at %i ms and says why',
  async (actions, time, text) => {
    const { waitingChanges } = await play(7, actions, time)
    expect(
      waitingChanges.map((change) => describeWaitingChange(change)).at(-1),
    ).toContain(text)
  },
)

test('the last member’s removal is rejected, not left waiting', async () => {
  const run = await play(7, '600,remove,1;600,remove,2;600,remove,0', 2_000)
  expect(run.waitingChanges).toEqual([])
  expect(run.events.map(describeEvent)).toContain(
    'The leader won’t remove server 0: only one member is left',
  )
})

test.each([
  ['knows it was removed', '600,remove,2', 2_000],
  ['missed its removal', '600,disconnect,2;600,remove,2;7000,reconnect,2', 7_000],
  ['never caught up', '600,add;600,disconnect,3', 2_000],
])('a server that %s adds only routine events', async (_, actions, since) => {
  const { events } = await play(7, actions, since + 2_000)
  const later = events.filter(({ time }) => time > since)
  expect(later.some(({ event }) => event === 'timer')).toBe(true)
  expect(later.filter((event) => !isRoutine(event))).toEqual([])
})

test('a member’s timeouts and pre-votes aren’t routine', async () => {
  const { events } = await play(7, '600,remove,3;1000,disconnect,2', 2_000, 4)
  const shown = events.filter((event) => event.time > 1_000 && !isRoutine(event))
  expect(shown.map(describeEvent)).toContain('Server 2 sends PreVote to 0')
  expect(shown.some(({ event, server }) => event === 'timer' && server === 2)).toBe(true)
})

test('a candidate’s tally leaves out pre-votes', async () => {
  const run = await play(7, '600,crash,0', 600, 5)
  const findCandidate = () => run.ids.find((id) => run.view(id).role === 'Candidate')
  while (findCandidate() === undefined) await run.step(5_000)
  const server = findCandidate() ?? -1
  const act = (action: UntimedAction) => run.perform({ ...action, at: run.now })
  // One voter is left. It learns the new term, but its vote never arrives.
  const [voter = -1, ...others] = [1, 2, 3, 4].filter((id) => id !== server)
  for (const other of others) act({ do: 'crash', server: other })
  while (run.view(voter).votedFor !== server) await run.step(5_000)
  for (const { id } of run.inFlight) act({ do: 'drop', ...id })
  act({ do: 'timeout', server })
  await run.runTo(run.now + 100)
  expect(run.events.findLast(({ rpc }) => rpc?.args.voteGranted)?.rpc?.method).toBe(
    'PreVote',
  )
  expect(serverLabels(run, server, false)[0]).toBe('1 of 5 votes')
})
