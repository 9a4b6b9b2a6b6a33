/** An embedded counter on three processes, with its callers in the leader's. */
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../src/live/processes/ports.ts'
import { benchmark, countOption, eventually, type OnStep } from './benchmark.ts'
import { type BenchChild, startChild } from './children.ts'
import { openFloorGauge } from './latency-floor.ts'
import type { Load } from './replica-server.ts'
import { formatInteger, formatMiB, formatTable, MACHINE_SUMMARY } from './report.ts'

const IDS = [0, 1, 2]
const LOAD_MS = 3_000
/** For each load. A lone caller takes this long to warm up the JIT compiler. */
const WARM_UP_MS = 8_000
const HEAP_SAMPLES = 10
/** About one entry, in bytes. */
const ROUND_SIZE = { written: 150, sent: 150 }

interface Options {
  readonly commands: number
}

interface Results {
  readonly perSecond: {
    readonly baseline: number
    readonly one: number
    readonly many: number
  }
  readonly heapBytes: readonly number[]
}

export const run = benchmark<Options, Results>({
  help: `
After a warm-up, each load runs for ${LOAD_MS / 1000} s. The baseline is a bare round of two
fsyncs and a round trip. The leader's heap is measured after garbage collection.`,
  options: [countOption('--commands <n>', 'how many to watch the heap for', 500_000)],
  steps: () => 4 + HEAP_SAMPLES,
  async measure(options, onStep) {
    const children = await Promise.all(IDS.map(() => startChild('replica-server.ts')))
    try {
      return await measure(await startCluster(children), options, onStep)
    } finally {
      await Promise.all(children.map((child) => child.end()))
    }
  },
  describe: ({ perSecond, heapBytes }, { commands }) =>
    `${formatTable([
      [MACHINE_SUMMARY, 'per second'],
      ['two fsyncs and a round trip', formatInteger(perSecond.baseline)],
      ['commands, 1 caller', formatInteger(perSecond.one)],
      ['commands, 64 callers', formatInteger(perSecond.many)],
    ])}\n\nHeap over ${formatInteger(commands)} commands: ${heapBytes.map(formatMiB).join(', ')}`,
})

/** @returns a function that finds the leader. */
async function startCluster(
  children: readonly BenchChild[],
): Promise<() => Promise<BenchChild>> {
  const ports = await freePorts(2 * IDS.length)
  const cluster = IDS.map(
    (id) => `${id}=127.0.0.1:${ports[2 * id]}/${ports[2 * id + 1]}`,
  ).join()
  for (const [id, child] of children.entries())
    await child.request({ start: { id, cluster, data: join(tmpdir(), `${id}`) } })
  return () =>
    eventually('no leader was elected', { everyMs: 50, forMs: 20_000 }, async () => {
      const response = await fetch(`http://127.0.0.1:${ports[1]}/status`)
      return children[((await response.json()) as { leader: number }).leader] ?? null
    })
}

async function measure(
  leader: () => Promise<BenchChild>,
  { commands }: Options,
  onStep: OnStep,
): Promise<Results> {
  const runLoad = async (label: string, load: Load) => {
    onStep(label)
    return (await leader()).request<number>({ load })
  }
  const gauge = await openFloorGauge()
  const { roundMs } = await gauge.measure(ROUND_SIZE, 500).finally(gauge.close)
  for (const callers of [64, 1]) await runLoad('warming up', { callers, ms: WARM_UP_MS })
  const one = await runLoad('1 caller', { callers: 1, ms: LOAD_MS })
  const many = await runLoad('64 callers', { callers: 64, ms: LOAD_MS })
  const heapBytes: number[] = []
  while (heapBytes.length < HEAP_SAMPLES) {
    await runLoad('heap', { callers: 64, commands: commands / HEAP_SAMPLES })
    heapBytes.push(await (await leader()).request({}))
  }
  return { perSecond: { baseline: 1000 / roundMs, one, many }, heapBytes }
}
