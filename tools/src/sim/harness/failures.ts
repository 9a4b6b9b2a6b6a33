/** What the test log says about a test's errors. With `expect.soft`, there may be several. */

import type { LoggedError } from '../../base/testlog/evidence.ts'
import { violatedInvariant } from '../../base/testlog/invariants.ts'
import { toErrorFields } from '../../base/testlog/test-markers.ts'
import { describeDifference } from '../diagnose/difference.ts'
import type { Attempt } from './attempts.ts'
import { withoutReplayNotes } from './replay-notes.ts'

export interface Failure {
  readonly error: unknown
  readonly fields: LoggedError
}

/**
 * An attempt's failures, starting with the one that matters most: a violation, or else
 * the error that ended the test. The others stay in their order.
 *
 * @param known errors that Vitest may have yet to see, or may have copied.
 * @param softLines for each failure that the test went on from, its statement's line.
 */
export function listFailures(
  attempt: Attempt | undefined,
  known: readonly unknown[],
  softLines: ReadonlyMap<unknown, number> = new Map(),
): Failure[] {
  const { result, meta = {} } = attempt?.test ?? {}
  const seen = result?.errors?.slice(attempt?.earlierErrors) ?? []
  const distinct = new Map<unknown, Failure>()
  for (const error of [...seen, ...known]) {
    if (error === null) continue
    const { message, stack } = toErrorFields(error)
    const fields = {
      message: withoutReplayNotes(message, meta),
      stack,
      invariant: violatedInvariant(error),
      diff: describeDifference(Object(error)),
      line: softLines.get(error),
    }
    // The shutdown throws a violation again. Only the original has the evidence.
    distinct.set(fields.line === undefined ? fields.message : error, { error, fields })
  }
  const all = [...distinct.values()]
  const main =
    all.find(({ fields }) => fields.invariant !== undefined) ??
    all.find(({ fields }) => fields.line === undefined)
  return main ? [main, ...all.filter((failure) => failure !== main)] : all
}
