/**
 * A client for reading and changing a cluster's membership. It finds the leader like any
 * other client. Its requests are idempotent, so retries need no session.
 */
import {
  KeyValueClient,
  NotDone,
  type Reply,
  UnknownOutcome,
} from '../../../../part7/src/client.ts'
import type { Clock } from '../../../../part7/src/messages.ts'
import {
  classifyRequestError,
  type HttpRequest,
  type HttpTransport,
  realClock,
} from '../../http/transport.ts'
import { type Member, toRaftMember } from '../../members.ts'
import type { MembershipView } from '../cluster/membership.ts'

export interface AdminOptions {
  /** Server addresses. One reachable server is enough. */
  readonly servers: readonly string[]
  readonly transport: Pick<HttpTransport, 'request'>
  readonly clock?: Clock
  readonly random?: () => number
  /** Aborts every request in flight. */
  readonly signal: AbortSignal
  /** Called on a redirect, unless it names the same leader as last time. */
  readonly onRedirect?: (from: string, to: string) => void
  /** Called before a retry, unless the reason is the same as last time. */
  readonly onRetry?: (reason: string) => void
}

/** The fields of `GET /status` that other servers use. */
export interface PeerStatus {
  readonly id: number
  readonly cluster: string | null
  readonly leader: number | null
  readonly log: { readonly last: number }
  readonly members: readonly Member[]
  readonly removed: readonly number[]
  readonly unstarted: readonly number[]
  readonly raft: string
}

export class Admin {
  private readonly options: AdminOptions
  private readonly client: KeyValueClient
  private lastReason = ''
  private lastLeader = ''
  /** The last reason that a server gave, unless it has become unreachable since. */
  private rejection: { readonly server: string; readonly reason: string } | null = null

  constructor(options: AdminOptions) {
    this.options = options
    this.client = new KeyValueClient({
      clock: realClock,
      random: Math.random,
      ...options,
      transport: options.transport as HttpTransport,
      // During a long catch-up, the followers name the same leader again and again.
      onRedirect: (from, to) => {
        if (to !== this.lastLeader) options.onRedirect?.(from, to)
        this.lastLeader = to
      },
    })
  }

  /** The cluster's members, according to the log of the first server that responds. */
  members(): Promise<MembershipView> {
    return this.sendWithRetries({ method: 'GET', path: '/members' })
  }

  async add(member: Member, force = false): Promise<MembershipView> {
    const { id, address } = toRaftMember(member)
    const body = JSON.stringify({ id, addresses: address })
    const request = {
      method: 'POST',
      path: `/members${forceQuery(force)}`,
      body,
    } as const
    try {
      return await this.sendWithRetries(request)
    } catch (error) {
      if (!this.options.signal.aborted) throw error
      // The deadline usually cuts off a healthy leader that is waiting for the server.
      const isUnknown = error instanceof UnknownOutcome
      const advice = 'if it is running there, it may still be catching up; try again'
      const reason = this.rejection?.reason ?? (isUnknown ? advice : this.lastReason)
      if (reason === '') throw error
      const text = `timed out adding server ${id} at ${address}: ${reason}`
      throw isUnknown ? new UnknownOutcome(text) : new NotDone(text)
    }
  }

  remove(id: number, force = false): Promise<MembershipView> {
    return this.sendWithRetries({
      method: 'DELETE',
      path: `/members/${id}${forceQuery(force)}`,
    })
  }

  /** @param to null for any server, in which case an unknown outcome isn't retried. */
  transfer(to: number | null): Promise<MembershipView> {
    const body = JSON.stringify(to === null ? {} : { to })
    return this.sendWithRetries({ method: 'POST', path: '/transfer', body }, to !== null)
  }

  /** @throws NotDone @throws UnknownOutcome */
  private sendWithRetries(
    request: HttpRequest,
    canRetry = true,
  ): Promise<MembershipView> {
    const pendingServers = new Set<string>()
    const sendTo = async (server: string, { signal }: { signal: AbortSignal }) => {
      // A change may take long, but a read that has to be sent again is worth reporting.
      if (pendingServers.has(server) && request.method === 'GET')
        this.reportRetry(`${server} did not respond in time`)
      pendingServers.add(server)
      const reply = await this.send(server, request, signal)
      pendingServers.delete(server)
      if (reply.outcome === 'unknown' && !canRetry)
        return { ...reply, isFinal: true as const }
      if (reply.outcome === 'done' || reply.isFinal || signal.aborted) return reply
      const isRedirect = reply.outcome === 'not done' && reply.leader !== null
      if (!isRedirect) this.reportRetry(reply.reason)
      return reply
    }
    return this.client.attempt(sendTo, this.options.signal, { unknown: 0 }, canRetry)
  }

  private reportRetry(reason: string): void {
    if (reason !== this.lastReason) this.options.onRetry?.(reason)
    this.lastReason = reason
  }

  private async send(
    server: string,
    request: HttpRequest,
    signal: AbortSignal,
  ): Promise<Reply<MembershipView>> {
    try {
      const response = await this.options.transport.request(server, request, signal)
      const reply = await toReply<MembershipView>(server, response)
      if (reply.outcome !== 'done' && response.statusCode >= 400)
        this.rejection = { server, reason: reply.reason }
      return reply
    } catch (error) {
      if (!signal.aborted && this.rejection?.server === server) this.rejection = null
      return classifyRequestError(error as Error, server, signal)
    }
  }
}

function forceQuery(force: boolean): string {
  return force ? '?force=true' : ''
}

/** @param fields the arrays and objects that a successful response must have. */
export async function toReply<T>(
  server: string,
  { statusCode, headers, body }: Awaited<ReturnType<HttpTransport['request']>>,
  fields: readonly string[] = ['members'],
): Promise<Reply<T>> {
  const json = parseJson(await body.text())
  if (statusCode === 200) {
    if (json && fields.every((name) => json[name] instanceof Object))
      return { outcome: 'done', result: json as T }
    const reason = `unexpected response from ${server}; is it a server of this part?`
    return { outcome: 'not done', reason, leader: null, isFinal: true }
  }
  if (statusCode === 307) {
    const { host } = new URL(String(headers.location))
    return { outcome: 'not done', reason: 'it is not the leader', leader: host }
  }
  const reason = String(json?.error ?? `${server} responded with ${statusCode}`)
  if (statusCode === 503) return { outcome: 'not done', reason, leader: null }
  if (statusCode >= 500) return { outcome: 'unknown', reason }
  return { outcome: 'not done', reason, leader: null, isFinal: true }
}

export function parseJson(text: string): Record<string, unknown> | null {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}
