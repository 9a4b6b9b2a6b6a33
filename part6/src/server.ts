/**
 * The gRPC transport for a ConsensusModule, as defined in raft.proto. Each server opens
 * one stream to each peer, which carries its requests out and the replies back.
 *
 * The Server only moves messages; the ConsensusModule interprets them. A production
 * server would authenticate its peers with mutual TLS. This one listens on loopback by
 * default and trusts anyone who can reach it.
 */
import { fileURLToPath } from 'node:url'
import * as grpc from '@grpc/grpc-js'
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
import { limitHandshakes } from './rpc/handshake.ts'
import { type Message, RpcCodec, type RpcMethod } from './rpc/rpc-codec.ts'
import { type EncodedMessage, MessageStream, type StreamChunk } from './rpc/stream.ts'

export type { Message } from './rpc/rpc-codec.ts'

// We report failures ourselves, so silence gRPC's duplicate logging.
grpc.setLogVerbosity(grpc.logVerbosity.NONE)

/** How often each end of a connection pings the other. */
const KEEPALIVE_MS = 2_000
/** How long connecting may take, to a peer that is known to be up. */
const CONNECT_TIMEOUT_MS = 5_000
/**
 * The limit on requests awaiting a reply, per stream. Beyond it, the oldest are
 * forgotten. It matches the service's limit on pending reads.
 */
const MAX_PENDING = 10_000

const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  // Ignore HTTP proxies, except for the relays that tests use to inject faults.
  'grpc.enable_http_proxy': process.env.RAFT_RELAY ? 1 : 0,
  // Reconnect to a restarted peer within a heartbeat or two (50 ms each).
  'grpc.initial_reconnect_backoff_ms': 50,
  'grpc.max_reconnect_backoff_ms': 100,
  // A peer may come back at a different IP address, so re-resolve names often.
  'grpc.dns_min_time_between_resolutions_ms': 1_000,
  // Drop the connection if the other end silently disappears.
  'grpc.keepalive_time_ms': KEEPALIVE_MS,
  'grpc.keepalive_timeout_ms': KEEPALIVE_MS,
}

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

/** The client that grpc-js generates from raft.proto. */
interface TransportClient extends grpc.Client {
  Open(metadata: grpc.Metadata): grpc.ClientDuplexStream<StreamChunk, StreamChunk>
}

/** Handles a request. It either returns the reply or passes it to `onReply` later. */
type RpcHandler = (args: object, onReply: (reply: object) => void) => object | null

/** The connection to a peer, and the requests in flight on it. */
interface PeerConnection {
  readonly id: number
  readonly address: string
  client: TransportClient
  /** Opened eagerly or by the first message. Null once the stream has ended. */
  connection: OpenStream | null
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

const PROTO_FILE = fileURLToPath(new URL('../raft.proto', import.meta.url))
const codec = new RpcCodec(PROTO_FILE)

export class Server {
  readonly consensus: ConsensusModule
  /** Null unless a test is injecting faults or this server is blocked. */
  carry: Carry | null

  private readonly id: number
  private readonly clock: Clock
  private readonly onHeartbeat: (message: Message) => void
  private readonly peers: Peer[] = []
  private readonly links: PeerConnection[] = []
  private readonly grpcServer = new grpc.Server(CHANNEL_OPTIONS)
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
    codec.assertDeclared(Object.keys(this.handlers) as RpcMethod[])
    this.grpcServer.addService(codec.Transport.service, {
      Open: (duplex: grpc.ServerDuplexStream<StreamChunk, StreamChunk>) =>
        this.serve(duplex),
    })
  }

  /**
   * Starts listening for peers.
   *
   * @param address host:port. Port 0 picks a free port.
   * @returns the bound address.
   * @throws if the address is in use or belongs to another machine.
   */
  async listen(address = '127.0.0.1:0'): Promise<string> {
    const credentials = grpc.ServerCredentials.createInsecure()
    const port = await new Promise<number>((resolve, reject) => {
      this.grpcServer.bindAsync(address, credentials, (error, port) => {
        if (error) reject(new Error(`cannot listen at ${address}: ${error.message}`))
        else resolve(port)
      })
    })
    return address.replace(/\d+$/, String(port))
  }

  /** Adds a peer. Call this for every peer before `start()`. */
  connect(id: number, address: string): void {
    const link: PeerConnection = {
      id,
      address,
      client: createClient(address),
      connection: null,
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
    for (const link of this.links) closeLink(link)
    this.grpcServer.forceShutdown()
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
    const { stream } = link.connection ?? this.open(link)
    // The first may be an obsolete batch, with the one that a probe asks about behind it.
    const overtakes = stream.queued.every(({ id }) => {
      const queued = link.pending.get(id)
      return queued && mayOvertake(request.rpc, queued.rpc)
    })
    link.pending.set(request.rpc.id, request)
    const [oldestId = ''] = link.pending.keys()
    if (link.pending.size > MAX_PENDING) link.pending.delete(oldestId)
    if (stream.first && overtakes) {
      stream.sendAhead(codec.encode(request.rpc))
    } else {
      stream.send(codec.encode(request.rpc))
    }
  }

  private open(link: PeerConnection): OpenStream {
    const metadata = new grpc.Metadata()
    metadata.set('rpc-from', String(this.id))
    const duplex = link.client.Open(metadata)
    duplex.on('error', () => {}) // The status event carries the reason.
    duplex.on('status', ({ details }) => this.onStreamEnd(link, details))
    const stream = new MessageStream(duplex, this.clock, (message) =>
      this.onReply(link, message),
    )
    link.connection = { stream, cancel: () => duplex.cancel() }
    return link.connection
  }

  /**
   * Opens a stream once the channel is ready. If that takes long, we start over: after
   * an outage, TCP's next attempt to connect can be a minute away.
   */
  private openSoon(link: PeerConnection): void {
    const { client } = link
    client.waitForReady(Date.now() + CONNECT_TIMEOUT_MS, (error) => {
      if (this.consensus.role === 'Dead' || link.client !== client) return
      if (error) {
        closeLink(link)
        link.client = createClient(link.address)
      } else if (!link.connection) this.open(link)
    })
  }

  /**
   * Raft isn't told about lost messages: the next heartbeat makes up for them (§5.1).
   */
  private onStreamEnd(link: PeerConnection, reason: string): void {
    link.connection = null
    const lost = [...link.pending.values()]
    link.pending.clear()
    if (this.consensus.role === 'Dead') return
    for (const { rpc } of lost) {
      // These requests may or may not have arrived.
      const text = `${rpc.method} to ${rpc.to} got no reply: ${reason}`
      this.consensus.trace('note', text, { rpc, reason })
    }
  }

  private onReply(
    link: PeerConnection,
    { id, bytes, refusal: rejection }: EncodedMessage,
  ): void {
    const request = link.pending.get(id)
    if (!request) return
    link.pending.delete(id)
    const { method, from, to } = request.rpc
    const reply = rejection || codec.decode(method, 'response', bytes)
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

  private serve(duplex: grpc.ServerDuplexStream<StreamChunk, StreamChunk>): void {
    const from = Number(duplex.metadata.get('rpc-from')[0])
    duplex.on('error', () => {}) // The peer will open a new stream.
    duplex.on('end', () => duplex.end())
    // The peer is back. Open our own stream now, so that it's ready for an election.
    const returningPeer = this.links.find((link) => link.id === from)
    if (returningPeer) this.openSoon(returningPeer)
    const stream = new MessageStream(duplex, this.clock, (message) =>
      this.onRequest(stream, from, message),
    )
  }

  private onRequest(stream: MessageStream, from: number, message: EncodedMessage): void {
    const { id } = message
    const method = message.method as RpcMethod
    const args = this.peers.some((peer) => peer.id === from)
      ? codec.decode(method, 'request', message.bytes)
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
    const reply = this.runOrCrash(() =>
      this.handlers[method](args, (deferredReply) =>
        this.reply(stream, request, deferredReply),
      ),
    )
    if (reply) this.reply(stream, request, reply)
  }

  private reply(stream: MessageStream, request: Message, args: object): void {
    const { method, from } = request
    const rpc: Message = { ...request, kind: 'reply', from: this.id, to: from, args }
    this.consensus.trace('send', `replies to ${method} from ${from}`, { rpc })
    if (this.carry) this.carry(rpc, () => stream.send(codec.encode(rpc)))
    else stream.send(codec.encode(rpc))
  }

  /** Crashes the process if a handler throws. grpc-js would swallow the error. */
  private runOrCrash<T>(handle: () => T): T | null {
    try {
      return handle()
    } catch (error) {
      setImmediate(() => {
        throw error
      })
      return null
    }
  }
}

function createClient(address: string): TransportClient {
  const credentials = grpc.credentials.createInsecure()
  limitHandshakes(credentials, CONNECT_TIMEOUT_MS)
  const client = new codec.Transport(address, credentials, CHANNEL_OPTIONS)
  return client as unknown as TransportClient
}

function closeLink({ client, connection }: PeerConnection): void {
  connection?.cancel()
  client.close()
}

const NO_BYTES = new Uint8Array()

function isHeartbeat({ method, args }: Message): boolean {
  return method === 'AppendEntries' && (args as AppendEntriesArgs).entries.length === 0
}

/**
 * Other RPCs, such as votes, are urgent, so they may overtake queued entries. So may a
 * heartbeat that points before those entries. One that points at them would be rejected.
 * A snapshot chunk counts as index 0.
 */
function mayOvertake({ method, args }: Message, queued: Message): boolean {
  if (method === 'InstallSnapshot') return false
  if (method !== 'AppendEntries') return true
  const { entries, prevLogIndex } = args as AppendEntriesArgs
  return entries.length === 0 && prevLogIndex <= prevLogIndexOf(queued)
}

/** A heartbeat depends on no other RPC, so it may overtake any of those. */
function prevLogIndexOf({ method, args }: Message): number {
  if (method === 'InstallSnapshot') return 0
  return method === 'AppendEntries' ? (args as AppendEntriesArgs).prevLogIndex : Infinity
}
