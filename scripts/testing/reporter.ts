import { DefaultReporter, type TestCase, type TestModule } from 'vitest/node'

/**
 * Keeps a run to one screen: live progress, failures, the totals, and then the tests that
 * needed a retry and the number of slow tests that didn't run.
 */
export default class SummaryReporter extends DefaultReporter {
  protected override printTestModule(module: TestModule): void {
    const isOnlyFile = this.ctx.state.getPaths().length === 1
    // Without live progress, a full run would be silent for many minutes.
    const listsFiles = !this.isTTY && process.env.RAFT_TESTS !== 'quick'
    if (isOnlyFile || listsFiles || !module.ok()) super.printTestModule(module)
  }

  override onTestRunEnd(...args: Parameters<DefaultReporter['onTestRunEnd']>): void {
    super.onTestRunEnd(...args)
    const tests = args[0].flatMap((module) => [...module.children.allTests()])
    for (const test of tests) {
      if (test.diagnostic()?.flaky) this.log(describeRetry(test))
    }
    if (!this.ctx.config.tagsFilter?.includes('!slow')) return
    const { length } = tests.filter(({ tags }) => tags.includes('slow'))
    const count = length === 1 ? '1 slow test was' : `${length} slow tests were`
    if (length > 0) this.log(`${count} left for npm run test:all.`)
  }
}

function describeRetry(test: TestCase): string {
  const name = `${test.project.name}/${test.module.relativeModuleId} > ${test.fullName}`
  const errors = (test.result().errors ?? []).map(({ message }) => `\n  ${message}`)
  return `Passed only on a retry, so look for a race: ${name}${errors.join('')}`
}
