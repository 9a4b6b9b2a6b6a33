/**
 * Serves a page to one browser on this machine. Other pages in that browser, and other
 * programs here, can also send requests. So the address contains a secret word, and a
 * request must come from this page, by a host name that leads nowhere else.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { getRequestListener } from '@hono/node-server'
import { Hono, type MiddlewareHandler } from 'hono'

const LOOPBACK = '127.0.0.1'

export class PrivateWeb {
  private readonly token = randomBytes(24).toString('base64url')
  private readonly server: Server

  /** @param routes their paths begin with `/:token/`. */
  static async start(routes: Hono, port = 0): Promise<PrivateWeb> {
    const web = new PrivateWeb(routes)
    web.server.listen(port, LOOPBACK)
    await once(web.server, 'listening')
    return web
  }

  private constructor(routes: Hono) {
    const app = new Hono().use(this.guard()).route('/', routes)
    this.server = createServer(getRequestListener(app.fetch))
  }

  get address(): string {
    return `http://${LOOPBACK}:${this.port}/${this.token}/`
  }

  private get port(): number {
    return (this.server.address() as AddressInfo).port
  }

  /** Only this page may send requests, and only if it knows the secret address. */
  private guard(): MiddlewareHandler {
    return async (c, next) => {
      const hosts = [`${LOOPBACK}:${this.port}`, `localhost:${this.port}`]
      const host = c.req.header('host') ?? ''
      const origin = c.req.header('origin')
      const isOurs = origin === undefined || origin === `http://${host}`
      if (!hosts.includes(host) || !isOurs) return c.text('This is not for you.', 403)
      const [, token = ''] = c.req.path.split('/')
      if (!isSame(token, this.token)) return c.text('There is nothing here.', 404)
      await next()
      c.header('Referrer-Policy', 'no-referrer')
      c.header('X-Content-Type-Options', 'nosniff')
      c.header('Cache-Control', 'no-store')
      c.header('Cross-Origin-Resource-Policy', 'same-origin')
    }
  }
}

/** Takes the same time however much of the word was right. */
function isSame(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)]
  return left.length === right.length && timingSafeEqual(left, right)
}
