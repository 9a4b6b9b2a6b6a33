/**
 * A child process that runs the last part's clients with half reads and half writes.
 * Latency is measured from when an operation was due, even if every client was busy
 * then, which avoids coordinated omission.
 */
import { createHistogram } from 'node:perf_hooks'
import { KeyValueClient } from '../../part7/src/client.ts'
import { HttpTransport, realClock } from '../../server/src/http/transport.ts'

export interface SoakConfig {
  readonly servers: readonly string[]
  readonly clients: number
  /** Operations per second, or null for as many as possible. */
  readonly rate: number | null
}

/** The reply to every message. It normally covers the time since the last report. */
export interface SoakReport {
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly longestMs: number
  /** Operations whose outcome was not done or unknown. */
  readonly failures: number
}

/** Requests a report for the whole phase, and starts the next phase. */
interface EndPhase {
  readonly endPhase: true
}

const KEY_COUNT = 10_000
const VALUE = 'x'.repeat(100)
/** How often to check for operations that are due. */
const TICK_MS = 2
const TIMEOUT_MS = 10_000

/** Collects latencies and failures over one period. */
class LatencyWindow {
  private readonly histogram = createHistogram()
  private readonly startedAt = performance.now()
  private failures = 0

  /** @param ms null if the outcome is unknown or the operation failed. */
  add(ms: number | null): void {
    if (ms === null) this.failures += 1
    else this.histogram.record(Math.max(1, Math.round(1000 * ms)))
  }

  get report(): SoakReport {
    const { count, max } = this.histogram
    const quantile = (percent: number) =>
      count === 0 ? 0 : this.histogram.percentile(percent) / 1000
    return {
      perSecond: (1000 * count) / (performance.now() - this.startedAt),
      p50Ms: quantile(50),
      p99Ms: quantile(99),
      p999Ms: quantile(99.9),
      longestMs: count === 0 ? 0 : max / 1000,
      failures: this.failures,
    }
  }
}

let sampleWindow = new LatencyWindow()
let phaseWindow = new LatencyWindow()

async function runOperation(client: KeyValueClient, dueAt: number): Promise<void> {
  const key = `key-${Math.floor(Math.random() * KEY_COUNT)}`
  const ms = await (Math.random() < 0.5 ? client.get(key) : client.put(key, VALUE)).then(
    () => performance.now() - dueAt,
    () => null,
  )
  sampleWindow.add(ms)
  phaseWindow.add(ms)
}

function startLoad({ servers, clients, rate }: SoakConfig): void {
  const transport = new HttpTransport()
  const options = { servers, transport, clock: realClock, random: Math.random }
  const idleClients = Array.from(
    { length: clients },
    () => new KeyValueClient({ ...options, timeoutMs: TIMEOUT_MS }),
  )
  const startedAt = performance.now()
  let startedCount = 0
  const nextDueAt = () =>
    rate === null ? performance.now() : startedAt + (1000 * startedCount) / rate
  const startDueOperations = () => {
    while (idleClients.length > 0 && nextDueAt() <= performance.now()) {
      const client = idleClients.pop() as KeyValueClient
      const operation = runOperation(client, nextDueAt())
      startedCount += 1
      void operation.then(() => {
        idleClients.push(client)
        startDueOperations()
      })
    }
  }
  setInterval(startDueOperations, TICK_MS)
}

process.on('message', (message: SoakConfig | EndPhase | object) => {
  if ('servers' in message) startLoad(message)
  const reportWindow = 'endPhase' in message ? phaseWindow : sampleWindow
  process.send?.(reportWindow.report)
  if ('endPhase' in message) phaseWindow = new LatencyWindow()
  sampleWindow = new LatencyWindow()
})
process.on('disconnect', () => process.exit())
process.send?.('ready')
