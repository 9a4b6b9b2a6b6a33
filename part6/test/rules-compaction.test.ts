/**
 * A snapshot can leave `log` empty, which code from earlier parts may not expect (§7).
 * Each test compares such a server with one that still has the same entries.
 */
import { expect, test } from 'vitest'
import { MemoryStorage } from '../src/storage.ts'
import {
  acknowledge,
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
  expect(cluster.server.report().firstLogIndex).toBe(isCompacted ? LAST.index + 1 : 1)
  return cluster
}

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
  expectNoDifference(({ server, clock, votes, appends }) => {
    timeOut(server, clock)
    votes[0]?.reply({ term: 4, voteGranted: true })
    clock.advance(HEARTBEAT_MS)
    const args = appends.find(({ args }) => args.entries.length > 0)?.args
    acknowledge(appends, 1)
    clock.advance(HEARTBEAT_MS)
    return {
      prevLogIndex: args?.prevLogIndex,
      prevLogTerm: args?.prevLogTerm,
      hasCommitted: server.report().commitIndex > LAST.index,
    }
  })
})
