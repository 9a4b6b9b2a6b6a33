// @module-tag slow
// @module-tag real-time
/** The grader must accept any correct Raft, however it is written. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { type Grade, grade } from '../../src/grade/grade.ts'
import { copySolution, replaceInFile, SLOW } from './copy.ts'
import { readVariation, variationNames } from './variations.ts'

/** EXERCISE_ALL=1 grades every variation, with the seeds of `npm run grade`. */
const RUN_ALL = Boolean(process.env.EXERCISE_ALL)
const SEEDS = RUN_ALL
  ? { seeds: 1_000, scenarioSeeds: 10 }
  : { seeds: 20, scenarioSeeds: 1 }
const SAMPLE_VARIATIONS = [
  'timer-reset-twice',
  'retry-immediately',
  'timeout-from-maximum',
]

function gradeCopy(part: string, folder: string): Promise<Grade> {
  const outDir = join(folder, 'out')
  return grade({ root: ROOT, name: `exercises/${part}`, folder, outDir, ...SEEDS })
}

test.each(RUN_ALL ? variationNames() : SAMPLE_VARIATIONS)(
  '%s gets a full score',
  SLOW,
  async (name) => {
    const { part, files } = readVariation(name)
    const folder = copySolution(part)
    for (const [path, text] of files) writeFileSync(join(folder, path), text)
    const { failure, percent } = await gradeCopy(part, folder)
    expect(failure).toBeNull()
    expect(percent).toBe(100)
  },
)

test.each([
  ['heartbeatInterval', '50', 'sendHeartbeats'],
  ['electionTimeout', '[150, 300]', 'resetElectionTimer'],
])('a hard-coded %s is rejected', SLOW, async (setting, value, method) => {
  const folder = copySolution('part1')
  replaceInFile(folder, 'src/raft.ts', `this.timing.${setting}`, value)
  const { failure, percent } = await gradeCopy('part1', folder)
  expect(percent).toBeLessThan(100)
  expect(failure?.mistake).toContain(method)
})
