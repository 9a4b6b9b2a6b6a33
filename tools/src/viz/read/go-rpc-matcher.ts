import type { Rpc } from '../shared/event.ts'
import type { ParsedGoRpc } from './go-messages.ts'
import { readGoFields } from './go-values.ts'

/** An RPC reconstructed from the Go original's log, which has no call IDs. */
interface Call {
  readonly id: string
  readonly method: string
  readonly from: number
  readonly to: number
  readonly body: string
  hasArrived: boolean
  /** The reply's body, once it has been sent. */
  reply: string | null
  isReplyReceived: boolean
}

/** How many recent calls to search. Messages delayed for longer go unmatched. */
const MATCH_WINDOW = 200

/**
 * Guesses which log lines of the Go original belong to the same RPC, from the sender,
 * the receiver and the payload.
 */
export class GoRpcMatcher {
  private calls: Call[] = []
  private callCount = 0

  /** Returns the RPC that a server's line refers to, or null if none matches. */
  match(server: number, message: ParsedGoRpc): Rpc | null {
    const { method, kind, body } = message
    const call = this.resolveCall(server, message)
    if (!call) return null
    const isFromCaller = kind === 'request'
    return {
      id: call.id,
      method,
      kind,
      from: isFromCaller ? call.from : call.to,
      to: isFromCaller ? call.to : call.from,
      args: readGoFields(body ?? call.reply ?? ''),
    }
  }

  private resolveCall(server: number, message: ParsedGoRpc): Call | null {
    const { kind, isSent } = message
    if (kind === 'request') {
      return isSent
        ? this.sendRequest(server, message)
        : this.receiveRequest(server, message)
    }
    return isSent ? this.sendReply(server, message) : this.receiveReply(server, message)
  }

  private sendRequest(from: number, { method, peer, body }: ParsedGoRpc): Call | null {
    if (peer === null) return null
    this.callCount += 1
    const call: Call = {
      id: `guess-${this.callCount}`,
      method,
      from,
      to: peer,
      body: body ?? '',
      hasArrived: false,
      reply: null,
      isReplyReceived: false,
    }
    this.calls.push(call)
    if (this.calls.length > 2 * MATCH_WINDOW)
      this.calls = this.calls.slice(-MATCH_WINDOW)
    return call
  }

  /** Picks the newest matching call, since older undelivered ones were probably lost. */
  private receiveRequest(to: number, { method, peer, body }: ParsedGoRpc): Call | null {
    const found = this.calls.findLast(
      (call) =>
        !call.hasArrived &&
        call.to === to &&
        call.method === method &&
        (peer === null || call.from === peer) &&
        call.body === body,
    )
    if (found) found.hasArrived = true
    return found ?? null
  }

  /** A server replies while holding its lock, so the reply is to its latest request. */
  private sendReply(from: number, { method, body }: ParsedGoRpc): Call | null {
    const found = this.calls.findLast(
      (call) =>
        call.hasArrived &&
        call.reply === null &&
        call.to === from &&
        call.method === method,
    )
    if (found) found.reply = body
    return found ?? null
  }

  private receiveReply(to: number, { method, peer, body }: ParsedGoRpc): Call | null {
    const found = this.calls.find(
      (call) =>
        !call.isReplyReceived &&
        call.reply !== null &&
        call.from === to &&
        call.method === method &&
        (peer === null || call.to === peer) &&
        (body === null || call.reply === body),
    )
    if (found) found.isReplyReceived = true
    return found ?? null
  }
}
