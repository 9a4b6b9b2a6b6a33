/** Shared setup for the single-server tests of membership and leadership. */

import { silentLogger, VirtualClock } from 'tools/simulator'
import { expect } from 'vitest'
import type { Change } from '../../src/changes.ts'
import type {
  Configuration,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  Member,
  Outcome,
  TimeoutNowArgs,
  TimeoutNowReply,
} from '../../src/messages.ts'
import {
  type AppendEntriesArgs,
  type AppendEntriesReply,
  ConsensusModule,
  type ConsensusModuleOptions,
  type LogEntry,
  type Peer,
  type RequestVoteArgs,
  type RequestVoteReply,
} from '../../src/raft.ts'
import { MemoryStorage } from '../../src/storage.ts'
import { addedFields, fakePeer, TIMING } from './rules-setup.ts'
import { noOpStateMachine } from './single-server.ts'

/** The election timeout when `random` returns 0. */
export const TIMEOUT_MS = 150
/** The maximum election timeout. */
export const MAX_TIMEOUT_MS = 300
export const HEARTBEAT_MS = 50
/** The number of heartbeats in the maximum election timeout. */
export const HEARTBEATS_PER_TIMEOUT = MAX_TIMEOUT_MS / HEARTBEAT_MS

/** A request sent to a peer, with the callback for its reply. */
interface SentRequest<Args, Reply> {
  readonly to: number
  readonly args: Args
  readonly reply: (reply: Reply) => void
}

export const member = (id: number): Member => ({ id, address: `server-${id}` })

export const configurationOf = (
  ids: number[],
  removed: number[] = [],
): Configuration => ({
  members: ids.map(member),
  removed,
})

/** Server 0 of a cluster. The test plays the other servers. */
export function oneServerOf(
  ids: readonly number[],
  options: Partial<ConsensusModuleOptions> = {},
) {
  const clock = new VirtualClock()
  const storage = new MemoryStorage()
  const preVotes: SentRequest<RequestVoteArgs, RequestVoteReply>[] = []
  const votes: SentRequest<RequestVoteArgs, RequestVoteReply>[] = []
  const appends: SentRequest<AppendEntriesArgs, AppendEntriesReply>[] = []
  const chunks: SentRequest<InstallSnapshotArgs, InstallSnapshotReply>[] = []
  const timeoutNows: SentRequest<TimeoutNowArgs, TimeoutNowReply>[] = []
  const createPeer = ({ id: to }: Member): Peer =>
    fakePeer({
      id: to,
      preVote: (args, reply) => preVotes.push({ to, args, reply }),
      requestVote: (args, reply) => votes.push({ to, args, reply }),
      appendEntries: (args, reply) => appends.push({ to, args, reply }),
      installSnapshot: (args, reply) => chunks.push({ to, args, reply }),
      timeoutNow: (args, reply) => timeoutNows.push({ to, args, reply }),
    })
  const server = new ConsensusModule({
    id: 0,
    members: ids.map(member),
    connect: (others) => others.map((each) => addedFields.toReplies(createPeer(each))),
    clock,
    random: () => 0,
    logger: silentLogger,
    storage,
    apply: () => {},
    stateMachine: noOpStateMachine,
    ...options,
    timing: { ...TIMING, ...options.timing },
  })
  addedFields.toEntries(server)
  server.start()

  /** These peers reply to all their requests, granting votes and accepting entries. */
  const replyFrom = (...peerIds: number[]) => {
    grantVotes(...peerIds)
    for (const { args, reply } of takeRequestsTo(appends, peerIds))
      reply({ term: args.term, success: true })
    for (const { args, reply } of takeRequestsTo(chunks, peerIds)) {
      const received = args.offset + args.data.length
      reply({ term: args.term, installed: args.done, received })
    }
    const pending = [...preVotes, ...votes, ...appends, ...chunks]
    if (pending.some(({ to }) => peerIds.includes(to))) replyFrom(...peerIds)
  }

  /** These peers grant their pending pre-votes and votes. */
  const grantVotes = (...peerIds: number[]) => {
    for (const { args, reply } of takeRequestsTo(preVotes, peerIds))
      reply({ term: args.term - 1, voteGranted: true })
    for (const { args, reply } of takeRequestsTo(votes, peerIds))
      reply({ term: args.term, voteGranted: true })
  }

  /** Advances time one heartbeat at a time, with these peers replying. */
  const advance = (ms: number, ...peerIds: number[]) => {
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += HEARTBEAT_MS) {
      clock.advance(HEARTBEAT_MS)
      replyFrom(...peerIds)
    }
  }

  /** The peers that have unanswered requests. Clears those requests. */
  const sentTo = () => {
    const pending = [...preVotes, ...votes, ...appends, ...chunks]
    for (const each of [preVotes, votes, appends, chunks]) each.length = 0
    return [...new Set(pending.map(({ to }) => to))].sort()
  }

  const membersNow = () => server.configurations.members.map(({ id }) => id)

  const sent = { preVotes, votes, appends, chunks, elections: timeoutNows }
  return {
    server,
    clock,
    storage,
    ...sent,
    grantVotes,
    replyFrom,
    advance,
    sentTo,
    membersNow,
  }
}

export function takeRequestsTo<T extends { readonly to: number }>(
  queue: T[],
  peerIds: readonly number[],
): T[] {
  const requests = queue.filter(({ to }) => peerIds.includes(to))
  queue.splice(0, queue.length, ...queue.filter(({ to }) => !peerIds.includes(to)))
  return requests
}

/** A leader of term 1 whose first entry, with the configuration, is on every server. */
export function leaderOf(
  ids: readonly number[],
  options: Partial<ConsensusModuleOptions> = {},
) {
  const cluster = oneServerOf(ids, options)
  const { server, clock, replyFrom, advance } = cluster
  const others = ids.filter((id) => id !== 0)
  clock.advance(TIMEOUT_MS)
  replyFrom(...others)
  advance(HEARTBEAT_MS, ...others)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 1, commitIndex: 1 })
  return cluster
}

/** Requests a change. @returns an array that receives the outcome once it's known. */
export function requestChange(
  { server }: { server: ConsensusModule },
  change: Change,
  { force = false } = {},
): Outcome[] {
  const outcomes: Outcome[] = []
  server.changes.request(change, (outcome) => outcomes.push(outcome), force)
  return outcomes
}

export function requestTransfer(
  { server }: { server: ConsensusModule },
  to: number | null = null,
) {
  const outcomes: Outcome[] = []
  server.changes.handOver(to, (outcome) => outcomes.push(outcome))
  return outcomes
}

export const DONE = [{ outcome: 'done', reason: '' }]

export const notDone = (reason: string) => [{ outcome: 'not done', reason }]

/** A final rejection: retrying won't help. */
export const finalRejection = (reason: string) => [
  { outcome: 'not done', reason, isFinal: true },
]

export const vote = (term: number, candidateId: number): RequestVoteArgs => ({
  term,
  candidateId,
  lastLogIndex: 0,
  lastLogTerm: 0,
  isHandover: false,
})

export const heartbeat = (term: number, leaderId: number): AppendEntriesArgs => ({
  term,
  leaderId,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
})

export const entry = (term: number, configuration?: Configuration): LogEntry => ({
  command: null,
  term,
  ...(configuration && { configuration }),
})

/** A follower of server 1 in term 1, with members 0, 1 and 2 and these extra entries. */
export function followerWith(...entries: LogEntry[]) {
  const cluster = oneServerOf([0, 1, 2])
  const log = [entry(1, configurationOf([0, 1, 2])), ...entries]
  cluster.server.appendEntries({ ...heartbeat(1, 1), entries: log, leaderCommit: 1 })
  return cluster
}

/** Simulates a power failure that loses all unsynced writes. */
export function afterCrash(storage: MemoryStorage): MemoryStorage {
  storage.crash(() => 0)
  return storage
}
