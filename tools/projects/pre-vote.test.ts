/**
 * The acceptance tests of the pre-vote project in docs/projects.md. Copy this file into
 * part3/test. The tests watch only terms, votes and roles, so the messages are up to you.
 */
import { VirtualClock } from 'tools/simulator'
import { beforeEach, expect } from 'vitest'
import type { Clock, Peer } from '../src/raft.ts'
import { type Harness, type HarnessOptions, scenario } from './harness.ts'
import { part } from './lab.ts'
import { unstartedServer } from './support/rules-setup.ts'

/** Long enough for every server to time out at least three times. */
const TIMEOUTS_MS = 1_000
/** Long enough for three rounds of heartbeats. */
const HEARTBEATS_MS = 150

const SIMULATED: HarnessOptions = { network: 'simulated' }

beforeEach(() => {
  const silence = Object.values(part.rpcs).map((name) => [name, () => {}])
  const peers = [1, 2].map((id): Peer => ({ ...Object.fromEntries(silence), id }))
  const time = new VirtualClock()
  // Wrapped, since a server that is given a VirtualClock gets a timeline of its own.
  const clock: Clock = {
    now: () => time.now(),
    setTimeout: (callback, ms) => time.setTimeout(callback, ms),
    clearTimeout: (timer) => time.clearTimeout(timer),
  }
  const { server } = unstartedServer({ peers, clock })
  server.start()
  time.advance(TIMEOUTS_MS)
  if (server.report().term === 0) return
  throw new Error(
    'Start in src/raft.ts: on an election timeout, ask the peers for pre-votes, and ' +
      'increment the term only once a majority has said yes.',
  )
})

/** Waits for a leader that has committed a command on every server. */
async function elect(h: Harness) {
  const leader = await h.checkSingleLeader()
  h.submitToServer(leader.id, 'first')
  await h.sleepMs(HEARTBEATS_MS)
  h.checkCommittedN('first', h.ids.length)
  const [a = 0, b = 0] = h.ids.filter((id) => id !== leader.id)
  return { leader, a, b }
}

function expectUndisturbed(h: Harness, leader: { id: number; term: number }): void {
  const terms = h.ids.map((id) => h.report(id).term)
  expect(terms, "the servers' terms").toEqual(h.ids.map(() => leader.term))
  expect(h.report(leader.id).role, `the role of server ${leader.id}`).toBe('Leader')
}

/** Leaves two servers up, and only `fresh` has the last committed entry. */
async function crashLeaderWithOneBehind(h: Harness) {
  const { leader, a: fresh, b: stale } = await elect(h)
  h.disconnectPeer(stale)
  h.submitToServer(leader.id, 'second')
  await h.sleepMs(HEARTBEATS_MS)
  h.checkCommittedN('second', 2)
  await h.crashPeer(leader.id)
  return { leader, fresh, stale }
}

type Handler = (args: unknown, send: (reply: unknown) => void) => unknown

/**
 * Holds back these servers' replies to every RPC but AppendEntries, until `end`.
 * `repeat` delivers a request again, and `answer` sends its reply.
 */
function holdReplies(h: Harness, ids: readonly number[]) {
  const held: { repeat(): void; answer(): void }[] = []
  let isHolding = true
  const names = Object.values(part.rpcs).filter((name) => name !== 'appendEntries')
  for (const id of ids) {
    const server = h.consensus(id) as unknown as Record<string, Handler>
    for (const name of names) {
      const handle = (server[name] as Handler).bind(server)
      server[name] = (args, send) => {
        const reply = handle(args, send)
        if (!isHolding) return reply
        h.consensus(id).trace('note', 'the test holds back the reply')
        held.push({ repeat: () => handle(args, () => {}), answer: () => send(reply) })
        return null
      }
    }
  }
  const end = () => {
    isHolding = false
    expect(held, 'the pre-vote requests').not.toEqual([])
    return held
  }
  return { end }
}

scenario('pre-vote 1: an isolated server keeps its term', 3, async (h) => {
  const { leader, a } = await elect(h)
  h.disconnectPeer(a)
  await h.sleepMs(TIMEOUTS_MS)
  expectUndisturbed(h, leader)
  h.reconnectPeer(a)
  await h.sleepMs(TIMEOUTS_MS)
  expectUndisturbed(h, leader)
})

scenario('pre-vote 2: a single server elects itself', 1, async (h) => {
  expect(await h.checkSingleLeader()).toEqual({ id: 0, term: 1 })
})

scenario('pre-vote 3: a crashed leader is replaced', 3, async (h) => {
  const { leader } = await elect(h)
  await h.crashPeer(leader.id)
  const next = await h.checkSingleLeader()
  h.submitToServer(next.id, 'second')
  await h.sleepMs(HEARTBEATS_MS)
  h.checkCommittedN('second', 2)
})

scenario('pre-vote 4: a follower that misses heartbeats is told no', 3, async (h) => {
  const { leader, a } = await elect(h)
  // Its log is up to date, and both of the others can answer it.
  const server = h.consensus(a)
  server.appendEntries = () => {
    server.trace('note', 'the test drops this request')
    return null
  }
  await h.sleepMs(TIMEOUTS_MS)
  expectUndisturbed(h, leader)
})

scenario('pre-vote 5: a server whose log is behind starts no election', 3, async (h) => {
  const { leader, fresh, stale } = await crashLeaderWithOneBehind(h)
  // This server can still answer, but not ask.
  h.peerDropCallsAfterN(fresh, 0)
  h.reconnectPeer(stale)
  await h.sleepMs(TIMEOUTS_MS)
  expect(h.report(stale).term, `the term of server ${stale}`).toBe(leader.term)
  h.peerDontDropCalls(fresh)
  expect((await h.checkSingleLeader()).id, 'the new leader').toBe(fresh)
})

scenario('pre-vote 6: a pre-vote is not a vote', 3, async (h) => {
  for (const id of h.ids) h.peerDropCallsAfterN(id, 0)
  await h.sleepMs(TIMEOUTS_MS)
  // The first yes starts the election, and the second arrives during it.
  h.peerDropCallsAfterN(0, 2)
  await h.sleepMs(TIMEOUTS_MS)
  expect(h.report(0).term, 'the term of server 0 after one round of pre-votes').toBe(1)
  const voters = [1, 2].filter((id) => h.consensus(id).votedFor === 0)
  // If you ask the peers one at a time, the second request was a real RequestVote.
  if (voters.length === 1 && h.report(0).isLeader) return
  expect(voters, 'the servers that voted without a RequestVote').toEqual([])
  expect(h.report(0).role, 'the role of a server with no votes').not.toBe('Leader')
  for (const id of [1, 2])
    expect(h.report(id).term, `the term of server ${id}, which only answered`).toBe(0)
})

scenario('pre-vote 7: the only server that can win learns the term', 3, async (h) => {
  const { leader, fresh, stale } = await crashLeaderWithOneBehind(h)
  // As if the server that is behind had seen some failed elections.
  const term = leader.term + 5
  await h.sleepMs(TIMEOUTS_MS)
  const request = { term, candidateId: leader.id, lastLogIndex: 0, lastLogTerm: 0 }
  const server = h.consensus(stale)
  server.requestVote(request as Parameters<typeof server.requestVote>[0])
  expect(h.report(stale).term, `the term of server ${stale}`).toBe(term)
  h.reconnectPeer(stale)
  expect((await h.checkSingleLeader()).id, 'the new leader').toBe(fresh)
})

scenario(
  'pre-vote 8: a yes that comes after a heartbeat starts no election',
  3,
  async (h) => {
    const { leader, a, b } = await elect(h)
    const holding = holdReplies(h, [a, b])
    h.pausePeer(leader.id)
    await h.sleepMs(TIMEOUTS_MS)
    h.resumePeer(leader.id)
    await h.sleepMs(HEARTBEATS_MS)
    // If you have added CheckQuorum, the leader is gone, and an election is right.
    if (!h.report(leader.id).isLeader && h.report(leader.id).term === leader.term) return
    for (const { answer } of holding.end()) answer()
    await h.sleepMs(HEARTBEATS_MS)
    expectUndisturbed(h, leader)
  },
  SIMULATED,
)

scenario(
  'pre-vote 9: answering does not keep a server from campaigning',
  3,
  async (h) => {
    const { leader, a: asker, b: voter } = await elect(h)
    const holding = holdReplies(h, [voter])
    h.peerDropCallsAfterN(voter, 0)
    await h.crashPeer(leader.id)
    await h.sleepMs(TIMEOUTS_MS)
    h.peerDropCallsAfterN(asker, 0)
    // Lets the asker's last request arrive.
    await h.sleepMs(HEARTBEATS_MS)
    const request = holding.end().at(-1)
    h.peerDontDropCalls(voter)
    for (let ms = 0; ms < TIMEOUTS_MS; ms += 50) {
      request?.repeat()
      await h.sleepMs(50)
    }
    expect(h.report(voter).role, 'the role of a server that is asked often').toBe(
      'Leader',
    )
  },
  SIMULATED,
)

scenario(
  'pre-vote 10: a minority keeps its term, though messages are duplicated',
  5,
  async (h) => {
    const { leader, a, b } = await elect(h)
    h.partition([[a, b], h.ids.filter((id) => id !== a && id !== b)])
    h.setReliable(false)
    await h.sleepMs(10 * TIMEOUTS_MS)
    for (const id of [a, b])
      expect(h.report(id).term, `the term of server ${id}`).toBe(leader.term)
  },
  SIMULATED,
)

scenario(
  'pre-vote 11: the cluster outlives its leaders on an unreliable network',
  5,
  async (h) => {
    for (let round = 1; round <= 5; round += 1) {
      const { id } = await h.checkSingleLeader()
      h.setReliable(false)
      h.submitToServer(id, round)
      await h.sleepMs(HEARTBEATS_MS)
      await h.crashPeer(id)
      await h.sleepMs(TIMEOUTS_MS)
      await h.restartPeer(id)
      h.setReliable(true)
      // Lets the delayed messages arrive.
      await h.sleepMs(TIMEOUTS_MS)
    }
    h.submitToServer((await h.checkSingleLeader()).id, 'last')
    await h.sleepMs(TIMEOUTS_MS)
    h.checkCommittedN('last', 5)
  },
  SIMULATED,
)
