import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { createTempDir } from '../cli/cleanup.ts'
import { STUB_PREFIX } from '../diagnose/stub.ts'
import type { Edits } from './edits.ts'
import { CancelledError, type PartTests, type TestFailure } from './tests.ts'

/** CPU time, so that a busy machine reaches the same result. */
const CPU_LIMIT_MS = 8_000
/** For a test that waits instead of computing. */
const TIME_LIMIT_MS = 30_000
const POLL_MS = 100
const OTHER_SEEDS = 20

/** Runs tests with some edits undone. Out of time, its methods throw CancelledError. */
export class TrialRunner {
  isOutOfTime = false
  private readonly tests: PartTests
  private readonly edits: Edits | null
  private readonly timer: NodeJS.Timeout
  private cancellation: Promise<void> | null = null
  private ruleFailures: TestFailure[] | null = null
  /** Some code runs only with the log on, so a logged test is rerun with one. */
  private readonly log = process.env.RAFT_LOG
    ? join(createTempDir('raft-trial-'), 'test.log')
    : ''
  private readonly seeds = {
    RAFT_SEED: process.env.RAFT_SEED ?? '',
    RAFT_SEEDS: process.env.RAFT_SEEDS ?? '',
  }

  constructor(tests: PartTests, edits: Edits | null) {
    this.tests = tests
    this.edits = edits
    const cpuAtStart = process.cpuUsage()
    const deadline = performance.now() + TIME_LIMIT_MS
    this.timer = setInterval(() => {
      const { user, system } = process.cpuUsage(cpuAtStart)
      if ((user + system) / 1000 < CPU_LIMIT_MS && performance.now() < deadline) return
      this.isOutOfTime = true
      this.cancellation ??= tests.invalidate([])
    }, POLL_MS)
  }

  async passes(test: string, reverted: readonly string[]): Promise<boolean> {
    const { passed, failures } = await this.run([test], reverted, { RAFT_LOG: this.log })
    return passed.has(test) && failures.length === 0
  }

  async passesOtherSeeds(test: string, reverted: readonly string[]): Promise<boolean> {
    const settings = { RAFT_SEED: '', RAFT_SEEDS: `${OTHER_SEEDS}` }
    return (await this.run([test], reverted, settings)).passed.has(test)
  }

  async failingRuleTests(): Promise<TestFailure[]> {
    this.ruleFailures ??= (await this.run(this.tests.ruleTests, [])).failures.filter(
      ({ errors }) => !errors[0]?.message.startsWith(STUB_PREFIX),
    )
    return this.ruleFailures
  }

  async ruleTestsFixedBy(fix: readonly string[]): Promise<TestFailure[]> {
    const failing = await this.failingRuleTests()
    if (failing.length === 0) return []
    const { passed } = await this.run(
      failing.map(({ name }) => name),
      fix,
    )
    return failing.filter(({ name }) => passed.has(name))
  }

  async close(): Promise<void> {
    clearInterval(this.timer)
    await this.cancellation
    this.tests.overrideSources(new Map())
    if (this.log) rmSync(this.log, { force: true })
  }

  private async run(
    names: readonly string[],
    reverted: readonly string[],
    settings: NodeJS.ProcessEnv = {},
  ): Promise<{ passed: ReadonlySet<string>; failures: TestFailure[] }> {
    if (this.isOutOfTime) throw new CancelledError()
    Object.assign(process.env, this.seeds, { RAFT_LOG: '' }, settings)
    if (this.edits) this.tests.overrideSources(this.edits.revert(reverted))
    const passed = new Set<string>()
    const failures = await this.tests.run(names, {
      onTestEnd: (name, hasPassed) => hasPassed && passed.add(name),
    })
    return { passed, failures }
  }
}
