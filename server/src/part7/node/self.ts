/**
 * This server's own membership: its address, and how it joins and leaves the cluster.
 */
import type { Logger } from 'pino'
import type { PlacedConfiguration } from '../../../../part7/src/messages.ts'
import type { ConsensusModule } from '../../../../part7/src/raft.ts'
import { UsageError } from '../../errors.ts'
import { formatMember, fromRaftMember, hostOf, type Member } from '../../members.ts'
import type { StoredIdentity } from '../cluster/identity.ts'
import type { MembershipView } from '../cluster/membership.ts'
import { type Embedding, settingName } from '../embedding.ts'
import type { Bootstrap } from './bootstrap.ts'
import { fetchOnce } from './peer-checks.ts'

/** How often a server without a leader checks whether it has been removed. */
const REMOVAL_CHECK_INTERVAL_MS = 3_000
const ADDRESS_ADVICE = 'use --join or add-server to update its address'
const EMBEDDED_ADDRESS_ADVICE =
  'put that address back in `cluster`, or replace this server. To restore a backup at ' +
  'a new address, give `restore` its `--address`'

export interface LocalMemberOptions {
  readonly id: number
  /** From `--address`. The fallbacks are `explicit`, the log, then `listed`. */
  readonly own?: Member
  /** Its address in the default cluster, if it has one. */
  readonly listed?: Member
  /** The cluster from `--cluster`, if that was given. */
  readonly explicit?: readonly Member[]
  /** Servers to contact in order to join the cluster. */
  readonly join: readonly string[]
  /** Host names to accept in addition to those of the members. */
  readonly allowHosts?: readonly string[]
  /** Called when this server has been permanently removed from the cluster. */
  readonly onRemoved?: () => void
  /** The operational log. */
  readonly logger: Logger
  /** @internal */
  readonly embedding?: Embedding
}

export class LocalMember {
  private readonly options: LocalMemberOptions
  private readonly consensus: ConsensusModule
  private readonly identity: StoredIdentity
  private readonly bootstrap: Bootstrap
  /** Where this server listens. */
  readonly own: Member
  private removalCheckTimer: unknown
  /** The accepted host names, and the configuration they were computed from. */
  private hostsCache: { by: PlacedConfiguration | null; hosts: readonly string[] } = {
    by: null,
    hosts: [],
  }

  /** @throws UsageError if the server's address is unknown. */
  constructor(
    options: LocalMemberOptions,
    consensus: ConsensusModule,
    identity: StoredIdentity,
    bootstrap: Bootstrap,
  ) {
    this.options = options
    this.consensus = consensus
    this.identity = identity
    this.bootstrap = bootstrap
    this.own = this.resolveAddress()
  }

  /** The other members, according to this server's log. */
  private get otherMembers(): readonly Member[] {
    const { configurations } = this.consensus
    const { latest } = configurations
    const isOurs = latest.index === 0 || configurations.isOurs(latest)
    const members = isOurs ? configurations.members : []
    return members.filter(({ id }) => id !== this.options.id).map(fromRaftMember)
  }

  /** The host names that clients may use to reach the cluster. */
  get hosts(): readonly string[] {
    const { latest } = this.consensus.configurations
    if (latest !== this.hostsCache.by) {
      const names = [this.own, ...this.otherMembers].map(({ http }) => hostOf(http))
      const { allowHosts = [] } = this.options
      this.hostsCache = { by: latest, hosts: [...new Set([...names, ...allowHosts])] }
    }
    return this.hostsCache.hosts
  }

  /** @param isBlocked whether this server is deliberately isolated from its peers. */
  start(isBlocked: () => boolean): void {
    this.warnIfLogDiffers()
    this.noteConfiguration()
    // With --join, `join` does this. Either way, `onRejected` gets the error.
    if (this.options.join.length === 0) this.startUp().catch(() => {})
    this.watchForRemoval(isBlocked)
  }

  stop(): void {
    this.bootstrap.stop()
    this.bootstrap.network.clock.clearTimeout(this.removalCheckTimer)
  }

  /**
   * Asks to be added to the cluster, retrying until this server is a member.
   *
   * @throws NotDone if it's rejected for good.
   * @throws StartError if its data is missing, or belongs to another cluster.
   */
  async join(): Promise<void> {
    if (this.options.join.length > 0) await this.startUp()
  }

  private startUp(): Promise<void> {
    return this.bootstrap.run(this.own, this.options.explicit ?? [])
  }

  /**
   * Reacts to a possible configuration change. It waits one event loop turn, so that the
   * change has taken effect and waiting clients have their responses.
   */
  noteConfiguration(): void {
    this.bootstrap.network.clock.setTimeout(() => {
      if (this.consensus.role === 'Dead') return
      const { configurations, commitIndex } = this.consensus
      this.bootstrap.noteCommitted()
      const { id, onRemoved } = this.options
      if (configurations.isRemoved(id, commitIndex)) onRemoved?.()
    }, 0)
  }

  /** A server that was offline when it was removed is never told, so it has to ask. */
  private watchForRemoval(isBlocked: () => boolean): void {
    const { id, onRemoved } = this.options
    const { network } = this.bootstrap
    this.removalCheckTimer = network.clock.setTimeout(() => {
      this.watchForRemoval(isBlocked)
      if (this.consensus.report().leaderId !== null || isBlocked()) return
      // Ask them all at once, or a frozen server would use up the time of the others.
      const checks = this.otherMembers.map(async ({ http }) => {
        const reply = await fetchOnce<MembershipView>(network, http, '/members')
        const view = reply.outcome === 'done' ? reply.result : null
        const { cluster } = this.identity
        if (cluster && view?.committed && view.cluster && view.cluster !== cluster)
          this.bootstrap.onOtherCluster(view.cluster)
        const isCurrent = view?.cluster === cluster && view.committed
        if (!isCurrent || !view.removed.includes(id) || this.consensus.role === 'Dead')
          throw new Error(`${http} knows of no removal`)
      })
      Promise.any(checks).then(onRemoved, () => {})
    }, REMOVAL_CHECK_INTERVAL_MS)
  }

  /** The command line comes first, then the log, then the default cluster. */
  private resolveAddress(): Member {
    const { id, listed, explicit } = this.options
    const explicitMember =
      this.options.own ?? explicit?.find((member) => member.id === id)
    if (explicitMember) return explicitMember
    const { members } = this.consensus.configurations
    const loggedMember = members.find((member) => member.id === id)
    if (loggedMember) return fromRaftMember(loggedMember)
    if (listed) return listed
    throw new UsageError(
      `the cluster has no server ${id}; give its --address, and use --join to add it`,
    )
  }

  /**
   * `--cluster` only applies on the first start. After that, the log takes precedence.
   */
  private warnIfLogDiffers(): void {
    const { explicit, logger, join, embedding } = this.options
    const { configurations } = this.consensus
    const { latest } = configurations
    if (latest.index > 0 && !configurations.isOurs(latest)) {
      logger.warn('its log ends in another cluster; waiting for a leader or a restore')
      return
    }
    const members = latest.configuration.members.map(fromRaftMember)
    const loggedMembers = members.map(formatMember).join(',')
    if (
      latest.index > 0 &&
      explicit &&
      loggedMembers !== explicit.map(formatMember).join(',')
    ) {
      const list = settingName('cluster', embedding?.machine)
      logger.warn(`ignoring ${list}; the members in the log are ${loggedMembers}`)
    }
    const loggedMember = members.find(({ id }) => id === this.own.id)
    if (loggedMember && formatMember(loggedMember) !== formatMember(this.own)) {
      const text =
        `the cluster lists it as ${formatMember(loggedMember)}, not ${formatMember(this.own)}; ` +
        (embedding ? EMBEDDED_ADDRESS_ADVICE : ADDRESS_ADVICE)
      logger.warn(text)
      embedding?.onProblem('wrong address', text)
    }
    if (members.length === 0 && join.length === 0) {
      logger.info(
        `waiting to be added to a cluster as ${formatMember(this.own)}; run add-server, ` +
          'or restart it with --join',
      )
    }
  }
}
