/**
 * A client for reading and changing a cluster's membership. It finds the leader like any
 * other client. Its requests are idempotent, so retries need no session.
 */
import { KeyValueClient, type Reply } from '../client.ts'
import { hostOf, type Member } from './members.ts'
import type { View } from './membership.ts'
import {
  type HttpRequest,
  type HttpTransport,
  realClock,
  replyWithout,
} from './transport.ts'

export interface AdminOptions {
  /** Server addresses. One reachable server is enough. */
  readonly servers: readonly string[]
  readonly transport: HttpTransport
  /** Aborts every request in flight. */
  readonly signal: AbortSignal
  /** Called when a server redirects the client to the leader. */
  readonly onRedirect?: (from: string, to: string) => void
  /** Called before a retry, unless the reason is the same as last time. */
  readonly onRetry?: (reason: string) => void
}

/**
 * Timeouts per attempt. A server that misses one may be stuck, so we try another.
 * Membership changes get more time.
 */
const PATIENCE_MS = 1_000
const CHANGE_PATIENCE_MS = 30_000

export class Admin {
  private readonly options: AdminOptions
  private readonly client: KeyValueClient
  private said = ''

  constructor(options: AdminOptions) {
    this.options = options
    this.client = new KeyValueClient({
      ...options,
      clock: realClock,
      random: Math.random,
    })
  }

  /** The cluster's members, according to the log of the first server that responds. */
  members(): Promise<View> {
    return this.ask({ method: 'GET', path: '/members' })
  }

  add({ id, raft, http }: Member, force = false): Promise<View> {
    const addresses = `${raft}/${http.slice(hostOf(http).length + 1)}`
    const body = JSON.stringify({ id, addresses })
    return this.ask({ method: 'POST', path: `/members${forceQuery(force)}`, body })
  }

  remove(id: number, force = false): Promise<View> {
    return this.ask({ method: 'DELETE', path: `/members/${id}${forceQuery(force)}` })
  }

  /** @param to null for any server, in which case an unknown outcome isn't retried. */
  transfer(to: number | null): Promise<View> {
    const body = JSON.stringify(to === null ? {} : { to })
    return this.ask({ method: 'POST', path: '/transfer', body }, to !== null)
  }

  /** @throws NotDone @throws UnknownOutcome */
  private ask(request: HttpRequest, mayRepeat = true): Promise<View> {
    const { signal, onRetry } = this.options
    const ms = request.method === 'GET' ? PATIENCE_MS : CHANGE_PATIENCE_MS
    return this.client.attempt(async (server) => {
      const patience = mayRepeat
        ? AbortSignal.any([signal, AbortSignal.timeout(ms)])
        : signal
      const reply = await this.send(server, request, patience)
      if (reply.outcome === 'unknown' && !mayRepeat) return { ...reply, isFinal: true }
      if (reply.outcome === 'done' || reply.isFinal || signal.aborted) return reply
      const isRedirect = reply.outcome === 'not done' && reply.leader !== null
      if (!isRedirect && reply.reason !== this.said) onRetry?.(reply.reason)
      this.said = reply.reason
      return reply
    }, signal)
  }

  private async send(
    server: string,
    request: HttpRequest,
    signal: AbortSignal,
  ): Promise<Reply<View>> {
    try {
      const response = await this.options.transport.request(server, request, signal)
      const { statusCode, headers } = response
      const text = await response.body.text()
      if (statusCode === 200) {
        const view = viewIn(text)
        if (view) return { outcome: 'done', result: view }
        const reason = `unexpected response from ${server}; is it a server of this part?`
        return { outcome: 'not done', reason, leader: null, isFinal: true }
      }
      if (statusCode === 307) {
        const { host } = new URL(String(headers.location))
        return { outcome: 'not done', reason: 'it is not the leader', leader: host }
      }
      const reason = reasonIn(text) ?? `${server} responded with ${statusCode}`
      if (statusCode === 503) return { outcome: 'not done', reason, leader: null }
      if (statusCode >= 500) return { outcome: 'unknown', reason }
      return { outcome: 'not done', reason, leader: null, isFinal: true }
    } catch (error) {
      return replyWithout(error as Error, server, signal)
    }
  }
}

function forceQuery(force: boolean): string {
  return force ? '?force=true' : ''
}

function viewIn(text: string): View | null {
  try {
    const view = JSON.parse(text)
    return Array.isArray(view?.members) ? view : null
  } catch {
    return null
  }
}

function reasonIn(text: string): string | null {
  try {
    return JSON.parse(text).error ?? null
  } catch {
    return null
  }
}
