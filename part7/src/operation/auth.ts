/** With TLS, clients authenticate with a certificate or a bearer token. */
import { createHash, timingSafeEqual } from 'node:crypto'
import { type Allowed, share } from './origin.ts'
import { type App, fail } from './reply.ts'
import { isCertified } from './tls.ts'

const HOW = 'present a certificate signed by the CA, or send Authorization: Bearer TOKEN'

/** Requires authentication for every request except the readiness check. */
export function authenticate(
  tokens: () => readonly string[],
  allowed: Allowed,
  app: App,
): App {
  return (incoming, outgoing) => {
    const { authorization = '' } = incoming.headers
    const [, token = ''] = /^Bearer (.+)$/i.exec(authorization) ?? []
    const isKnown =
      incoming.url === '/ready' ||
      isCertified(incoming.socket) ||
      tokens().some((one) => isSame(one, token))
    if (isKnown) return app(incoming, outgoing)
    // A CORS preflight carries no token, and allowed origins may read the 401.
    return share(allowed, incoming, () => {
      const error = `authentication required; ${HOW}`
      return fail(401, error, { 'WWW-Authenticate': 'Bearer' })
    })
  }
}

/** Takes the same time no matter how much of the token matches. */
function isSame(a: string, b: string): boolean {
  return timingSafeEqual(hashOf(a), hashOf(b))
}

function hashOf(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
