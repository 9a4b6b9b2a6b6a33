/** A workload of clients that each run one seeded random operation after another. */
import { type Random, randomStreams } from 'tools/simulator'
import { expect } from 'vitest'
import { NotDone, UnknownOutcome } from '../../src/client.ts'
import type { Harness } from '../harness.ts'
import type { RecordedClient } from './client.ts'

interface LoadOptions {
  readonly clients: number
  /** The number of keys that the clients share. */
  readonly keys?: number
}

type ClientAction = (
  client: RecordedClient,
  key: string,
  value: string,
) => Promise<unknown>

/** Actions are picked uniformly, so repeating one makes it more likely. */
const ACTIONS: readonly ClientAction[] = [
  (client, key) => client.get(key),
  (client, key) => client.get(key),
  (client, key) => client.get(key),
  (client, key, value) => client.put(key, value),
  (client, key, value) => client.put(key, value),
  (client, key, value) => client.append(key, value),
  (client, key, value) => client.append(key, value),
  (client, key) => client.delete(key),
  (client, key, value) => client.put(key, value, { if: { absent: true } }),
  async (client, key, value) => {
    const found = await client.get(key)
    if (!found) return
    await client.put(key, value, { if: { version: found.version } })
  },
]

export class Load {
  /** Completed operations, across all clients. */
  done = 0
  readonly clients: readonly RecordedClient[]
  private readonly isVirtual: boolean
  private readonly keys: number
  private readonly loops: readonly Promise<void>[]
  private isStopped = false

  constructor(h: Harness, { clients, keys = 3 }: LoadOptions) {
    const nextStream = randomStreams(h.run.seed)
    this.isVirtual = h.run.network === 'simulated'
    this.keys = keys
    this.clients = Array.from({ length: clients }, () => h.client())
    this.loops = this.clients.map((client) => this.runClient(client, nextStream()))
  }

  /** Stops the workload, and waits for the operations in flight. */
  async end(): Promise<void> {
    this.isStopped = true
    await Promise.all(this.loops)
  }

  /** Only checked in virtual time. In real time, throughput depends on the machine. */
  mustHaveDone(minimum: number): void {
    if (this.isVirtual) expect(this.done).toBeGreaterThan(minimum)
  }

  private async runClient(client: RecordedClient, random: Random): Promise<void> {
    for (let count = 1; !this.isStopped; count += 1) {
      const action = ACTIONS[Math.floor(random() * ACTIONS.length)] as ClientAction
      const key = `key ${Math.floor(random() * this.keys)}`
      await this.attempt(() => action(client, key, `${client.id}.${count} `))
    }
  }

  private async attempt(action: () => Promise<unknown>): Promise<void> {
    try {
      await action()
      this.done += 1
    } catch (error) {
      if (!(error instanceof NotDone || error instanceof UnknownOutcome)) throw error
    }
  }
}
