/**
 * One server of part 7 as a process: a ConsensusModule on gRPC with file storage,
 * and a KeyValueService on HTTP. This file wires them up and shuts them down.
 */

import { randomBytes } from 'node:crypto'
import type { Server as HttpServer } from 'node:http'
import type { Server as Listener } from 'node:net'
import { join } from 'node:path'
import * as part from '../../../../part7/src/api.ts'
import type { AppliedEntry, Clock, Report } from '../../../../part7/src/messages.ts'
import type { ConsensusModule, Timing } from '../../../../part7/src/raft.ts'
import { crash, Server } from '../../../../part7/src/server.ts'
import type { Restoration } from '../../../../part7/src/snapshots.ts'
import { StorageError } from '../../../../part7/src/storage.ts'
import {
  listenOnAll,
  tryListening,
  waitUntilListening,
  warnIfPartlyTaken,
} from '../../bind.ts'
import { UsageError } from '../../errors.ts'
import {
  assertCompatibleDirectory,
  createDataDirectory,
  LOG_FILE,
} from '../../folder.ts'
import { TestLog } from '../../http/feed.ts'
import { createHttpServer, toRequestListener } from '../../http/listen.ts'
import { createMetrics } from '../../http/metrics.ts'
import { errorReply } from '../../http/reply.ts'
import { realClock } from '../../http/transport.ts'
import {
  fromRaftMember,
  hostOf,
  isLoopback,
  type Member,
  portOf,
  toRaftMember,
} from '../../members.ts'
import { toAppliedChange } from '../../node/applied.ts'
import {
  createRoleLogger,
  type NodeOptions,
  orStartError,
  setBlocked,
  stopServing,
} from '../../node/wiring.ts'
import { ServerTls, type TlsFiles } from '../../tls.ts'
import { RateLimitedWarnings } from '../../warnings.ts'
import { assertNoUnfinishedRestore } from '../backup/restore-marker.ts'
import { StoredIdentity } from '../cluster/identity.ts'
import { Membership } from '../cluster/membership.ts'
import { guardClock, settingName, withMachine } from '../embedding.ts'
import { createClusterApp } from '../http/app.ts'
import { Bootstrap, type BootstrapOptions } from './bootstrap.ts'
import { GuardedService } from './guarded-service.ts'
import { LogMonitor } from './log-monitor.ts'
import { LostLogs, TrackedStorage } from './lost-logs.ts'
import { checkNewAddress, realNetwork } from './peer-checks.ts'
import { LocalMember, type LocalMemberOptions } from './self.ts'
import { SnapshotControls } from './snapshot-controls.ts'
import { ClusterStatus } from './status.ts'

export interface ServeOptions extends NodeOptions, LocalMemberOptions, BootstrapOptions {
  /** Allows unencrypted traffic outside loopback. */
  readonly insecure: boolean
  /** Enables encryption, and authentication of peers and clients. */
  readonly tls?: TlsFiles
  readonly timing?: Partial<Timing>
}

const MOVE_ADVICE = ', or in an existing cluster with --address and --join'

/** Starts a server. @throws StartError */
export async function startServer(options: ServeOptions): Promise<KeyValueServer> {
  const { folder, id, logger, embedding } = options
  const server = await orStartError(async () => {
    const tls = options.tls ? new ServerTls({ id, files: options.tls, logger }) : null
    await tls?.verify()
    assertNoUnfinishedRestore(folder)
    new StoredIdentity(folder).assertMachine(embedding?.machine)
    assertCompatibleDirectory(part, folder)
    createDataDirectory(part.platform, folder, (text) => {
      logger.warn(text)
      embedding?.onProblem('unsynced directory', text)
    })
    const storage = new TrackedStorage(
      join(folder, LOG_FILE),
      clockFor(options).setTimeout,
    )
    try {
      return new KeyValueServer(options, storage, tls)
    } catch (error) {
      storage.close()
      throw error
    }
  })
  await server.start().catch(async (error) => {
    await server.stop()
    throw error
  })
  return server
}

function clockFor({ embedding }: ServeOptions): Clock {
  return embedding ? guardClock(realClock, embedding.onFatal) : realClock
}

export class KeyValueServer {
  private readonly options: ServeOptions
  private readonly tls: ServerTls | null
  private readonly storage: TrackedStorage
  private readonly logMonitor: LogMonitor
  private readonly lostLogs: LostLogs
  private readonly testLog: TestLog
  private readonly raftServer: Server
  /** @internal */
  readonly service: GuardedService
  /** @internal */
  readonly membership: Membership
  /** @internal */
  readonly identity: StoredIdentity
  /** @internal */
  readonly snapshots: SnapshotControls
  private readonly bootstrap: Bootstrap
  private readonly localMember: LocalMember
  private readonly status: ClusterStatus
  private readonly http: HttpServer
  private httpListeners: readonly Listener[] = []
  private readonly logRole: (report: Report) => void
  private stopping: Promise<void> | null = null

  constructor(options: ServeOptions, storage: TrackedStorage, tls: ServerTls | null) {
    this.options = options
    this.tls = tls
    const { id, members, timing, lease, logger, folder, timeoutMs } = options
    const { machine, createStore, onFatal = crash } = options.embedding ?? {}
    const clock = clockFor(options)
    this.storage = storage
    this.logMonitor = new LogMonitor(join(folder, LOG_FILE), (problem) =>
      this.onOwnLog(problem),
    )
    const identity = new StoredIdentity(folder, (cluster) =>
      logger.info({ cluster }, `is of cluster ${cluster}`),
    )
    this.identity = identity
    this.logRole = createRoleLogger(logger)
    this.testLog = new TestLog('part7', id)
    const warnings = new RateLimitedWarnings(logger)
    const consensus = () => this.raftServer.consensus
    const network = { ...realNetwork(tls), clock }
    // Without a handler, nobody would close the ports of a server that takes no part.
    const { onRejected = (error: Error) => this.abandon(error) } = options
    const bootstrap = new Bootstrap(
      { ...options, onRejected },
      identity,
      consensus,
      network,
    )
    this.bootstrap = bootstrap
    const lostLogs = new LostLogs(consensus, storage)
    this.lostLogs = lostLogs
    this.service = new GuardedService({
      ...{ clock, consensus, timeoutMs, createStore, lostLogs },
      whyNoResult: options.embedding?.whyNoResult,
    })
    this.membership = new Membership({
      clock,
      consensus,
      timeoutMs,
      rejectionReason: (member) =>
        checkTransportSecurity(member, options, tls) ??
        (tls && member.id !== id ? tls.whyNoPeers : null),
      checkAddress: (member) => checkNewAddress(network, consensus(), member),
      onTransfer: (heir) =>
        logger.info({ heir }, `is transferring leadership to ${heir}`),
    })
    const { service, membership } = this
    this.snapshots = new SnapshotControls({
      ...{ consensus, service, storage, logger, clock },
      whyNoBackup: () => this.logMonitor.findProblem(),
      whyHeldBack: options.embedding?.whyNoSnapshot,
      onUnstorable: (text) => options.embedding?.onProblem('unstorable state', text),
    })
    this.status = new ClusterStatus({
      consensus,
      service,
      membership,
      identity,
      logger,
      raftAddress: () => this.localMember.own.raft,
    })
    this.raftServer = new Server({
      id,
      members: members.map(toRaftMember),
      raftAddressOf: (member) => fromRaftMember(member).raft,
      identity: bootstrap,
      onRejection: (text) => warnings.warn(text),
      onFatal,
      clock,
      random: Math.random,
      logger: this.testLog.logger,
      storage: this.storage,
      apply: (entry) => this.apply(entry),
      stateMachine: {
        snapshot: () => this.service.snapshot(),
        restore: () => this.restore(),
        canSnapshot: () => this.snapshots.mayStart(),
      },
      onChange: (report) => this.onChange(report),
      onHeartbeat: (message) => this.status.noteHeartbeat(message),
      hasLostLog: () => lostLogs.ids.has(id),
      onLogStatus(peerId, hasLostLog) {
        lostLogs.note(peerId, hasLostLog)
        service.releaseSoon()
      },
      lease,
      ...(tls && { tls }),
      ...(timing && { timing }),
    })
    consensus().configurations.suggestId(
      withMachine(randomBytes(8).toString('hex'), machine),
    )
    this.localMember = new LocalMember(options, consensus(), identity, bootstrap)
    bootstrap.prepare()
    this.http = this.buildHttpServer()
  }

  /** @internal */
  get consensus(): ConsensusModule {
    return this.raftServer.consensus
  }

  /** Starts listening and participating in the cluster. @throws StartError */
  async start(): Promise<void> {
    const { id, logger, embedding, onRejected } = this.options
    if (this.tls?.whyNoPeers && this.needsPeers)
      throw new UsageError(this.tls.whyNoPeers)
    if (!onRejected) await this.bootstrap.checkRejection(this.localMember.own)
    const { raft, http } = this.localMember.own
    const { listen = hostOf(http) } = this.options
    const { configurations } = this.consensus
    // An embedded server has no way to tell its cluster of a new address.
    const mayMove =
      !embedding || configurations.latest.index === 0 || !configurations.isMember(id)
    const advice = mayMove ? 'with `cluster` or `listen`' : null
    const wait = (
      kind: 'Raft' | 'HTTP',
      address: string,
      listening: Promise<unknown>,
    ) =>
      embedding
        ? waitUntilListening(kind, address, listening, '', advice)
        : waitUntilListening(kind, address, listening, MOVE_ADVICE)
    const raftAddress = `${listen}:${portOf(raft)}`
    const httpAddress = `${listen}:${portOf(http)}`
    await warnIfPartlyTaken(
      { peers: raftAddress, clients: httpAddress },
      logger,
      mayMove,
    )
    if (embedding) await wait('Raft', raftAddress, tryListening(raftAddress))
    await wait('Raft', raftAddress, this.raftServer.listen(raftAddress))
    const listening = listenOnAll(this.http, httpAddress)
    await wait('HTTP', httpAddress, listening)
    this.httpListeners = await listening
    this.raftServer.start()
    const scheme = this.tls ? 'https' : 'http'
    // The cluster ID tells a restored server's lines from those of its former cluster.
    const cluster = this.identity.cluster ?? undefined
    logger.info(
      { id, raft, http, cluster },
      `server ${id} listens at ${scheme}://${http}`,
    )
    this.localMember.start(() => this.isBlocked)
    this.logMonitor.start()
  }

  /** Joins the cluster, retrying as needed. @throws NotDone @throws StartError */
  join(): Promise<void> {
    return this.localMember.join()
  }

  /**
   * Transfers leadership if this server has it, so clients don't wait for an election.
   */
  async handOver(): Promise<void> {
    const { logger } = this.options
    const successor = this.status.successor()
    if (!this.raftServer.consensus.report().isLeader || successor === null) return
    await new Promise<void>((resolve) => {
      this.membership.transfer(successor, (response) => {
        const isDone = response.outcome === 'done'
        if (isDone)
          logger.info({ heir: successor }, `has handed leadership over to ${successor}`)
        else
          logger.warn(
            { heir: successor },
            `leadership transfer failed: ${response.reason}`,
          )
        resolve()
      })
    })
  }

  /** Reloads certificates and tokens, and keeps the old ones if the new are invalid. */
  async renewSecrets(): Promise<void> {
    const { tls } = this
    const { logger } = this.options
    if (!tls) return
    try {
      if (await tls.renew(() => this.needsPeers)) {
        // The trusted CAs changed, so every connection must be verified again.
        this.raftServer.reconnect()
        this.http.closeIdleConnections()
      }
    } catch (error) {
      const { message } = error as Error
      logger.error(`keeping the current certificates and tokens: ${message}`)
      return
    }
    const expiryNote = `the certificate is valid until ${tls.validTo}`
    logger.info(`reloaded certificates and tokens; ${expiryNote}`)
  }

  /**
   * Stops accepting requests, replies "unknown" to waiting clients, and closes files.
   */
  stop(): Promise<void> {
    this.stopping ??= this.close()
    return this.stopping
  }

  private abandon({ message }: Error): void {
    this.options.logger.error(message)
    // A later call to `stop` gets any error.
    setImmediate(() => this.stop().catch(() => {}))
  }

  private async close(): Promise<void> {
    this.localMember.stop()
    this.logMonitor.stop()
    await stopServing(this.http, this.httpListeners, this.raftServer, () =>
      this.tls?.hangUp(),
    )
    this.storage.close()
  }

  private buildHttpServer(): HttpServer {
    const { allowOrigins, logger, timeoutMs, maxConnections, embedding } = this.options
    const { translateLogLine = String, onFatal = crash } = embedding ?? {}
    const { service, membership, status, localMember: self, testLog, tls } = this
    const app = createClusterApp({
      service,
      membership,
      node: {
        httpOf: (id) => membership.httpOf(id),
        status: () => status.clusterReport(this.isBlocked),
        applied: () => status.applied(),
        follow: (onLine) => testLog.follow((line) => onLine(translateLogLine(line))),
        leaderHeardMsAgo: () => status.leaderHeardMsAgo(),
        whyNotReady: () =>
          this.logMonitor.findProblem() ??
          embedding?.whyNotReady() ??
          status.whyNotReady(),
        setBlocked: (isBlocked) => setBlocked(this.raftServer, logger, isBlocked),
        takeSnapshot: () => this.snapshots.take(),
        openSnapshot: () => this.snapshots.open(),
      },
      metrics: createMetrics({
        service,
        report: () => this.raftServer.consensus.report(),
        members: () => this.raftServer.consensus.configurations.members.length,
        now: realClock.now,
        isEmbedded: embedding !== undefined,
      }),
      allowed: {
        get hosts() {
          return self.hosts
        },
        origins: allowOrigins,
        ...(embedding && { originSetting: '`allowOrigin`' }),
      },
      ...(tls && { tokens: () => tls.secrets.tokens, credentials: () => tls.secrets }),
      ...(embedding && { reservedFor: () => this.identity.cluster }),
    })
    const listener = toRequestListener(app, (error) => {
      // A disk failure is fatal, here as everywhere else.
      if (error instanceof StorageError) onFatal(error)
      else logger.error(error, 'internal error (this is a bug)')
      return errorReply(500, error.message)
    })
    return createHttpServer(listener, timeoutMs, maxConnections, tls)
  }

  private apply(entry: AppliedEntry): void {
    const { onApply, embedding } = this.options
    if (!embedding) this.service.apply(entry)
    else
      embedding.schedule(() => {
        if (this.raftServer.consensus.role !== 'Dead') this.service.apply(entry)
      })
    const change = onApply && toAppliedChange(part, entry)
    if (change) onApply(change)
    if (entry.command === null) this.localMember.noteConfiguration()
  }

  private restore(): Restoration {
    const restoration = this.service.restore()
    return {
      add: (chunk) => restoration.add(chunk),
      end: (index) => {
        this.options.embedding?.flush()
        restoration.end(index)
        // The first snapshot is restored in the constructor, before `localMember` exists.
        this.localMember?.noteConfiguration()
        this.options.embedding?.onRestored()
      },
    }
  }

  private onChange(report: Report): void {
    this.service.onChange(report)
    this.logRole(report)
  }

  private onOwnLog(problem: string | null): void {
    const { id, logger, embedding } = this.options
    this.lostLogs.note(id, problem !== null)
    this.service.releaseSoon()
    if (problem === null) logger.info('the log is back')
    else {
      logger.warn(problem)
      embedding?.onProblem('deleted log', problem)
    }
  }

  /** False for the only member of a cluster, unless it is joining or adding another. */
  private get needsPeers(): boolean {
    const { id, join } = this.options
    const { members, learner } = this.membership.view()
    const isAlone = members.length === 1 && members[0]?.id === id && learner === null
    return !isAlone || join.length > 0 || this.membership.clients > 0
  }

  private get isBlocked(): boolean {
    return this.raftServer.carry !== null
  }
}

/** Rejects a member whose traffic others could read or modify. */
function checkTransportSecurity(
  { raft }: Member,
  { insecure, embedding }: ServeOptions,
  tls: ServerTls | null,
): string | null {
  const host = hostOf(raft)
  if (insecure || tls || isLoopback(host)) return null
  const setting = settingName('insecure', embedding?.machine)
  return `${host} is not on loopback, and this server runs without TLS or ${setting}`
}
