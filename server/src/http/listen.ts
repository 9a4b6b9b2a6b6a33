/** Binds the app to a socket: passes requests in and writes replies out. */
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { Socket } from 'node:net'
import { type Duplex, pipeline, Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { ServerTls } from '../tls.ts'
import { withAdmissionControl } from './gate.ts'
import type { HttpApp, Reply } from './reply.ts'

/** Limits on the time and memory that clients can use. */
const LIMITS = {
  /** How long an idle keep-alive connection stays open. */
  keepAliveTimeout: 60_000,
  /** Time allowed to receive the headers. */
  headersTimeout: 5_000,
  /** Time allowed to receive the whole request. */
  requestTimeout: 60_000,
  /** How often to check for requests that have taken too long. */
  connectionsCheckingInterval: 1_000,
  /** In bytes; the longest key takes 3 KiB. */
  maxHeaderSize: 16 * 1024,
}
/** Must exceed the longest request, because a waiting client sends nothing. */
const IDLE_TIMEOUT_MS = 120_000

/**
 * @param timeoutMs how long a request may wait for its outcome.
 * @param maxConnections client connections beyond this limit are closed immediately.
 */
export function createHttpServer(
  listener: RequestListener,
  timeoutMs: number,
  maxConnections: number,
  tls: ServerTls | null,
): Server {
  const gatedListener = withAdmissionControl(listener)
  const server = tls
    ? tls.track(createTlsServer({ ...LIMITS, ...tls.options }, gatedListener))
    : createServer(LIMITS, gatedListener)
  server.maxConnections = maxConnections
  server.setTimeout(Math.max(IDLE_TIMEOUT_MS, 2 * timeoutMs))
  return withOrderedResponses(server)
}

/** @param onError builds the reply when the app throws, which indicates a bug. */
export function toRequestListener(
  app: HttpApp,
  onError: (error: Error) => Reply,
): RequestListener {
  return async (request, response) => {
    // Don't process requests after the connection's final response (RFC 9112, §9.6).
    if (closingSockets.has(request.socket)) return
    try {
      const reply = await app(request, response)
      // A short chunked body may be complete, but we only find out on the next turn.
      if (!request.complete && mayHaveLargeBody(request)) await nextTurn()
      send(response, reply)
    } catch (error) {
      send(response, onError(error as Error))
    }
  }
}

function send(response: ServerResponse, { status, headers, body }: Reply): void {
  const shouldClose = !response.req.complete && mayHaveLargeBody(response.req)
  if (shouldClose) response.req.socket.destroySoon = lingeringClose
  response.writeHead(status, shouldClose ? { ...headers, Connection: 'close' } : headers)
  // If either stream fails, so does the other, and there's no client left to tell.
  if (body instanceof Readable) pipeline(body, response, () => {})
  else response.end(body && body.length > LONG_BODY_LENGTH ? Buffer.from(body) : body)
}

/** Node appends a string body to the headers. For a longer one, that copy is slow. */
const LONG_BODY_LENGTH = 64 * 1024

/** We drain an unread body up to this size to keep its connection open. */
const MAX_DRAIN_BYTES = 64 * 1024
/** How long a client that is still sending gets to read the response. */
const LINGER_MS = 1_000

/** Judging by the headers alone. */
function mayHaveLargeBody({ headers }: IncomingMessage): boolean {
  const isChunked = headers['transfer-encoding'] !== undefined
  return isChunked || Number(headers['content-length'] ?? 0) > MAX_DRAIN_BYTES
}

/** Connections that have been sent their final response. */
const closingSockets = new WeakSet<Socket>()

/**
 * Closes a connection gracefully. Node would destroy it immediately, which resets the
 * connection if the client is still sending and can lose the response.
 */
function lingeringClose(this: Socket): void {
  closingSockets.add(this)
  this.end()
  setTimeout(() => this.destroy(), LINGER_MS).unref()
}

/**
 * Sends 100 Continue only when the app reads the body, and rejects a malformed request
 * only after the earlier ones on its connection have their responses.
 */
function withOrderedResponses<T extends Server>(server: T): T {
  const lastResponses = new WeakMap<Duplex, ServerResponse>()
  server.on('request', (request, response) =>
    lastResponses.set(request.socket, response),
  )
  server.on('checkContinue', (request, response) => {
    request.once('resume', () => {
      if (!response.headersSent) response.writeContinue()
    })
    server.emit('request', request, response)
  })
  return server.on('clientError', (error, socket) => {
    const previous = lastResponses.get(socket)
    const isPending = previous?.req.complete && !previous.writableFinished
    if (isPending) previous.once('finish', () => rejectMalformed(error, socket))
    else rejectMalformed(error, socket)
  })
}

const STATUS_BY_ERROR_CODE: Readonly<Record<string, string>> = {
  HPE_HEADER_OVERFLOW: '431 Request Header Fields Too Large',
  ERR_HTTP_REQUEST_TIMEOUT: '408 Request Timeout',
}

/** Rejects data that isn't valid HTTP or didn't arrive in time. */
function rejectMalformed(
  error: Error & { readonly code?: string },
  socket: Duplex,
): void {
  if (!socket.writable) return
  const status = STATUS_BY_ERROR_CODE[error.code ?? ''] ?? '400 Bad Request'
  const body = JSON.stringify({ error: `invalid HTTP request: ${error.message}` })
  const headers = ['Content-Type: application/json', 'Connection: close']
  socket.end([`HTTP/1.1 ${status}`, ...headers, '', body].join('\r\n'))
}
