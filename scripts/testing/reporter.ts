import { writeFileSync } from 'node:fs'
import {
  DefaultReporter,
  type TestCase,
  type TestModule,
  type TestSpecification,
  type Vitest,
} from 'vitest/node'
import { isWindows, relativePath } from '../../tools/src/base/cli/platform.ts'
import { hideSlowShutdownWarning } from '../../tools/src/course/dotest/vitest/pool-warning.ts'
import { isLesson, isQuickRun, TOOL_TESTS } from './sequencer.ts'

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
 * needed a retry and the number of slow tests that didn't run. A part's failure ends
 * with its diagnosis.
 */
export default class SummaryReporter extends DefaultReporter {
  private pendingLessons = 0
  private hasFailedLesson = false

  override onInit(vitest: Vitest): void {
    super.onInit(vitest)
    hideSlowShutdownWarning(vitest)
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files)
    this.pendingLessons = files.filter(isLesson).length
    this.hasFailedLesson = false
  }

  /** With Raft broken, each test on real sockets would only wait out its timeout. */
  override onTestModuleEnd(module: TestModule): void {
    super.onTestModuleEnd(module)
    if (!isQuickRun(this.ctx) || !isLesson(module)) return
    this.hasFailedLesson ||= !module.ok()
    this.pendingLessons -= 1
    if (this.pendingLessons > 0 || !this.hasFailedLesson) return
    // The first cancel waits for the running tests, and the second stops them.
    void this.ctx.cancelCurrentRun('test-failure')
    void this.ctx.cancelCurrentRun('test-failure')
  }

  protected override printTestCase(
    ...args: Parameters<DefaultReporter['printTestCase']>
  ): void {
    if (!isQuickRun(this.ctx) || !args[1].ok()) super.printTestCase(...args)
  }

  /** One slip fails dozens of tests, so only the most telling failure is shown in full. */
  override reportSummary(...args: Parameters<DefaultReporter['reportSummary']>): void {
    if (this.hasFailedLesson) this.reportTestSummary(...args, 0)
    else super.reportSummary(...args)
  }

  protected override printTestModule(module: TestModule): void {
    const isOnlyFile = this.ctx.state.getPaths().length === 1
    // Without live progress, a full run would be silent for many minutes.
    const listsFiles = !this.isTTY && process.env.RAFT_TESTS !== 'quick'
    if (isOnlyFile || listsFiles || !module.ok()) super.printTestModule(module)
  }

  override async onTestRunEnd(
    ...args: Parameters<DefaultReporter['onTestRunEnd']>
  ): Promise<void> {
    const { outputFile, root } = this.ctx.config
    const failedInParts = args[0].filter(
      (module) => !module.ok() && /^part\d/.test(relativePath(root, module.moduleId)),
    )
    for (const module of failedInParts) hideToolFrames(module)
    super.onTestRunEnd(...args)
    const tests = args[0].flatMap((module) => [...module.children.allTests()])
    for (const test of tests) {
      if (test.diagnostic()?.flaky) this.log(describeRetry(test))
    }
    if (typeof outputFile === 'string') {
      const results = args[0].map((module) => toResult(module, root))
      writeFileSync(outputFile, JSON.stringify(results))
    }
    if (this.ctx.config.exclude.includes(TOOL_TESTS))
      this.log(
        'The tests of the tools and the playground were left out: they need WSL 2.',
      )
    if (this.hasFailedLesson)
      this.log(
        'The run stopped after the scenarios and rule tests. Start with this failure:',
      )
    else if (isQuickRun(this.ctx)) this.printSlowCount(tests)
    if (failedInParts.length === 0) return
    const { explainPartFailures } = await import('./part-failures.ts')
    await explainPartFailures(
      root,
      this.hasFailedLesson ? failedInParts.filter(isLesson) : failedInParts,
      this.hasFailedLesson,
    )
  }

  private printSlowCount(tests: readonly TestCase[]): void {
    const { exclude } = this.ctx.config
    const { length } = tests.filter(({ tags }) => tags.includes('slow'))
    const count = length === 1 ? '1 slow test was' : `${length} slow tests were`
    const fileCount = exclude.filter((path) => path.endsWith('.test.ts')).length
    const files = fileCount > 0 ? `, along with ${fileCount} whole files` : ''
    const command = `npm run test:all${isWindows() ? ' in WSL 2' : ''}`
    if (length > 0) this.log(`${count} left for ${command}${files}.`)
  }
}

/** Vitest quotes the top frame, and the checker that noticed a bug is not where it is. */
function hideToolFrames(module: TestModule): void {
  for (const test of module.children.allTests('failed')) {
    for (const error of test.result().errors ?? [])
      error.stacks &&= error.stacks.filter(
        ({ file }) => !/\/tools\/src\/sim\/(simulator|harness|diagnose)\//.test(file),
      )
  }
}

function toResult(module: TestModule, root: string): FileResult {
  const { collectDuration, duration } = module.diagnostic()
  return {
    file: relativePath(root, module.moduleId),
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
