import { between, type Random } from '../random.ts'

/** Picks random parameters for a fault, given some facts about the schedule. */
export class Dice {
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
  server(firstShare = 0.6): number {
    return this.random() < firstShare ? 0 : Math.floor(this.random() * this.servers)
  }

  /** Picks a server other than `id`. */
  other(id: number): number {
    return (id + 1 + Math.floor(this.random() * (this.servers - 1))) % this.servers
  }

  /** Picks a number, rounded to two decimals. */
  between(min: number, max: number): number {
    return Math.round(between(this.random, min, max) * 100) / 100
  }
}

/** Picks `count` of the values at random, preserving their order. */
export function someOf<T>(random: Random, values: readonly T[], count: number): T[] {
  const left = [...values.keys()]
  while (left.length > count) left.splice(Math.floor(random() * left.length), 1)
  return left.map((i) => values[i] as T)
}
