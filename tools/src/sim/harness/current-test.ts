/** Which test a run belongs to, and how Vitest says that it ended. */
import { type RunnerTask, type RunnerTestSuite, TestRunner } from 'vitest'
import { type Attempt, isConcurrent } from './attempts.ts'

/** Undefined in a `beforeAll` hook and outside Vitest. */
export function currentAttempt(): Attempt | undefined {
  if (globalThis.__raftAttempts) return globalThis.__raftAttempts.current
  // Without our setup file, Vitest can only tell us about one test that runs once.
  const test = TestRunner.getCurrentTest()
  if (test && (isConcurrent(test) || test.retry || test.repeats)) {
    throw new Error(
      'a harness needs its own Vitest configuration for concurrent, retry and repeats; ' +
        'in vitest.config.ts, export partConfig(import.meta.dirname) from ' +
        'tools/part-config',
    )
  }
  return test && { test, earlierErrors: 0 }
}

/** Outside a test: the innermost suite that is sure to contain the running hook. */
export function currentSuite(): RunnerTestSuite | undefined {
  const innermost = (suite: RunnerTestSuite): RunnerTestSuite => {
    const [first, second] = suite.tasks.filter(({ result }) => result?.state === 'run')
    return first?.type === 'suite' && !second ? innermost(first) : suite
  }
  const file = globalThis.__raftAttempts?.file
  return file ? innermost(file) : undefined
}

/**
 * The first error of an attempt; null if it has passed so far, or was skipped.
 *
 * @param thrown an error that Vitest has yet to see.
 */
export function failureOf(
  { test: { result, fails }, earlierErrors }: Attempt,
  thrown: unknown = null,
): unknown {
  const error = result?.errors?.[earlierErrors] ?? thrown
  if (!fails) return error
  const hasPassed = error === null && result?.state === 'pass'
  return hasPassed ? new Error('Expect test to fail') : null
}

/** The first error of a suite's tests and hooks; null if they all passed. */
export function failureIn(task: RunnerTask): unknown {
  const inner = task.type === 'suite' ? task.tasks.map(failureIn) : []
  const own = task.result?.state === 'fail' ? task.result.errors?.[0] : null
  return inner.find((error) => error !== null) ?? own ?? null
}

/** Whether this is the error with which `context.skip()` ends a test. */
export function isSkip(error: unknown): boolean {
  return Object(error).code === 'VITEST_PENDING'
}
