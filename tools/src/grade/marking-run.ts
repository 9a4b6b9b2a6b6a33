/** Runs every graded test on a student's own code, with none of ours substituted. */
import { OUTSIDE_TESTS } from '../dotest/failure.ts'
import type { ExercisePlan, Stage } from '../exercise/plan.ts'
import type { ExerciseLocation } from './added-code.ts'
import {
  explainTestFailure,
  explainViolation,
  type FailureContext,
  loadFailure,
  stopFailure,
} from './failure.ts'
import { testsForStage } from './grade.ts'
import type { RunnerRequest, RunnerResponse, RunnerStopped } from './protocol.ts'
import { SubmissionRunner } from './submission-runner.ts'

/** Each hang costs up to half a minute, so the remaining tests fail after this many. */
const MAX_HANGS = 3

export class MarkingRun {
  /** Each stage's tests. Empty if the code cannot be loaded. */
  stages: readonly (readonly string[])[] = []
  readonly passed = new Set<string>()
  /** The tests that don't apply, because the exercise is from an earlier release. */
  readonly skipped = new Set<string>()
  /** What went wrong, by test. The key is empty if no test was running. */
  readonly failures = new Map<string, string>()
  private readonly plan: ExercisePlan
  private readonly context: FailureContext
  private runner: SubmissionRunner | null = null
  private readonly hangs: string[] = []

  constructor(location: ExerciseLocation, plan: ExercisePlan) {
    this.plan = plan
    this.context = { ...location, stage: plan.stages[0] as Stage, outDir: '' }
  }

  /** In the order of the stages, unless hangs cut the run short. */
  get firstFailure(): string | undefined {
    if (this.hasGivenUp)
      return `${this.hangs[0]}; stopped after ${MAX_HANGS} tests that didn't finish`
    const names = [...this.stages.flat(), ...this.failures.keys()]
    return names.map((name) => this.failures.get(name)).find(Boolean)
  }

  get hasGivenUp(): boolean {
    return this.hangs.length >= MAX_HANGS
  }

  async runTests(seeds: number): Promise<void> {
    if (!(await this.load())) return
    await this.runBatch(this.stages.flat(), seeds)
    // One batch is fastest. But after a hang, the earlier stages must get their turn.
    for (const tests of this.stages) {
      while (this.pending(tests).length > 0 && !this.hasGivenUp)
        await this.runBatch(this.pending(tests), seeds)
    }
  }

  /** @returns whether every schedule passes. */
  async explore(seeds: number): Promise<boolean> {
    // The other cores are busy with other students.
    const reply = await this.send({ kind: 'explore', seeds, jobs: 1, texts: [] })
    if (reply.kind === 'stopped') this.failures.set('', `The explorer ${reply.reason}`)
    if (reply.kind !== 'explored') return false
    if (!reply.found) return true
    this.failures.set('', (await explainViolation(reply.found, null, this.context)).why)
    return false
  }

  close(): void {
    this.runner?.close()
    this.runner = null
  }

  private pending(tests: readonly string[]): string[] {
    const results = [this.passed, this.skipped, this.failures]
    return tests.filter((name) => !results.some((each) => each.has(name)))
  }

  private async runBatch(names: readonly string[], seeds: number): Promise<void> {
    const reply = await this.send({
      kind: 'tests',
      names,
      seeds,
      texts: [],
      mustFinish: true,
    })
    if (reply.kind === 'stopped') {
      const { why } = stopFailure(reply, this.context)
      this.hangs.push(why)
      this.failures.set(reply.test ?? '', why)
      // Their results were lost with the process.
      const finished = this.pending(reply.finished)
      if (finished.length > 0) await this.runBatch(finished, seeds)
    } else if (reply.kind === 'ran') {
      for (const failure of reply.failures) {
        const { why } = await explainTestFailure(failure, null, this.context)
        this.failures.set(failure.name, why)
      }
      for (const name of this.pending(reply.passed)) this.passed.add(name)
      // An error outside the tests can keep a whole file from running.
      const error = this.failures.get(OUTSIDE_TESTS)
      for (const name of this.pending(names)) {
        if (error) this.failures.set(name, error)
        else this.skipped.add(name)
      }
    }
  }

  private async load(): Promise<boolean> {
    const { plan, context } = this
    const { part, exercise: name, folder } = context
    const sources = { part, name, folder, files: plan.files }
    const reply = await this.send({ kind: 'load', sources })
    if (reply.kind === 'loaded')
      this.stages = plan.stages.map((stage) => testsForStage(plan, stage, reply.names))
    if (reply.kind === 'stopped') this.failures.set('', stopFailure(reply, context).why)
    if (reply.kind === 'unloadable')
      this.failures.set('', loadFailure(reply.errors, context).why)
    return reply.kind === 'loaded'
  }

  /** If the code stops the process, the next request starts a new one. */
  private async send(request: RunnerRequest): Promise<RunnerResponse | RunnerStopped> {
    if (!this.runner && request.kind !== 'load' && !(await this.load())) return CRASH
    this.runner ??= new SubmissionRunner()
    const reply = await this.runner
      .send(request)
      .catch(({ cause }): RunnerStopped => ({ ...CRASH, ...cause }))
    if (reply.kind === 'stopped' || reply.kind === 'unloadable') this.close()
    return reply
  }
}

/** For an exit that the runner cannot explain. It must not end a whole class's run. */
const CRASH: RunnerStopped = {
  kind: 'stopped',
  reason: 'crashed the process',
  test: null,
  finished: [],
  failed: [],
  runaway: null,
}
