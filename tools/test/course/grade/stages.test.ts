// @module-tag slow
// @module-tag exhaustive
/** A mark substitutes none of our code, so a stage's tests must not need a later stage. */
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { partsWithExercise, readPlan } from '../../../src/course/exercise/plan.ts'
import { Trials } from '../../../src/course/grade/trials.ts'
import { copySolution, newFolderPath, SLOW } from '../exercise/copy.ts'

test.each(partsWithExercise(ROOT))(
  '%s: each listed test exists, and passes once its stage is finished',
  SLOW,
  async (part) => {
    const plan = readPlan(ROOT, part)
    for (const [i, { tests = [] }] of plan.stages.slice(0, -1).entries()) {
      const hasStubs = i + 2 < plan.stages.length
      const folder = hasStubs ? newFolderPath(part) : copySolution(part)
      const location = { root: ROOT, part, folder }
      if (hasStubs) makeExercise({ ...location, stage: i + 2, force: false })
      const trials = new Trials({ ...location, exercise: part, outDir: folder }, plan)
      const reply = await trials
        .send<'ran'>({ kind: 'tests', names: tests, seeds: 1, texts: new Map() })
        .finally(() => trials.close())
      const passed = reply.kind === 'ran' ? reply.passed : []
      expect(
        tests.filter((name) => !passed.includes(name)),
        `stage ${i + 1}`,
      ).toEqual([])
    }
  },
)
