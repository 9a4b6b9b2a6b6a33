/** A client's real-world dependencies: an HTTP transport and a clock. */

import { StringDecoder } from 'node:string_decoder'
import { Agent, type Dispatcher } from 'undici'
import type { Member } from '../members.ts'
import type { Clock } from '../part.ts'
import {
  ADDED_PATH,
  type AnyRequest,
  type ClientFailure,
  type ClientReply,
  type ClientTransport,
  type Condition,
  type OperationNumber,
  type Pair,
  type Request,
  type Result,
  type SendOptions,
} from '../protocol.ts'
import type { TlsSecrets } from '../tls.ts'

/** A monotonic clock, in milliseconds since the process started. */
export const realClock: Clock = {
  now: () => performance.now(),
  setTimeout(callback, ms) {
    // Run right after this event loop turn. Node's setTimeout would wait 1 ms.
    return ms === 0 ? setImmediate(callback) : setTimeout(callback, ms)
  },
  clearTimeout(timer) {
    // Both kinds of timer are disposable.
    if (timer) (timer as Disposable)[Symbol.dispose]()
  },
}

/** A server that doesn't accept a connection within this time counts as unreachable. */
const CONNECT_TIMEOUT_MS = 2_000
/** The client asks for the list of servers again only after this request has ended. */
const DISCOVERY_TIMEOUT_MS = 5_000

type Response = Dispatcher.ResponseData

export interface HttpRequest {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  readonly path: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
  /** Fails the response if its body stalls for this long. */
  readonly stallTimeoutMs?: number | undefined
}

/** Servers are addressed by host:port. */
export class HttpTransport implements ClientTransport {
  private readonly agent: Agent
  private readonly scheme: 'http' | 'https'
  private readonly headers: Readonly<Record<string, string>>

  /**
   * @param secrets for TLS: they verify the servers and authenticate this client.
   * @param connections the limit for each server. Further requests wait.
   */
  constructor(secrets: TlsSecrets | null = null, connections: number | null = null) {
    const { tokens, ...tlsOptions } = secrets ?? { tokens: [] }
    this.agent = new Agent({
      connections,
      connect: { ...tlsOptions, timeout: CONNECT_TIMEOUT_MS },
    })
    this.scheme = secrets ? 'https' : 'http'
    this.headers =
      tokens[0] === undefined ? {} : { Authorization: `Bearer ${tokens[0]}` }
  }

  async send<R = Result>(
    server: string,
    asked: AnyRequest | Request,
    {
      signal,
      onProgress,
      stale,
      consistency = stale ? 'stale' : 'linearizable',
    }: SendOptions,
  ): Promise<ClientReply<R>> {
    const operation = hasOwnRoute(asked) ? asked : null
    const request = operation
      ? toHttpRequest(operation, consistency)
      : toAddedRequest(asked, consistency)
    try {
      const response = await this.request(server, request, signal)
      return (await readReply(response, operation, onProgress)) as ClientReply<R>
    } catch (error) {
      return classifyRequestError(error as Error & { code?: string }, server, signal)
    }
  }

  async servers(server: string): Promise<readonly string[]> {
    const request = { method: 'GET', path: '/status' } as const
    const signal = AbortSignal.timeout(DISCOVERY_TIMEOUT_MS)
    const response = await this.request(server, request, signal)
    const { members } = (await response.body.json()) as { members: Member[] }
    return members.map(({ http }) => http)
  }

  /** Sends a raw request. @throws if there is no response. */
  request(
    server: string,
    { method, path, headers = {}, body, stallTimeoutMs }: HttpRequest,
    signal?: AbortSignal,
  ): Promise<Response> {
    return this.agent.request({
      origin: `${this.scheme}://${server}`,
      path,
      method,
      headers: { ...headers, ...this.headers },
      body: body ?? null,
      bodyTimeout: stallTimeoutMs ?? null,
      ...(signal && { signal }),
    })
  }

  close(): Promise<void> {
    return this.agent.destroy()
  }
}

/** The fields that our routes carry. */
const ROUTE_FIELDS = new Map([
  ['get', ['op', 'key', 'if']],
  ['put', ['op', 'key', 'value', 'if', 'session']],
  ['append', ['op', 'key', 'value', 'if', 'session']],
  ['delete', ['op', 'key', 'if', 'session']],
  ['list', ['op', 'prefix', 'limit']],
  ['register', ['op']],
  ['keep', ['op', 'client']],
])

/** False for an added operation, and for one of ours with an added field. */
function hasOwnRoute(request: AnyRequest): request is Request {
  const fields = ROUTE_FIELDS.get(request.op)
  if (!fields) return false
  return Object.entries(request).every(
    ([name, value]) => value === undefined || fields.includes(name),
  )
}

function toAddedRequest(
  { session, ...operation }: AnyRequest,
  consistency: string,
): HttpRequest {
  const query = consistency === 'linearizable' ? '' : `?consistency=${consistency}`
  const headers = {
    'Content-Type': 'application/json',
    ...(session && idempotencyHeader(session)),
  }
  return {
    method: 'POST',
    path: ADDED_PATH + query,
    headers,
    body: JSON.stringify(operation),
  }
}

function toHttpRequest(operation: Request, consistency: string): HttpRequest {
  if (operation.op === 'register') return { method: 'POST', path: '/sessions' }
  if (operation.op === 'keep')
    return { method: 'POST', path: `/sessions/${operation.client}` }
  assertWellFormed('prefix' in operation ? operation.prefix : operation.key)
  if ('value' in operation) assertWellFormed(operation.value)
  if (operation.op === 'list') {
    const query = new URLSearchParams({ prefix: operation.prefix })
    if (operation.limit !== undefined) query.set('limit', String(operation.limit))
    if (consistency !== 'linearizable') query.set('consistency', consistency)
    return { method: 'GET', path: `/kv?${query}` }
  }
  const headers = {
    ...(operation.if && conditionHeaders(operation.if)),
    ...(operation.session && idempotencyHeader(operation.session)),
  }
  const isDefaultRead = operation.op !== 'get' || consistency === 'linearizable'
  const query = isDefaultRead ? '' : `?consistency=${consistency}`
  const path = `/kv/${encodeURIComponent(operation.key)}${query}`
  const request = { method: METHODS[operation.op], path, headers }
  return 'value' in operation ? { ...request, body: operation.value } : request
}

function idempotencyHeader(operationNumber: OperationNumber): Record<string, string> {
  const [client, sequenceNumber, acknowledged] = operationNumber
  const suffix = acknowledged === 0 ? '' : `;acknowledged=${acknowledged}`
  return { 'Idempotency-Key': `${client}:${sequenceNumber}${suffix}` }
}

const METHODS = { get: 'GET', put: 'PUT', append: 'POST', delete: 'DELETE' } as const

/** @throws RangeError if encoding as UTF-8 would alter the string. */
function assertWellFormed(text: string): void {
  if (text.isWellFormed()) return
  throw new RangeError('over HTTP, keys and values must be well-formed Unicode text')
}

/** @throws RangeError when HTTP cannot express the condition. */
function conditionHeaders(condition: Condition): Record<string, string> {
  if ('absent' in condition) return { 'If-None-Match': '*' }
  if ('version' in condition) return { 'If-Match': `"${condition.version}"` }
  throw new RangeError('over HTTP, a condition must be `version` or `absent`')
}

/**
 * Translates a server's response. Reads the whole body to free the connection.
 *
 * @param operation null for an added one, whose result is sent whole.
 */
async function readReply(
  { statusCode, headers, body }: Response,
  operation: Request | null,
  onProgress?: () => void,
): Promise<ClientReply> {
  const chunks = decodeBody(body, onProgress)
  if (statusCode === 200 && operation?.op === 'list')
    return done({ kind: 'listed', pairs: await readPairs(chunks) })
  let text = ''
  for await (const chunk of chunks) text += chunk
  if (statusCode === 200 || statusCode === 201) {
    return done(operation ? parseResult(text, headers, operation) : JSON.parse(text))
  }
  if (statusCode === 307) {
    const { host } = new URL(String(headers.location))
    return { outcome: 'not done', reason: 'it is not the leader', leader: host }
  }
  const { error, ...fields } = parseErrorBody(text)
  if (!operation && 'kind' in fields) return done(fields as Result)
  const { version = null, bytes } = fields
  const reason = error ?? `the server responded with ${statusCode}`
  if (statusCode === 404 && operation && canReturnAbsent(operation))
    return done({ kind: 'absent' })
  if (statusCode === 409) return done({ kind: 'too old' })
  if (statusCode === 410) return done({ kind: 'no session' })
  if (statusCode === 412) return done({ kind: 'mismatch', version })
  // Without `bytes`, the request body itself was too long and nothing was executed.
  if (statusCode === 413 && bytes !== undefined) return done({ kind: 'too long', bytes })
  if (statusCode === 503) return { outcome: 'not done', reason, leader: null }
  // The request was rejected before it had any effect.
  if (statusCode < 500)
    return { outcome: 'not done', reason, leader: null, isFinal: true }
  return { outcome: 'unknown', reason }
}

/** Yields the text as it arrives. Unlike `body.text()`, it keeps a byte order mark. */
async function* decodeBody(
  body: AsyncIterable<Buffer>,
  onProgress?: () => void,
): AsyncIterable<string> {
  const decoder = new StringDecoder()
  for await (const chunk of body) {
    onProgress?.()
    yield decoder.write(chunk)
  }
}

/** Parses a list line by line, because all of it may not fit in one string. */
async function readPairs(chunks: AsyncIterable<string>): Promise<Pair[]> {
  const pairs: Pair[] = []
  let partialLine = ''
  for await (const chunk of chunks) {
    const lines = chunk.split('\n')
    lines[0] = partialLine + lines[0]
    partialLine = lines.pop() as string
    for (const line of lines) if (line !== '') pairs.push(JSON.parse(line))
  }
  return partialLine === '' ? pairs : [...pairs, JSON.parse(partialLine)]
}

function done(result: Result): ClientReply {
  return { outcome: 'done', result }
}

function canReturnAbsent({ op }: Request): boolean {
  return op === 'get' || op === 'delete'
}

function parseResult(
  text: string,
  headers: Response['headers'],
  { op }: Request,
): Result {
  if (op === 'register') return { kind: 'registered', ...JSON.parse(text) }
  if (op === 'keep') return { kind: 'kept' }
  if (op === 'get') {
    const version = Number(String(headers.etag).slice(1, -1))
    return { kind: 'found', value: text, version }
  }
  // A result that was sent whole has its own `kind`.
  return { kind: 'changed', ...JSON.parse(text) }
}

/** Returns an empty object if the body didn't come from one of our servers. */
export function parseErrorBody(text: string): {
  error?: string
  version?: number
  bytes?: number
} {
  try {
    return JSON.parse(text) ?? {}
  } catch {
    return {}
  }
}

/** Errors that mean we never connected, so nothing was sent. */
const UNREACHABLE_CODES = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'UND_ERR_CONNECT_TIMEOUT',
])

/** Errors that mean the server failed verification, so nothing was sent. */
const UNTRUSTED_CODE_PATTERN =
  /^(CERT|DEPTH_ZERO|ERR_SSL_WRONG_VERSION|ERR_TLS_CERT|INVALID|SELF_SIGNED|UNABLE_TO)_/

/** Decides whether a request that got no response is not done or unknown. */
export function classifyRequestError(
  error: Error & { readonly code?: string; readonly syscall?: string },
  server: string,
  signal: AbortSignal,
): ClientFailure {
  if (error instanceof RangeError) throw error
  // The same errors can also end an open connection, after the request was sent.
  const wasOpen = error.syscall === 'read' || error.syscall === 'write'
  if (UNREACHABLE_CODES.has(error.code ?? '') && !wasOpen) {
    const reason = `${server} cannot be reached (${error.code})`
    return { outcome: 'not done', reason, leader: null }
  }
  if (UNTRUSTED_CODE_PATTERN.test(error.code ?? '')) {
    const reason = `${server} cannot be trusted (${error.message})`
    return { outcome: 'not done', reason, leader: null }
  }
  const reason = signal.aborted
    ? `${server} did not respond in time`
    : `${server} dropped the connection (${error.message})`
  return { outcome: 'unknown', reason }
}
