/** What the tools decide depends on fields, however a message is worded. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { defineInvariant } from '../../../src/base/testlog/invariants.ts'
import { formatTestError } from '../../../src/course/dotest/failure.ts'
import { readPlan, type Stage } from '../../../src/course/exercise/plan.ts'
import { stopFailure } from '../../../src/course/grade/failure.ts'
import { findHint } from '../../../src/course/grade/hint.ts'
import type { Runaway } from '../../../src/sim/diagnose/runaway.ts'
import { parseStubError } from '../../../src/sim/diagnose/stub.ts'
import {
  hadToBeKilled,
  TERMINATION_INVARIANT,
} from '../../../src/sim/explore/workers/explorer.ts'

const location = {
  root: ROOT,
  part: 'part1',
  exercise: 'part1',
  folder: join(ROOT, 'part1'),
}
const error = { name: 'InvariantViolation', invariant: 'Election Safety', message: 'x' }

test('a violation is defined between its message and the replay command', () => {
  expect(formatTestError(ROOT, { ...error, replayNote: '\nagain' })).toBe(
    `InvariantViolation: x\n${defineInvariant(error.invariant)}\nagain`,
  )
})

test('the invariant selects a hint, and its message does not', () => {
  const suspects = ['src/raft.ts#ConsensusModule.requestVote']
  const hintFor = (invariant: string, message: string) =>
    findHint(location, suspects, { name: 'x', error: { ...error, invariant, message } })
  expect(hintFor('Election Safety', 'x')?.description).toEqual(expect.any(String))
  expect(hintFor('Bounded Work', 'Election Safety')?.description).toBeNull()
})

test('a failure carries its suspects and its chapter', () => {
  const stage = readPlan(ROOT, 'part1').stages[0] as Stage
  const site = { method: 'spin', file: 'src/raft.ts', line: 1 }
  const runaway: Runaway = { ...site, kind: 'loop', problem: 'x', stack: [] }
  const failure = stopFailure(
    {
      kind: 'stopped',
      reason: 'x',
      test: null,
      finished: [],
      failed: [],
      runaway,
      isRepeatable: true,
    },
    { ...location, stage, outDir: '' },
  )
  expect(failure.suspects).toEqual(['spin'])
  expect(failure.reading).toMatchObject({ part: 'part1', chapter: stage.chapter })
})

test('a run that never ends had to be killed, unless a loop guard fired', () => {
  const violation = { invariant: TERMINATION_INVARIANT, message: 'x', atMs: 0 }
  expect(hadToBeKilled({ violation })).toBe(true)
  expect(hadToBeKilled({ violation, hasInfiniteLoop: true })).toBe(false)
})

test('the stubs in existing exercise folders are recognized', () => {
  expect(parseStubError('not yet: countVotes (5.2)')).toEqual({
    method: 'countVotes',
    sections: '5.2',
  })
  expect(parseStubError('the log is not yet open')).toBeNull()
})
