import { join } from 'node:path'
import { createTempDir, removeIfPossible } from '../../../base/cli/cleanup.ts'
import { STUB_PREFIX } from '../../../sim/diagnose/stub.ts'
import { startWatchdog, type Watchdog } from '../../../sim/diagnose/watchdog.ts'
import type { SourceOverrides } from '../../exercise/solution-patcher.ts'
import {
  CancelledError,
  isRunaway,
  type PartTests,
  type TestFailure,
} from '../vitest/tests.ts'

const CPU_LIMIT_MS = 20_000
/** For a test that waits instead of computing. */
const TIME_LIMIT_MS = 60_000
/** A rule test may still say what is wrong after others have run away, but each is slow. */
const RULE_SETTINGS = { RAFT_RUNAWAYS: '8' }

/** Reruns a failed test with other code. Out of time, its methods throw CancelledError. */
export class TrialRunner {
  isOutOfTime = false
  private readonly tests: PartTests
  private readonly test: string
  private readonly watchdog: Watchdog
  private cancellation: Promise<void> | null = null
  private ruleFailures: TestFailure[] | null = null
  /** The search repeats some trials. */
  private readonly results = new Map<string, ReadonlySet<string>>()
  /** Some code runs only with the log on, so a logged test is rerun with one. */
  private readonly log = process.env.RAFT_LOG
    ? join(createTempDir('raft-trial-'), 'test.log')
    : ''
  private readonly settings = {
    RAFT_SEED: process.env.RAFT_SEED ?? '',
    RAFT_SEEDS: process.env.RAFT_SEEDS ?? '',
    RAFT_LOG: '',
    RAFT_RUNAWAYS: '',
  }

  constructor(tests: PartTests, test: string) {
    this.tests = tests
    this.test = test
    this.watchdog = startWatchdog(({ cpuMs, elapsedMs }) => {
      if (cpuMs < CPU_LIMIT_MS && elapsedMs < TIME_LIMIT_MS) return
      this.isOutOfTime = true
      this.cancellation ??= tests.invalidate([])
    })
  }

  /** @param seeds tries seeds 1 to this, instead of the one that failed. */
  async passes(sources: SourceOverrides, seeds?: number): Promise<boolean> {
    const settings = seeds
      ? { RAFT_SEED: '', RAFT_SEEDS: `${seeds}` }
      : { RAFT_LOG: this.log }
    return (await this.passingAmong([this.test], sources, settings)).has(this.test)
  }

  /** With the code as it is. */
  async failingRuleTests(): Promise<TestFailure[]> {
    if (this.ruleFailures) return this.ruleFailures
    // The election tests go first, or a table's rows could use up the allowed runaways.
    const basic = this.tests.namesIn(/\/test\/rules\.test\.ts$/)
    const others = this.tests.ruleTests.filter((name) => !basic.includes(name))
    const failures: TestFailure[] = []
    for (const names of [basic, others].filter(({ length }) => length > 0)) {
      failures.push(...(await this.run(names, new Map(), RULE_SETTINGS)).failures)
      if (failures.some(isRunaway)) break
    }
    this.ruleFailures = failures.filter(
      ({ errors }) => !errors[0]?.message.startsWith(STUB_PREFIX),
    )
    return this.ruleFailures
  }

  async ruleTestsFixedBy(sources: SourceOverrides): Promise<TestFailure[]> {
    const failing = await this.failingRuleTests()
    if (failing.length === 0 || sources.size === 0) return []
    const names = failing.map(({ name }) => name)
    const passed = await this.passingAmong(names, sources, RULE_SETTINGS)
    return failing.filter(({ name }) => passed.has(name))
  }

  async close(): Promise<void> {
    this.watchdog.stop()
    await this.cancellation
    this.tests.overrideSources(new Map())
    Object.assign(process.env, this.settings)
    if (this.log) removeIfPossible(this.log)
  }

  private async passingAmong(
    names: readonly string[],
    sources: SourceOverrides,
    settings: NodeJS.ProcessEnv,
  ): Promise<ReadonlySet<string>> {
    const key = JSON.stringify([names, [...sources], settings])
    const passed =
      this.results.get(key) ?? (await this.run(names, sources, settings)).passed
    this.results.set(key, passed)
    return passed
  }

  private async run(
    names: readonly string[],
    sources: SourceOverrides,
    settings: NodeJS.ProcessEnv,
  ): Promise<{ passed: ReadonlySet<string>; failures: TestFailure[] }> {
    if (this.isOutOfTime) throw new CancelledError()
    Object.assign(process.env, this.settings, settings)
    this.tests.overrideSources(sources)
    const passed = new Set<string>()
    const failures = await this.tests.run(names, {
      onTestEnd: (name, hasPassed) => hasPassed && passed.add(name),
    })
    // An error outside the tests fails them all.
    const hasOtherError = failures.some(({ name }) => !names.includes(name))
    return { passed: hasOtherError ? new Set() : passed, failures }
  }
}
