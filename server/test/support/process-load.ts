/** Runs a workload against server processes, and checks that it's linearizable. */
import { writeFileSync } from 'node:fs'
import {
  ClientHistory,
  InvariantViolation,
  type Random,
  randomStreams,
} from 'tools/simulator'
import { checkLinearizability, readHistory } from 'tools/testing'
import { request } from 'undici'
import { onTestFinished } from 'vitest'
import { KeyValueClient, UnknownOutcome } from '../../../part7/src/client.ts'
import type { Operation } from '../../../part7/src/kv.ts'
import { Recorder } from '../../../part7/test/support/recorder.ts'
import { HttpTransport, realClock } from '../../src/http/transport.ts'
import { eventually, ProcessCluster } from './process-cluster.ts'

const KEYS = ['a', 'b', 'c', 'd']
const CHECK_TIMEOUT_MS = 60_000

export async function startCluster(
  size: number,
  args: readonly string[] = [],
): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start(size, args)
  onTestFinished(() => cluster.remove())
  return cluster
}

export function newClient(
  servers: readonly string[],
  timeoutMs = 10_000,
): KeyValueClient {
  const transport = new HttpTransport()
  onTestFinished(() => transport.close())
  const random = Math.random
  return new KeyValueClient({ servers, transport, clock: realClock, random, timeoutMs })
}

/**
 * Clients that run random operations until stopped. After each kill they write to new
 * keys but still read the old ones. That leaves few unknown outcomes per key, which
 * keeps the linearizability check tractable.
 */
export class Load {
  readonly recorder = new Recorder(new ClientHistory(), () => realClock.now())
  done = 0
  /** Operations that the client didn't see complete. */
  lost = 0
  /** The longest time during which no client completed an operation. */
  longestGapMs = 0
  private lastDoneAt = Number.POSITIVE_INFINITY
  private isStopped = false
  private valueCounter = 0
  private keyEpoch = 0
  private readonly loops: Promise<void>[]

  constructor(servers: readonly string[], count: number, timeoutMs?: number) {
    this.loops = Array.from({ length: count }, (_, id) =>
      this.run(id, newClient(servers, timeoutMs)),
    )
  }

  /** Waits until `count` more operations have completed. */
  async waitForOperations(count: number): Promise<void> {
    this.keyEpoch += 1
    const target = this.done + count
    await eventually(
      `${count} more operations did not complete`,
      async () => this.done >= target || null,
    )
  }

  /** Starts measuring `longestGapMs` from now. */
  measureGaps(): void {
    this.longestGapMs = 0
    this.lastDoneAt = realClock.now()
  }

  async stop(): Promise<void> {
    this.isStopped = true
    await Promise.all(this.loops)
  }

  private async run(id: number, client: KeyValueClient): Promise<void> {
    const random = randomStreams(id)()
    let lastVersion = 0
    while (!this.isStopped) {
      const operation = this.randomOperation(random, lastVersion)
      const result = await this.recorder.execute(id, client, operation)
      if (result === null) {
        this.lost += 1
        continue
      }
      this.done += 1
      this.recordDone(realClock.now())
      if ('version' in result && result.version !== null) lastVersion = result.version
    }
  }

  private recordDone(now: number): void {
    this.longestGapMs = Math.max(this.longestGapMs, now - this.lastDoneAt)
    this.lastDoneAt = now
  }

  /** Values are unique, so each read identifies the write that it saw. */
  private randomOperation(random: Random, lastVersion: number): Operation {
    const name = KEYS[Math.floor(random() * KEYS.length)] as string
    const chance = random()
    const pastEpoch = Math.ceil(random() * this.keyEpoch)
    const key = `${name}${chance < 0.35 ? pastEpoch : this.keyEpoch}`
    this.valueCounter += 1
    const value = `${this.valueCounter}.`
    if (chance < 0.35) return { op: 'get', key }
    if (chance < 0.6) return { op: 'append', key, value }
    if (chance < 0.75) return { op: 'put', key, value }
    if (chance < 0.9) return { op: 'put', key, value, if: { version: lastVersion } }
    return { op: 'delete', key }
  }
}

export async function verifyHistory({ recorder }: Load, file: string): Promise<string> {
  writeFileSync(file, recorder.text)
  const { history } = await readHistory(file, 'kv')
  const limits = { deadline: performance.now() + CHECK_TIMEOUT_MS, maxSteps: 16_000_000 }
  const { verdict } = checkLinearizability(history, { model: 'kv', split: true, limits })
  // Unlike a failed assertion, this is never retried.
  if (verdict === 'not linearizable')
    throw new InvariantViolation('Linearizability', `no order explains ${file}`)
  return verdict
}

/** Retries after an unknown outcome, so the change must be idempotent. */
export async function retryUntilDone<T>(change: () => Promise<T>): Promise<T> {
  return eventually('the write did not succeed', async () => {
    try {
      return await change()
    } catch (error) {
      if (error instanceof UnknownOutcome) return null
      throw error
    }
  })
}

/** The keys and values in a server's local state. */
async function dumpStore(address: string): Promise<string> {
  const { body } = await request(`http://${address}/kv?consistency=stale`)
  return body.text()
}

export async function expectReplicasEqual(cluster: ProcessCluster): Promise<void> {
  await newClient(cluster.addresses).get('all that was there before')
  await cluster.converged()
  const [first, ...others] = await Promise.all(cluster.addresses.map(dumpStore))
  if (others.some((other) => other !== first))
    throw new InvariantViolation('Equal States', 'the servers have different data')
}
