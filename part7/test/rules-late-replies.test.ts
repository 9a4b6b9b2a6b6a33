/**
 * A follower that gets a request late rejects it in its own, newer term. So the reply's
 * term can be the current one although the request is from an earlier leadership.
 */
import { expect, test } from 'vitest'
import { BATCH_MS } from './support/read-batching.ts'
import {
  type Cluster,
  HEARTBEAT_MS,
  heartbeat,
  startLeader,
  startServer,
  timeOut,
} from './support/rules-setup.ts'

/** Elects server 0 in term 1 and again in term 3. Server 2 hasn't replied to anything. */
function electTwice() {
  const { server, clock, votes, appends } = startServer(3)
  timeOut(server, clock)
  votes[0]?.reply({ term: 1, voteGranted: true })
  clock.advance(0)
  server.appendEntries(heartbeat(2, 1))
  timeOut(server, clock)
  votes.find(({ args }) => args.term === 3)?.reply({ term: 3, voteGranted: true })
  clock.advance(0)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 3 })
  return { server, lateVote: votes[1], lateAppend: appends.find(({ to }) => to === 2) }
}

test('a late RequestVote reply does not depose a valid leader (5.1)', () => {
  const { server, lateVote } = electTwice()
  expect(lateVote?.args.term).toBe(1)
  for (const term of [1, 2, 3]) lateVote?.reply({ term, voteGranted: false })
  expect(server.report(), 'after the late reply').toMatchObject({
    role: 'Leader',
    term: 3,
  })
})

test('a late AppendEntries reply does not depose a valid leader (5.1)', () => {
  const { server, lateAppend } = electTwice()
  expect(lateAppend?.args.term).toBe(1)
  for (const term of [1, 2, 3]) lateAppend?.reply({ term, success: false })
  expect(server.report(), 'after the late reply').toMatchObject({
    role: 'Leader',
    term: 3,
  })
})

/** A long term, so that its heartbeat rounds outnumber those of the next one. */
function leadForAWhile({ clock, appends }: Cluster): void {
  for (let round = 0; round < 20; round += 1) {
    for (const { to, reply } of appends.splice(0)) {
      if (to === 1) reply({ term: 1, success: true })
    }
    clock.advance(HEARTBEAT_MS)
  }
}

/** Reelects the leader of term 1 in term 3, where only this one reply follows a read. */
function expectNoReadAfter(cluster: Cluster, deliverLateReply: () => void): void {
  const { server, clock, votes, appends } = cluster
  server.appendEntries(heartbeat(2, 1))
  appends.length = 0
  timeOut(server, clock)
  votes.at(-1)?.reply({ term: 3, voteGranted: true })
  clock.advance(0)
  expect(server.report()).toMatchObject({ isLeader: true, term: 3 })
  let isServed = false
  server.readIndex(() => {
    isServed = true
  })
  clock.advance(BATCH_MS)
  deliverLateReply()
  expect(server.report().role, 'after the late reply').toBe('Leader')
  clock.advance(HEARTBEAT_MS)
  expect(isServed, 'the read was served without a quorum').toBe(false)
  for (let round = 0; round < 3; round += 1) {
    for (const { to, reply } of appends.splice(0)) {
      if (to === 1) reply({ term: 3, success: true })
    }
    clock.advance(HEARTBEAT_MS)
  }
  expect(isServed, 'the read was served once a follower had replied').toBe(true)
}

test('a rejection of an earlier term’s AppendEntries confirms no read', () => {
  const cluster = startLeader(3)
  leadForAWhile(cluster)
  const late = cluster.appends.find(({ to }) => to === 2)
  expect(late?.args.term).toBe(1)
  expectNoReadAfter(cluster, () => late?.reply({ term: 3, success: false }))
})

test('a rejection of an earlier term’s InstallSnapshot confirms no read', () => {
  const cluster = startLeader(3, { minSnapshotLength: 0 })
  const { server, clock, appends, chunks, last } = cluster
  // Follower 2 misses these entries, and the leader compacts them.
  for (let i = 0; i < 10; i += 1) server.submit('x'.repeat(1_000))
  leadForAWhile(cluster)
  server.takeSnapshot()
  leadForAWhile(cluster)
  const hint = { conflictTerm: 0, conflictIndex: last + 1 }
  for (let round = 0; round < 20 && chunks.length === 0; round += 1) {
    for (const { to, args, reply } of appends.splice(0)) {
      const success =
        to === 1 || (args.prevLogIndex <= last && args.entries.length === 0)
      if (success) reply({ term: 1, success })
      else if (args.prevLogIndex > last) reply({ term: 1, success, ...hint })
    }
    clock.advance(HEARTBEAT_MS)
  }
  const [late] = chunks
  expect(late?.args.term).toBe(1)
  expectNoReadAfter(cluster, () =>
    late?.reply({ term: 3, installed: false, received: 0 }),
  )
})
