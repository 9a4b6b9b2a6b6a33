/** Runs every graded test on a student's own code, with none of ours substituted. */

import type { ExerciseLocation } from '../../exercise/added-code.ts'
import type { ExercisePlan, Stage } from '../../exercise/plan.ts'
import {
  explainTestFailure,
  explainViolation,
  type FailureContext,
  loadFailure,
  stopFailure,
} from '../failure.ts'
import { testsForStage } from '../grade.ts'
import type { RunnerRequest, RunnerResponse, RunnerStopped } from '../runner/protocol.ts'
import type { SubmissionRunner } from '../runner/submission-runner.ts'
import type { Results } from './mark.ts'

/** Each hang costs up to half a minute, so the remaining tests fail after this many. */
const MAX_HANGS = 3

export type Runner = Pick<SubmissionRunner, 'send' | 'close'>

export class MarkingRun implements Results {
  stages: Results['stages'] = []
  readonly passed = new Set<string>()
  /** The key is empty if no test was running. */
  readonly failures = new Map<string, string>()
  passesExplorer = false
  readonly doubts: string[] = []
  private readonly plan: ExercisePlan
  private readonly context: FailureContext
  private readonly startRunner: () => Runner
  private runner: Runner | null = null
  /** The tests that have had their turn, whether or not they reported a result. */
  private readonly done = new Set<string>()
  private readonly hangs: string[] = []

  constructor(
    location: ExerciseLocation,
    plan: ExercisePlan,
    startRunner: () => Runner,
  ) {
    this.plan = plan
    this.startRunner = startRunner
    this.context = { ...location, stage: plan.stages[0] as Stage, outDir: '' }
  }

  /** In the order of the stages, unless hangs cut the run short. */
  get firstFailure(): string | undefined {
    if (this.hasGivenUp)
      return `${this.hangs[0]}; stopped after ${MAX_HANGS} tests that didn't finish`
    const names = [...this.stages.flat(), ...this.failures.keys()]
    return names.map((name) => this.failures.get(name)).find(Boolean)
  }

  private get hasGivenUp(): boolean {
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

  async explore(seeds: number): Promise<void> {
    if (this.hasGivenUp) return
    // The other cores are busy with other students.
    const reply = await this.send({ kind: 'explore', seeds, jobs: 1, texts: new Map() })
    if (reply.kind === 'stopped')
      this.fail('', `The explorer ${reply.reason}`, !reply.isRepeatable)
    if (reply.kind !== 'explored') return
    const { found } = reply
    this.passesExplorer = found === null
    if (found)
      this.fail(
        '',
        (await explainViolation(found, null, this.context)).why,
        found.wasIdle,
      )
  }

  close(): void {
    this.runner?.close()
    this.runner = null
  }

  private pending(tests: readonly string[]): string[] {
    return tests.filter((name) => !this.done.has(name) && !this.failures.has(name))
  }

  /** @param isInDoubt whether the machine may be at fault, and not the code. */
  private fail(test: string, why: string, isInDoubt = false): void {
    this.failures.set(test, why)
    if (isInDoubt) this.doubts.push(why, 'an overloaded machine can also cause that')
  }

  private async runBatch(names: readonly string[], seeds: number): Promise<void> {
    const reply = await this.send({
      kind: 'tests',
      names,
      seeds,
      texts: new Map(),
      mustFinish: true,
    })
    if (reply.kind === 'stopped') {
      const { why } = stopFailure(reply, this.context)
      this.hangs.push(why)
      this.fail(reply.test ?? '', why, !reply.isRepeatable)
      // Their results were lost with the process.
      const finished = this.pending(reply.finished)
      if (finished.length > 0) await this.runBatch(finished, seeds)
    } else if (reply.kind === 'ran') {
      for (const failure of reply.failures) {
        const { why } = await explainTestFailure(failure, null, this.context)
        this.fail(failure.name, why)
      }
      for (const name of this.pending(reply.passed)) this.passed.add(name)
      for (const name of names) this.done.add(name)
    }
  }

  private async load(): Promise<boolean> {
    const { plan, context } = this
    const { part, folder } = context
    const sources = { part, folder, files: plan.files, pickFrom: plan.pickFrom }
    const reply = await this.send({ kind: 'load', sources })
    if (reply.kind === 'loaded')
      this.stages = plan.stages.map((stage) => testsForStage(plan, stage, reply.names))
    if (reply.kind === 'stopped') this.fail('', stopFailure(reply, context).why)
    if (reply.kind === 'unloadable')
      this.fail('', loadFailure(reply.errors, context).why)
    return reply.kind === 'loaded'
  }

  /** If the code stops the process, the next request starts a new one. */
  private async send(request: RunnerRequest): Promise<RunnerResponse | RunnerStopped> {
    if (!this.runner && request.kind !== 'load' && !(await this.load())) return CRASH
    this.runner ??= this.startRunner()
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
  isRepeatable: false,
}
