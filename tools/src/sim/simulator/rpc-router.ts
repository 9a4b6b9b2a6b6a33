import type { Logger } from 'pino'
import type { Rpc } from '../../base/testlog/event.ts'
import type { CostModel } from './costs.ts'
import { coverageGoal } from './coverage.ts'
import type { Machine } from './machine.ts'
import { deepCopy, type Network } from './network.ts'
import type { Part } from './part.ts'

type Args = Rpc['args']
type OnReply = (reply: unknown) => void

/** One incarnation of a server or client, as an endpoint for messages. */
export interface NetworkNode {
  readonly machine: Machine
  readonly costs: CostModel
  /**
   * Handles a request. The handler can return its reply, return a promise of it, or pass
   * it to `onReply` now or later. Returning undefined sends no reply.
   */
  take(method: string, args: unknown, onReply: OnReply): unknown
  trace(event: string, message: string, fields: object): void
  /** The number of promised replies that are still pending. */
  promised: number
}

const coverReplyAfterCrash = coverageGoal(
  'an answer comes after who asked has crashed',
  (part: Part) => part.storage !== undefined,
)

/** Routes requests of any RPC method between nodes, and routes the replies back. */
export class RpcRouter {
  private readonly network: Network
  private readonly logger: Logger
  private readonly getNode: (id: number) => NetworkNode
  private readonly onSend: (rpc: Rpc) => void
  private readonly onPromise: () => void
  private readonly isDeduplicated: (rpc: Rpc) => boolean
  private requestCount = 0

  constructor(options: {
    readonly network: Network
    readonly logger: Logger
    /** Looks up a node's current incarnation. */
    readonly node: (id: number) => NetworkNode
    /** Called for each message sent, even if it is lost. */
    readonly onSend: ((rpc: Rpc) => void) | undefined
    /** Called when a handler returns a promise. */
    readonly onPromise: () => void
    /** Whether a message's connection filters out duplicates made by the network. */
    readonly isOnce: (rpc: Rpc) => boolean
  }) {
    this.network = options.network
    this.logger = options.logger
    this.getNode = options.node
    this.onSend = options.onSend ?? (() => {})
    this.onPromise = options.onPromise
    this.isDeduplicated = options.isOnce
  }

  /** Sends a request. `onReply` is called later, possibly more than once or never. */
  call(from: number, to: number, method: string, args: Args, onReply: OnReply): void {
    const { machine } = this.getNode(from)
    this.requestCount += 1
    const request: Rpc = {
      id: `${this.requestCount}`,
      method,
      kind: 'request',
      from,
      to,
      args,
    }
    this.trace(from, 'send', request)
    let hasArrived = false
    this.carry(request, (args) => {
      if (hasArrived && this.isDeduplicated(request)) return
      hasArrived = true
      this.trace(to, 'receive', request)
      const node = this.getNode(to)
      const reply = (result: unknown) => {
        if (result && !node.machine.crashed) {
          this.sendReply(request, result as Args, machine, onReply)
        }
      }
      const result = node.take(method, args, reply)
      if (result instanceof Promise) void this.replyWhenResolved(node, result, reply)
      else reply(result)
    })
  }

  private sendReply(request: Rpc, args: Args, caller: Machine, onReply: OnReply): void {
    const { id, method, from: to, to: from } = request
    const response: Rpc = { id, method, kind: 'reply', from, to, args }
    this.trace(from, 'send', response)
    this.carry(response, (reply) => {
      if (caller.crashed) {
        // The caller has crashed since, and no longer knows about this request.
        coverReplyAfterCrash()
        return
      }
      this.trace(to, 'receive', response)
      onReply(reply)
    })
  }

  /** Sends a message, and delivers it once the receiver's machine is free. */
  carry(rpc: Rpc, deliver: (args: Args) => void): void {
    this.onSend(rpc)
    const { machine, costs } = this.getNode(rpc.from)
    machine.work(costs.ofMessage(rpc))
    if (!machine.isBusy) this.send(rpc, deliver)
    else {
      const rpcCopy = { ...rpc, args: deepCopy(rpc.args) }
      machine.afterWork(() => this.send(rpcCopy, deliver))
    }
  }

  /** Logs a dropped message at its sender. */
  noteDrop(rpc: Rpc, reason: string): void {
    this.trace(rpc.from, 'drop', rpc, reason)
  }

  private send(rpc: Rpc, deliver: (args: Args) => void): void {
    this.network.carry(rpc, (args) => {
      const { machine, costs } = this.getNode(rpc.to)
      if (machine.crashed) this.noteDrop(rpc, 'server is down')
      else {
        machine.run(() => {
          machine.handling = 'message'
          machine.work(costs.ofMessage(rpc))
          deliver(args)
        })
      }
    })
  }

  /** Sends a promised reply in a separate event. */
  private async replyWhenResolved(
    node: NetworkNode,
    promise: Promise<unknown>,
    reply: OnReply,
  ) {
    node.promised += 1
    this.onPromise()
    const result = await promise
    node.promised -= 1
    node.machine.run(() => reply(result))
  }

  /** Logs a message event at the node where it happens. */
  private trace(id: number, event: MessageEvent, rpc: Rpc, reason?: string): void {
    if (!this.logger.isLevelEnabled('info')) return
    const fields = reason === undefined ? { rpc } : { rpc, reason }
    this.getNode(id).trace(event, describeMessageEvent(event, rpc, reason), fields)
  }
}

type MessageEvent = 'send' | 'receive' | 'drop'

export function describeMessageEvent(
  event: MessageEvent,
  rpc: Rpc,
  reason = '',
): string {
  const { method, kind, from, to } = rpc
  const label = kind === 'request' ? method : `${method} reply`
  if (event === 'receive') return `receives ${label} from ${from}`
  if (event === 'drop')
    return `${label} to ${to} is lost${reason === 'lost' ? '' : `: ${reason}`}`
  return kind === 'request'
    ? `sends ${method} to ${to}`
    : `replies to ${method} from ${to}`
}
