/**
 * A soak test that stands in for a day of operation. Clients use half of the cluster's
 * capacity, servers take snapshots, and a rolling restart happens halfway through.
 * Measures resource growth, and latency before, during and after the restart.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { InvalidArgumentError } from 'commander'
import { writeWhole } from '../src/cli/whole.ts'
import { programOf } from '../src/processes/program.ts'
import { atLeastOne, benchmark, type OnStep } from './benchmark.ts'
import { type Child, startChild } from './children.ts'
import { type KvCluster, metricsOf, startPart } from './clusters.ts'
import type { DayOrder, DayReport } from './day-load.ts'
import { type Point, picture } from './day-picture.ts'
import { MACHINE, ms, table, whole } from './report.ts'

interface Options {
  readonly minutes: number
  readonly share: number
  readonly plot: string
}

/** The resources that a server could leak. */
const QUANTITIES = ['memory', 'heap', 'disk', 'open files'] as const
type Quantity = (typeof QUANTITIES)[number]

interface Sample {
  /** Since the load began. */
  readonly hours: number
  /** Since the previous sample. */
  readonly load: DayReport
  /** One per server, or null if it is down. In bytes, except for open files. */
  readonly servers: readonly (Readonly<Record<Quantity, number>> | null)[]
}

interface Phase {
  readonly name: 'before' | 'during' | 'after'
  readonly load: DayReport
  readonly samples: readonly Sample[]
}

const CLIENTS = 64
/** How long to measure peak throughput for. */
const FULL_MS = 10_000
const LOOK_MS = 5_000
/** The start of each phase is ignored while the JIT warms up. */
const WARM_UP_SHARE = 0.2

export const run = benchmark({
  help: `
Runs three servers and ${CLIENTS} clients, with half puts and half gets. After measuring peak
throughput for ${FULL_MS / 1000} s, it holds the load at a fraction of that and does a rolling restart
halfway through. Each server's resource usage is sampled every ${LOOK_MS / 1000} s.

Examples:
  npm run bench -- day
  npm run bench -- day --minutes 2
  npm run bench -- day --share 0.8 --plot day.svg`,
  options: (command) =>
    command
      .option('--minutes <n>', 'how long to run', atLeastOne, 30)
      .option('--share <x>', 'load, as a fraction of the peak', shareIn, 0.5)
      .option('--plot <file>', 'where to write the plot', 'timelines/bench-day.svg'),
  steps: ({ minutes }) => 60 * minutes + FULL_MS / 1000,
  async measure({ minutes, share, plot }: Options, onStep: OnStep) {
    const { part } = programOf(undefined)
    const cluster = await startPart(part)
    try {
      const full = await findFull(cluster, onStep)
      const rate = share * full
      const load = await startLoad(cluster, rate)
      const phases = await watch(cluster, load, minutes, onStep).finally(load.end)
      const day = { part, full, rate, minutes, phases }
      await writeWhole(plot, [draw(part, phases)])
      return day
    } finally {
      await cluster.stop()
    }
  },
  describe({ part, full, rate, minutes, phases }, { plot }) {
    // The rolling restart is too short to fit a trend to.
    const long = phases.filter(({ name }) => name !== 'during')
    return [
      `${part}, three processes, ${minutes} min at ${whole(rate)} ops/s out of a peak of ` +
        `${whole(full)}; ${MACHINE}`,
      '',
      table([
        ['rolling restart', 'done/s', 'p50', 'p99', 'p99.9', 'max', 'not done'],
        ...phases.map(({ name, load }) => [
          name,
          whole(load.perSecond),
          ...[load.p50Ms, load.p99Ms, load.p999Ms, load.longestMs].map(ms),
          `${load.failures}`,
        ]),
      ]),
      '',
      table([
        ['growth per hour', ...long.flatMap(({ name }) => [name, 'mean'])],
        ...QUANTITIES.flatMap((quantity) =>
          idsOf(phases).map((id) => [
            `${quantity} of server ${id}`,
            ...long.flatMap(({ samples }) => slopeOf(quantity, id, samples)),
          ]),
        ),
      ]),
      '',
      'Growth is a least-squares fit over each phase, excluding its first 20%.',
      `Plot: ${plot}`,
    ].join('\n')
  },
})

function shareIn(text: string): number {
  const share = Number(text)
  if (/^[\d.]+$/.test(text) && share > 0 && share <= 1) return share
  throw new InvalidArgumentError('It must be greater than 0 and at most 1.')
}

async function startLoad(cluster: KvCluster, rate: number | null): Promise<Child> {
  const load = await startChild('day-load.ts')
  const order: DayOrder = { servers: cluster.addresses, clients: CLIENTS, rate }
  await load.ask(order)
  return load
}

async function findFull(cluster: KvCluster, onStep: OnStep): Promise<number> {
  onStep('measuring peak throughput', FULL_MS / 1000)
  const load = await startLoad(cluster, null)
  try {
    // Let the JIT warm up first.
    await sleep(FULL_MS / 2)
    await load.ask({})
    await sleep(FULL_MS / 2)
    return (await load.ask<DayReport>({})).perSecond
  } finally {
    await load.end()
  }
}

/** Samples the cluster under load, with a rolling restart halfway through. */
async function watch(
  cluster: KvCluster,
  load: Child,
  minutes: number,
  onStep: OnStep,
): Promise<Phase[]> {
  const startedAt = performance.now()
  const hours = () => (performance.now() - startedAt) / 3_600_000
  let samples: Sample[] = []
  const look = async (what: string) => {
    const done = await load.ask<DayReport>({})
    const held = cluster.addresses.map((address) => heldBy(cluster, address))
    samples.push({ hours: hours(), load: done, servers: await Promise.all(held) })
    onStep(what, LOOK_MS / 1000)
  }
  const workUntil = async (end: number) => {
    while (60 * hours() < end) {
      await sleep(LOOK_MS)
      await look('under load')
    }
  }
  /** One server at a time, as an operator would. */
  const renewAll = async () => {
    for (const [id, address] of cluster.addresses.entries()) {
      await cluster.kill(address, 'SIGTERM')
      await cluster.restart(address)
      await look(`restarted server ${id}`)
    }
  }
  const phase = async (name: Phase['name'], work: Promise<void>): Promise<Phase> => {
    await work
    const phase = { name, load: await load.ask<DayReport>({ endPhase: true }), samples }
    samples = []
    return phase
  }
  return [
    await phase('before', workUntil(minutes / 2)),
    await phase('during', renewAll()),
    await phase('after', workUntil(minutes)),
  ]
}

async function heldBy(
  cluster: KvCluster,
  address: string,
): Promise<Sample['servers'][number]> {
  const figure = await metricsOf(address).catch(() => null)
  if (!figure) return null
  return {
    memory: figure('process_resident_memory_bytes'),
    heap: figure('nodejs_heap_size_used_bytes'),
    disk: cluster.diskBytes(address),
    'open files': figure('process_open_fds'),
  }
}

function idsOf(phases: readonly Phase[]): number[] {
  return phases[0]?.samples[0]?.servers.map((_, id) => id) ?? []
}

function pointsOf(quantity: Quantity, id: number, samples: readonly Sample[]): Point[] {
  return samples.flatMap(({ hours, servers }) => {
    const value = servers[id]?.[quantity]
    return value === undefined ? [] : [[hours, value] as const]
  })
}

function slopeOf(quantity: Quantity, id: number, samples: readonly Sample[]): string[] {
  const warm = samples.slice(Math.floor(samples.length * WARM_UP_SHARE))
  const { slope, mean } = lineThrough(pointsOf(quantity, id, warm))
  return [`${slope > 0 ? '+' : ''}${amount(quantity, slope)}`, amount(quantity, mean)]
}

/** A least-squares fit. */
function lineThrough(points: readonly Point[]): { slope: number; mean: number } {
  const sum = (of: (point: Point) => number) =>
    points.reduce((before, point) => before + of(point), 0)
  const middle = sum(([x]) => x) / points.length
  const mean = sum(([, y]) => y) / points.length
  const spread = sum(([x]) => (x - middle) ** 2)
  return { slope: sum(([x, y]) => (x - middle) * (y - mean)) / spread, mean }
}

function amount(quantity: Quantity, value: number): string {
  if (quantity === 'open files') return value.toFixed(1)
  return `${(value / 2 ** 20).toFixed(1)} MiB`
}

function draw(part: string, phases: readonly Phase[]): string {
  const all = phases.flatMap(({ samples }) => samples)
  const renewed = phases.find(({ name }) => name === 'during')?.samples ?? []
  const span = {
    name: 'rolling restart',
    from: renewed[0]?.hours ?? 0,
    to: renewed.at(-1)?.hours ?? 0,
  }
  const title = `${part}: resource usage and latency`
  return picture(title, all.at(-1)?.hours ?? 1, span, [
    {
      title: 'tail latency',
      lines: {
        p99: all.map(({ hours, load }) => [hours, load.p99Ms]),
        'p99.9': all.map(({ hours, load }) => [hours, load.p999Ms]),
      },
      text: ms,
    },
    ...QUANTITIES.map((quantity) => ({
      title: quantity,
      lines: Object.fromEntries(
        idsOf(phases).map((id) => [`server ${id}`, pointsOf(quantity, id, all)]),
      ),
      text: (value: number) => amount(quantity, value),
    })),
  ])
}
