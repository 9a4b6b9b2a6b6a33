/** A workload of clients that each run one seeded random operation after another. */
import { type Random, randomStreams } from 'tools/simulator'
import { expect } from 'vitest'
import { NotDone, UnknownOutcome } from '../../src/client.ts'
import type { Harness } from '../harness.ts'
import { failedAttempts, type RecordedClient } from './client.ts'
import { waitUntil } from './wait.ts'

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
  /** Operations that began while another was in flight on the same key. */
  contended = 0
  readonly clients: readonly RecordedClient[]
  private readonly h: Harness
  /** The key that each client is working on. */
  private readonly busyKeys = new Map<RecordedClient, string>()
  private readonly keys: number
  private readonly loops: readonly Promise<void>[]
  private isStopped = false

  constructor(h: Harness, { clients, keys = 3 }: LoadOptions) {
    const nextStream = randomStreams(h.run.seed)
    this.h = h
    this.keys = keys
    this.clients = Array.from({ length: clients }, () => h.client())
    this.loops = this.clients.map((client) => this.runClient(client, nextStream()))
  }

  /** Waits for `count` more operations; by default, ten beyond those in flight. */
  async complete(count = this.clients.length + 10): Promise<void> {
    const target = this.done + count
    await waitUntil(this.h, `${count} operations complete`, () => this.done >= target)
  }

  /**
   * Injects a fault while the clients are busy.
   *
   * @throws unless the fault disrupts a request and the clients then recover.
   */
  async survive(fault: () => Promise<unknown>): Promise<void> {
    if (this.done === 0) await this.complete()
    const before = failedAttempts(this.clients)
    await fault()
    const isDisrupted = () => failedAttempts(this.clients) > before
    await waitUntil(this.h, 'the fault disrupts a request', isDisrupted)
    await this.complete()
  }

  /** Stops the workload, and waits for the operations in flight. */
  async end(): Promise<void> {
    this.isStopped = true
    await Promise.all(this.loops)
  }

  /** Only checked in virtual time. In real time, throughput depends on the machine. */
  expectProgress(minimum: number): void {
    if (this.h.run.network === 'simulated') expect(this.done).toBeGreaterThan(minimum)
  }

  private async runClient(client: RecordedClient, random: Random): Promise<void> {
    for (let count = 1; !this.isStopped; count += 1) {
      const action = ACTIONS[Math.floor(random() * ACTIONS.length)] as ClientAction
      const key = `key ${Math.floor(random() * this.keys)}`
      if ([...this.busyKeys.values()].includes(key)) this.contended += 1
      this.busyKeys.set(client, key)
      await this.attempt(() => action(client, key, `${client.id}.${count} `))
      this.busyKeys.delete(client)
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
