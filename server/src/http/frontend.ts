/** The HTTP API around a service in a test's own process, for scenarios in real time. */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Gauges, Report, ServedPart } from '../part.ts'
import { createApp } from './http.ts'
import { toRequestListener } from './listen.ts'
import { createMetrics } from './metrics.ts'
import { errorReply } from './reply.ts'
import { realClock } from './transport.ts'

export class Frontend<Service extends { gauge(): Gauges }> {
  private readonly server: Server

  /** @param addresses every server's address by ID, filled in as they start. */
  constructor(
    part: ServedPart<Service>,
    { service, consensus }: { service: Service; consensus: { report(): Report } },
    addresses: ReadonlyMap<number, string>,
  ) {
    const app = createApp({
      part,
      service,
      node: {
        httpOf: (id) => addresses.get(id),
        status: () => ({ members: [...addresses].map(([id, http]) => ({ id, http })) }),
        applied: () => [],
        follow: () => () => {},
        leaderHeardMsAgo: () => null,
        whyNotReady: () => null,
        setBlocked() {},
        takeSnapshot: async () => 0,
      },
      metrics: createMetrics({
        service,
        report: () => consensus.report(),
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
