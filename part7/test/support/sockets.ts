/** Real HTTP servers and clients, for scenarios that run in real time. */
import { once } from 'node:events'
import { createServer, type Server as HttpServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type ClientEnvironment, realClock } from 'tools/simulator'
import { createApp } from '../../../server/src/http/http.ts'
import { toRequestListener } from '../../../server/src/http/listen.ts'
import { createMetrics } from '../../../server/src/http/metrics.ts'
import { errorReply } from '../../../server/src/http/reply.ts'
import { HttpTransport } from '../../../server/src/http/transport.ts'
import { Membership } from '../../../server/src/part7/cluster/membership.ts'
import type { Asked, Reply, SendOptions, Transport } from '../../src/client.ts'
import type { KeyValueNode } from '../lab.ts'
import { REQUEST_TIMEOUT_MS } from './client.ts'

export { Server } from '../../src/server.ts'

/** The HTTP layer that serve.ts puts around a service, but in this process. */
export class HttpFrontend {
  private readonly server: HttpServer

  /** @param addresses every server's address by ID, filled in as they start. */
  constructor({ service, consensus }: KeyValueNode, addresses: Map<number, string>) {
    const membership = new Membership({ clock: realClock, consensus: () => consensus })
    const app = createApp({
      service,
      membership,
      node: {
        // Simulated configurations don't contain HTTP addresses.
        httpOf: (id) => addresses.get(id),
        status: () => ({ members: [...addresses].map(([id, http]) => ({ id, http })) }),
        applied: () => [],
        follow: () => () => {},
        leaderHeardMsAgo: () => null,
        whyNotReady: () => null,
        setBlocked() {},
        takeSnapshot: async () => 0,
        openSnapshot: async () => null,
      },
      metrics: createMetrics({
        service,
        report: () => consensus.report(),
        members: () => addresses.size,
        now: realClock.now,
      }),
      allowed: { hosts: ['127.0.0.1'], origins: [] },
    })
    this.server = createServer(
      toRequestListener(app, ({ message }) => errorReply(500, message)),
    )
  }

  /** @returns the bound address. The default is any free port. */
  async listen(address = '127.0.0.1:0'): Promise<string> {
    this.server.listen(Number(address.split(':')[1]), '127.0.0.1')
    await once(this.server, 'listening')
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`
  }

  /** Drops waiting clients, as if the process had exited. */
  async close(): Promise<void> {
    if (!this.server.listening) return
    const closed = once(this.server, 'close')
    this.server.close()
    this.server.closeAllConnections()
    await closed
  }
}

/** Real HTTP, subject to the faults of the test's network. */
export class FaultyHttpTransport implements Transport {
  private readonly http = new HttpTransport()
  private readonly environment: ClientEnvironment
  private readonly idOf: (address: string) => number
  private isClosed = false

  constructor(environment: ClientEnvironment, idOf: (address: string) => number) {
    this.environment = environment
    this.idOf = idOf
  }

  send(server: string, operation: Asked, options: SendOptions): Promise<Reply> {
    // The run is over, so leave the caller suspended forever.
    if (this.isClosed) return new Promise(() => {})
    const { carry, clock } = this.environment
    const to = this.idOf(server)
    return new Promise((resolve) => {
      const finish = (reply: Reply) => {
        clock.clearTimeout(timer)
        options.signal.removeEventListener('abort', giveUp)
        resolve(reply)
      }
      const giveUp = () =>
        finish({ outcome: 'unknown', reason: 'there was no response' })
      const timer = clock.setTimeout(giveUp, REQUEST_TIMEOUT_MS)
      options.signal.addEventListener('abort', giveUp)
      let hasArrived = false
      carry('there', to, async () => {
        // TCP delivers a duplicated packet only once.
        if (hasArrived) return
        hasArrived = true
        const reply = await this.http.send(server, operation, options)
        carry('back', to, () => finish(reply))
      })
    })
  }

  close(): Promise<void> {
    this.isClosed = true
    return this.http.close()
  }
}
