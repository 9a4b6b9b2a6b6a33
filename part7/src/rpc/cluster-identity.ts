/**
 * Raft assumes that the server behind an ID remembers its votes and its log, and that
 * all servers share one history. An operator can break both, so we check one rule
 * before Raft sees a request: only a server with a member's data may act as that member.
 *
 * Each request names the sender's cluster, and says whether the receiver has stored
 * entries for it. In `operation`, start-up.ts applies the rule to first starts, and
 * peer-checks.ts to moves.
 */
import type { AppendEntriesArgs, RequestVoteArgs } from '../messages.ts'
import type { ConsensusModule } from '../raft.ts'

/** The cluster that a server belongs to. */
export interface ClusterIdentity {
  /** Null until it is known to be committed. */
  readonly cluster: string | null
  join(cluster: string): void
  /** Until then, the only cluster that it may join, if it has chosen one. */
  readonly awaited?: string | null
  /** True while an empty server is still asking its peers, or waiting to be added. */
  readonly isWaiting?: boolean
  /** True while it accepts no requests at all. */
  readonly isClosed?: boolean
  /** True once it has seen the entry commit that makes it a member with data. */
  readonly isStarted?: boolean
  /** Called when this server turns out to lack the data that its ID once had. */
  onDataLoss?(cluster: string, reportedBy: number, address?: string): void
  /** Called when a server of another cluster takes this one for its peer. */
  onOtherCluster?(cluster: string): void
  /** Whether a cluster runs another state machine than this server. */
  runsOtherMachine?(cluster: string): boolean
}

/** Sent with every request. */
export interface RequestHeader {
  /** The sender's cluster ID, if it has one. */
  readonly cluster: string | null
  /** If not, the ID comes from the sender's log, where it may still be overwritten. */
  readonly isCommitted: boolean
  /** Whether that cluster has stored entries on a server with the receiver's ID. */
  readonly expectsData: boolean
  /** The sender's own, for error messages. */
  readonly address?: string | undefined
}

/** Whether a server with this ID has stored entries, according to a configuration. */
export function hasStarted(
  id: number,
  configuration: {
    readonly members: readonly { readonly id: number }[]
    readonly removed: readonly number[]
    readonly unstarted?: readonly number[]
  },
): boolean {
  const { members, removed, unstarted = [] } = configuration
  const isMember = members.some((member) => member.id === id)
  return removed.includes(id) || (isMember && !unstarted.includes(id))
}

type Request = AppendEntriesArgs & RequestVoteArgs

export class IdentityCheck {
  private readonly id: number
  private readonly consensus: ConsensusModule
  private readonly identity: ClusterIdentity

  constructor(id: number, consensus: ConsensusModule, identity: ClusterIdentity) {
    this.id = id
    this.consensus = consensus
    this.identity = identity
  }

  headerFor(peerId: number): RequestHeader {
    const { cluster } = this
    const { configuration } = this.consensus.configurations.latest
    return {
      cluster,
      isCommitted: this.identity.cluster !== null,
      expectsData:
        configuration.cluster === cluster && hasStarted(peerId, configuration),
      address: configuration.members.find(({ id }) => id === this.id)?.address,
    }
  }

  /** @returns why the request must be rejected, or null if Raft may handle it. */
  checkIdentity(from: number, sender: RequestHeader, args: object): string | null {
    const { id, identity } = this
    const { currentTerm } = this.consensus
    const { leaderId, candidateId, term = 0 } = args as Partial<Request>
    if (identity.isClosed) return `server ${id} has not joined a cluster`
    const ownCluster = identity.cluster ?? identity.awaited ?? null
    if (ownCluster !== null && sender.cluster !== ownCluster) {
      if (identity.cluster && sender.cluster && sender.isCommitted)
        identity.onOtherCluster?.(sender.cluster)
      const theirs = sender.cluster ?? 'none'
      return `server ${id} belongs to cluster ${ownCluster}, but server ${from} to ${theirs}`
    }
    if (sender.cluster && identity.runsOtherMachine?.(sender.cluster))
      return `servers ${id} and ${from} run different state machines`
    // A log from part 6 names no cluster, so we have to trust it.
    const isForeign = this.cluster !== null && this.cluster !== sender.cluster
    const isFromLeader = leaderId !== undefined && term >= currentTerm
    const lacksData = this.isEmpty || isForeign || (isFromLeader && this.rulesOut(from))
    if (sender.cluster && sender.expectsData && lacksData) {
      identity.onDataLoss?.(sender.cluster, from, sender.address)
      return `server ${id} has lost its data; remove it, and add it with a new ID`
    }
    // A leader has every committed entry (§5.4), including the one that added us.
    if (isFromLeader && identity.isStarted && !sender.expectsData)
      return `server ${id} is a member, but server ${from} hasn't heard of it`
    if (candidateId === undefined) return null
    if (this.rulesOut(from)) return `server ${id} is the only member of its cluster`
    return identity.isWaiting ? `server ${id} has not joined a cluster` : null
  }

  /**
   * A sole member can elect itself, so it votes for no stranger, and none can win without
   * it. If one leads anyway, this server runs from an old copy of its data.
   */
  private rulesOut(otherId: number): boolean {
    const { configurations, votedFor } = this.consensus
    const { latest, members } = configurations
    const isAlone = members.length === 1 && configurations.isMember(this.id)
    const isKnown =
      votedFor === otherId || latest.configuration.removed.includes(otherId)
    return isAlone && !isKnown && latest.index > 0 && configurations.isOurs(latest)
  }

  /** Before Raft handles a request: a server joins the cluster of the leader it follows. */
  noteRequest(sender: RequestHeader, args: object): void {
    const { leaderId, term = 0 } = args as Partial<AppendEntriesArgs>
    const { currentTerm, role } = this.consensus
    const willFollow = term > currentTerm || (term === currentTerm && role !== 'Leader')
    if (leaderId !== undefined && willFollow && sender.cluster && sender.isCommitted)
      this.identity.join(sender.cluster)
  }

  /** The committed cluster ID, or else the one in the log. */
  private get cluster(): string | null {
    const { index, configuration } = this.consensus.configurations.latest
    return this.identity.cluster ?? ((index > 0 && configuration.cluster) || null)
  }

  private get isEmpty(): boolean {
    const { base, log } = this.consensus
    return base.index + log.length === 0
  }
}
