/**
 * Compares how fast parts are for clients over HTTP, with three processes each and real
 * files, and with a real etcd that does the same work in the same run.
 */
import { UsageError } from '../src/cli/exit.ts'
import { programOf } from '../src/processes/program.ts'
import { atLeastOne, benchmark, numbers, type OnStep } from './benchmark.ts'
import { KEYS, type KvLoad, measure, startClients } from './children.ts'
import { type KvCluster, keepsWholeLog, metricsOf, startPart } from './clusters.ts'
import { besideText, etcdVersion, startEtcd } from './etcd.ts'
import type { LoadReport } from './load.ts'
import { MACHINE, mebibytes, ms, table, whole } from './report.ts'
import { inTurns, median, medians } from './statistics.ts'

interface Options {
  readonly parts: readonly string[]
  readonly starts: number
  readonly rounds: number
  readonly seconds: number
  readonly connections: readonly number[]
  readonly length: number
  readonly etcd: boolean
  readonly puts?: number
}

interface Kind {
  readonly cluster: string
  readonly operation: 'put' | 'get'
  readonly connections: number
}

/** The rounds of all clusters are in the same order. */
type Measured = Kind & { readonly reports: LoadReport[] }

/** A leader's log length, heap and disk usage around a workload. */
interface Growth {
  readonly cluster: string
  readonly before: Memory
  readonly after: Memory
}

type Memory = Awaited<ReturnType<typeof memoryOf>>

/** From the last start, for the parts that never compact their log. */
interface LogGrowth {
  readonly growth: readonly Growth[]
  readonly growthByGets: readonly Growth[]
}

export interface KvResults extends LogGrowth {
  readonly rows: readonly Row[]
}

const CONNECTIONS: readonly number[] = [1, 16, 64, 256]
const MOST_CONNECTIONS = 256
/**
 * Before the first round. In its first ten seconds under load a server becomes much
 * faster, because Node compiles functions that are called often.
 */
const WARM_UP = { connections: 64, seconds: 15 }

export const run = benchmark({
  help: `
The clients are a process of their own, and ask the leader. Rounds of the clusters
alternate, and from part 5 on puts have sessions. All figures are medians over the rounds;
the ratios, too, each of which is taken within a round.
etcd is measured where it is installed (apt-get install etcd-server), through its JSON
gateway.

Three servers of one part can be 5 to 9 % faster than three others of the same, as long as
they run. To tell smaller differences, start them several times.

Examples:
  npm run bench -- kv
  npm run bench -- kv --rounds 1 --connections 16
  npm run bench -- kv --parts part5 part7 --starts 15 --rounds 3 --connections 64 --no-etcd
  npm run --silent bench -- kv --json > kv.json
  npm run bench -- kv --puts 1000000`,
  options: (command) =>
    command
      .option('--parts <part...>', 'beside each other', ['part4', 'part5'])
      .option('--starts <n>', 'how often to restart all servers', atLeastOne, 1)
      .option(
        '--rounds <n>',
        'how often to measure each, from each start',
        atLeastOne,
        5,
      )
      .option('--seconds <n>', 'how long a round takes', atLeastOne, 2)
      .option('--connections <n...>', 'at a time', numbers(CONNECTIONS), CONNECTIONS)
      .option('--length <n>', 'characters of a value', atLeastOne, 100)
      .option('--no-etcd', 'measure the parts alone')
      .option(
        '--puts <n>',
        'instead: the room that this number of puts takes',
        atLeastOne,
      ),
  steps({ puts, parts, starts, rounds, connections }) {
    return puts ?? starts * (parts.length + 2 * connections.length * rounds)
  },
  async measure(options: Options, onStep: OnStep): Promise<KvResults | Growth> {
    const parts = options.parts.map((name) => programOf(name).part)
    if (options.puts !== undefined) {
      return grow(parts[0] as string, options.puts, options, onStep)
    }
    const measured: Measured[] = []
    let growth: LogGrowth = { growth: [], growthByGets: [] }
    for (let start = 0; start < options.starts; start += 1) {
      const order = start % 2 === 0 ? parts : parts.toReversed()
      growth = await measureOnce(order, options, measured, onStep)
    }
    return { rows: measured.map(rowOf), ...growth }
  },
  describe: (results, options) =>
    'rows' in results ? describe(results.rows, options) : growthText(results),
})

/** Starts all clusters, measures them, adds that to `measured`, and stops them. */
async function measureOnce(
  parts: readonly string[],
  options: Options,
  measured: Measured[],
  onStep: OnStep,
): Promise<LogGrowth> {
  const clusters: KvCluster[] = []
  try {
    for (const part of parts) clusters.push(await startPart(part))
    if (options.etcd && etcdVersion()) clusters.push(await startEtcd())
    for (const cluster of clusters) {
      onStep(`${cluster.name}: warming up`)
      await warmUp(cluster, options)
    }
    const runWorkload = async (operation: Kind['operation']) => {
      for (const connections of options.connections) {
        const load = { ...loadOf(options), operation, connections }
        await measureLoad(clusters, load, options.rounds, measured, onStep)
      }
    }
    const growing = clusters.filter(
      ({ name }) => parts.includes(name) && keepsWholeLog(name),
    )
    const sinceStart = await trackGrowth(growing)
    await runWorkload('put')
    const sincePuts = await trackGrowth(growing)
    await runWorkload('get')
    return { growth: await sinceStart(), growthByGets: await sincePuts() }
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()))
  }
}

async function measureLoad(
  clusters: readonly KvCluster[],
  load: KvLoad,
  times: number,
  measured: Measured[],
  onStep: OnStep,
): Promise<void> {
  const { operation, connections } = load
  const clients = await Promise.all(clusters.map((one) => startClients(one, load)))
  try {
    const rounds = await inTurns(clients, times, ({ ask }) => {
      onStep(`${operation}, ${connections} connections`, 1 / clients.length)
      return ask()
    })
    for (const [i, { name }] of clusters.entries()) {
      const reports = rounds[i] ?? []
      const kind = { cluster: name, operation, connections }
      const before = find(measured, kind)
      if (before) before.reports.push(...reports)
      else measured.push({ ...kind, reports })
    }
  } finally {
    await Promise.all(clients.map(({ end }) => end()))
  }
}

function find<Found extends Kind>(all: readonly Found[], kind: Kind): Found | undefined {
  const nameOf = ({ cluster, operation, connections }: Kind) =>
    `${operation} ${connections} ${cluster}`
  return all.find((one) => nameOf(one) === nameOf(kind))
}

type Row = ReturnType<typeof rowOf>

/** With medians over the rounds, and the throughput of each round. */
function rowOf({ reports, ...kind }: Measured) {
  const { perSecond, p50Ms, p99Ms } = medians(
    reports.map(({ statuses, ...figures }) => figures),
  )
  const failures = reports.reduce((sum, report) => sum + report.failures, 0)
  const rounds = reports.map((report) => report.perSecond)
  return { ...kind, perSecond, p50Ms, p99Ms, failures, rounds }
}

function loadOf({ seconds, length }: Pick<Options, 'seconds' | 'length'>): KvLoad {
  const { connections } = WARM_UP
  return { operation: 'put', connections, seconds, length, inSessions: true }
}

/** Until all keys exist, so that gets find something. */
async function warmUp(cluster: KvCluster, { length }: Options): Promise<void> {
  for (let { seconds } = WARM_UP; ; seconds *= 2) {
    const { statuses } = await measure(cluster, loadOf({ seconds, length }))
    if ((statuses[200] ?? 0) >= KEYS) return
  }
}

function describe(rows: readonly Row[], { etcd }: Options): string {
  const names = [...new Set(rows.map(({ cluster }) => cluster))]
  const parts = names.filter((name) => name !== 'etcd')
  // A ratio to the first part, and to etcd, if there is another row.
  const bases = [...(parts.length > 1 ? parts.slice(0, 1) : []), 'etcd']
  const shown = bases.filter((name) => names.includes(name))
  const columns = ['connections', 'a second', 'p50', 'p99', 'failures']
  const lines = rows.map((row) => [
    `${row.operation}, ${row.cluster}`,
    `${row.connections}`,
    whole(row.perSecond),
    ms(row.p50Ms),
    ms(row.p99Ms),
    `${row.failures}`,
    ...shown.map((cluster) => ratio(row, find(rows, { ...row, cluster }))),
  ])
  return [
    `${parts.join(', ')}: three processes each, ${MACHINE}${etcd ? `; ${besideText()}` : ''}`,
    '',
    table([['', ...columns, ...shown.map((name) => `× ${name}`)], ...lines]),
  ].join('\n')
}

/**
 * The ratio to another row under the same load: the median over the rounds, since the
 * machine changes its speed between them. Empty for the row itself, and for etcd.
 */
function ratio(row: Row, other: Row | undefined): string {
  if (!other || other === row || row.cluster === 'etcd') return ''
  const ratios = row.rounds.map((perSecond, i) => perSecond / (other.rounds[i] ?? 0))
  return median(ratios).toFixed(other.cluster === 'etcd' ? 2 : 3)
}

/** How much these puts add to the leader's memory and to its file. */
async function grow(part: string, puts: number, options: Options, onStep: OnStep) {
  if (!keepsWholeLog(part)) {
    throw new UsageError(`${part} drops the entries in its snapshots`)
  }
  const cluster = await startPart(part)
  try {
    await measure(cluster, loadOf(options))
    const before = await memoryOf(cluster)
    let after = before
    while (after.entries < before.entries + puts) {
      const { entries } = after
      await measure(cluster, { ...loadOf(options), connections: MOST_CONNECTIONS })
      after = await memoryOf(cluster)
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
  const baselines = await Promise.all(clusters.map(memoryOf))
  return () =>
    Promise.all(
      clusters.map(async (cluster, i) => ({
        cluster: cluster.name,
        before: baselines[i] as Memory,
        after: await memoryOf(cluster),
      })),
    )
}

async function memoryOf(cluster: KvCluster) {
  const leader = await cluster.leader()
  const figure = await metricsOf(leader)
  return {
    entries: figure('raft_last_log_index'),
    heapBytes: figure('nodejs_heap_size_used_bytes'),
    fileBytes: cluster.diskBytes(leader),
  }
}

/** Only the log grows: there are no more keys than before. */
function growthText({ cluster, before, after }: Growth): string {
  const entries = after.entries - before.entries
  const grown = (bytes: number) =>
    `${mebibytes(bytes)} (${whole(bytes / entries)} bytes an entry)`
  return (
    `With ${whole(entries)} more entries over the same ${whole(KEYS)} keys, the heap of ` +
    `${cluster}’s leader grew by ${grown(after.heapBytes - before.heapBytes)}, its file by ` +
    `${grown(after.fileBytes - before.fileBytes)}: both hold the whole log.`
  )
}
