/** Describes a failed round as the simulator would, so that it gets the same timeline. */

import type { TestLogLine } from '../../base/testlog/event.ts'
import { evidenceOf } from '../../sim/simulator/evidence.ts'
import { historyViolation } from '../../sim/simulator/linearizable.ts'
import type { RoundResult } from './round.ts'

/**
 * @param problems what failed besides the check of the history.
 * @param diagram the URL of the page that draws the history.
 */
export function failureLine(
  { rows, history, found }: Pick<RoundResult, 'rows' | 'history' | 'found'>,
  problems: readonly string[],
  diagram: string,
): Omit<TestLogLine, 'time' | 'test'> {
  const violation =
    found.verdict === 'not linearizable' ? historyViolation(rows, history, found) : null
  const message = [...(violation ? [violation.message] : []), ...problems].join('\n')
  return {
    event: 'test-end',
    status: 'fail',
    msg: `fails: ${message}`,
    error: { message, invariant: violation?.invariant, history: diagram },
    evidence: evidenceOf(violation),
  }
}
