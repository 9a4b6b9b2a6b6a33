/**
 * Grades an exercise stage by stage, then under random faults, up to the first failure.
 */

import { realpathSync } from 'node:fs'
import type { MutedCall } from '../../base/cli/terminal/mute-console.ts'
import { basePartName } from '../../base/parts/find.ts'
import { LIVENESS_INVARIANTS } from '../../base/testlog/invariants.ts'
import { pluralize } from '../../base/testlog/plural.ts'
import { excusedNote } from '../../sim/diagnose/excused-note.ts'
import { commandFor, OUTSIDE_TESTS } from '../dotest/failure.ts'
import type { TestFailure as FailedTest } from '../dotest/vitest/tests.ts'
import { addedCodeUsedBy } from '../exercise/added-code.ts'
import { type ExercisePlan, readPlan, type Stage, shortName } from '../exercise/plan.ts'
import {
  blameStop,
  blameTest,
  blameViolation,
  findCounterexample,
  hintFor,
  NO_BLAME,
} from './blame.ts'
import { diagnoseSubmission } from './diagnosis.ts'
import {
  buildCounterexample,
  explainTestFailure,
  explainViolation,
  type FailureContext,
  type GradeFailure,
  loadFailure,
  stopFailure,
  type TracedFailure,
  unwrittenFailure,
} from './failure.ts'
import { folderWithTest, logSchedule, logTest } from './replay.ts'
import type { FailingSeed, RunnerStopped } from './runner/protocol.ts'
import type { SubmissionRunner } from './runner/submission-runner.ts'
import { writeSpoilerFreeChapter } from './spoiler-free.ts'
import { Trials } from './trials.ts'

export interface GradeOptions {
  readonly root: string
  /** The name on the command line, like `exercises/part1`. */
  readonly name: string
  /** The exercise's folder. */
  readonly folder: string
  /** Seeds for the explorer. */
  readonly seeds: number
  /** Seeds for each scenario. */
  readonly scenarioSeeds: number
  /** Where test logs and timelines go. */
  readonly outDir: string
  /** The process that runs the code. Starting it in advance saves a second. */
  readonly runner?: SubmissionRunner
  /** Called before the tests run if a stub remains. */
  readonly onMissing?: (message: string) => void
  /** Called when a stage's tests start, with its index and the number of stages. */
  readonly onStage?: (index: number, count: number) => void
  /**
   * Called before the search for the method at fault, with the steps if they are final.
   * After a failed test they aren't, since the method decides which stage fails.
   */
  readonly onBlame?: (steps: readonly GradeStep[] | null) => void
  /** Called before `onGrade` if the code logged to the console, which is muted. */
  readonly onMutedOutput?: (call: MutedCall) => void
  /** Called before `onGrade`, with the first failure or null. */
  readonly onResult?: (failure: TracedFailure | null) => Promise<void>
  /** Called with the grade, before the search for a counterexample. */
  readonly onGrade?: (grade: Grade) => void
  /** How many schedules to try in that search. Defaults to 0. */
  readonly counterexampleSeeds?: number
  /** Called with the size of each batch of schedules that any search finishes. */
  readonly onSearchProgress?: (schedules: number) => void
}

export interface GradeStep {
  readonly title: string
  readonly state: 'holds' | 'fails' | 'not reached'
  /** The number of checks, like "7 tests". */
  readonly extent: string
  /** Its methods that ours stood in for, since they use fields that the student added. */
  readonly unchecked?: readonly string[]
}

export interface Grade {
  readonly part: string
  readonly exercise: string
  readonly steps: readonly GradeStep[]
  /** The percentage of steps that pass before the first failure, rounded down. */
  readonly percent: number
  readonly failure: GradeFailure | null
  /** Type errors, warnings and notes, as paragraphs. Absent if there are none. */
  readonly diagnoses?: readonly string[]
}

/** The explorer's result counts as two stages: safety and liveness. */
const SAFETY_STAGE = 'Safety: no invariant is violated under random faults'
const LIVENESS_STAGE = 'Liveness: the cluster recovers once the faults stop'

/** @throws UsageError when the part has no exercise. */
export async function grade(options: GradeOptions): Promise<Grade> {
  // Vite and esbuild identify modules by their real paths.
  const run = new GradingRun({ ...options, folder: realpathSync(options.folder) })
  try {
    const { failure, diagnoses } = await diagnoseSubmission(await run.run(), options)
    const { excused } = run.trials
    if (excused.size > 0) diagnoses.push(excusedNote([...excused]))
    const steps = run.report()
    const passedCount = steps.filter(({ state }) => state === 'holds').length
    const percent = Math.floor((100 * passedCount) / steps.length)
    const { name: exercise } = options
    const explained = failure && (await toReportedFailure(failure, options))
    const graded = {
      part: basePartName(exercise),
      exercise,
      steps,
      percent,
      failure: explained,
      ...(diagnoses.length > 0 && { diagnoses }),
    }
    for (const call of run.trials.mutedCalls.values()) options.onMutedOutput?.(call)
    await options.onResult?.(failure)
    options.onGrade?.(graded)
    return explained && !explained.kind
      ? { ...graded, failure: await run.addCounterexample(explained) }
      : graded
  } finally {
    run.close()
  }
}

/** Links to the spoiler-free chapter, and drops the fields that aren't reported. */
async function toReportedFailure(
  { reading: { part, chapter }, suspects: _, copy: __, ...failure }: TracedFailure,
  options: GradeOptions,
): Promise<GradeFailure> {
  const readWithoutCode = await writeSpoilerFreeChapter(options, part, chapter)
  return { ...failure, readWithoutCode }
}

/** A method that the solution stands in for until a later stage. */
interface PostponedMethod {
  readonly method: string
  readonly stageIndex: number
  /** The test that it failed. */
  readonly test: string
}

class GradingRun {
  readonly trials: Trials
  private steps: readonly GradeStep[]
  private readonly options: GradeOptions
  private readonly plan: ExercisePlan
  private blame = NO_BLAME
  private postponed: readonly PostponedMethod[] = []

  constructor(options: GradeOptions) {
    const { root, name: exercise, folder, outDir, runner } = options
    const part = basePartName(exercise)
    this.options = options
    this.plan = readPlan(root, part)
    this.trials = new Trials({ root, part, exercise, folder, outDir }, this.plan, runner)
    this.trials.onProgress = options.onSearchProgress
    const titles = [
      ...this.plan.stages.map(({ title }) => title),
      SAFETY_STAGE,
      LIVENESS_STAGE,
    ]
    this.steps = titles.map((title) => ({ title, state: 'not reached', extent: '' }))
  }

  /** @returns the first failure. */
  async run(): Promise<TracedFailure | null> {
    const { stages } = this.plan
    const stubFailures = stages.map((_, i) => unwrittenFailure(this.contextOf(i)))
    const firstUnwritten = stubFailures.findIndex((failure) => failure !== null)
    const unwritten = stubFailures[firstUnwritten] ?? null
    if (firstUnwritten === 0) return this.recordUnwritten(0, unwritten)
    if (unwritten) this.options.onMissing?.(unwritten.why)
    const loaded = await this.trials.load()
    const names = loaded.kind === 'loaded' ? loaded.names : []
    for (const [stageIndex, stage] of stages.entries()) {
      if (stageIndex === firstUnwritten) break
      this.options.onStage?.(stageIndex, this.steps.length)
      const tests = testsForStage(this.plan, stage, names)
      this.recordResult(stageIndex, 'holds', pluralize(tests.length, 'test'))
      const context = this.contextOf(stageIndex)
      if (loaded.kind === 'stopped') return this.fail(0, stopFailure(loaded, context))
      if (loaded.kind === 'unloadable') {
        return this.fail(0, loadFailure(loaded.errors, context))
      }
      const dueTests = this.restorePostponed(stageIndex)
      const failure = await this.runTests(stageIndex, [...dueTests, ...tests])
      if (failure) return failure
    }
    if (firstUnwritten === -1) return this.explore()
    // The finished methods must also pass later tests, not only their own.
    const laterTests = stages
      .slice(firstUnwritten)
      .flatMap((stage) => testsForStage(this.plan, stage, names))
    return (
      (await this.runTests(firstUnwritten - 1, laterTests, true)) ??
      this.recordUnwritten(firstUnwritten, unwritten)
    )
  }

  /** The steps, with the methods of passed stages that are still postponed. */
  report(): GradeStep[] {
    return this.steps.map((step, i) => {
      const unchecked = this.postponed
        // A method from an earlier part is needed from the first stage on.
        .filter(({ method }) => Math.max(0, this.stageIndexOf(method)) === i)
        .map(({ method }) => shortName(method))
      return step.state === 'holds' && unchecked.length > 0
        ? { ...step, unchecked }
        : step
    })
  }

  /** Searches for a short cluster run in which the bug violates an invariant. */
  async addCounterexample(failure: GradeFailure): Promise<GradeFailure> {
    const { counterexampleSeeds = 0, outDir } = this.options
    const { trials, blame } = this
    if (counterexampleSeeds === 0 || blame.replaced.length === 0) return failure
    const failingSeed = await findCounterexample(trials, blame, counterexampleSeeds)
    if (!failingSeed) return { ...failure, run: null }
    const log = await logSchedule(trials, failingSeed, 'run')
    return { ...failure, run: await buildCounterexample(failingSeed, log, outDir) }
  }

  close(): void {
    this.trials.close()
  }

  /** Restores this stage's postponed methods. @returns the tests that they failed. */
  private restorePostponed(stageIndex: number): string[] {
    const due = this.postponed.filter((each) => each.stageIndex === stageIndex)
    this.postponed = this.postponed.filter((each) => !due.includes(each))
    return due.map(({ test }) => test)
  }

  /** The stage that assigns a method; -1 if none does. */
  private stageIndexOf(method: string | undefined): number {
    return this.plan.stages.findIndex(({ write }) =>
      write.some((w) => w.symbol === method),
    )
  }

  private recordUnwritten(
    stageIndex: number,
    failure: TracedFailure | null,
  ): TracedFailure | null {
    const tests = this.plan.stages[stageIndex]?.tests
    this.blame = NO_BLAME
    this.recordResult(stageIndex, 'fails', tests ? pluralize(tests.length, 'test') : '')
    return failure
  }

  /** @param isPreview whether the tests belong to stages that still have stubs. */
  private async runTests(
    stageIndex: number,
    tests: readonly string[],
    isPreview = false,
  ): Promise<TracedFailure | null> {
    const { scenarioSeeds } = this.options
    const seeds = isPreview ? 1 : scenarioSeeds
    const fromSolution = this.postponed.map(({ method }) => method)
    const reply = await this.trials.findFailures(tests, fromSolution, seeds)
    if (reply.kind === 'stopped')
      return this.explainStop(reply, stageIndex, fromSolution)
    const rank = (test: FailedTest) =>
      tests.indexOf(test.name) + (isVague(test) ? tests.length : 0)
    const failures = await this.confirmFailures(reply.failures, seeds)
    const [failure] = failures.toSorted((a, b) => rank(a) - rank(b))
    if (!failure) {
      const remainingTests = tests.filter(
        (test) => !reply.failures.some(({ name }) => name === test),
      )
      return reply.isPartial
        ? this.runTests(stageIndex, remainingTests, isPreview)
        : null
    }
    this.options.onBlame?.(null)
    this.blame = await blameTest(this.trials, failure, fromSolution, scenarioSeeds)
    if (this.postpone(failure.name, stageIndex, isPreview)) {
      this.options.onStage?.(stageIndex, this.steps.length)
      return this.runTests(stageIndex, tests, isPreview)
    }
    return this.explainFailedTest(failure, stageIndex, fromSolution, isPreview)
  }

  /** Drops the failures that occur only because we replaced postponed methods. */
  private async confirmFailures(
    failures: readonly FailedTest[],
    seeds: number,
  ): Promise<readonly FailedTest[]> {
    if (this.postponed.length === 0 || failures.length === 0) return failures
    const names = failures.map(({ name }) => name)
    const studentRun = await this.trials.runTests(names, [], seeds)
    if (studentRun.kind === 'stopped') return failures
    return failures.filter(({ name }) =>
      studentRun.failures.some((each) => each.name === name),
    )
  }

  /** Sets the blamed methods aside if it is too early to check them. */
  private postpone(test: string, stageIndex: number, isPreview: boolean): boolean {
    const { replaced, suspects } = this.blame
    // Our methods know nothing of the fields that the student added, and may undo what
    // this code does with them. It can be checked only next to the student's own methods.
    const withAddedFields = replaced.filter(
      (method) => addedCodeUsedBy(this.trials.location, method).hasFields,
    )
    const laterSuspects = suspects.filter(
      (method) => this.stageIndexOf(method) > stageIndex,
    )
    const isUnclear =
      isPreview && suspects.some((each) => withAddedFields.includes(each))
    if (laterSuspects.length === 0 && !isUnclear) return false
    const firstDueStage = Math.min(
      ...laterSuspects.map((method) => this.stageIndexOf(method)),
    )
    const newlyPostponed = [...new Set([...laterSuspects, ...withAddedFields])].map(
      (method) => {
        const dueStage = laterSuspects.includes(method)
          ? this.stageIndexOf(method)
          : firstDueStage
        return { method, stageIndex: dueStage, test }
      },
    )
    this.postponed = [...this.postponed, ...newlyPostponed]
    return true
  }

  private async explainFailedTest(
    failedTest: FailedTest,
    stageIndex: number,
    fromSolution: readonly string[],
    isPreview: boolean,
  ): Promise<TracedFailure> {
    const { trials, blame } = this
    const { name, seed, errors } = failedTest
    const symptom = { name, error: errors[0] }
    const hint = await hintFor(trials, blame, symptom, seed !== null)
    // Blame the method's own stage, even if that stage's tests passed.
    const methodStage = this.stageIndexOf(hint?.symbol)
    const blamedStage = methodStage === -1 ? stageIndex : methodStage
    const context = { ...this.contextOf(blamedStage), ...(hint && { hint }) }
    const log = seed === null ? null : await logTest(trials, name, seed, fromSolution)
    const failure = await explainTestFailure(failedTest, log, context)
    // Run in the exercise itself, the test would stop at a stub or at another bug.
    const needsSolution = isPreview || fromSolution.length > 0
    const exercise = folderWithTest(trials, name, needsSolution ? fromSolution : null)
    const command = commandFor(exercise, name, seed)
    const isCopy = exercise !== context.exercise
    const note =
      isCopy &&
      `The command below runs a copy of your code${needsSolution ? ', with ours for the later stages' : ''}. Grade again to update it.`
    const testStage = this.plan.stages.findIndex(
      ({ tests }) => tests?.includes(name) ?? true,
    )
    const stageNote =
      testStage > blamedStage &&
      name !== OUTSIDE_TESTS &&
      `This test belongs to a later stage (${testStage + 1}), but it fails stage ${blamedStage + 1}, because ${
        methodStage === -1
          ? 'the bug is in code that you have by then'
          : `that is where you wrote ${hint?.method}`
      }.`
    const details = [failure.details, stageNote, note].filter(Boolean).join('\n')
    return this.fail(blamedStage, {
      ...failure,
      command,
      details,
      ...(isCopy && { copy: exercise }),
    })
  }

  private async explainStop(
    stopReply: RunnerStopped,
    stageIndex: number,
    fromSolution: readonly string[],
  ): Promise<TracedFailure> {
    const { trials, options } = this
    this.recordFailure(stageIndex)
    options.onBlame?.(this.report())
    const blame = await blameStop(trials, stopReply, fromSolution, options.scenarioSeeds)
    const hint = await hintFor(trials, blame, { name: '', error: undefined }, true)
    const context = { ...this.contextOf(stageIndex), ...(hint && { hint }) }
    // A search for a counterexample would be as slow as the test was.
    this.blame = NO_BLAME
    return stopFailure(stopReply, context)
  }

  private async explore(): Promise<TracedFailure | null> {
    const stageIndex = this.plan.stages.length
    const context = this.contextOf(stageIndex - 1)
    this.options.onStage?.(stageIndex, this.steps.length)
    const reply = await this.trials.explore(this.options.seeds, [])
    if (reply.kind === 'stopped') {
      return this.fail(stageIndex, stopFailure(reply, context))
    }
    const { found } = reply
    const extent = pluralize(reply.seeds, 'schedule')
    const isLiveness = LIVENESS_INVARIANTS.includes(found?.violation.invariant ?? '')
    this.recordResult(stageIndex, found && !isLiveness ? 'fails' : 'holds', extent)
    if (!found || isLiveness)
      this.recordResult(stageIndex + 1, found ? 'fails' : 'holds', extent)
    if (!found) return null
    this.options.onBlame?.(this.report())
    return this.explainSearchFailure(found, context)
  }

  private async explainSearchFailure(
    failingSeed: FailingSeed,
    context: FailureContext,
  ): Promise<TracedFailure> {
    if (failingSeed.runaway) return explainViolation(failingSeed, null, context)
    const { trials } = this
    const log = failingSeed.terminates
      ? await logSchedule(trials, failingSeed, 'failure')
      : null
    this.blame = await blameViolation(trials, failingSeed)
    const symptom = { name: failingSeed.violation.invariant, error: undefined }
    const hint = await hintFor(trials, this.blame, symptom, true)
    return explainViolation(failingSeed, log, { ...context, ...(hint && { hint }) })
  }

  private contextOf(stageIndex: number): FailureContext {
    return { ...this.trials.location, stage: this.plan.stages[stageIndex] as Stage }
  }

  private fail(stageIndex: number, failure: TracedFailure): TracedFailure {
    this.recordFailure(stageIndex)
    return failure
  }

  /** Also marks all later stages as not reached. */
  private recordFailure(stageIndex: number): void {
    this.recordResult(stageIndex, 'fails', this.steps[stageIndex]?.extent ?? '')
    this.steps = this.steps.map((step, i) =>
      i > stageIndex ? { ...step, state: 'not reached', extent: '' } : step,
    )
  }

  private recordResult(
    stageIndex: number,
    state: GradeStep['state'],
    extent: string,
  ): void {
    this.steps = this.steps.with(stageIndex, {
      ...(this.steps[stageIndex] as GradeStep),
      state,
      extent,
    })
  }
}

/** The tests of a stage: those that it lists, or all that no other stage lists. */
export function testsForStage(
  { stages }: ExercisePlan,
  stage: Stage,
  names: readonly string[],
): string[] {
  if (stage.tests) return stage.tests
  const listedTests = new Set(stages.flatMap(({ tests = [] }) => tests))
  return names.filter((name) => !listedTests.has(name))
}

/** A scenario that fails without a violation says less than a violation or unit test. */
function isVague({ seed, errors: [error] }: FailedTest): boolean {
  return seed !== null && error?.name !== 'InvariantViolation'
}
