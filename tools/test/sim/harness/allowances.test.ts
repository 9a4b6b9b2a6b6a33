// @module-tag slow
/** What the grader must not excuse. The variations and the releases show what it must. */
import { join } from 'node:path'
import { chai, expect, onTestFinished, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { isDueToCheckQuorum } from '../../../src/sim/harness/check-quorum.ts'

test('only a failed check of an exercise with CheckQuorum is excused', async () => {
  const { part: withoutCheckQuorum } = await import(join(ROOT, 'part1/test/lab.ts'))
  const { part: withCheckQuorum } = await import(join(ROOT, 'part7/test/lab.ts'))
  const name = 'a partitioned leader steps down when the network heals'
  const failed = new chai.AssertionError('')
  expect(isDueToCheckQuorum(withCheckQuorum, name, failed)).toBe(false)
  vi.stubEnv('RAFT_WORDING', 'any')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(isDueToCheckQuorum(withCheckQuorum, name, failed)).toBe(true)
  expect(isDueToCheckQuorum(withCheckQuorum, name, new TypeError())).toBe(false)
  expect(isDueToCheckQuorum(withCheckQuorum, 'another test', failed)).toBe(false)
  expect(isDueToCheckQuorum(withoutCheckQuorum, name, failed)).toBe(false)
})
