/**
 * Compares the parts' throughput and latency over HTTP, with three processes each and
 * real files. A real etcd runs the same workload over gRPC, as a baseline.
 */
import { Option } from 'commander'
import { UsageError } from '../src/base/cli/exit.ts'
import { findServerProgram } from '../src/live/processes/program.ts'
import { benchmark, countOption, countsOption, type OnStep } from './benchmark.ts'
import { KEY_COUNT, type KvLoad, measureKvLoad, startClients } from './children.ts'
import {
  cpuSeconds,
  type KvCluster,
  keepsWholeLog,
  scrapeMetrics,
  startPart,
} from './clusters.ts'
import { etcdVersion, etcdVersionNote, overGrpc, startEtcd } from './etcd.ts'
import type { LoadReport } from './load.ts'
import {
  formatColumns,
  formatInteger,
  formatMiB,
  formatMs,
  MACHINE_SUMMARY,
} from './report.ts'
import { measureInterleaved, median, medians } from './statistics.ts'

interface Options {
  readonly parts: readonly string[]
  readonly starts: number
  readonly rounds: number
  readonly seconds: number
  readonly connections: readonly number[]
  readonly length: number
  readonly etcd: boolean
  readonly gateway: boolean
  readonly puts?: number
}

interface WorkloadKey {
  readonly cluster: string
  readonly operation: 'put' | 'get'
  readonly connections: number
}

/** `serverCpuUs` is the CPU time per operation of all three servers together. */
type Round = LoadReport & { readonly serverCpuUs: number }

/** Reports are in round order, so they can be compared across clusters. */
type Measurement = WorkloadKey & { readonly reports: Round[] }

/** A leader's log length, heap and disk usage around a workload. */
interface Growth {
  readonly cluster: string
  readonly before: LeaderUsage
  readonly after: LeaderUsage
}

type LeaderUsage = Awaited<ReturnType<typeof leaderMemory>>

/** From the last start, for the parts that never compact their log. */
interface LogGrowth {
  readonly growth: readonly Growth[]
  readonly growthByGets: readonly Growth[]
}

export interface KvResults extends LogGrowth {
  readonly rows: readonly Row[]
}

const MAX_CONNECTIONS = 256
/**
 * Runs before the first round. A server speeds up a lot during its first ten seconds
 * under load, as the JIT compiles hot functions.
 */
const WARM_UP = { connections: 64, seconds: 15 }
/** etcd keeps old versions, and large values can fill its default 2 GiB in the warm-up. */
const ETCD_QUOTA_BYTES = 8 * 2 ** 30

export const run = benchmark({
  help: `
Clients run in a separate process and send to the leader. From part 5 on, puts
use sessions. The clusters take turns, and every result is a median over the
rounds, including the ratios, which are computed per round. etcd is included if
it is installed (apt-get install etcd-server). Like its own client, we make all
calls on one gRPC connection, so for etcd --connections counts the calls in
flight.

CPU time is per operation: of the three servers together, and of the clients'
process, which shares the cores with them.

Two clusters of the same part can differ by 5 to 9% for as long as they run. To
resolve smaller differences, use --starts.

Examples:
  npm run bench -- kv
  npm run bench -- kv --rounds 1 --connections 16
  npm run bench -- kv --parts part5 part7 --starts 15 --rounds 3 --connections 64 --no-etcd
  npm run --silent bench -- kv --json > kv.json
  npm run bench -- kv --puts 1000000`,
  options: [
    new Option('--parts <part...>', 'parts to compare').default(['part4', 'part5']),
    countOption('--starts <n>', 'how many times to start fresh clusters', 1),
    countOption('--rounds <n>', 'rounds per workload and start', 5),
    countOption('--seconds <n>', 'duration of a round', 2),
    countsOption('--connections <n...>', 'concurrent connections', [1, 16, 64, 256]),
    countOption('--length <n>', 'value length in characters', 100),
    new Option('--no-etcd', 'skip etcd'),
    new Option('--gateway', 'use etcd’s slower JSON gateway instead of gRPC').default(
      false,
    ),
    countOption('--puts <n>', 'measure log growth over this many puts instead'),
  ],
  steps({ puts, parts, starts, rounds, connections }) {
    return puts ?? starts * (parts.length + 2 * connections.length * rounds)
  },
  async measure(options: Options, onStep: OnStep): Promise<KvResults | Growth> {
    const parts = options.parts.map((name) => findServerProgram(name).part)
    if (options.puts !== undefined) {
      return measureLogGrowth(parts[0] as string, options.puts, options, onStep)
    }
    const measurements: Measurement[] = []
    let growth: LogGrowth = { growth: [], growthByGets: [] }
    for (let start = 0; start < options.starts; start += 1) {
      const order = start % 2 === 0 ? parts : parts.toReversed()
      growth = await measureOnce(order, options, measurements, onStep)
    }
    return { rows: measurements.map(summarize), ...growth }
  },
  describe: (results, options) =>
    'rows' in results ? formatResults(results.rows, options) : formatGrowth(results),
})

/** Starts all clusters, appends their results to `measured`, and stops them. */
async function measureOnce(
  parts: readonly string[],
  options: Options,
  measurements: Measurement[],
  onStep: OnStep,
): Promise<LogGrowth> {
  const clusters: KvCluster[] = []
  try {
    for (const part of parts) clusters.push(await startPart(part))
    if (options.etcd && etcdVersion()) {
      const etcd = await startEtcd(['--quota-backend-bytes', `${ETCD_QUOTA_BYTES}`])
      clusters.push(options.gateway ? etcd : overGrpc(etcd))
    }
    for (const cluster of clusters) {
      onStep(`${cluster.name}: warming up`)
      await warmUp(cluster, options)
    }
    const runWorkload = async (operation: WorkloadKey['operation']) => {
      for (const connections of options.connections) {
        const load = { ...putLoad(options), operation, connections }
        await measureLoad(clusters, load, options.rounds, measurements, onStep)
      }
    }
    const uncompacted = clusters.filter(
      ({ name }) => parts.includes(name) && keepsWholeLog(name),
    )
    const growthSinceStart = await trackGrowth(uncompacted)
    await runWorkload('put')
    const growthSincePuts = await trackGrowth(uncompacted)
    await runWorkload('get')
    return { growth: await growthSinceStart(), growthByGets: await growthSincePuts() }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()))
  }
}

async function measureLoad(
  clusters: readonly KvCluster[],
  load: KvLoad,
  roundCount: number,
  measurements: Measurement[],
  onStep: OnStep,
): Promise<void> {
  const { operation, connections } = load
  const clients = await Promise.all(
    clusters.map(async (cluster) => ({
      cluster,
      ...(await startClients(cluster, load)),
    })),
  )
  try {
    const rounds = await measureInterleaved(clients, roundCount, async (client) => {
      onStep(`${operation}, ${connections} connections`, 1 / clients.length)
      const before = await cpuSeconds(client.cluster)
      const report = await client.run()
      const cpuUs = ((await cpuSeconds(client.cluster)) - before) * 1e6
      return { ...report, serverCpuUs: cpuUs / (report.sentPerSecond * load.seconds) }
    })
    for (const [i, { name }] of clusters.entries()) {
      const reports = rounds[i] ?? []
      const key = { cluster: name, operation, connections }
      const existing = findByKey(measurements, key)
      if (existing) existing.reports.push(...reports)
      else measurements.push({ ...key, reports })
    }
  } finally {
    await Promise.all(clients.map(({ end }) => end()))
  }
}

function findByKey<Item extends WorkloadKey>(
  all: readonly Item[],
  key: WorkloadKey,
): Item | undefined {
  const keyString = ({ cluster, operation, connections }: WorkloadKey) =>
    `${operation} ${connections} ${cluster}`
  return all.find((item) => keyString(item) === keyString(key))
}

type Row = ReturnType<typeof summarize>

/** Takes medians over the rounds, and keeps each round's throughput and latency. */
function summarize({ reports, ...key }: Measurement) {
  const { perSecond, p50Ms, p99Ms, serverCpuUs, clientCpuUs } = medians(
    reports.map(({ statuses, ...numbers }) => numbers),
  )
  const failures = reports.reduce((sum, report) => sum + report.failures, 0)
  const rounds = reports.map((report) => report.perSecond)
  const roundsP50Ms = reports.map((report) => report.p50Ms)
  const cpu = { serverCpuUs, clientCpuUs }
  return { ...key, perSecond, p50Ms, p99Ms, failures, ...cpu, rounds, roundsP50Ms }
}

function putLoad({ seconds, length }: Pick<Options, 'seconds' | 'length'>): KvLoad {
  const { connections } = WARM_UP
  return { operation: 'put', connections, seconds, length, inSessions: true }
}

/** Runs until every key exists, so that gets don't miss. */
async function warmUp(cluster: KvCluster, { length }: Options): Promise<void> {
  for (let { seconds } = WARM_UP; ; seconds *= 2) {
    const { statuses } = await measureKvLoad(cluster, putLoad({ seconds, length }))
    if ((statuses[200] ?? 0) >= KEY_COUNT) return
  }
}

function formatResults(rows: readonly Row[], { etcd, gateway }: Options): string {
  const names = [...new Set(rows.map(({ cluster }) => cluster))]
  const parts = names.filter((name) => name !== 'etcd')
  // Show ratios to the first part and to etcd, when there is something to compare.
  const baselineNames = [...(parts.length > 1 ? parts.slice(0, 1) : []), 'etcd']
  const baselines = baselineNames.filter((name) => names.includes(name))
  const ratioColumns = baselines.map((cluster) => [
    `× ${cluster}`,
    (row: Row) => formatRatio(row, findByKey(rows, { ...row, cluster })),
  ])
  const protocol = gateway ? ' through its JSON gateway' : ' over gRPC'
  const etcdNote = etcdVersionNote() + (names.includes('etcd') ? protocol : '')
  return [
    `${parts.join(', ')}: three processes each, ${MACHINE_SUMMARY}${etcd ? `; ${etcdNote}` : ''}`,
    '',
    formatColumns(rows, {
      '': (row) => `${row.operation}, ${row.cluster}`,
      connections: (row) => `${row.connections}`,
      'ops/s': (row) => formatInteger(row.perSecond),
      p50: (row) => formatMs(row.p50Ms),
      p99: (row) => formatMs(row.p99Ms),
      failures: (row) => `${row.failures}`,
      'server CPU': (row) => `${formatInteger(row.serverCpuUs)} µs`,
      'client CPU': (row) => `${formatInteger(row.clientCpuUs)} µs`,
      ...Object.fromEntries(ratioColumns),
    }),
  ].join('\n')
}

/**
 * The median of the per-round ratios to another row, since the machine's speed drifts
 * between rounds. Empty for the baseline itself, for etcd, and if any request failed.
 */
function formatRatio(row: Row, baseline: Row | undefined): string {
  if (!baseline || baseline === row || row.cluster === 'etcd') return ''
  if (row.failures + baseline.failures > 0) return ''
  const ratios = row.rounds.map((perSecond, i) => perSecond / (baseline.rounds[i] ?? 0))
  return median(ratios).toFixed(baseline.cluster === 'etcd' ? 2 : 3)
}

/** Measures how much the puts add to the leader's heap and log file. */
async function measureLogGrowth(
  part: string,
  puts: number,
  options: Options,
  onStep: OnStep,
) {
  if (!keepsWholeLog(part)) {
    throw new UsageError(`${part} compacts its log; use --puts with an earlier part`)
  }
  const cluster = await startPart(part)
  try {
    await measureKvLoad(cluster, putLoad(options))
    const before = await leaderMemory(cluster)
    let after = before
    while (after.entries < before.entries + puts) {
      const { entries } = after
      await measureKvLoad(cluster, { ...putLoad(options), connections: MAX_CONNECTIONS })
      after = await leaderMemory(cluster)
      onStep('puts', after.entries - entries)
    }
    return { cluster: part, before, after }
  } finally {
    await cluster.stop()
  }
}

/** Takes a baseline, and returns a function that measures the growth since then. */
async function trackGrowth(
  clusters: readonly KvCluster[],
): Promise<() => Promise<Growth[]>> {
  const baselines = await Promise.all(clusters.map(leaderMemory))
  return () =>
    Promise.all(
      clusters.map(async (cluster, i) => ({
        cluster: cluster.name,
        before: baselines[i] as LeaderUsage,
        after: await leaderMemory(cluster),
      })),
    )
}

async function leaderMemory(cluster: KvCluster) {
  const leader = await cluster.leader()
  const metric = await scrapeMetrics(leader)
  return {
    entries: metric('raft_last_log_index'),
    heapBytes: metric('nodejs_heap_size_used_bytes'),
    fileBytes: cluster.diskBytes(leader),
  }
}

/** The set of keys is fixed, so all growth comes from the log. */
function formatGrowth({ cluster, before, after }: Growth): string {
  const entries = after.entries - before.entries
  const formatIncrease = (bytes: number) =>
    `${formatMiB(bytes)} (${formatInteger(bytes / entries)} bytes per entry)`
  return (
    `With ${formatInteger(entries)} more entries over the same ${formatInteger(KEY_COUNT)} keys, the heap of ` +
    `${cluster}’s leader grew by ${formatIncrease(after.heapBytes - before.heapBytes)}, its file by ` +
    `${formatIncrease(after.fileBytes - before.fileBytes)}: both hold the whole log.`
  )
}
