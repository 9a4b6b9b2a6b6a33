/**
 * Raft assumes that the server behind an ID remembers its votes and its log, and that
 * all servers share one history. An operator can break both, so we check one rule
 * before Raft sees a request: only a server with a member's data may act as that member.
 *
 * Each request names the sender's cluster, and says whether the receiver has stored
 * entries for it. In `operation`, bootstrap.ts applies the rule to first starts, and
 * peer-checks.ts to moves.
 */
import type { AppendEntriesArgs, RequestVoteArgs } from './messages.ts'
import type { ConsensusModule } from './raft.ts'

/** The cluster that a server belongs to. */
export interface ClusterIdentity {
  /** Null until it is known to be committed. */
  readonly cluster: string | null
  join(cluster: string): void
  /** Until then, the only cluster that it may join, if it has chosen one. */
  readonly awaited?: string | null
  /** True while an empty server is still asking its peers, or waiting to be added. */
  readonly isWaiting?: boolean
  /** Called when this server turns out to lack the data that its ID once had. */
  onDataLoss?(cluster: string, reportedBy: number): void
  /** Called when a server of another cluster takes this one for its peer. */
  onOtherCluster?(cluster: string): void
}

/** Sent with every request. */
export interface RequestHeader {
  /** The sender's cluster ID, or '' if it has none. */
  readonly cluster: string
  /** If not, the ID comes from the sender's log, where it may still be overwritten. */
  readonly isCommitted: boolean
  /** Whether that cluster has stored entries on a server with the receiver's ID. */
  readonly expectsData: boolean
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
    }
  }

  /**
   * A peer may send only its committed cluster ID, and record no first starts.
   * An empty server takes itself for a started member, unless it has asked to join.
   */
  legacyHeader(cluster: string): RequestHeader {
    const isCommitted = cluster !== ''
    const isListed = this.consensus.configurations.isMember(this.id)
    const isNew = this.isEmpty && this.identity.awaited
    return { cluster, isCommitted, expectsData: isCommitted && isListed && !isNew }
  }

  /** @returns why the request must be rejected, or null if Raft may handle it. */
  objectionTo(from: number, sender: RequestHeader, args: object): string | null {
    const { id, identity } = this
    const ownCluster = identity.cluster ?? identity.awaited ?? null
    if (ownCluster !== null && sender.cluster !== ownCluster) {
      if (identity.cluster && sender.isCommitted)
        identity.onOtherCluster?.(sender.cluster)
      const theirs = sender.cluster || 'none'
      return `server ${id} belongs to cluster ${ownCluster}, but server ${from} to ${theirs}`
    }
    // A log from part 6 names no cluster, so we have to trust it.
    const isForeign = this.cluster !== '' && this.cluster !== sender.cluster
    if (sender.expectsData && (this.isEmpty || isForeign)) {
      identity.onDataLoss?.(sender.cluster, from)
      return `server ${id} has lost its data; remove it, and add it with a new ID`
    }
    const isVote = (args as Partial<RequestVoteArgs>).candidateId !== undefined
    return isVote && identity.isWaiting ? `server ${id} has not joined a cluster` : null
  }

  /** Before Raft handles a request: a server joins the cluster of the leader it follows. */
  noteRequest(sender: RequestHeader, args: object): void {
    const { leaderId, term = 0 } = args as Partial<AppendEntriesArgs>
    const { currentTerm, role } = this.consensus
    const willFollow = term > currentTerm || (term === currentTerm && role !== 'Leader')
    if (leaderId !== undefined && willFollow && sender.isCommitted)
      this.identity.join(sender.cluster)
  }

  /** The committed cluster ID, or else the one in the log. */
  private get cluster(): string {
    const { index, configuration } = this.consensus.configurations.latest
    return this.identity.cluster ?? (index > 0 ? (configuration.cluster ?? '') : '')
  }

  private get isEmpty(): boolean {
    const { base, log } = this.consensus
    return base.index + log.length === 0
  }
}
