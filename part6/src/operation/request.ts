/** Takes apart an HTTP request. Whatever cannot be understood is refused. */
import { Buffer, isUtf8 } from 'node:buffer'
import type { IncomingMessage } from 'node:http'
import type { Readable } from 'node:stream'
import { type Condition, MAX_VALUE_BYTES, tooLong } from '../kv.ts'
import type { Consistency } from '../service.ts'
import type { OperationNumber } from '../sessions.ts'

/** The parts of a request that the service uses. */
export type Incoming = Readable & Pick<IncomingMessage, 'method' | 'url' | 'headers'>

/** The response, which tells when the client has gone. */
export interface Outgoing {
  once(event: 'close', listener: () => void): unknown
}

export interface Call {
  readonly incoming: Incoming
  readonly outgoing: Outgoing
  /** As it arrived, percent-encoded: a URL library would turn `/kv/%2E%2E` into `/`. */
  readonly path: string
  readonly query: string
}

/** A request that cannot be carried out as it is. */
export class Refusal extends Error {
  readonly status: number

  constructor(status: number, reason: string) {
    super(reason)
    this.status = status
  }
}

export function targetOf({ url = '' }: Incoming): { path: string; query: string } {
  // Clients that take this server for a proxy send a whole URL (RFC 9112, 3.2.2).
  const target = url.startsWith('/') ? url : url.replace(/^https?:\/\/[^/?]*/i, '')
  const end = target.indexOf('?')
  if (end === -1) return { path: target, query: '' }
  return { path: target.slice(0, end), query: target.slice(end + 1) }
}

export function keyOf({ path }: Call): string {
  return decoded(path.slice('/kv/'.length), 'key')
}

function decoded(encoded: string, what: string): string {
  try {
    return decodeURIComponent(encoded)
  } catch {
    const how = 'it is UTF-8, with %XX for all but letters and digits'
    throw new Refusal(400, `${encoded} is not a valid ${what}: ${how}`)
  }
}

export function parametersOf(
  { query }: Call,
  known: readonly string[],
): Record<string, string> {
  const parameters: Record<string, string> = {}
  if (query === '') return parameters
  decoded(query, 'query')
  for (const [name, value] of new URLSearchParams(query)) {
    if (!known.includes(name)) {
      const which = known.length === 0 ? 'none is' : `what is: ${known.join(', ')}`
      throw new Refusal(400, `${name} is not a parameter here; ${which}`)
    }
    parameters[name] = value
  }
  return parameters
}

export function limitOf(limit: string | undefined): { limit?: number } {
  if (limit === undefined) return {}
  if (/^[1-9]\d{0,8}$/.test(limit)) return { limit: Number(limit) }
  throw new Refusal(400, `limit is a number of keys from 1 on, not ${limit}`)
}

const CONSISTENCIES = ['linearizable', 'follower', 'stale'] as const

export function consistencyOf(asked = 'linearizable'): Consistency | 'stale' {
  const consistency = CONSISTENCIES.find((known) => known === asked)
  if (consistency) return consistency
  throw new Refusal(400, `consistency can be ${CONSISTENCIES.join(', ')}, not ${asked}`)
}

export function clientOf({ path }: Call): number {
  const text = path.slice('/sessions/'.length)
  if (NUMBER.test(text)) return Number(text)
  throw new Refusal(400, `a client is a number that POST /sessions gave, not ${text}`)
}

const NUMBER = /^[1-9]\d{0,14}$/

/** The number that a request shares with its repetitions, if it has one. */
export function sessionOf({ incoming }: Call): OperationNumber | undefined {
  const { 'idempotency-key': key } = incoming.headers
  if (key === undefined) return undefined
  // It is in quotes if it is sent as a string of a structured field (RFC 8941).
  const text = String(key).replace(/^"([^"]*)"/, '$1')
  const [, client, serial, until = 0] = IDEMPOTENCY_KEY.exec(text) ?? []
  if (client === undefined) {
    const form = 'CLIENT:SERIAL, the number that POST /sessions gave, and one from 1 on'
    const more = ';acknowledged=SERIAL may follow'
    throw new Refusal(400, `Idempotency-Key is ${form}, not ${key}; ${more}`)
  }
  return [Number(client), Number(serial), Number(until)]
}

/** The client, its operation, and the last operation to which it has the answers. */
const IDEMPOTENCY_KEY = /^([1-9]\d{0,14}):([1-9]\d{0,14})(?:;acknowledged=(\d{1,15}))?$/

/** If-Match and If-None-Match, as far as operations support them. */
export function conditionOf({ incoming }: Call): { if?: Condition } {
  const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = incoming.headers
  if (ifMatch !== undefined && ifNoneMatch !== undefined) {
    throw new Refusal(400, 'a request can have If-Match or If-None-Match, not both')
  }
  if (ifMatch !== undefined) return { if: oneOf(ifMatch, 'If-Match') }
  if (ifNoneMatch === undefined) return {}
  const condition = oneOf(ifNoneMatch, 'If-None-Match')
  return { if: 'not' in condition ? condition.not : { not: condition } }
}

/** A list's item. Tags can have commas; empty items do not count (RFC 9110, 5.6.1). */
const ITEM = /(?:"[^"]*"|[^,])+/g
const ENTITY_TAG = /^(W\/)?"([\x21\x23-\x7e\x80-\xff]*)"$/

/** The condition that the key exists, in one of the listed versions unless it is `*`. */
function oneOf(list: string, header: string): Condition {
  if (list.trim() === '*') return { not: { absent: true } }
  const items = (list.match(ITEM) ?? []).map((item) => item.trim()).filter(Boolean)
  if (items.length === 0) throw new Refusal(400, `${header} holds nothing`)
  const versions = items.map((item) => {
    const [tag, isWeak, text = ''] = ENTITY_TAG.exec(item) ?? []
    if (tag === undefined) {
      const forms = '* or versions in quotes, as ETag gives them'
      throw new Refusal(400, `${header} holds ${forms}, not ${item}`)
    }
    // No key has the tag of another server; and If-Match compares strongly (13.1.1).
    const isOurs = /^[1-9]\d{0,15}$/.test(text) && !(isWeak && header === 'If-Match')
    return { version: isOurs ? Number(text) : 0 }
  })
  return versions.length === 1 ? (versions[0] as Condition) : { anyOf: versions }
}

/** The body. @throws Refusal when it is too long or not UTF-8. */
export function textOf({ incoming }: Call): Promise<string> {
  const { headers } = incoming
  const encoding = headers['content-encoding'] ?? 'identity'
  if (encoding.toLowerCase() !== 'identity') {
    throw new Refusal(415, `a value must be sent unencoded, not as ${encoding}`)
  }
  const transfer = headers['transfer-encoding'] ?? 'chunked'
  if (transfer.toLowerCase() !== 'chunked') {
    throw new Refusal(501, `a body can be chunked, and not ${transfer}`)
  }
  if (headers['content-range'] !== undefined) {
    throw new Refusal(400, 'a value must be sent whole, without Content-Range')
  }
  const length = Number(headers['content-length'] ?? 0)
  if (length > MAX_VALUE_BYTES) throw new Refusal(413, tooLong(length))
  // The length of a chunked body is not known in advance.
  const pieces: Buffer[] = []
  let total = 0
  return new Promise((resolve, reject) => {
    incoming.on('data', (piece: Buffer) => {
      total += piece.length
      if (total <= MAX_VALUE_BYTES) pieces.push(piece)
      else reject(new Refusal(413, tooLong(`${total} or more`)))
    })
    incoming.on('end', () => {
      const bytes = pieces.length === 1 ? (pieces[0] as Buffer) : Buffer.concat(pieces)
      if (isUtf8(bytes)) resolve(bytes.toString())
      else reject(new Refusal(400, 'the body is not valid UTF-8 text'))
    })
    incoming.on('close', () => {
      if (!incoming.readableEnded) reject(new Refusal(400, 'the body was cut off'))
    })
  })
}
