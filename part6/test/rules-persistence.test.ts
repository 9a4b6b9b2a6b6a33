/** Single-server tests for what must be persisted, and when (thesis §3.8, §10.2.1). */
import { POLL_MS, referenceOnly } from 'tools/harness'
import { expect, test, vi } from 'vitest'
import type { LogEntry } from '../src/raft.ts'
import { MemoryStorage } from '../src/storage.ts'
import {
  afterCrash,
  entriesOf,
  heartbeat,
  startLeader,
  startServer,
  timeOut,
  vote,
} from './support/rules-setup.ts'

test('a candidate persists its term and vote before requesting votes', () => {
  const { server, clock, votes } = startServer(3)
  timeOut(server, clock)
  expect(votes).toHaveLength(2)
  for (const { durable } of votes) {
    expect(durable, 'when sent').toMatchObject({ currentTerm: 1, votedFor: 0 })
  }
})

test('a vote is persisted before the reply is sent', () => {
  const { server, storage } = startServer(3)
  expect(server.requestVote(vote(4, 2))).toMatchObject({ voteGranted: true })
  expect(afterCrash(storage)).toMatchObject({ currentTerm: 4, votedFor: 2 })

  const { server: restarted } = startServer(3, storage)
  expect(restarted.requestVote(vote(4, 1))).toMatchObject({ voteGranted: false })
  expect(restarted.requestVote(vote(4, 2))).toMatchObject({ voteGranted: true })
})

test('a higher term is persisted as soon as it is seen', () => {
  const { server, clock, votes, storage } = startServer(3)
  timeOut(server, clock)
  votes[0]?.reply({ term: 7, voteGranted: false })
  expect(afterCrash(storage)).toMatchObject({ currentTerm: 7, votedFor: null })
  server.appendEntries(heartbeat(9, 1))
  expect(afterCrash(storage)).toMatchObject({ currentTerm: 9, votedFor: null })
})

test('a follower persists entries before it acknowledges them', () => {
  const { server, storage } = startServer(5)
  server.appendEntries({ ...heartbeat(1, 1), entries: entriesOf(1, 1, 1) })
  server.appendEntries({ ...heartbeat(2, 2), entries: entriesOf(1, 2) })
  expect(afterCrash(storage).log).toMatchObject(entriesOf(1, 2))
})

test('a leader sends entries before it syncs them (10.2.1)', () => {
  const { server, clock, appends, storage, last } = startLeader(3)
  const sentBatches = () => appends.filter(({ args }) => args.entries.length > 0)
  const sentBeforeSync: number[] = []
  const sync = storage.sync.bind(storage)
  storage.sync = () => {
    sentBeforeSync.push(sentBatches().length)
    sync()
  }
  server.submit('x')
  server.submit('y')
  clock.advance(0)
  expect(sentBatches().length).toBeGreaterThanOrEqual(2)
  expect(sentBeforeSync[0], 'batches sent before the first sync').toBe(2)
  referenceOnly(() => expect(sentBeforeSync).toHaveLength(1))
  expect(afterCrash(storage).log).toHaveLength(last + 2)
})

test('a leader counts itself only after it syncs an entry (10.2.1)', () => {
  const { server, clock, appends, storage, last } = startLeader(5)
  const committedBefore: number[] = []
  const sync = storage.sync.bind(storage)
  storage.sync = () => {
    const withEntries = appends.filter(({ args }) => args.entries.length > 0)
    // Two of five have the entry, so the leader's copy would make a majority.
    for (const { reply } of withEntries.slice(0, 2)) reply({ term: 1, success: true })
    committedBefore.push(server.commitIndex)
    sync()
  }
  server.submit('x')
  clock.advance(0)
  expect(committedBefore[0]).toBe(last)
  expect(server.commitIndex).toBe(last + 1)
})

/** A leader of five, paused after it sends an entry and before it syncs it. */
function leaderAboutToSync() {
  const leader = startLeader(5)
  const { server, clock, appends, storage, last } = leader
  const sent = () => appends.filter(({ args }) => args.entries.length > 0)
  server.submit('x')
  const deadline = clock.now() + POLL_MS
  while (sent().length < 2 && clock.step(deadline));
  expect(sent().length, 'requests with the entry').toBeGreaterThanOrEqual(2)
  // Syncing in the turn that sends is also correct, but leaves no gap to pause in.
  const isSynced = storage.load().log.length > last
  referenceOnly(() => expect(isSynced).toBe(false))
  return { ...leader, inFlight: sent().slice(0, 2), isSynced }
}

test('a leader deposed before its sync does not commit the unsynced entries', () => {
  const { server, clock, inFlight, isSynced, last, before } = leaderAboutToSync()
  if (isSynced) return
  // Two of five have the entry, so the leader's copy would make a majority.
  for (const { reply } of inFlight) reply({ term: 1, success: true })
  server.appendEntries(heartbeat(2, 4))
  // Only a faulty leader would overwrite the entry.
  referenceOnly(() => {
    server.appendEntries({ ...heartbeat(2, 4), ...before, entries: entriesOf(2) })
  })
  clock.advance(0)
  expect(server.report()).toMatchObject({ role: 'Follower', commitIndex: last })
})

test('a leader persists every accepted entry, however large the batch', () => {
  const { server, clock, storage, last } = startLeader(3)
  for (const letter of ['a', 'b', 'c']) server.submit(letter.repeat(600_000))
  clock.advance(0)
  expect(afterCrash(storage).log).toHaveLength(last + 3)
})

test('a heartbeat does not make a follower sync', () => {
  const { server, storage } = startServer(3)
  server.appendEntries({ ...heartbeat(1, 1), entries: entriesOf(1) })
  const sync = vi.spyOn(storage, 'sync')
  const saveEntries = vi.spyOn(storage, 'saveEntries')
  server.appendEntries({ ...heartbeat(1, 1), prevLogIndex: 1, prevLogTerm: 1 })
  // A redundant sync is only slow, but rewriting entries makes the file grow forever.
  expect(saveEntries.mock.calls.flatMap(([, entries]) => entries)).toEqual([])
  referenceOnly(() => expect(sync).not.toHaveBeenCalled())
})

test('a follower saves each entry once, despite late messages', () => {
  const { server, storage } = startServer(3)
  const saveEntries = vi.spyOn(storage, 'saveEntries')
  const log = entriesOf(1, 1, 1, 1)
  for (const length of [3, 1, 2, 4]) {
    server.appendEntries({ ...heartbeat(1, 1), entries: log.slice(0, length) })
  }
  // Saving an entry again would delete the acknowledged entries after it.
  expect(saveEntries.mock.calls.flatMap(([, entries]) => entries)).toMatchObject(log)
})

test('a stopped server persists nothing more', () => {
  const { server, clock, storage } = leaderAboutToSync()
  const { log } = storage.load()
  server.stop()
  clock.advance(1_000)
  expect(afterCrash(storage).log).toEqual(log)
})

test('a majority of followers can commit an entry before the leader syncs it', () => {
  const { server, clock, appends, storage, last } = startLeader(3)
  const sync = storage.sync.bind(storage)
  storage.sync = () => {
    for (const { args, reply } of appends) {
      if (args.entries.length > 0) reply({ term: 1, success: true })
    }
    referenceOnly(() => expect(server.commitIndex).toBe(last + 1))
    sync()
  }
  server.submit('x')
  clock.advance(0)
  expect(server.commitIndex).toBe(last + 1)
})

test('a partial snapshot from an old leader does not block a new one (Figure 13)', () => {
  const { server, clock } = startServer(3)
  const chunk = { leaderId: 1, lastIncludedTerm: 1, offset: 0, data: 'x', done: false }
  server.installSnapshot({ ...chunk, term: 1, lastIncludedIndex: 100 })
  timeOut(server, clock)
  // It was a candidate in the term that server 2 won.
  const newChunk = { ...chunk, term: 2, leaderId: 2, lastIncludedIndex: 90 }
  expect(server.installSnapshot(newChunk)).toMatchObject({
    term: 2,
    installed: false,
    received: 1,
  })
})

test('a leader syncs the entries that a snapshot covers before taking it (10.2.1)', () => {
  const { server, clock, appends, storage, last } = startLeader(3)
  appends.length = 0
  server.submit('x')
  const replyWhenSent = () => {
    const sent = appends.filter(({ args }) => args.entries.length > 0)
    if (sent.length === 0) return clock.setTimeout(replyWhenSent, 0)
    for (const { reply } of sent) reply({ term: 1, success: true })
    // The followers have committed the entry, but the leader hasn't synced it yet.
    server.takeSnapshot()
    persisted = afterCrash(storage).log[last]
    return null
  }
  let persisted: LogEntry | undefined
  replyWhenSent()
  clock.advance(0)
  expect(server.lastApplied).toBe(last + 1)
  expect(persisted).toEqual({ command: 'x', term: 1 })
})

test('a deposed leader syncs its own entries before it acknowledges them', () => {
  const { server, storage, last } = leaderAboutToSync()
  // The new leader has the entry too, and its heartbeat arrives before our sync.
  const newHeartbeat = { ...heartbeat(2, 2), prevLogIndex: last + 1, prevLogTerm: 1 }
  expect(server.appendEntries(newHeartbeat)).toMatchObject({ success: true })
  expect(afterCrash(storage).log).toHaveLength(last + 1)
})

test('truncating the log does not mark earlier entries as synced', () => {
  const { server, storage, last } = leaderAboutToSync()
  server.submit('overwritten')
  const previous = { prevLogIndex: last + 1, prevLogTerm: 1 }
  server.appendEntries({ ...heartbeat(2, 2), ...previous, entries: entriesOf(2) })
  expect(afterCrash(storage).log.slice(last)).toMatchObject([{ term: 1 }, { term: 2 }])
})

test('a restarted server loads its log, then commits and applies it again', () => {
  const { server, storage } = startServer(3)
  const entries = entriesOf(1, 1)
  server.appendEntries({ ...heartbeat(3, 1), entries, leaderCommit: 2 })
  server.stop()

  const { server: restarted, clock, applied } = startServer(3, storage)
  expect(restarted.report()).toMatchObject({ term: 3, lastLogIndex: 2, commitIndex: 0 })
  restarted.appendEntries({
    ...heartbeat(3, 1),
    prevLogIndex: 2,
    prevLogTerm: 1,
    leaderCommit: 2,
  })
  clock.advance(0)
  expect(applied.map(({ index }) => index)).toEqual([1, 2])
})

test('a storage failure stops the server before it replies', () => {
  class FullDisk extends MemoryStorage {
    override sync(): void {
      throw new Error('no space left on device')
    }
  }
  const { server } = startServer(3, new FullDisk())
  expect(() => server.requestVote(vote(1, 1))).toThrow('no space left on device')
  expect(server.report().role).toBe('Dead')
  expect(server.requestVote(vote(1, 1))).toBeNull()
})

test.each(['saveEntries', 'sync'] as const)('a follower stops if %s fails', (method) => {
  const { server, storage } = startServer(3)
  server.appendEntries(heartbeat(1, 1))
  storage[method] = () => {
    throw new Error('no space left on device')
  }
  const args = { ...heartbeat(1, 1), entries: entriesOf(1) }
  expect(() => server.appendEntries(args)).toThrow('no space left on device')
  expect(server.report().role).toBe('Dead')
})
