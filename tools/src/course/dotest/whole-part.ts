/** Runs many tests at once, and sums them up in a few lines. */
import { colorize, printLine } from '../../base/cli/terminal/print.ts'
import { showProgress } from '../../base/cli/terminal/progress.ts'
import { printTestResult } from './output/print.ts'
import {
  isRunaway,
  type PartTests,
  type TestFailure,
  type TestRunListener,
} from './vitest/tests.ts'

const MAX_LISTED_FAILURES = 20

export interface Results {
  readonly passed: number
  readonly failures: readonly TestFailure[]
}

/**
 * Runs the rule tests, then the scenarios, then the tests on real sockets. With Raft broken,
 * those would only wait out their timeouts, so they are skipped after any failure.
 */
export async function runInStages(
  tests: PartTests,
  names: readonly string[],
  onPrint: (text: string) => void,
): Promise<Results> {
  const { ruleTests, operationTests } = tests
  const stageOf = (name: string) =>
    ruleTests.includes(name) ? 0 : operationTests.includes(name) ? 2 : 1
  const progress = await showProgress(
    names.length,
    ({ done }) => `${done} of ${names.length} tests`,
  )
  const failures: TestFailure[] = []
  // A script may look for any test's result.
  const listsAll = !process.stdout.isTTY && !process.env.RAFT_BRIEF
  let [passed, failed] = [0, 0]
  const listener: TestRunListener = {
    onPrint,
    onTestEnd(name, hasPassed, durationMs) {
      if (hasPassed) passed += 1
      else failed += 1
      if (listsAll || (!hasPassed && failed <= MAX_LISTED_FAILURES)) {
        printTestResult(name, hasPassed, durationMs)
      }
      progress.update(passed + failed)
    },
  }
  try {
    for (const stage of [0, 1, 2]) {
      if (failures.some(isRunaway) || (stage === 2 && failures.length > 0)) break
      const staged = names.filter((name) => stageOf(name) === stage)
      if (staged.length > 0) failures.push(...(await tests.run(staged, listener, true)))
    }
  } finally {
    progress.stop()
  }
  if (!listsAll && failed > MAX_LISTED_FAILURES)
    printLine(`… and ${failed - MAX_LISTED_FAILURES} more`)
  return { passed, failures }
}

export function printTotals(
  title: string,
  total: number,
  { passed, failures }: Results,
): void {
  const notRun = total - passed - failures.length
  const counts = [
    failures.length > 0 && colorize('red', `${failures.length} failed`),
    colorize('green', `${passed} passed`),
    notRun > 0 && `${notRun} not run`,
  ]
  printLine(`\n${title}: ${counts.filter(Boolean).join(', ')}`)
}
