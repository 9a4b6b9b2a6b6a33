/** Tracks the state of a server and its peers, for operators. */
import type { Logger } from 'pino'
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  AppliedEntry,
} from '../../../part7/src/messages.ts'
import type { ConsensusModule } from '../../../part7/src/raft.ts'
import type { Message } from '../../../part7/src/server.ts'
import type { KeyValueService } from '../../../part7/src/service.ts'
import { type Entry, toEntry } from '../../../part7/src/sessions.ts'
import { realClock } from '../http/transport.ts'
import type { StoredIdentity } from '../part7/cluster/identity.ts'
import type { Membership } from '../part7/cluster/membership.ts'

/** A log entry that writes to the store, as opposed to one that manages a session. */
export type AppliedChange = { readonly index: number; readonly term: number } & Exclude<
  Entry,
  { op: 'register' | 'keep' }
>

/** A ready server has heard from its leader within this time. */
const MAX_SILENCE_MS = 1_000
/** A ready server is at most this far behind its leader. */
const MAX_LAG_ENTRIES = 1_000

export interface StatusOptions {
  readonly consensus: () => ConsensusModule
  readonly service: KeyValueService
  readonly membership: Membership
  readonly identity: StoredIdentity
  /** The address where this server listens for its peers. */
  readonly raftAddress?: () => string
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
  noteHeartbeat({ kind, from, args }: Message): void {
    this.heardAt.set(from, realClock.now())
    if (kind === 'reply') this.detectLostEntries(from, args as AppendEntriesReply)
    else this.trackProgress(args as AppendEntriesArgs)
  }

  /** The body of `GET /status`. */
  report(isBlocked: boolean): object {
    const { service, membership, identity } = this.options
    const { leaderId, firstLogIndex, lastLogIndex, isLeader, ...report } =
      this.consensus.report()
    const { peers, log, base } = this.consensus
    const { members, learner, removed } = membership.view()
    const { unstarted = [] } = this.consensus.configurations.latest.configuration
    const serviceStats = service.gauge()
    return {
      ...report,
      leader: leaderId,
      cluster: identity.cluster,
      log: { first: firstLogIndex, last: lastLogIndex },
      lastLogTerm: log.at(-1)?.term ?? base.term,
      blocked: isBlocked,
      ...serviceStats,
      clients: serviceStats.clients + membership.clients,
      members,
      learner,
      removed,
      unstarted: unstarted.filter((id) => !removed.includes(id)),
      raft: this.options.raftAddress?.(),
      peers: peers.map(({ id }) => ({ id, ...this.peerStatus(id, isLeader) })),
    }
  }

  /** The best target for a leadership transfer: responsive and most up to date. */
  successor(): number | null {
    return this.consensus.changes.successor(MAX_SILENCE_MS)
  }

  /** Milliseconds since the last contact with the leader, or null if none is known. */
  leaderHeardMsAgo(): number | null {
    const { isLeader, leaderId } = this.consensus.report()
    if (leaderId === null) return null
    // For the leader itself, use the last time a quorum confirmed its leadership.
    const { confirmed } = this.consensus.reads
    const heardAt = isLeader ? confirmed.beganAt : this.heardAt.get(leaderId)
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
    const { log, base, lastApplied } = this.consensus
    for (let index = base.index + 1; index <= lastApplied; index += 1) {
      const entry = log[index - 1 - base.index]
      const change = entry && toAppliedChange({ index, ...entry })
      if (change) yield change
    }
  }

  private get consensus(): ConsensusModule {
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

  private trackProgress({ leaderCommit }: AppendEntriesArgs): void {
    const { lastApplied } = this.consensus
    const isStuck = lastApplied < this.leaderCommit && lastApplied === this.progress.to
    if (!isStuck) this.progress = { to: lastApplied, at: realClock.now() }
    this.leaderCommit = Math.max(this.leaderCommit, leaderCommit)
  }

  /** Reports a follower that is missing an entry it had acknowledged. */
  private detectLostEntries(
    from: number,
    { success, conflictTerm = 0, conflictIndex = 0 }: AppendEntriesReply,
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
    this.options.logger.error(
      `${problem}; remove it, then add it with a new ID and an empty data directory`,
    )
  }
}

export function toAppliedChange({
  index,
  term,
  command,
}: AppliedEntry): AppliedChange | null {
  const entry = command === null ? null : toEntry(command)
  if (!entry || entry.op === 'register' || entry.op === 'keep') return null
  return { index, term, ...entry }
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
