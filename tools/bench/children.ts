/** Helpers that benchmarks start: child processes driven over IPC, and a busy thread. */
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import { execaNode } from 'execa'
import { NODE_OPTIONS } from '../src/live/processes/program.ts'
import type { KvCluster } from './clusters.ts'
import type { LoadConfig, LoadReport } from './load.ts'

export type BenchChild = Awaited<ReturnType<typeof startChild>>

/** Starts a program from this directory and waits until it is ready. */
export async function startChild(name: string) {
  const file = fileURLToPath(new URL(name, import.meta.url))
  const nodeOptions = [...NODE_OPTIONS, '--import', 'tsx']
  const child = execaNode(file, { nodeOptions, ipc: true, reject: false })
  const hello: unknown = await child.getOneMessage()
  return {
    hello,
    /** Sends a message and waits for the reply. */
    async request<Reply>(message: object): Promise<Reply> {
      const [reply] = await Promise.all([
        child.getOneMessage(),
        child.sendMessage({ ...message }),
      ])
      return reply as Reply
    },
    async end(): Promise<void> {
      child.kill()
      await child
    },
  }
}

export async function withBusyCore<T>(work: () => Promise<T>): Promise<T> {
  const busy = new Worker('for (;;);', { eval: true })
  try {
    await once(busy, 'online')
    return await work()
  } finally {
    await busy.terminate()
  }
}

export interface KvLoad {
  readonly operation: 'put' | 'get'
  readonly connections: number
  readonly seconds: number
  /** The length of each value, in characters. */
  readonly length: number
  /** Whether puts use client sessions, in parts that have them. */
  readonly inSessions: boolean
  /** See `LoadConfig`. */
  readonly rate?: number
}

const LOAD_WARM_UP_MS = 1_000

/** The number of keys that the load cycles through. */
export const KEY_COUNT = 1_000

/** Runs the load against the leader once. */
export async function measureKvLoad(
  cluster: KvCluster,
  load: KvLoad,
): Promise<LoadReport> {
  const clients = await startClients(cluster, load)
  return clients.run().finally(clients.end)
}

/** Starts a load generator that runs this load against the leader on demand. */
export async function startClients(cluster: KvCluster, load: KvLoad) {
  const { operation, length, connections, seconds, inSessions, rate = null } = load
  const address = await cluster.leader()
  const requests = Array.from({ length: KEY_COUNT }, (_, i) =>
    operation === 'put'
      ? cluster.put(address, `key-${i}`, `${i}`.padEnd(length, 'x'))
      : cluster.get(address, `key-${i}`),
  )
  const useSession = operation === 'put' && inSessions
  const config: LoadConfig = {
    address,
    requests,
    grpcPath: cluster.grpcPaths?.[operation],
    session: (useSession && cluster.session?.(address)) || null,
    connections,
    durationMs: seconds * 1000,
    rate,
  }
  const child = await startChild('load.ts')
  // Warm up the generator too, or its JIT would take CPU from the servers.
  if (rate === null) await child.request({ ...config, durationMs: LOAD_WARM_UP_MS })
  return { run: () => child.request<LoadReport>(config), end: child.end }
}
