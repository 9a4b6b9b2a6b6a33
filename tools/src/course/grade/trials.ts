/** Runs a student's code, with the solution in place of its stubs and chosen methods. */

import type { MutedCall } from '../../base/cli/terminal/mute-console.ts'
import type { ExerciseLocation } from '../exercise/added-code.ts'
import type { ExercisePlan } from '../exercise/plan.ts'
import { SolutionPatcher, type SourceOverrides } from '../exercise/solution-patcher.ts'
import type {
  ExploreOptions,
  RunnerRequest,
  RunnerResponse,
  RunnerStopped,
} from './runner/protocol.ts'
import { SubmissionRunner } from './runner/submission-runner.ts'

type Reply<Kind> = Extract<RunnerResponse, { kind: Kind }> | RunnerStopped

/** After one test has used up its CPU limit, later ones get only this much. */
const RETRY_CPU_LIMIT_S = 8

export class Trials {
  readonly location: ExerciseLocation & { readonly outDir: string }
  /** Called with the size of each batch of schedules that a search finishes. */
  onProgress: ((schedules: number) => void) | undefined
  /** The first call of each kind to the muted console. */
  readonly mutedCalls = new Map<MutedCall['kind'], MutedCall>()
  /** The tests that passed only because the code's CheckQuorum was excused. */
  readonly excused = new Set<string>()
  private readonly plan: ExercisePlan
  private readonly patcher: SolutionPatcher | null
  private runner: SubmissionRunner | null
  private loadReply: Reply<'loaded' | 'unloadable'> | null = null
  private cpuLimitS: number | undefined

  constructor(
    location: Trials['location'],
    plan: ExercisePlan,
    runner?: SubmissionRunner,
  ) {
    this.location = location
    this.plan = plan
    this.patcher = SolutionPatcher.of(
      location.root,
      location.part,
      location.folder,
      plan,
    )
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
    return new Trials(this.location, { ...this.plan, files, pickFrom: [] }, runner)
  }

  /** The student's files, using the solution for stubs and the `given` methods. */
  textsWith(fromSolution: readonly string[]): SourceOverrides {
    return this.patcher?.with(fromSolution) ?? new Map()
  }

  async load(): Promise<Reply<'loaded' | 'unloadable'>> {
    const { part, folder } = this.location
    const { files, pickFrom } = this.plan
    const sources = { part, folder, files, pickFrom }
    this.runner ??= new SubmissionRunner(this.cpuLimitS)
    this.loadReply ??= (await this.runner.send({
      kind: 'load',
      sources,
    })) as Reply<'loaded'>
    return this.loadReply
  }

  runTests(
    names: readonly string[],
    fromSolution: readonly string[],
    seeds: number,
  ): Promise<Reply<'ran'>> {
    return this.send({
      kind: 'tests',
      names,
      seeds,
      texts: this.textsWith(fromSolution),
    })
  }

  /**
   * Like `runTests`, but a test that doesn't finish can't hide the failures before it.
   * `isPartial` then says that the remaining tests haven't run.
   */
  async findFailures(
    names: readonly string[],
    fromSolution: readonly string[],
    seeds: number,
  ): Promise<Reply<'ran'> & { readonly isPartial?: boolean }> {
    const overrides = this.textsWith(fromSolution)
    const reply = await this.send<'ran'>({
      kind: 'tests',
      names,
      seeds,
      texts: overrides,
      mayStopEarly: true,
    })
    if (reply.kind === 'ran' || reply.runaway || reply.failed.length === 0) return reply
    const rerun = await this.runTests(reply.failed, fromSolution, seeds)
    // Code that isn't deterministic may pass this time.
    const isReproduced = rerun.kind === 'ran' && rerun.failures.length > 0
    return isReproduced
      ? { ...rerun, isPartial: true }
      : this.runTests(names, fromSolution, seeds)
  }

  explore(
    seeds: number,
    fromSolution: readonly string[],
    options: ExploreOptions = {},
  ): Promise<Reply<'explored'>> {
    return this.send({
      kind: 'explore',
      seeds,
      ...options,
      texts: this.textsWith(fromSolution),
    })
  }

  /** If the code stops the process, the next request starts a new one. */
  async send<Kind>(request: RunnerRequest): Promise<Reply<Kind>> {
    await this.load()
    const runner = this.runner as SubmissionRunner
    const reply = await runner.send(request, this.onProgress)
    for (const call of runner.mutedCalls)
      if (!this.mutedCalls.has(call.kind)) this.mutedCalls.set(call.kind, call)
    if (reply.kind === 'ran') for (const name of reply.excused) this.excused.add(name)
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
    this.loadReply = null
  }
}
