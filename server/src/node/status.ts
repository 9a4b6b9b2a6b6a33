/** Tracks the state of a server and its peers, for operators. */
import type { Logger } from 'pino'
import { realClock } from '../http/transport.ts'
import type { Member } from '../members.ts'
import type { Gauges, Part, Report } from '../part.ts'
import { type AppliedChange, toAppliedChange } from './applied.ts'

/** A ready server has heard from its leader within this time. */
export const MAX_SILENCE_MS = 1_000
/** A ready server is at most this far behind its leader. */
const MAX_LAG_ENTRIES = 1_000

/** What is tracked of a ConsensusModule. */
export interface Consensus {
  readonly log: readonly { readonly term: number; readonly command: string | null }[]
  readonly lastApplied: number
  readonly nextIndex: ReadonlyMap<number, number>
  readonly matchIndex: ReadonlyMap<number, number>
  /** Only with ReadIndex. */
  readonly reads?: { readonly confirmed: { readonly beganAt: number } }
  report(): Report
}

/** An AppendEntries without entries, or its reply. */
export interface Heartbeat {
  readonly kind: 'request' | 'reply'
  readonly from: number
  readonly args: object
}

interface HeartbeatReply {
  readonly success: boolean
  readonly conflictTerm?: number
  readonly conflictIndex?: number
}

export interface StatusOptions {
  readonly part: Part
  readonly consensus: () => Consensus
  readonly service: { gauge(): Gauges }
  readonly logger: Logger
}

export class StatusTracker {
  private readonly options: StatusOptions
  /** When each peer's last heartbeat or heartbeat reply arrived, keyed by ID. */
  private readonly heardAt = new Map<number, number>()
  /** Servers that are missing entries they had acknowledged. */
  private readonly peersWithLostEntries = new Set<number>()
  /** The highest commit index that leaders have sent. */
  private leaderCommit = 0
  /** `lastApplied` and the time when this server last advanced or was caught up. */
  private progress = { to: 0, at: realClock.now() }

  constructor(options: StatusOptions) {
    this.options = options
  }

  /** Records a heartbeat or a heartbeat reply. */
  noteHeartbeat({ kind, from, args }: Heartbeat): void {
    this.heardAt.set(from, realClock.now())
    if (kind === 'reply') this.detectLostEntries(from, args as HeartbeatReply)
    else this.trackProgress(args as { leaderCommit: number })
  }

  /** The body of `GET /status`. */
  report(isBlocked: boolean, members: readonly Member[], peerIds: readonly number[]) {
    const {
      leaderId,
      firstLogIndex = 1,
      lastLogIndex,
      isLeader,
      ...report
    } = this.consensus.report()
    return {
      ...report,
      leader: leaderId,
      log: { first: firstLogIndex, last: lastLogIndex },
      blocked: isBlocked,
      ...this.options.service.gauge(),
      members,
      peers: peerIds.map((id) => ({ id, ...this.peerStatus(id, isLeader) })),
    }
  }

  /** Milliseconds since the last contact with the leader, or null if none is known. */
  leaderHeardMsAgo(): number | null {
    const { isLeader, leaderId } = this.consensus.report()
    if (leaderId === null) return null
    // For the leader itself, use the last time a quorum confirmed its leadership.
    const reads = this.options.part.HAS.readIndex ? this.consensus.reads : undefined
    const heardAt = isLeader ? reads?.confirmed.beganAt : this.heardAt.get(leaderId)
    if (heardAt === undefined || heardAt === Number.NEGATIVE_INFINITY) return null
    return realClock.now() - heardAt
  }

  /** Why this server shouldn't receive requests now, or null if it's ready. */
  whyNotReady(): string | null {
    const { isLeader, lastApplied } = this.consensus.report()
    const heardMsAgo = this.leaderHeardMsAgo()
    const lagEntries = this.leaderCommit - lastApplied
    const stuckMs = lagEntries > 0 ? realClock.now() - this.progress.at : 0
    return readinessProblem({ isLeader, heardMsAgo, behind: lagEntries, stuckMs })
  }

  /** The applied changes that are still in the log, in order. */
  *applied(): Iterable<AppliedChange> {
    const { log, lastApplied } = this.consensus
    const { firstLogIndex = 1 } = this.consensus.report()
    for (let index = firstLogIndex; index <= lastApplied; index += 1) {
      const entry = log[index - firstLogIndex]
      const change = entry && toAppliedChange(this.options.part, { index, ...entry })
      if (change) yield change
    }
  }

  private get consensus(): Consensus {
    return this.options.consensus()
  }

  /** The last contact with a peer and, on the leader, its replication progress. */
  private peerStatus(id: number, isLeader: boolean): object {
    const heardAt = this.heardAt.get(id)
    const heardMsAgo =
      heardAt === undefined ? null : Math.round(realClock.now() - heardAt)
    if (!isLeader) return { heardMsAgo }
    const { nextIndex, matchIndex } = this.consensus
    return {
      heardMsAgo,
      nextIndex: nextIndex.get(id),
      matchIndex: matchIndex.get(id),
    }
  }

  private trackProgress({ leaderCommit }: { leaderCommit: number }): void {
    const { lastApplied } = this.consensus
    const isStuck = lastApplied < this.leaderCommit && lastApplied === this.progress.to
    if (!isStuck) this.progress = { to: lastApplied, at: realClock.now() }
    this.leaderCommit = Math.max(this.leaderCommit, leaderCommit)
  }

  /** Reports a follower that is missing an entry it had acknowledged. */
  private detectLostEntries(
    from: number,
    { success, conflictTerm = 0, conflictIndex = 0 }: HeartbeatReply,
  ) {
    if (success || conflictIndex === 0 || this.peersWithLostEntries.has(from)) return
    const matchIndex = this.consensus.matchIndex.get(from) ?? 0
    if (conflictIndex > matchIndex) return
    // The hint names a whole term, which may begin with entries that do match ours.
    const { lastLogIndex } = this.consensus.report()
    const { term = conflictTerm } =
      this.consensus.log.at(matchIndex - lastLogIndex - 1) ?? {}
    if (conflictTerm > 0 && conflictTerm === term) return
    this.peersWithLostEntries.add(from)
    const problem = `server ${from} lost acknowledged entries from ${conflictIndex}`
    const { part, logger } = this.options
    const advice = part.HAS.membership
      ? 'remove it, then add it with a new ID and an empty data directory'
      : 'stop it, and the others will continue without it'
    logger.error(`${problem}; ${advice}`)
  }
}

/** Why a server shouldn't receive requests now, or null if it's ready. */
export function readinessProblem(server: {
  readonly isLeader: boolean
  /** Null if no leader is known. */
  readonly heardMsAgo: number | null
  /** The number of committed entries that it has not applied. */
  readonly behind: number
  /** How long it has been behind without making progress. */
  readonly stuckMs?: number
}): string | null {
  const { isLeader, heardMsAgo, behind, stuckMs = 0 } = server
  if (isLeader) return null
  if (heardMsAgo === null || heardMsAgo > MAX_SILENCE_MS)
    return 'no contact with a leader'
  if (stuckMs > MAX_SILENCE_MS) return 'behind the leader and not catching up'
  return behind > MAX_LAG_ENTRIES ? `${behind} entries behind the leader` : null
}
