/** What a leader decides from which followers respond, and how recently. */

import { silentLogger, VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import type { Change } from '../src/changes.ts'
import type { Outcome, Peer } from '../src/messages.ts'
import { ConsensusModule } from '../src/raft.ts'
import { MemoryStorage } from '../src/storage.ts'
import { fakePeer, TIMING } from './support/rules-setup.ts'
import { createMembers, noOpStateMachine } from './support/single-server.ts'

/** Server 0 leads term 1. Followers accept requests until they crash or are wiped. */
function createCluster(size: number, roundTripMs = () => 2) {
  const clock = new VirtualClock()
  const crashed = new Set<number>()
  const wiped = new Set<number>()
  const createFollower = (id: number): Peer => {
    const reply = (send: () => void, ms = 1) => {
      if (!crashed.has(id)) clock.setTimeout(send, ms)
    }
    return fakePeer({
      id,
      preVote: ({ term }, onReply) =>
        reply(() => onReply({ term: term - 1, voteGranted: true })),
      requestVote: ({ term }, onReply) =>
        reply(() => onReply({ term, voteGranted: true })),
      appendEntries: ({ term }, onReply) =>
        reply(() => onReply({ term, success: !wiped.has(id) }), roundTripMs()),
    })
  }
  const leader = new ConsensusModule({
    id: 0,
    members: createMembers(size),
    connect: (others) => others.map(({ id }) => createFollower(id)),
    clock,
    random: () => 0,
    timing: TIMING,
    logger: silentLogger,
    storage: new MemoryStorage(),
    apply() {},
    stateMachine: noOpStateMachine,
  })
  leader.start()
  clock.advance(1_000)
  const crash = (ids: readonly number[], waitMs = 1_000) => {
    for (const id of ids) crashed.add(id)
    clock.advance(waitMs)
  }
  const request = (change: Change, force = false) => {
    const outcomes: Outcome[] = []
    leader.changes.request(change, (outcome) => outcomes.push(outcome), force)
    clock.advance(1_000)
    return outcomes[0]
  }
  const read = (ms: number) => {
    for (let elapsed = 0; elapsed < ms; elapsed += 2) {
      leader.readIndex(() => {})
      clock.advance(2)
    }
  }
  return { leader, clock, crashed, wiped, crash, request, read }
}

test('under reads on a slow network, a leader stays until it loses its quorum', () => {
  let sentCount = 0
  const { leader, crash, read } = createCluster(3, () => 180 + ((sentCount++ * 17) % 41))
  read(20_000)
  expect(leader.report()).toMatchObject({ role: 'Leader', term: 1 })
  crash([1, 2], 0)
  read(352)
  expect(leader.report()).toMatchObject({ role: 'Follower', term: 1 })
})

const addChange = (id: number): Change => ({ add: { id, address: 'elsewhere' } })

test.each<[Change, number, number[]]>([
  [{ remove: 1 }, 3, [2]],
  [{ remove: 0 }, 3, [2]],
  [{ remove: 1 }, 5, [3, 4]],
  [addChange(1), 3, [2]],
])('%j is rejected among %i servers while %j are down', (change, size, down) => {
  const { leader, crashed, crash, request } = createCluster(size)
  crash(down)
  const result = request(change)
  expect(result?.outcome).toBe('not done')
  expect(result?.reason.match(/\d+/g)?.map(Number)).toEqual(down)
  expect(leader.configurations.members).toEqual(createMembers(size))
  crashed.clear()
  crash([])
  expect(request(change)?.outcome).toBe('done')
})

test.each<[Change, number, number[]]>([
  [{ remove: 2 }, 3, [2]],
  [{ remove: 1 }, 4, [3]],
  [{ remove: 3 }, 5, [3, 4]],
  [addChange(0), 3, [2]],
  [addChange(2), 3, [2]],
  [addChange(3), 3, [2]],
  [addChange(1), 2, []],
])('%j is accepted among %i servers while %j are down', (change, size, down) => {
  const { crash, request } = createCluster(size)
  crash(down)
  expect(request(change)?.outcome).toBe('done')
})

test.each<[Change, number]>([
  [{ remove: 1 }, 60],
  [{ remove: 1 }, 5_000],
  [{ remove: 0 }, 5_000],
  [addChange(1), 5_000],
])('%j is rejected once a follower has rejected entries for %i ms', (change, ms) => {
  const { clock, wiped, request } = createCluster(3)
  wiped.add(2)
  clock.advance(ms)
  const result = request(change)
  expect(result?.outcome).toBe('not done')
  expect(result?.reason.match(/\d+/g)).toEqual(['2'])
  wiped.clear()
  clock.advance(60)
  expect(request(change)?.outcome).toBe('done')
})

test('a follower that rejects entries is no successor, and can be removed', () => {
  const { leader, clock, wiped, request } = createCluster(3)
  expect(leader.changes.successor()).toBe(1)
  wiped.add(1)
  clock.advance(60)
  expect(leader.changes.successor()).toBe(2)
  expect(request({ remove: 1 })?.outcome).toBe('done')
})

test('a forced removal takes effect without a responsive quorum', () => {
  const { leader, crash, request } = createCluster(3)
  crash([2])
  expect(request({ remove: 1 }, true)?.outcome).toBe('unknown')
  expect(leader.configurations.isMember(1)).toBe(false)
})

test.each([100, 5_000])('a transfer skips a follower that crashed %i ms ago', (ms) => {
  const { leader, crash } = createCluster(3)
  crash([1], ms)
  leader.changes.handOver(null, () => {})
  expect(leader.changes.handover?.target.id).toBe(2)
})

test('a transfer does not begin when no follower responds', () => {
  const { leader, crash } = createCluster(3)
  crash([1, 2], 275)
  expect(leader.role).toBe('Leader')
  const outcomes: string[] = []
  leader.changes.handOver(null, ({ outcome }) => outcomes.push(outcome))
  expect(outcomes).toEqual(['not done'])
})
