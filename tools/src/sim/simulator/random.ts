import { mersenne } from 'pure-rand/generator/mersenne'
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus'

/** Returns a number in [0, 1), like Math.random, but is reproducible from a seed. */
export type Random = () => number

/**
 * Derives independent random streams from one seed. Each server and the network get
 * their own, so an extra draw by one of them doesn't affect the others.
 */
export function randomStreams(seed: number): () => Random {
  const seeds = mersenne(seed)
  return () => {
    const state = [seeds.next(), seeds.next(), seeds.next(), seeds.next()]
    const generator = xoroshiro128plusFromState(state)
    return () => (generator.next() >>> 0) / 2 ** 32
  }
}

/** A uniformly distributed number between `min` and `max`. */
export function uniform(random: Random, min: number, max: number): number {
  return min + random() * (max - min)
}

export function pick<T>(random: Random, values: readonly T[]): T {
  return values[Math.floor(random() * values.length)] as T
}

/**
 * A roughly log-uniform number between `min` and `max`: each doubling is equally likely.
 * It avoids fractional powers, whose results can differ between Node versions.
 */
export function logUniform(random: Random, min: number, max: number): number {
  let doublings = 1
  while (min * 2 ** doublings < max) doublings += 1
  const low = min * 2 ** Math.floor(random() * doublings)
  return uniform(random, low, Math.min(2 * low, max))
}
