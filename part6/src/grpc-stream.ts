/**
 * The streaming call in raft.proto, directly on Node's HTTP/2. It speaks gRPC, but skips
 * the layers that grpc-js sends each message through: load balancing, retries, filters
 * and object streams. A client would wait for them twice on every hop.
 */
import { once } from 'node:events'
import { request } from 'node:http'
import * as http2 from 'node:http2'
import { type AddressInfo, Socket } from 'node:net'
import { unescape as percentDecode } from 'node:querystring'
import type { MethodDefinition } from '@grpc/grpc-js'
import { TransportService } from './rpc-codec.ts'
import type { Piece } from './stream.ts'

/** Both directions carry the same type of message. */
const OPEN = TransportService.service.Open as MethodDefinition<Piece, Piece>
const CONTENT_TYPE = { 'content-type': 'application/grpc' }
/** Before each message: a flag for compression, which we don't use, and its length. */
const PREFIX_BYTES = 5
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024
const STATUS = { ok: 0, permissionDenied: 7, unimplemented: 12 }

/** How often each end of a connection pings the other. */
const KEEPALIVE_MS = 2_000
/** Without a limit, TCP would wait minutes between attempts to reach a silent peer. */
const CONNECT_TIMEOUT_MS = 10_000
/** The HTTP proxy that tests use to inject faults. All other proxies are ignored. */
const RELAY = process.env.RAFT_RELAY && process.env.grpc_proxy?.replace('http://', '')

/** Turns an HTTP/2 stream's bytes into messages, and messages into bytes. */
export class GrpcStream {
  private stream: http2.Http2Stream | null = null
  /** What was written while connecting. */
  private readonly backlog: Buffer[] = []
  private onPiece: (piece: Piece) => void = () => {}
  /** Bytes that aren't a whole message yet, and how many more it takes at least. */
  private unread: Buffer[] = []
  private missingBytes = 0

  attach(stream: http2.Http2Stream): this {
    this.stream = stream.on('data', (bytes: Buffer) => this.receive(stream, bytes))
    for (const bytes of this.backlog.splice(0)) stream.write(bytes)
    return this
  }

  on(_event: 'data', onPiece: (piece: Piece) => void): void {
    this.onPiece = onPiece
  }

  write(piece: Piece): boolean {
    const message = OPEN.requestSerialize(piece)
    const bytes = Buffer.allocUnsafe(PREFIX_BYTES + message.length)
    bytes.writeUIntBE(message.length, 0, PREFIX_BYTES)
    bytes.set(message, PREFIX_BYTES)
    if (!this.stream) this.backlog.push(bytes)
    return this.stream?.writable === true && this.stream.write(bytes)
  }

  private receive(stream: http2.Http2Stream, chunk: Buffer): void {
    this.unread.push(chunk)
    this.missingBytes -= chunk.length
    if (this.missingBytes > 0) return
    let bytes = this.unread.length === 1 ? chunk : Buffer.concat(this.unread)
    while (!stream.destroyed) {
      // The compression flag counts as the highest byte, so it makes a message too long.
      const length = bytes.length < PREFIX_BYTES ? 0 : bytes.readUIntBE(0, PREFIX_BYTES)
      if (length > MAX_MESSAGE_BYTES) stream.destroy(new Error('a message is too long'))
      this.missingBytes = PREFIX_BYTES + length - bytes.length
      if (this.missingBytes > 0) break
      const piece = decodePiece(bytes.subarray(PREFIX_BYTES, PREFIX_BYTES + length))
      bytes = bytes.subarray(PREFIX_BYTES + length)
      if (piece) this.onPiece(piece)
      else stream.destroy(new Error('a message cannot be decoded'))
    }
    this.unread = bytes.length > 0 ? [bytes] : []
  }
}

interface CallOptions {
  readonly address: string
  readonly headers: http2.OutgoingHttpHeaders
  /** Called once, however the call ends. */
  readonly onEnd: (reason: string) => void
  /** Wraps the connection in TLS. */
  readonly secure?: ((socket: Socket) => Promise<Socket>) | undefined
}

/** Starts a call to a peer, on a connection of its own. */
export function call({ address, headers, onEnd, secure }: CallOptions): {
  readonly duplex: GrpcStream
  readonly cancel: () => void
} {
  const duplex = new GrpcStream()
  const socket = new Socket().setNoDelay().setTimeout(CONNECT_TIMEOUT_MS)
  let reason = ''
  const end = (why = '') => {
    reason ||= why
    socket.destroy()
  }
  const fail = (error: NodeJS.ErrnoException) => end(error.message || error.code)
  socket.on('error', fail).on('timeout', () => end('the connection timed out'))
  socket.on('close', () => onEnd(reason || 'the connection was closed'))
  const connect = async () => {
    await once(socket.connect(parseAddress(RELAY || address)), 'connect')
    if (RELAY) await tunnel(socket, address)
    const secured = secure ? await secure(socket) : socket
    socket.setTimeout(0)
    const session = http2.connect('http://raft', { createConnection: () => secured })
    keepAlive(session.on('error', fail))
    const target = { ':method': 'POST', ':path': OPEN.path, te: 'trailers' }
    const stream = session.request({ ...target, ...CONTENT_TYPE, ...headers })
    stream.on('trailers', (trailers) =>
      end(percentDecode(trailers['grpc-message'] ?? '')),
    )
    duplex.attach(stream.on('error', fail).on('end', end).on('close', end))
  }
  connect().catch(fail)
  return { duplex, cancel: end }
}

function decodePiece(bytes: Buffer): Piece | null {
  try {
    return OPEN.requestDeserialize(bytes)
  } catch {
    return null
  }
}

async function tunnel(socket: Socket, path: string): Promise<void> {
  const asked = request({ method: 'CONNECT', path, createConnection: () => socket })
  const [, , firstBytes] = await once(asked.end(), 'connect')
  socket.unshift(firstBytes)
}

/** A call from a peer. */
export interface IncomingCall {
  readonly duplex: GrpcStream
  readonly headers: http2.IncomingHttpHeaders
  readonly socket: Socket
  /** Ends the call. With a reason, it ends in an error. */
  readonly hangUp: (reason?: string) => void
}

export class GrpcServer {
  private readonly server = http2.createServer()
  private readonly sockets = new Set<Socket>()

  constructor(onCall: (call: IncomingCall) => void) {
    this.server.on('session', keepAlive).on('connection', (socket: Socket) => {
      this.sockets.add(socket.once('close', () => this.sockets.delete(socket)))
    })
    this.server.on('stream', (stream, headers) => {
      stream.on('error', () => {}) // The peer will call again.
      if (stream.closed || !stream.session) return
      stream.respond(CONTENT_TYPE, { waitForTrailers: true })
      const finish = (status: number, reason = '') => {
        const trailers = { 'grpc-status': status, 'grpc-message': encodeURI(reason) }
        if (stream.writable)
          stream.once('wantTrailers', () => stream.sendTrailers(trailers)).end()
      }
      if (headers[':path'] !== OPEN.path) return finish(STATUS.unimplemented)
      const hangUp = (reason?: string) =>
        finish(reason ? STATUS.permissionDenied : STATUS.ok, reason)
      const duplex = new GrpcStream().attach(stream.on('end', hangUp))
      onCall({ duplex, headers, socket: stream.session.socket, hangUp })
    })
  }

  /** @returns the bound address. */
  async listen(address: string): Promise<string> {
    try {
      await once(this.server.listen(parseAddress(address)), 'listening')
    } catch (error) {
      throw new Error(`cannot listen at ${address}: ${(error as Error).message}`)
    }
    return address.replace(/\d+$/, String((this.server.address() as AddressInfo).port))
  }

  /** Serves a connection that another listener has accepted. */
  accept(socket: Socket): void {
    this.server.emit('connection', socket)
  }

  closeConnections(): void {
    for (const socket of this.sockets) socket.destroy()
  }

  close(): void {
    this.server.close()
    this.closeConnections()
  }
}

/** Drops the connection if the other end silently disappears. */
function keepAlive(session: http2.Http2Session): void {
  let isAnswered = true
  const timer = setInterval(() => {
    if (!isAnswered || session.destroyed)
      session.destroy(new Error('no reply to a ping'))
    else session.ping((error) => (isAnswered = !error))
    isAnswered = false
  }, KEEPALIVE_MS)
  session.once('close', () => clearInterval(timer))
}

function parseAddress(address: string): { host: string; port: number } {
  const colon = address.lastIndexOf(':')
  const host = address.slice(0, colon).replace(/^\[|\]$/g, '')
  return { host, port: Number(address.slice(colon + 1)) }
}
