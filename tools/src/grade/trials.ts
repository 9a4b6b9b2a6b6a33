/** Runs a student's code, with the solution in place of its stubs and chosen methods. */
import type { ExercisePlan } from '../exercise/plan.ts'
import { type FileOverride, SolutionPatcher } from '../exercise/solution-patcher.ts'
import type { ExerciseLocation } from './added-code.ts'
import type { RunnerRequest, RunnerResponse, RunnerStopped } from './protocol.ts'
import { SubmissionRunner } from './submission-runner.ts'

type Reply<Kind> = Extract<RunnerResponse, { kind: Kind }> | RunnerStopped

/** After one test has used up its CPU limit, later ones get only this much. */
const RETRY_CPU_LIMIT_S = 8

export class Trials {
  readonly home: ExerciseLocation & { readonly outDir: string }
  private readonly plan: ExercisePlan
  private readonly patcher: SolutionPatcher | null
  private runner: SubmissionRunner | null
  private loaded: Reply<'loaded' | 'unloadable'> | null = null
  private cpuLimitS: number | undefined

  constructor(home: Trials['home'], plan: ExercisePlan, runner?: SubmissionRunner) {
    this.home = home
    this.plan = plan
    this.patcher = SolutionPatcher.of(home.root, home.part, home.folder, plan)
    this.runner = runner ?? null
  }

  /** The methods that differ from the solution. */
  get written(): readonly string[] {
    return this.patcher?.written ?? []
  }

  get hasStubs(): boolean {
    return (this.patcher?.missing.length ?? 0) > 0
  }

  /** The same code with other test files, in a process of its own. */
  withFiles(files: string[]): Trials {
    const runner = new SubmissionRunner(this.cpuLimitS)
    return new Trials(this.home, { ...this.plan, files }, runner)
  }

  /** The student's files, using the solution for stubs and the `given` methods. */
  textsWith(given: readonly string[]): FileOverride[] {
    return this.patcher?.with(given) ?? []
  }

  async load(): Promise<Reply<'loaded' | 'unloadable'>> {
    const { part, exercise: name, folder } = this.home
    const sources = { part, name, folder, files: this.plan.files }
    this.runner ??= new SubmissionRunner(this.cpuLimitS)
    this.loaded ??= (await this.runner.send({
      kind: 'load',
      sources,
    })) as Reply<'loaded'>
    return this.loaded
  }

  runTests(
    names: readonly string[],
    given: readonly string[],
    seeds: number,
  ): Promise<Reply<'ran'>> {
    return this.send({ kind: 'tests', names, seeds, texts: this.textsWith(given) })
  }

  /**
   * Like `runTests`, but a test that doesn't finish can't hide the failures before it.
   * `isPartial` then says that the remaining tests haven't run.
   */
  async findFailures(
    names: readonly string[],
    given: readonly string[],
    seeds: number,
  ): Promise<Reply<'ran'> & { readonly isPartial?: boolean }> {
    const texts = this.textsWith(given)
    const reply = await this.send<'ran'>({
      kind: 'tests',
      names,
      seeds,
      texts,
      mayStopEarly: true,
    })
    if (reply.kind === 'ran' || reply.runaway || reply.failed.length === 0) return reply
    const again = await this.runTests(reply.failed, given, seeds)
    // Code that isn't deterministic may pass this time.
    const isRepeated = again.kind === 'ran' && again.failures.length > 0
    return isRepeated
      ? { ...again, isPartial: true }
      : this.runTests(names, given, seeds)
  }

  /** @param small whether to shrink the failing schedule. */
  explore(
    seeds: number,
    given: readonly string[],
    small = false,
  ): Promise<Reply<'explored'>> {
    return this.send({ kind: 'explore', seeds, small, texts: this.textsWith(given) })
  }

  /** If the code stops the process, the next request starts a new one. */
  async send<Kind>(request: RunnerRequest): Promise<Reply<Kind>> {
    await this.load()
    const runner = this.runner as SubmissionRunner
    const reply = await runner.send(request)
    if (reply.kind === 'stopped') {
      this.close()
      const limitS = reply.failed.length === 0 ? RETRY_CPU_LIMIT_S : Infinity
      this.cpuLimitS = Math.min(runner.cpuLimitS, limitS)
    }
    return reply as Reply<Kind>
  }

  close(): void {
    this.runner?.close()
    this.runner = null
    this.loaded = null
  }
}
