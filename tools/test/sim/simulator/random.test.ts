import { expect, test } from 'vitest'
import {
  type Random,
  randomStreams,
  uniform,
} from '../../../src/sim/simulator/random.ts'

const sample = (random: Random, count: number) => Array.from({ length: count }, random)

test('the seed determines the streams', () => {
  const streams = (seed: number) => {
    const nextStream = randomStreams(seed)
    return [sample(nextStream(), 50), sample(nextStream(), 50)]
  }
  expect(streams(7)).toEqual(streams(7))
  expect(streams(7)).not.toEqual(streams(8))
  expect(streams(0)).not.toEqual(streams(2 ** 32 - 1))
})

test('drawing from one stream does not affect the others', () => {
  const nextStream = randomStreams(1)
  const [first, second] = [nextStream(), nextStream()]
  sample(first, 1_000)

  const other = randomStreams(1)
  other()
  expect(sample(second, 50)).toEqual(sample(other(), 50))
})

test('first draws differ across streams and across seeds', () => {
  const nextStream = randomStreams(1)
  const samples = Array.from({ length: 100 }, () => nextStream()())
  expect(new Set(samples).size).toBe(100)
  const samplesBySeed = Array.from({ length: 100 }, (_, seed) => randomStreams(seed)()())
  expect(new Set(samplesBySeed).size).toBe(100)
})

test('draws are uniformly distributed in [0, 1)', () => {
  const samples = sample(randomStreams(5)(), 10_000)
  expect(Math.min(...samples)).toBeGreaterThanOrEqual(0)
  expect(Math.max(...samples)).toBeLessThan(1)
  const buckets = new Array(10).fill(0)
  for (const value of samples) buckets[Math.floor(value * 10)] += 1
  for (const count of buckets) expect(Math.abs(count - 1_000)).toBeLessThan(150)
})

test('a uniform draw stays within its range', () => {
  expect(uniform(() => 0, 10, 20)).toBe(10)
  expect(uniform(() => 0.5, 10, 20)).toBe(15)
  const random = randomStreams(1)()
  const values = sample(() => uniform(random, 10, 20), 1_000)
  expect(values.every((value) => value >= 10 && value < 20)).toBe(true)
})
