import { expect, test } from 'vitest'
import { loadPart } from '../../src/explore/load.ts'
import { runSchedule } from '../../src/explore/run.ts'
import { readShortest } from '../../src/explore/shortest.ts'
import { compilePart } from '../../src/parts/compile.ts'
import { compileMistake, findMistake } from '../../src/parts/mistake.ts'
import { SLOW } from './hunt.ts'

const runs = Object.entries(readShortest())

test('more than twenty bugs have a shortest counterexample', () => {
  expect(runs.length).toBeGreaterThan(20)
})

test.each(runs)(
  'the shortest counterexample for %s fails with the bug and passes without it',
  SLOW,
  async (name, { part, schedule, violation }) => {
    const wrong = await loadPart(await compileMistake(findMistake(name)))
    expect((await runSchedule(wrong, schedule)).violation).toEqual(violation)
    const right = await loadPart(await compilePart(part))
    expect((await runSchedule(right, schedule)).violation).toBeNull()
  },
)
