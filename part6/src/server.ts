/**
 * The gRPC transport for a ConsensusModule, as defined in raft.proto. Each server opens
 * one stream to each peer, which carries its requests out and the replies back.
 *
 * The Server only moves messages; the ConsensusModule interprets them. A production
 * server would authenticate its peers with mutual TLS. This one listens on loopback by
 * default and trusts anyone who can reach it.
 */
import { call, GrpcServer, type IncomingCall } from './grpc-stream.ts'
import type {
  AppendEntriesArgs,
  AppendEntriesReply,
  Clock,
  InstallSnapshotArgs,
  InstallSnapshotReply,
  Peer,
  ReadIndexArgs,
  ReadIndexReply,
  RequestVoteArgs,
  RequestVoteReply,
} from './messages.ts'
import { ConsensusModule, type ConsensusModuleOptions } from './raft.ts'
import {
  decodeMessage,
  encodeMessage,
  type Message,
  type RpcMethod,
} from './rpc-codec.ts'
import { type EncodedMessage, MessageStream } from './stream.ts'

export type { Message } from './rpc-codec.ts'

/** The pause after a stream ends. It is short, so that each heartbeat can try again. */
const RECONNECT_MS = 40
/**
 * The limit on requests awaiting a reply, per stream. Beyond it, the oldest are
 * forgotten. It matches the service's limit on pending reads.
 */
const MAX_PENDING = 10_000

/**
 * A fault injection hook for outgoing messages (`from` is this server) and incoming ones
 * (`to` is this server). It may deliver a message once, several times, or never.
 */
export type Carry = (message: Message, deliver: () => void) => void

export interface ServerOptions extends Omit<ConsensusModuleOptions, 'peers'> {
  /** Lets tests drop, delay and duplicate messages. */
  readonly carry?: Carry
  /** Called for each heartbeat received, and for each reply to a heartbeat. */
  readonly onHeartbeat?: (message: Message) => void
}

/** Handles a request. It either returns the reply or passes it to `onReply` later. */
type RpcHandler = (args: object, onReply: (reply: object) => void) => object | null

/** The connection to a peer, and the requests in flight on it. */
interface PeerConnection {
  readonly id: number
  readonly address: string
  /** Opened eagerly or by the first message. Null once the stream has ended. */
  connection: OpenStream | null
  /** Until then, messages are dropped instead of opening a new stream. */
  reconnectAt: number
  /** Requests awaiting a reply, by ID, oldest first. */
  readonly pending: Map<string, PendingRpc>
}

interface OpenStream {
  readonly stream: MessageStream
  readonly cancel: () => void
}

interface PendingRpc {
  readonly rpc: Message
  readonly onReply: (reply: object) => void
}

export class Server {
  readonly consensus: ConsensusModule
  /** Null unless a test is injecting faults or this server is blocked. */
  carry: Carry | null

  private readonly id: number
  private readonly clock: Clock
  private readonly onHeartbeat: (message: Message) => void
  private readonly peers: Peer[] = []
  private readonly links: PeerConnection[] = []
  private readonly grpcServer = new GrpcServer((incoming) => this.serve(incoming))
  private readonly handlers: Record<RpcMethod, RpcHandler>
  private rpcCount = 0

  constructor({ carry, onHeartbeat, ...options }: ServerOptions) {
    this.id = options.id
    this.clock = options.clock
    this.carry = carry ?? null
    this.onHeartbeat = onHeartbeat ?? (() => {})
    this.consensus = new ConsensusModule({
      ...options,
      peers: this.peers,
    })
    this.handlers = {
      RequestVote: (args) => this.consensus.requestVote(args as RequestVoteArgs),
      AppendEntries: (args) => this.consensus.appendEntries(args as AppendEntriesArgs),
      InstallSnapshot: (args) => {
        return this.consensus.installSnapshot(args as InstallSnapshotArgs)
      },
      ReadIndex: (args, onReply) => {
        this.consensus.onReadIndex(args as ReadIndexArgs, onReply)
        return null
      },
    }
  }

  /**
   * Starts listening for peers.
   *
   * @param address host:port. Port 0 picks a free port.
   * @returns the bound address.
   * @throws if the address is in use or belongs to another machine.
   */
  listen(address = '127.0.0.1:0'): Promise<string> {
    return this.grpcServer.listen(address)
  }

  /** Adds a peer. Call this for every peer before `start()`. */
  connect(id: number, address: string): void {
    const link: PeerConnection = {
      id,
      address,
      connection: null,
      reconnectAt: 0,
      pending: new Map(),
    }
    this.links.push(link)
    const bindRpc =
      <Reply>(method: RpcMethod) =>
      (args: object, onReply: (reply: Reply) => void) =>
        this.sendRequest(link, id, method, args, onReply as PendingRpc['onReply'])
    this.peers.push({
      id,
      requestVote: bindRpc<RequestVoteReply>('RequestVote'),
      appendEntries: bindRpc<AppendEntriesReply>('AppendEntries'),
      installSnapshot: bindRpc<InstallSnapshotReply>('InstallSnapshot'),
      readIndex: bindRpc<ReadIndexReply>('ReadIndex'),
    })
  }

  start(): void {
    this.consensus.start()
    for (const link of this.links) this.open(link)
  }

  /** Stops the ConsensusModule and releases all sockets and timers. */
  async stop(): Promise<void> {
    this.consensus.stop()
    for (const link of this.links) link.connection?.cancel()
    this.grpcServer.close()
  }

  private sendRequest(
    link: PeerConnection,
    to: number,
    method: RpcMethod,
    args: object,
    onReply: (reply: object) => void,
  ): void {
    this.rpcCount += 1
    const id = `${this.id}-${this.rpcCount}`
    const rpc: Message = { id, method, kind: 'request', from: this.id, to, args }
    this.consensus.trace('send', `sends ${method} to ${to}`, { rpc })
    if (this.carry) this.carry(rpc, () => this.transmit(link, { rpc, onReply }))
    else this.transmit(link, { rpc, onReply })
  }

  private transmit(link: PeerConnection, request: PendingRpc): void {
    if (this.consensus.role === 'Dead') return
    if (!link.connection && this.clock.now() < link.reconnectAt) {
      this.traceLostRpc(request.rpc, 'the peer is unreachable')
      return
    }
    const { stream } = link.connection ?? this.open(link)
    const firstQueued = link.pending.get(stream.first?.id ?? '')
    link.pending.set(request.rpc.id, request)
    const [oldestId = ''] = link.pending.keys()
    if (link.pending.size > MAX_PENDING) link.pending.delete(oldestId)
    if (firstQueued && mayOvertake(request.rpc, firstQueued.rpc)) {
      stream.sendAhead(encodeMessage(request.rpc))
    } else {
      stream.send(encodeMessage(request.rpc))
    }
  }

  private open(link: PeerConnection): OpenStream {
    const { duplex, cancel } = call({
      address: link.address,
      headers: { 'rpc-from': this.id },
      onEnd: (reason) => this.onStreamEnd(link, reason),
    })
    const stream = new MessageStream(duplex, this.clock, (message) =>
      this.onReply(link, message),
    )
    link.connection = { stream, cancel }
    return link.connection
  }

  /**
   * Raft isn't told about lost messages: the next heartbeat makes up for them (§5.1).
   */
  private onStreamEnd(link: PeerConnection, reason: string): void {
    link.connection = null
    link.reconnectAt = this.clock.now() + RECONNECT_MS
    const lost = [...link.pending.values()]
    link.pending.clear()
    if (this.consensus.role === 'Dead') return
    // These requests may or may not have arrived.
    for (const { rpc } of lost) this.traceLostRpc(rpc, reason)
  }

  private traceLostRpc(rpc: Message, reason: string): void {
    const text = `${rpc.method} to ${rpc.to} got no reply: ${reason}`
    this.consensus.trace('note', text, { rpc, reason })
  }

  private onReply(
    link: PeerConnection,
    { id, bytes, refusal: rejection }: EncodedMessage,
  ): void {
    const request = link.pending.get(id)
    if (!request) return
    link.pending.delete(id)
    const { method, from, to } = request.rpc
    const reply = rejection || decodeMessage(method, 'response', bytes)
    if (typeof reply === 'string') {
      const text = `${method} to ${to} failed: ${reply}`
      this.consensus.trace('drop', text, { rpc: request.rpc, reason: reply })
      return
    }
    const kind = 'reply'
    const rpc: Message = { ...request.rpc, kind, from: to, to: from, args: reply }
    if (this.carry) this.carry(rpc, () => this.deliverReply(request, rpc))
    else this.deliverReply(request, rpc)
  }

  private deliverReply(request: PendingRpc, rpc: Message): void {
    const { method, from, args } = rpc
    this.consensus.trace('receive', `receives ${method} reply from ${from}`, {
      rpc,
    })
    if (isHeartbeat(request.rpc)) this.onHeartbeat(rpc)
    request.onReply(args)
  }

  private serve({ duplex, headers }: IncomingCall): void {
    const from = Number(headers['rpc-from'])
    // The peer is back. Open our own stream now, so that it's ready for an election.
    const returningPeer = this.links.find((link) => link.id === from)
    const isRunning = this.consensus.role !== 'Dead'
    if (isRunning && returningPeer?.connection === null) this.open(returningPeer)
    const stream = new MessageStream(duplex, this.clock, (message) =>
      this.onRequest(stream, from, message),
    )
  }

  private onRequest(stream: MessageStream, from: number, message: EncodedMessage): void {
    const { id } = message
    const method = message.method as RpcMethod
    const args = this.peers.some((peer) => peer.id === from)
      ? decodeMessage(method, 'request', message.bytes)
      : `server ${this.id} has no peer ${from}`
    if (typeof args === 'string') {
      this.consensus.trace('note', `rejects a message from ${from}: ${args}`)
      stream.send({ id, method, bytes: NO_BYTES, refusal: args })
      return
    }
    const rpc: Message = { id, method, kind: 'request', from, to: this.id, args }
    if (this.carry) this.carry(rpc, () => this.deliverRequest(stream, rpc))
    else this.deliverRequest(stream, rpc)
  }

  private deliverRequest(stream: MessageStream, rpc: Message): void {
    if (isHeartbeat(rpc)) this.onHeartbeat(rpc)
    this.handleRequest(stream, rpc)
  }

  private handleRequest(stream: MessageStream, request: Message): void {
    const { method, from, args } = request
    this.consensus.trace('receive', `receives ${method} from ${from}`, { rpc: request })
    const reply = this.handlers[method](args, (deferredReply) =>
      this.reply(stream, request, deferredReply),
    )
    if (reply) this.reply(stream, request, reply)
  }

  private reply(stream: MessageStream, request: Message, args: object): void {
    const { method, from } = request
    const rpc: Message = { ...request, kind: 'reply', from: this.id, to: from, args }
    this.consensus.trace('send', `replies to ${method} from ${from}`, { rpc })
    if (this.carry) this.carry(rpc, () => stream.send(encodeMessage(rpc)))
    else stream.send(encodeMessage(rpc))
  }
}

const NO_BYTES = new Uint8Array()

function isHeartbeat({ args }: Message): boolean {
  return (args as Partial<AppendEntriesArgs>).entries?.length === 0
}

/**
 * Votes and reads are urgent, so they may overtake queued entries. So may a heartbeat
 * that points before those entries, which keeps the follower from timing out. One that
 * points at them would be rejected. A snapshot chunk counts as index 0.
 */
function mayOvertake({ method, args }: Message, queued: Message): boolean {
  if (method === 'InstallSnapshot') return false
  if (method !== 'AppendEntries') return true
  const { entries, prevLogIndex } = args as AppendEntriesArgs
  return entries.length === 0 && prevLogIndex <= prevLogIndexOf(queued)
}

function prevLogIndexOf({ args }: Message): number {
  const isSnapshotChunk = 'lastIncludedIndex' in args
  return isSnapshotChunk ? 0 : (args as AppendEntriesArgs).prevLogIndex
}
