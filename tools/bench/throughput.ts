/**
 * Measures part 3 with three processes, gRPC and real files, against the limits of this
 * machine's disk and network. Also verifies that no entry is lost.
 */
import { rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FileStorage } from '../../part3/src/storage.ts'
import {
  ProcessCluster,
  ServerProcess,
} from '../../part3/test/support/process-cluster.ts'
import { BenchError, benchmark, countOption, type OnStep } from './benchmark.ts'
import { withBusyCore } from './children.ts'
import { type FloorGauge, type LatencyFloor, openFloorGauge } from './latency-floor.ts'
import {
  formatColumns,
  formatInteger,
  formatMs,
  MACHINE_INFO,
  MACHINE_SUMMARY,
} from './report.ts'
import { latencies, median, medians } from './statistics.ts'

interface Options {
  readonly entries: number
  readonly batch: number
  readonly length: number
  readonly log: number
  readonly runs: number
}

interface Load {
  readonly name: string
  readonly entries: number
  readonly batch: number
  readonly inFlight: number
  readonly isBesideBusyCore?: boolean
}

/** Stretches the timeouts, so that a busy machine doesn't trigger elections. */
const TIMEOUT_FACTOR = 10
/** The bytes that a message adds to each command: tags, lengths and term. */
const MESSAGE_OVERHEAD = 6
/** How many rounds to sample the latency floor for, before each run. */
const FLOOR_ROUNDS = 400

export const run = benchmark({
  help: `
The floor is the least time a batch could take: two fsyncs of its bytes to a raw
file (the leader's and a follower's) plus a loopback round trip between two
processes. The ratio is the measured latency divided by the floor. Results are
medians, after one warm-up run.

Examples:
  npm run bench                                  everything (about a minute)
  npm run bench -- --runs 1 --log 100000         a quick look
  npm run bench -- --length 1000 --batch 1000    longer commands in shorter
                                                 batches
  npm run --silent bench -- --json > bench.json  machine-readable output`,
  options: [
    countOption('--entries <n>', 'total entries in the batched load', 50_000),
    countOption('--batch <n>', 'entries per batch', 8_000),
    countOption('--length <n>', 'command length in characters', 48, 18),
    countOption('--log <n>', 'log length for the startup measurement', 1_000_000),
    countOption('--runs <n>', 'runs per load', 5),
  ],
  // The number of steps that `measure` reports.
  steps: ({ runs }) => 9 + 5 * runs,
  async measure(options: Options, onStep: OnStep) {
    const [batchLoad, ...others] = buildLoads(options)
    const { first, verified } = await withServers(options, onStep, async (servers) => {
      const first = await servers.measure(batchLoad)
      const restarted = await servers.verify('restarting all servers')
      const rebuilt = await servers.verify('restarting with one log file deleted', 0)
      return { first, verified: { restarted, rebuilt } }
    })
    const loads = [first]
    await withServers(options, onStep, async (servers) => {
      for (const load of others) loads.push(await servers.measure(load))
    })
    const start = await measureStart(options, onStep)
    return { ...MACHINE_INFO, commandLength: options.length, loads, verified, start }
  },
  describe({ commandLength, loads, verified, start }) {
    return [
      `Part 3, three processes, ${MACHINE_SUMMARY}; commands of ${commandLength} characters`,
      '',
      formatColumns(loads, {
        '': (load) => load.name,
        'entries/s': (load) => formatInteger(load.entriesPerSecond),
        spread: (load) =>
          `${formatInteger(load.slowest)}–${formatInteger(load.fastest)}`,
        p50: (load) => formatMs(load.p50Ms),
        p99: (load) => formatMs(load.p99Ms),
        floor: (load) => formatMs(load.floor.roundMs),
        ratio: (load) => load.ratio.toFixed(1),
      }),
      '',
      'Latency floors:',
      ...loads.map(({ name, floor, floorEntriesPerSecond }) => {
        const breakdown = `2 × ${formatMs(floor.syncMs)} to sync + ${formatMs(floor.roundTripMs)} round trip`
        return `  ${name}: ${breakdown} = ${formatInteger(floorEntriesPerSecond)} entries/s`
      }),
      '',
      `After a full restart, every server has all ${formatInteger(verified.restarted)} entries.`,
      `A server whose log file was deleted recovered all ${formatInteger(verified.rebuilt)} entries.`,
      `Starting with ${formatInteger(start.entries)} entries takes ${formatMs(start.startMs)} ` +
        `(at most ${formatMs(start.slowestMs)}); ${formatMs(start.emptyStartMs)} without a log.`,
    ].join('\n')
  },
})

function buildLoads({ entries, batch }: Options): [Load, ...Load[]] {
  const batchLoad = { name: `batches of ${batch}`, entries, batch, inFlight: 1 }
  return [
    batchLoad,
    { name: 'one in flight', entries: 2_000, batch: 1, inFlight: 1 },
    { name: '64 in flight', entries: 20_000, batch: 1, inFlight: 64 },
    { ...batchLoad, name: `${batchLoad.name}, a core busy`, isBesideBusyCore: true },
  ]
}

async function withServers<T>(
  options: Options,
  onStep: OnStep,
  work: (servers: BenchCluster) => Promise<T>,
): Promise<T> {
  onStep('starting three servers')
  const gauge = await openFloorGauge()
  const cluster = await ProcessCluster.start(3, { timeoutScale: TIMEOUT_FACTOR })
  try {
    return await work(new BenchCluster(cluster, gauge, options, onStep))
  } finally {
    await cluster.remove()
    await gauge.close()
  }
}

class BenchCluster {
  private readonly cluster: ProcessCluster
  private readonly gauge: FloorGauge
  private readonly options: Options
  private readonly onStep: OnStep
  private readonly submitted: string[] = []

  constructor(
    cluster: ProcessCluster,
    gauge: FloorGauge,
    options: Options,
    onStep: OnStep,
  ) {
    this.cluster = cluster
    this.gauge = gauge
    this.options = options
    this.onStep = onStep
  }

  /** Runs once to warm up the JIT, then `runs` more times. */
  async measure(load: Load) {
    const { length, runs } = this.options
    this.onStep(`${load.name}: warming up`)
    const bytesBefore = this.bytesWritten()
    await this.run(load)
    const bytesPerEntry = (this.bytesWritten() - bytesBefore) / load.entries
    const inFlight = Math.min(load.batch * load.inFlight, load.entries)
    const size = {
      written: Math.round(bytesPerEntry * inFlight),
      sent: inFlight * (length + MESSAGE_OVERHEAD),
    }
    const floors: LatencyFloor[] = []
    const results: Awaited<ReturnType<typeof this.run>>[] = []
    const measureRuns = async () => {
      for (let run = 1; run <= runs; run += 1) {
        this.onStep(`${load.name}: run ${run} of ${runs}`)
        floors.push(await this.gauge.measure(size, FLOOR_ROUNDS))
        results.push(await this.run(load))
      }
    }
    await (load.isBesideBusyCore ? withBusyCore(measureRuns) : measureRuns())
    const rates = results.map(({ entriesPerSecond }) => entriesPerSecond)
    const medianRun = medians(results)
    const floor = medians(floors)
    return {
      ...load,
      ...medianRun,
      slowest: Math.min(...rates),
      fastest: Math.max(...rates),
      floor,
      // The best possible throughput, and batch latency as a multiple of the floor.
      floorEntriesPerSecond: (inFlight / floor.roundMs) * 1000,
      ratio: medianRun.p50Ms / floor.roundMs,
    }
  }

  /**
   * Kills and restarts all servers, optionally deleting one log file in between. The
   * leader has to restart too, or its `matchIndex` would keep it from refilling that
   * log.
   *
   * @throws BenchError if a server is missing an entry afterward.
   */
  async verify(scenario: string, wipedServer?: number): Promise<number> {
    this.onStep(scenario)
    const { ids } = this.cluster
    await Promise.all(ids.map((id) => this.cluster.kill(id)))
    if (wipedServer !== undefined) rmSync(this.cluster.file(wipedServer))
    await Promise.all(ids.map((id) => this.cluster.restart(id)))
    const appliedLogs = await this.cluster.converged()
    appliedLogs.forEach((applied, id) => {
      const mismatch = this.submitted.findIndex(
        (command, i) => applied[i]?.command !== command || applied[i]?.index !== i + 1,
      )
      if (mismatch === -1) return
      throw new BenchError(
        `after ${scenario}, entry ${mismatch + 1} on server ${id} should be ` +
          `"${this.submitted[mismatch]}" but is "${applied[mismatch]?.command}"`,
      )
    })
    return this.submitted.length
  }

  private async run({ entries, batch, inFlight }: Load) {
    const commands = generateCommands(
      this.submitted.length,
      entries,
      this.options.length,
    )
    for (const command of commands) this.submitted.push(command)
    const leader = this.cluster.server(await this.cluster.leader())
    const measured = await leader.call('measure', { commands, batch, inFlight })
    if (!measured) {
      throw new BenchError(
        'the leader was deposed during the measurement; try again on a quieter machine',
      )
    }
    const entriesPerSecond = (entries / measured.durationMs) * 1000
    return { entriesPerSecond, ...latencies(measured.latenciesMs) }
  }

  /** Takes the largest file, since some servers may lag. */
  private bytesWritten(): number {
    const { cluster } = this
    return Math.max(...cluster.ids.map((id) => statSync(cluster.file(id)).size))
  }
}

/** Times startup, from spawning the process until it is running with its log loaded. */
async function measureStart({ log, length, runs }: Options, onStep: OnStep) {
  onStep(`writing a log of ${log} entries`)
  const file = join(tmpdir(), 'long.log')
  writeLog(file, log, length)
  const fullLogMs: number[] = []
  const emptyLogMs: number[] = []
  for (let run = 1; run <= runs; run += 1) {
    onStep(`startup: run ${run} of ${runs}`)
    fullLogMs.push(await startOnce(file, log))
    emptyLogMs.push(await startOnce(join(tmpdir(), `empty-${run}.log`), 0))
  }
  return {
    entries: log,
    startMs: median(fullLogMs),
    slowestMs: Math.max(...fullLogMs),
    emptyStartMs: median(emptyLogMs),
  }
}

async function startOnce(file: string, entries: number): Promise<number> {
  const startedAt = performance.now()
  const serverConfig = { id: 0, file, address: '127.0.0.1:0', patience: TIMEOUT_FACTOR }
  const server = new ServerProcess(serverConfig)
  await server.call('start', [await server.address()])
  const durationMs = performance.now() - startedAt
  const report = await server.call('report')
  await server.kill()
  if (report?.lastLogIndex === entries) return durationMs
  throw new BenchError(`a server has ${report?.lastLogIndex} entries, not ${entries}`)
}

function writeLog(file: string, entries: number, length: number): void {
  const storage = new FileStorage(file)
  const chunkSize = 10_000
  for (let first = 0; first < entries; first += chunkSize) {
    const commands = generateCommands(
      first,
      Math.min(chunkSize, entries - first),
      length,
    )
    const logEntries = commands.map((command) => ({ command, term: 0 }))
    storage.saveEntries(first + 1, logEntries)
    storage.sync()
  }
  storage.close()
}

/** Generates distinct commands of the given length. */
function generateCommands(first: number, count: number, length: number): string[] {
  return Array.from({ length: count }, (_, i) => {
    return `set key-${String(first + i).padStart(9, '0')} `.padEnd(length, 'v')
  })
}
