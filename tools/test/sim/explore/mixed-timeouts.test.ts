import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { caseSchema } from '../../../src/sim/explore/case-schema.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { describeSchedule } from '../../../src/sim/explore/schedules/describe.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import {
  type Schedule,
  STABLE_SEEDS,
} from '../../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'
import { quote } from '../../support/quote.ts'
import { defaultSchedule, loadEditedPart } from './helpers.ts'

const part5 = await loadPart(await compilePart('part5'))
const seeds = Array.from({ length: 100 }, (_, i) => i + 1)

const RESTART_SCHEDULE: Schedule = {
  seed: 1,
  servers: 2,
  durationMs: 500,
  timeouts: 0,
  electionTimeouts: {
    first: [
      [100, 200],
      [300, 600],
    ],
    restarted: [[600, 900]],
  },
  faults: [{ kind: 'crash', server: 1, atMs: 100, forMs: 20 }],
  commandsAtMs: [],
  file: null,
}

test('each server gets its own election timeout, and another at a restart', async () => {
  const boots: string[] = []
  const build: Part['build'] = (dependencies) => {
    boots.push(`${dependencies.id}: ${dependencies.timing?.electionTimeout?.join('-')}`)
    return part5.build(dependencies)
  }
  expect((await runSchedule({ ...part5, build }, RESTART_SCHEDULE)).violation).toBeNull()
  expect(boots).toEqual(['0: 100-200', '1: 300-600', '1: 600-900'])
})

test('a seed without mixed timeouts has the schedule that grades and puzzles use', () => {
  const stableOptions = {
    ...generatorOptionsFor(part5, { duration: 5 }),
    ...STABLE_SEEDS,
  }
  let mixedCount = 0
  for (const seed of seeds) {
    const options = { ...stableOptions, mayMixTimeouts: true, mayFreeze: true }
    const { freezes, ...schedule } = generateSchedule(seed, options, part5)
    const stableSchedule = generateSchedule(seed, stableOptions, part5)
    expect([stableSchedule.electionTimeouts, stableSchedule.freezes]).toEqual([
      undefined,
      undefined,
    ])
    if (schedule.electionTimeouts) mixedCount += 1
    else expect(schedule).toEqual(stableSchedule)
  }
  expect(mixedCount).toBeGreaterThan(5)
  expect(seeds.some((seed) => defaultSchedule(part5, seed).freezes)).toBe(true)
})

test('a schedule with mixed timeouts can be described and saved', () => {
  expect(describeSchedule(RESTART_SCHEDULE)[0]).toContain(
    '100-200, 300-600 ms, and 600-900 ms',
  )
  const violation = { invariant: 'an invariant', message: 'it broke', atMs: 1 }
  const savedCase = {
    part: 'part5',
    foundWithSeed: 1,
    violation,
    schedule: RESTART_SCHEDULE,
  }
  expect(caseSchema.parse(savedCase)).toEqual(savedCase)
  const electionTimeouts = { first: [[300, 150]], restarted: [[150, 300]] }
  const schedule = { ...RESTART_SCHEDULE, electionTimeouts }
  expect(caseSchema.safeParse({ ...savedCase, schedule }).success).toBe(false)
})

test('the explorer finds a follower whose short timeout breaks a lease', {
  tags: 'slow',
}, async () => {
  const part = await loadEditedPart(
    'part5',
    'raft.ts',
    new RegExp(quote('part5', 'earliestMs - min')),
    '0',
  )
  for (let seed = 1; seed <= 2_000; seed += 1) {
    const schedule = defaultSchedule(part, seed, 5, true)
    if (!schedule.electionTimeouts) continue
    const { violation } = await runSchedule(part, schedule)
    if (!violation) continue
    expect(violation.invariant).toBe('Lease Safety')
    return
  }
  expect.unreachable('no seed exposed the bug')
})
