/** Reports of code that never finishes. */

import { rmSync, writeFileSync } from 'node:fs'
import { readOptionalJson } from '../../base/cli/files/optional-file.ts'
import type { Site } from '../../base/source/syntax-tree.ts'
import { TERMINATION_INVARIANT } from '../../base/testlog/invariants.ts'

export interface Runaway extends Site {
  /** A loop, or an endless chain of timers or RPCs. */
  readonly kind: 'loop' | 'timers' | 'RPCs'
  /** What the code does, as the rest of a sentence that starts with the method. */
  readonly problem: string
  /** The methods on the call stack, outermost first; empty if unknown. */
  readonly stack: readonly string[]
}

/** Thrown from inside the code that would never finish. */
export class RunawayError extends Error {
  override readonly name = 'RunawayError'
  readonly invariant = TERMINATION_INVARIANT

  constructor({ method, problem, file, line }: Runaway) {
    super(`${method} ${problem}, at ${file}:${line}`)
  }
}

/**
 * The grader's reports go through a file, because the thread that runs the code may be
 * killed or run out of memory before it can send a message. `SubmissionRunner` sets this
 * variable for its child process.
 */
function reportFile(): string {
  return process.env.RAFT_GRADE_RUNAWAY ?? ''
}

/** @returns false outside the grader, where it does nothing. */
export function writeRunaway(runaway: Runaway): boolean {
  if (reportFile() === '') return false
  writeFileSync(reportFile(), JSON.stringify(runaway))
  return true
}

export function clearRunaway(): void {
  rmSync(reportFile(), { force: true })
}

export function readRunaway(file = reportFile()): Runaway | null {
  return readOptionalJson(file)
}
