/** Carries a replica's requests: by a call to its own server, and by HTTP to the leader. */
import type { Asked, Reply, SendOptions } from '../../../part7/src/client.ts'
import { forwardingPrefix } from '../../../part7/src/operation/embedding.ts'
import type { KeyValueServer, ServeOptions } from '../../../part7/src/operation/serve.ts'
import { readSecrets } from '../../../part7/src/operation/tls.ts'
import {
  type HttpRequest,
  HttpTransport,
} from '../../../part7/src/operation/transport.ts'
import type { Answer } from '../../../part7/src/service.ts'

/** A TLS handshake for every call in flight would stall a new leader, and depose it. */
const MAX_CONNECTIONS = 8

export class ReplicaTransport extends HttpTransport {
  private readonly server: KeyValueServer
  private readonly onFatal: (error: Error) => void

  constructor(
    server: KeyValueServer,
    { tls = {} }: ServeOptions,
    onFatal: (error: Error) => void,
  ) {
    super(readSecrets(tls), MAX_CONNECTIONS)
    this.server = server
    this.onFatal = onFatal
  }

  override send(address: string, request: Asked, options: SendOptions): Promise<Reply> {
    // Only commands for the leader need a connection. Our own server can say who that is.
    const { membership } = this.server
    const leader = this.server.service.refusalOf('linearizable')?.leaderId ?? null
    if (request.op === 'get' || leader === null || address !== membership.httpOf(leader))
      return this.sendLocally(request, options.signal)
    // Our requests are valid, so a final rejection means only that this is the wrong server.
    return super.send(address, request, options).then((reply) =>
      reply.outcome === 'not done' && reply.isFinal
        ? {
            outcome: 'not done',
            reason: `${address} is not serving this cluster`,
            leader: null,
          }
        : reply,
    )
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
      const onAnswer = (answer: Answer) => {
        signal.removeEventListener('abort', giveUp)
        resolve(this.toReply(answer))
      }
      signal.addEventListener('abort', giveUp)
      try {
        if (request.op === 'get' || request.op === 'list')
          service.read(request, 'follower', onAnswer)
        else service.request(request, onAnswer)
      } catch (error) {
        this.onFatal(error as Error)
      }
    })
  }

  private toReply(answer: Answer): Reply {
    if (answer.outcome !== 'not done') return answer
    const { outcome, leaderId } = answer
    // Any server takes commands, so "not the leader" would mislead if there is none.
    const isLeaderless = this.server.membership.view().leader === null
    const reason = isLeaderless
      ? 'there is no leader; check that a majority of `cluster` is running'
      : answer.reason
    const leader = leaderId === null ? null : this.server.membership.httpOf(leaderId)
    return { outcome, reason, leader: leader ?? null }
  }
}
