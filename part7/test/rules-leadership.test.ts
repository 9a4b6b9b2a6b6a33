/**
 * Single-server tests for pre-vote (thesis §9.6), CheckQuorum (§6.2) and leadership
 * transfer (§3.10).
 */
import { referenceOnly, wording } from 'tools/harness'
import { expect, test, vi } from 'vitest'
import {
  afterCrash,
  configurationOf,
  DONE,
  entry,
  finalRejection,
  followerWith,
  HEARTBEAT_MS,
  HEARTBEATS_PER_TIMEOUT,
  heartbeat,
  leaderOf,
  MAX_TIMEOUT_MS,
  member,
  notDone,
  oneServerOf,
  requestChange,
  requestTransfer,
  TIMEOUT_MS,
  vote,
} from './support/membership-setup.ts'

// Pre-vote (§9.6) and disruptive servers (§4.2.3).

test('a pre-vote changes no state and does not reset the election timer (9.6)', () => {
  const { server, clock, preVotes, storage } = oneServerOf([0, 1, 2])
  clock.advance(TIMEOUT_MS - 1)
  const granted = { term: 0, voteGranted: true }
  expect(server.preVote(vote(1, 1))).toMatchObject(granted)
  expect(server.preVote(vote(9, 2))).toMatchObject(granted)
  expect(server.report()).toMatchObject({ role: 'Follower', term: 0 })
  expect(server.votedFor).toBeNull()
  expect(afterCrash(storage).load()).toMatchObject({ currentTerm: 0, votedFor: null })
  clock.advance(1)
  expect(preVotes).toHaveLength(2)
  // Neither granting nor requesting a pre-vote uses up its real vote.
  expect(server.requestVote(vote(1, 1))).toMatchObject({ term: 1, voteGranted: true })
})

test('a pre-vote requires an up-to-date log (5.4.1, 9.6)', () => {
  const { server, clock } = followerWith(entry(1))
  clock.advance(TIMEOUT_MS)
  const wouldVote = (lastLogIndex: number, lastLogTerm: number) =>
    server.preVote({ ...vote(2, 2), lastLogIndex, lastLogTerm })
  expect(wouldVote(1, 1)).toMatchObject({ term: 1, voteGranted: false })
  expect(wouldVote(2, 1)).toMatchObject({ term: 1, voteGranted: true })
  expect(wouldVote(1, 2)).toMatchObject({ term: 1, voteGranted: true })
})

test('a pre-vote for a stale term is denied with the current term (9.6)', () => {
  const { server } = oneServerOf([0, 1, 2])
  server.requestVote(vote(5, 1))
  expect(server.preVote(vote(5, 2))).toMatchObject({ term: 5, voteGranted: false })
  expect(server.preVote(vote(6, 2))).toMatchObject({ term: 5, voteGranted: true })
})

test('a live leader and its followers ignore pre-votes (4.2.3)', () => {
  const follower = oneServerOf([0, 1, 2], { random: () => 0.5 })
  follower.server.appendEntries(heartbeat(1, 1))
  follower.clock.advance(TIMEOUT_MS - 1)
  expect(follower.server.preVote(vote(2, 2))).toBeNull()
  follower.clock.advance(1)
  expect(follower.server.preVote(vote(2, 2))).toMatchObject({
    term: 1,
    voteGranted: true,
  })

  const leader = leaderOf([0, 1, 2])
  const upToDate = { ...vote(2, 2), lastLogIndex: 1, lastLogTerm: 1 }
  leader.clock.advance(TIMEOUT_MS - 1)
  expect(leader.server.preVote(upToDate)).toBeNull()
  expect(leader.server.requestVote(upToDate)).toBeNull()
  leader.clock.advance(1)
  expect(leader.server.preVote(upToDate)).toMatchObject({ term: 1, voteGranted: true })
})

test('a server that loses the pre-vote does not raise its term (9.6)', () => {
  const { server, clock, preVotes, votes } = oneServerOf([0, 1, 2])
  for (let i = 1; i <= 10; i += 1) {
    clock.advance(TIMEOUT_MS)
    expect(preVotes).toHaveLength(2 * i)
  }
  expect(preVotes.at(-1)?.args).toMatchObject(vote(1, 0))
  preVotes.at(-1)?.reply({ term: 0, voteGranted: false })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 0 })
  expect(server.votedFor).toBeNull()
  expect(votes).toEqual([])
})

test('a server adopts a higher term from a denied pre-vote (9.6)', () => {
  const { server, clock, preVotes } = oneServerOf([0, 1, 2])
  clock.advance(TIMEOUT_MS)
  preVotes[0]?.reply({ term: 4, voteGranted: false })
  preVotes[1]?.reply({ term: 0, voteGranted: true })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 4 })
  clock.advance(TIMEOUT_MS)
  expect(preVotes.at(-1)?.args.term).toBe(5)
})

test('a late pre-vote reply does not count as a vote (9.6)', () => {
  const { server, clock, preVotes } = oneServerOf([0, 1, 2, 3, 4])
  clock.advance(TIMEOUT_MS)
  for (const { reply } of preVotes) reply({ term: 0, voteGranted: true })
  for (const { reply } of preVotes) reply({ term: 0, voteGranted: true })
  expect(server.report()).toMatchObject({ role: 'Candidate', term: 1 })
})

test('pre-votes from different rounds are not combined (9.6)', () => {
  const { server, clock, preVotes } = oneServerOf([0, 1, 2, 3, 4])
  clock.advance(TIMEOUT_MS)
  const [first, ...others] = preVotes.splice(0)
  first?.reply({ term: 0, voteGranted: true })
  clock.advance(TIMEOUT_MS)
  for (const { reply } of others) reply({ term: 0, voteGranted: true })
  preVotes[0]?.reply({ term: 0, voteGranted: true })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 0 })
  preVotes[3]?.reply({ term: 0, voteGranted: true })
  expect(server.report()).toMatchObject({ role: 'Candidate', term: 1 })
})

test('pre-vote replies are ignored after a heartbeat, a vote or a stop', () => {
  const withLeader = oneServerOf([0, 1, 2])
  withLeader.clock.advance(TIMEOUT_MS)
  withLeader.server.appendEntries(heartbeat(0, 1))
  withLeader.replyFrom(1, 2)
  expect(withLeader.server.report()).toMatchObject({ role: 'Follower', term: 0 })

  const voted = oneServerOf([0, 1, 2])
  voted.clock.advance(TIMEOUT_MS)
  voted.server.requestVote(vote(1, 1))
  voted.replyFrom(1, 2)
  expect(voted.server.report()).toMatchObject({ role: 'Follower', term: 1 })

  const stopped = oneServerOf([0, 1, 2])
  stopped.clock.advance(TIMEOUT_MS)
  stopped.server.stop()
  stopped.replyFrom(1, 2)
  expect(stopped.server.report()).toMatchObject({ role: 'Dead', term: 0 })
  expect(stopped.server.preVote(vote(1, 1))).toBeNull()
})

test('a candidate that times out runs a new pre-vote first (9.6)', () => {
  const { server, clock, replyFrom: answer, preVotes, votes } = oneServerOf([0, 1, 2])
  clock.advance(TIMEOUT_MS)
  preVotes[0]?.reply({ term: 0, voteGranted: true })
  expect(server.report()).toMatchObject({ role: 'Candidate', term: 1 })
  preVotes.length = 0
  votes.length = 0
  clock.advance(3 * TIMEOUT_MS)
  expect(votes).toEqual([])
  expect(preVotes.at(-1)?.args.term).toBe(2)
  expect(server.report().term).toBe(1)
  answer(2)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 2 })
})

// CheckQuorum (§6.2).

test('a leader steps down after an election timeout without a quorum (6.2)', () => {
  const onChange = vi.fn()
  const { server, clock } = leaderOf([0, 1, 2], { onChange })
  clock.advance(MAX_TIMEOUT_MS)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 1 })
  clock.advance(HEARTBEAT_MS)
  expect(server.report()).toMatchObject({ role: 'Follower', term: 1, leaderId: null })
  referenceOnly(() => expect(onChange).toHaveBeenLastCalledWith(server.report()))
  expect(server.submit('x')).toBeNull()
})

test('replies from a minority do not satisfy CheckQuorum (6.2)', () => {
  const { server, advance: pass } = leaderOf([0, 1, 2, 3])
  pass(MAX_TIMEOUT_MS + HEARTBEAT_MS, 1)
  expect(server.report()).toMatchObject({ role: 'Follower', term: 1 })
})

test('replies from any majority satisfy CheckQuorum (6.2)', () => {
  const { server, advance: pass } = leaderOf([0, 1, 2, 3, 4])
  pass(MAX_TIMEOUT_MS, 1, 2)
  pass(MAX_TIMEOUT_MS, 3, 4)
  pass(MAX_TIMEOUT_MS, 1, 4)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 1 })
})

test('replies to old requests do not satisfy CheckQuorum (6.2)', () => {
  const { server, clock, appends } = leaderOf([0, 1, 2])
  clock.advance(HEARTBEAT_MS)
  const staleAppends = appends.splice(0)
  for (let i = 0; i < HEARTBEATS_PER_TIMEOUT; i += 1) {
    clock.advance(HEARTBEAT_MS)
    for (const { reply } of staleAppends) reply({ term: 1, success: true })
  }
  expect(server.report()).toMatchObject({ role: 'Leader', term: 1 })
  clock.advance(HEARTBEAT_MS)
  expect(server.report()).toMatchObject({ role: 'Follower', term: 1 })
})

test('the leader of a cluster of one never steps down (6.2)', () => {
  const { server, clock } = leaderOf([0])
  clock.advance(100 * MAX_TIMEOUT_MS)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 1 })
})

// Leadership transfer (§3.10).

test('a leader sends TimeoutNow once the target has caught up (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, replyFrom: answer, elections } = leader
  server.submit('x')
  clock.advance(0)
  requestTransfer(leader, 1)
  clock.advance(HEARTBEAT_MS)
  expect(elections).toEqual([])
  answer(1, 2)
  expect(elections.map(({ to, args }) => [to, args])).toMatchObject([[1, { term: 1 }]])
  // TimeoutNow can get lost, so the leader repeats it.
  clock.advance(HEARTBEAT_MS)
  expect(elections).toHaveLength(2)
})

test('a leader rejects commands during a transfer (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  requestTransfer(leader, 1)
  expect(leader.server.submit('x')).toBeNull()
  expect(leader.server.log).toHaveLength(1)
})

test('a transfer without a target picks the most up-to-date follower (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  leader.server.submit('x')
  leader.clock.advance(0)
  leader.replyFrom(2)
  requestTransfer(leader)
  expect(leader.elections.map(({ to }) => to)).toEqual([2])
})

test('a transfer is done when the target becomes leader (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server } = leader
  const outcomes = requestTransfer(leader, 1)
  const request = { ...vote(2, 1), lastLogIndex: 1, lastLogTerm: 1, isHandover: true }
  expect(server.requestVote(request)).toMatchObject({ term: 2, voteGranted: true })
  expect(outcomes).toEqual([])
  server.appendEntries({ ...heartbeat(2, 1) })
  expect(outcomes).toEqual(DONE)
})

test('a transfer is not done if another server becomes leader (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  const outcomes = requestTransfer(leader, 1)
  leader.server.appendEntries(heartbeat(2, 2))
  expect(outcomes).toMatchObject([
    {
      outcome: expect.not.stringMatching(/^done$/),
      reason: expect.stringMatching(wording('server 1')),
    },
  ])
})

test('a transfer aborts after an election timeout, and commands resume (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  const { server, clock, advance: pass, elections } = leader
  const outcomes = requestTransfer(leader, 1)
  pass(MAX_TIMEOUT_MS - HEARTBEAT_MS, 1, 2)
  clock.advance(HEARTBEAT_MS - 1)
  expect(server.submit('x')).toBeNull()
  expect(outcomes).toEqual([])
  clock.advance(1)
  const reason = 'server 1 did not become leader in time'
  // The target was sent TimeoutNow, so it may still start an election.
  expect(outcomes).toEqual([{ outcome: 'unknown', reason }])
  leader.replyFrom(2)
  expect(server.submit('x')).toBe(2)
  elections.length = 0

  const laterOutcomes = requestTransfer(leader, 1)
  pass(MAX_TIMEOUT_MS, 2)
  expect(elections).toEqual([])
  expect(laterOutcomes).toEqual(notDone(reason))
})

test('sending TimeoutNow ends the lease for the rest of the term (3.10, 6.4.1)', () => {
  const leader = leaderOf([0, 1, 2], { lease: true })
  const { server, clock, advance: pass } = leader
  const startRead = () => {
    const reads: number[] = []
    server.readIndex((index) => reads.push(index))
    return reads
  }
  server.submit('x')
  clock.advance(0)
  leader.replyFrom(2)
  expect(startRead()).toEqual([2])
  const outcomes = requestTransfer(leader, 1)
  // The target is one entry behind, so TimeoutNow hasn't been sent yet.
  expect(startRead()).toEqual([2])
  pass(HEARTBEAT_MS, 1, 2)
  pass(HEARTBEAT_MS, 1, 2)
  expect(startRead()).toEqual([])
  pass(MAX_TIMEOUT_MS, 1, 2)
  expect(outcomes).toHaveLength(1)
  // TimeoutNow could still arrive late.
  expect(startRead()).toEqual([])
})

test('TimeoutNow starts an election at once, marked as a transfer (3.10)', () => {
  const { server, votes, preVotes } = followerWith()
  server.timeoutNow({ term: 1 })
  expect(server.report()).toMatchObject({ role: 'Candidate', term: 2 })
  const request = { ...vote(2, 0), lastLogIndex: 1, lastLogTerm: 1, isHandover: true }
  expect(votes.map(({ args }) => args)).toMatchObject([request, request])
  expect(preVotes).toEqual([])
})

test('only the first election after TimeoutNow is marked as a transfer (3.10)', () => {
  const { server, clock, votes, preVotes, replyFrom: answer } = followerWith()
  server.timeoutNow({ term: 1 })
  votes.length = 0
  clock.advance(TIMEOUT_MS)
  expect(preVotes.map(({ args }) => args.isHandover)).toEqual([false, false])
  preVotes[0]?.reply({ term: 2, voteGranted: true })
  expect(votes.map(({ args }) => args.isHandover)).toEqual([false, false])
  answer(1)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 3 })
})

test('a stale TimeoutNow only gets the current term in reply (3.10)', () => {
  const { server } = followerWith()
  server.appendEntries(heartbeat(3, 2))
  expect(server.timeoutNow({ term: 1 })).toMatchObject({ term: 3 })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 3 })
})

test('a removed server ignores TimeoutNow (3.10)', () => {
  const { server } = followerWith(entry(1, configurationOf([1, 2], [0])))
  server.timeoutNow({ term: 1 })
  expect(server.report()).toMatchObject({ role: 'Follower', term: 1 })
})

test('a leader or stopped server ignores TimeoutNow (3.10)', () => {
  const leader = leaderOf([0, 1, 2])
  leader.server.timeoutNow({ term: 1 })
  expect(leader.server.report()).toMatchObject({ role: 'Leader', term: 1 })
  leader.server.stop()
  expect(leader.server.timeoutNow({ term: 1 })).toBeNull()
  expect(leader.server.report()).toMatchObject({ role: 'Dead', term: 1 })
})

test('a vote request for a transfer is granted despite a live leader (3.10)', () => {
  const { server } = followerWith()
  const request = { ...vote(2, 2), lastLogIndex: 1, lastLogTerm: 1 }
  expect(server.requestVote(request)).toBeNull()
  expect(server.requestVote({ ...request, isHandover: true })).toMatchObject({
    term: 2,
    voteGranted: true,
  })
})

test('only a leader can transfer, to another member, one transfer at a time (3.10)', () => {
  expect(requestTransfer(followerWith(), 1)).toEqual(
    notDone('this server is not the leader'),
  )
  const leader = leaderOf([0, 1, 2])
  requestChange(leader, { add: member(3) })
  const noSuchMember = finalRejection('there is no other member with that ID')
  expect(requestTransfer(leader, 3)).toEqual(noSuchMember)
  expect(requestTransfer(leader, 0)).toEqual(noSuchMember)
  expect(requestTransfer(leaderOf([0]))).toEqual(noSuchMember)
  expect(leader.server.submit('x')).toBe(2)
  expect(requestTransfer(leader, 1)).toEqual([])
  expect(requestTransfer(leader, 2)).toEqual(
    notDone('a leadership transfer is already in progress'),
  )
})
