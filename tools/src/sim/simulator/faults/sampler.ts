import { type Random, uniform } from '../random.ts'

/** Picks random parameters for a fault, given some facts about the schedule. */
export class FaultSampler {
  readonly random: Random
  readonly servers: number
  /** The total size of the schedule's commands in bytes, or of one message if none. */
  readonly loadBytes: number

  constructor(random: Random, servers: number, loadBytes = 0) {
    this.random = random
    this.servers = servers
    this.loadBytes = loadBytes
  }

  /** Picks a server, biased toward 0, which is the leader in a leader-relative fault. */
  server(firstServerBias = 0.6): number {
    return this.random() < firstServerBias ? 0 : Math.floor(this.random() * this.servers)
  }

  /** Picks a server other than `id`. */
  other(id: number): number {
    return (id + 1 + Math.floor(this.random() * (this.servers - 1))) % this.servers
  }

  /** Picks a number, rounded to two decimals. */
  between(min: number, max: number): number {
    return Math.round(uniform(this.random, min, max) * 100) / 100
  }
}

/** Picks `count` of the values at random, preserving their order. */
export function randomSubset<T>(
  random: Random,
  values: readonly T[],
  count: number,
): T[] {
  const indexes = [...values.keys()]
  while (indexes.length > count) indexes.splice(Math.floor(random() * indexes.length), 1)
  return indexes.map((i) => values[i] as T)
}
