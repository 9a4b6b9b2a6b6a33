import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseTimestamp } from '../../../src/log-readers/line/timestamp.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'

test('every notation of an instant gives the same time', () => {
  const property = fc.property(fc.integer({ min: 1e12, max: 4e12 }), (time) => {
    const local = (hours: number) =>
      new Date(time + hours * 3.6e6).toISOString().slice(0, -1)
    const spaced = local(0).replace('T', ' ')
    for (const value of [
      `${local(0)}Z`,
      `${local(5.5)}+05:30`,
      `${local(-8)}000-0800`,
      `${spaced} +0000 UTC m=+0.5`,
      spaced.replace('.', ','),
      spaced.replaceAll('-', '/'),
      time / 1e3,
      time,
      time * 1e3,
      time * 1e6,
      `${time}`,
    ]) {
      expect(parseTimestamp(value)?.time, `${value}`).toBeCloseTo(time, 2)
    }
  })
  fc.assert(property, seeded(100))
})

test.each([
  ['1:00:02', 3_602_000, 1000],
  ['00:00:02.25', 2250, 10],
  [1_700_000_000, 1.7e12, 1000],
  [250, 250, 1],
])('%s has a time and a resolution', (value, time, timeResolutionMs) => {
  expect(parseTimestamp(value)).toEqual({ time, timeResolutionMs })
})

test.each(['', 'noon', '2024-13-01T00:00:00Z', '25:00:00', -1, Number.NaN, null, {}])(
  '%j is not a timestamp',
  (value) => expect(parseTimestamp(value)).toBeNull(),
)
