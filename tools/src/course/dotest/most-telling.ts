import { basePartName } from '../../base/parts/find.ts'
import { sortByRelevance } from '../exercise/test-order.ts'
import { OUTSIDE_TESTS } from './failure.ts'
import { isRunaway, type TestFailure } from './vitest/tests.ts'

/** The most telling come first. A scenario that only timed out says the least. */
const FAILURE_KINDS: readonly ((failure: TestFailure) => boolean)[] = [
  ({ name }) => name === OUTSIDE_TESTS,
  isRunaway,
  ({ staleTimer }) => staleTimer !== undefined,
  ({ errors }) => errors[0]?.name === 'InvariantViolation',
  ({ seed }) => seed === null,
  () => true,
]

/** One slip fails dozens of tests. This is the failure to show in full. */
export function mostTelling(
  failures: readonly TestFailure[],
  { root, part }: { readonly root: string; readonly part: string },
): TestFailure | undefined {
  const sorted = sortByRelevance(failures, { root, part: basePartName(part) })
  return FAILURE_KINDS.flatMap((isOfKind) => sorted.filter(isOfKind))[0]
}
