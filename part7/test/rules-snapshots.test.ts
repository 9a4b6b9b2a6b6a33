/**
 * Single-server tests for snapshots (§7): terms and indexes at the boundary between the
 * snapshot and the log, and InstallSnapshot.
 */

import { referenceOnly } from 'tools/harness'
import { silentLogger, VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import type { InstallSnapshotArgs, InstallSnapshotReply } from '../src/messages.ts'
import {
  type AppendEntriesArgs,
  type AppendEntriesReply,
  ConsensusModule,
  type LogEntry,
  type Position,
  type RequestVoteArgs,
  type RequestVoteReply,
} from '../src/raft.ts'
import { MemoryStorage } from '../src/storage.ts'
import { fakePeer, TIMING } from './support/rules-setup.ts'
import { createMembers } from './support/single-server.ts'

/** The election timeout when `random` returns 0. */
const TIMEOUT_MS = 150
/** Long enough to write a snapshot of a few chunks. */
const SNAPSHOT_MS = 20
const CONFIGURATION = {
  index: 0,
  configuration: { members: createMembers(3), removed: [] },
}
const SNAPSHOT = { index: 5, term: 2, placed: CONFIGURATION }
const CANDIDATE_FIELDS = { candidateId: 1, isHandover: false }

/** One entry per given term, each with a command that names its index and term. */
const entriesAfter = (index: number, ...terms: number[]): LogEntry[] =>
  terms.map((term, i) => ({ command: `${index + 1 + i} of ${term}`, term }))

interface SentRequest<Args, Reply> {
  readonly to: number
  readonly args: Args
  readonly reply: (reply: Reply) => void
}

/** Starts server 0 of three. Its state machine is a list of lines, one per command. */
function startServer(storage: MemoryStorage, minSnapshotLength = 0) {
  const clock = new VirtualClock()
  const votes: SentRequest<RequestVoteArgs, RequestVoteReply>[] = []
  const appends: SentRequest<AppendEntriesArgs, AppendEntriesReply>[] = []
  const chunks: SentRequest<InstallSnapshotArgs, InstallSnapshotReply>[] = []
  let state: string[] = []
  const applied: number[] = []
  const server = new ConsensusModule({
    id: 0,
    members: createMembers(3),
    connect: (others) =>
      others.map(({ id: to }) =>
        fakePeer({
          id: to,
          // Every peer grants pre-votes.
          preVote: ({ term }, reply) => reply({ term: term - 1, voteGranted: true }),
          requestVote: (args, reply) => votes.push({ to, args, reply }),
          appendEntries: (args, reply) => appends.push({ to, args, reply }),
          installSnapshot: (args, reply) => chunks.push({ to, args, reply }),
        }),
      ),
    clock,
    random: () => 0,
    timing: TIMING,
    logger: silentLogger,
    storage,
    minSnapshotLength,
    apply: ({ index, command }) => {
      applied.push(index)
      state.push(`${command}\n`)
    },
    stateMachine: {
      snapshot: () => [...state].values(),
      restore: () => {
        const restored: string[] = []
        return {
          add: (chunk) => restored.push(chunk),
          end: () => {
            state = restored
          },
        }
      },
    },
  })
  server.start()
  return {
    server,
    clock,
    storage,
    votes,
    appends,
    chunks,
    applied,
    state: () => state.join(''),
  }
}

/** A disk with a snapshot up to entry 5 of term 2, and entries of these terms after it. */
function diskWithSnapshot(...terms: number[]): MemoryStorage {
  const storage = new MemoryStorage()
  storage.saveTermAndVote(3, null)
  storage.saveEntries(1, entriesAfter(0, 1, 1, 1, 2, 2))
  storage.startLog(SNAPSHOT, entriesAfter(SNAPSHOT.index, ...terms))
  const snapshot = storage.beginSnapshot(SNAPSHOT)
  snapshot.write('five\n')
  snapshot.write('entries\n')
  snapshot.end()
  return storage
}

/** A server whose log begins after entry 5 of term 2, with entries of these terms. */
const serverAfterSnapshot = (...terms: number[]) =>
  startServer(diskWithSnapshot(...terms))

const appendArgs = (
  term: number,
  prevLogIndex: number,
  prevLogTerm: number,
  ...terms: number[]
): AppendEntriesArgs => ({
  term,
  leaderId: 1,
  prevLogIndex,
  prevLogTerm,
  entries: entriesAfter(prevLogIndex, ...terms),
  leaderCommit: 0,
})

const chunk = (
  term: number,
  { index, term: lastIncludedTerm }: Position,
  offset: number,
  data: string,
  done: boolean,
): InstallSnapshotArgs => ({
  term,
  leaderId: 1,
  lastIncludedIndex: index,
  lastIncludedTerm,
  placed: CONFIGURATION,
  offset,
  data,
  done,
})

/** A complete snapshot in one chunk. */
const singleChunk = (term: number, last: Position) => chunk(term, last, 0, 'all\n', true)

const logTerms = ({ server }: { server: ConsensusModule }) =>
  server.log.map(({ term }) => term)

test('an empty log ends at the last index of the snapshot (7)', () => {
  const { server } = serverAfterSnapshot()
  expect(server.report()).toMatchObject({
    commitIndex: 5,
    lastApplied: 5,
    firstLogIndex: 6,
    lastLogIndex: 5,
    snapshotIndex: 5,
  })
})

test('the entry after a snapshot must match its last term (5.3)', () => {
  const { server } = serverAfterSnapshot()
  // No leader sends these, because every leader has the committed entry 5.
  referenceOnly(() => {
    expect(server.appendEntries(appendArgs(3, 5, 1, 3))?.success).toBe(false)
    expect(server.appendEntries(appendArgs(3, 5, 3, 3))?.success).toBe(false)
  })
  expect(server.appendEntries(appendArgs(3, 5, 2, 3))?.success).toBe(true)
  expect(server.log).toMatchObject(entriesAfter(5, 3))
})

test('a prevLogIndex inside the snapshot always passes the log check', () => {
  const { server } = serverAfterSnapshot(3)
  for (const prevLogIndex of [0, 1, 4]) {
    const lateArgs = appendArgs(3, prevLogIndex, prevLogIndex === 0 ? 0 : 1)
    expect(server.appendEntries(lateArgs)?.success).toBe(true)
  }
  expect(server.log).toMatchObject(entriesAfter(5, 3))
})

test('a follower skips entries that its snapshot covers and appends the rest', () => {
  const { server, storage } = serverAfterSnapshot()
  const args = appendArgs(3, 3, 1, 2, 2, 3, 3)
  expect(server.appendEntries(args)?.success).toBe(true)
  expect(server.log).toMatchObject(entriesAfter(5, 3, 3))
  expect(storage.load().log).toMatchObject(entriesAfter(5, 3, 3))
})

test('entries entirely inside the snapshot leave the log unchanged', () => {
  const { server } = serverAfterSnapshot(2, 3)
  for (const args of [
    appendArgs(3, 0, 0, 1, 1),
    appendArgs(3, 3, 1, 2),
    appendArgs(3, 3, 1, 2, 2),
  ]) {
    expect(server.appendEntries(args)?.success).toBe(true)
    expect(server.log).toMatchObject(entriesAfter(5, 2, 3))
  }
})

test('a conflict right after a snapshot replaces the whole log', () => {
  const { server, storage } = serverAfterSnapshot(2, 2)
  expect(server.appendEntries(appendArgs(4, 3, 1, 2, 2, 4))?.success).toBe(true)
  expect(server.log).toMatchObject(entriesAfter(5, 4))
  expect(storage.load()).toMatchObject({ base: SNAPSHOT, log: entriesAfter(5, 4) })
})

test('a request that ends inside the snapshot commits nothing new', () => {
  const { server, applied } = serverAfterSnapshot(3)
  server.appendEntries({ ...appendArgs(3, 2, 1, 1, 2), leaderCommit: 9 })
  expect(server.report()).toMatchObject({ commitIndex: 5, lastApplied: 5 })
  server.appendEntries({ ...appendArgs(3, 5, 2, 3), leaderCommit: 9 })
  expect(server.report()).toMatchObject({ commitIndex: 6, lastApplied: 6 })
  expect(applied).toEqual([6])
})

test('a conflict hint never points before the last index of the snapshot (5.3)', () => {
  const { server } = serverAfterSnapshot(2, 2)
  // The whole log is from the conflicting term, and so is the snapshot's last entry.
  expect(server.appendEntries(appendArgs(4, 7, 3))).toMatchObject({
    success: false,
    conflictTerm: 2,
    conflictIndex: 5,
  })
  // Here the conflicting term starts after the snapshot.
  const { server: other } = serverAfterSnapshot(3, 3)
  expect(other.appendEntries(appendArgs(4, 7, 4))).toMatchObject({
    conflictTerm: 3,
    conflictIndex: 6,
  })
})

test('an empty log hints at the index after the snapshot (5.3)', () => {
  const { server } = serverAfterSnapshot()
  expect(server.appendEntries(appendArgs(4, 8, 3))).toMatchObject({
    success: false,
    conflictTerm: 0,
    conflictIndex: 6,
  })
})

// Not as in part6: a vote request says whether it is for a leadership transfer.
test('a voter with an empty log compares against its snapshot (5.4.1)', () => {
  const { server } = serverAfterSnapshot()
  const grantsVote = (term: number, lastLogIndex: number, lastLogTerm: number) =>
    server.requestVote({ ...CANDIDATE_FIELDS, term, lastLogIndex, lastLogTerm })
      ?.voteGranted
  expect(grantsVote(4, 9, 1)).toBe(false)
  expect(grantsVote(5, 4, 2)).toBe(false)
  expect(grantsVote(6, 5, 2)).toBe(true)
  expect(grantsVote(7, 1, 3)).toBe(true)
})

// Not as in part6: a vote request says whether it is for a leadership transfer.
test('a candidate with an empty log sends the last index and term of its snapshot', () => {
  const { clock, votes } = serverAfterSnapshot()
  clock.advance(TIMEOUT_MS)
  expect(votes.map(({ args }) => args)).toMatchObject(
    Array(2).fill({
      term: 4,
      ...CANDIDATE_FIELDS,
      candidateId: 0,
      lastLogIndex: 5,
      lastLogTerm: 2,
    }),
  )
})

/** A leader of term 4 whose log starts after the snapshot and ends with its no-op. */
function leaderAfterSnapshot(...terms: number[]) {
  const cluster = serverAfterSnapshot(...terms)
  const { clock, votes, appends } = cluster
  clock.advance(TIMEOUT_MS)
  votes[0]?.reply({ term: 4, voteGranted: true })
  clock.advance(0)
  const [heartbeat, , entries, entriesToOther] = appends.splice(0)
  return { ...cluster, heartbeat, entries, entriesToOther }
}

test('the first entry after a snapshot is sent with its last term as prevLogTerm', () => {
  const { heartbeat, entries } = leaderAfterSnapshot()
  expect(heartbeat?.args).toMatchObject({ prevLogIndex: 5, prevLogTerm: 2 })
  expect(entries?.args).toMatchObject({
    prevLogIndex: 5,
    prevLogTerm: 2,
    entries: [{ term: 4, command: null }],
  })
})

/** A leader whose first peer has just rejected its entries with this hint. */
function leaderAfterRejection(conflictTerm: number, conflictIndex: number) {
  const leader = leaderAfterSnapshot(3)
  const rejection = { term: 4, success: false, conflictTerm, conflictIndex }
  leader.entries?.reply(rejection)
  return leader
}

test('a follower whose log reaches the end of the snapshot gets only entries', () => {
  const { appends, chunks } = leaderAfterRejection(0, 6)
  expect(appends.at(-1)?.args).toMatchObject({ prevLogIndex: 5, prevLogTerm: 2 })
  expect(appends.at(-1)?.args.entries).toHaveLength(2)
  expect(chunks).toEqual([])
})

test('a follower that lacks the last entry of the snapshot gets the snapshot', () => {
  const { server, appends, chunks } = leaderAfterRejection(0, 5)
  expect(appends).toEqual([])
  const [first] = chunks
  expect(first?.args).toMatchObject({
    ...chunk(4, SNAPSHOT, 0, 'five\n', false),
    leaderId: 0,
  })
  first?.reply({ term: 4, installed: false, received: 5 })
  expect(chunks[1]?.args).toMatchObject({ offset: 5, data: 'entries\n', done: true })
  expect(server.nextIndex.get(1)).toBe(6)
})

test('a conflict in the last term of the snapshot is retried at its last index (5.3)', () => {
  const { appends, chunks } = leaderAfterRejection(2, 3)
  expect(appends.at(-1)?.args).toMatchObject({ prevLogIndex: 5, prevLogTerm: 2 })
  expect(chunks).toEqual([])
})

test('a conflict in an earlier term requires the snapshot', () => {
  const { chunks } = leaderAfterRejection(1, 2)
  expect(chunks[0]?.args).toMatchObject({ lastIncludedIndex: 5, lastIncludedTerm: 2 })
})

test('heartbeats use prevLogIndex 0 while a snapshot is in flight', () => {
  const { clock, appends } = leaderAfterRejection(0, 1)
  clock.advance(50)
  const [heartbeat] = appends.filter(({ to }) => to === 1)
  expect(heartbeat?.args).toMatchObject({ prevLogIndex: 0, prevLogTerm: 0, entries: [] })
})

test('replication resumes after the snapshot is installed', () => {
  const { server, appends, chunks } = leaderAfterRejection(0, 1)
  chunks[0]?.reply({ term: 4, installed: true, received: 0 })
  expect(server.matchIndex.get(1)).toBe(5)
  expect(appends.at(-1)?.args).toMatchObject({ prevLogIndex: 5, prevLogTerm: 2 })
})

test('the next chunk starts at the offset the follower reports, even if already sent', () => {
  const { chunks } = leaderAfterRejection(0, 1)
  for (const received of [5, 0, 5]) {
    chunks.at(-1)?.reply({ term: 4, installed: false, received })
    expect(chunks.at(-1)?.args.offset).toBe(received)
  }
  expect(chunks).toHaveLength(4)
})

test('a snapshot transfer finishes even if the leader takes a newer snapshot', () => {
  const { server, clock, chunks, entriesToOther } = leaderAfterRejection(0, 1)
  // The other follower's reply commits the entries and triggers a new snapshot.
  entriesToOther?.reply({ term: 4, success: true })
  clock.advance(SNAPSHOT_MS)
  expect(server.report()).toMatchObject({ snapshotIndex: 7, firstLogIndex: 8 })
  chunks[0]?.reply({ term: 4, installed: false, received: 5 })
  expect(chunks[1]?.args).toMatchObject({ lastIncludedIndex: 5, data: 'entries\n' })
  // The entries after it have been compacted, so the newer snapshot goes next.
  chunks[1]?.reply({ term: 4, installed: true, received: 0 })
  expect(server.matchIndex.get(1)).toBe(5)
  expect(chunks[2]?.args).toMatchObject({ lastIncludedIndex: 7, offset: 0 })
})

test('a snapshot transfer that starts over sends the latest snapshot', () => {
  const { clock, chunks, entriesToOther } = leaderAfterRejection(0, 1)
  chunks[0]?.reply({ term: 4, installed: false, received: 5 })
  entriesToOther?.reply({ term: 4, success: true })
  clock.advance(SNAPSHOT_MS)
  // The follower has restarted.
  chunks[1]?.reply({ term: 4, installed: false, received: 0 })
  expect(chunks[2]?.args).toMatchObject({ lastIncludedIndex: 7, offset: 0 })
})

test('a late acknowledgment that covers the snapshot ends its transfer', () => {
  const { server, chunks, heartbeat } = leaderAfterRejection(0, 1)
  expect(server.snapshots.isSending).toBe(true)
  heartbeat?.reply({ term: 4, success: true })
  expect(server.matchIndex.get(1)).toBeGreaterThanOrEqual(SNAPSHOT.index)
  expect(server.snapshots.isSending).toBe(false)
  // The reply to the chunk doesn't reopen it.
  chunks[0]?.reply({ term: 4, installed: false, received: 5 })
  expect(server.snapshots.isSending).toBe(false)
})

test('a late or duplicated reply to a chunk sends nothing', () => {
  const { chunks, appends } = leaderAfterRejection(0, 1)
  const noProgress = { term: 4, installed: false, received: 0 }
  chunks[0]?.reply(noProgress)
  chunks[0]?.reply(noProgress)
  chunks[0]?.reply({ ...noProgress, installed: true })
  expect(chunks).toHaveLength(2)
  expect(appends).toEqual([])
})

test('a deposed leader sends no more chunks', () => {
  const { server, chunks } = leaderAfterRejection(0, 1)
  server.appendEntries(appendArgs(5, 0, 0))
  chunks[0]?.reply({ term: 4, installed: false, received: 0 })
  expect(chunks).toHaveLength(1)
  expect(server.snapshots.isSending).toBe(false)
})

test('a higher term in the reply to a chunk deposes the leader (5.1)', () => {
  const { server, chunks } = leaderAfterRejection(0, 1)
  chunks[0]?.reply({ term: 9, installed: false, received: 0 })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 9 })
  expect(chunks).toHaveLength(1)
})

test('a leader probes when a heartbeat is acknowledged but the chunk is not', () => {
  const { clock, appends, chunks } = leaderAfterRejection(0, 1)
  clock.advance(50)
  appends.find(({ to }) => to === 1)?.reply({ term: 4, success: true })
  expect(chunks[1]?.args).toMatchObject({ offset: 0, data: '', done: false })
  // The reply to the probe shows whether the chunk arrived.
  chunks[1]?.reply({ term: 4, installed: false, received: 0 })
  expect(chunks[2]?.args).toMatchObject({ data: 'five\n', offset: 0 })
})

test('a snapshot replaces a log that ends before it (Figure 13, step 7)', () => {
  const follower = startServer(new MemoryStorage())
  const { server, state, storage } = follower
  server.appendEntries(appendArgs(1, 0, 0, 1, 1))
  const last = { index: 9, term: 2 }
  const reply = server.installSnapshot(singleChunk(3, last))
  expect(reply).toMatchObject({ term: 3, installed: true, received: 0 })
  expect(logTerms(follower)).toEqual([])
  expect(state()).toBe('all\n')
  expect(server.report()).toMatchObject({
    commitIndex: 9,
    lastApplied: 9,
    firstLogIndex: 10,
    lastLogIndex: 9,
    snapshotIndex: 9,
  })
  expect(storage.load()).toMatchObject({ base: last, log: [] })
})

test('entries after a snapshot are kept if its last entry matches (step 6)', () => {
  const follower = startServer(new MemoryStorage())
  const { server, storage } = follower
  server.appendEntries(appendArgs(2, 0, 0, 1, 2, 2, 2))
  server.installSnapshot(singleChunk(3, { index: 2, term: 2 }))
  expect(server.log).toMatchObject(entriesAfter(2, 2, 2))
  expect(storage.load().log).toMatchObject(entriesAfter(2, 2, 2))
})

test('the whole log is discarded if it conflicts with the snapshot (step 7)', () => {
  const follower = startServer(new MemoryStorage())
  const { server, storage } = follower
  server.appendEntries(appendArgs(1, 0, 0, 1, 1, 1, 1))
  server.installSnapshot(singleChunk(3, { index: 2, term: 2 }))
  expect(server.log).toEqual([])
  expect(storage.load()).toMatchObject({ base: { index: 2, term: 2 }, log: [] })
})

test('a log that ends exactly at the snapshot becomes empty', () => {
  const follower = startServer(new MemoryStorage())
  const { server, storage } = follower
  server.appendEntries(appendArgs(2, 0, 0, 1, 2))
  server.installSnapshot(singleChunk(3, { index: 2, term: 2 }))
  expect(logTerms(follower)).toEqual([])
  expect(storage.load()).toMatchObject({ base: { index: 2, term: 2 }, log: [] })
})

test('applying resumes with the first entry after the snapshot', () => {
  const { server, applied, state } = startServer(new MemoryStorage())
  server.appendEntries({ ...appendArgs(1, 0, 0, 1, 1, 1, 1), leaderCommit: 1 })
  server.installSnapshot(singleChunk(1, { index: 3, term: 1 }))
  server.appendEntries({ ...appendArgs(1, 4, 1, 1), leaderCommit: 5 })
  expect(applied).toEqual([1, 4, 5])
  expect(state()).toBe('all\n4 of 1\n5 of 1\n')
})

test('a snapshot of already committed entries changes nothing', () => {
  const { server, state } = startServer(new MemoryStorage())
  server.appendEntries({ ...appendArgs(1, 0, 0, 1, 1, 1), leaderCommit: 2 })
  const before = { ...server.report() }
  for (const index of [1, 2]) {
    const reply = server.installSnapshot(singleChunk(1, { index, term: 1 }))
    expect(reply).toMatchObject({ term: 1, installed: true, received: 0 })
  }
  expect(server.report()).toEqual(before)
  expect(server.log).toHaveLength(3)
  expect(state()).toBe('1 of 1\n2 of 1\n')
})

test('a duplicated final chunk is acknowledged and changes nothing', () => {
  const { server, state } = startServer(new MemoryStorage())
  const last = { index: 3, term: 1 }
  server.installSnapshot(singleChunk(1, last))
  server.appendEntries({ ...appendArgs(1, 3, 1, 1, 1), leaderCommit: 4 })
  expect(server.installSnapshot(singleChunk(1, last))).toMatchObject({ installed: true })
  expect(server.report()).toMatchObject({ commitIndex: 4, lastLogIndex: 5 })
  expect(state()).toBe('all\n4 of 1\n')
})

test('an incomplete snapshot changes nothing', () => {
  const { server, state } = startServer(new MemoryStorage())
  server.appendEntries({ ...appendArgs(1, 0, 0, 1), leaderCommit: 1 })
  server.installSnapshot(chunk(1, SNAPSHOT, 0, 'a\n', false))
  expect(server.report()).toMatchObject({ commitIndex: 1, snapshotIndex: 0 })
  expect(state()).toBe('1 of 1\n')
})

/** A follower that has received two chunks of a snapshot, four characters in all. */
function followerWithTwoChunks() {
  const follower = startServer(new MemoryStorage())
  const receive = (offset: number, data: string, done = false) =>
    follower.server.installSnapshot(chunk(1, SNAPSHOT, offset, data, done))
  receive(0, 'a\n')
  receive(2, 'b\n')
  return { ...follower, receive }
}

test('a late or duplicated chunk is not stored twice', () => {
  const { receive, state } = followerWithTwoChunks()
  for (const [offset, data] of [
    [0, 'a\n'],
    [2, 'b\n'],
  ] as const) {
    expect(receive(offset, data)).toMatchObject({ installed: false, received: 4 })
  }
  expect(receive(4, 'c\n', true)).toMatchObject({ installed: true })
  expect(state()).toBe('a\nb\nc\n')
})

test('a chunk that leaves a gap is ignored, even the final one', () => {
  const { receive, state } = followerWithTwoChunks()
  expect(receive(6, 'd\n')).toMatchObject({ received: 4 })
  expect(receive(6, 'd\n', true)).toMatchObject({ installed: false, received: 4 })
  receive(4, 'c\n')
  expect(receive(6, 'd\n', true)).toMatchObject({ installed: true })
  expect(state()).toBe('a\nb\nc\nd\n')
})

test('a snapshot transfer must start at offset 0', () => {
  const { server } = startServer(new MemoryStorage())
  const laterChunk = chunk(1, SNAPSHOT, 2, 'b\n', true)
  expect(server.installSnapshot(laterChunk)).toMatchObject({
    installed: false,
    received: 0,
  })
  expect(server.snapshots.isArriving).toBe(false)
})

test('a probe reports the received offset and stores nothing', () => {
  const { receive } = followerWithTwoChunks()
  for (const offset of [0, 2, 4, 99]) {
    expect(receive(offset, '')).toMatchObject({ installed: false, received: 4 })
  }
})

test('a probe does not start a snapshot transfer', () => {
  const { server } = startServer(new MemoryStorage())
  server.installSnapshot(chunk(1, SNAPSHOT, 0, '', false))
  expect(server.snapshots.isArriving).toBe(false)
})

test('an incoming snapshot is abandoned once a local one covers as much', () => {
  const { server, clock } = followerWithTwoChunks()
  server.appendEntries({ ...appendArgs(1, 0, 0, 1, 1, 1, 1), leaderCommit: 4 })
  server.takeSnapshot()
  clock.advance(100)
  expect(server.snapshots.isArriving).toBe(true)
  server.appendEntries({ ...appendArgs(1, 4, 1, 1), leaderCommit: 5 })
  server.takeSnapshot()
  expect(server.snapshots.isArriving).toBe(false)
})

test('an empty snapshot is valid', () => {
  const { server, state } = startServer(new MemoryStorage())
  server.appendEntries({ ...appendArgs(1, 0, 0, 1), leaderCommit: 1 })
  const reply = server.installSnapshot(chunk(1, SNAPSHOT, 0, '', true))
  expect(reply).toMatchObject({ installed: true })
  expect(state()).toBe('')
})

test('the newer of two snapshots from one leader wins, in any arrival order', () => {
  const later = { index: 8, term: 2 }
  const { server, receive, state } = followerWithTwoChunks()
  expect(server.installSnapshot(chunk(1, later, 2, 'x\n', true))).toMatchObject({
    received: 0,
  })
  expect(server.installSnapshot(chunk(1, later, 0, 'x\n', false))).toMatchObject({
    received: 2,
  })
  // The remaining chunks of the older snapshot are now stale.
  expect(receive(0, 'a\n')).toMatchObject({ received: 0 })
  expect(receive(4, 'c\n', true)).toMatchObject({ installed: false, received: 0 })
  expect(server.installSnapshot(chunk(1, later, 2, 'y\n', true))).toMatchObject({
    installed: true,
  })
  expect(server.report().commitIndex).toBe(8)
  expect(state()).toBe('x\ny\n')
})

test.each([
  ['hears from the new leader', false],
  ['was a candidate in the new term', true],
])('chunks from two leaders are never mixed: the follower %s', (_, isCandidate) => {
  const { server, clock, state } = followerWithTwoChunks()
  if (isCandidate) clock.advance(TIMEOUT_MS)
  const receive = (offset: number, data: string, done: boolean) =>
    server.installSnapshot(chunk(2, SNAPSHOT, offset, data, done))
  expect(receive(4, 'c\n', true)).toMatchObject({ installed: false, received: 0 })
  expect(receive(0, 'all of it\n', true)).toMatchObject({ installed: true })
  expect(state()).toBe('all of it\n')
})

test('a restart discards a partially received snapshot', () => {
  const { storage } = followerWithTwoChunks()
  const { server, state } = startServer(storage)
  expect(server.report()).toMatchObject({ snapshotIndex: 0, lastLogIndex: 0 })
  const receive = (offset: number, data: string, done: boolean) =>
    server.installSnapshot(chunk(1, SNAPSHOT, offset, data, done))
  expect(receive(4, 'c\n', true)).toMatchObject({ installed: false, received: 0 })
  receive(0, 'all ', false)
  expect(receive(4, 'of it\n', true)).toMatchObject({ installed: true })
  expect(state()).toBe('all of it\n')
})

test('an installed snapshot survives a restart', () => {
  const { storage, receive } = followerWithTwoChunks()
  receive(4, 'c\n', true)
  const { server, state } = startServer(storage)
  expect(server.report()).toMatchObject({ commitIndex: 5, lastLogIndex: 5 })
  expect(state()).toBe('a\nb\nc\n')
  expect(server.appendEntries(appendArgs(2, 5, 2, 2))?.success).toBe(true)
})

test('a chunk from an older term is rejected with the current term (5.1)', () => {
  const { server, clock, votes } = serverAfterSnapshot()
  clock.advance(TIMEOUT_MS - 1)
  const reply = server.installSnapshot(singleChunk(2, { index: 9, term: 2 }))
  expect(reply).toMatchObject({ term: 3, installed: false, received: 0 })
  expect(server.report().commitIndex).toBe(5)
  // It doesn't reset the election timer either.
  clock.advance(1)
  expect(votes).toHaveLength(2)
})

test('a chunk sets the leader and resets the election timer (5.2)', () => {
  const { server, clock, votes } = serverAfterSnapshot()
  clock.advance(TIMEOUT_MS - 1)
  server.installSnapshot(chunk(4, { index: 9, term: 2 }, 0, 'a\n', false))
  expect(server.report()).toMatchObject({ term: 4, leaderId: 1 })
  clock.advance(TIMEOUT_MS - 1)
  expect(votes).toEqual([])
})

test('a candidate steps down when it gets a chunk in its term (5.2)', () => {
  const { server, clock } = serverAfterSnapshot()
  clock.advance(TIMEOUT_MS)
  expect(server.report()).toMatchObject({ role: 'Candidate', term: 4 })
  const reply = server.installSnapshot(singleChunk(4, { index: 9, term: 2 }))
  expect(reply).toMatchObject({ installed: true })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 4, leaderId: 1 })
})

test('a leader rejects a snapshot from its own term (5.2)', () => {
  const { server } = leaderAfterSnapshot()
  const reply = server.installSnapshot(singleChunk(4, { index: 9, term: 2 }))
  expect(reply).toMatchObject({ term: 4, installed: false, received: 0 })
  expect(server.report()).toMatchObject({ isLeader: true, commitIndex: 5 })
})

test('a stopped server ignores chunks', () => {
  const { server, state } = startServer(new MemoryStorage())
  server.stop()
  expect(server.installSnapshot(singleChunk(1, SNAPSHOT))).toBeNull()
  expect(state()).toBe('')
})

/** A follower with three entries of term 1, of which it has applied two. */
function followerWithThreeEntries(minSnapshotLength: number) {
  const follower = startServer(new MemoryStorage(), minSnapshotLength)
  follower.server.appendEntries({ ...appendArgs(1, 0, 0, 1, 1, 1), leaderCommit: 2 })
  return follower
}

/** High enough to prevent automatic snapshots, and low enough to keep no log tail. */
const MANUAL_THRESHOLD = 600

// Not as in part6: a snapshot also includes the configuration.
test('a snapshot covers exactly the applied entries', () => {
  const { server, clock, storage } = followerWithThreeEntries(MANUAL_THRESHOLD)
  server.takeSnapshot()
  clock.advance(SNAPSHOT_MS)
  expect(server.report()).toMatchObject({ snapshotIndex: 2, firstLogIndex: 3 })
  const { server: restarted, state } = startServer(storage)
  expect(restarted.snapshots.last).toMatchObject({ index: 2, term: 1 })
  expect(state()).toBe('1 of 1\n2 of 1\n')
  expect(restarted.log).toMatchObject(entriesAfter(2, 1))
})

test('entries applied while a snapshot is written stay in the log', () => {
  const { server, clock, storage } = followerWithThreeEntries(MANUAL_THRESHOLD)
  server.takeSnapshot()
  server.appendEntries({ ...appendArgs(1, 3, 1, 1), leaderCommit: 3 })
  clock.advance(SNAPSHOT_MS)
  expect(server.report()).toMatchObject({ snapshotIndex: 2, lastApplied: 3 })
  expect(server.log).toMatchObject(entriesAfter(2, 1, 1))
  const { server: restarted, state } = startServer(storage)
  expect(state()).toBe('1 of 1\n2 of 1\n')
  expect(restarted.log).toMatchObject(entriesAfter(2, 1, 1))
})

test('the log is not compacted until the snapshot is complete', () => {
  const { server, storage } = followerWithThreeEntries(MANUAL_THRESHOLD)
  server.takeSnapshot()
  expect(server.report()).toMatchObject({ snapshotIndex: 0, firstLogIndex: 1 })
  const { server: restarted } = startServer(storage)
  expect(restarted.report()).toMatchObject({ snapshotIndex: 0, lastLogIndex: 3 })
})

test('takeSnapshot does nothing if one is in progress or nothing new was applied', () => {
  const { server, clock } = followerWithThreeEntries(MANUAL_THRESHOLD)
  server.takeSnapshot()
  server.appendEntries({ ...appendArgs(1, 3, 1), leaderCommit: 3 })
  server.takeSnapshot()
  clock.advance(SNAPSHOT_MS)
  expect(server.report().snapshotIndex).toBe(2)
  server.takeSnapshot()
  clock.advance(SNAPSHOT_MS)
  server.takeSnapshot()
  expect(server.snapshots.isTaking).toBe(false)
  expect(server.report().snapshotIndex).toBe(3)
})

test('a stopped server neither starts nor finishes a snapshot', () => {
  const { server, clock, storage } = followerWithThreeEntries(MANUAL_THRESHOLD)
  server.takeSnapshot()
  server.stop()
  clock.advance(SNAPSHOT_MS)
  server.takeSnapshot()
  clock.advance(SNAPSHOT_MS)
  expect(server.snapshots.isTaking).toBe(false)
  expect(startServer(storage).server.report().snapshotIndex).toBe(0)
})

test('a snapshot starts exactly when the applied entries reach the threshold', () => {
  const entryLength = 150 + '1 of 1'.length
  const entryCount = 4
  const { server } = startServer(new MemoryStorage(), entryCount * entryLength)
  const args = appendArgs(1, 0, 0, ...Array(entryCount).fill(1))
  server.appendEntries({ ...args, leaderCommit: entryCount - 1 })
  expect(server.snapshots.isTaking).toBe(false)
  server.appendEntries({ ...args, leaderCommit: entryCount })
  expect(server.snapshots.isTaking).toBe(true)
})

test('a local snapshot does not replace a newer one installed meanwhile', () => {
  const { server, clock, storage, state } = followerWithThreeEntries(MANUAL_THRESHOLD)
  server.takeSnapshot()
  server.installSnapshot(singleChunk(1, { index: 9, term: 1 }))
  clock.advance(SNAPSHOT_MS)
  expect(server.report()).toMatchObject({
    snapshotIndex: 9,
    commitIndex: 9,
    firstLogIndex: 10,
  })
  expect(state()).toBe('all\n')
  expect(startServer(storage).state()).toBe('all\n')
})

test('an incoming snapshot does not replace a newer local one', () => {
  const { server, clock, state } = followerWithThreeEntries(MANUAL_THRESHOLD)
  const last = { index: 2, term: 1 }
  server.installSnapshot(chunk(1, { index: 3, term: 1 }, 0, 'late\n', false))
  server.appendEntries({ ...appendArgs(1, 3, 1, 1), leaderCommit: 4 })
  server.takeSnapshot()
  clock.advance(SNAPSHOT_MS)
  const reply = server.installSnapshot(
    chunk(1, { index: 3, term: 1 }, 5, 'too late\n', true),
  )
  expect(reply).toMatchObject({ installed: true })
  expect(server.installSnapshot(singleChunk(1, last))).toMatchObject({ installed: true })
  expect(server.report()).toMatchObject({ snapshotIndex: 4, commitIndex: 4 })
  expect(state()).toBe('1 of 1\n2 of 1\n3 of 1\n4 of 1\n')
})

test('compaction keeps a tail of the log for slightly lagging followers', () => {
  const { server, clock } = startServer(new MemoryStorage(), 8_000)
  const args = appendArgs(1, 0, 0, ...Array(40).fill(1))
  server.appendEntries({ ...args, leaderCommit: 30 })
  server.takeSnapshot()
  clock.advance(200)
  // The tail is a quarter of the applied entries: seven of thirty.
  expect(server.report()).toMatchObject({ snapshotIndex: 30, firstLogIndex: 24 })
  expect(server.log).toMatchObject(entriesAfter(23, ...Array(17).fill(1)))
  expect(server.base).toEqual({ index: 23, term: 1 })
})
