import { expect, test } from 'vitest'
import { loadPart } from '../../src/explore/load.ts'
import { runSchedule } from '../../src/explore/run.ts'
import { readShortestCases } from '../../src/explore/shortest.ts'
import { compilePart } from '../../src/parts/compile.ts'
import { compileWithBug, findGalleryBug } from '../../src/parts/gallery-bugs.ts'
import { SLOW } from './helpers.ts'

const runs = Object.entries(readShortestCases())

test('more than twenty bugs have a shortest counterexample', () => {
  expect(runs.length).toBeGreaterThan(20)
})

test.each(runs)(
  'the shortest counterexample for %s fails with the bug and passes without it',
  SLOW,
  async (name, { part, schedule, violation }) => {
    const buggy = await loadPart(await compileWithBug(findGalleryBug(name)))
    expect((await runSchedule(buggy, schedule)).violation).toEqual(violation)
    const correct = await loadPart(await compilePart(part))
    expect((await runSchedule(correct, schedule)).violation).toBeNull()
  },
)
