/** Adds the cluster's identity and membership to a server's status. */
import * as part from '../../../../part7/src/api.ts'
import type { ConsensusModule } from '../../../../part7/src/raft.ts'
import { MAX_SILENCE_MS, type StatusOptions, StatusTracker } from '../../node/status.ts'
import type { StoredIdentity } from '../cluster/identity.ts'
import type { Membership } from '../cluster/membership.ts'

export interface ClusterStatusOptions extends Omit<StatusOptions, 'part'> {
  readonly consensus: () => ConsensusModule
  readonly membership: Membership
  readonly identity: StoredIdentity
  /** The address where this server listens for its peers. */
  readonly raftAddress?: () => string
}

export class ClusterStatus extends StatusTracker {
  private readonly cluster: ClusterStatusOptions

  constructor(options: ClusterStatusOptions) {
    super({ ...options, part })
    this.cluster = options
  }

  /** The body of `GET /status`. */
  clusterReport(isBlocked: boolean): object {
    const { consensus, membership, identity, raftAddress } = this.cluster
    const { peers, log, base, configurations } = consensus()
    const { members, learner, removed } = membership.view()
    const { unstarted = [] } = configurations.latest.configuration
    const report = this.report(
      isBlocked,
      members,
      peers.map(({ id }) => id),
    )
    return {
      ...report,
      cluster: identity.cluster,
      lastLogTerm: log.at(-1)?.term ?? base.term,
      clients: report.clients + membership.clients,
      learner,
      removed,
      unstarted: unstarted.filter((id) => !removed.includes(id)),
      raft: raftAddress?.(),
    }
  }

  /** The best target for a leadership transfer: responsive and most up to date. */
  successor(): number | null {
    return this.cluster.consensus().changes.successor(MAX_SILENCE_MS)
  }
}
