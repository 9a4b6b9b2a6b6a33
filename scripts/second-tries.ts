import type { Reporter, TestCase } from 'vitest/node'

/** Lists the tests that passed only on a retry, with their earlier errors. */
export default class FlakyTestReporter implements Reporter {
  readonly #reports: string[] = []

  onTestCaseResult(test: TestCase): void {
    if (!test.diagnostic()?.flaky) return
    const errors = test.result().errors ?? []
    const name = `${test.project.name} ${test.module.relativeModuleId} > ${test.fullName}`
    this.#reports.push([name, ...errors.map(({ message }) => message)].join('\n  '))
  }

  onTestRunEnd(): void {
    if (this.#reports.length === 0) return
    console.log('\nFlaky tests (passed only on a retry, so look for a race):')
    for (const report of this.#reports) console.log(`- ${report}`)
  }
}
