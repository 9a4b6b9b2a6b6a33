// @module-tag slow
// @module-tag real-time
/** Real processes, kills and files, over HTTP. These tests always run in real time. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { checkLinearizability } from 'tools/histories/check'
import { readHistory } from 'tools/histories/read'
import { ClientHistory, type Random, randomStreams } from 'tools/simulator'
import { request } from 'undici'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { KeyValueClient, UnknownOutcome } from '../../src/client.ts'
import type { Operation } from '../../src/kv.ts'
import { HttpTransport, realClock } from '../../src/operation/transport.ts'
import {
  type CliProcess,
  eventually,
  ProcessCluster,
} from '../support/process-cluster.ts'
import { Recorder } from '../support/recorder.ts'

/** How often to kill the leader, and how many operations must complete in between. */
const KILLS = 20
const OPERATIONS_PER_KILL = 100
const CLIENTS = 8
const KEYS = ['a', 'b', 'c', 'd']

/** Generous enough for a busy machine. */
const TIMEOUT_MS = 240_000
const CHECK_TIMEOUT_MS = 60_000

async function startCluster(
  size: number,
  args: readonly string[] = [],
): Promise<ProcessCluster> {
  const cluster = await ProcessCluster.start(size, args)
  onTestFinished(() => cluster.remove())
  return cluster
}

function newClient(servers: readonly string[], timeoutMs = 10_000): KeyValueClient {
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
class Load {
  readonly recorder = new Recorder(new ClientHistory(), () => realClock.now())
  done = 0
  private isStopped = false
  private valueCounter = 0
  private period = 0
  private readonly loops: Promise<void>[]

  constructor(servers: readonly string[], count: number) {
    this.loops = Array.from({ length: count }, (_, id) =>
      this.run(id, newClient(servers)),
    )
  }

  /** Waits until `count` more operations have completed. */
  async waitForOperations(count: number): Promise<void> {
    this.period += 1
    const target = this.done + count
    await eventually(
      `${count} more operations did not complete`,
      async () => this.done >= target || null,
    )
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
      if (result === null) continue
      this.done += 1
      if ('version' in result && result.version !== null) lastVersion = result.version
    }
  }

  /** Values are unique, so each read identifies the write that it saw. */
  private randomOperation(random: Random, lastVersion: number): Operation {
    const name = KEYS[Math.floor(random() * KEYS.length)] as string
    const chance = random()
    const pastPeriod = Math.ceil(random() * this.period)
    const key = `${name}${chance < 0.35 ? pastPeriod : this.period}`
    this.valueCounter += 1
    const value = `${this.valueCounter}.`
    if (chance < 0.35) return { op: 'get', key }
    if (chance < 0.6) return { op: 'append', key, value }
    if (chance < 0.75) return { op: 'put', key, value }
    if (chance < 0.9) return { op: 'put', key, value, if: { version: lastVersion } }
    return { op: 'delete', key }
  }
}

async function verifyHistory({ recorder }: Load, file: string): Promise<string> {
  writeFileSync(file, recorder.text)
  const { history } = await readHistory(file, 'kv')
  const limits = { deadline: performance.now() + CHECK_TIMEOUT_MS, maxSteps: 16_000_000 }
  return checkLinearizability(history, { model: 'kv', split: true, limits }).verdict
}

/** Retries after an unknown outcome, so the change must be idempotent. */
async function retryUntilDone<T>(change: () => Promise<T>): Promise<T> {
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

async function expectReplicasEqual(cluster: ProcessCluster): Promise<void> {
  await newClient(cluster.addresses).get('all that was there before')
  await cluster.converged()
  const [first, ...others] = await Promise.all(cluster.addresses.map(dumpStore))
  for (const other of others) expect(other).toBe(first)
}

/** Shared by tests that use default options and leave every server running. */
let sharedCluster: ProcessCluster

beforeAll(async () => {
  sharedCluster = await ProcessCluster.start(3)
}, TIMEOUT_MS)

afterAll(() => sharedCluster.remove())

test(
  'the history is linearizable when the leader is killed with SIGKILL 20 times',
  async () => {
    const cluster = sharedCluster
    const load = new Load(cluster.addresses, CLIENTS)
    for (let kill = 0; kill < KILLS; kill += 1) {
      await load.waitForOperations(OPERATIONS_PER_KILL)
      const id = await cluster.leader()
      await cluster.program(id).kill()
      cluster.launch(id)
    }
    // Peers can repair one server's lost data, so also kill them all at once.
    await load.waitForOperations(OPERATIONS_PER_KILL)
    await Promise.all(cluster.ids.map((id) => cluster.program(id).kill()))
    for (const id of cluster.ids) cluster.launch(id)
    await load.waitForOperations(OPERATIONS_PER_KILL)
    await load.stop()

    await expectReplicasEqual(cluster)
    expect(load.done).toBeGreaterThan(KILLS * OPERATIONS_PER_KILL)
    expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe(
      'linearizable',
    )
  },
  TIMEOUT_MS,
)

test(
  'completed writes survive a restart of every server',
  async () => {
    const cluster = sharedCluster
    const client = newClient(cluster.addresses)
    for (let i = 0; i < 20; i += 1)
      await retryUntilDone(() => client.put(`kept ${i}`, `${i}`))
    const before = await client.list('kept ')
    await Promise.all(cluster.ids.map((id) => cluster.program(id).kill('SIGTERM')))
    for (const id of cluster.ids) cluster.launch(id)
    await cluster.leader()
    expect(await client.list('kept ')).toEqual(before)
    expect(before).toHaveLength(20)
  },
  TIMEOUT_MS,
)

// Not as in part4: a client would try other servers, and reads wait for a quorum.
test(
  'a write to an isolated leader has an unknown outcome',
  async () => {
    const cluster = await startCluster(3, ['--timeout', '1'])
    const leader = await cluster.leader()
    const leaderUrl = `http://${cluster.address(leader)}`
    await request(`${leaderUrl}/block`, { method: 'POST' })
    const put = await request(`${leaderUrl}/kv/x`, { method: 'PUT', body: 'lost?' })
    expect(put.statusCode).toBe(504)

    const others = cluster.addresses.filter((_, id) => id !== leader)
    await retryUntilDone(() => newClient(others).put('x', 'kept'))
    // Its state is stale and it can't know that, so it must not serve the read.
    expect((await request(`${leaderUrl}/kv/x`)).statusCode).toBe(503)
    const stale = await request(`${leaderUrl}/kv/x?consistency=stale`)
    expect(stale.statusCode).toBe(404)
    expect(Number(stale.headers['leader-heard-ms-ago'])).toBeGreaterThan(0)

    await request(`${leaderUrl}/unblock`, { method: 'POST' })
    await expectReplicasEqual(cluster)
    const client = newClient([cluster.address(leader)])
    expect(await client.get('x')).toMatchObject({ value: 'kept' })
  },
  TIMEOUT_MS,
)

test(
  'on SIGTERM a server replies to waiting clients, closes, and releases its data',
  async () => {
    const cluster = sharedCluster
    const leader = await cluster.leader()
    const address = cluster.address(leader)
    await request(`http://${address}/block`, { method: 'POST' })
    const pendingPut = request(`http://${address}/kv/x`, { method: 'PUT', body: '1' })
    await eventually('the request did not arrive', async () =>
      (await cluster.status(leader))?.clients === 1 ? true : null,
    )
    const log = await request(`http://${address}/log`)
    const logClosed = log.body.text().catch(() => 'cut off')
    const exited = cluster.program(leader).kill('SIGTERM')
    const { statusCode, body } = await pendingPut
    expect(statusCode).toBe(504)
    expect(await body.json()).toEqual({
      error: 'this server is shutting down',
      outcome: 'unknown',
    })
    expect(await exited).toMatchObject({ code: 0, signal: null })
    await logClosed
    await expect(request(`http://${address}/status`)).rejects.toThrow('ECONNREFUSED')
    cluster.launch(leader)
    await eventually('the server did not restart', () => cluster.status(leader))
  },
  TIMEOUT_MS,
)

const SMALL_DISK_KIB = 40

/** Starts a server with little room for its log: on a small tmpfs if possible. */
function launchOnSmallDisk(cluster: ProcessCluster, id: number): CliProcess {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return cluster.launch(id, SMALL_DISK_KIB)
  }
  const directory = cluster.dataDir(id)
  const options = ['-t', 'tmpfs', '-o', `size=${SMALL_DISK_KIB}k`]
  execFileSync('mount', [...options, 'tmpfs', directory])
  onTestFinished(() => {
    execFileSync('umount', ['--lazy', directory])
  })
  return cluster.launch(id)
}

test(
  'a server with a full disk reports it and exits, losing no completed writes',
  async () => {
    const cluster = await startCluster(3)
    const id = await cluster.leader()
    await cluster.program(id).kill()
    const program = launchOnSmallDisk(cluster, id)
    await eventually('the server did not start', () => cluster.status(id))

    const load = new Load(cluster.addresses, CLIENTS)
    const { code, errors } = await program.ended
    expect(code).toBe(1)
    expect(errors).toMatch(/cannot write .*raft\.log: (ENOSPC|EFBIG)/)
    expect(errors).not.toContain('    at ')
    // The others continue without it.
    await load.waitForOperations(OPERATIONS_PER_KILL)
    await load.stop()
    expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe(
      'linearizable',
    )
  },
  TIMEOUT_MS,
)

// Not as in part4: the client opens a session first.
test(
  'a paused leader is replaced, and a write sent to it has an unknown outcome',
  async () => {
    const cluster = sharedCluster
    const leader = await cluster.leader()
    const client = newClient([cluster.address(leader), ...cluster.addresses], 500)
    await retryUntilDone(() => client.put('y', 'a session'))
    process.kill(cluster.program(leader).pid, 'SIGSTOP')
    await expect(client.put('x', '1')).rejects.toThrow(UnknownOutcome)
    await sleep(100)
    const others = newClient(cluster.addresses.filter((_, id) => id !== leader))
    await retryUntilDone(() => others.put('x', '2'))
    process.kill(cluster.program(leader).pid, 'SIGCONT')
    await expectReplicasEqual(cluster)
    // The first write was either dropped or ordered before the second.
    expect(await others.get('x')).toMatchObject({ value: '2' })
  },
  TIMEOUT_MS,
)
