/**
 * Proxies a web page's request to the leader. Other clients follow a redirect, but after
 * a cross-origin redirect a browser sends `Origin: null`. The leader has to reject that
 * origin, because any site can produce it with a sandboxed frame.
 */
import type { SecureContextOptions } from 'node:tls'
import { Client } from 'undici'
import {
  type Headers,
  type HttpApp,
  jsonReply,
  RETRY_AFTER,
  type Reply,
} from './reply.ts'
import { type Incoming, type Outgoing, parseTarget } from './request.ts'

/** What this server needs to call another one over mutual TLS. */
export type Credentials = Pick<SecureContextOptions, 'ca' | 'cert' | 'key'>

/** How long the leader may stay silent. */
const TIMEOUT_MS = 30_000
/** `Origin` is left out, so a request is never proxied twice. */
const REQUEST_HEADERS = /^(content-type|if-match|if-none-match|idempotency-key|prefer)$/
const HOP_BY_HOP_PATTERN = /^(connection|keep-alive|transfer-encoding)$/

/** Follows the app's redirects for pages. Check origin and identity before this runs. */
export function proxyForPages(
  app: HttpApp,
  maxBodyBytes: number,
  credentials?: () => Credentials,
): HttpApp {
  const proxy: HttpApp = async (incoming, outgoing) => {
    const chunks = recordBody(incoming, maxBodyBytes)
    const reply = await app(incoming, outgoing)
    const { Location } = reply.headers
    if (reply.status !== 307 || Location === undefined) return reply
    const leaderUrl = new URL(Location)
    if (leaderUrl.protocol === 'https:' && !credentials) return reply
    return forward(leaderUrl, incoming, outgoing, Buffer.concat(chunks), credentials?.())
  }
  return (incoming, outgoing) => {
    // Browsers never send Expect, and such a request is redirected before its body.
    const { origin, expect } = incoming.headers
    return (origin === undefined || expect ? app : proxy)(incoming, outgoing)
  }
}

/** Copies the body as the app reads it. The app rejects one that exceeds the limit. */
function recordBody(incoming: Incoming, maxBytes: number): readonly Buffer[] {
  const chunks: Buffer[] = []
  let bytes = 0
  incoming.on('data', (chunk: Buffer) => {
    bytes += chunk.length
    if (bytes <= maxBytes) chunks.push(chunk)
  })
  return chunks
}

async function forward(
  leaderUrl: URL,
  incoming: Incoming,
  outgoing: Outgoing,
  body: Buffer,
  { ca, cert, key }: Credentials = {},
): Promise<Reply> {
  // A new connection tells us whether the request can have reached the leader.
  const client = new Client(leaderUrl.origin, { connect: { ca, cert, key } })
  let hasConnected = false
  client.once('connect', () => (hasConnected = true))
  outgoing.once('close', () => client.destroy())
  const { path, query } = parseTarget(incoming)
  try {
    const response = await client.request({
      method: incoming.method ?? 'GET',
      path: `${path}${query && `?${query}`}`,
      headers: pickHeaders(incoming, (name) => REQUEST_HEADERS.test(name)),
      body,
      headersTimeout: TIMEOUT_MS,
      bodyTimeout: TIMEOUT_MS,
    })
    const { statusCode: status } = response
    if (status === 307) return notDone('the leader has changed; try again')
    const headers = pickHeaders(response, (name) => !HOP_BY_HOP_PATTERN.test(name))
    return { status, headers, body: response.body }
  } catch (cause) {
    const error = `no response from the leader: ${(cause as Error).message}`
    return hasConnected ? jsonReply(504, { error, outcome: 'unknown' }) : notDone(error)
  }
}

function notDone(error: string): Reply {
  return jsonReply(503, { error, outcome: 'not done' }, RETRY_AFTER)
}

function pickHeaders(
  { headers }: Pick<Incoming, 'headers'>,
  isWanted: (name: string) => boolean,
): Headers {
  const names = Object.keys(headers).filter(isWanted)
  return Object.fromEntries(names.map((name) => [name, String(headers[name])]))
}
