/**
 * One round of chaos. Clients run while faults come and go. Then we heal the cluster,
 * read every key once more, and check that the history is linearizable.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Outcome } from '../../base/testlog/event.ts'
import { FIRST_CLIENT_ID } from '../../base/testlog/rpc.ts'
import type { HistoryCheckResult } from '../../linearizability/check/check.ts'
import { checkLinearizability } from '../../linearizability/check/check.ts'
import type { History } from '../../linearizability/model/history.ts'
import { ClientHistory, historyOfClients } from '../../sim/simulator/history.ts'
import type { Random } from '../../sim/simulator/random.ts'
import type { Cluster } from '../processes/cluster.ts'
import {
  type KvOperation,
  type OperationReport,
  type PartClients,
  RecordedClient,
} from '../processes/recorded-client.ts'
import { type Divergence, findDivergence } from './divergence.ts'
import { generateFaultSchedule, injectFault, type ScheduledFault } from './faults.ts'

export interface RoundOptions {
  readonly cluster: Cluster
  readonly clients: PartClients
  /** Starts at 1. Each round uses its own keys. */
  readonly number: number
  /** Needed if the store isn't empty: the keys get overwritten, and must start absent. */
  readonly keyPrefix?: string
  /** Returns a fresh random stream on each call. */
  readonly nextStream: () => Random
  readonly clientCount: number
  /** How long to inject faults for. */
  readonly ms: number
  /** A client's average delay between operations. */
  readonly thinkTimeMs: number
  readonly onComplete?: (report: OperationReport) => void
  /** Ends the round early. */
  readonly signal: AbortSignal
}

export interface RoundResult {
  readonly number: number
  /** Those that took effect. */
  readonly faults: readonly ScheduledFault[]
  /** The cluster's members at the end of the round. */
  readonly servers: readonly number[]
  readonly counts: Readonly<Record<Outcome, number>>
  readonly rows: ClientHistory['rows']
  readonly history: History
  readonly found: HistoryCheckResult
  /** A failure other than a linearizability violation, such as lack of progress. */
  readonly problem: string | null
  readonly invariant?: Divergence['invariant']
}

const KEYS = ['a', 'b', 'c', 'd']
const CLIENT_TIMEOUT_MS = 3_000
/** How long the cluster has to recover once all faults are healed. */
const RECOVERY_TIMEOUT_MS = 60_000
/** How often to check whether the servers have converged. */
const POLL_MS = 200
/** Limits for the linearizability checker. Each step takes 24 bytes of memory. */
const CHECK_TIMEOUT_MS = 60_000
const MAX_STEPS = 16_000_000

export async function runRound(options: RoundOptions): Promise<RoundResult> {
  const { cluster, number, nextStream, ms, keyPrefix = '' } = options
  // Once a learner's code has thrown, the round has failed, and waiting is pointless.
  const { nextBug } = cluster
  const history = new ClientHistory()
  const counts = { done: 0, 'not done': 0, unknown: 0 }
  const capabilities = {
    servers: cluster.ids.length,
    machines: cluster.namespaces,
    hasMembers: options.clients.hasMembers,
  }
  const faults = generateFaultSchedule(nextStream(), capabilities, ms)
  const stopClients = new AbortController()
  const signal = AbortSignal.any([stopClients.signal, nextBug])
  const keys = KEYS.map((key) => `${keyPrefix}${key}${number}`)
  const newClient = (id: number, random: Random) =>
    new RecordedClient({
      cluster,
      clients: options.clients,
      id,
      history,
      random,
      timeoutMs: CLIENT_TIMEOUT_MS,
      onComplete: (report) => {
        counts[report.outcome] += 1
        options.onComplete?.(report)
      },
    })
  // The first ID belongs to the dashboard's console.
  const workloads = Array.from({ length: options.clientCount }, (_, i) => {
    const random = nextStream()
    const client = newClient(FIRST_CLIENT_ID + 1 + i, random)
    return runWorkload(client, { keys, random, options, signal })
  })
  const injected = await runFaultSchedule(faults, {
    ...options,
    signal: AbortSignal.any([options.signal, nextBug]),
  })
  await cluster.faults.heal()
  stopClients.abort()
  await Promise.all(workloads)
  const reader = newClient(FIRST_CLIENT_ID + 1 + options.clientCount, nextStream())
  const problem = await readAllKeys(reader, keys, nextBug)
  const divergence = problem ? null : await awaitConvergence(cluster, nextBug)
  await reader.close()
  const { rows } = history
  const parsedHistory = historyOfClients(rows)
  return {
    number,
    faults: [...injected],
    servers: cluster.ids,
    counts,
    rows,
    history: parsedHistory,
    found: verifyHistory(parsedHistory),
    problem,
    ...divergence,
  }
}

export function verifyHistory(history: History): HistoryCheckResult {
  const limits = { deadline: performance.now() + CHECK_TIMEOUT_MS, maxSteps: MAX_STEPS }
  return checkLinearizability(history, { model: 'kv', split: true, limits })
}

/** @returns the faults that took effect. Some may still be active, or be added later. */
async function runFaultSchedule(
  faults: readonly ScheduledFault[],
  { cluster, ms, signal }: RoundOptions,
): Promise<ReadonlySet<ScheduledFault>> {
  const startedAt = performance.now()
  const injected = new Set<ScheduledFault>()
  const healers = new Map<ScheduledFault, () => unknown>()
  const inject = async (fault: ScheduledFault) =>
    healers.set(fault, await injectFault(cluster, fault, () => injected.add(fault)))
  const steps = faults.flatMap((fault) => [
    { atMs: fault.atMs, act: () => inject(fault) },
    { atMs: fault.atMs + fault.forMs, act: async () => healers.get(fault)?.() },
  ])
  steps.sort((a, b) => a.atMs - b.atMs)
  for (const { atMs, act } of steps) {
    if (atMs >= ms) break
    await sleepUnlessAborted(startedAt + atMs - performance.now(), signal)
    if (signal.aborted) break
    await act()
  }
  await sleepUnlessAborted(startedAt + ms - performance.now(), signal)
  return injected
}

interface Workload {
  readonly keys: readonly string[]
  readonly random: Random
  readonly options: RoundOptions
  readonly signal: AbortSignal
}

/** Runs one operation at a time. Every written value is unique. */
async function runWorkload(
  client: RecordedClient,
  { keys, random, options, signal }: Workload,
): Promise<void> {
  const lastVersions = new Map<string, number>()
  for (let count = 1; !signal.aborted; count += 1) {
    const key = keys[Math.floor(random() * keys.length)] as string
    const generated = options.clients.randomOperation(
      random,
      key,
      `${client.id}.${count} `,
    )
    const { consistency, startsAt, ...operation } = generated
    const request = withLastSeenVersion(operation, lastVersions)
    const { result } = await client.execute(request, { consistency, startsAt })
    if (result && typeof result.version === 'number')
      lastVersions.set(key, result.version)
    await sleepUnlessAborted(2 * random() * options.thinkTimeMs, signal)
  }
  await client.close()
}

/** Replaces a condition's placeholder version 0 with the last one this client saw. */
function withLastSeenVersion(
  operation: KvOperation,
  lastVersions: ReadonlyMap<string, number>,
): KvOperation {
  if (!operation.if || !('version' in operation.if)) return operation
  const version = lastVersions.get(operation.key)
  return { ...operation, if: version === undefined ? { absent: true } : { version } }
}

/** Reads every key to expose lost writes. @returns the problem, or null. */
async function readAllKeys(
  reader: RecordedClient,
  keys: readonly string[],
  bug: AbortSignal,
): Promise<string | null> {
  const deadline = performance.now() + RECOVERY_TIMEOUT_MS
  for (const key of keys) {
    while (
      !bug.aborted &&
      (await reader.execute({ op: 'get', key })).outcome !== 'done'
    ) {
      if (performance.now() < deadline) continue
      return `reads still fail ${RECOVERY_TIMEOUT_MS / 1000} s after all faults were healed`
    }
  }
  return null
}

/**
 * Waits until every server that wasn't removed is a member and has the same data.
 *
 * @returns the problem, or null.
 */
async function awaitConvergence(
  cluster: Cluster,
  bug: AbortSignal,
): Promise<Divergence | null> {
  const deadline = performance.now() + RECOVERY_TIMEOUT_MS
  for (;;) {
    if (bug.aborted) return { problem: bug.reason }
    const divergence = await findDivergence(cluster)
    if (divergence === null) return null
    if (performance.now() > deadline) {
      const when = `${RECOVERY_TIMEOUT_MS / 1000} s after all faults were healed`
      return { ...divergence, problem: `${when}, ${divergence.problem}` }
    }
    await sleep(POLL_MS)
  }
}

async function sleepUnlessAborted(ms: number, signal: AbortSignal): Promise<void> {
  if (ms > 0) await sleep(ms, undefined, { signal }).catch(() => {})
}
