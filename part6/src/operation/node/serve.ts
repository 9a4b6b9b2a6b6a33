/**
 * One server of part 6 as a process: a ConsensusModule on gRPC with file storage,
 * and a KeyValueService on HTTP. This file wires them up and shuts them down.
 */
import { once } from 'node:events'
import type { Server as HttpServer } from 'node:http'
import type { Server as Listener } from 'node:net'
import { join } from 'node:path'
import type { Logger } from 'pino'
import type { Report } from '../../messages.ts'
import type { Timing } from '../../raft.ts'
import { type Carry, Server } from '../../server.ts'
import { KeyValueService } from '../../service.ts'
import { FileStorage, StorageError } from '../../storage.ts'
import { listenOnAll, waitUntilListening, warnIfPartlyTaken } from '../bind.ts'
import { hostOf, type Member } from '../cluster/members.ts'
import { StartError } from '../errors.ts'
import { assertCompatibleDirectory, createDataDirectory, LOG_FILE } from '../folder.ts'
import { TestLog } from '../http/feed.ts'
import { createApp } from '../http/http.ts'
import { createHttpServer, toRequestListener } from '../http/listen.ts'
import { createMetrics } from '../http/metrics.ts'
import { errorReply } from '../http/reply.ts'
import { realClock } from '../http/transport.ts'
import { type AppliedChange, StatusTracker, toAppliedChange } from './status.ts'

export interface ServeOptions {
  readonly id: number
  readonly members: readonly Member[]
  /** The data directory, created if it's missing. Each server needs its own. */
  readonly folder: string
  /** The operational log. */
  readonly logger: Logger
  readonly timeoutMs: number
  readonly allowOrigins: readonly string[]
  /** Host names to accept in addition to those of the members. */
  readonly allowHosts?: readonly string[]
  readonly timing?: Partial<Timing>
  /** The host to bind to, if it differs from the advertised one. */
  readonly listen?: string
  /** Client connections beyond this limit are closed immediately. */
  readonly maxConnections: number
  /** Serves reads under a leader lease. */
  readonly lease: boolean
  /** Called with each change that is applied. */
  readonly onApply?: (change: AppliedChange) => void
}

/** How long the last responses get to drain during shutdown. */
const DRAIN_TIMEOUT_MS = 200

/** Starts a server. @throws StartError */
export async function startServer(options: ServeOptions): Promise<KeyValueServer> {
  const { folder } = options
  const server = await orStartError(() => {
    assertCompatibleDirectory(folder, 6)
    createDataDirectory(folder, (text) => options.logger.warn(text))
    return new KeyValueServer(options, new FileStorage(join(folder, LOG_FILE)))
  })
  await server.start()
  return server
}

/** Converts operating system errors and corrupt files into a StartError. */
async function orStartError<T>(work: () => T): Promise<Awaited<T>> {
  try {
    return await work()
  } catch (error) {
    throw new StartError((error as Error).message)
  }
}

export class KeyValueServer {
  private readonly options: ServeOptions
  private readonly ownMember: Member
  private readonly storage: FileStorage
  private readonly testLog: TestLog
  private readonly raftServer: Server
  private readonly service: KeyValueService
  private readonly status: StatusTracker
  private readonly http: HttpServer
  private httpListeners: readonly Listener[] = []
  private lastRole = 'Dead'

  constructor(options: ServeOptions, storage: FileStorage) {
    this.options = options
    const { id, members, timing, lease, logger } = options
    this.ownMember = members.find((member) => member.id === id) as Member
    this.storage = storage
    this.testLog = new TestLog('part6', id)
    const consensus = () => this.raftServer.consensus
    this.service = new KeyValueService({
      clock: realClock,
      consensus,
      timeoutMs: options.timeoutMs,
    })
    this.status = new StatusTracker({
      id,
      members,
      consensus,
      service: this.service,
      logger,
    })
    this.raftServer = new Server({
      id,
      clock: realClock,
      random: Math.random,
      logger: this.testLog.logger,
      storage: this.storage,
      apply: (entry) => {
        this.service.apply(entry)
        const change = options.onApply && toAppliedChange(entry)
        if (change) options.onApply?.(change)
      },
      stateMachine: this.service,
      onChange: (report) => this.onChange(report),
      onHeartbeat: (message) => this.status.noteHeartbeat(message),
      lease,
      ...(timing && { timing }),
    })
    this.http = this.buildHttpServer()
  }

  /** Starts listening and participating in the cluster. @throws StartError */
  async start(): Promise<void> {
    const { id, members, logger } = this.options
    const { raft, http } = this.ownMember
    const { listen = hostOf(http) } = this.options
    const raftAddress = `${listen}:${portOf(raft)}`
    const httpAddress = `${listen}:${portOf(http)}`
    await warnIfPartlyTaken({ peers: raftAddress, clients: httpAddress }, logger)
    await waitUntilListening('Raft', raftAddress, this.raftServer.listen(raftAddress))
    const listening = listenOnAll(this.http, httpAddress)
    await waitUntilListening('HTTP', httpAddress, listening)
    this.httpListeners = await listening
    for (const member of members) {
      if (member.id !== id) this.raftServer.connect(member.id, member.raft)
    }
    this.raftServer.start()
    logger.info({ id, raft, http }, `server ${id} listens at http://${http}`)
  }

  /**
   * Stops accepting requests, replies "unknown" to waiting clients, and closes files.
   */
  async stop(): Promise<void> {
    const closed = this.httpListeners.map((listener) => once(listener.close(), 'close'))
    await this.raftServer.stop()
    this.http.closeIdleConnections()
    const timer = setTimeout(() => this.http.closeAllConnections(), DRAIN_TIMEOUT_MS)
    await Promise.all(closed)
    clearTimeout(timer)
    this.storage.close()
  }

  private buildHttpServer(): HttpServer {
    const { members, allowOrigins, allowHosts = [], logger } = this.options
    const { timeoutMs, maxConnections } = this.options
    const { service, status, testLog } = this
    const app = createApp({
      service,
      node: {
        addresses: new Map(members.map(({ id, http }) => [id, http])),
        status: () => status.report(this.isBlocked),
        applied: () => status.applied(),
        follow: testLog.follow,
        leaderHeardMsAgo: () => status.leaderHeardMsAgo(),
        whyNotReady: () => status.whyNotReady(),
        setBlocked: (isBlocked) => this.setBlocked(isBlocked),
        takeSnapshot: () => this.takeSnapshot(),
      },
      metrics: createMetrics({
        service,
        report: () => this.raftServer.consensus.report(),
        now: realClock.now,
      }),
      allowed: {
        hosts: [...new Set([...members.map(({ http }) => hostOf(http)), ...allowHosts])],
        origins: allowOrigins,
      },
    })
    const listener = toRequestListener(app, (error) => {
      if (error instanceof StorageError) {
        // A disk failure is fatal, here as everywhere else.
        setImmediate(() => {
          throw error
        })
      } else logger.error(error, 'internal error (this is a bug)')
      return errorReply(500, error.message)
    })
    return createHttpServer(listener, timeoutMs, maxConnections)
  }

  /** @returns the last entry that the snapshot covers; null if the server stops. */
  private takeSnapshot(): Promise<number | null> {
    const { consensus } = this.raftServer
    consensus.takeSnapshot()
    return new Promise((resolve) => consensus.snapshots.whenTaken(resolve))
  }

  private onChange(report: Report): void {
    this.service.onChange(report)
    const { role, term } = report
    if (role !== this.lastRole)
      this.options.logger.info({ role, term }, describeRole(role, term))
    this.lastRole = role
  }

  private get isBlocked(): boolean {
    return this.raftServer.carry !== null
  }

  /** A blocked server sends nothing, and ignores what arrives. */
  private setBlocked(isBlocked: boolean): void {
    const { consensus } = this.raftServer
    const drop: Carry = (rpc) => {
      const text = `drops ${rpc.method} from ${rpc.from} to ${rpc.to}`
      consensus.trace('drop', text, { rpc, reason: 'this server is blocked' })
    }
    this.raftServer.carry = isBlocked ? drop : null
    const message = isBlocked
      ? 'is isolated from its peers'
      : 'is reconnected to its peers'
    this.options.logger.warn({ isBlocked }, message)
    consensus.trace('note', message)
  }
}

function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1))
}

function describeRole(role: Report['role'], term: number): string {
  if (role === 'Leader') return `leads term ${term}`
  return role === 'Dead' ? 'no longer takes part' : `is a ${role} in term ${term}`
}
