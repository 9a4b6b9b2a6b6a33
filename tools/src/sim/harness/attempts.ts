/**
 * Tracks Vitest's attempts at a test, of which `retry` and `repeats` make several. This
 * loads before every test file, so it must import next to nothing.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import {
  type RunnerTask,
  type RunnerTestCase,
  type RunnerTestSuite,
  TestRunner,
} from 'vitest'
import { isSafetyViolation } from '../../base/testlog/invariants.ts'

export interface Attempt {
  readonly test: RunnerTestCase
  /** How many of the test's errors are from earlier attempts. */
  readonly earlierErrors: number
  /** Ends its latest run with the error itself. Vitest's copy lacks the evidence. */
  endRun?: (error: unknown) => void
}

declare global {
  /** A global, because dotest.sh gives the tests a prebuilt copy of the harness. */
  var __raftAttempts: AttemptTracker | undefined
}

/** A retry would only make these pass by chance, or be skipped by the loop guards. */
function isFinal(error: unknown): boolean {
  // `expect(promise).resolves` wraps the error.
  const { name, cause } = Object(error)
  return isSafetyViolation(error) || isSafetyViolation(cause) || name === 'RunawayError'
}

/** Vitest reads the count before an attempt, and the condition after it. */
const NO_RETRY = { count: 0, condition: () => false }

/** Tracks the tests of one file. */
class AttemptTracker {
  /** Null until the file has loaded. */
  file: RunnerTestSuite | null = null
  /** What to do once the file's tests and hooks have run. */
  readonly cleanups: ((file: RunnerTestSuite) => Promise<void>)[] = []
  /** A store slows every promise down, so tests that run alone go without it. */
  private readonly store = new AsyncLocalStorage<Attempt>()
  private sequential: Attempt | undefined

  /** The caller's attempt, if other tests may be running too. */
  get concurrent(): Attempt | undefined {
    return this.store.getStore()
  }

  get current(): Attempt | undefined {
    return this.concurrent ?? this.sequential
  }

  async runFile(file: RunnerTestSuite, run: () => Promise<void>): Promise<void> {
    this.file = file
    await run()
    const errors: unknown[] = []
    for (const cleanup of this.cleanups)
      await cleanup(file).catch((error) => errors.push(error))
    this.store.disable()
    if (errors.length > 0) throw new AggregateError(errors)
  }

  /**
   * A stalled machine can fail correct code, but it can't make it unsafe, and a race is
   * exactly the kind of bug that fails only once. So no later attempt undoes a safety
   * violation, or a repeat that failed for good.
   */
  async runAttempt(test: RunnerTestCase, run: () => Promise<void>): Promise<void> {
    const { result, meta } = test
    if (!result) return await run()
    const { seed } = meta
    const hasFinalError = () => result.errors?.some(isFinal) === true
    const hadFailed = result.state === 'fail' || hasFinalError()
    // Vitest would start a repeat in the state that the previous one ended in.
    result.state = 'run'
    await this.track({ test, earlierErrors: result.errors?.length ?? 0 }, run)
    if (!hadFailed && !hasFinalError()) return
    test.retry = NO_RETRY
    Object.assign(result, { state: 'fail', pending: false })
    // The seed to replay is the one that failed first.
    if (hadFailed && seed !== undefined) meta.seed = seed
  }

  private async track(attempt: Attempt, run: () => Promise<void>): Promise<void> {
    if (isConcurrent(attempt.test)) return await this.store.run(attempt, run)
    this.sequential = attempt
    await run()
    this.sequential = undefined
  }
}

/** Call this from a setup file, which Vitest runs before each test file. */
export function trackAttempts(): void {
  const tracker = new AttemptTracker()
  globalThis.__raftAttempts = tracker
  // `aroundEach` and `aroundAll` would set up automatic fixtures before they call us.
  const collector = TestRunner.getCurrentSuite()
  collector.on('aroundAll', (run, file) => tracker.runFile(file, run))
  collector.on('aroundEach', (run, { task }) => tracker.runAttempt(task, run))
}

/** Whether other tests may run at the same time. */
export function isConcurrent(task: RunnerTask | undefined): boolean {
  return task !== undefined && (task.concurrent === true || isConcurrent(task.suite))
}
