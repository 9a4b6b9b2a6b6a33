import { writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { DefaultReporter, type TestCase, type TestModule } from 'vitest/node'

/** What `--outputFile` saves about each file, for total.ts. */
export interface FileResult {
  readonly file: string
  readonly seconds: number
  readonly tests: readonly {
    readonly name: string
    readonly state: string
    readonly tags: readonly string[]
    readonly retries: number
  }[]
}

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
    const { outputFile, root, tagsFilter, exclude } = this.ctx.config
    if (typeof outputFile === 'string') {
      const results = args[0].map((module) => toResult(module, root))
      writeFileSync(outputFile, JSON.stringify(results))
    }
    if (!tagsFilter?.includes('!slow')) return
    const { length } = tests.filter(({ tags }) => tags.includes('slow'))
    const count = length === 1 ? '1 slow test was' : `${length} slow tests were`
    const fileCount = exclude.filter((path) => path.endsWith('.test.ts')).length
    const files = fileCount > 0 ? `, along with ${fileCount} whole files` : ''
    if (length > 0) this.log(`${count} left for npm run test:all${files}.`)
  }
}

function toResult(module: TestModule, root: string): FileResult {
  const { collectDuration, duration } = module.diagnostic()
  return {
    file: relative(root, module.moduleId),
    seconds: (collectDuration + duration) / 1_000,
    tests: [...module.children.allTests()].map((test) => ({
      name: test.fullName,
      state: test.result().state,
      tags: test.tags,
      retries: test.diagnostic()?.retryCount ?? 0,
    })),
  }
}

function describeRetry(test: TestCase): string {
  const name = `${test.module.relativeModuleId} > ${test.fullName}`
  const errors = (test.result().errors ?? []).map(({ message }) => `\n  ${message}`)
  return `Passed only on a retry, so look for a race: ${name}${errors.join('')}`
}
