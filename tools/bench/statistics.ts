/** The value that `fraction` of the values lie below. For 0, the minimum. */
export function quantile(values: readonly number[], fraction: number): number {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * fraction))] ?? 0
}

export function median(values: readonly number[]): number {
  return quantile(values, 0.5)
}

/** The median of each field over several runs. */
export function medians<Run extends Readonly<Record<keyof Run, number>>>(
  runs: readonly Run[],
): Run {
  const names = Object.keys(runs[0] ?? {}) as (keyof Run)[]
  const pairs = names.map((name) => [name, median(runs.map((run) => run[name]))])
  return Object.fromEntries(pairs) as Run
}

export interface Latencies {
  readonly p50Ms: number
  readonly p99Ms: number
}

export function latencies(timesMs: readonly number[]): Latencies {
  return { p50Ms: median(timesMs), p99Ms: quantile(timesMs, 0.99) }
}

export async function repeat<T>(times: number, measure: () => Promise<T>): Promise<T[]> {
  const results: T[] = []
  while (results.length < times) results.push(await measure())
  return results
}

/**
 * Measures the subjects in alternation, reversing the order every other round. Noise on
 * the machine then affects them equally, and none is always last.
 *
 * @returns the results for each subject.
 */
export async function measureInterleaved<Subject, Result>(
  subjects: readonly Subject[],
  rounds: number,
  measure: (subject: Subject, round: number) => Promise<Result>,
): Promise<Result[][]> {
  const results = subjects.map((): Result[] => [])
  for (let round = 0; round < rounds; round += 1) {
    const entries = [...subjects.entries()]
    for (const [i, subject] of round % 2 === 0 ? entries : entries.reverse()) {
      results[i]?.push(await measure(subject, round))
    }
  }
  return results
}
