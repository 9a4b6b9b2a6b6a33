/** Logs the messages of a server that a test calls directly, as the simulator would. */
import type { Logger } from 'pino'
import type { Rpc } from '../../../base/testlog/event.ts'
import { describeMessageEvent } from '../../simulator/rpc-router.ts'

type Args = Rpc['args']
type OnReply = (reply: unknown) => void
type Method = (args: Args, onReply?: OnReply) => unknown

/** The RPCs of all parts, by the method of `Peer` that sends each. */
const REQUESTS = {
  preVote: 'PreVote',
  requestVote: 'RequestVote',
  appendEntries: 'AppendEntries',
  installSnapshot: 'InstallSnapshot',
  timeoutNow: 'TimeoutNow',
  readIndex: 'ReadIndex',
}
/** The same, by the server's method that receives each. */
const { readIndex, ...SAME_NAMES } = REQUESTS
const HANDLERS = { ...SAME_NAMES, onReadIndex: readIndex }

/** The members used here. A reader may have renamed the others, or made them `#private`. */
export interface MessagingServer {
  readonly peers?: readonly { readonly id: number }[]
  report(): { readonly term: number; readonly role: string }
}

/** A message of an RPC. Some requests don't say who sent them. */
type Message = Omit<Rpc, 'from' | 'to' | 'args'> & { readonly peer: number | undefined }

/** Several servers may share a peer object. Its messages count as the latest one's. */
const peerOwners = new WeakMap<object, MessageLog>()

export class MessageLog {
  private readonly server: MessagingServer
  private readonly id: number
  private readonly logger: Logger
  private readonly nextRpcId: () => string
  /** A handler may call another, and that is no message. */
  private isHandling = false

  constructor(
    server: MessagingServer,
    id: number,
    logger: Logger,
    nextRpcId: () => string,
  ) {
    this.server = server
    this.id = id
    this.logger = logger
    this.nextRpcId = nextRpcId
  }

  /** Patches the server and its peers in place, so that they keep their identities. */
  watch(): void {
    for (const [name, method] of Object.entries(HANDLERS))
      intercept(this.server, name, (call, ...args) =>
        this.receive(method, call, ...args),
      )
    let { peers } = this.server
    if (!Array.isArray(peers)) return
    for (const peer of peers) this.watchPeer(peer)
    // Part 7 replaces the list whenever the members change.
    Object.defineProperty(this.server, 'peers', {
      get: () => peers,
      set: (others) => {
        peers = others
        for (const peer of others) this.watchPeer(peer)
      },
    })
  }

  private watchPeer(peer: { readonly id: number }): void {
    const isPatched = peerOwners.has(peer)
    peerOwners.set(peer, this)
    if (isPatched) return
    for (const [name, method] of Object.entries(REQUESTS)) {
      intercept(peer, name, (call, ...args) =>
        (peerOwners.get(peer) ?? this).send(peer.id, method, call, ...args),
      )
    }
  }

  private receive(
    method: string,
    handle: Method,
    args: Args,
    onReply?: OnReply,
  ): unknown {
    if (this.isHandling) return handle(args, onReply)
    const peer = (args?.candidateId ?? args?.leaderId) as number | undefined
    const message = { id: this.nextRpcId(), method, peer }
    const logReply = (reply: unknown) =>
      this.log('send', { ...message, kind: 'reply' }, reply)
    this.log('receive', { ...message, kind: 'request' }, args)
    this.isHandling = true
    try {
      const reply = handle(args, onReply && precede(onReply, logReply))
      logReply(reply)
      return reply
    } finally {
      this.isHandling = false
    }
  }

  private send(
    peer: number,
    method: string,
    send: Method,
    args: Args,
    onReply?: OnReply,
  ): unknown {
    const message = { id: this.nextRpcId(), method, peer }
    const logReply = (reply: unknown) =>
      this.log('receive', { ...message, kind: 'reply' }, reply)
    this.log('send', { ...message, kind: 'request' }, args)
    return send(args, onReply && precede(onReply, logReply))
  }

  private log(
    event: 'send' | 'receive',
    { peer, ...message }: Message,
    args: unknown,
  ): void {
    // A stopped server returns null, and so sends no reply.
    if (!(args instanceof Object)) return
    const { term, role } = this.server.report()
    if (peer === undefined) {
      const verb = event === 'receive' ? 'receives' : 'replies to'
      this.logger.info({ event, term, role, args }, `${verb} ${message.method}`)
      return
    }
    const [from, to] = event === 'send' ? [this.id, peer] : [peer, this.id]
    const rpc = { ...message, from, to, args: args as Args }
    this.logger.info({ event, term, role, rpc }, describeMessageEvent(event, rpc))
  }
}

/** A proxy keeps the rest of the method, such as what a mock has recorded. */
function intercept(
  target: object,
  name: string,
  around: (call: Method, args: Args, onReply?: OnReply) => unknown,
): void {
  const method: unknown = Reflect.get(target, name)
  if (typeof method !== 'function') return
  const prototype = Object.hasOwn(target, name) ? null : Object.getPrototypeOf(target)
  const apply = (original: Method, self: unknown, args: Parameters<Method>) => {
    // The test may spy on the prototype later.
    const current: Method = prototype?.[name] ?? original
    return around(
      (...own) => current.apply(self, own.slice(0, args.length) as typeof own),
      ...args,
    )
  }
  Reflect.set(target, name, new Proxy(method as Method, { apply }))
}

function precede(onReply: OnReply, first: OnReply): OnReply {
  return (reply) => {
    first(reply)
    onReply(reply)
  }
}
