/** Single-server tests for membership changes (thesis chapter 4). */
import { expect, test } from 'vitest'
import type { Change } from '../src/changes.ts'
import type { InstallSnapshotArgs, Outcome } from '../src/messages.ts'
import { MemoryStorage } from '../src/storage.ts'
import {
  afterCrash,
  configurationOf,
  DONE,
  entry,
  finalRejection,
  followerWith,
  HEARTBEAT_MS,
  heartbeat,
  leaderOf,
  MAX_TIMEOUT_MS,
  member,
  notDone,
  oneServerOf,
  requestChange,
  TIMEOUT_MS,
  takeRequestsTo,
} from './support/membership-setup.ts'
import { noOpStateMachine } from './support/single-server.ts'

// When a configuration takes effect (§4.1).

test('a configuration applies to elections as soon as it is in the log (4.1)', () => {
  const {
    server,
    clock,
    grantVotes: elect,
    preVotes,
    membersNow,
  } = followerWith(entry(1, configurationOf([0, 1, 2, 3])))
  expect(membersNow()).toEqual([0, 1, 2, 3])
  expect(server.commitIndex).toBe(1)
  clock.advance(TIMEOUT_MS)
  expect(preVotes.map(({ to }) => to)).toEqual([1, 2, 3])
  // Two of four is not a majority.
  elect(3)
  expect(server.report().role).toBe('Follower')
  elect(2)
  expect(server.report().role).toBe('Candidate')
  elect(3)
  expect(server.report().role).toBe('Leader')
})

test('a configuration applies to commits as soon as it is in the log (4.1)', () => {
  const leader = leaderOf([0, 1])
  const { server, clock, replyFrom: answer, membersNow } = leader
  requestChange(leader, { add: member(2) })
  leader.advance(HEARTBEAT_MS, 2)
  expect(membersNow()).toEqual([0, 1, 2])
  server.submit('x')
  clock.advance(0)
  answer(2)
  expect(server.commitIndex).toBe(3)
})

test('an overwritten configuration is rolled back (4.1)', () => {
  const { server, clock, preVotes, membersNow } = followerWith(
    entry(1, configurationOf([0, 1, 2, 3])),
  )
  const appendArgs = { ...heartbeat(2, 2), prevLogIndex: 1, prevLogTerm: 1 }
  server.appendEntries({ ...appendArgs, entries: [entry(2)] })
  expect(membersNow()).toEqual([0, 1, 2])
  clock.advance(TIMEOUT_MS)
  expect(preVotes.map(({ to }) => to)).toEqual([1, 2])
})

test('a configuration stays when only later entries are overwritten (4.1)', () => {
  const configEntry = entry(1, configurationOf([0, 1, 2, 3]))
  const { server, membersNow } = followerWith(configEntry, entry(1))
  const appendArgs = { ...heartbeat(2, 2), prevLogIndex: 1, prevLogTerm: 1 }
  server.appendEntries({ ...appendArgs, entries: [configEntry, entry(2)] })
  expect(membersNow()).toEqual([0, 1, 2, 3])
})

test('a configuration survives a restart, committed or not (4.1)', () => {
  const { storage } = followerWith(entry(1, configurationOf([0, 1, 2, 3])))
  const restarted = oneServerOf([], { storage: afterCrash(storage) })
  expect(restarted.membersNow()).toEqual([0, 1, 2, 3])
  // So does the previous one, which applies again after a rollback.
  const appendArgs = { ...heartbeat(2, 2), prevLogIndex: 1, prevLogTerm: 1 }
  restarted.server.appendEntries({ ...appendArgs, entries: [entry(2)] })
  expect(restarted.membersNow()).toEqual([0, 1, 2])
})

test('a configuration in the log overrides the initial members', () => {
  const { storage } = followerWith()
  const restarted = oneServerOf([0, 7, 8], { storage: afterCrash(storage) })
  expect(restarted.membersNow()).toEqual([0, 1, 2])
})

test('a snapshot has the configuration as of its last entry (4.4)', () => {
  const uncommitted = entry(1, configurationOf([0, 1, 2, 3]))
  const { server, clock, storage } = followerWith(entry(1), uncommitted)
  const commitArgs = {
    ...heartbeat(1, 1),
    prevLogIndex: 3,
    prevLogTerm: 1,
    leaderCommit: 2,
  }
  server.appendEntries(commitArgs)
  clock.advance(0)
  server.takeSnapshot()
  clock.advance(HEARTBEAT_MS)
  const placed = { index: 1, configuration: configurationOf([0, 1, 2]) }
  expect(server.snapshots.last).toEqual({ index: 2, term: 1, placed })

  // The later configuration in the log still applies until it is overwritten.
  const restarted = oneServerOf([], { storage: afterCrash(storage) })
  expect(restarted.membersNow()).toEqual([0, 1, 2, 3])
  const appendArgs = { ...heartbeat(2, 2), prevLogIndex: 2, prevLogTerm: 1 }
  restarted.server.appendEntries({ ...appendArgs, entries: [entry(2)] })
  expect(restarted.membersNow()).toEqual([0, 1, 2])
})

const snapshotAt = (index: number, ids: number[], term = 1): InstallSnapshotArgs => ({
  term,
  leaderId: 1,
  lastIncludedIndex: index,
  lastIncludedTerm: term,
  placed: { index: index - 1, configuration: configurationOf(ids) },
  offset: 0,
  data: '',
  done: true,
})

test('a configuration does not survive a snapshot that replaces its log (4.4)', () => {
  const { server, storage, membersNow } = followerWith(
    entry(1),
    entry(1, configurationOf([0, 1, 2, 3])),
  )
  server.installSnapshot(snapshotAt(3, [0, 1], 2))
  expect(membersNow()).toEqual([0, 1])
  expect(server.configurations.latest.index).toBe(2)
  const restarted = oneServerOf([0, 1, 2], { storage: afterCrash(storage) })
  expect(restarted.membersNow()).toEqual([0, 1])
})

test('a configuration survives a snapshot that ends before it (4.4)', () => {
  const { server, membersNow } = followerWith(
    entry(1),
    entry(1, configurationOf([0, 1, 2, 3])),
  )
  server.installSnapshot({ ...snapshotAt(2, [0, 1, 2]) })
  expect(membersNow()).toEqual([0, 1, 2, 3])
})

test('only the first entry of the first leader carries the initial configuration', () => {
  const first = leaderOf([0, 1, 2])
  expect(first.server.log).toEqual([entry(1, configurationOf([0, 1, 2]))])
  const next = followerWith()
  next.clock.advance(TIMEOUT_MS)
  next.replyFrom(1, 2)
  expect(next.server.log).toEqual([entry(1, configurationOf([0, 1, 2])), entry(2)])
})

// Which servers may start an election.

test('a server that was never a member starts no election', () => {
  const { server, clock, sentTo } = oneServerOf([])
  const entries = [entry(1, configurationOf([1, 2, 3])), entry(1)]
  server.appendEntries({ ...heartbeat(1, 1), entries, leaderCommit: 1 })
  clock.advance(10 * TIMEOUT_MS)
  expect(sentTo()).toEqual([])
  // Once its log makes it a member it may have to, since the leader could crash.
  const appendArgs = {
    ...heartbeat(1, 1),
    prevLogIndex: 2,
    prevLogTerm: 1,
    leaderCommit: 1,
  }
  const configEntries = [entry(1, configurationOf([0, 1, 2, 3]))]
  server.appendEntries({ ...appendArgs, entries: configEntries })
  clock.advance(TIMEOUT_MS)
  expect(sentTo()).toEqual([1, 2, 3])
})

test('a server can start an election until it knows its removal committed (4.2.2)', () => {
  const {
    server,
    clock,
    grantVotes: elect,
    replyFrom: answer,
    sentTo,
  } = followerWith(entry(1, configurationOf([1, 2], [0])))
  clock.advance(TIMEOUT_MS)
  // It isn't a member, so it needs the votes of both others.
  elect(1)
  expect(server.report().role).toBe('Follower')
  elect(2)
  expect(server.report().role).toBe('Candidate')
  elect(1)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 2 })
  // Its no-op entry commits the removal, and then it steps down.
  clock.advance(0)
  answer(1)
  expect(server.report()).toMatchObject({ role: 'Leader', commitIndex: 1 })
  answer(2)
  expect(server.report()).toMatchObject({ role: 'Follower', commitIndex: 3 })
  sentTo()
  clock.advance(10 * TIMEOUT_MS)
  expect(sentTo()).toEqual([])
})

test('a server that knows its removal committed starts no election (4.2.2)', () => {
  const { server, clock, sentTo } = followerWith(entry(1, configurationOf([1, 2], [0])))
  const commitArgs = {
    ...heartbeat(1, 1),
    prevLogIndex: 2,
    prevLogTerm: 1,
    leaderCommit: 2,
  }
  server.appendEntries(commitArgs)
  clock.advance(10 * TIMEOUT_MS)
  expect(sentTo()).toEqual([])
  expect(server.report()).toMatchObject({ role: 'Follower', term: 1 })
})

// Which changes are allowed, and when.

test('a change can start only after the previous one commits (4.1)', () => {
  const leader = leaderOf([0, 1, 2])
  const { clock, replyFrom: answer, membersNow } = leader
  const firstOutcomes = requestChange(leader, { add: member(3) })
  const busyRejection = notDone('another membership change is in progress')
  expect(requestChange(leader, { add: member(4) })).toEqual(busyRejection)
  expect(requestChange(leader, { remove: 1 })).toMatchObject([{ outcome: 'not done' }])
  leader.advance(HEARTBEAT_MS, 3)
  // The change is in effect but not yet committed.
  expect(membersNow()).toEqual([0, 1, 2, 3])
  expect(requestChange(leader, { add: member(4) })).toEqual(busyRejection)
  expect(requestChange(leader, { remove: 1 })).toEqual(busyRejection)
  expect(firstOutcomes).toEqual([])
  clock.advance(0)
  answer(1, 2, 3)
  expect(firstOutcomes).toEqual(DONE)
  expect(requestChange(leader, { remove: 1 })).toEqual([])
  expect(membersNow()).toEqual([0, 2, 3])
})

test('a leader rejects changes until it commits an entry in its term (2015)', () => {
  const next = followerWith(entry(1))
  const { clock, grantVotes: elect, advance: pass } = next
  clock.advance(TIMEOUT_MS)
  elect(2)
  // It can't know yet whether an earlier leader's change has committed.
  const tooEarly = notDone('the leader has just been elected')
  expect(requestChange(next, { remove: 1 })).toEqual(tooEarly)
  expect(requestChange(next, { add: member(3) })).toEqual(tooEarly)
  pass(HEARTBEAT_MS, 2)
  expect(requestChange(next, { remove: 1 })).toEqual([])
})

test('a leader rejects changes while an inherited one is uncommitted (4.1)', () => {
  const next = followerWith(entry(1, configurationOf([0, 1, 2, 3])))
  next.clock.advance(TIMEOUT_MS)
  next.grantVotes(1, 2, 3)
  expect(requestChange(next, { remove: 1 })).toEqual(
    notDone('the leader has just been elected'),
  )
  next.advance(HEARTBEAT_MS, 1, 2, 3)
  expect(next.server.commitIndex).toBe(3)
  expect(requestChange(next, { remove: 1 })).toEqual([])
})

test('an id is never used twice', () => {
  const leader = leaderOf([0, 1, 2])
  requestChange(leader, { remove: 2 })
  leader.advance(HEARTBEAT_MS, 1)
  const [{ outcome, reason } = {}] = requestChange(leader, { add: member(2) })
  expect(outcome).toBe('not done')
  expect(reason).toContain('server 2 was removed. IDs are never reused')
  expect(leader.membersNow()).toEqual([0, 1])
})

test('the last server cannot be removed', () => {
  const leader = leaderOf([0, 1])
  requestChange(leader, { remove: 1 })
  leader.advance(HEARTBEAT_MS, 1)
  expect(leader.membersNow()).toEqual([0])
  expect(requestChange(leader, { remove: 0 })).toEqual(
    finalRejection('the last server cannot be removed'),
  )
  expect(leader.server.report().role).toBe('Leader')
})

test('requesting a change that is already in effect succeeds as a no-op', () => {
  const leader = leaderOf([0, 1, 2])
  expect(requestChange(leader, { add: member(1) })).toEqual(DONE)
  expect(requestChange(leader, { add: member(0) })).toEqual(DONE)
  requestChange(leader, { remove: 2 })
  leader.advance(HEARTBEAT_MS, 1)
  const { lastLogIndex } = leader.server.report()
  expect(requestChange(leader, { remove: 2 })).toEqual(DONE)
  expect(leader.server.report().lastLogIndex).toBe(lastLogIndex)
})

test('duplicate requests for a pending change all get its outcome', () => {
  const leader = leaderOf([0, 1, 2])
  const outcomes = [1, 2, 3].map(() => requestChange(leader, { add: member(3) }))
  leader.advance(HEARTBEAT_MS, 3)
  outcomes.push(requestChange(leader, { add: member(3) }))
  leader.advance(HEARTBEAT_MS, 1, 2)
  expect(outcomes).toEqual(Array(4).fill(DONE))
  expect(leader.server.log.filter(({ configuration }) => configuration)).toHaveLength(2)
})

test('changing the address of a member needs no catch-up phase', () => {
  const leader = leaderOf([0, 1, 2])
  const movedMember = { id: 1, address: 'elsewhere' }
  const outcomes = requestChange(leader, { add: movedMember })
  expect(leader.server.configurations.members).toEqual([
    member(0),
    movedMember,
    member(2),
  ])
  leader.advance(HEARTBEAT_MS, 2)
  expect(outcomes).toEqual(DONE)
})

test('an invalid change is rejected with a reason', () => {
  const follower = followerWith()
  const noLeader = notDone('this server is not the leader')
  expect(requestChange(follower, { add: member(3) })).toEqual(noLeader)
  expect(requestChange(follower, { remove: 1 })).toEqual(noLeader)
  const leader = leaderOf([0, 1, 2])
  const unknownServer = finalRejection('there is no server 9 in the cluster')
  expect(requestChange(leader, { remove: 9 })).toEqual(unknownServer)
})

test('the outcome of a change is unknown if its leader is deposed', () => {
  const leader = leaderOf([0, 1, 2])
  const outcomes = requestChange(leader, { remove: 2 })
  leader.server.appendEntries(heartbeat(2, 1))
  const reason = 'this server is not the leader'
  expect(outcomes).toEqual([{ outcome: 'unknown', reason }])
})

// Learners (§4.2.1).

test('a learner becomes a member once it has caught up (4.2.1)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, appends, replyFrom: answer, membersNow, sentTo } = leader
  const outcomes = requestChange(leader, { add: member(3) })
  expect(membersNow()).toEqual([0, 1, 2])
  sentTo()
  clock.advance(HEARTBEAT_MS)
  // Its log is empty.
  const [first] = takeRequestsTo(appends, [3])
  const rejection = { success: false, conflictTerm: 0, conflictIndex: 1 }
  first?.reply({ term: 1, ...rejection })
  expect(appends.find(({ to }) => to === 3)?.args.entries).toEqual(server.log)
  // Accepting a heartbeat that overtook the entries is not catching up.
  clock.advance(HEARTBEAT_MS)
  const overtaking = appends.findLast(({ to }) => to === 3)
  expect(overtaking?.args).toMatchObject({ prevLogIndex: 0, entries: [] })
  overtaking?.reply({ term: 1, success: true })
  expect(membersNow()).toEqual([0, 1, 2])
  answer(3)
  expect(membersNow()).toEqual([0, 1, 2, 3])
  expect(server.log).toEqual([
    entry(1, configurationOf([0, 1, 2])),
    entry(1, configurationOf([0, 1, 2, 3])),
  ])
  clock.advance(0)
  answer(1, 3)
  expect(outcomes).toEqual(DONE)
})

test('a learner does not count toward commits, reads or CheckQuorum (4.2.1)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, appends } = leader
  requestChange(leader, { add: member(3) })
  clock.advance(0)
  server.submit('x')
  // It replies too late to finish a round in time, so it stays a learner.
  clock.advance(MAX_TIMEOUT_MS - HEARTBEAT_MS)
  expect(server.report().role).toBe('Leader')
  const reads: number[] = []
  server.readIndex((index) => reads.push(index))
  const rejection = { success: false, conflictTerm: 0, conflictIndex: 1 }
  for (const { reply } of takeRequestsTo(appends, [3])) reply({ term: 1, ...rejection })
  clock.advance(HEARTBEAT_MS)
  for (const { reply } of takeRequestsTo(appends, [3])) reply({ term: 1, success: true })
  expect(server.matchIndex.get(3)).toBe(2)
  expect(reads).toEqual([])
  expect(server.report()).toMatchObject({ role: 'Leader', commitIndex: 1 })
  clock.advance(HEARTBEAT_MS)
  expect(server.report()).toMatchObject({ role: 'Follower', commitIndex: 1 })
})

/** A leader that is adding server 3, and has sent the first entry to its empty log. */
function leaderWithLearner() {
  const leader = leaderOf([0, 1, 2])
  const { server, appends, advance: pass } = leader
  const outcomes = requestChange(leader, { add: member(3) })
  pass(HEARTBEAT_MS, 1, 2)
  const rejection = { success: false, conflictTerm: 0, conflictIndex: 1 }
  takeRequestsTo(appends, [3])[0]?.reply({ term: 1, ...rejection })
  /** The learner takes `ms` to store its batch, while the log keeps growing. */
  const runRound = (ms: number) => {
    server.submit('x')
    pass(ms, 1, 2)
    const withEntries = takeRequestsTo(appends, [3]).filter(
      ({ args }) => args.entries.length > 0,
    )
    expect(withEntries).toHaveLength(1)
    withEntries[0]?.reply({ term: 1, success: true })
  }
  return { ...leader, outcomes, runRound }
}

test('a catch-up round that takes an election timeout is followed by another (4.2.1)', () => {
  const { runRound, advance: pass, membersNow, outcomes } = leaderWithLearner()
  runRound(MAX_TIMEOUT_MS)
  runRound(MAX_TIMEOUT_MS)
  expect(membersNow()).toEqual([0, 1, 2])
  runRound(MAX_TIMEOUT_MS - HEARTBEAT_MS)
  expect(membersNow()).toEqual([0, 1, 2, 3])
  pass(HEARTBEAT_MS, 1, 2, 3)
  expect(outcomes).toEqual(DONE)
})

test('a catch-up round covers only the entries that existed at its start (4.2.1)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, appends } = leader
  requestChange(leader, { add: member(3) })
  clock.advance(HEARTBEAT_MS)
  const [first] = takeRequestsTo(appends, [3])
  server.submit('x')
  server.submit('y')
  clock.advance(0)
  leader.replyFrom(1, 2)
  // The learner is now two entries behind.
  first?.reply({ term: 1, success: true })
  expect(leader.membersNow()).toEqual([0, 1, 2, 3])
})

test('a leader gives up on a learner that is too slow in every round (4.2.1)', () => {
  const { runRound, advance: pass, membersNow, outcomes } = leaderWithLearner()
  for (let round = 0; round < 10; round += 1) {
    expect(outcomes).toEqual([])
    runRound(MAX_TIMEOUT_MS)
    expect(membersNow()).toEqual([0, 1, 2])
  }
  pass(HEARTBEAT_MS, 1, 2)
  const reason = 'server 3 is not catching up: none of 10 rounds finished within 300 ms'
  expect(outcomes).toEqual(notDone(reason))
})

test('a leader gives up on a stalled learner and stops sending to it (4.2.1)', () => {
  const leader = leaderOf([0, 1, 2])
  const { advance: pass, sentTo } = leader
  const outcomes = requestChange(leader, { add: member(3) })
  pass(10 * MAX_TIMEOUT_MS - HEARTBEAT_MS, 1, 2)
  expect(outcomes).toEqual([])
  expect(sentTo()).toEqual([3])
  pass(HEARTBEAT_MS, 1, 2)
  expect(outcomes).toEqual(notDone('server 3 has made no progress for 3000 ms'))
  sentTo()
  pass(HEARTBEAT_MS, 1, 2)
  expect(sentTo()).toEqual([])
  // The change can be retried.
  expect(requestChange(leader, { add: member(3) })).toEqual([])
  pass(HEARTBEAT_MS, 1, 2, 3)
  expect(leader.membersNow()).toEqual([0, 1, 2, 3])
})

test('replies to heartbeats alone do not count as learner progress (4.2.1)', () => {
  const { server, appends, advance: pass, outcomes, membersNow } = leaderWithLearner()
  for (let ms = HEARTBEAT_MS; ms < 10 * MAX_TIMEOUT_MS; ms += HEARTBEAT_MS) {
    expect(outcomes).toEqual([])
    pass(HEARTBEAT_MS, 1, 2)
    // Heartbeats get through, but every request with entries is lost.
    for (const { args, reply } of takeRequestsTo(appends, [3])) {
      if (args.prevLogIndex === 0 && args.entries.length === 0)
        reply({ term: 1, success: true })
    }
  }
  expect(outcomes).toEqual(notDone('server 3 has made no progress for 3000 ms'))
  expect(membersNow()).toEqual([0, 1, 2])
  expect(server.report().role).toBe('Leader')
})

test.each([
  [12_000, 'batch', 'answers heartbeats', Number.POSITIVE_INFINITY],
  [12_000, 'chunk', 'answers heartbeats', Number.POSITIVE_INFINITY],
  [7_000, 'batch', 'falls silent after 4 s', 4_000],
  [3_000, 'batch', 'falls silent at once', 0],
])('a learner gets %i ms for a long %s if it %s', (limitMs, kind, _, silentAt) => {
  const long = 'x'.repeat(500_000)
  const stateMachine = { ...noOpStateMachine, snapshot: () => [long].values() }
  const leader = leaderOf([0, 1, 2], { storage: new MemoryStorage(), stateMachine })
  const { server, appends, chunks, advance: pass } = leader
  for (let i = 0; i < (kind === 'chunk' ? 10 : 1); i += 1) server.submit(long)
  pass(HEARTBEAT_MS, 1, 2)
  if (kind === 'chunk') server.takeSnapshot()
  pass(4 * HEARTBEAT_MS, 1, 2)
  const outcomes = requestChange(leader, { add: member(3) })
  for (let ms = 0; ms < limitMs - HEARTBEAT_MS; ms += HEARTBEAT_MS) {
    pass(HEARTBEAT_MS, 1, 2)
    for (const { args, reply } of takeRequestsTo(appends, [3])) {
      if (ms === 0) reply({ term: 1, success: false, conflictTerm: 0, conflictIndex: 1 })
      // Only heartbeats get through.
      else if (ms < silentAt && args.prevLogIndex + args.entries.length === 0)
        reply({ term: 1, success: true })
    }
  }
  expect(chunks.length > 0).toBe(kind === 'chunk')
  expect(outcomes).toEqual([])
  pass(2 * HEARTBEAT_MS, 1, 2)
  expect(outcomes).toMatchObject([{ outcome: 'not done' }])
})

test('receiving snapshot chunks counts as learner progress (4.2.1)', () => {
  const storage = new MemoryStorage()
  const chunk = 'x'.repeat(1_000)
  const stateMachine = {
    ...noOpStateMachine,
    snapshot: () => Array(40).fill(chunk).values(),
  }
  const leader = leaderOf([0, 1, 2], { storage, stateMachine })
  const { server, clock, appends, chunks, advance: pass } = leader
  for (let i = 0; i < 10; i += 1) server.submit('x'.repeat(500_000))
  pass(HEARTBEAT_MS, 1, 2)
  server.takeSnapshot()
  pass(4 * HEARTBEAT_MS, 1, 2)
  expect(server.report().firstLogIndex).toBeGreaterThan(1)
  const outcomes = requestChange(leader, { add: member(3) })
  clock.advance(HEARTBEAT_MS)
  const [first] = takeRequestsTo(appends, [3])
  first?.reply({ term: 1, success: false, conflictTerm: 0, conflictIndex: 1 })
  // Slow but steady progress: the learner is neither dropped nor promoted.
  const ackChunk = (received: number) => {
    takeRequestsTo(chunks, [3])[0]?.reply({ term: 1, installed: false, received })
  }
  for (let i = 1; i <= 12; i += 1) {
    pass(8 * MAX_TIMEOUT_MS, 1, 2)
    ackChunk(i)
  }
  expect(outcomes).toEqual([])
  // From here on the chunks are lost, so the offset stops advancing.
  for (let i = 0; i < 10; i += 1) {
    expect(outcomes).toEqual([])
    pass(MAX_TIMEOUT_MS, 1, 2)
    ackChunk(12)
  }
  expect(outcomes).toEqual(notDone('server 3 has made no progress for 3000 ms'))
})

/** A leader that has sent its learner the first chunk of a snapshot. */
function leaderSendingSnapshot(...lines: string[]) {
  const stateMachine = { ...noOpStateMachine, snapshot: () => lines.values() }
  const leader = leaderOf([0, 1, 2], { storage: new MemoryStorage(), stateMachine })
  const { server, appends, chunks, advance: pass } = leader
  const compact = () => {
    for (let i = 0; i < 10; i += 1) server.submit('x'.repeat(500_000))
    pass(HEARTBEAT_MS, 1, 2)
    server.takeSnapshot()
    pass(4 * HEARTBEAT_MS, 1, 2)
  }
  compact()
  const outcomes = requestChange(leader, { add: member(3) })
  pass(HEARTBEAT_MS, 1, 2)
  const rejection = { success: false, conflictTerm: 0, conflictIndex: 1 }
  takeRequestsTo(appends, [3])[0]?.reply({ term: 1, ...rejection })
  /** The learner answers heartbeats, and stores the chunk in flight after `ms`. */
  const deliverChunk = (ms: number) => {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += HEARTBEAT_MS) {
      pass(HEARTBEAT_MS, 1, 2)
      for (const { reply } of takeRequestsTo(appends, [3]))
        reply({ term: 1, success: true })
    }
    const chunk = takeRequestsTo(chunks, [3]).find(({ args }) => args.data !== '')
    if (!chunk) throw new Error('no chunk is in flight')
    const { offset, data, done } = chunk.args
    chunk.reply({ term: 1, installed: done, received: offset + data.length })
    return done
  }
  return { ...leader, outcomes, compact, deliverChunk }
}

/** A chunk that gets 6 s, and a time that is within that but over the usual 3 s. */
const LONG_LINE = `${'x'.repeat(250_000)}\n`
const LONG_CHUNK_MS = 5_000

test.each([
  ['is added', [1, 2, 3], DONE],
  ['is dropped 3 s later if it falls silent', [1, 2], [{ outcome: 'not done' }]],
])('a learner that installs a slow last chunk %s', (_, peerIds, expected) => {
  const { deliverChunk, advance: pass, outcomes } = leaderSendingSnapshot(LONG_LINE)
  expect(deliverChunk(LONG_CHUNK_MS), 'installed').toBe(true)
  pass(HEARTBEAT_MS, 1, 2)
  expect(outcomes).toEqual([])
  pass(10 * MAX_TIMEOUT_MS, ...peerIds)
  expect(outcomes).toMatchObject(expected)
})

test('each chunk of a second snapshot counts as learner progress', () => {
  const leader = leaderSendingSnapshot(LONG_LINE, LONG_LINE)
  const { deliverChunk, outcomes } = leader
  leader.compact()
  for (const isLast of [false, true, false, true]) {
    expect(deliverChunk(LONG_CHUNK_MS)).toBe(isLast)
    expect(outcomes).toEqual([])
  }
  leader.advance(MAX_TIMEOUT_MS, 1, 2, 3)
  expect(outcomes).toEqual(DONE)
})

const FORCE = { force: true }
const BUSY = 'another membership change is in progress'
const CATCHING_UP = `${BUSY}: server 3 is catching up`

test.each<[string, Change, number[]]>([
  ['removal', { remove: 2 }, [0, 1, 3]],
  ['move', { add: { id: 2, address: 'elsewhere' } }, [0, 1, 2, 3]],
])('a forced %s cancels a catch-up, which can be retried', (_, change, members) => {
  const leader = leaderWithLearner()
  const { server, advance: pass, sentTo } = leader
  const retries: Outcome[][] = []
  server.changes.request({ add: member(3) }, () => {
    retries.push(requestChange(leader, { add: member(3) }))
  })
  const outcomes = requestChange(leader, change, FORCE)
  expect(leader.outcomes).toEqual(
    notDone('a forced change to server 2 canceled the catch-up of server 3; try again'),
  )
  expect(retries).toEqual([notDone(BUSY)])
  sentTo()
  pass(HEARTBEAT_MS, 1)
  expect(outcomes).toEqual(DONE)
  expect(sentTo()).not.toContain(3)

  const retry = requestChange(leader, { add: member(3) })
  pass(2 * HEARTBEAT_MS, 1, 2, 3)
  expect(retry).toEqual(DONE)
  expect(leader.membersNow()).toEqual(members)
})

test.each<[string, Change, boolean, object[]]>([
  [
    'an unforced removal',
    { remove: 2 },
    false,
    notDone(`${CATCHING_UP}; wait for it, or force this change to cancel that`),
  ],
  ['a forced change that is already in effect', { add: member(2) }, true, DONE],
  ['a forced removal of an unknown server', { remove: 9 }, true, notDone(CATCHING_UP)],
  ['a forced removal of the learner', { remove: 3 }, true, notDone(CATCHING_UP)],
  ['a forced addition of another server', { add: member(4) }, true, notDone(BUSY)],
  ['a forced retry of the addition', { add: member(3) }, true, []],
])('%s leaves a catch-up alone', (_, change, force, expected) => {
  const leader = leaderWithLearner()
  expect(requestChange(leader, change, { force })).toEqual(expected)
  leader.advance(2 * HEARTBEAT_MS, 1, 2, 3)
  expect(leader.outcomes).toEqual(DONE)
  expect(leader.membersNow()).toEqual([0, 1, 2, 3])
})

test('a change that waits for a learner is told first if it would leave no quorum', () => {
  const leader = leaderWithLearner()
  leader.advance(2 * MAX_TIMEOUT_MS, 1)
  const [outcome] = requestChange(leader, { remove: 1 })
  expect(outcome?.reason).toContain('would leave no responsive quorum')
  expect(leader.outcomes).toEqual([])
})

test('a deposed leader abandons its learner', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, sentTo } = leader
  const outcomes = requestChange(leader, { add: member(3) })
  server.appendEntries({ ...heartbeat(2, 1) })
  expect(outcomes).toEqual(notDone('this server is not the leader'))
  expect(leader.membersNow()).toEqual([0, 1, 2])
  sentTo()
  clock.advance(TIMEOUT_MS)
  expect(sentTo()).toEqual([1, 2])
})

test('a late reply from an abandoned learner does not promote it', () => {
  const leader = leaderOf([0, 1, 2])
  requestChange(leader, { add: member(3) })
  leader.advance(10 * MAX_TIMEOUT_MS, 1, 2)
  leader.replyFrom(3)
  expect(leader.membersNow()).toEqual([0, 1, 2])
})

test('an abandoned learner can be added again with an empty log (4.2.1)', () => {
  const leader = leaderWithLearner()
  const { server, appends, runRound, advance: pass } = leader
  runRound(MAX_TIMEOUT_MS)
  expect(server.matchIndex.get(3)).toBe(1)
  pass(10 * MAX_TIMEOUT_MS + HEARTBEAT_MS, 1, 2)
  expect(leader.outcomes).toHaveLength(1)

  const outcomes = requestChange(leader, { add: member(3) })
  takeRequestsTo(appends, [3])
  pass(HEARTBEAT_MS, 1, 2)
  const rejection = { success: false, conflictTerm: 0, conflictIndex: 1 }
  takeRequestsTo(appends, [3])[0]?.reply({ term: 1, ...rejection })
  const withEntries = appends.find(({ to }) => to === 3)
  expect(withEntries?.args).toMatchObject({ prevLogIndex: 0, entries: [{}, {}] })
  pass(HEARTBEAT_MS, 1, 2, 3)
  pass(HEARTBEAT_MS, 1, 2, 3)
  expect(outcomes).toEqual(DONE)
})

// Removing servers (§4.2.2).

test('a leader that removes itself does not count itself, then steps down (4.2.2)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, replyFrom: answer, appends, sentTo } = leader
  const outcomes = requestChange(leader, { remove: 0 })
  server.submit('x')
  clock.advance(0)
  expect(server.log).toHaveLength(3)
  answer(1)
  // Only one of the two remaining members has replied.
  expect(server.report()).toMatchObject({ role: 'Leader', commitIndex: 1 })
  const reads: number[] = []
  server.readIndex((index) => reads.push(index))
  clock.advance(HEARTBEAT_MS)
  answer(1)
  expect(reads).toEqual([])
  appends.findLast(({ to }) => to === 2)?.reply({ term: 1, success: true })
  expect(reads).toEqual([1])
  answer(2)
  expect(server.report()).toMatchObject({ role: 'Follower', commitIndex: 3 })
  expect(outcomes).toEqual(DONE)
  sentTo()
  clock.advance(10 * TIMEOUT_MS)
  expect(sentTo()).toEqual([])
})

test('a removed server stops counting toward the quorum immediately (4.1)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, replyFrom: answer } = leader
  requestChange(leader, { remove: 2 })
  clock.advance(0)
  answer(2)
  expect(server.matchIndex.get(2)).toBe(2)
  expect(server.commitIndex).toBe(1)
  answer(1)
  expect(server.commitIndex).toBe(2)
})

test('when two servers shrink to one, the survivor commits the change alone (4.1)', () => {
  const leader = leaderOf([0, 1])
  const outcomes = requestChange(leader, { remove: 1 })
  leader.clock.advance(0)
  expect(leader.server.commitIndex).toBe(2)
  expect(outcomes).toEqual(DONE)
})

test('a leader contacts a removed server until it acknowledges the commit (4.2.2)', () => {
  const leader = leaderOf([0, 1, 2])
  const { clock, replyFrom: answer, appends, sentTo } = leader
  requestChange(leader, { remove: 2 })
  clock.advance(0)
  // It has the entry, but doesn't know yet that it is committed.
  answer(2)
  answer(1)
  clock.advance(HEARTBEAT_MS)
  const [commitNotice] = takeRequestsTo(appends, [2])
  expect(commitNotice?.args.leaderCommit).toBe(2)
  clock.advance(HEARTBEAT_MS)
  answer(1)
  expect(sentTo()).toEqual([2])
  commitNotice?.reply({ term: 1, success: true })
  clock.advance(HEARTBEAT_MS)
  expect(sentTo()).toEqual([1])
})

test('a removed server that lacks the entry is not considered informed (4.2.2)', () => {
  const leader = leaderOf([0, 1, 2])
  const { clock, replyFrom: answer, appends, sentTo } = leader
  requestChange(leader, { remove: 2 })
  clock.advance(0)
  answer(1)
  // The entry is lost, and it acknowledges only a heartbeat from before it.
  clock.advance(HEARTBEAT_MS)
  const emptyAppend = takeRequestsTo(appends, [2]).find(
    ({ args }) => args.entries.length === 0,
  )
  expect(emptyAppend?.args).toMatchObject({ prevLogIndex: 1, leaderCommit: 2 })
  emptyAppend?.reply({ term: 1, success: true })
  sentTo()
  clock.advance(HEARTBEAT_MS)
  expect(sentTo()).toEqual([1, 2])
})

test('a reply to an older heartbeat does not mark a removed server informed (4.2.2)', () => {
  const leader = leaderOf([0, 1, 2])
  const { clock, replyFrom: answer, appends, sentTo } = leader
  requestChange(leader, { remove: 2 })
  clock.advance(0)
  answer(1)
  clock.advance(HEARTBEAT_MS)
  const [withEntries, emptyAppend] = takeRequestsTo(appends, [2])
  expect(withEntries?.args).toMatchObject({ entries: [{}], leaderCommit: 1 })
  expect(emptyAppend?.args).toMatchObject({ prevLogIndex: 1, leaderCommit: 2 })
  for (const each of [withEntries, emptyAppend]) each?.reply({ term: 1, success: true })
  sentTo()
  clock.advance(HEARTBEAT_MS)
  expect(sentTo()).toEqual([1, 2])
})

test('a leader contacts a silent removed server for a bounded time (4.2.2)', () => {
  const leader = leaderOf([0, 1, 2])
  const { advance: pass, sentTo } = leader
  requestChange(leader, { remove: 2 })
  pass(10 * MAX_TIMEOUT_MS - HEARTBEAT_MS, 1)
  expect(sentTo()).toEqual([2])
  pass(HEARTBEAT_MS, 1)
  expect(sentTo()).toEqual([])
})

test('a leader keeps contacting removed servers during later changes', () => {
  const leader = leaderOf([0, 1, 2, 3, 4])
  const { advance: pass, sentTo } = leader
  requestChange(leader, { remove: 4 })
  pass(HEARTBEAT_MS, 1, 2, 3)
  requestChange(leader, { remove: 3 })
  pass(HEARTBEAT_MS, 1, 2)
  sentTo()
  pass(HEARTBEAT_MS, 1, 2)
  expect(sentTo()).toEqual([3, 4])
  expect(requestChange(leader, { add: { id: 1, address: 'elsewhere' } })).toEqual([])
  pass(HEARTBEAT_MS, 1, 2)
  sentTo()
  pass(HEARTBEAT_MS, 1, 2)
  expect(sentTo()).toEqual([3, 4])
})

test('a change is done only when its own entry commits', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, appends, replyFrom: answer } = leader
  server.submit('x')
  clock.advance(0)
  const [withEntries] = takeRequestsTo(appends, [1])
  const outcomes = requestChange(leader, { remove: 2 })
  clock.advance(0)
  withEntries?.reply({ term: 1, success: true })
  expect(server.commitIndex).toBe(2)
  expect(outcomes).toEqual([])
  answer(1)
  expect(server.commitIndex).toBe(3)
  expect(outcomes).toEqual(DONE)
})

test('a deposed leader stops contacting removed servers', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, advance: pass, sentTo } = leader
  requestChange(leader, { remove: 2 })
  pass(HEARTBEAT_MS, 1)
  const { commitIndex: prevLogIndex } = server
  server.appendEntries({ ...heartbeat(2, 1), prevLogIndex, prevLogTerm: 1 })
  sentTo()
  clock.advance(TIMEOUT_MS)
  expect(sentTo()).toEqual([1])
})

test('a new leader informs servers whose removal it inherited uncommitted (4.2.2)', () => {
  const next = followerWith(entry(1, configurationOf([0, 1], [2])))
  const { clock, replyFrom: answer, advance: pass, sentTo } = next
  clock.advance(TIMEOUT_MS)
  answer(1)
  expect(next.server.report().role).toBe('Leader')
  pass(HEARTBEAT_MS, 1)
  expect(sentTo()).toEqual([2])
  pass(HEARTBEAT_MS, 1, 2)
  pass(HEARTBEAT_MS, 1, 2)
  pass(HEARTBEAT_MS, 1)
  expect(sentTo()).toEqual([])
})
