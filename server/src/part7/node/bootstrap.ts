/**
 * Gathers the facts for start-up.ts and acts on its decision, again and again, until this
 * server is a member under a leader.
 */
import type { Logger } from 'pino'
import { NotDone } from '../../../../part7/src/client.ts'
import type { ConsensusModule } from '../../../../part7/src/raft.ts'
import {
  type ClusterIdentity,
  hasStarted,
} from '../../../../part7/src/rpc/cluster-identity.ts'
import { StartError } from '../../errors.ts'
import { formatMember, fromRaftMember, type Member } from '../../members.ts'
import { RateLimitedWarnings } from '../../warnings.ts'
import type { StoredIdentity } from '../cluster/identity.ts'
import {
  contrastMachines,
  type Embedding,
  type MachineId,
  machineOf,
  settingName,
} from '../embedding.ts'
import { Admin, type PeerStatus } from '../http/admin.ts'
import { fetchOnce, type PeerNetwork, withTransport } from './peer-checks.ts'
import {
  cannotJoin,
  type Decision,
  decide,
  type Failure,
  type Peer,
} from './start-up.ts'

/** How long to wait for silent peers. One that starts a moment later may have data. */
const FOUNDING_DELAY_MS = 3_000
/** A lone founder has nobody to ask, but its cluster may have grown and be calling. */
const LONE_FOUNDING_DELAY_MS = 500
/** How long its own members get to appear, if `--join` leads to another cluster. */
const QUORUM_DELAY_MS = 5_000
/** How often to ask peers during the founding delay, and after it. */
const EAGER_INTERVAL_MS = 100
const IDLE_INTERVAL_MS = 1_000
/** How long to wait to be added before deciding again. The leader keeps working on it. */
const JOIN_ATTEMPT_MS = 5_000

export interface BootstrapOptions {
  readonly id: number
  /** The initial members, used until the log has its own. Empty for a joining server. */
  readonly members: readonly Member[]
  /** Servers to contact in order to join the cluster. */
  readonly join: readonly string[]
  /**
   * Called when the cluster turns this server away; stop the server then. By default, it
   * stops itself, and `startServer` throws if the directory was turned away before.
   */
  readonly onRejected?: (error: Error) => void
  readonly logger: Logger
  /** @internal */
  readonly embedding?: Embedding
}

export class Bootstrap implements ClusterIdentity {
  awaited: string | null = null
  readonly network: PeerNetwork
  private readonly options: BootstrapOptions
  private readonly stored: StoredIdentity
  private readonly consensus: () => ConsensusModule
  private readonly warnings: RateLimitedWarnings
  private readonly stopController = new AbortController()
  private decision: Decision = { row: 11, state: 'resume' }
  /** The members according to its last contact, in case that one disappears. */
  private learned: readonly Member[] = []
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
  }

  get cluster(): string | null {
    return this.stored.cluster
  }

  get isStarted(): boolean {
    return this.stored.isStarted
  }

  get isWaiting(): boolean {
    return (
      this.decision.state === 'wait' && !(this.cluster ?? this.awaited) && this.isEmpty
    )
  }

  get isClosed(): boolean {
    return this.decision.state === 'wait' && this.decision.isClosed === true
  }

  join(cluster: string): void {
    this.stored.join(cluster)
    this.consensus().configurations.cluster = this.cluster
  }

  /** Records in the directory what the committed configuration says about this server. */
  noteCommitted(): void {
    const { configurations, commitIndex } = this.consensus()
    const { index, configuration } = configurations.at(commitIndex)
    // Until the entry commits, another leader may still overwrite the cluster ID.
    const cluster = this.cluster ?? (index > 0 && configuration.cluster)
    if (!cluster) return
    this.join(cluster)
    // A leader appends a configuration only after the one before it has committed.
    const committed = configurations.at(Math.max(index, configurations.previous.index))
    const isOurs = committed.index > 0 && configurations.isOurs(committed)
    if (isOurs && hasStarted(this.options.id, committed.configuration))
      this.stored.markStarted()
  }

  onDataLoss(cluster: string, reportedBy: number, address?: string): void {
    const member = address ? fromRaftMember({ id: reportedBy, address }) : undefined
    const { http } =
      member ?? this.options.members.find(({ id }) => id === reportedBy) ?? {}
    const by = `server ${reportedBy}${http ? ` at ${http}` : ''}`
    const { lastLogIndex } = this.consensus().report()
    this.stored.markRejected(cluster, by, lastLogIndex)
    this.awaited = null
    try {
      this.decide([])
    } catch (error) {
      this.reject(error as Error)
    }
  }

  onOtherCluster(cluster: string): void {
    const text =
      `clusters ${this.cluster} and ${cluster} share addresses, and clients could write ` +
      'to both; see "Two clusters" in docs/running.md'
    this.warnings.warn(text)
    this.options.embedding?.onProblem('two clusters', text)
  }

  runsOtherMachine(cluster: string): boolean {
    return machineOf(cluster) !== this.machine
  }

  /** Makes the first decision. Call this before Raft starts. @throws StartError */
  prepare(): void {
    const { id, join } = this.options
    this.stored.assertOwner(id, join.length > 0 && !this.isEmpty, this.machine)
    this.noteCommitted()
    this.decide(null)
  }

  /** Asks the peers now whether an earlier rejection still holds. @throws StartError */
  async checkRejection(own: Member): Promise<void> {
    if (!this.stored.rejection(this.isEmpty)) return
    const { peers, failures } = await this.fetchPeerStatuses(own, this.options.members)
    this.decide(peers, failures)
  }

  /**
   * @param explicit the servers in `--cluster`, if that was given.
   * @throws NotDone or StartError, after it has stopped Raft and called `onRejected`.
   */
  async run(own: Member, explicit: readonly Member[]): Promise<void> {
    await this.pollUntilSettled(own, explicit).catch((error) => this.reject(error))
    if (this.rejection) throw this.rejection
  }

  stop(): void {
    this.stopController.abort()
  }

  private async pollUntilSettled(
    own: Member,
    explicit: readonly Member[],
  ): Promise<void> {
    const { clock } = this.network
    const { members, join, logger } = this.options
    const { signal } = this.stopController
    const foundingMs = members.length === 1 ? LONE_FOUNDING_DELAY_MS : FOUNDING_DELAY_MS
    const delayMs = join.length > 0 ? QUORUM_DELAY_MS : foundingMs
    const eagerUntil = clock.now() + FOUNDING_DELAY_MS
    let silentSince = clock.now()
    let hasRequested = false
    do {
      const { isStarted } = this
      const { peers, failures } = await this.fetchPeerStatuses(
        own,
        isStarted ? explicit : members,
      )
      if (signal.aborted) return
      // Responses from before it became a member would deny that it is one.
      if (isStarted !== this.isStarted) continue
      const needsQuorum = this.decision.state === 'wait' && this.decision.needsQuorum
      if (!needsQuorum && peers.some(({ cluster }) => cluster)) silentSince = clock.now()
      const decision = this.decide(peers, failures, clock.now() >= silentSince + delayMs)
      const isEager = clock.now() < eagerUntil
      if (!isEager || join.length > 0) this.explainDelay(peers, failures)
      const contact =
        decision.state === 'join' && decision.requestsJoin ? decision.contact : null
      // Removed right after it joined or moved. It will exit like any removed member.
      const isLeaving = hasRequested && isStarted && contact?.removed.includes(own.id)
      const through = !isLeaving && contact?.address
      if (through && !hasRequested)
        logger.info({ join: [through] }, `joining the cluster through ${through}`)
      if (through) await this.requestJoin(own, through)
      if (through) hasRequested = true
      const pauseMs = isEager || through ? EAGER_INTERVAL_MS : IDLE_INTERVAL_MS
      await new Promise<void>((resolve) => clock.setTimeout(resolve, pauseMs))
    } while (!signal.aborted && !this.isSettled(own))
    if (signal.aborted) return
    // Otherwise "waiting for a leader" could remain the last line of a healthy server.
    if (!hasRequested) return logger.info('has started up, and its cluster has a leader')
    const joined = this.consensus().configurations.members.map(fromRaftMember)
    const ids = joined.map(({ id }) => id).join(', ')
    logger.info({ members: joined }, `joined the cluster; its members are ${ids}`)
  }

  /** The only place where the state changes. @throws StartError if it must stop. */
  private decide(
    peers: readonly Peer[] | null,
    failures: readonly Failure[] = [],
    hasWaited = false,
  ): Decision {
    const { stored, isEmpty, cluster, isStarted, hasLeader } = this
    const { id, join, members } = this.options
    const flag = join.length > 0 ? '--join' : members.length > 0 ? '--cluster' : null
    const rejection = stored.rejection(isEmpty)
    const { directory } = stored
    const isJoining = this.awaited !== null
    const memberIds = this.loggedMembers?.map(({ id }) => id) ?? []
    const onDisk = { id, directory, isEmpty, cluster, isStarted, rejection, memberIds }
    const heard = { isJoining, hasLeader, peers, failures, hasWaited }
    const decision = decide({ ...onDisk, flag, machine: this.machine, ...heard })
    this.decision = decision
    if (decision.state === 'stop') {
      // A supervisor will restart us, perhaps at a time when nobody is there to ask.
      const { cluster, by } = decision.rejection ?? {}
      if (cluster) stored.markRejected(cluster, by)
      throw new StartError(decision.why)
    }
    if (decision.state === 'join') {
      this.awaited = decision.contact.cluster
      this.learned = decision.contact.members
    }
    if (flag === '--cluster') {
      this.consensus().configurations.mayFound =
        decision.state === 'resume' || (decision.state === 'found' && decision.mayLead)
    }
    if (decision.why) this.warnings.warn(decision.why)
    return decision
  }

  private explainDelay(peers: readonly Peer[], failures: readonly Failure[]): void {
    if (this.hasLeader) return
    const leaderless = peers.filter(({ leader }) => leader === null)
    const reasons = [
      ...leaderless.map(({ address }) => `${address} knows no leader`),
      ...failures.map(({ reason }) => reason),
    ]
    for (const reason of reasons) this.warnings.warn(`waiting for a leader: ${reason}`)
  }

  /** Asks the servers in its flags, and the members it knows, since those may be gone. */
  private async fetchPeerStatuses(own: Member, listed: readonly Member[]) {
    const { role } = this.consensus()
    const known = [...listed, ...(this.loggedMembers ?? this.learned)]
    const flagged = [...this.options.join, ...listed.map(({ http }) => http)]
    // A member that has moved may win the election, and must then add itself.
    const shouldFetch = (http: string) => http !== own.http || role === 'Leader'
    const others = known.filter(({ id }) => id !== own.id).map(({ http }) => http)
    const addresses = new Set(
      [...this.options.join, ...others, own.http].filter(shouldFetch),
    )
    const peers: Peer[] = []
    const failures: Failure[] = []
    if (addresses.size === 0 && this.options.join.length > 0 && !this.isStarted) {
      const advice = `give ${settingName('join', this.machine)} a member's HTTP address`
      failures.push({ reason: `${own.http} is this server's own address; ${advice}` })
    }
    const fetchPeer = async (address: string) => {
      const reply = await fetchOnce<PeerStatus>(this.network, address, '/status')
      if (reply.outcome !== 'done') return void failures.push(reply)
      const { cluster, members } = reply.result
      if (this.cluster && cluster && cluster !== this.cluster)
        this.onOtherCluster(cluster)
      // A former member's address may belong to another cluster by now.
      const isForeign = cluster && cluster !== (this.cluster ?? this.awaited)
      if (isForeign && !flagged.includes(address)) return
      if (cluster && this.runsOtherMachine(cluster))
        return void failures.push(this.otherMachineAt(address, cluster))
      const listedId = known.find(({ http }) => http === address)?.id
      const listsOurAddress = members.map(formatMember).includes(formatMember(own))
      peers.push({ ...reply.result, address, listedId, listsOurAddress })
    }
    await Promise.all([...addresses].map(fetchPeer))
    return { peers, failures }
  }

  private otherMachineAt(address: string, cluster: string): Failure {
    const { machine, options } = this
    const list = settingName(options.join.length > 0 ? 'join' : 'cluster', machine)
    const reason =
      `${address} runs ${contrastMachines(machineOf(cluster), machine)}; correct ` +
      `${list}, or run the same program there and here, with a new directory`
    return { reason, isFinal: true, isOtherMachine: true }
  }

  /** @throws NotDone if it's rejected for good. */
  private requestJoin(own: Member, through: string): Promise<void> {
    const { network, warnings, stored } = this
    let leader = through
    return withTransport(network, JOIN_ATTEMPT_MS, async (transport, timeout) => {
      const signal = AbortSignal.any([timeout, this.stopController.signal])
      const admin = new Admin({
        ...{ ...network, servers: [through], transport, signal },
        onRedirect: (_, to) => (leader = to),
        onRetry: (reason) => warnings.warn(`retrying the join: ${reason}`),
      })
      await admin.add(own).catch(({ message }: Error) => {
        if (signal.aborted) return
        const server = { id: own.id, directory: stored.directory }
        throw new NotDone(cannotJoin(server, `${leader} objects: ${message}`))
      })
    })
  }

  /** Whether it has a leader, and a committed configuration with this server in it. */
  private isSettled(own: Member): boolean {
    const { configurations, commitIndex } = this.consensus()
    const { latest, members } = configurations
    const isPlaced =
      this.options.join.length === 0 ||
      members.map(fromRaftMember).map(formatMember).includes(formatMember(own))
    return this.isStarted && isPlaced && this.hasLeader && latest.index <= commitIndex
  }

  private reject(error: Error): void {
    if (this.stopController.signal.aborted) return
    this.rejection = error
    this.stop()
    this.consensus().stop()
    this.options.onRejected?.(error)
  }

  /** Null unless the log has a configuration of this server's cluster. */
  private get loggedMembers(): readonly Member[] | null {
    const { configurations } = this.consensus()
    const { latest, members } = configurations
    const isOurs = latest.index > 0 && configurations.isOurs(latest)
    return isOurs ? members.map(fromRaftMember) : null
  }

  private get machine(): MachineId {
    return this.options.embedding?.machine
  }

  private get hasLeader(): boolean {
    return this.consensus().report().leaderId !== null
  }

  private get isEmpty(): boolean {
    return this.consensus().report().lastLogIndex === 0
  }
}
