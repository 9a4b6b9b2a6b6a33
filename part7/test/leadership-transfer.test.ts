/** The leader's side of a leadership transfer, with stub followers in virtual time. */

import { silentLogger, VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import type { Outcome } from '../src/messages.ts'
import { ConsensusModule, type Peer } from '../src/raft.ts'
import { MemoryStorage } from '../src/storage.ts'
import { fakePeer, TIMING } from './support/rules-setup.ts'
import { createMembers, noOpStateMachine } from './support/single-server.ts'

const noop = () => {}

/** Grants every vote and accepts every entry, but never starts an election. */
const stubFollower = (id: number): Peer =>
  fakePeer({
    id,
    preVote: ({ term }, onReply) => onReply({ term: term - 1, voteGranted: true }),
    requestVote: ({ term }, onReply) => onReply({ term, voteGranted: true }),
    appendEntries: ({ term }, onReply) => onReply({ term, success: true }),
  })

const LEARNER_ID = 3

/** Delays a peer's AppendEntries replies by 10 ms. */
const withDelay = (peer: Peer, clock: VirtualClock): Peer => ({
  ...peer,
  appendEntries: (args, onReply) => {
    clock.setTimeout(() => peer.appendEntries(args, onReply), 10)
  },
})

/** A leader of three servers that has started a transfer to server 1. */
function leaderInTransfer(prepare = (_leader: ConsensusModule) => {}) {
  const clock = new VirtualClock()
  const leader = new ConsensusModule({
    id: 0,
    members: createMembers(3),
    connect: (others) =>
      others.map(({ id }) =>
        id === LEARNER_ID ? withDelay(stubFollower(id), clock) : stubFollower(id),
      ),
    clock,
    random: () => 0.5,
    timing: TIMING,
    logger: silentLogger,
    storage: new MemoryStorage(),
    apply: noop,
    stateMachine: noOpStateMachine,
  })
  leader.start()
  clock.advance(400)
  prepare(leader)
  const outcomes: Outcome[] = []
  leader.changes.handOver(1, (outcome) => outcomes.push(outcome))
  return { clock, leader, outcomes }
}

test('a leader rejects commands and membership changes during a transfer', () => {
  const { leader } = leaderInTransfer()
  expect(leader.report().isLeader).toBe(true)
  expect(leader.submit('x')).toBeNull()
  const outcomes: Outcome[] = []
  leader.changes.request({ remove: 2 }, (outcome) => outcomes.push(outcome))
  const reason = 'a leadership transfer is in progress'
  expect(outcomes).toEqual([{ outcome: 'not done', reason }])
  leader.changes.handOver(7, (outcome) => outcomes.push(outcome))
  expect(outcomes).toHaveLength(2)
})

test('stopping a leader ends its pending transfer and leaves no timer', () => {
  const { clock, leader, outcomes } = leaderInTransfer()
  leader.stop()
  expect(outcomes).toEqual([
    { outcome: 'unknown', reason: 'server 1 did not become leader in time' },
  ])
  expect(clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a caught-up learner is promoted after a transfer, not during it', () => {
  const outcomes: Outcome[] = []
  const { clock, leader } = leaderInTransfer(({ changes }) => {
    const add = { id: LEARNER_ID, address: 'server-3' }
    changes.request({ add }, (outcome) => outcomes.push(outcome))
  })
  const { lastLogIndex } = leader.report()
  clock.advance(100)
  expect(leader.report().lastLogIndex).toBe(lastLogIndex)
  clock.advance(1_000)
  expect(outcomes).toEqual([{ outcome: 'done', reason: '' }])
  expect(leader.configurations.isMember(LEARNER_ID)).toBe(true)
})
