import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { withDivergence } from '../../../src/sim/explore/schedules/divergence.ts'
import {
  FAULT_KINDS,
  type Schedule,
} from '../../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import { takeCoverage } from '../../../src/sim/simulator/coverage.ts'
import { quote } from '../../support/quote.ts'
import { defaultSchedule, loadEditedPart } from './helpers.ts'

const part7 = await loadPart(await compilePart('part7'))

test('a removed server causes no Bounded Work violation', async () => {
  const schedule = defaultSchedule(part7, 548)
  expect(schedule.forgets).toBe(true)
  expect((await runSchedule(part7, schedule)).violation).toBeNull()
})

test('a leader that floods a follower is caught after a removal', async () => {
  const schedule: Schedule = {
    seed: 1,
    servers: 4,
    durationMs: 1_000,
    timeouts: 0,
    faults: [{ kind: 'remove-server', atMs: 500, server: 0 }],
    commandsAtMs: [],
    file: null,
    forgets: true,
  }
  const check = new RegExp(quote('part7', 'args.prevLogIndex > matchIndex'))
  const floodingPart = await loadEditedPart('part7', 'raft.ts', check, 'true')
  const { violation } = await runSchedule(floodingPart, schedule)
  expect(violation?.message).toMatch(/^Bounded Work: server [1-3] has lost/)
  expect((await runSchedule(part7, schedule)).violation).toBeNull()
})

test('at least 1 seed in 200 overwrites entries from several terms', {
  tags: 'slow',
}, async () => {
  const seeds = 1_000
  let overwrites = 0
  for (let seed = 1; seed <= seeds; seed += 1) {
    const schedule = defaultSchedule(part7, seed)
    // A lower bound is enough, so only the likely schedules run.
    const [first, second] = schedule.faults
    if (first?.kind !== 'transfer' || second?.kind !== 'partition') continue
    takeCoverage(part7)
    expect((await runSchedule(part7, schedule)).violation).toBeNull()
    const visits = takeCoverage(part7)
    if (visits['entries of several terms give way to a leader’s']) overwrites += 1
  }
  expect(overwrites).toBeGreaterThanOrEqual(seeds / 200)
})

test.each(['transfer', 'partition', 'crash'])(
  'a search without %s faults gets no divergence scenario',
  (excluded) => {
    const faults = FAULT_KINDS.filter((kind) => kind !== excluded)
    const options = generatorOptionsFor(part7, { duration: 5, faults })
    const schedule = defaultSchedule(part7, 548)
    expect(withDivergence(schedule, () => 0, options)).toBe(schedule)
  },
)
