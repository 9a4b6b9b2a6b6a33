/** Messages that must change nothing, tried in every role (§5.1). */
import { referenceOnly } from 'tools/harness'
import { expect, test } from 'vitest'
import {
  type Cluster,
  entriesOf,
  heartbeat,
  snapshotChunk,
  startServer,
  TIMEOUT_MS,
  timeOut,
  vote,
} from './support/rules-setup.ts'

/** Ways to get from following in term 2 to each role in term 3. */
const ROLES: [role: string, enter: (cluster: Cluster) => void][] = [
  ['Follower', ({ server }) => server.appendEntries(heartbeat(3, 2))],
  ['Candidate', ({ server, clock }) => timeOut(server, clock)],
  ['Leader', elect],
]

function elect({ server, clock, votes }: Cluster): void {
  timeOut(server, clock)
  votes.at(-1)?.reply({ term: server.report().term, voteGranted: true })
  clock.advance(0)
}

/** Each led term 1, and may still get replies to the requests that it sent then. */
function serversInTerm3(): Cluster[] {
  return ROLES.map(([role, enter]) => {
    const cluster = startServer(3)
    elect(cluster)
    expect(cluster.appends).not.toEqual([])
    cluster.server.appendEntries(heartbeat(2, 1))
    enter(cluster)
    expect(cluster.server.report().term).toBe(3)
    // In an exercise, the election tests explain a wrong role better than these could.
    referenceOnly(() => expect(cluster.server.report().role).toBe(role))
    return cluster
  })
}

function stateOf({ server }: Cluster) {
  return { ...server.report(), votedFor: server.votedFor, log: [...server.log] }
}

const LONG_LOG = { lastLogIndex: 9, lastLogTerm: 1 }

/** In a higher term, each of these would be accepted. */
const REQUESTS: [rpc: string, send: (cluster: Cluster, term: number) => void][] = [
  [
    'RequestVote',
    ({ server }, term) =>
      server.requestVote({ ...vote(term, 1), ...LONG_LOG, isHandover: true }),
  ],
  [
    'AppendEntries',
    ({ server }, term) =>
      server.appendEntries({ ...heartbeat(term, 1), entries: entriesOf(term) }),
  ],
  ['ReadIndex', ({ server }, term) => server.onReadIndex({ term }, () => {})],
  [
    'InstallSnapshot',
    ({ server }, term) => server.installSnapshot(snapshotChunk(9, { term })),
  ],
  ['PreVote', ({ server }, term) => server.preVote({ ...vote(term, 1), ...LONG_LOG })],
  ['TimeoutNow', ({ server }, term) => server.timeoutNow({ term })],
]

type Reply = (cluster: Cluster, requestTerm: number, term: number) => void

/** Replies to all the requests of one term. A peer in a higher term rejects them. */
const REPLIES: [rpc: string, reply: Reply][] = [
  [
    'RequestVote',
    ({ votes }, requestTerm, term) => {
      for (const { reply } of votes.filter(({ args }) => args.term === requestTerm))
        reply({ term, voteGranted: term === requestTerm })
    },
  ],
  [
    'AppendEntries',
    ({ appends }, requestTerm, term) => {
      for (const { reply } of appends.filter(({ args }) => args.term === requestTerm))
        reply({ term, success: term === requestTerm })
    },
  ],
]

test.each(REQUESTS)('%s from an earlier term changes nothing (5.1)', (_, send) => {
  for (const cluster of serversInTerm3()) {
    const before = stateOf(cluster)
    send(cluster, 2)
    expect(stateOf(cluster), `a ${before.role} in term 3`).toEqual(before)
  }
})

test.each(REPLIES)(
  'a reply to an earlier term’s %s changes nothing (5.1)',
  (_, reply) => {
    for (const cluster of serversInTerm3()) {
      const before = stateOf(cluster)
      for (const term of [1, 2, 3]) {
        reply(cluster, 1, term)
        const label = `a ${before.role} in term 3, after a reply with term ${term}`
        expect(stateOf(cluster), label).toEqual(before)
      }
    }
  },
)

function expectIgnoredOnceStopped(deliver: (cluster: Cluster, term: number) => void) {
  for (const cluster of serversInTerm3()) {
    const { server, clock, votes, appends } = cluster
    const label = `a stopped ${server.report().role}`
    server.stop()
    const observe = () => ({ ...stateOf(cluster), sent: votes.length + appends.length })
    const before = observe()
    for (const term of [3, 9]) deliver(cluster, term)
    clock.advance(3 * TIMEOUT_MS)
    expect(observe(), label).toEqual(before)
  }
}

test.each(REQUESTS)('a stopped server ignores %s, whatever its role was', (_, send) => {
  expectIgnoredOnceStopped(send)
})

test.each(REPLIES)('a reply to %s does not revive a stopped server', (_, reply) => {
  expectIgnoredOnceStopped((cluster, term) => {
    for (const requestTerm of [3, 1]) reply(cluster, requestTerm, term)
  })
})
