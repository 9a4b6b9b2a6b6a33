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
import { Recorder as Recorder4 } from '../../../part4/test/support/recorder.ts'
import { Recorder as Recorder5 } from '../../../part5/test/support/recorder.ts'
import { Recorder as Recorder6 } from '../../../part6/test/support/recorder.ts'
import type { KeyValueClient } from '../../../part7/src/client.ts'
import type { Operation } from '../../../part7/src/kv.ts'
import { Recorder } from '../../../part7/test/support/recorder.ts'
import { isPartError } from '../../src/errors.ts'
import { HttpTransport, realClock } from '../../src/http/transport.ts'
import { PARTS, type PartName } from './parts.ts'
import { eventually, ProcessCluster } from './process-cluster.ts'

/** Each knows its own part's errors. */
const RECORDERS = {
  part4: Recorder4,
  part5: Recorder5,
  part6: Recorder6,
  part7: Recorder,
}

const KEYS = ['a', 'b', 'c', 'd']
const CHECK_TIMEOUT_MS = 60_000

export async function startCluster(
  size: number,
  args: readonly string[] = [],
  part?: PartName,
): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start(size, args, part)
  onTestFinished(() => cluster.remove())
  return cluster
}

export function newClient(
  servers: readonly string[],
  timeoutMs = 10_000,
  part: PartName = 'part7',
): KeyValueClient {
  const transport = new HttpTransport()
  onTestFinished(() => transport.close())
  const random = Math.random
  // The tests use only what every part's client has.
  const { client } = PARTS[part] as typeof PARTS.part7
  return new client.KeyValueClient({
    servers,
    transport,
    clock: realClock,
    random,
    timeoutMs,
  })
}

/**
 * Clients that run random operations until stopped. After each kill they write to new
 * keys but still read the old ones. That leaves few unknown outcomes per key, which
 * keeps the linearizability check tractable.
 */
export class Load {
  readonly recorder: Recorder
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

  constructor(
    servers: readonly string[],
    count: number,
    timeoutMs?: number,
    part: PartName = 'part7',
  ) {
    const PartRecorder = RECORDERS[part] as typeof Recorder
    this.recorder = new PartRecorder(new ClientHistory(), () => realClock.now())
    this.loops = Array.from({ length: count }, (_, id) =>
      this.run(id, newClient(servers, timeoutMs, part)),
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
      if (isPartError(error, 'UnknownOutcome')) return null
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
  const client = newClient(cluster.addresses, undefined, cluster.part as PartName)
  await client.get('all that was there before')
  await cluster.converged()
  const [first, ...others] = await Promise.all(cluster.addresses.map(dumpStore))
  if (others.some((other) => other !== first))
    throw new InvariantViolation('Equal States', 'the servers have different data')
}
