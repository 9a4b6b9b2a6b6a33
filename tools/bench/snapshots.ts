/**
 * Measures the costs and benefits of snapshots in part 6: event loop stalls while one is
 * taken, sent and installed; restart time with and without one; and disk and memory use
 * over many puts to the same keys. Then, with real processes, it measures a server
 * joining over a slow link and a server restarting.
 */
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { Option } from 'commander'
import type { SnapshotReader } from '../../part6/src/storage.ts'
import { findServerProgram } from '../src/live/processes/program.ts'
import { benchmark, countOption, countsOption, type OnStep } from './benchmark.ts'
import { directorySize, startPart } from './clusters.ts'
import { etcdVersion, etcdVersionNote, startEtcd } from './etcd.ts'
import { InProcessServer } from './in-process-server.ts'
import {
  formatJoins,
  formatRestarts,
  type JoinResult,
  measureJoin,
  measureRestart,
  type RestartResult,
} from './join-and-restart.ts'
import { formatInteger, formatMiB, formatMs, formatTable } from './report.ts'

const SECTIONS = ['sizes', 'replay', 'growth', 'join', 'restart'] as const
type Section = (typeof SECTIONS)[number]

interface Options {
  readonly only: readonly Section[]
  readonly parts: readonly string[]
  readonly restarts: number
  readonly keys: readonly number[]
  readonly entries: number
  readonly puts: number
  readonly megabytes: number
  readonly rates: readonly number[]
  readonly etcd: boolean
}

/** Event loop delay during a piece of work. */
interface EventLoopStats {
  readonly tookMs: number
  readonly putsPerSecond: number
  readonly p999Ms: number
  readonly longestMs: number
}

const IN_FLIGHT = 64
/** How long to measure the load without a snapshot. */
const BASELINE_MS = 3_000
/** How often to collect garbage while the heap is measured. */
const GC_INTERVAL_MS = 2_000
const GROWTH_SAMPLES = 10
/** The number of keys that the growth and restart measurements overwrite. */
const GROWTH_KEYS = 1_000

/** Without snapshots, and with them. */
const PARTS = ['part5', 'part6']
const PUTS_BEFORE_RESTART = 100_000

/** V8 provides `gc` only with this flag. */
setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

export const run = benchmark({
  help: `
Examples:
  npm run bench -- snapshots
  npm run bench -- snapshots --keys 10000 --entries 10000 --puts 10000 --megabytes 2
  npm run bench -- snapshots --only restart --parts part7`,
  options: [
    countsOption('--keys <n...>', 'store sizes, in keys', [10_000, 100_000, 1_000_000]),
    countOption('--entries <n>', 'log length for the restart measurement', 1_000_000),
    countOption(
      '--puts <n>',
      'puts for the growth measurement',
      1_000_000,
      GROWTH_SAMPLES,
    ),
    countOption('--megabytes <n>', 'data that a joining server must fetch', 50),
    countsOption('--rates <n...>', 'bandwidths of its link, in MB/s', [8, 40]),
    new Option('--parts <part...>', 'parts whose servers join and restart').default(
      PARTS,
    ),
    countOption('--restarts <n>', 'restarts to time per cluster', 5),
    new Option('--only <section...>', 'measurements to run')
      .choices(SECTIONS)
      .default(SECTIONS, 'all'),
    new Option('--no-etcd', 'skip etcd'),
  ],
  steps({ only, keys, parts, rates }) {
    const steps: Record<Section, number> = {
      sizes: keys.length,
      replay: 1,
      growth: GROWTH_SAMPLES,
      join: parts.length * rates.length,
      restart: parts.length + 1,
    }
    return only.reduce((sum, section) => sum + steps[section], 0)
  },
  measure,
  describe({ sizes, restarts, levels, arrivals, returns }, options) {
    const { only, entries, megabytes, etcd } = options
    const sections: Record<Section, string> = {
      sizes: formatSizes(sizes),
      replay: restarts ? formatReplay(restarts, entries) : '',
      growth: formatTable(
        levels.map(({ puts, diskBytes, heapBytes }) => [
          `${formatInteger(puts)} puts`,
          `${formatInteger(diskBytes / 1024)} KiB on disk`,
          `${formatMiB(heapBytes)} of heap`,
        ]),
      ),
      join: formatJoins(arrivals, megabytes),
      restart: formatRestarts(returns) + (etcd ? `\n\n${etcdVersionNote()}` : ''),
    }
    return only.map((section) => sections[section]).join('\n\n')
  },
})

type SizeResult = Awaited<ReturnType<typeof measureSize>>
type ReplayResult = Awaited<ReturnType<typeof measureReplay>>

async function measure(options: Options, onStep: OnStep) {
  const parts = options.parts.map((name) => findServerProgram(name).part)
  const isSelected = (section: Section) => options.only.includes(section)
  const sizes: SizeResult[] = []
  for (const keys of isSelected('sizes') ? options.keys : []) {
    onStep(`a snapshot of ${formatInteger(keys)} keys`)
    sizes.push(await measureSize(keys))
  }
  if (isSelected('replay')) onStep('restarts')
  const restarts = isSelected('replay') ? await measureReplay(options.entries) : null
  const levels = isSelected('growth') ? await measureGrowth(options.puts, onStep) : []
  const joins: JoinResult[] = []
  for (const rate of isSelected('join') ? options.rates : []) {
    for (const part of parts) {
      onStep(`${part}, joining over a ${rate} MB/s link`)
      joins.push(await measureJoin(part, options.megabytes, rate * 1e6))
    }
  }
  const processRestarts = isSelected('restart')
    ? await measureProcessRestarts(parts, options, onStep)
    : []
  return { sizes, restarts, levels, arrivals: joins, returns: processRestarts }
}

function formatSizes(sizes: readonly SizeResult[]): string {
  const rows = sizes.flatMap((size) => {
    const row = (label: string, stats: EventLoopStats, heapRatio?: number) => [
      `${formatInteger(size.keys)} keys${label}`,
      stats === size.taking ? formatInteger(size.bytes) : '',
      stats === size.without ? '' : formatMs(stats.tookMs),
      stats.putsPerSecond === 0 ? '' : formatInteger(stats.putsPerSecond),
      formatMs(stats.p999Ms),
      formatMs(stats.longestMs),
      heapRatio === undefined ? '' : `${heapRatio.toFixed(2)} ×`,
    ]
    return [
      row(', no snapshot', size.without, size.memory.without),
      row(', taking a snapshot', size.taking, size.memory.taking),
      row(', installing a snapshot', size.arriving),
      row(', replicated as entries', size.byLog),
    ]
  })
  return formatTable([
    ['', 'bytes', 'time', 'puts/s', 'p99.9', 'max lag', 'memory'],
    ...rows,
  ])
}

function formatReplay(result: ReplayResult, entries: number): string {
  const { emptyMs, withSnapshotMs, withoutMs } = result
  return (
    `A restart from ${formatInteger(entries)} entries over 1,000 keys takes ${formatMs(withoutMs)}, ` +
    `or ${formatMs(withSnapshotMs)} with a snapshot; an empty server takes ${formatMs(emptyMs)}.`
  )
}

async function measureSize(keys: number) {
  const { snapshot, ...leaderResults } = await measureLeader(keys)
  const installStats = await onFollower((follower) => follower.install(snapshot))
  snapshot.close()
  const appendStats = await onFollower((follower) => follower.append(keys))
  return {
    keys,
    bytes: snapshot.length,
    ...leaderResults,
    arriving: installStats,
    byLog: appendStats,
  }
}

/** @returns the results, and the leader's last snapshot. */
async function measureLeader(keyCount: number) {
  const leader = new InProcessServer()
  leader.fill(keyCount)
  await leader.startAsLeader()
  // The measured snapshot replaces an older one, as most do.
  await leader.takeSnapshot()
  collectGarbage()
  const heapBefore = process.memoryUsage().heapUsed
  const takeSnapshot = () => leader.takeSnapshot()
  const baselineStats = await underLoad(leader, keyCount, () => sleep(BASELINE_MS))
  const snapshotStats = await underLoad(leader, keyCount, takeSnapshot)
  // Measure the heap during a separate snapshot, since forced GC blocks the loop.
  const { consensus } = leader
  const appliedBefore = consensus.lastApplied
  const snapshotHeap = await peakHeapDuring(leader, keyCount, takeSnapshot)
  const targetIndex = 2 * consensus.lastApplied - appliedBefore
  const baselineHeap = await peakHeapDuring(leader, keyCount, async () => {
    while (consensus.lastApplied < targetIndex) await nextTurn()
  })
  // Relative to the bare state. Without a snapshot, new puts pile up in the log.
  const memory = {
    taking: snapshotHeap / heapBefore,
    without: baselineHeap / heapBefore,
  }
  const snapshot = leader.storage.openSnapshot() as SnapshotReader
  await leader.close()
  return { without: baselineStats, taking: snapshotStats, memory, snapshot }
}

/** Keeps `IN_FLIGHT` puts going until the work is done. */
async function underLoad(
  server: InProcessServer,
  keyCount: number,
  work: () => Promise<unknown>,
): Promise<EventLoopStats> {
  let isOver = false
  let puts = 0
  const runClient = async () => {
    while (!isOver) {
      await server.put(`key-${Math.floor(Math.random() * keyCount)}`)
      puts += 1
    }
  }
  const clients = Array.from({ length: IN_FLIGHT }, runClient)
  const stats = await measureEventLoop(work)
  isOver = true
  await Promise.all(clients)
  return { ...stats, putsPerSecond: (puts / stats.tookMs) * 1000 }
}

async function measureEventLoop(work: () => Promise<unknown>): Promise<EventLoopStats> {
  const delays = monitorEventLoopDelay({ resolution: 1 })
  delays.enable()
  const startedAt = performance.now()
  await work()
  const tookMs = performance.now() - startedAt
  delays.disable()
  const p999Ms = delays.percentile(99.9) / 1e6
  return { tookMs, putsPerSecond: 0, p999Ms, longestMs: delays.max / 1e6 }
}

async function peakHeapDuring(
  leader: InProcessServer,
  keyCount: number,
  work: () => Promise<unknown>,
): Promise<number> {
  let peak = 0
  const sampleHeap = () => {
    collectGarbage()
    peak = Math.max(peak, process.memoryUsage().heapUsed)
  }
  const timer = setInterval(sampleHeap, GC_INTERVAL_MS)
  await underLoad(leader, keyCount, work)
  clearInterval(timer)
  sampleHeap()
  return peak
}

/** Runs the work on a fresh follower, once the leader's heap has been collected. */
async function onFollower(
  work: (follower: InProcessServer) => Promise<void>,
): Promise<EventLoopStats> {
  collectGarbage()
  // Give the OS time to reclaim the memory.
  await sleep(BASELINE_MS)
  const follower = new InProcessServer({ isLeader: false })
  follower.consensus.start()
  const stats = await measureEventLoop(() => work(follower))
  await follower.close()
  return stats
}

/** Measures how long a server takes to start and to apply its whole log. */
async function measureReplay(entries: number) {
  const restart = async (
    folder?: string,
    work?: (server: InProcessServer) => Promise<void>,
  ) => {
    const startedAt = performance.now()
    const server = await new InProcessServer(folder ? { folder } : {}).startAsLeader()
    const tookMs = performance.now() - startedAt
    await work?.(server)
    await server.close()
    return { tookMs, folder: server.folder }
  }
  const { folder, tookMs: emptyMs } = await restart(undefined, (server) => {
    return server.putMany(entries, GROWTH_KEYS)
  })
  const noSnapshot = await restart(folder, (server) => server.takeSnapshot())
  const withSnapshot = await restart(folder)
  return { emptyMs, withSnapshotMs: withSnapshot.tookMs, withoutMs: noSnapshot.tookMs }
}

/** Samples disk and heap usage as puts accumulate. */
async function measureGrowth(puts: number, onStep: OnStep) {
  const server = await new InProcessServer({
    minSnapshotLength: 8_000_000,
  }).startAsLeader()
  const samples: { puts: number; diskBytes: number; heapBytes: number }[] = []
  for (let i = 1; i <= GROWTH_SAMPLES; i += 1) {
    const putsDone = (puts / GROWTH_SAMPLES) * i
    onStep(`${formatInteger(putsDone)} puts on the same keys`)
    await server.putMany(puts / GROWTH_SAMPLES, GROWTH_KEYS)
    collectGarbage()
    const diskBytes = directorySize(server.folder)
    samples.push({
      puts: putsDone,
      diskBytes,
      heapBytes: process.memoryUsage().heapUsed,
    })
  }
  await server.close()
  return samples
}

async function measureProcessRestarts(
  parts: readonly string[],
  { etcd, restarts }: Options,
  onStep: OnStep,
): Promise<RestartResult[]> {
  const launchers = parts.map((part) => () => startPart(part))
  if (etcd && etcdVersion()) launchers.push(() => startEtcd())
  const results: RestartResult[] = []
  for (const start of launchers) {
    const cluster = await start()
    onStep(`restarting a server of ${cluster.name}`)
    results.push(
      await measureRestart(cluster, PUTS_BEFORE_RESTART, restarts).finally(() =>
        cluster.stop(),
      ),
    )
  }
  return results
}
