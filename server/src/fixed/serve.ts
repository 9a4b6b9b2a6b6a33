/**
 * One server of a part whose membership is fixed: a ConsensusModule on gRPC with file
 * storage, and a KeyValueService on HTTP. This file wires them up and shuts them down.
 */
import type { Server as HttpServer } from 'node:http'
import { basename, join } from 'node:path'
import type { Logger } from 'pino'
import { listenOnAll, waitUntilListening, warnIfPartlyTaken } from '../bind.ts'
import { isPartError } from '../errors.ts'
import { assertCompatibleDirectory, createDataDirectory, LOG_FILE } from '../folder.ts'
import { TestLog } from '../http/feed.ts'
import { createApp } from '../http/http.ts'
import { createHttpServer, toRequestListener } from '../http/listen.ts'
import { createMetrics } from '../http/metrics.ts'
import { errorReply } from '../http/reply.ts'
import { realClock } from '../http/transport.ts'
import { hostOf, type Member, portOf } from '../members.ts'
import { toAppliedChange } from '../node/applied.ts'
import { StatusTracker } from '../node/status.ts'
import {
  createRoleLogger,
  type NodeOptions,
  orStartError,
  setBlocked,
  stopServing,
} from '../node/wiring.ts'
import type { ServedPart } from '../part.ts'
import type { File, FixedPart, Raft, RaftServer, Service } from './part.ts'

export interface ServeOptions extends NodeOptions {
  readonly id: number
  readonly members: readonly Member[]
  /** The operational log. */
  readonly logger: Logger
  /** Host names to accept in addition to those of the members. */
  readonly allowHosts?: readonly string[]
}

/** The pieces of a server that the HTTP API reaches. */
interface Node<S> {
  readonly service: S
  readonly raftServer: RaftServer<Raft>
  readonly status: StatusTracker
  readonly testLog: TestLog
}

/** Starts a server, which takes part in the cluster until `stop`. @throws StartError */
export async function startServer<S extends Service, C extends Raft, F extends File>(
  part: FixedPart<S, C, F>,
  options: ServeOptions,
): Promise<{ stop(): Promise<void> }> {
  const { id, members, logger } = options
  const { storage, ...node } = await orStartError(() => assemble(part, options))
  const { raftServer } = node
  const httpServer = buildHttpServer(part, options, node)
  const { raft, http } = members.find((member) => member.id === id) as Member
  const { listen = hostOf(http) } = options
  const raftAddress = `${listen}:${portOf(raft)}`
  const httpAddress = `${listen}:${portOf(http)}`
  await warnIfPartlyTaken({ peers: raftAddress, clients: httpAddress }, logger)
  await waitUntilListening('Raft', raftAddress, raftServer.listen(raftAddress))
  const listening = listenOnAll(httpServer, httpAddress)
  await waitUntilListening('HTTP', httpAddress, listening)
  const listeners = await listening
  for (const member of members) {
    if (member.id !== id) raftServer.connect(member.id, member.raft)
  }
  raftServer.start()
  logger.info({ id, raft, http }, `server ${id} listens at http://${http}`)
  return {
    async stop() {
      await stopServing(httpServer, listeners, raftServer)
      storage.close()
    },
  }
}

async function assemble<S extends Service, C extends Raft, F extends File>(
  part: FixedPart<S, C, F>,
  { id, folder, logger, timeoutMs, timing, lease, onApply }: ServeOptions,
): Promise<Node<S> & { readonly storage: F }> {
  const { FileStorage, KeyValueService, Server } = await part.loadServer()
  assertCompatibleDirectory(part, folder)
  createDataDirectory(part.platform, folder, (text) => logger.warn(text))
  const storage = new FileStorage(join(folder, LOG_FILE))
  const testLog = new TestLog(basename(part.PART), id)
  const consensus = (): C => raftServer.consensus
  const service = new KeyValueService({ clock: realClock, consensus, timeoutMs })
  const status = new StatusTracker({ part, consensus, service, logger })
  const logRole = createRoleLogger(logger)
  const raftServer = new Server({
    id,
    clock: realClock,
    random: Math.random,
    logger: testLog.logger,
    storage,
    apply(entry) {
      service.apply(entry)
      const change = onApply && toAppliedChange(part, entry)
      if (change) onApply(change)
    },
    stateMachine: service,
    onChange(report) {
      service.onChange(report)
      logRole(report)
    },
    onHeartbeat: (message) => status.noteHeartbeat(message),
    lease,
    ...(timing && { timing }),
  })
  return { storage, service, raftServer, status, testLog }
}

function buildHttpServer<S extends Service>(
  part: ServedPart<S>,
  options: ServeOptions,
  { service, raftServer, status, testLog }: Node<S>,
): HttpServer {
  const { members, allowOrigins, allowHosts = [], logger } = options
  const { consensus } = raftServer
  const peerIds = members.map(({ id }) => id).filter((id) => id !== options.id)
  const app = createApp({
    part,
    service,
    node: {
      httpOf: (id) => members.find((member) => member.id === id)?.http,
      status: () => status.report(raftServer.carry !== null, members, peerIds),
      applied: () => status.applied(),
      follow: testLog.follow,
      leaderHeardMsAgo: () => status.leaderHeardMsAgo(),
      whyNotReady: () => status.whyNotReady(),
      setBlocked: (isBlocked) => setBlocked(raftServer, logger, isBlocked),
      takeSnapshot() {
        consensus.takeSnapshot?.()
        return new Promise((resolve) => consensus.snapshots?.whenTaken(resolve))
      },
    },
    metrics: createMetrics({
      service,
      report: () => consensus.report(),
      now: realClock.now,
    }),
    allowed: {
      hosts: [...members.map(({ http }) => hostOf(http)), ...allowHosts],
      origins: allowOrigins,
    },
  })
  const listener = toRequestListener(app, (error) => {
    if (isPartError(error, 'StorageError')) {
      // A disk failure is fatal, here as everywhere else.
      setImmediate(() => {
        throw error
      })
    } else logger.error(error, 'internal error (this is a bug)')
    return errorReply(500, error.message)
  })
  return createHttpServer(listener, options.timeoutMs, options.maxConnections, null)
}
