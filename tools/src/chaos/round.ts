/**
 * One round of chaos. Clients run while faults come and go. Then we heal the cluster,
 * read every key once more, and check that the history is linearizable.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Finding } from '../histories/check.ts'
import { check } from '../histories/check.ts'
import type { History } from '../histories/history.ts'
import { historyOf } from '../histories/rows.ts'
import { ClientHistory } from '../lab/history.ts'
import type { Random } from '../lab/random.ts'
import {
  type Operation,
  type PartClients,
  RecordedClient,
  type Told,
} from '../processes/clients.ts'
import type { Cluster } from '../processes/cluster.ts'
import type { Outcome } from '../testlog/event.ts'
import { beginFault, drawFaults, type Planned } from './faults.ts'

export interface RoundOptions {
  readonly cluster: Cluster
  readonly clients: PartClients
  /** Starts at 1. Each round uses its own keys. */
  readonly number: number
  /** Returns a fresh random stream on each call. */
  readonly nextStream: () => Random
  readonly busyClients: number
  /** Servers and clients share one ID space. */
  readonly firstClient: number
  /** How long to inject faults for. */
  readonly ms: number
  /** A client's average delay between operations. */
  readonly restMs: number
  readonly onTold?: (told: Told) => void
  /** Ends the round early. */
  readonly signal: AbortSignal
}

export interface Round {
  readonly number: number
  readonly faults: readonly Planned[]
  /** The cluster's members at the end of the round. */
  readonly servers: readonly number[]
  readonly counts: Readonly<Record<Outcome, number>>
  readonly rows: ClientHistory['rows']
  readonly history: History
  readonly found: Finding
  /** A failure other than a linearizability violation, such as lack of progress. */
  readonly problem: string | null
}

const KEYS = ['a', 'b', 'c', 'd']
const CLIENT_TIMEOUT_MS = 3_000
/** How long the cluster has to recover once all faults are healed. */
const MENDED_MS = 60_000
/** How often to check whether the servers have converged. */
const LOOK_MS = 200
/** Limits for the linearizability checker. Each step takes 24 bytes of memory. */
const JUDGED_MS = 60_000
const MOST_STEPS = 16_000_000

export async function runRound(options: RoundOptions): Promise<Round> {
  const { cluster, number, nextStream, ms } = options
  const history = new ClientHistory()
  const counts = { done: 0, 'not done': 0, unknown: 0 }
  const there = {
    servers: cluster.ids.length,
    machines: cluster.namespaces,
    hasMembers: options.clients.hasMembers,
  }
  const faults = drawFaults(nextStream(), there, ms)
  const over = new AbortController()
  const keys = KEYS.map((key) => `${key}${number}`)
  const newClient = (id: number, random: Random) =>
    new RecordedClient({
      cluster,
      clients: options.clients,
      id,
      history,
      random,
      timeoutMs: CLIENT_TIMEOUT_MS,
      onTold: (told) => {
        counts[told.outcome] += 1
        options.onTold?.(told)
      },
    })
  const busy = Array.from({ length: options.busyClients }, (_, i) => {
    const random = nextStream()
    const client = newClient(options.firstClient + i, random)
    return keepBusy(client, { keys, random, options, signal: over.signal })
  })
  await breakThings(faults, options)
  await cluster.faults.heal()
  over.abort()
  await Promise.all(busy)
  const reader = newClient(options.firstClient + options.busyClients, nextStream())
  const problem = (await readAll(reader, keys)) ?? (await agree(cluster))
  await reader.close()
  const { rows } = history
  const read = historyOf(rows)
  const { ids: servers } = cluster
  const found = judge(read)
  return { number, faults, servers, counts, rows, history: read, found, problem }
}

function judge(history: History): Finding {
  const limits = { deadline: performance.now() + JUDGED_MS, maxSteps: MOST_STEPS }
  return check(history, { model: 'kv', split: true, limits })
}

/** Injects and heals faults on schedule. Some may still be active on return. */
async function breakThings(
  faults: readonly Planned[],
  { cluster, ms, signal }: RoundOptions,
): Promise<void> {
  const startedAt = performance.now()
  const ends = new Map<Planned, () => Promise<void>>()
  const moments = faults.flatMap((fault) => [
    {
      atMs: fault.atMs,
      act: async () => ends.set(fault, await beginFault(cluster, fault)),
    },
    { atMs: fault.atMs + fault.forMs, act: async () => ends.get(fault)?.() },
  ])
  moments.sort((a, b) => a.atMs - b.atMs)
  for (const { atMs, act } of moments) {
    if (atMs >= ms) break
    await rest(startedAt + atMs - performance.now(), signal)
    if (signal.aborted) return
    await act()
  }
  await rest(startedAt + ms - performance.now(), signal)
}

interface Work {
  readonly keys: readonly string[]
  readonly random: Random
  readonly options: RoundOptions
  readonly signal: AbortSignal
}

/** Runs one operation at a time. Every written value is unique. */
async function keepBusy(
  client: RecordedClient,
  { keys, random, options, signal }: Work,
): Promise<void> {
  const seen = new Map<string, number>()
  for (let count = 1; !signal.aborted; count += 1) {
    const key = keys[Math.floor(random() * keys.length)] as string
    const drawn = options.clients.draw(random, key, `${client.id}.${count} `)
    const { consistency, startsAt, ...operation } = drawn
    const manner = {
      ...(consistency !== undefined && { consistency }),
      ...(startsAt !== undefined && { startsAt }),
    }
    const { result } = await client.execute(onWhatWasSeen(operation, seen), manner)
    if (result && typeof result.version === 'number') seen.set(key, result.version)
    await rest(2 * random() * options.restMs, signal)
  }
  await client.close()
}

/** Replaces a condition's placeholder version 0 with the last one this client saw. */
function onWhatWasSeen(
  operation: Operation,
  seen: ReadonlyMap<string, number>,
): Operation {
  if (!operation.if || !('version' in operation.if)) return operation
  const version = seen.get(operation.key)
  return { ...operation, if: version === undefined ? { absent: true } : { version } }
}

/** Reads every key to expose lost writes. @returns the problem, or null. */
async function readAll(
  reader: RecordedClient,
  keys: readonly string[],
): Promise<string | null> {
  const deadline = performance.now() + MENDED_MS
  for (const key of keys) {
    while ((await reader.execute({ op: 'get', key })).outcome !== 'done') {
      if (performance.now() < deadline) continue
      return `reads still fail ${MENDED_MS / 1000} s after all faults were healed`
    }
  }
  return null
}

/**
 * Waits until every server that wasn't removed is a member and has the same data.
 *
 * @returns the problem, or null.
 */
async function agree(cluster: Cluster): Promise<string | null> {
  const deadline = performance.now() + MENDED_MS
  for (;;) {
    const problem = await disagreement(cluster)
    if (problem === null) return null
    if (performance.now() > deadline) {
      return `${MENDED_MS / 1000} s after all faults were healed, ${problem}`
    }
    await sleep(LOOK_MS)
  }
}

async function disagreement(cluster: Cluster): Promise<string | null> {
  const { ids } = cluster
  const members = await cluster.admin.members()
  if (members === null) return 'there is no leader'
  if (!isDeepStrictEqual(new Set(members), new Set(ids))) {
    return `the members are ${members.join(', ')}, but servers ${ids.join(', ')} are running`
  }
  const all = await Promise.all(ids.map((id) => cluster.admin.dumpStore(id)))
  const other = all.findIndex((content) => content === null || content !== all[0])
  return other === -1 ? null : `servers ${ids[0]} and ${ids[other]} have different data`
}

async function rest(ms: number, signal: AbortSignal): Promise<void> {
  if (ms > 0) await sleep(ms, undefined, { signal }).catch(() => {})
}
