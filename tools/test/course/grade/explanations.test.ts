// @module-tag slow
/**
 * How the grader explains common bugs. EXERCISE_ALL=1 tries all of them, and prints a
 * summary of each.
 */
import { afterAll, describe, expect, test } from 'vitest'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { copySolution, SLOW } from '../exercise/copy.ts'
import { COMMON_BUGS } from './common-bugs.ts'
import { gradeFolder } from './grade-folder.ts'

const RUN_ALL = Boolean(process.env.EXERCISE_ALL)
/** A single-server bug, a cluster bug, and one whose opposite fails a similar test. */
const SAMPLE_BUGS = [
  'a candidate sets no new timer',
  'figure-8',
  'a stale heartbeat resets the timer',
]
const selectedBugs = COMMON_BUGS.filter(
  ({ name }) => RUN_ALL || SAMPLE_BUGS.includes(name),
)

let explainedCount = 0
let explainedRuns = 0

describe.each(selectedBugs)('$name', ({ name, part, inject, explainedIn, hint }) => {
  test('gets an explanation and a counterexample', {
    ...SLOW,
    ...exhaustiveUnless(name === 'figure-8'),
  }, async () => {
    const folder = copySolution(part)
    inject(folder)
    const exercise = `exercises/${part}`
    const seedCounts = {
      seeds: 1_000,
      scenarioSeeds: 3,
      counterexampleSeeds: hint ? 0 : 3_000,
    }
    const { failure } = await gradeFolder(folder, { name: exercise, ...seedCounts })
    if (hint) expect(failure?.why).toMatch(hint)
    const isExplained = explainedIn.some((heading) => failure?.read.includes(heading))
    if (isExplained) explainedCount += 1
    if (failure?.run) explainedRuns += 1
    if (RUN_ALL) {
      const run = failure?.run ? `${failure.run.what}` : 'no run'
      console.log([name, failure?.why, failure?.read, run, isExplained].join('\n    '))
    } else {
      expect(failure?.read).toContain(explainedIn[0])
      if (!hint) expect(failure?.run?.story).toBeDefined()
    }
  })
})

afterAll(() => {
  if (!RUN_ALL) return
  console.log(
    `${explainedCount} of ${selectedBugs.length} explained, ${explainedRuns} shown in a run`,
  )
  expect(explainedCount).toBeGreaterThanOrEqual(30)
  expect(explainedRuns).toBeGreaterThanOrEqual(20)
})
