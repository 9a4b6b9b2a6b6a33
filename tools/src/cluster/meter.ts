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

const OUTCOMES = /^kv_operations_total\{[^}]*outcome="([^"]+)"[^}]*\} (\d+)$/gm
const BUCKETS =
  /^kv_operation_duration_seconds_bucket\{[^}]*le="([^"]+)"[^}]*\} (\d+)$/gm

const MAX_SAMPLES = 60

export class Meter {
  readonly samples: MeterSample[] = []
  private readonly last = new Map<number, Counters>()

  /** @param texts each server's response to GET /metrics. */
  add(texts: ReadonlyMap<number, string>): void {
    let done = 0
    let unknown = 0
    const cumulative = new Map<number, number>()
    for (const [id, text] of texts) {
      const now = parseCounters(text)
      const before = this.last.get(id)
      this.last.set(id, now)
      // The first scrape is only a baseline.
      if (!before) continue
      done += counterIncrease(now.outcomes.done, before.outcomes.done)
      unknown += counterIncrease(now.outcomes.unknown, before.outcomes.unknown)
      for (const [limit, count] of now.buckets) {
        const added = counterIncrease(count, before.buckets.get(limit))
        cumulative.set(limit, (cumulative.get(limit) ?? 0) + added)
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
  for (const [, outcome = '', count] of text.matchAll(OUTCOMES)) {
    outcomes[outcome] = (outcomes[outcome] ?? 0) + Number(count)
  }
  const cumulative = new Map<number, number>()
  for (const [, limit, count] of text.matchAll(BUCKETS)) {
    const seconds = limit === '+Inf' ? Number.POSITIVE_INFINITY : Number(limit)
    cumulative.set(seconds, (cumulative.get(seconds) ?? 0) + Number(count))
  }
  return { outcomes, buckets: cumulative }
}

/** Counters reset to 0 when a server restarts. */
function counterIncrease(now = 0, before = 0): number {
  return now < before ? now : now - before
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
  for (const [limit, count] of buckets) {
    if (count >= rank) {
      if (limit === Number.POSITIVE_INFINITY) return 1000 * low
      const position = (rank - lowCount) / Math.max(count - lowCount, 1)
      return 1000 * (low + position * (limit - low))
    }
    ;[low, lowCount] = [limit, count]
  }
  return null
}
