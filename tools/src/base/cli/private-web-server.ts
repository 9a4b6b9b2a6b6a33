/**
 * Serves a page to the local user's browser. Other sites in that browser and other local
 * programs can reach the port too, so the URL contains a secret token. We also check the
 * Origin and Host headers, against cross-site requests and DNS rebinding.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { getRequestListener } from '@hono/node-server'
import { Hono, type MiddlewareHandler } from 'hono'

const LOOPBACK = '127.0.0.1'

export class PrivateWebServer {
  private readonly token = randomBytes(24).toString('base64url')
  private readonly server: Server

  /** @param routes every path must start with `/:token/`. */
  static async start(routes: Hono, port = 0): Promise<PrivateWebServer> {
    const web = new PrivateWebServer(routes)
    web.server.listen(port, LOOPBACK)
    await once(web.server, 'listening')
    return web
  }

  private constructor(routes: Hono) {
    const app = new Hono().use(this.accessGuard()).route('/', routes)
    this.server = createServer(getRequestListener(app.fetch))
  }

  get address(): string {
    return `http://${LOOPBACK}:${this.port}/${this.token}/`
  }

  close(): void {
    this.server.close().closeAllConnections()
  }

  private get port(): number {
    return (this.server.address() as AddressInfo).port
  }

  /** Rejects cross-origin requests and requests without the token. */
  private accessGuard(): MiddlewareHandler {
    return async (c, next) => {
      const hosts = [`${LOOPBACK}:${this.port}`, `localhost:${this.port}`]
      const host = c.req.header('host') ?? ''
      const origin = c.req.header('origin')
      const isSameOrigin = origin === undefined || origin === `http://${host}`
      if (!hosts.includes(host) || !isSameOrigin) return c.text('Forbidden.', 403)
      const [, token = ''] = c.req.path.split('/')
      if (!constantTimeEquals(token, this.token)) return c.text('Not found.', 404)
      await next()
      c.header('Referrer-Policy', 'no-referrer')
      c.header('X-Content-Type-Options', 'nosniff')
      c.header('Cache-Control', 'no-store')
      c.header('Cross-Origin-Resource-Policy', 'same-origin')
    }
  }
}

/** Compares in constant time, so that timing doesn't leak the token. */
function constantTimeEquals(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)]
  return left.length === right.length && timingSafeEqual(left, right)
}
