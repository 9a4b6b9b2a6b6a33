/** Parses HTTP requests, and rejects anything malformed. */

import { Buffer, isUtf8 } from 'node:buffer'
import type { IncomingMessage } from 'node:http'
import type { Readable } from 'node:stream'
import { UsageError } from '../errors.ts'
import type { Features } from '../part.ts'
import type { Condition, Consistency, OperationNumber, StoreRules } from '../protocol.ts'

/** The parts of a request that the service uses. */
export type Incoming = Readable &
  Pick<IncomingMessage, 'method' | 'url' | 'headers' | 'socket'>

/** The part of a response that signals when the client has disconnected. */
export interface Outgoing {
  once(event: 'close', listener: () => void): unknown
}

export interface RequestContext {
  readonly incoming: Incoming
  readonly outgoing: Outgoing
  /** Still percent-encoded, because a URL parser would turn `/kv/%2E%2E` into `/`. */
  readonly path: string
  readonly query: string
  readonly kv: StoreRules
}

/** Rejects a request with the given HTTP status. */
export class HttpError extends Error {
  readonly status: number

  constructor(status: number, reason: string) {
    super(reason)
    this.status = status
  }
}

export function parseTarget({ url = '' }: Incoming): { path: string; query: string } {
  // Clients that treat this server as a proxy send a full URL (RFC 9112, §3.2.2).
  const target = url.startsWith('/') ? url : url.replace(/^https?:\/\/[^/?]*/i, '')
  const end = target.indexOf('?')
  if (end === -1) return { path: target, query: '' }
  return { path: target.slice(0, end), query: target.slice(end + 1) }
}

export function parseKey({ path }: RequestContext): string {
  return percentDecode(path.slice('/kv/'.length), 'key')
}

function percentDecode(encoded: string, label: string): string {
  try {
    return decodeURIComponent(encoded)
  } catch {
    const hint = 'expected percent-encoded UTF-8'
    throw new HttpError(400, `${encoded} is not a valid ${label}: ${hint}`)
  }
}

export function parseQuery(
  { query }: RequestContext,
  allowedNames: readonly string[],
): Record<string, string> {
  const parameters: Record<string, string> = {}
  if (query === '') return parameters
  percentDecode(query, 'query')
  for (const [name, value] of new URLSearchParams(query)) {
    if (!allowedNames.includes(name)) {
      const hint =
        allowedNames.length === 0
          ? 'expected none'
          : `expected ${allowedNames.join(', ')}`
      throw new HttpError(400, `unknown query parameter ${name}; ${hint}`)
    }
    parameters[name] = value
  }
  return parameters
}

export function parseLimit(limit: string | undefined): { limit?: number } {
  if (limit === undefined) return {}
  if (/^[1-9]\d{0,8}$/.test(limit)) return { limit: Number(limit) }
  throw new HttpError(400, `limit must be a positive integer, not ${limit}`)
}

export function parseConsistency(
  has: Features,
  requested = 'linearizable',
): Consistency {
  if (requested === 'linearizable' || requested === 'stale') return requested
  if (requested === 'follower' && has.readIndex) return requested
  const names = `linearizable, ${has.readIndex ? 'follower, ' : ''}stale`
  throw new HttpError(400, `consistency must be one of ${names}, not ${requested}`)
}

export function parseClientId({ path }: RequestContext): number {
  const text = path.slice('/sessions/'.length)
  if (CLIENT_ID_PATTERN.test(text)) return Number(text)
  throw new HttpError(400, `expected a client ID from POST /sessions, not ${text}`)
}

const CLIENT_ID_PATTERN = /^[1-9]\d{0,14}$/

export function parseServerId(value: unknown): number {
  const isText = typeof value === 'number' || typeof value === 'string'
  if (isText && /^\d{1,9}$/.test(`${value}`)) return Number(value)
  throw new HttpError(400, `a server ID must be a number, not ${JSON.stringify(value)}`)
}

/** Reads a body that must be a JSON object. @throws HttpError */
export async function readJsonObject(
  call: RequestContext,
  ifEmpty?: object,
): Promise<object> {
  const body = await readBody(call)
  if (body === '' && ifEmpty) return ifEmpty
  let value: unknown
  try {
    value = JSON.parse(body)
  } catch {}
  if (!isContainer(value) || Array.isArray(value))
    throw new HttpError(400, 'the body is not a JSON object')
  let level = [value]
  for (let depth = 1; level.length > 0; depth += 1) {
    if (depth > MAX_JSON_DEPTH)
      throw new HttpError(400, `the body is nested more than ${MAX_JSON_DEPTH} deep`)
    level = level.flatMap((each) => Object.values(each).filter(isContainer))
  }
  return value
}

/** JSON.parse accepts any depth, but JSON.stringify would overflow the stack. */
const MAX_JSON_DEPTH = 32

function isContainer(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

export function orBadRequest<T>(parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    if (error instanceof UsageError) throw new HttpError(400, error.message)
    throw error
  }
}

/** The client ID and sequence number that identify a request across retries, if any. */
export function parseIdempotencyKey({
  incoming,
}: RequestContext): OperationNumber | undefined {
  const { 'idempotency-key': key } = incoming.headers
  if (key === undefined) return undefined
  // Structured fields (RFC 8941) put strings in quotes.
  const text = String(key).replace(/^"([^"]*)"/, '$1')
  const [, client, sequenceNumber, acknowledged = 0] = IDEMPOTENCY_KEY.exec(text) ?? []
  if (client === undefined) {
    const form = 'CLIENT:SERIAL (an ID from POST /sessions and a sequence number from 1)'
    const suffixHint = 'you may append ;acknowledged=SERIAL'
    throw new HttpError(
      400,
      `Idempotency-Key must be ${form}, not ${key}; ${suffixHint}`,
    )
  }
  return [Number(client), Number(sequenceNumber), Number(acknowledged)]
}

/** Client ID, sequence number, and the last sequence number the client acknowledges. */
const IDEMPOTENCY_KEY = /^([1-9]\d{0,14}):([1-9]\d{0,14})(?:;acknowledged=(\d{1,15}))?$/

/** Parses the subset of If-Match and If-None-Match that operations support. */
export function parseCondition({ incoming }: RequestContext): { if?: Condition } {
  const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = incoming.headers
  if (ifMatch !== undefined && ifNoneMatch !== undefined) {
    throw new HttpError(400, 'a request can have If-Match or If-None-Match, not both')
  }
  if (ifMatch !== undefined) return { if: parseEntityTags(ifMatch, 'If-Match') }
  if (ifNoneMatch === undefined) return {}
  const condition = parseEntityTags(ifNoneMatch, 'If-None-Match')
  return { if: 'not' in condition ? condition.not : { not: condition } }
}

/** Tags may contain commas, and empty items are ignored (RFC 9110, §5.6.1). */
const LIST_ITEM = /(?:"[^"]*"|[^,])+/g
const ENTITY_TAG_PATTERN = /^(W\/)?"([\x21\x23-\x7e\x80-\xff]*)"$/

/** The condition that the key has one of the listed versions, or any version for `*`. */
function parseEntityTags(list: string, header: string): Condition {
  if (list.trim() === '*') return { not: { absent: true } }
  const items = (list.match(LIST_ITEM) ?? []).map((item) => item.trim()).filter(Boolean)
  if (items.length === 0) throw new HttpError(400, `${header} is empty`)
  const versions = items.map((item) => {
    const [tag, isWeak, text = ''] = ENTITY_TAG_PATTERN.exec(item) ?? []
    if (tag === undefined) {
      const formatHint = '* or quoted versions from an ETag'
      throw new HttpError(400, `${header} must be ${formatHint}, not ${item}`)
    }
    // A foreign tag never matches, and If-Match uses strong comparison (§13.1.1).
    const canMatch = /^[1-9]\d{0,15}$/.test(text) && !(isWeak && header === 'If-Match')
    return { version: canMatch ? Number(text) : 0 }
  })
  return versions.length === 1 ? (versions[0] as Condition) : { anyOf: versions }
}

/** @throws HttpError if the body is too long or isn't UTF-8. */
export function readBody({ incoming, kv }: RequestContext): Promise<string> {
  const { MAX_VALUE_BYTES, tooLong } = kv
  const { headers } = incoming
  const encoding = headers['content-encoding'] ?? 'identity'
  if (encoding.toLowerCase() !== 'identity') {
    throw new HttpError(415, `a value must be sent unencoded, not as ${encoding}`)
  }
  const transfer = headers['transfer-encoding'] ?? 'chunked'
  if (transfer.toLowerCase() !== 'chunked') {
    throw new HttpError(501, `Transfer-Encoding must be chunked, not ${transfer}`)
  }
  if (headers['content-range'] !== undefined) {
    throw new HttpError(400, 'a value must be sent whole, without Content-Range')
  }
  const length = Number(headers['content-length'] ?? 0)
  if (length > MAX_VALUE_BYTES) throw new HttpError(413, tooLong(length))
  // The length of a chunked body is not known in advance.
  const chunks: Buffer[] = []
  let total = 0
  return new Promise((resolve, reject) => {
    incoming.on('data', (chunk: Buffer) => {
      total += chunk.length
      if (total <= MAX_VALUE_BYTES) chunks.push(chunk)
      else reject(new HttpError(413, tooLong(`${total} or more`)))
    })
    incoming.on('end', () => {
      const bytes = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
      if (isUtf8(bytes)) resolve(bytes.toString())
      else reject(new HttpError(400, 'the body is not valid UTF-8 text'))
    })
    incoming.on('close', () => {
      if (!incoming.readableEnded) reject(new HttpError(400, 'the body is incomplete'))
    })
  })
}
