/** Marks one student's work, in a temporary exercise. */
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { createTempDir, removeIfPossible } from '../../../base/cli/cleanup.ts'
import { isSystemError, UsageError } from '../../../base/cli/exit.ts'
import { ROOT } from '../../../base/cli/root.ts'
import { filesInSrc } from '../../../base/parts/imports.ts'
import { findEscapes } from '../../../sim/diagnose/escapes.ts'
import { workerUrl } from '../../../sim/explore/workers/worker-url.ts'
import { makeExercise } from '../../exercise/make.ts'
import { parseSymbol, readPlan } from '../../exercise/plan.ts'
import { addSupportFiles } from '../../exercise/support-files.ts'
import {
  exerciseTarget,
  type Target,
  upgradeCopiedSources,
} from '../../exercise/upgrade/upgrade.ts'
import { FROM_PART, type Sandbox } from '../runner/sandbox.ts'
import { SubmissionRunner } from '../runner/submission-runner.ts'
import { copySources, fillIn } from './assemble.ts'
import {
  isValidBaseline,
  isWorthExploring,
  type Mark,
  markFor,
  NOT_RUN,
  type Results,
} from './mark.ts'
import { MarkingRun, type Runner } from './marking-run.ts'
import { sandboxDoubts } from './sandbox-doubts.ts'
import type { Student } from './students.ts'
import { type Assignment, findSubmission, type Submission } from './submissions.ts'

const UPGRADED = 'the upgrade from an earlier release may have cost points'

export interface ClassOptions {
  readonly part: string
  /** Seeds for the explorer. */
  readonly seeds: number
  readonly scenarioSeeds: number
  /** Null runs the students' code with the teacher's rights. */
  readonly sandbox: Sandbox | null
  /** Starts a process for the student's code. */
  readonly startRunner?: () => Runner
}

export interface Row extends Mark {
  readonly student: string
  /** Empty if no code was found. */
  readonly path: string
  /** The first one. Empty if nothing failed. */
  readonly failure: string
}

/** The exercise before anyone has worked on it. */
interface Untouched extends Assignment {
  readonly folder: string
  readonly results: Results
  /** For the submissions that are from an earlier release. */
  readonly target: Target
}

/** Runs the tests on an untouched exercise, which exists until `use` is done. */
export function withUntouched<T>(
  options: ClassOptions,
  use: (untouched: Untouched) => Promise<T>,
): Promise<T> {
  const { part, scenarioSeeds } = options
  // This is our own code. It fills the caches, which a sandbox can only read.
  return inTempExercise({ ...options, sandbox: null }, async (folder, run) => {
    const { toWrite } = makeExercise({
      root: ROOT,
      part,
      folder,
      stage: 1,
      force: false,
    })
    await Promise.all([run.runTests(scenarioSeeds), workerUrl('worker')])
    run.close()
    if (!isValidBaseline(run)) {
      const reason = run.doubts[0] ?? run.firstFailure
      throw new UsageError(
        `cannot run the tests of ${part} itself; undo any edits to it, and try again. ${reason}`,
      )
    }
    const stubFiles = toWrite.map(({ symbol }) => basename(parseSymbol(symbol).file))
    const files = filesInSrc(folder).map((file) => basename(file))
    const assignedFiles = [...new Set(stubFiles)]
    const target = exerciseTarget(ROOT, part, folder)
    return use({ part, folder, files, assignedFiles, results: run, target })
  })
}

export function markStudent(
  dir: string,
  student: Student,
  untouched: Untouched,
  options: ClassOptions,
): Promise<Row> {
  const { part, seeds, scenarioSeeds } = options
  return inTempExercise(options, async (folder, run) => {
    const untested = (doubts: readonly string[], path = ''): Row => {
      const mark = markFor(untouched.results, NOT_RUN, { doubts, doubtsIfLow: [] })
      return { ...mark, student: student.name, path, failure: '' }
    }
    let submission: Submission
    let upgraded: string[]
    try {
      submission = findSubmission(dir, student, untouched)
      copySources(dir, submission, folder)
      upgraded = upgradeCopiedSources(folder, untouched.target) ? [UPGRADED] : []
    } catch (error) {
      if (!(error instanceof UsageError) && !isSystemError(error)) throw error
      return untested([error.message])
    }
    const { assignedFiles } = untouched
    const stubbed = fillIn(folder, untouched.folder).filter((file) =>
      assignedFiles.includes(file),
    )
    // The tests would run only our stubs.
    if (stubbed.length === assignedFiles.length) {
      const { doubts, doubtsIfLow, path } = submission
      return untested(
        [`found no ${assignedFiles.join(' or ')}`, ...doubts, ...doubtsIfLow],
        path,
      )
    }
    const missing = stubbed.map((file) => `${file} is missing, so its stubs were marked`)
    addSupportFiles(ROOT, part, folder)
    // The teacher may keep files of their own in the part.
    for (const name of readdirSync(folder))
      if (!['src', ...FROM_PART].includes(name)) removeIfPossible(join(folder, name))
    await run.runTests(scenarioSeeds)
    if (isWorthExploring(untouched.results, run)) await run.explore(seeds)
    const escapes = run.stages.length > 0 ? await findUnrepeatable(folder) : []
    const doubtsIfLow = [...submission.doubtsIfLow, ...upgraded, ...missing, ...escapes]
    if (options.sandbox)
      doubtsIfLow.push(...sandboxDoubts(folder, untouched.folder, run))
    const mark = markFor(untouched.results, run, { ...submission, doubtsIfLow })
    const failure = run.firstFailure ?? ''
    return { ...mark, student: student.name, path: submission.path, failure }
  })
}

/** Code that reads the real clock or random numbers may do better on another day. */
async function findUnrepeatable(folder: string): Promise<string[]> {
  const escapes = (await findEscapes(folder)).filter(
    ({ isDeferring, isHarmless }) => !isDeferring && !isHarmless,
  )
  return escapes.slice(0, 1).map(({ problem }) => problem)
}

/** @param use must create the folder. */
async function inTempExercise<T>(
  { part, sandbox, startRunner }: ClassOptions,
  use: (folder: string, run: MarkingRun) => Promise<T>,
): Promise<T> {
  const tempDir = createTempDir('raft-grade-')
  const folder = join(tempDir, part)
  const location = { root: ROOT, part, exercise: part, folder }
  // The links to the packages at the top of the clone, without the hidden caches.
  const packages = join(tempDir, 'node_modules')
  const filter = (path: string) => !basename(path).startsWith('.')
  cpSync(join(ROOT, 'node_modules/'), packages, { recursive: true, filter })
  const readable = sandbox && [...sandbox, folder, packages]
  const start = () => new SubmissionRunner(undefined, readable)
  const run = new MarkingRun(location, readPlan(ROOT, part), startRunner ?? start)
  try {
    return await use(folder, run)
  } finally {
    run.close()
    rmSync(tempDir, { recursive: true, force: true })
  }
}
