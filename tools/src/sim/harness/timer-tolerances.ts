/** Timing checks that are exact for our code, and allow for other ways to keep time. */
import { expect } from 'vitest'
import { referenceOnly } from './reference-only.ts'

/** A server that polls its deadline notices a timeout up to this much later. */
export const POLL_MS = 60
/** A server that counts ticks, as etcd does, times out up to one tick early. */
export const TICK_MS = 25

/** Expects these timeouts to vary, and to stay within the bounds. */
export function expectSpreadBetween(timeouts: number[], min: number, max: number): void {
  const label = `timing.electionTimeout is [${min}, ${max}]`
  const [shortest, longest] = [Math.min(...timeouts), Math.max(...timeouts)]
  expect(shortest, label).toBeGreaterThanOrEqual(min - TICK_MS)
  referenceOnly(() => expect(shortest, label).toBeGreaterThanOrEqual(min))
  expect(longest, label).toBeLessThanOrEqual(max + POLL_MS)
  referenceOnly(() => expect(longest, label).toBeLessThanOrEqual(max))
  const spreadLabel = `the spread of ${timeouts.length} timeouts`
  expect(longest - shortest, spreadLabel).toBeGreaterThan(POLL_MS)
}

/** Expects a timer to have fired `expected` times, give or take a few. */
export function expectAbout(count: number, expected: number, label: string): void {
  expect(count, label).toBeGreaterThanOrEqual(expected - 2)
  expect(count, label).toBeLessThanOrEqual(expected + 3)
  referenceOnly(() => expect(count, label).toBe(expected))
}
