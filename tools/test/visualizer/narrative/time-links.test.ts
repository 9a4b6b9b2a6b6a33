import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { rowAtTime } from '../../../src/visualizer/narrative/key-moments.ts'
import { timelineOf } from '../logs.ts'

const BEFORE_MIDNIGHT = Date.UTC(2025, 0, 1, 23, 59, 58)

test.each([0, BEFORE_MIDNIGHT, BEFORE_MIDNIGHT + 0.001, BEFORE_MIDNIGHT + 0.999])(
  'a displayed time links to a row that shows it (from %d)',
  async (start) => {
    const micros = fc.sample(fc.nat(4_000_000), { ...seeded(200), numRuns: 200 })
    const lines = [0, 1, 50, 150, 999, ...micros]
      .sort((a, b) => a - b)
      .map((each) => ({ time: start + each / 1000 }))
    const timeline = await timelineOf({ time: start, event: 'test-start' }, ...lines)
    const { clock } = timeline
    expect(clock.isWallClock).toBe(start > 0)
    for (let row = 0; row < timeline.rows; row += 1) {
      const [ms = -1, tolerance] = clock.parse(clock.time(row)) ?? []
      expect(clock.time(rowAtTime(timeline, ms, tolerance))).toBe(clock.time(row))
    }
    for (const text of ['', 'soon', '-1', '1,5']) expect(clock.parse(text)).toBeNull()
  },
)

test('a time links to its row even if a server’s lines arrived late', async () => {
  const times = [0, 10, 11, 12, 13, 3, 4, 14]
  const timeline = await timelineOf(...times.map((time) => ({ time })))
  expect(times.map((ms) => timeline.times[rowAtTime(timeline, ms)])).toEqual(times)
})
