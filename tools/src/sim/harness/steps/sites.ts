/**
 * What `dotest/steps` finds out about a test when it compiles it, for the recorder to use
 * when the test runs.
 */
import type { TestSource } from '../../../base/testlog/step.ts'

/**
 * When a statement gets a row in the log. Any statement gets one if it fails.
 *
 * - `action`: as it begins.
 * - `check`: as it ends, which is when its outcome is known.
 * - `value`: as it begins, if it causes events; and as it ends, if it returns plain data.
 * - `quiet`: as it begins, if it causes events.
 */
export type StepKind = 'action' | 'check' | 'value' | 'quiet'

/** A statement, as it is in the source. */
export interface StepSite {
  readonly line: number
  readonly lastLine: number
  /** Its text, on one line. */
  readonly code: string
  readonly kind: StepKind
  /** The text of each expression whose value is recorded, or null for the result. */
  readonly labels: readonly (string | null)[]
  /** The result's fields that `toMatchObject` compares, if the source lists them. */
  readonly comparedFields: readonly string[] | null
  /** The methods that it calls, such as `put` in `client.put('x', '1')`. */
  readonly methods: readonly string[]
  readonly hasAwait: boolean
  /** The line of the innermost loop around it, or else of its function. */
  readonly loopLine: number
  /** In a `finally` block, it may run while an earlier statement's error is on its way. */
  readonly isCleanup: boolean
}

/** A function that is the body of a test. */
export interface BodySite {
  /** Its offset in the file. */
  readonly id: number
  readonly source: TestSource
  /** Null if all it does is call another function, whose statements are the steps. */
  readonly steps: readonly StepSite[] | null
}
