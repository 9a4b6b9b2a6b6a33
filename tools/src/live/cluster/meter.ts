/** Computes throughput and latency from the servers' Prometheus metrics. */

/** One second of traffic. Latencies are in ms, or null if there were no operations. */
export interface MeterSample {
  readonly done: number
  readonly unknown: number
  readonly median: number | null
  readonly p99: number | null
}

/** One server's counters as of its last scrape. */
interface Counters {
  readonly outcomes: Readonly<Record<string, number>>
  /** Cumulative histogram counts, keyed by each bucket's upper bound in seconds. */
  readonly buckets: ReadonlyMap<number, number>
}

const OUTCOME_PATTERN = /^kv_operations_total\{[^}]*outcome="([^"]+)"[^}]*\} (\d+)$/gm
const BUCKET_PATTERN =
  /^kv_operation_duration_seconds_bucket\{[^}]*le="([^"]+)"[^}]*\} (\d+)$/gm

const MAX_SAMPLES = 60

export class Meter {
  readonly samples: MeterSample[] = []
  private readonly lastCounters = new Map<number, Counters>()

  /** @param metricsByServer each server's response to GET /metrics. */
  add(metricsByServer: ReadonlyMap<number, string>): void {
    let done = 0
    let unknown = 0
    const cumulative = new Map<number, number>()
    for (const [id, text] of metricsByServer) {
      const current = parseCounters(text)
      const before = this.lastCounters.get(id)
      this.lastCounters.set(id, current)
      // The first scrape is only a baseline.
      if (!before) continue
      done += counterIncrease(current.outcomes.done, before.outcomes.done)
      unknown += counterIncrease(current.outcomes.unknown, before.outcomes.unknown)
      for (const [upperBound, count] of current.buckets) {
        const increase = counterIncrease(count, before.buckets.get(upperBound))
        cumulative.set(upperBound, (cumulative.get(upperBound) ?? 0) + increase)
      }
    }
    this.samples.push({
      done,
      unknown,
      median: quantile(cumulative, 0.5),
      p99: quantile(cumulative, 0.99),
    })
    if (this.samples.length > MAX_SAMPLES) this.samples.shift()
  }
}

function parseCounters(text: string): Counters {
  const outcomes: Record<string, number> = {}
  for (const [, outcome = '', count] of text.matchAll(OUTCOME_PATTERN)) {
    outcomes[outcome] = (outcomes[outcome] ?? 0) + Number(count)
  }
  const cumulative = new Map<number, number>()
  for (const [, upperBound, count] of text.matchAll(BUCKET_PATTERN)) {
    const seconds = upperBound === '+Inf' ? Number.POSITIVE_INFINITY : Number(upperBound)
    cumulative.set(seconds, (cumulative.get(seconds) ?? 0) + Number(count))
  }
  return { outcomes, buckets: cumulative }
}

/** Counters reset to 0 when a server restarts. */
function counterIncrease(current = 0, before = 0): number {
  return current < before ? current : current - before
}

/** In ms, interpolating linearly within a bucket. */
function quantile(
  cumulative: ReadonlyMap<number, number>,
  fraction: number,
): number | null {
  const buckets = [...cumulative].sort(([a], [b]) => a - b)
  const total = buckets.at(-1)?.[1] ?? 0
  if (total === 0) return null
  const rank = fraction * total
  let [low, lowCount] = [0, 0]
  for (const [upperBound, count] of buckets) {
    if (count >= rank) {
      if (upperBound === Number.POSITIVE_INFINITY) return 1000 * low
      const position = (rank - lowCount) / Math.max(count - lowCount, 1)
      return 1000 * (low + position * (upperBound - low))
    }
    ;[low, lowCount] = [upperBound, count]
  }
  return null
}
