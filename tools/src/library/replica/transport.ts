/** Carries a replica's requests: by a call to its own server, and by HTTP to the leader. */

import type { Asked, Reply, SendOptions } from '../../../../part7/src/client.ts'
import type { Answer } from '../../../../part7/src/service.ts'
import type { Result } from '../../../../part7/src/sessions.ts'
import {
  type HttpRequest,
  HttpTransport,
} from '../../../../server/src/http/transport.ts'
import { forwardingPrefix } from '../../../../server/src/part7/embedding.ts'
import type {
  KeyValueServer,
  ServeOptions,
} from '../../../../server/src/part7/node/serve.ts'
import { readSecrets } from '../../../../server/src/tls.ts'
import type { Warnings } from './warnings.ts'

/** A TLS handshake for every call in flight would stall a new leader, and depose it. */
const MAX_CONNECTIONS = 8
const NO_LEADER = 'there is no leader; check that a majority of `cluster` is running'

export class ReplicaTransport extends HttpTransport {
  private readonly server: KeyValueServer
  private readonly options: ServeOptions
  private readonly warnings: Warnings
  private readonly onFatal: (error: Error) => void

  constructor(
    server: KeyValueServer,
    options: ServeOptions,
    warnings: Warnings,
    onFatal: (error: Error) => void,
  ) {
    super(readSecrets(options.tls ?? {}), MAX_CONNECTIONS)
    this.server = server
    this.options = options
    this.warnings = warnings
    this.onFatal = onFatal
  }

  override send<R = Result>(address: string, request: Asked, options: SendOptions) {
    return this.route(address, request, options) as Promise<Reply<R>>
  }

  private route(address: string, request: Asked, options: SendOptions): Promise<Reply> {
    // Only commands for the leader need a connection. Our own server can say who that is.
    const { membership } = this.server
    const leader = this.server.service.readRejection('linearizable')?.leaderId ?? null
    if (request.op === 'get' || leader === null || address !== membership.httpOf(leader))
      return this.sendLocally(request, options.signal)
    return super.send(address, request, options).then((reply) => {
      if (reply.outcome !== 'not done' || reply.leader !== null) return reply
      // Our requests are valid, so a final rejection means only that this is the wrong server.
      const reason = reply.isFinal
        ? `${address} is not serving this cluster`
        : reply.reason
      const { http = address } =
        this.options.members.find(({ id }) => id === leader) ?? {}
      const hint =
        http === address
          ? ''
          : `; the log lists the leader, server ${leader}, at ${address}, not ${http}`
      return { outcome: 'not done', reason: reason + hint, leader: null }
    })
  }

  /** One attempt to log an entry that needs no session. @returns whether it committed. */
  async propose(request: Asked): Promise<boolean> {
    const { leaderId } = this.server.consensus.report()
    const address =
      leaderId === null ? undefined : this.server.membership.httpOf(leaderId)
    if (address === undefined) return false
    const signal = AbortSignal.timeout(this.options.timeoutMs)
    const reply = await this.send(address, request, {
      signal,
      consistency: 'linearizable',
    })
    return reply.outcome === 'done'
  }

  override request(
    address: string,
    request: HttpRequest,
    signal?: AbortSignal,
  ): ReturnType<HttpTransport['request']> {
    const prefix = forwardingPrefix(this.server.identity.cluster ?? 'unknown')
    return super.request(address, { ...request, path: prefix + request.path }, signal)
  }

  private sendLocally(request: Asked, signal: AbortSignal): Promise<Reply> {
    const { service } = this.server
    return new Promise((resolve) => {
      const giveUp = () =>
        resolve({ outcome: 'unknown', reason: 'no quorum responded in time' })
      const sendResponse = (response: Answer) => {
        signal.removeEventListener('abort', giveUp)
        resolve(this.toReply(response))
      }
      signal.addEventListener('abort', giveUp)
      try {
        if (request.op === 'get' || request.op === 'list')
          service.read(request, 'follower', sendResponse)
        else service.request(request, sendResponse)
      } catch (error) {
        this.onFatal(error as Error)
      }
    })
  }

  private toReply(response: Answer): Reply {
    if (response.outcome !== 'not done') return response
    const { outcome, leaderId } = response
    // Any server takes commands, so "not the leader" would mislead if there is none.
    const isLeaderless = this.server.membership.view().leader === null
    const reason = isLeaderless
      ? (this.warnings.whyIsolated() ?? NO_LEADER)
      : response.reason
    const leader = leaderId === null ? null : this.server.membership.httpOf(leaderId)
    return { outcome, reason, leader: leader ?? null }
  }
}
