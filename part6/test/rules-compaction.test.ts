/**
 * A snapshot can leave `log` empty, which code from earlier parts may not expect (§7).
 * Each test compares such a server with one that still has the same entries.
 */
import { referenceOnly } from 'tools/harness'
import { expect, test } from 'vitest'
import { MemoryStorage } from '../src/storage.ts'
import {
  acknowledge,
  afterCrash,
  type Cluster,
  entriesAfter,
  entriesOf,
  HEARTBEAT_MS,
  heartbeat,
  startServer,
  timeOut,
  vote,
} from './support/rules-setup.ts'

const LAST = {
  index: 3,
  term: 2,
}

function restartedServer(isCompacted: boolean): Cluster {
  const storage = new MemoryStorage()
  storage.saveTermAndVote(3, null)
  storage.saveEntries(1, entriesOf(1, 2, 2))
  storage.sync()
  if (isCompacted) {
    storage.startLog(LAST, [])
    storage.beginSnapshot(LAST).end()
  }
  const cluster = startServer(3, storage)
  const { server } = cluster
  const index = isCompacted ? LAST.index : 0
  // Any other test would blame the wrong code for a server that starts out like this.
  expect(server.base.index, 'the base after a restart').toBe(index)
  expect(server.snapshots.last.index, 'the snapshot after a restart').toBe(index)
  expect(server.commitIndex, 'commitIndex after a restart').toBe(index)
  expect(server.lastApplied, 'lastApplied after a restart').toBe(index)
  expect(server.report().firstLogIndex).toBe(index + 1)
  return cluster
}

test('a restarted server resumes from its snapshot (7)', () => {
  const { commitIndex, lastLogIndex } = restartedServer(true).server.report()
  expect([commitIndex, lastLogIndex]).toEqual([LAST.index, LAST.index])
})

function expectNoDifference(observe: (cluster: Cluster) => unknown): void {
  const expected = observe(restartedServer(false))
  expect(expected).toBeDefined()
  const observed = observe(restartedServer(true))
  expect(observed, 'once a snapshot has emptied the log').toEqual(expected)
}

/** Candidates whose logs are behind this server's, level with it, and ahead. */
const CANDIDATES = [
  { ...vote(4, 1), lastLogIndex: 9, lastLogTerm: 1 },
  { ...vote(4, 1), lastLogIndex: 2, lastLogTerm: 2 },
  { ...vote(4, 1), lastLogIndex: 3, lastLogTerm: 2 },
  { ...vote(4, 1), lastLogIndex: 4, lastLogTerm: 3 },
]

test('compaction does not change what a candidate says about its log (7)', () => {
  expectNoDifference(({ server, clock, votes }) => {
    timeOut(server, clock)
    const args = votes[0]?.args
    return args && { lastLogIndex: args.lastLogIndex, lastLogTerm: args.lastLogTerm }
  })
})

test('compaction does not change who gets a vote (7)', () => {
  for (const args of CANDIDATES) {
    expectNoDifference(({ server }) => server.requestVote(args)?.voteGranted === true)
  }
})

test('compaction does not change whether a follower accepts the next entry (7)', () => {
  expectNoDifference(({ server }) => {
    const previous = { prevLogIndex: LAST.index, prevLogTerm: LAST.term }
    const entries = entriesAfter(LAST.index, 4)
    const reply = server.appendEntries({ ...heartbeat(4, 1), ...previous, entries })
    return { success: reply?.success, lastLogIndex: server.report().lastLogIndex }
  })
})

test('compaction does not change how a leader commits the next entry (7)', () => {
  const replicate = ({ server, clock, votes, appends, chunks }: Cluster) => {
    timeOut(server, clock)
    votes[0]?.reply({ term: 4, voteGranted: true })
    clock.advance(HEARTBEAT_MS)
    const args = appends.find(({ args }) => args.entries.length > 0)?.args
    for (const { reply } of chunks) reply({ term: 4, installed: true, received: 0 })
    acknowledge(appends, 1)
    clock.advance(HEARTBEAT_MS)
    return {
      prevLogIndex: args?.prevLogIndex,
      prevLogTerm: args?.prevLogTerm,
      hasCommitted: server.report().commitIndex > LAST.index,
    }
  }
  // A leader that starts nextIndex lower can't send the same entries once they're gone.
  const startsLower = replicate(restartedServer(false)).prevLogIndex !== LAST.index
  referenceOnly(() => expect(startsLower).toBe(false))
  expectNoDifference(startsLower ? (each) => replicate(each).hasCommitted : replicate)
})

/** Adds entries 4 to 6, of terms 4, 4 and 5. */
function withLaterEntries(cluster: Cluster): Cluster {
  const previous = { prevLogIndex: LAST.index, prevLogTerm: LAST.term }
  const entries = entriesAfter(LAST.index, 4, 4, 5)
  cluster.server.appendEntries({ ...heartbeat(5, 1), ...previous, entries })
  expect(cluster.server.report().lastLogIndex).toBe(6)
  return cluster
}

test('compaction does not change a follower’s conflict hint (7)', () => {
  for (const prevLogIndex of [5, 6, 9]) {
    expectNoDifference((cluster) => {
      const args = { ...heartbeat(6, 1), prevLogIndex, prevLogTerm: 6 }
      const reply = withLaterEntries(cluster).server.appendEntries(args)
      return { conflictTerm: reply?.conflictTerm, conflictIndex: reply?.conflictIndex }
    })
  }
})

test('compaction does not make a leader back up into its snapshot (7)', () => {
  const backsUpTooFar = (isCompacted: boolean) => {
    const cluster = withLaterEntries(restartedServer(isCompacted))
    const { server, clock, votes, appends, chunks } = cluster
    timeOut(server, clock)
    votes[0]?.reply({ term: 6, voteGranted: true })
    clock.advance(0)
    expect(appends).not.toEqual([])
    // The followers' entries 4 to 6 are all of term 4.
    for (const { reply } of appends.filter(({ args }) => args.prevLogIndex > 5))
      reply({ term: 6, success: false, conflictTerm: 4, conflictIndex: 4 })
    clock.advance(HEARTBEAT_MS)
    return (
      chunks.length > 0 || appends.some(({ args }) => args.prevLogIndex < LAST.index)
    )
  }
  // A design may always go further back than the hint says.
  referenceOnly(() => expect(backsUpTooFar(false)).toBe(false))
  if (backsUpTooFar(false)) return
  expect(backsUpTooFar(true), 'once a snapshot has emptied the log').toBe(false)
})

test('compaction does not change how a follower replaces conflicting entries (7)', () => {
  expectNoDifference((cluster) => {
    const { server, storage } = withLaterEntries(cluster)
    const entries = entriesAfter(4, 6)
    server.appendEntries({
      ...heartbeat(6, 1),
      prevLogIndex: 4,
      prevLogTerm: 4,
      entries,
    })
    const { lastLogIndex } = server.report()
    return {
      lastLogIndex,
      inMemory: server.log.slice(-2),
      onDisk: afterCrash(storage).log.slice(-2),
    }
  })
})

test('a request that starts inside the snapshot deletes no entries (7)', () => {
  const log = entriesOf(1, 2, 2, 4, 4, 5, 5)
  for (const prevLogIndex of [0, 1, 2]) {
    for (const lastIndex of [2, 4, 7]) {
      const { server } = withLaterEntries(restartedServer(true))
      const previous = { prevLogIndex, prevLogTerm: log[prevLogIndex - 1]?.term ?? 0 }
      const entries = log.slice(prevLogIndex, lastIndex)
      // Rejecting it is safe too.
      const reply = server.appendEntries({ ...heartbeat(5, 1), ...previous, entries })
      // So is a success whose added field says how far the log matches, as in etcd.
      const isPlainSuccess = reply?.success && Object.keys(reply).length === 2
      const end = Math.max(6, isPlainSuccess ? lastIndex : server.report().lastLogIndex)
      expect(server.log).toMatchObject(log.slice(LAST.index, end))
    }
  }
})
