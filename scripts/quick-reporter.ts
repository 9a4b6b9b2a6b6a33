import { DefaultReporter, type TestModule, type TestSpecification } from 'vitest/node'

/** Keeps `npm test` to one screen: live progress, failures and the totals. */
export class QuickReporter extends DefaultReporter {
  readonly #excluded: readonly string[]
  #fileCount = 0

  /** @param excluded the slow files that this run skips, relative to the repository. */
  constructor(excluded: readonly string[]) {
    super()
    this.#excluded = excluded
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    this.#fileCount = files.length
    super.onTestRunStart(files)
  }

  protected override printTestModule(module: TestModule): void {
    if (this.#fileCount === 1 || !module.ok()) super.printTestModule(module)
  }

  override onTestRunEnd(...args: Parameters<DefaultReporter['onTestRunEnd']>): void {
    super.onTestRunEnd(...args)
    const { length } = this.#excluded.filter((file) =>
      this.ctx.projects.some(({ name }) => file.startsWith(`${name}/`)),
    )
    if (length === 0) return
    this.log(`Slow test files skipped: ${length}. Use npm run test:all to run them.`)
  }
}
