/** Logs in which only some timestamps have a time zone. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { analyzeLogs } from '../saved-logs.ts'

const START = Date.UTC(2024, 8, 3, 23, 59, 40)
const HOUR_S = 3600
const ZONES = { '-08:00': -8, '+01:00': 1, '+05:45': 5.75, '+13:00': 13 }

const stamp = (seconds: number, zone = ''): string =>
  new Date(START + seconds * 1000).toISOString().replace('Z', zone)
const wins = (time: string, term: number, id = 'a1'): string =>
  `raft${time} INFO: ${id.repeat(8)} became leader at term ${term}`

async function read(...logs: string[][]): Promise<{ seconds: number[]; notes: string }> {
  const { times, notes } = await analyzeLogs(
    Object.fromEntries(logs.map((lines, i) => [`${i}.log`, lines.join('\n')])),
  )
  return { seconds: times.map((time) => (time - START) / 1000), notes }
}

test('one line in the other notation moves no election', async () => {
  const options = fc.record({
    zone: fc.constantFrom(...Object.entries(ZONES)),
    stray: fc.nat(3),
    isUtc: fc.boolean(),
    isStrayZoned: fc.boolean(),
    isNewestFirst: fc.boolean(),
  })
  const property = fc.asyncProperty(options, async (given) => {
    const [zone, hours] = given.zone
    const at = (i: number): string => {
      if ((i === given.stray) !== given.isStrayZoned) return stamp(10 * i)
      return given.isUtc ? stamp(10 * i - hours * HOUR_S, 'Z') : stamp(10 * i, zone)
    }
    const lines = [0, 1, 2, 3].map((i) => wins(at(i), i + 1))
    if (given.isNewestFirst) lines.reverse()
    const { seconds, notes } = await read(lines, [wins(at(4), 5, 'b2')])
    const start = given.isStrayZoned ? 0 : -hours * HOUR_S
    expect(seconds.map((time) => time - start)).toEqual([0, 10, 20, 30, 40])
    expect(notes).toContain('shifted to fit')
  })
  await fc.assert(property, seeded(15))
})

test.each([
  ['Z', 0],
  ['-08:00', -8],
])('a pause before a change to %s stays a pause', async (zone, hours) => {
  const times = [0, 5, 2 * HOUR_S + 9, 2 * HOUR_S + 12]
  const { seconds, notes } = await read(
    times.map((time, i) => wins(stamp(time, i < 2 ? '' : zone), i + 1)),
  )
  expect(seconds).toEqual(times)
  expect(notes).toContain(hours === 0 ? 'read as UTC' : 'line 3')
})

test('a quiet log is aligned when it is newest first', async () => {
  const lines = [4, 3, 2, 1].map((i) => wins(stamp(600 * i, i === 2 ? '-08:00' : ''), i))
  expect((await read(lines)).seconds).toEqual([600, 1200, 1800, 2400])
})
