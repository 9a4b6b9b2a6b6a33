// @module-tag slow
/** The grader must accept any correct Raft, however it is written. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { copySolution, replaceInFile, SLOW } from '../exercise/copy.ts'
import { readVariation, variationNames } from '../exercise/variations.ts'
import { gradeFolder } from './grade-folder.ts'

/** EXERCISE_ALL=1 uses the seeds of `npm run grade`. */
const SEEDS = process.env.EXERCISE_ALL
  ? { seeds: 1_000, scenarioSeeds: 10 }
  : { seeds: 20, scenarioSeeds: 1 }
const SAMPLE_VARIATIONS = ['check-quorum-early', 'indexes-in-messages']

for (const name of variationNames()) {
  const options = { ...SLOW, ...exhaustiveUnless(SAMPLE_VARIATIONS.includes(name)) }
  test(`${name} gets a full score`, options, async () => {
    const { part, files } = readVariation(name)
    const folder = copySolution(part)
    for (const [path, text] of files) writeFileSync(join(folder, path), text)
    const { failure, percent, diagnoses = [] } = await gradeFolder(folder, SEEDS)
    expect(failure).toBeNull()
    expect(percent).toBe(100)
    const isExcused = diagnoses.join().includes('keeps its followers')
    expect(isExcused).toBe(name.startsWith('check-quorum') && part !== 'part7')
  })
}

for (const [setting, value, method] of [
  ['heartbeatInterval', '50', 'sendHeartbeats'],
  ['electionTimeout', '[150, 300]', 'resetElectionTimer'],
] as const)
  test(`a hard-coded ${setting} is rejected`, {
    ...SLOW,
    ...exhaustiveUnless(setting === 'electionTimeout'),
  }, async () => {
    const folder = copySolution('part1')
    replaceInFile(folder, 'src/raft.ts', `this.timing.${setting}`, value)
    const { failure, percent } = await gradeFolder(folder, SEEDS)
    expect(percent).toBeLessThan(100)
    expect(failure?.mistake).toContain(method)
  })
