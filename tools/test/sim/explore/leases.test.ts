import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { caseSchema } from '../../../src/sim/explore/case-schema.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { describeSchedule } from '../../../src/sim/explore/schedules/describe.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import {
  assertScheduleSupported,
  generatorOptionsFor,
} from '../../../src/sim/explore/search.ts'
import { defaultSchedule } from './helpers.ts'

const part4 = await loadPart(await compilePart('part4'))
const part5 = await loadPart(await compilePart('part5'))
const seeds = Array.from({ length: 100 }, (_, i) => i + 1)

const options = generatorOptionsFor(part5, { duration: 5, lease: true })
const leaseSchedule = (seed: number) => generateSchedule(seed, options, part5)

test('with leases, clocks drift up to the tolerated limit and no further', () => {
  const rates = seeds.flatMap((seed) =>
    leaseSchedule(seed).faults.flatMap((fault) =>
      fault.kind === 'clock' ? fault.rate : [],
    ),
  )
  expect(Math.min(...rates)).toBe(0.9)
  expect(Math.max(...rates)).toBe(1.1)
  const defaultFaults = seeds.flatMap((seed) => defaultSchedule(part5, seed).faults)
  expect(defaultFaults.some((fault) => fault.kind === 'clock' && fault.rate > 1.1)).toBe(
    true,
  )
})

test('no fault or client starts after the fault phase', () => {
  for (const seed of seeds) {
    const { faults, clients = [], durationMs } = leaseSchedule(seed)
    const times = [...faults, ...clients.map((client) => ({ atMs: client.startsAtMs }))]
    expect(Math.max(...times.map(({ atMs }) => atMs), 0)).toBeLessThanOrEqual(durationMs)
  }
})

test('lease reads need fewer messages than ReadIndex reads', {
  tags: 'slow',
}, async () => {
  let [leaseEvents, quorumEvents] = [0, 0]
  for (const seed of seeds.slice(0, 8)) {
    const schedule = leaseSchedule(seed)
    leaseEvents += (await runSchedule(part5, schedule)).events
    quorumEvents += (await runSchedule(part5, { ...schedule, lease: false })).events
  }
  expect(leaseEvents).toBeLessThan(quorumEvents)
})

test('a schedule with leases can be described and saved', () => {
  const schedule = leaseSchedule(1)
  expect(describeSchedule(schedule)).toContain('reads are served under a leader lease')
  const violation = { invariant: 'an invariant', message: 'it broke', atMs: 1 }
  const savedCase = { part: 'part5', foundWithSeed: 1, violation, schedule }
  expect(caseSchema.parse(savedCase)).toEqual(savedCase)
})

test('lease options are rejected for a part without leases', () => {
  const message = 'this part has no lease reads'
  expect(() => generatorOptionsFor(part4, { duration: 5, lease: true })).toThrow(message)
  expect(() => assertScheduleSupported(part4, 'part4', leaseSchedule(1))).toThrow(
    message,
  )
})
