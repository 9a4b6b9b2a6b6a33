/** Real HTTP servers and clients, for scenarios that run in real time. */
import { Frontend, HttpTransport } from 'tools/http'
import type { ClientEnvironment } from 'tools/simulator'
import * as api from '../../src/api.ts'
import type { Asked, Reply, SendOptions, Transport } from '../../src/client.ts'
import type { KeyValueService } from '../../src/service.ts'
import type { KeyValueNode } from '../lab.ts'
import { REQUEST_TIMEOUT_MS } from './client.ts'

export { Server } from '../../src/server.ts'

/** The server program's HTTP layer around a service, but in this process. */
export class HttpFrontend extends Frontend<KeyValueService> {
  constructor(node: KeyValueNode, addresses: Map<number, string>) {
    super(api, node, addresses)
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
        const reply: Reply = await this.http.send(server, operation, options)
        carry('back', to, () => finish(reply))
      })
    })
  }

  close(): Promise<void> {
    this.isClosed = true
    return this.http.close()
  }
}
