/**
 * How a server gets its cluster: it founds one, joins one, or stops because it lacks the
 * data that its ID once had. An empty server can't tell its first start from a lost
 * disk, so it asks its peers before it founds a cluster, as etcd does.
 */
import type { Logger } from 'pino'
import { type ClusterIdentity, hasStarted } from '../cluster-identity.ts'
import type { PlacedConfiguration } from '../messages.ts'
import type { ConsensusModule } from '../raft.ts'
import { Admin } from './admin.ts'
import { StartError } from './errors.ts'
import type { StoredIdentity } from './identity.ts'
import { formatMember, fromRaftMember, type Member } from './members.ts'
import { fetchStatus, type PeerNetwork, type PeerStatus } from './peer-checks.ts'
import { RateLimitedWarnings } from './warnings.ts'

/** How long to wait for silent peers. One that starts a moment later may have data. */
const FOUNDING_DELAY_MS = 3_000
/** A lone founder has nobody to ask, but its cluster may have grown and be calling. */
const LONE_FOUNDING_DELAY_MS = 500
/** How often to ask peers during that time, and after it. */
const EAGER_INTERVAL_MS = 100
const IDLE_INTERVAL_MS = 1_000

/** Matches no cluster ID. */
const NO_CLUSTER = '(not known yet)'

export interface BootstrapOptions {
  readonly id: number
  /** The initial members, used until the log has its own. Empty for a joining server. */
  readonly members: readonly Member[]
  /** Servers to contact in order to join the cluster. */
  readonly join: readonly string[]
  /** Called when the cluster turns this server away. It no longer takes part. */
  readonly onRejected?: (error: Error) => void
  readonly logger: Logger
}

export class Bootstrap implements ClusterIdentity {
  awaited: string | null
  readonly network: PeerNetwork
  private readonly options: BootstrapOptions
  private readonly stored: StoredIdentity
  private readonly consensus: () => ConsensusModule
  private readonly warnings: RateLimitedWarnings
  private readonly stopController = new AbortController()
  private hasAsked = false
  private rejection: Error | null = null

  constructor(
    options: BootstrapOptions,
    stored: StoredIdentity,
    consensus: () => ConsensusModule,
    network: PeerNetwork,
  ) {
    this.options = options
    this.stored = stored
    this.consensus = consensus
    this.network = network
    this.warnings = new RateLimitedWarnings(options.logger)
    // It could otherwise follow a survivor of the cluster that came before a restore.
    this.awaited = options.join.length > 0 ? NO_CLUSTER : null
  }

  get cluster(): string | null {
    return this.stored.cluster
  }

  join(cluster: string): void {
    this.stored.join(cluster)
  }

  get isWaiting(): boolean {
    return this.isBlank && !this.hasAsked
  }

  onDataLoss(cluster: string, reportedBy: number): void {
    // A supervisor will restart us, perhaps at a time when nobody is there to ask.
    this.stored.markRejected(cluster)
    this.reject(this.dataLossError(cluster, `server ${reportedBy}`))
  }

  onOtherCluster(cluster: string): void {
    this.warnings.say(
      `clusters ${this.cluster} and ${cluster} share addresses, and clients could write ` +
        'to both; see "Two clusters" in docs/running.md',
    )
  }

  /** Call this before Raft starts. @throws StartError */
  prepare(): void {
    const { configurations } = this.consensus()
    this.stored.mustBeOf(this.options.id, this.options.join.length > 0 && !this.isEmpty)
    const rejectedBy = this.isEmpty ? this.stored.rejectedBy() : null
    if (rejectedBy) throw this.dataLossError(rejectedBy, 'its last start')
    configurations.cluster = this.cluster
    // Its entries may be from a first election that another cluster ID went on to win.
    if (!this.isEmpty) this.awaited = null
  }

  /** Unless `--join` says what to do, finds out from the peers in `--cluster`. */
  start(own: Member): void {
    const { id, members } = this.options
    const peers = members.filter((each) => each.id !== id).map(({ http }) => http)
    if (members.length === 0) return
    this.askPeers(peers)
      .then(() => this.joinIfNeeded(own, peers))
      .catch((error) => this.reject(error))
  }

  /** Two servers that were each restored are strangers, and would never meet. */
  async warnOfOtherClusters(listed: readonly Member[]): Promise<void> {
    const { configurations } = this.consensus()
    const strangers = listed.filter(({ id }) => !configurations.isMember(id))
    for (const { http } of this.cluster ? strangers : []) {
      const { cluster } = (await fetchStatus(this.network, http)) ?? {}
      if (cluster && cluster !== this.cluster) this.onOtherCluster(cluster)
    }
  }

  stop(): void {
    this.stopController.abort()
  }

  /**
   * Asks to be added to the cluster, retrying until this server is a member.
   *
   * @throws NotDone if it's rejected for good.
   * @throws StartError if its data is missing, or belongs to another cluster.
   */
  async askToJoin(own: Member, servers: readonly string[]): Promise<void> {
    const { logger } = this.options
    const { signal } = this.stopController
    const transport = this.network.connect()
    const admin = new Admin({
      ...this.network,
      servers,
      transport,
      signal,
      onRedirect: (from, to) => logger.info(`${from} redirected to the leader, ${to}`),
      onRetry: (reason) => logger.warn(`retrying the join: ${reason}`),
    })
    try {
      if (await this.needsAdding(own, admin)) {
        logger.info(
          { join: servers },
          `joining the cluster through ${servers.join(' or ')}`,
        )
        const { members } = await admin.add(own)
        const ids = members.map(({ id }) => id).join(', ')
        logger.info({ members }, `joined the cluster; its members are ${ids}`)
      }
    } catch (error) {
      if (!signal.aborted) throw error
    } finally {
      await transport.close()
    }
    if (this.rejection) throw this.rejection
  }

  /** Joins the cluster that its peers have, or finishes a join that a crash cut short. */
  private async joinIfNeeded(own: Member, peers: readonly string[]): Promise<void> {
    if (!(this.cluster ?? this.awaited) || this.stopController.signal.aborted) return
    const { configurations } = this.consensus()
    const { latest, previous } = configurations
    const isIn = ({ configuration }: PlacedConfiguration) =>
      hasStarted(own.id, { ...configuration, unstarted: [] })
    const isAdded = latest.index > 0 && configurations.isOurs(latest) && isIn(latest)
    // The latest configuration may still be overwritten, but the one before it can't.
    if (isAdded && isIn(previous)) return
    const others = configurations.members.filter(({ id }) => id !== own.id)
    const servers = isAdded ? others.map((each) => fromRaftMember(each).http) : peers
    if (servers.length > 0) await this.askToJoin(own, servers)
  }

  private async needsAdding(own: Member, admin: Admin): Promise<boolean> {
    const status = await admin.statusWithLeader()
    this.stored.mustBeIn(status.cluster)
    if (this.detectDataLoss(status)) return false
    this.awaited = status.cluster
    // Only `--join` moves a member, and a removed one exits without being told twice.
    if (this.options.join.length === 0 && hasStarted(own.id, status)) return false
    // Don't trust our own log here: the cluster may have overwritten that entry.
    const { cluster, committed, members } = await admin.members()
    const isListed = members.some((each) => formatMember(each) === formatMember(own))
    return !(isListed && committed && cluster === this.awaited)
  }

  /** Keeps asking until this server has entries, or a peer has a cluster. */
  private async askPeers(peers: readonly string[]): Promise<void> {
    const { network } = this
    const { clock } = network
    const { configurations } = this.consensus()
    const isAlone = peers.length === 0
    const foundsAt = clock.now() + (isAlone ? LONE_FOUNDING_DELAY_MS : FOUNDING_DELAY_MS)
    // A server doesn't campaign under the configuration of another cluster.
    configurations.cluster = this.cluster ?? (this.isEmpty ? NO_CLUSTER : null)
    while (this.isBlank && !this.stopController.signal.aborted) {
      const responses = await Promise.all(
        peers.map((peer) => fetchStatus(network, peer)),
      )
      if (!this.isBlank || this.stopController.signal.aborted) break
      const statuses = responses.filter((status) => status !== null)
      if (statuses.some((status) => this.detectDataLoss(status))) return
      this.awaited = statuses.find(({ cluster }) => cluster)?.cluster ?? null
      const haveAllResponded = !isAlone && statuses.length === peers.length
      this.hasAsked ||=
        this.awaited !== null || haveAllResponded || clock.now() >= foundsAt
      if (this.awaited) break
      // Leave the election to a peer with entries, such as one upgraded from part 6.
      const mayFound = this.hasAsked && statuses.every(({ log }) => log.last === 0)
      configurations.cluster = mayFound ? null : NO_CLUSTER
      const delayMs = clock.now() < foundsAt ? EAGER_INTERVAL_MS : IDLE_INTERVAL_MS
      await new Promise<void>((resolve) => clock.setTimeout(resolve, delayMs))
    }
    configurations.cluster = this.cluster ?? this.awaited
  }

  private detectDataLoss(peer: PeerStatus): boolean {
    if (!peer.cluster || !this.isEmpty || !hasStarted(this.options.id, peer))
      return false
    this.onDataLoss(peer.cluster, peer.id)
    return true
  }

  private reject(error: Error): void {
    if (this.stopController.signal.aborted) return
    this.rejection = error
    this.stop()
    this.consensus().stop()
    this.options.onRejected?.(error)
  }

  private dataLossError(cluster: string, source: string): StartError {
    const { id } = this.options
    return new StartError(
      `server ${id} has no data, but cluster ${cluster} has already had a server ${id}, ` +
        `according to ${source}. IDs are never reused: start it with its original ` +
        '--data, or give it a new --id and an empty directory. If its disk is lost, see ' +
        '"A lost disk" in docs/running.md',
    )
  }

  private get isEmpty(): boolean {
    return this.consensus().report().lastLogIndex === 0
  }

  private get isBlank(): boolean {
    return this.cluster === null && this.isEmpty
  }
}
