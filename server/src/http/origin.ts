/**
 * Decides which web pages may send requests to a server. Any page can POST to 127.0.0.1
 * (CSRF), and with DNS rebinding it can read the response too. We defend against both by
 * checking the Origin and Host headers that browsers send.
 */

import { TLSSocket } from 'node:tls'
import { isLoopback } from '../members.ts'
import { errorReply, type Headers, type HttpApp, type Reply } from './reply.ts'
import type { Incoming } from './request.ts'

/** The Host and Origin headers that a server accepts. */
export interface OriginAllowlist {
  /** Host names without a port. Loopback names are always allowed. */
  readonly hosts: readonly string[]
  /** As scheme://host:port. */
  readonly origins: readonly string[]
  /** How an embedded server's user sets `origins`. */
  readonly originSetting?: string
}

/** Rejects unknown hosts and origins, and adds CORS headers for allowed ones. */
export function withOriginCheck(allowlist: OriginAllowlist, app: HttpApp): HttpApp {
  return (incoming, outgoing) => {
    const { host = '', origin } = incoming.headers
    // Ignore the port, which is different behind a tunnel.
    const hostname = host.replace(/:\d+$/, '')
    if (!isAllowedHost(allowlist, hostname)) {
      // A malformed Host header is a 400 (RFC 9112, §3.2).
      const status = URL.canParse(`http://${host}`) ? 403 : 400
      // Don't list the real names: a DNS rebinding attacker can read this.
      const hint = 'start the server with --allow-host to allow it'
      return errorReply(status, `host not allowed: ${host}; ${hint}`)
    }
    if (origin === undefined && isEmbedded(incoming)) {
      const hint = 'use fetch instead of an image or frame'
      return errorReply(403, `cross-site requests need an Origin header; ${hint}`)
    }
    if (origin === undefined || isSameOrigin(incoming)) return app(incoming, outgoing)
    if (!allowlist.origins.includes(origin)) {
      const { originSetting = '--allow-origin' } = allowlist
      const hint = `start the server with ${originSetting} to allow it`
      return errorReply(403, `origin not allowed: ${origin}; ${hint}`)
    }
    return applyCors(allowlist, incoming, () => app(incoming, outgoing))
  }
}

/** Adds CORS headers for allowed origins. Browsers hide the reply from all others. */
export function applyCors(
  allowlist: OriginAllowlist,
  { headers }: Incoming,
  respond: () => Reply | Promise<Reply>,
): Reply | Promise<Reply> {
  const { origin } = headers
  if (origin === undefined || !allowlist.origins.includes(origin)) return respond()
  if (headers['access-control-request-method']) return preflightReply(origin)
  return addCorsHeaders(origin, respond())
}

/** Another port is another origin, even on localhost, where any program serves pages. */
function isSameOrigin({ headers, socket }: Incoming): boolean {
  const { host = '', origin, 'sec-fetch-site': site } = headers
  const scheme = socket instanceof TLSSocket ? 'https' : 'http'
  // Behind a proxy that terminates TLS, only the browser knows the scheme.
  return (
    origin === `${scheme}://${host}` ||
    (site === 'same-origin' && origin === `https://${host}`)
  )
}

/**
 * Whether a page on another site or port is loading this as a subresource. Frames count,
 * but links that a user follows don't.
 */
function isEmbedded({ headers }: Incoming): boolean {
  const { 'sec-fetch-site': site, 'sec-fetch-mode': mode } = headers
  const isFrame = /^(i?frame|embed|object)$/.test(`${headers['sec-fetch-dest']}`)
  const isLink = mode === 'navigate' && !isFrame
  return (site === 'cross-site' || site === 'same-site') && !isLink
}

/** The reply to a CORS preflight request. */
function preflightReply(origin: string): Reply {
  const headers = {
    ...corsHeaders(origin),
    'Access-Control-Allow-Methods': 'GET, HEAD, PUT, POST, DELETE',
    'Access-Control-Allow-Headers': ALLOWED_HEADERS,
  }
  return { status: 204, headers, body: null }
}

async function addCorsHeaders(
  origin: string,
  pendingReply: Reply | Promise<Reply>,
): Promise<Reply> {
  const reply = await pendingReply
  return { ...reply, headers: { ...reply.headers, ...corsHeaders(origin) } }
}

/** Headers that pages may send and read, in addition to those that are always allowed. */
const ALLOWED_HEADERS =
  'Authorization, Content-Type, If-Match, If-None-Match, Prefer, Idempotency-Key'
const EXPOSED_HEADERS =
  'ETag, Location, Retry-After, Age, Applied-Index, Leader-Heard-Ms-Ago'

function corsHeaders(origin: string): Headers {
  return {
    'Access-Control-Allow-Origin': origin,
    'Access-Control-Expose-Headers': EXPOSED_HEADERS,
    Vary: 'Origin',
  }
}

/** Ignores case, and the dot that may end a fully qualified name. */
function isAllowedHost(allowlist: OriginAllowlist, hostname: string): boolean {
  const normalize = (host: string) => host.toLowerCase().replace(/\.$/, '')
  const isSame = (host: string) => normalize(host) === normalize(hostname)
  return isLoopback(hostname) || allowlist.hosts.some(isSame)
}
