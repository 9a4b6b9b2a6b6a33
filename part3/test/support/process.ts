/**
 * Runs one server as a child process, with gRPC on loopback and its log in a real file,
 * for crash tests and benchmarks. `ServerProcess` in process-cluster.ts forks it and
 * calls its methods over Node's IPC channel.
 *
 *     node tools/bin/start.js part3/test/support/process.ts <id> <file> <host:port> [<scale>]
 *
 * The scale multiplies the election timeouts. Without it, followers on a busy machine
 * would mistake a leader that is waiting for the CPU for a dead one.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { realClock, silentLogger } from 'tools/simulator'
import type { AppliedEntry, Command, Report } from '../../src/raft.ts'
import { Server } from '../../src/server.ts'
import { FileStorage } from '../../src/storage.ts'

/** Commands to submit as fast as they are committed. */
export interface Load {
  readonly commands: readonly Command[]
  /** How many are submitted at once, as one batch. */
  readonly batch: number
  /** How many batches are in flight at a time. */
  readonly inFlight: number
}

export interface Measurement {
  readonly entries: number
  readonly durationMs: number
  /** Each batch's time from submission until its last entry is applied, sorted. */
  readonly latenciesMs: readonly number[]
}

/** The methods that the parent can call. They return null if the server isn't leader. */
export interface ProcessMethods {
  /** Connects it to its peers, by id, and starts it. */
  start(addresses: readonly string[]): null
  report(): Report
  /** Resolves to the last command's index once all of them are committed. */
  submit(commands: readonly Command[]): Promise<number | null>
  measure(load: Load): Promise<Measurement | null>
  /** Submits `count` commands in one turn, and returns the time to commit them in ms. */
  flood(count: number): Promise<number | null>
  /** Every entry applied since the process started. */
  applied(): readonly AppliedEntry[]
}

export interface IpcRequest<Method extends keyof ProcessMethods = keyof ProcessMethods> {
  readonly number: number
  readonly method: Method
  readonly args: Parameters<ProcessMethods[Method]>
}

export interface IpcResponse {
  readonly number: number
  readonly answer: unknown
}

/** Sent once at startup, with the address that the server listens on. */
export interface ReadyMessage {
  readonly address: string
}

type OnDecided = (index: number | null) => void

/** How often to check whether this server is still the leader. */
const POLL_INTERVAL_MS = 20
const HEARTBEAT_MS = 50

const [id, file, address, timeoutScale = '1'] = process.argv.slice(2)
if (!id || !file || !address) {
  console.error('usage: process.ts <id> <file> <host:port> [<scale>]')
  process.exit(2)
}
const electionTimeout = [150 * Number(timeoutScale), 300 * Number(timeoutScale)] as const

const applied: AppliedEntry[] = []
/** Entries submitted here, keyed by index, with their terms and callbacks. */
const pending = new Map<number, { term: number; onDecided: OnDecided }>()

const server = new Server({
  id: Number(id),
  clock: realClock,
  random: Math.random,
  logger: silentLogger,
  timing: { electionTimeout, heartbeatInterval: HEARTBEAT_MS },
  storage: new FileStorage(file),
  apply(entry) {
    applied.push(entry)
    const waiter = pending.get(entry.index)
    if (!waiter) return
    pending.delete(entry.index)
    // A different term means that our entry was overwritten.
    waiter.onDecided(waiter.term === entry.term ? entry.index : null)
  },
})
const { consensus } = server

/** A deposed leader can't tell what will happen to its entries, so stop waiting. */
setInterval(() => {
  const { isLeader, term } = consensus.report()
  for (const [index, waiter] of pending) {
    if (isLeader && waiter.term === term) return
    pending.delete(index)
    waiter.onDecided(null)
  }
}, POLL_INTERVAL_MS)

/**
 * Submits all commands in one turn, and so in one term. Once the last one commits, so
 * have the others (the Log Matching property).
 */
function submit(commands: readonly Command[]): Promise<number | null> {
  let last: number | null = null
  for (const command of commands) last = consensus.submit(command)
  if (last === null) return Promise.resolve(null)
  const index = last
  pending.get(index)?.onDecided(null)
  return new Promise((onDecided) => {
    pending.set(index, { term: consensus.currentTerm, onDecided })
  })
}

/** The client runs inside the leader, so this measures Raft without client latency. */
async function measure(load: Load): Promise<Measurement | null> {
  const latenciesMs: number[] = []
  let nextOffset = 0
  const runBatches = async (): Promise<boolean> => {
    while (nextOffset < load.commands.length) {
      const commands = load.commands.slice(nextOffset, nextOffset + load.batch)
      nextOffset += commands.length
      const submittedAt = performance.now()
      if (!(await submit(commands))) return false
      latenciesMs.push(performance.now() - submittedAt)
    }
    return true
  }
  const startedAt = performance.now()
  const successes = await Promise.all(Array.from({ length: load.inFlight }, runBatches))
  if (successes.includes(false)) return null
  return {
    entries: load.commands.length,
    durationMs: performance.now() - startedAt,
    latenciesMs: latenciesMs.sort((a, b) => a - b),
  }
}

async function flood(count: number): Promise<number | null> {
  const commands = Array.from({ length: count }, (_, i) => `command ${i}`)
  await sleep(HEARTBEAT_MS) // Keep building the commands out of the measured turn.
  const startedAt = performance.now()
  const index = await submit(commands)
  return index && performance.now() - startedAt
}

const methods: ProcessMethods = {
  start(addresses) {
    addresses.forEach((peerAddress, peer) => {
      if (peer !== Number(id)) server.connect(peer, peerAddress)
    })
    server.start()
    return null
  },
  report: () => consensus.report(),
  submit,
  measure,
  flood,
  applied: () => applied,
}

process.on('message', async ({ number, method, args }: IpcRequest) => {
  const call = methods[method] as (...args: unknown[]) => unknown
  process.send?.({ number, answer: await call(...args) } satisfies IpcResponse)
})
// The parent has finished or was killed.
process.on('disconnect', () => process.exit())

process.send?.({ address: await server.listen(address) } satisfies ReadyMessage)
