/**
 * A setup file for runs that retry tests. A stalled machine can fail correct code, but it
 * can't make it unsafe, and a race is exactly the kind of bug that fails only once.
 */
import { beforeEach } from 'vitest'
import { isSafetyViolation } from '../../tools/src/testlog/invariants.ts'

beforeEach(({ task }) => {
  // The errors of all earlier attempts are still here.
  const violation =
    task.result?.errors?.find(isSafetyViolation)?.message ?? task.meta.safetyViolation
  if (violation) throw new Error(`a safety violation is not retried: ${violation}`)
})
