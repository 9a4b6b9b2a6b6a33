// @module-tag slow
import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { compileWithBug, findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import { STABLE_SEEDS } from '../../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'

test('a held request exposes a leader that trusts a reply’s term, in seeds that no grade uses', async () => {
  const correct = await loadPart(await compilePart('part5'))
  const buggy = await loadPart(
    await compileWithBug(findGalleryBug('reply-term-checked')),
  )
  const options = generatorOptionsFor(correct, { duration: 5 })
  const outcomes = []
  for (let seed = 1; seed <= 200; seed += 1) {
    const schedule = generateSchedule(seed, options, correct)
    const without = generateSchedule(
      seed,
      { ...options, mayHoldRequests: false },
      correct,
    )
    if (JSON.stringify(schedule) === JSON.stringify(without)) continue
    const stable = generateSchedule(seed, { ...options, ...STABLE_SEEDS }, correct)
    expect(stable.faults).not.toEqual(schedule.faults)
    expect((await runSchedule(correct, schedule)).violation).toBeNull()
    outcomes.push((await runSchedule(buggy, schedule)).violation?.invariant)
  }
  expect(outcomes).toContain('Linearizability')
  expect(outcomes.length).toBeLessThan(20)
})
