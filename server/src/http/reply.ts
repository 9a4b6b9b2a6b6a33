/** Builds HTTP replies from the outcomes of operations. */

import { Readable } from 'node:stream'
import { TLSSocket } from 'node:tls'
import {
  ADDED_PATH,
  type AnyRequest,
  type AnyResult,
  type Failure,
  type Result,
} from '../protocol.ts'
import {
  HttpError,
  type Incoming,
  type Outgoing,
  parseCondition,
  type RequestContext,
} from './request.ts'

export type Headers = Readonly<Record<string, string>>

export interface Reply {
  readonly status: number
  readonly headers: Headers
  /** A string or a stream, or null if the status has no body. */
  readonly body: string | Readable | null
}

/** A function from a request to its reply. */
export type HttpApp = (incoming: Incoming, outgoing: Outgoing) => Reply | Promise<Reply>

export type Handler = (call: RequestContext) => Reply | Promise<Reply>

/** Keyed by HTTP method. */
export type Handlers = Readonly<Record<string, Handler>>

/** Keyed by path. A path that ends with a slash matches as a prefix. */
export type Routes = Readonly<Record<string, Handlers>>

/** @param type the Content-Type. */
export function textReply(
  status: number,
  type: string,
  body: string,
  extraHeaders?: Headers,
): Reply {
  const length = String(Buffer.byteLength(body))
  const headers = { 'Content-Type': type, 'Content-Length': length, ...extraHeaders }
  return { status, headers, body }
}

export function jsonReply(status: number, body: object, headers?: Headers): Reply {
  return textReply(status, 'application/json', JSON.stringify(body), headers)
}

export function errorReply(status: number, reason: string, headers?: Headers): Reply {
  return jsonReply(status, { error: reason }, headers)
}

/** In seconds. Most elections finish sooner, so a retry may well succeed. */
export const RETRY_AFTER = { 'Retry-After': '1' }

/** Looks up a server's HTTP address (host:port). */
export type HttpAddressLookup = (id: number) => string | undefined

export function failureToReply(
  call: RequestContext,
  response: Failure,
  httpOf: HttpAddressLookup,
): Reply {
  const { outcome, reason } = response
  const body = { error: reason, outcome }
  if (outcome === 'unknown') return jsonReply(504, body)
  if (response.isFinal) return jsonReply(409, body)
  const { leaderId } = response
  const address = leaderId === null ? undefined : httpOf(leaderId)
  if (address === undefined) {
    return jsonReply(503, body, RETRY_AFTER)
  }
  const { incoming, path, query } = call
  const scheme = incoming.socket instanceof TLSSocket ? 'https' : 'http'
  const Location = `${scheme}://${address}${path}${query && `?${query}`}`
  return jsonReply(307, body, { Location })
}

const ABRIDGED_KINDS = ['found', 'absent', 'changed', 'listed']
/** A key's previous value can be long, so a client may decline it (RFC 7240). */
const PREFERS_MINIMAL = /(?:^|,)\s*return\s*=\s*("?)minimal\1\s*(?:[,;]|$)/i

/** The result of an added operation, or of an added kind, is sent whole, as JSON. */
export function resultToReply(
  call: RequestContext,
  request: AnyRequest,
  anyResult: AnyResult,
): Reply {
  const result = anyResult as Result
  const whole = call.path === ADDED_PATH ? result : null
  if (whole && ABRIDGED_KINDS.includes(result.kind))
    return wholeReply(call, request, result)
  switch (result.kind) {
    case 'found':
      return checkPreconditions(call, result.version) ?? valueReply(result)
    case 'absent': {
      const key = 'key' in request ? JSON.stringify(request.key) : ''
      return checkPreconditions(call, null) ?? errorReply(404, `key not found: ${key}`)
    }
    case 'changed': {
      const { version, previous } = result
      const headers = request.op === 'delete' ? {} : etagHeader(version)
      const isMinimal = PREFERS_MINIMAL.test(`${call.incoming.headers.prefer}`)
      return jsonReply(200, isMinimal ? { version } : { version, previous }, headers)
    }
    case 'listed':
      return ndjsonReply(result.each?.() ?? result.pairs)
    case 'mismatch':
      return preconditionFailed(result.version, whole)
    case 'too long':
      return jsonReply(413, {
        ...whole,
        error: call.kv.tooLong(result.bytes),
        bytes: result.bytes,
      })
    case 'registered': {
      const Location = `/sessions/${result.client}`
      return jsonReply(201, { client: result.client }, { Location })
    }
    case 'kept':
      return jsonReply(200, { kept: true })
    case 'no session':
      return errorReply(
        410,
        'unknown or expired session; the operation was not executed',
      )
    case 'too old':
      return errorReply(
        409,
        'the response was already acknowledged and has been discarded',
      )
    case 'other operation':
      return errorReply(
        422,
        'this sequence number was already used for another operation',
      )
    default:
      return wholeReply(call, request, result)
  }
}

/** In characters. Writing JSON blocks the server, and a short request can ask for a lot. */
const MAX_RESULT_LENGTH = 64_000_000

/** @throws HttpError as soon as it's too long. */
function wholeReply(
  call: RequestContext,
  request: AnyRequest,
  result: AnyResult,
): Reply {
  let length = 0
  const body = JSON.stringify(result, (name, value) => {
    length += name.length + (typeof value === 'string' ? value.length : 1)
    if (length <= MAX_RESULT_LENGTH) return value
    // A write has executed, so its client must not be told that it wasn't done.
    const status = call.kv.isRead(request) ? 413 : 500
    throw new HttpError(
      status,
      `result too long (limit ${MAX_RESULT_LENGTH} characters)`,
    )
  })
  return textReply(200, 'application/json', body)
}

/** Returns null if a GET's preconditions hold for this version (RFC 9110, §13.2.2). */
function checkPreconditions(call: RequestContext, version: number | null): Reply | null {
  const { if: condition } = parseCondition(call)
  if (!condition || call.kv.holds(condition, version)) return null
  if (version === null || call.incoming.headers['if-match'])
    return preconditionFailed(version)
  return { status: 304, headers: etagHeader(version), body: null }
}

function preconditionFailed(version: number | null, whole?: AnyResult | null): Reply {
  const detail =
    version === null ? 'the key does not exist' : `its version is ${version}`
  const error = `condition failed: ${detail}`
  return jsonReply(412, { ...whole, error, version })
}

function etagHeader(version: number): { ETag: string } {
  return { ETag: `"${version}"` }
}

/** Headers that tell the client how stale a read may be. */
export function stalenessHeaders(
  lastApplied: number,
  heardMsAgo: number | null,
): Headers {
  const appliedHeader = { 'Applied-Index': String(lastApplied) }
  if (heardMsAgo === null) return appliedHeader
  return {
    ...appliedHeader,
    Age: String(Math.floor(heardMsAgo / 1000)),
    'Leader-Heard-Ms-Ago': String(Math.round(heardMsAgo)),
  }
}

function valueReply({ value, version }: { value: string; version: number }): Reply {
  const headers = Object.assign(etagHeader(version), NO_SNIFFING)
  return textReply(200, 'text/plain; charset=utf-8', value, headers)
}

/** Keeps browsers from treating the text as anything else. */
const NO_SNIFFING = { 'X-Content-Type-Options': 'nosniff' }

/** Sends a short list in one go, and streams a long one with backpressure. */
export function ndjsonReply(objects: Iterable<object>): Reply {
  const headers = { 'Content-Type': 'application/x-ndjson', ...NO_SNIFFING }
  const chunks = toChunks(objects)
  const { value: first, done } = chunks.next()
  if (done) return textReply(200, headers['Content-Type'], first, NO_SNIFFING)
  if (streamingReplies === MAX_STREAMING_REPLIES) {
    return errorReply(
      503,
      `too many long lists are in flight (${streamingReplies})`,
      RETRY_AFTER,
    )
  }
  streamingReplies += 1
  const body = Readable.from(yieldBetweenChunks(first, chunks), {
    objectMode: false,
  })
  body.once('close', () => {
    streamingReplies -= 1
  })
  return { status: 200, headers, body }
}

/** Per process. Each one holds its list in memory, even if the client stops reading. */
let streamingReplies = 0
const MAX_STREAMING_REPLIES = 8

/** A chunk ends with the line that reaches either limit. */
const LINES_PER_CHUNK = 256
const BYTES_PER_CHUNK = 256 * 1_024

/** Returns the last chunk instead of yielding it, so a short list takes one step. */
function* toChunks(objects: Iterable<object>): Generator<string, string> {
  let chunk: string[] = []
  let bytes = 0
  for (const object of objects) {
    if (chunk.length === LINES_PER_CHUNK || bytes >= BYTES_PER_CHUNK) {
      yield chunk.join('')
      chunk = []
      bytes = 0
    }
    const line = `${JSON.stringify(object)}\n`
    chunk.push(line)
    bytes += Buffer.byteLength(line)
  }
  return chunk.join('')
}

/** Lets timers fire between chunks, so a leader keeps sending heartbeats. */
async function* yieldBetweenChunks(
  first: string,
  remainingChunks: Iterator<string, string>,
): AsyncIterable<string> {
  yield first
  for (;;) {
    await new Promise(setImmediate)
    const { value, done } = remainingChunks.next()
    yield value
    if (done) return
  }
}

export function fileReply(file: Readable): Reply {
  const headers = { 'Content-Type': 'application/x-ndjson', ...NO_SNIFFING }
  return { status: 200, headers, body: file }
}

export function eventStreamReply(body: Readable | null): Reply {
  const headers = { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' }
  return { status: 200, headers, body }
}
