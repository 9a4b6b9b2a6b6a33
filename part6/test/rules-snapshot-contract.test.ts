/**
 * What any implementation of snapshots must do, including what cluster runs rarely show.
 * The exercise grades these tests, so unlike rules-snapshots.test.ts they assume nothing
 * about how a server times its elections or when it applies entries.
 */
import { referenceOnly } from 'tools/harness'
import { expect, test, vi } from 'vitest'
import { lengthOf } from '../src/snapshots.ts'
import { MemoryStorage, StorageError } from '../src/storage.ts'
import {
  ALMOST_TIMEOUT_MS,
  acknowledge,
  afterCrash,
  type Cluster,
  snapshotChunk as chunk,
  entriesAfter,
  entriesOf,
  HEARTBEAT_MS,
  heartbeat,
  playFollower,
  startLeader,
  startServer,
  timeOut,
} from './support/rules-setup.ts'

/** Long enough to write a snapshot of a few chunks. */
const SNAPSHOT_MS = 20

/** A follower in term 2 with entries of term 1, of which it has applied some. */
function startFollower(entries = entriesOf(1, 1, 1, 1), leaderCommit = 2) {
  const restored: string[] = []
  const follower = startServer(3, new MemoryStorage(), {
    minSnapshotLength: Number.POSITIVE_INFINITY,
    stateMachine: {
      snapshot: () => ['a\n', 'b\n', 'c\n'].values(),
      restore: () => ({ add: (data) => restored.push(data), end() {} }),
    },
  })
  follower.server.appendEntries({ ...heartbeat(2, 1), entries, leaderCommit })
  follower.clock.advance(0)
  return { ...follower, restored }
}

function finishSnapshot({ server, clock }: Cluster): void {
  server.takeSnapshot()
  clock.advance(SNAPSHOT_MS)
}

/** Elects a server whose log is compacted, and plays followers with empty logs. */
function leadEmptyFollowers(cluster: Cluster): void {
  const { server, clock, votes } = cluster
  server.installSnapshot(chunk(9))
  timeOut(server, clock)
  votes[0]?.reply({ term: 3, voteGranted: true })
  playFollower(cluster, [])
}

// Taking a snapshot.

test('a snapshot is written one chunk at a time', () => {
  const { server, storage } = startFollower()
  const { mock } = vi.spyOn(storage, 'beginSnapshot')
  server.takeSnapshot()
  expect(server.snapshots.takeMore()).toBe(false)
  expect(mock.results[0]?.value.length).toBe('a\n'.length)
})

test('the new log has the entries that follow the snapshot', () => {
  const follower = startFollower()
  finishSnapshot(follower)
  expect(afterCrash(follower.storage).log).toMatchObject(entriesAfter(2, 1, 1))
})

test.each<[string, (follower: Cluster) => void]>([
  ['is already taking one', ({ server }) => server.takeSnapshot()],
  ['has applied nothing new', finishSnapshot],
  ['has stopped', ({ server }) => server.stop()],
])('a server starts no snapshot if it %s', (_, prepare) => {
  const follower = startFollower()
  prepare(follower)
  const beginSnapshot = vi.spyOn(follower.storage, 'beginSnapshot')
  follower.server.takeSnapshot()
  expect(beginSnapshot).not.toHaveBeenCalled()
})

test('a leader syncs the last entry of a snapshot before it starts a new log', () => {
  const { server, clock, appends, storage, last } = startLeader(3)
  server.submit('x')
  // Both followers answer before the leader's own sync, if its design allows that.
  const deadline = clock.now() + 2 * HEARTBEAT_MS
  while (server.report().lastApplied === last && clock.step(deadline)) {
    for (const peer of [1, 2]) acknowledge(appends, peer)
  }
  expect(server.report().lastApplied).toBe(last + 1)
  server.takeSnapshot()
  expect(server.log).toMatchObject(afterCrash(storage).log)
})

test('a superseded snapshot is discarded, and its callers get the installed one', () => {
  const { server, clock, storage } = startFollower()
  const { mock } = vi.spyOn(storage, 'beginSnapshot')
  server.takeSnapshot()
  const discard = vi.spyOn(mock.results[0]?.value, 'discard')
  const onTaken = vi.fn()
  server.snapshots.whenTaken(onTaken)
  server.snapshots.whenTaken(onTaken)
  server.installSnapshot(chunk(9))
  clock.advance(SNAPSHOT_MS)
  expect(discard).toHaveBeenCalled()
  expect(onTaken.mock.calls).toEqual([[9], [9]])
})

test.each([
  ['a quarter of the applied entries', 10],
  ['eight million characters', 500_000],
])('compaction keeps a tail of at most %s', (_, commandLength) => {
  const command = 'x'.repeat(commandLength)
  const follower = startFollower(Array(102).fill({ term: 1, command }), 102)
  finishSnapshot(follower)
  const maxEntries = Math.min(102 / 4, 8_000_000 / lengthOf(command))
  expect(follower.server.log.length).toBeLessThanOrEqual(maxEntries)
  referenceOnly(() => expect(follower.server.log).toHaveLength(Math.floor(maxEntries)))
})

test('the tail never starts before the log does', () => {
  const follower = startFollower(entriesOf(...Array(20).fill(1)), 20)
  finishSnapshot(follower)
  expect(follower.server.snapshots.tailOf(19, entriesAfter(19, 1))).toBeGreaterThan(19)
})

// Receiving a snapshot.

test('only the chunk at the current offset is stored, counting as the file does', () => {
  const { server, storage, restored } = startFollower()
  // A file on disk counts bytes.
  const file = {
    length: 0,
    write(data: string) {
      file.length += Buffer.byteLength(data)
    },
    end() {},
    discard() {},
  }
  vi.spyOn(storage, 'beginSnapshot').mockReturnValue(file)
  const received = [0, 0, 6, 3].map(
    (offset) =>
      server.installSnapshot(chunk(9, { offset, data: 'é\n', done: false }))?.received,
  )
  expect(received).toEqual([3, 3, 3, 6])
  expect(restored).toEqual(['é\n', 'é\n'])
})

test('an empty chunk is a probe, unless it is the last one', () => {
  const { server } = startFollower()
  const probe = chunk(9, { data: '', done: false })
  expect(server.installSnapshot(probe)).toMatchObject({ installed: false, received: 0 })
  expect(server.installSnapshot({ ...probe, done: true })?.installed).toBe(true)
})

test('chunks update the term and the leader, and keep a follower from timing out', () => {
  const { server, clock } = startFollower()
  for (const offset of [0, 2, 4, 6]) {
    server.installSnapshot(chunk(9, { term: 3, leaderId: 2, offset, done: false }))
    clock.advance(ALMOST_TIMEOUT_MS)
    expect(server.report()).toMatchObject({ role: 'Follower', term: 3, leaderId: 2 })
  }
  timeOut(server, clock)
  server.installSnapshot(chunk(9, { term: 4 }))
  expect(server.report()).toMatchObject({ role: 'Follower', term: 4, leaderId: 1 })
})

test('nothing is installed from a stale leader, or on a stopped server', () => {
  const { server } = startFollower()
  const reply = server.installSnapshot(chunk(9, { term: 1, leaderId: 2 }))
  expect(reply).toMatchObject({ term: 2, installed: false })
  expect(server.report().leaderId).toBe(1)
  server.stop()
  expect(server.installSnapshot(chunk(9))).toBeNull()
  expect(server.report().snapshotIndex).toBe(0)
})

test('a follower replies installed only if it has everything in the snapshot', () => {
  for (const [request, args] of Object.entries({
    'a chunk that is not the last': chunk(9, { offset: 2, done: false }),
    'a last chunk that leaves a gap': chunk(9, { offset: 4 }),
    'only the last chunk of an older snapshot': chunk(8, { offset: 2 }),
    'only the last chunk of a newer snapshot': chunk(10, { offset: 2 }),
    'only the last chunk from a new leader': chunk(9, {
      term: 3,
      leaderId: 2,
      offset: 2,
    }),
    'part of a snapshot that conflicts with the log': chunk(3, {
      lastIncludedTerm: 2,
      done: false,
    }),
  })) {
    const { server } = startFollower()
    server.installSnapshot(chunk(9, { done: false }))
    expect(server.installSnapshot(args)?.installed, `after ${request}`).toBe(false)
    expect(server.commitIndex, `after ${request}`).toBe(2)
  }
})

test('a new term releases a partly received snapshot', () => {
  const { server } = startFollower()
  server.installSnapshot(chunk(9, { done: false }))
  expect(server.snapshots.isArriving).toBe(true)
  server.appendEntries(heartbeat(3, 2))
  expect(server.snapshots.isArriving).toBe(false)
})

test('a deposed leader releases the snapshot that it was sending', () => {
  const cluster = startFollower()
  const { server } = cluster
  leadEmptyFollowers(cluster)
  expect(server.snapshots.isSending).toBe(true)
  server.appendEntries(heartbeat(4, 2))
  expect(server.snapshots.isSending).toBe(false)
})

test('a snapshot of committed entries is acknowledged but not installed', () => {
  const { server } = startFollower()
  for (const index of [1, 2]) {
    expect(server.installSnapshot(chunk(index))?.installed).toBe(true)
    expect(server.report()).toMatchObject({ snapshotIndex: 0, commitIndex: 2 })
  }
})

test('a snapshot of uncommitted entries takes effect, however long the log is', () => {
  for (const [index, lastIncludedTerm] of [
    [9, 2],
    [5, 2],
    [4, 2],
    [4, 1],
    [3, 2],
    [3, 1],
  ] as const) {
    const { server, clock } = startFollower()
    const reply = server.installSnapshot(chunk(index, { lastIncludedTerm }))
    clock.advance(SNAPSHOT_MS)
    const { snapshotIndex, commitIndex, lastApplied } = server.report()
    // A follower whose log has that entry may commit it instead.
    const isSkipped = snapshotIndex < index && commitIndex < index
    const place = index > 4 ? 'beyond' : 'within'
    expect(isSkipped, `whether a snapshot ending ${place} the log is skipped`).toBe(
      false,
    )
    expect(commitIndex, 'commitIndex after an install').toBe(index)
    expect(lastApplied, 'lastApplied after an install').toBe(index)
    expect(reply?.installed, 'installed, in the reply').toBe(true)
  }
})

test.each([
  ['keeps the rest of a matching log', 1, 4],
  ['discards a conflicting log', 2, 3],
])('installing a snapshot %s (Figure 13)', (_, lastIncludedTerm, lastLogIndex) => {
  const { server, storage } = startFollower()
  server.installSnapshot(chunk(3, { lastIncludedTerm }))
  expect(server.report()).toMatchObject({ commitIndex: 3, lastLogIndex })
  const { base, log } = afterCrash(storage)
  expect(base.index + log.length).toBe(lastLogIndex)
})

test('installing a snapshot keeps the rest of a log that was compacted', () => {
  const follower = startFollower(entriesOf(1, 1, 1, 1, 1, 1))
  const { server, storage } = follower
  finishSnapshot(follower)
  expect(server.base.index, 'the last compacted entry').toBe(2)
  server.installSnapshot(chunk(4, { lastIncludedTerm: 1 }))
  expect(server.report()).toMatchObject({ commitIndex: 4, lastLogIndex: 6 })
  expect(server.log.slice(-2)).toMatchObject(entriesAfter(4, 1, 1))
  expect(afterCrash(storage).log.slice(-2)).toMatchObject(entriesAfter(4, 1, 1))
})

test('installing a snapshot over a longer log loses no later entry in a restart', () => {
  const { server, storage } = startFollower(entriesOf(1, 1, 1, 1, 1, 1))
  server.installSnapshot(chunk(3, { lastIncludedTerm: 2 }))
  const entries = entriesAfter(3, 2)
  const args = { ...heartbeat(2, 1), prevLogIndex: 3, prevLogTerm: 2, entries }
  expect(server.appendEntries(args)?.success).toBe(true)
  expect(afterCrash(storage).log, 'the acknowledged entries on disk').toMatchObject(
    entries,
  )
})

test.each<
  [string, 'startLog' | 'beginSnapshot' | 'openSnapshot', (cluster: Cluster) => void]
>([
  ['starting a log for', 'startLog', finishSnapshot],
  ['taking', 'beginSnapshot', finishSnapshot],
  ['receiving', 'beginSnapshot', ({ server }) => server.installSnapshot(chunk(9))],
  ['installing', 'startLog', ({ server }) => server.installSnapshot(chunk(9))],
  ['sending', 'openSnapshot', leadEmptyFollowers],
])('a storage failure while %s a snapshot stops the server', (_, method, act) => {
  const cluster = startFollower()
  vi.spyOn(cluster.storage, method).mockImplementation(failDisk)
  expect(() => act(cluster)).toThrow(StorageError)
  expect(cluster.server.report().role).toBe('Dead')
})

test('a storage failure at the end of a received snapshot leaves the old log', () => {
  const { server, storage } = startFollower()
  const { mock } = vi.spyOn(storage, 'beginSnapshot')
  server.installSnapshot(chunk(9, { done: false }))
  vi.spyOn(mock.results[0]?.value, 'end').mockImplementation(failDisk)
  expect(() => server.installSnapshot(chunk(9, { offset: 2 }))).toThrow(StorageError)
  expect(server.report().role).toBe('Dead')
  expect(afterCrash(storage).log).toMatchObject(entriesOf(1, 1, 1, 1))
})

function failDisk(): never {
  throw new StorageError('the disk has failed')
}
