/**
 * Membership changes in a running cluster (§6; thesis chapter 4) and leadership transfer
 * (thesis §3.10). The scenarios come from the thesis, etcd-io/raft, hashicorp/raft and
 * bugs reported in other implementations.
 */

import { referenceOnly, wording } from 'tools/harness'
import { expect, vi } from 'vitest'
import type { Change } from '../src/changes.ts'
import { adding, type Harness, type HarnessOptions, scenario } from './harness.ts'
import { Load } from './support/load.ts'

/** Long enough for an election to finish. */
const ELECTION_MS = 1_000
/** How long a leader keeps sending to a removed server or a stalled learner. */
const GIVE_UP_MS = 3_000

const IN_VIRTUAL_TIME: HarnessOptions = { network: 'simulated' }

/** The members in a server's log, sorted: a solution may store them in any order. */
function membersAt(h: Harness, id: number): number[] {
  return h.members(id).toSorted((a, b) => a - b)
}

/** The other members, in ascending order. */
function otherMembers(h: Harness, id: number): number[] {
  return membersAt(h, id).filter((other) => other !== id)
}

/** Runs `work` under client load, and checks that the clients make progress after it. */
async function underLoad(h: Harness, work: () => Promise<unknown>): Promise<void> {
  const load = new Load(h, { clients: 2 })
  await work()
  await expectProgressAndStop(h, load)
}

async function expectProgressAndStop(h: Harness, load: Load): Promise<void> {
  const { done } = load
  for (let i = 0; i < 500 && load.done < done + 20; i += 1) await h.sleepMs(10)
  expect(load.done).toBeGreaterThanOrEqual(done + 20)
  await load.end()
}

/** Waits for a leader to commit its no-op entry, so that it accepts changes. */
async function waitForReadyLeader(h: Harness): Promise<{ id: number; term: number }> {
  const leader = await h.checkSingleLeader()
  await h.sleepMs(100)
  return leader
}

/** Waits until each of the servers in `ids` has exactly these members. */
async function waitForMembers(
  h: Harness,
  ids: readonly number[],
  members: readonly number[],
): Promise<void> {
  for (let i = 0; i < 100; i += 1) {
    const memberLists = ids.map((id) => membersAt(h, id).join())
    if (memberLists.every((each) => each === members.join())) return
    await h.sleepMs(50)
  }
  const found = ids.map((id) => `server ${id} has ${membersAt(h, id).join()}`).join('; ')
  throw new Error(`expected the members ${members.join()}, but ${found}`)
}

/** Whether a server knows that its removal has committed. */
function knowsItWasRemoved(h: Harness, id: number): boolean {
  const { configurations, commitIndex } = h.consensus(id)
  return configurations.isRemoved(id, commitIndex)
}

/** Checks that neither the leader nor the term changes for `ms`. */
async function expectStableLeader(h: Harness, ms: number): Promise<void> {
  const leader = await h.checkSingleLeader()
  await h.sleepMs(ms)
  expect(await h.checkSingleLeader()).toEqual(leader)
}

/** Counts the pre-vote requests that server `to` receives from `from`, starting now. */
function countPreVotes(h: Harness, from: number, to: number): () => number {
  const { mock } = vi.spyOn(h.consensus(to), 'preVote')
  return () => mock.calls.filter(([args]) => args.candidateId === from).length
}

async function expectPending(request: Promise<unknown>): Promise<void> {
  expect(await Promise.race([request, 'pending'])).toBe('pending')
}

scenario('a cluster grows from one server to three, five and seven', 1, async (h) => {
  for (let i = 0; i < 6; i += 1) {
    const id = await h.addServer()
    const { id: leader } = await h.checkSingleLeader()
    expect(membersAt(h, leader)).toContain(id)
  }
  const { id: leader } = await h.checkSingleLeader()
  expect(membersAt(h, leader)).toEqual([0, 1, 2, 3, 4, 5, 6])
})

scenario('a cluster shrinks from five servers to one', 5, async (h) => {
  for (let i = 0; i < 4; i += 1) {
    const { id } = await h.checkSingleLeader()
    await h.removeServer(id)
  }
  const { id } = await h.checkSingleLeader()
  expect(membersAt(h, id)).toEqual([id])
})

/** Under client load, grows a one-server cluster to `size` and shrinks it again. */
async function growAndShrink(h: Harness, size: number): Promise<void> {
  const client = h.client()
  await client.put('kept', 'all the while')
  for (let i = 1; i < size; i += 1) await underLoad(h, () => h.addServer())
  for (let i = 1; i < size; i += 1) {
    await underLoad(h, async () => {
      const { id } = await h.checkSingleLeader()
      // Alternate between removing the leader and a follower.
      await h.removeServer(i % 2 === 1 ? id : (otherMembers(h, id)[0] as number))
    })
  }
  const { id } = await h.checkSingleLeader()
  expect(membersAt(h, id)).toEqual([id])
  expect(await h.client().get('kept')).toMatchObject({ value: 'all the while' })
}

scenario('clients keep working as one server grows to three and back', 1, (h) =>
  growAndShrink(h, 3),
)

scenario(
  'clients keep working as one server grows to seven and back',
  1,
  (h) => growAndShrink(h, 7),
  { tags: 'slow' },
)

scenario('every server is replaced, one by one, while clients work', 3, async (h) => {
  await h.client().put('kept', 'all the while')
  for (const oldId of [0, 1, 2]) {
    await underLoad(h, async () => {
      await h.addServer()
      await h.removeServer(oldId)
    })
    await h.crashPeer(oldId)
  }
  const { id } = await h.checkSingleLeader()
  expect(membersAt(h, id)).toEqual([3, 4, 5])
  const client = h.client({ servers: ['3', '4', '5'] })
  expect(await client.get('kept')).toMatchObject({ value: 'all the while' })
})

scenario('an existing client is redirected to a newly added leader', 3, async (h) => {
  const client = h.client()
  await client.put('x', 'before')
  const id = await h.addServer()
  expect(await h.transferLeadership(id)).toMatchObject({ outcome: 'done' })
  await client.put('x', 'after')
  expect(await client.get('x')).toMatchObject({ value: 'after' })
  expect((await h.checkSingleLeader()).id).toBe(id)
})

scenario('a new server has all earlier writes', 3, async (h) => {
  const client = h.client()
  for (let i = 0; i < 20; i += 1) await client.put(`key ${i}`, `${i}`)
  const id = await h.addServer()
  await h.sleepMs(200)
  const reader = h.client({ servers: [`${id}`] })
  const found = await reader.get('key 7', { consistency: 'follower' })
  expect(found).toMatchObject({ value: '7' })
  // A stale read uses nothing but the server's own state.
  expect(await reader.list('key ', { consistency: 'stale' })).toHaveLength(20)
})

scenario(
  'a new server catches up from a snapshot',
  3,
  async (h) => {
    const client = h.client()
    for (let i = 0; i < 20; i += 1) await client.put(`key ${i}`, 'x'.repeat(50))
    const { id: leader } = await h.checkSingleLeader()
    for (const id of h.ids) await h.snapshot(id)
    expect(h.logBounds(leader).first).toBeGreaterThan(10)
    const id = await h.addServer()
    expect(h.report(id).snapshotIndex).toBeGreaterThan(10)
    await h.sleepMs(200)
    expect(membersAt(h, id)).toEqual([0, 1, 2, 3])

    // Compact the configuration entries, so that only snapshots list the members.
    for (let i = 0; i < 20; i += 1) await client.put(`key ${i}`, 'x'.repeat(50))
    for (const each of h.ids) await h.snapshot(each)
    const { index } = h.consensus(id).configurations.latest
    for (const each of h.ids) expect(h.logBounds(each).first).toBeGreaterThan(index)
    for (const each of h.ids) await h.crashPeer(each)
    for (const each of h.ids) await h.restartPeer(each)
    const reader = h.client({ servers: [`${id}`] })
    const found = await reader.get('key 7', { consistency: 'follower' })
    expect(found).toMatchObject({ value: 'x'.repeat(50) })
    await waitForMembers(h, h.ids, [0, 1, 2, 3])
  },
  { settings: { pieceLength: 400, minSnapshotLength: 4_000 } },
)

scenario(
  'a new server counts toward the quorum: four servers need three',
  3,
  async (h) => {
    const addedId = await h.addServer()
    const { id } = await h.checkSingleLeader()
    const [followerId] = otherMembers(h, id) as [number]
    h.disconnectPeer(followerId)
    h.submitToServer(id, 'three are left')
    await h.sleepMs(250)
    h.checkCommitted('three are left')

    // The two that are left would be a majority of the original three.
    h.disconnectPeer(addedId)
    expect(h.submitToServer(id, 'two are left')).not.toBeNull()
    await h.sleepMs(ELECTION_MS)
    h.checkNotCommitted('two are left')
  },
)

scenario('an unreachable server is not added and blocks no writes', 3, async (h) => {
  const client = h.client()
  const id = await h.newServer()
  await h.crashPeer(id)
  const { id: leader, term } = await waitForReadyLeader(h)
  const change = h.tryChange(leader, adding(id))
  for (let i = 0; i < 10; i += 1) {
    await client.put('x', `${i}`)
    await h.sleepMs(100)
  }
  await expectPending(change)
  const rejection = await h.tryChange(leader, {
    remove: otherMembers(h, leader)[0] as number,
  })
  expect(rejection).toEqual({
    outcome: 'not done',
    reason: expect.stringMatching(wording('another membership change is in progress')),
  })
  const { outcome, reason } = await change
  expect(outcome).toBe('not done')
  expect(reason).toMatch(wording(`server ${id} has made no progress for `))
  expect(h.report(leader)).toMatchObject({ isLeader: true, term })
  expect(membersAt(h, leader)).toEqual([0, 1, 2])

  // Once it is reachable, it can be added.
  await h.restartPeer(id)
  await h.change(adding(id))
  expect(membersAt(h, leader)).toEqual([0, 1, 2, id])
})

scenario(
  'a server whose link is too slow is not added',
  3,
  async (h) => {
    const client = h.client()
    for (let i = 0; i < 40; i += 1) await client.put(`key ${i}`, 'x'.repeat(1_000))
    const id = await h.newServer()
    const { id: leader } = await waitForReadyLeader(h)
    h.slowLink(leader, id, 2_000)
    const { outcome, reason } = await h.tryChange(leader, adding(id))
    expect(outcome).toBe('not done')
    expect(reason).toMatch(wording(`server ${id} has made no progress for `))
    expect(membersAt(h, leader)).toEqual([0, 1, 2])
  },
  IN_VIRTUAL_TIME,
)

scenario(
  'a leader gives up on a learner that keeps crashing mid-snapshot',
  3,
  async (h) => {
    const client = h.client()
    for (let i = 0; i < 60; i += 1) await client.put(`key ${i}`, 'x'.repeat(50))
    const { id: leader } = await waitForReadyLeader(h)
    for (const each of h.ids) await h.snapshot(each)
    const id = await h.newServer()
    let outcome = ''
    let crashes = 0
    const change = h.tryChange(leader, adding(id)).then((result) => {
      outcome = result.outcome
    })
    const deadlineMs = h.nowMs() + 20 * GIVE_UP_MS
    while (outcome === '' && h.nowMs() < deadlineMs) {
      await h.sleepMs(5)
      if (!h.consensus(id).snapshots.isArriving) continue
      await h.sleepMs(20)
      if (h.consensus(id).snapshots.isArriving) crashes += 1
      await h.crashPeer(id)
      await h.sleepMs(ELECTION_MS)
      await h.restartPeer(id)
    }
    expect(crashes).toBeGreaterThan(1)
    expect(outcome).toBe('not done')
    await change
  },
  { ...IN_VIRTUAL_TIME, settings: { pieceLength: 200, minSnapshotLength: 4_000 } },
)

scenario('the cluster continues after its leader is removed', 3, async (h) => {
  const { id: oldId } = await h.checkSingleLeader()
  const remaining = otherMembers(h, oldId)
  await underLoad(h, () => h.removeServer(oldId))
  const next = await h.checkSingleLeader()
  expect(remaining).toContain(next.id)
  await waitForMembers(h, remaining, remaining)
  // It knows it was removed, so it starts no elections.
  expect(knowsItWasRemoved(h, oldId)).toBe(true)
  const { term } = h.report(oldId)
  const preVoteCount = countPreVotes(h, oldId, next.id)
  await expectStableLeader(h, 2 * ELECTION_MS)
  expect(preVoteCount()).toBe(0)
  expect(h.report(oldId)).toMatchObject({ role: 'Follower', term })
})

scenario('a removed server learns of its removal and stays quiet', 5, async (h) => {
  const { id } = await h.checkSingleLeader()
  const [removedId] = otherMembers(h, id) as [number]
  await h.removeServer(removedId)
  await h.sleepMs(200)
  expect(knowsItWasRemoved(h, removedId)).toBe(true)
  const { term } = h.report(removedId)
  const preVoteCount = countPreVotes(h, removedId, id)
  await expectStableLeader(h, 2 * ELECTION_MS)
  expect(preVoteCount()).toBe(0)
  expect(h.report(removedId)).toMatchObject({ role: 'Follower', term })
})

scenario(
  'a server removed while disconnected finds out if it reconnects in time',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    const [removedId] = otherMembers(h, id) as [number]
    h.disconnectPeer(removedId)
    await h.removeServer(removedId)
    await h.sleepMs(GIVE_UP_MS / 2)
    expect(knowsItWasRemoved(h, removedId)).toBe(false)
    h.reconnectPeer(removedId)
    await h.sleepMs(200)
    expect(knowsItWasRemoved(h, removedId)).toBe(true)
    await expectStableLeader(h, ELECTION_MS)
  },
)

scenario('a server unaware of its removal is not disruptive (4.2.3)', 3, async (h) => {
  const { id, term } = await h.checkSingleLeader()
  const [removedId, remaining] = otherMembers(h, id) as [number, number]
  h.disconnectPeer(removedId)
  await h.removeServer(removedId)
  await h.sleepMs(GIVE_UP_MS + ELECTION_MS)
  const preVoteCount = countPreVotes(h, removedId, id)
  h.reconnectPeer(removedId)
  await h.sleepMs(3 * ELECTION_MS)
  expect(await h.checkSingleLeader()).toEqual({ id, term })
  // It keeps asking for pre-votes, but never raises its term.
  expect(preVoteCount()).toBeGreaterThan(1)
  expect(knowsItWasRemoved(h, removedId)).toBe(false)
  expect(h.report(removedId)).toMatchObject({ role: 'Follower', term })

  // It can't win after the leader crashes either: a quorum needs both members.
  await h.crashPeer(id)
  await h.sleepMs(2 * ELECTION_MS)
  expect([removedId, remaining].map((each) => h.report(each).role)).not.toContain(
    'Leader',
  )
  await h.restartPeer(id)
  expect((await h.checkSingleLeader()).id).to.be.oneOf([id, remaining])
})

scenario('a server that can receive but not send is removed', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const [removedId] = otherMembers(h, id) as [number]
  for (const other of h.ids) h.cutLink(removedId, other)
  await h.removeServer(removedId)
  // It can't learn that the change committed until its replies get through.
  await expectStableLeader(h, ELECTION_MS)
  referenceOnly(() => expect(knowsItWasRemoved(h, removedId)).toBe(false))
  h.heal()
  await h.sleepMs(200)
  expect(knowsItWasRemoved(h, removedId)).toBe(true)
  await expectStableLeader(h, ELECTION_MS)
})

scenario(
  'a server that can send but not receive is removed without disruption',
  3,
  async (h) => {
    const { id, term } = await h.checkSingleLeader()
    const [removedId] = otherMembers(h, id) as [number]
    for (const other of h.ids) h.cutLink(other, removedId)
    await h.sleepMs(ELECTION_MS)
    await h.removeServer(removedId)
    const preVoteCount = countPreVotes(h, removedId, id)
    await h.sleepMs(GIVE_UP_MS + ELECTION_MS)
    expect(preVoteCount()).toBeGreaterThan(1)
    expect(await h.checkSingleLeader()).toEqual({ id, term })
  },
)

scenario(
  'a server returning from a long partition does not raise the term (9.6)',
  5,
  async (h) => {
    const { id, term } = await waitForReadyLeader(h)
    const [isolatedId] = otherMembers(h, id) as [number]
    h.disconnectPeer(isolatedId)
    await h.sleepMs(5 * ELECTION_MS)
    // It has timed out and given up on its leader.
    referenceOnly(() => expect(h.report(isolatedId).leaderId).toBeNull())
    h.reconnectPeer(isolatedId)
    await h.sleepMs(ELECTION_MS)
    expect(await h.checkSingleLeader()).toEqual({ id, term })
    expect(h.report(isolatedId).leaderId).toBe(id)
  },
)

scenario('a removed server that restarts with its old disk stays out', 3, async (h) => {
  const client = h.client()
  const { id, term } = await h.checkSingleLeader()
  const [removedId] = otherMembers(h, id) as [number]
  await h.crashPeer(removedId)
  await h.removeServer(removedId)
  for (let i = 0; i < 10; i += 1) await client.put('x', `${i}`)
  await h.sleepMs(GIVE_UP_MS)
  await h.restartPeer(removedId)
  expect(membersAt(h, removedId)).toEqual([0, 1, 2])
  const preVoteCount = countPreVotes(h, removedId, id)
  await h.sleepMs(3 * ELECTION_MS)
  expect(preVoteCount()).toBeGreaterThan(1)
  expect(await h.checkSingleLeader()).toEqual({ id, term })

  const rejoinOutcome = await h.tryChange(id, adding(removedId))
  expect(rejoinOutcome.outcome).toBe('not done')
  expect(rejoinOutcome.reason).toMatch(
    wording(`server ${removedId} was removed. IDs are never reused`),
  )
  // It can rejoin only with a new ID and an empty disk.
  await h.addServer()
  await waitForMembers(h, otherMembers(h, id), membersAt(h, id))
  expect(membersAt(h, id)).not.toContain(removedId)
})

/** The kinds of membership change that the scenarios below interrupt. */
const CHANGES: Record<string, (h: Harness, leader: number) => Promise<Change>> = {
  'adds a server': async (h) => adding(await h.newServer()),
  'removes a follower': async (h, leader) => ({
    remove: otherMembers(h, leader)[0] as number,
  }),
  'removes itself': async (_, leader) => ({ remove: leader }),
}

function membersAfter(members: readonly number[], change: Change): number[] {
  return 'add' in change
    ? [...members, change.add.id]
    : members.filter((id) => id !== change.remove)
}

/** Starts a change, crashes `victims` while it is in flight, and then retries it. */
async function interruptChange(
  h: Harness,
  leader: number,
  change: Change,
  victims: readonly number[],
): Promise<void> {
  const finalMembers = membersAfter(membersAt(h, leader), change)
  // The entry can spread, but without replies the leader can't finish before the crash.
  for (const id of otherMembers(h, leader)) h.cutLink(id, leader)
  const goal =
    'add' in change ? `add server ${change.add.id}` : `remove server ${change.remove}`
  const note = (id: number, text: string) => h.consensus(id).trace('note', text)
  note(leader, `is asked to ${goal}`)
  const pending = h.tryChange(leader, change)
  await h.sleepMs(h.chance() * 25)
  await expectPending(pending)
  const { learner } = h.consensus(leader).changes
  note(
    leader,
    learner
      ? `server ${learner.id} is still a learner, so the change has no entry yet`
      : 'the change is in the leader’s log, uncommitted',
  )
  for (const id of victims) await h.crashPeer(id)
  expect((await pending).outcome).not.toBe('done')
  h.heal()
  if (victims.length === 1) await h.checkSingleLeader()
  for (const id of victims) await h.restartPeer(id)

  // Whether or not the change survived, a retry completes it.
  const next = await h.checkSingleLeader()
  const members = membersAt(h, next.id)
  const fate = members.length === finalMembers.length ? 'survived' : 'was lost'
  note(
    next.id,
    `the change ${fate}: the members are ${members.join(', ')}; the test retries`,
  )
  await h.change(change)
  // Once it is done, no crash can undo it.
  for (const id of victims) await h.crashPeer(id)
  for (const id of victims) await h.restartPeer(id)
  await waitForMembers(h, finalMembers, finalMembers)
}

for (const [name, changeFor] of Object.entries(CHANGES)) {
  scenario(`a leader crashes at a random point while it ${name}`, 4, async (h) => {
    await h.client().put('kept', 'all the while')
    const { id: leader } = await waitForReadyLeader(h)
    await interruptChange(h, leader, await changeFor(h, leader), [leader])
    expect(await h.client().get('kept')).toMatchObject({ value: 'all the while' })
  })

  scenario(`all servers restart while a leader ${name}`, 4, async (h) => {
    await h.client().put('kept', 'all the while')
    const { id: leader } = await waitForReadyLeader(h)
    const change = await changeFor(h, leader)
    await interruptChange(h, leader, change, h.ids)
    expect(await h.client().get('kept')).toMatchObject({ value: 'all the while' })
  })
}

scenario('a new leader rolls back an uncommitted change', 3, async (h) => {
  const old = await waitForReadyLeader(h)
  const [followerId] = otherMembers(h, old.id) as [number]
  h.disconnectPeer(old.id)
  const pending = h.tryChange(old.id, { remove: followerId })
  await h.sleepMs(50)
  // The change takes effect only on servers that have its entry.
  expect(membersAt(h, old.id)).not.toContain(followerId)
  const next = await h.checkSingleLeader()
  expect(membersAt(h, next.id)).toEqual([0, 1, 2])
  expect(await pending).toMatchObject({ outcome: 'unknown' })

  h.reconnectPeer(old.id)
  await waitForMembers(h, h.ids, [0, 1, 2])
  await expectStableLeader(h, ELECTION_MS)
})

scenario('a server whose addition is rolled back can be added again', 3, async (h) => {
  const old = await waitForReadyLeader(h)
  const id = await h.newServer()
  h.partition([[old.id, id], otherMembers(h, old.id)])
  const pending = h.tryChange(old.id, adding(id))
  await h.sleepMs(200)
  expect(membersAt(h, id)).toEqual([0, 1, 2, id])
  // Two of four can neither commit the change nor elect a leader.
  const next = await h.checkSingleLeader()
  expect(next.id).not.toBe(old.id)
  expect(await pending).toMatchObject({ outcome: 'unknown' })
  await h.sleepMs(ELECTION_MS)

  h.heal()
  await waitForMembers(h, [0, 1, 2], [0, 1, 2])
  // Its log still says that it is a member.
  expect(membersAt(h, id)).toEqual([0, 1, 2, id])
  await expectStableLeader(h, 2 * ELECTION_MS)
  await h.change(adding(id))
  await waitForMembers(h, [0, 1, 2, id], [0, 1, 2, id])
})

scenario(
  'clients keep working through membership changes on a lossy network',
  3,
  async (h) => {
    for (let round = 0; round < 3; round += 1) {
      h.setReliable(false)
      await underLoad(h, async () => {
        await h.addServer()
        const { id } = await h.checkSingleLeader()
        const members = membersAt(h, id)
        await h.removeServer(members[Math.floor(h.chance() * members.length)] as number)
        h.setReliable(true)
      })
    }
    const { id } = await h.checkSingleLeader()
    expect(membersAt(h, id)).toHaveLength(3)
  },
)

/** For scenarios that must act within a fraction of a millisecond. */
const SIMULATOR_ONLY = { network: 'simulated' } as const

// The bug found in 2015: leaders of two terms each change the same configuration by one
// server, and the two results have majorities that don't overlap. The fix is that a
// leader must commit an entry from its own term before it starts a change.

/** The old and the next leader of a four-server cluster, each with one ally. */
interface RivalLeaders {
  readonly old: number
  readonly next: number
  /** Votes for the next leader, but receives none of its entries. */
  readonly swingVoter: number
}

/** The isolated old leader starts `first`; the next leader attempts `second`. */
interface TwoChanges {
  readonly first: (h: Harness, rivals: RivalLeaders) => Promise<Change>
  readonly second: (h: Harness, rivals: RivalLeaders) => Promise<Change>
}

const TWO_CHANGES: Record<string, TwoChanges> = {
  'an addition and a removal': {
    first: async (h) => adding(await h.newServer()),
    second: async (_, { old }) => ({ remove: old }),
  },
  'two additions': {
    first: async (h) => adding(await h.newServer()),
    second: async (h) => adding(await h.newServer()),
  },
  'two removals': {
    first: async (_, { next }) => ({ remove: next }),
    second: async (_, { old }) => ({ remove: old }),
  },
}

/** The server that a change adds. */
function addedIds(change: Change): number[] {
  return 'add' in change ? [change.add.id] : []
}

for (const [name, { first, second }] of Object.entries(TWO_CHANGES)) {
  scenario(
    `${name} by leaders of two terms keep majorities overlapping (2015)`,
    4,
    async (h) => {
      const { id: old } = await waitForReadyLeader(h)
      const [next, ally, swingVoter] = otherMembers(h, old) as [number, number, number]
      const rivals = { old, next, swingVoter }
      const firstChange = await first(h, rivals)
      const secondChange = await second(h, rivals)

      // The old leader has its change in its log, and cannot commit it.
      const nextSide = [next, ally, ...addedIds(secondChange)]
      const oldSide = [old, ...addedIds(firstChange)]
      h.partition([[...nextSide, swingVoter], oldSide])
      const firstPending = h.tryChange(old, firstChange)
      await h.sleepMs(100)
      expect(membersAt(h, old)).toEqual(membersAfter([0, 1, 2, 3], firstChange))

      // Elect the next leader, but keep its no-op from one voter so it can't commit.
      h.timeoutNow(next)
      while (h.consensus(swingVoter).votedFor !== next) await h.sleepMs(0.25)
      h.cutLink(next, swingVoter)
      while (!h.report(next).isLeader) await h.sleepMs(0.25)
      h.partition([nextSide, [...oldSide, swingVoter]])
      const reason = expect.stringMatching(wording('the leader has just been elected'))
      const rejected = { outcome: 'not done', reason }
      expect(await h.tryChange(next, secondChange)).toEqual(rejected)
      await h.sleepMs(100)
      expect(await h.tryChange(next, secondChange)).toEqual(rejected)

      // The old leader's side has a majority of its new configuration, and wins.
      await h.sleepMs(4 * ELECTION_MS)
      const winners = [...oldSide, swingVoter].filter((id) => h.report(id).isLeader)
      expect(winners).toHaveLength(1)
      expect(h.report(next).isLeader).toBe(false)
      await firstPending

      h.heal()
      const afterFirstChange = membersAfter([0, 1, 2, 3], firstChange)
      await waitForMembers(h, afterFirstChange, afterFirstChange)
      // Made one at a time, both changes succeed.
      await h.change(secondChange)
      const finalMembers = membersAfter(afterFirstChange, secondChange)
      await waitForMembers(h, finalMembers, finalMembers)
    },
    SIMULATOR_ONLY,
  )
}

// Leadership transfer (thesis §3.10).

/**
 * Starts a transfer and returns at a random point in it, at the latest when the target
 * starts its election. @returns a list that will receive the outcome.
 */
async function transferPartway(h: Harness, from: number, to: number): Promise<string[]> {
  const { term } = h.report(from)
  const outcomes: string[] = []
  h.consensus(from).changes.handOver(to, ({ outcome }) => outcomes.push(outcome))
  const deadlineMs = h.nowMs() + h.chance() * 10
  while (h.nowMs() < deadlineMs && h.report(to).term <= term) await h.sleepMs(0.25)
  expect(outcomes).toEqual([])
  return outcomes
}

scenario('leadership is transferred to the requested server', 3, async (h) => {
  const { id, term } = await h.checkSingleLeader()
  const to = (id + 1) % 3
  expect(await h.transferLeadership(to)).toMatchObject({ outcome: 'done' })
  expect(await h.checkSingleLeader()).toEqual({ id: to, term: term + 1 })
})

scenario('repeated leadership transfers lose no client operations', 3, async (h) => {
  const client = h.client()
  let doneCount = 0
  let isStopped = false
  const appendLoop = (async () => {
    // An append throws if it fails or its outcome is unknown.
    for (; !isStopped; doneCount += 1) await client.append('x', `${doneCount + 1} `)
  })()
  for (let i = 0; i < 6; i += 1) {
    const { id } = await h.checkSingleLeader()
    const to = otherMembers(h, id)[i % 2] as number
    expect(await h.transferLeadership(to)).toMatchObject({ outcome: 'done' })
    expect((await h.checkSingleLeader()).id).toBe(to)
    // The client gets through to every leader, so each transfer interrupts its work.
    const doneBefore = doneCount
    for (let ms = 0; ms < 5_000 && doneCount === doneBefore; ms += 10)
      await h.sleepMs(10)
    expect(doneCount).toBeGreaterThan(doneBefore)
  }
  isStopped = true
  await appendLoop
  const value = Array.from({ length: doneCount }, (_, i) => `${i + 1} `).join('')
  expect(await client.get('x')).toMatchObject({ value })
})

scenario('a lagging transfer target catches up before it leads', 3, async (h) => {
  const { id, term } = await waitForReadyLeader(h)
  const [to] = otherMembers(h, id) as [number]
  const client = h.client()
  await client.put('x', 'before')
  h.disconnectPeer(to)
  for (let i = 0; i < 5; i += 1) await client.put(`key ${i}`, 'x'.repeat(1_000))
  const outcomes = await transferPartway(h, id, to)
  expect(h.logBounds(to).last).toBeLessThan(h.logBounds(id).last)
  h.reconnectPeer(to)
  await h.sleepMs(ELECTION_MS)
  expect(outcomes).toEqual(['done'])
  expect(await h.checkSingleLeader()).toEqual({ id: to, term: term + 1 })
  expect(await client.get('key 4')).toMatchObject({ value: 'x'.repeat(1_000) })
})

scenario('a transfer fails if its target cannot catch up', 3, async (h) => {
  const leader = await h.checkSingleLeader()
  const [to] = otherMembers(h, leader.id) as [number]
  const client = h.client()
  await client.put('x', 'before')
  h.disconnectPeer(to)
  await client.put('x', 'cut off')
  const outcomes = await transferPartway(h, leader.id, to)
  // The leader rejects this write until the transfer has timed out.
  await client.put('x', 'meanwhile')
  expect(outcomes).toEqual(['not done'])
  expect(await h.checkSingleLeader()).toEqual(leader)
  expect(await client.get('x')).toMatchObject({ value: 'meanwhile' })
})

scenario(
  'writes continue when the target crashes during a transfer',
  3,
  async (h) => {
    const { id } = await waitForReadyLeader(h)
    const [to] = otherMembers(h, id) as [number]
    await underLoad(h, async () => {
      const outcomes = await transferPartway(h, id, to)
      await h.crashPeer(to)
      await h.sleepMs(ELECTION_MS)
      expect(outcomes).toHaveLength(1)
    })
  },
  SIMULATOR_ONLY,
)

scenario(
  'a leader that crashes during a transfer is replaced',
  3,
  async (h) => {
    const { id, term } = await waitForReadyLeader(h)
    const [to] = otherMembers(h, id) as [number]
    await underLoad(h, async () => {
      await transferPartway(h, id, to)
      await h.crashPeer(id)
    })
    expect((await h.checkSingleLeader()).term).toBeGreaterThan(term)
  },
  SIMULATOR_ONLY,
)

scenario(
  'a leader serves no lease reads after starting a transfer',
  3,
  async (h) => {
    const writer = h.client()
    await writer.put('x', 'old')
    const { id } = await h.checkSingleLeader()
    const [to] = otherMembers(h, id) as [number]
    const reader = h.client({ servers: [`${id}`], timeoutMs: 500 })
    // With a fresh lease, it starts the transfer and then stops receiving messages.
    const { reads } = h.consensus(id)
    while (h.nowMs() > reads.confirmed.beganAt + 15) await h.sleepMs(0.5)
    h.consensus(id).changes.handOver(to, () => {})
    for (const other of otherMembers(h, id)) h.cutLink(other, id)
    while (!h.report(to).isLeader) await h.sleepMs(0.5)
    await h.client({ servers: [`${to}`] }).put('x', 'new')
    expect(h.report(id).isLeader).toBe(true)
    // The lease had 120 ms to run. In real time, a slow machine may have used that up.
    if (h.run.network === 'simulated') {
      expect(h.nowMs() - reads.confirmed.beganAt).toBeLessThan(110)
    }
    // It must not serve the read from its lease, because the value is stale.
    await expect(reader.get('x')).rejects.toThrow(Error)
    h.heal()
  },
  { settings: { lease: true } },
)
