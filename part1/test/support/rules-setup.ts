/** Shared setup for the rules tests, which drive one server and play its peers. */
import { silentLogger, VirtualClock } from 'tools/simulator'
import {
  type AppendEntriesArgs,
  type AppendEntriesReply,
  ConsensusModule,
  type ConsensusModuleOptions,
  type Report,
  type RequestVoteArgs,
  type RequestVoteReply,
} from '../../src/raft.ts'

type ServerOptions = Partial<ConsensusModuleOptions>

/** Server 0 of a cluster. The test plays the other servers. */
export function startServer(size: number, options: ServerOptions = {}) {
  const clock = new VirtualClock()
  const changes: Report[] = []
  const votes: { args: RequestVoteArgs; reply: (reply: RequestVoteReply) => void }[] = []
  const appends: {
    to: number
    args: AppendEntriesArgs
    reply: (reply: AppendEntriesReply) => void
  }[] = []
  const peers = Array.from({ length: size - 1 }, (_, i) => ({
    id: i + 1,
    requestVote: (args: RequestVoteArgs, reply: (reply: RequestVoteReply) => void) => {
      votes.push({ args, reply })
    },
    appendEntries: (
      args: AppendEntriesArgs,
      reply: (reply: AppendEntriesReply) => void,
    ) => {
      appends.push({ to: i + 1, args, reply })
    },
  }))
  const server = new ConsensusModule({
    id: 0,
    peers,
    clock,
    random: () => 0,
    // So narrow that it doesn't matter how random numbers map to timeouts.
    timing: { electionTimeout: [TIMEOUT_MS, TIMEOUT_MS + 1] },
    logger: silentLogger,
    onChange: (report) => changes.push(report),
    ...options,
  })
  server.start()
  return { server, clock, votes, appends, changes }
}

export const vote = (term: number, candidateId: number): RequestVoteArgs => ({
  term,
  candidateId,
})

export const heartbeat = (term: number, leaderId: number): AppendEntriesArgs => ({
  term,
  leaderId,
})

/** One server of three, with its own timing or random numbers. */
export function serverWith(options: ServerOptions) {
  return startServer(3, options)
}

/** A server that hasn't been started. */
export function unstartedServer() {
  const clock = new VirtualClock()
  const server = new ConsensusModule({
    id: 0,
    peers: [],
    clock,
    random: () => 0,
    logger: silentLogger,
  })
  return { server, clock }
}

/** The shortest election timeout. Unless a test says otherwise, all are about this long. */
export const TIMEOUT_MS = 150
/** A server that polls its deadline notices a timeout up to this much later. */
export const POLL_MS = 60
/** A server that counts ticks, as etcd does, times out up to one tick early. */
export const TICK_MS = 25
/** No server has timed out yet this long after a reset. */
export const ALMOST_TIMEOUT_MS = TIMEOUT_MS - TICK_MS - 1

/** Advances the clock to the server's next election. @returns how long that took. */
export function timeOut(
  server: ConsensusModule,
  clock: VirtualClock,
  maxMs = TIMEOUT_MS,
) {
  const { term } = server.report()
  let waitedMs = 0
  while (server.report().term === term && waitedMs <= maxMs + POLL_MS) {
    clock.advance(1)
    waitedMs += 1
  }
  return waitedMs
}
