/** The messages between the grader and the process that runs the student's code. */

import type { Runaway } from '../../../sim/diagnose/runaway.ts'
import type { FailingCase } from '../../../sim/explore/case.ts'
import type { Violation } from '../../../sim/explore/run/run.ts'
import type { Schedule } from '../../../sim/explore/schedules/schedule.ts'
import type { TestFailure } from '../../dotest/vitest/tests.ts'
import type { SourceOverrides } from '../../exercise/solution-patcher.ts'

export type RunnerRequest =
  | { readonly kind: 'load'; readonly sources: Submission }
  | {
      readonly kind: 'tests'
      readonly names: readonly string[]
      /** Runs the tests with seeds 1 to `seeds`. */
      readonly seeds?: number
      /** Runs them once with this seed instead, and writes the test log to `log`. */
      readonly seed?: number
      readonly log?: string
      /** Gives up quickly on a slow test if an earlier one has failed. */
      readonly mayStopEarly?: boolean
      /** Exits if a test fills the memory, since the tests after it then don't run. */
      readonly mustFinish?: boolean
      readonly texts: SourceOverrides
    }
  | (ExploreOptions & {
      readonly kind: 'explore'
      readonly seeds: number
      readonly texts: SourceOverrides
    })
  | {
      readonly kind: 'replay'
      readonly failingCase: FailingCase
      readonly texts: SourceOverrides
      /** Writes a test log with this title and replay command. */
      readonly log?: {
        readonly file: string
        readonly title: string
        readonly command: string
      }
    }

export interface ExploreOptions {
  /** Shrinks a failing schedule, so that it is easy to read. */
  readonly shouldShrink?: boolean
  /** Gives up after this many simulated events. */
  readonly maxEvents?: number
  /** How many threads to use. Defaults to one per core. */
  readonly jobs?: number
}

/** Sent during a search, ahead of the response. */
export interface RunnerProgress {
  readonly kind: 'progress'
  /** The schedules tried since the last message. */
  readonly schedules: number
}

/** The student's code, and the part whose tests check it. */
export interface Submission {
  readonly part: string
  readonly folder: string
  /** The test files, relative to the part. */
  readonly files: readonly string[]
  /** Files whose tests can be run, but are left out of the loaded `names`. */
  readonly pickFrom?: readonly string[] | undefined
}

export type RunnerResponse =
  | { readonly kind: 'loaded'; readonly names: readonly string[] }
  | { readonly kind: 'unloadable'; readonly errors: TestFailure['errors'] }
  | {
      readonly kind: 'ran'
      readonly passed: readonly string[]
      /** Those of `passed` that ended early, because the code has CheckQuorum. */
      readonly excused: readonly string[]
      readonly failures: readonly TestFailure[]
    }
  | {
      readonly kind: 'explored'
      readonly seeds: number
      readonly found: FailingSeed | null
    }
  | { readonly kind: 'replayed'; readonly violation: Violation | null }

/** The first seed that violated an invariant. */
export interface FailingSeed {
  readonly seed: number
  readonly schedule: Schedule
  readonly violation: Violation
  /** Whether the run terminates, which a test log requires. */
  readonly terminates: boolean
  /** The loop that kept the run from ending, if it is known. */
  readonly runaway: Runaway | null
  /** Set if the run was ended for using no CPU time. */
  readonly wasIdle?: boolean
}

/** The process was killed, or hit a limit. */
export interface RunnerStopped {
  readonly kind: 'stopped'
  /** What happened, phrased to follow a test's name. */
  readonly reason: string
  /** The test that was running, if any. */
  readonly test: string | null
  /** The tests that ran before it, and those of them that failed. */
  readonly finished: readonly string[]
  readonly failed: readonly string[]
  /** The code that kept it from ending, if it is known. */
  readonly runaway: Runaway | null
  /** False if the machine may be at fault, because it starved or killed the process. */
  readonly isRepeatable: boolean
}

/** The runner's exit code when a test exceeds the CPU limit. */
export const EXIT_CPU_LIMIT = 3
/** The runner's exit code when a test is idle and makes no progress. */
export const EXIT_HUNG = 4
/**
 * The CPU time limit per test. The longest test takes a few seconds, and more on a slow,
 * busy machine. This is a last resort: `guard.ts` stops infinite loops much sooner.
 */
export const CPU_LIMIT_S = 30
/** Far more than any graded test needs. */
export const MEMORY_LIMIT_MB = 1_024
