/** With TLS, clients authenticate with a certificate or a bearer token. */
import { createHash, timingSafeEqual } from 'node:crypto'
import { hasTrustedCertificate } from '../tls.ts'
import { applyCors, type OriginAllowlist } from './origin.ts'
import { errorReply, type HttpApp } from './reply.ts'

const AUTH_HINT =
  'present a certificate signed by the CA, or send Authorization: Bearer TOKEN'

/** Lets `restore`, which has no credentials, recognize a server of its own cluster. */
export const CLUSTER_HEADER = 'cluster-hash'

/** Tells a stranger nothing, although the ID of a replica's cluster names its machine. */
export function hashClusterId(cluster: string | null): string {
  return sha256(cluster ?? '').toString('hex')
}

/** Requires authentication for every request except the readiness check. */
export function authenticate(
  tokens: () => readonly string[],
  cluster: () => string | null,
  allowlist: OriginAllowlist,
  app: HttpApp,
): HttpApp {
  return (incoming, outgoing) => {
    const { authorization = '' } = incoming.headers
    const [, token = ''] = /^Bearer (.+)$/i.exec(authorization) ?? []
    const isAuthenticated =
      incoming.url === '/ready' ||
      hasTrustedCertificate(incoming.socket) ||
      tokens().some((candidate) => constantTimeEquals(candidate, token))
    if (isAuthenticated) return app(incoming, outgoing)
    // A CORS preflight carries no token, and allowed origins may read the 401.
    return applyCors(allowlist, incoming, () => {
      const error = `authentication required; ${AUTH_HINT}`
      return errorReply(401, error, {
        'WWW-Authenticate': 'Bearer',
        [CLUSTER_HEADER]: hashClusterId(cluster()),
      })
    })
  }
}

/** Takes the same time no matter how much of the token matches. */
function constantTimeEquals(a: string, b: string): boolean {
  return timingSafeEqual(sha256(a), sha256(b))
}

function sha256(text: string): Buffer {
  return createHash('sha256').update(text).digest()
}
