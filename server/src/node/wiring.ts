/** What the servers of all parts do alike while they start, run and stop. */
import { once } from 'node:events'
import type { Server as HttpServer } from 'node:http'
import type { Server as Listener } from 'node:net'
import type { Logger } from 'pino'
import { StartError, UsageError } from '../errors.ts'
import type { Report } from '../part.ts'
import type { AppliedChange } from './applied.ts'

export interface NodeOptions {
  /** The data directory, created if it's missing. Each server needs its own. */
  readonly folder: string
  readonly timeoutMs: number
  readonly allowOrigins: readonly string[]
  readonly timing?: {
    readonly electionTimeout?: readonly [number, number]
    readonly heartbeatInterval?: number
  }
  /** The host to bind to, if it differs from the advertised one. */
  readonly listen?: string
  /** Client connections beyond this limit are closed immediately. */
  readonly maxConnections: number
  /** Serves reads under a leader lease. */
  readonly lease: boolean
  /** Called with each change that is applied. */
  readonly onApply?: (change: AppliedChange) => void
}

/** Converts operating system errors and corrupt files into a StartError. */
export async function orStartError<T>(work: () => T): Promise<Awaited<T>> {
  try {
    return await work()
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new StartError((error as Error).message)
  }
}

/** @returns a function to call with each report. It logs when the role has changed. */
export function createRoleLogger(logger: Logger): (report: Report) => void {
  let lastRole = 'Dead'
  return ({ role, term }) => {
    if (role !== lastRole) logger.info({ role, term }, describeRole(role, term))
    lastRole = role
  }
}

function describeRole(role: Report['role'], term: number): string {
  if (role === 'Leader') return `leads term ${term}`
  return role === 'Dead' ? 'no longer takes part' : `is a ${role} in term ${term}`
}

/** A part's gRPC server, whose messages all pass through `carry` if it's set. */
export interface Blockable {
  carry: unknown
  readonly consensus: { trace(event: string, message: string, fields?: object): void }
}

/** A blocked server sends nothing, and ignores what arrives. */
export function setBlocked(server: Blockable, logger: Logger, isBlocked: boolean): void {
  const { consensus } = server
  const drop = (rpc: { method: string; from: number; to: number }) => {
    const text = `drops ${rpc.method} from ${rpc.from} to ${rpc.to}`
    consensus.trace('drop', text, { rpc, reason: 'this server is blocked' })
  }
  server.carry = isBlocked ? drop : null
  const message = isBlocked
    ? 'is isolated from its peers'
    : 'is reconnected to its peers'
  logger.warn({ isBlocked }, message)
  consensus.trace('note', message)
}

/** How long the last responses get to drain during shutdown. */
const DRAIN_TIMEOUT_MS = 200

/**
 * Stops accepting requests, and stops Raft, which replies "unknown" to waiting clients.
 *
 * @param hangUp closes any connections that `http` doesn't know of.
 */
export async function stopServing(
  http: HttpServer,
  listeners: readonly Listener[],
  raftServer: { stop(): Promise<void> },
  hangUp?: () => void,
): Promise<void> {
  const closed = listeners.map((listener) => once(listener.close(), 'close'))
  await raftServer.stop()
  http.closeIdleConnections()
  const timer = setTimeout(() => {
    http.closeAllConnections()
    hangUp?.()
  }, DRAIN_TIMEOUT_MS)
  await Promise.all(closed)
  clearTimeout(timer)
}
