/**
 * Reports of code that never finishes. They go through a file, because the thread that
 * runs the code may be killed or run out of memory before it can send a message.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'

/** A location in the student's code. */
export interface Site {
  readonly method: string
  /** Relative to the exercise: `src/raft.ts`. */
  readonly file: string
  readonly line: number
}

export interface Runaway extends Site {
  /** What the code does, as the rest of a sentence that starts with the method. */
  readonly problem: string
  /** The methods on the call stack, outermost first; empty if unknown. */
  readonly stack: readonly string[]
}

/** Starts the message of the error that ends a loop in the explorer. */
export const INFINITE_LOOP = 'infinite loop'

/** `SubmissionRunner` sets this variable for its child process. */
function reportFile(): string {
  return process.env.RAFT_GRADE_RUNAWAY ?? ''
}

export function writeRunaway(runaway: Runaway): void {
  writeFileSync(reportFile(), JSON.stringify(runaway))
}

export function clearRunaway(): void {
  rmSync(reportFile(), { force: true })
}

export function readRunaway(file = reportFile()): Runaway | null {
  try {
    return JSON.parse(readFileSync(file, 'utf8'))
  } catch {
    return null // Nothing was reported.
  }
}
