import { readLastRun, saveLastRun } from '../dotest/editor/last-run.ts'
import { OUTSIDE_TESTS } from '../dotest/failure.ts'
import type { TracedFailure } from './failure.ts'

/** Makes a grade's failure what `dotest FILE:LINE` repeats from a source file. */
export async function rememberFailure(
  exercise: string,
  failure: Pick<TracedFailure, 'test' | 'seed' | 'command' | 'copy'> | null,
): Promise<void> {
  const { test, seed, command, copy } = failure ?? {}
  if (test && test !== OUTSIDE_TESTS) {
    const run = { test, seed: seed ?? 1, variables: [], hasFailed: true }
    await saveLastRun(copy ?? exercise, run)
    if (copy && command) await saveLastRun(exercise, { command, copy })
  } else if (command) await saveLastRun(exercise, { command })
  // An earlier report's command is out of date, but a test can still be repeated.
  else if ('command' in (readLastRun(exercise) ?? {})) await saveLastRun(exercise, null)
}
