/**
 * A soak test that stands in for a day of operation. Clients use half of the cluster's
 * capacity, servers take snapshots, and a rolling restart happens halfway through.
 * Measures resource growth, and latency before, during and after the restart.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { InvalidArgumentError, Option } from 'commander'
import { writeFileAtomic } from '../src/base/cli/files/atomic-write.ts'
import { findServerProgram } from '../src/live/processes/program.ts'
import { benchmark, countOption, type OnStep } from './benchmark.ts'
import { type BenchChild, startChild } from './children.ts'
import { type KvCluster, scrapeMetrics, startPart } from './clusters.ts'
import type { SoakConfig, SoakReport } from './day-load.ts'
import { type Point, renderPlot } from './day-plot.ts'
import { formatInteger, formatMs, formatTable, MACHINE_SUMMARY } from './report.ts'

interface Options {
  readonly minutes: number
  readonly share: number
  readonly plot: string
}

/** The resources that a server could leak. */
const RESOURCES = ['memory', 'heap', 'disk', 'open files'] as const
type Resource = (typeof RESOURCES)[number]

interface Sample {
  /** Since the load began. */
  readonly hours: number
  /** Since the previous sample. */
  readonly load: SoakReport
  /** One per server, or null if it is down. In bytes, except for open files. */
  readonly servers: readonly (Readonly<Record<Resource, number>> | null)[]
}

interface Phase {
  readonly name: 'before' | 'during' | 'after'
  readonly load: SoakReport
  readonly samples: readonly Sample[]
}

const CLIENT_COUNT = 64
/** How long to measure peak throughput for. */
const CALIBRATION_MS = 10_000
const SAMPLE_MS = 5_000
/** The start of each phase is ignored while the JIT warms up. */
const WARM_UP_FRACTION = 0.2

export const run = benchmark({
  help: `
Runs three servers and ${CLIENT_COUNT} clients, with half puts and half gets. After
measuring peak throughput for ${CALIBRATION_MS / 1000} s, it holds the load at a fraction of that
and does a rolling restart halfway through. Each server's resource usage is
sampled every ${SAMPLE_MS / 1000} s.

Examples:
  npm run bench -- day
  npm run bench -- day --minutes 2
  npm run bench -- day --share 0.8 --plot day.svg`,
  options: [
    countOption('--minutes <n>', 'how long to run', 30),
    new Option('--share <x>', 'load, as a fraction of the peak')
      .argParser(parseFraction)
      .default(0.5),
    new Option('--plot <file>', 'where to write the plot').default(
      'timelines/bench-day.svg',
    ),
  ],
  steps: ({ minutes }) => 60 * minutes + CALIBRATION_MS / 1000,
  async measure({ minutes, share: loadFraction, plot }: Options, onStep: OnStep) {
    const { part } = findServerProgram(undefined)
    const cluster = await startPart(part)
    try {
      const peakRate = await measurePeakThroughput(cluster, onStep)
      const rate = loadFraction * peakRate
      const loadGenerator = await startLoad(cluster, rate)
      const phases = await runPhases(cluster, loadGenerator, minutes, onStep).finally(
        loadGenerator.end,
      )
      const results = { part, full: peakRate, rate, minutes, phases }
      await writeFileAtomic(plot, [plotPhases(part, phases)])
      return results
    } finally {
      await cluster.stop()
    }
  },
  describe({ part, full, rate, minutes, phases }, { plot }) {
    // The rolling restart is too short to fit a trend to.
    const steadyPhases = phases.filter(({ name }) => name !== 'during')
    return [
      `${part}, three processes, ${minutes} min at ${formatInteger(rate)} ops/s out of a peak of ` +
        `${formatInteger(full)}; ${MACHINE_SUMMARY}`,
      '',
      formatTable([
        ['rolling restart', 'done/s', 'p50', 'p99', 'p99.9', 'max', 'not done'],
        ...phases.map(({ name, load }) => [
          name,
          formatInteger(load.perSecond),
          ...[load.p50Ms, load.p99Ms, load.p999Ms, load.longestMs].map(formatMs),
          `${load.failures}`,
        ]),
      ]),
      '',
      formatTable([
        ['growth per hour', ...steadyPhases.flatMap(({ name }) => [name, 'mean'])],
        ...RESOURCES.flatMap((resource) =>
          serverIds(phases).map((id) => [
            `${resource} of server ${id}`,
            ...steadyPhases.flatMap(({ samples }) => formatTrend(resource, id, samples)),
          ]),
        ),
      ]),
      '',
      'Growth is a least-squares fit over each phase, excluding its first 20%.',
      `Plot: ${plot}`,
    ].join('\n')
  },
})

function parseFraction(text: string): number {
  const fraction = Number(text)
  if (/^[\d.]+$/.test(text) && fraction > 0 && fraction <= 1) return fraction
  throw new InvalidArgumentError('It must be greater than 0 and at most 1.')
}

async function startLoad(cluster: KvCluster, rate: number | null): Promise<BenchChild> {
  const loadGenerator = await startChild('day-load.ts')
  const config: SoakConfig = { servers: cluster.addresses, clients: CLIENT_COUNT, rate }
  await loadGenerator.request(config)
  return loadGenerator
}

async function measurePeakThroughput(
  cluster: KvCluster,
  onStep: OnStep,
): Promise<number> {
  onStep('measuring peak throughput', CALIBRATION_MS / 1000)
  const loadGenerator = await startLoad(cluster, null)
  try {
    // Let the JIT warm up first.
    await sleep(CALIBRATION_MS / 2)
    await loadGenerator.request({})
    await sleep(CALIBRATION_MS / 2)
    return (await loadGenerator.request<SoakReport>({})).perSecond
  } finally {
    await loadGenerator.end()
  }
}

/** Samples the cluster under load, with a rolling restart halfway through. */
async function runPhases(
  cluster: KvCluster,
  loadGenerator: BenchChild,
  minutes: number,
  onStep: OnStep,
): Promise<Phase[]> {
  const startedAt = performance.now()
  const elapsedHours = () => (performance.now() - startedAt) / 3_600_000
  let samples: Sample[] = []
  const takeSample = async (label: string) => {
    const report = await loadGenerator.request<SoakReport>({})
    const usage = cluster.addresses.map((address) => resourceUsage(cluster, address))
    samples.push({
      hours: elapsedHours(),
      load: report,
      servers: await Promise.all(usage),
    })
    onStep(label, SAMPLE_MS / 1000)
  }
  const sampleUntil = async (end: number) => {
    while (60 * elapsedHours() < end) {
      await sleep(SAMPLE_MS)
      await takeSample('under load')
    }
  }
  /** One server at a time, as an operator would. */
  const rollingRestart = async () => {
    for (const [id, address] of cluster.addresses.entries()) {
      await cluster.kill(address, 'SIGTERM')
      await cluster.restart(address)
      await takeSample(`restarted server ${id}`)
    }
  }
  const runPhase = async (name: Phase['name'], work: Promise<void>): Promise<Phase> => {
    await work
    const phase = {
      name,
      load: await loadGenerator.request<SoakReport>({ endPhase: true }),
      samples,
    }
    samples = []
    return phase
  }
  return [
    await runPhase('before', sampleUntil(minutes / 2)),
    await runPhase('during', rollingRestart()),
    await runPhase('after', sampleUntil(minutes)),
  ]
}

async function resourceUsage(
  cluster: KvCluster,
  address: string,
): Promise<Sample['servers'][number]> {
  const metric = await scrapeMetrics(address).catch(() => null)
  if (!metric) return null
  return {
    memory: metric('process_resident_memory_bytes'),
    heap: metric('nodejs_heap_size_used_bytes'),
    disk: cluster.diskBytes(address),
    'open files': metric('process_open_fds'),
  }
}

function serverIds(phases: readonly Phase[]): number[] {
  return phases[0]?.samples[0]?.servers.map((_, id) => id) ?? []
}

function timeSeries(
  resource: Resource,
  id: number,
  samples: readonly Sample[],
): Point[] {
  return samples.flatMap(({ hours, servers }) => {
    const value = servers[id]?.[resource]
    return value === undefined ? [] : [[hours, value] as const]
  })
}

function formatTrend(
  resource: Resource,
  id: number,
  samples: readonly Sample[],
): string[] {
  const steadySamples = samples.slice(Math.floor(samples.length * WARM_UP_FRACTION))
  const { slope, mean } = linearFit(timeSeries(resource, id, steadySamples))
  return [
    `${slope > 0 ? '+' : ''}${formatQuantity(resource, slope)}`,
    formatQuantity(resource, mean),
  ]
}

/** A least-squares fit. */
function linearFit(points: readonly Point[]): { slope: number; mean: number } {
  const sum = (getValue: (point: Point) => number) =>
    points.reduce((total, point) => total + getValue(point), 0)
  const meanX = sum(([x]) => x) / points.length
  const mean = sum(([, y]) => y) / points.length
  const sumOfSquares = sum(([x]) => (x - meanX) ** 2)
  return { slope: sum(([x, y]) => (x - meanX) * (y - mean)) / sumOfSquares, mean }
}

function formatQuantity(resource: Resource, value: number): string {
  if (resource === 'open files') return value.toFixed(1)
  return `${(value / 2 ** 20).toFixed(1)} MiB`
}

function plotPhases(part: string, phases: readonly Phase[]): string {
  const allSamples = phases.flatMap(({ samples }) => samples)
  const restartSamples = phases.find(({ name }) => name === 'during')?.samples ?? []
  const highlight = {
    name: 'rolling restart',
    from: restartSamples[0]?.hours ?? 0,
    to: restartSamples.at(-1)?.hours ?? 0,
  }
  const title = `${part}: resource usage and latency`
  return renderPlot(title, allSamples.at(-1)?.hours ?? 1, highlight, [
    {
      title: 'tail latency',
      lines: {
        p99: allSamples.map(({ hours, load }) => [hours, load.p99Ms]),
        'p99.9': allSamples.map(({ hours, load }) => [hours, load.p999Ms]),
      },
      text: formatMs,
    },
    ...RESOURCES.map((resource) => ({
      title: resource,
      lines: Object.fromEntries(
        serverIds(phases).map((id) => [
          `server ${id}`,
          timeSeries(resource, id, allSamples),
        ]),
      ),
      text: (value: number) => formatQuantity(resource, value),
    })),
  ])
}
