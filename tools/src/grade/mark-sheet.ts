/** `npm run grade -- partN --class DIR`: marks each student's work, as a row of CSV. */
import { rmSync, statSync } from 'node:fs'
import { availableParallelism, totalmem } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { stringify } from 'csv-stringify/sync'
import pLimit from 'p-limit'
import { createTempDir } from '../cli/cleanup.ts'
import { isSystemError, UsageError } from '../cli/exit.ts'
import { printError } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import { makeExercise } from '../exercise/make.ts'
import { readPlan } from '../exercise/plan.ts'
import { addSupportFiles } from '../exercise/support-files.ts'
import { pluralize } from '../testlog/plural.ts'
import { warnIfSolutionIsEdited } from './diagnosis.ts'
import { markFor } from './mark.ts'
import { MarkingRun } from './marking-run.ts'
import { MEMORY_LIMIT_MB } from './protocol.ts'
import { copySources, findSources, listEntries } from './submissions.ts'

interface ClassOptions {
  readonly part: string
  /** Seeds for the explorer. */
  readonly seeds: number
  readonly scenarioSeeds: number
}

interface Result {
  readonly mark: number
  readonly passed: number
  readonly total: number
  /** Empty if nothing failed. */
  readonly failure: string
}

type Row = Result & { readonly student: string }

/** Each stage's tests that earn points. */
type CountedTests = readonly (readonly string[])[]

const MAX_FAILURE_CHARS = 300

/** Prints its progress on stderr. @throws UsageError if there is nothing to mark. */
export async function markClass(dir: string, options: ClassOptions): Promise<Row[]> {
  const students = listStudents(dir)
  for (const warning of warnIfSolutionIsEdited(options.part)) printError(warning)
  printError(`marking ${pluralize(students.length, 'submission')} of ${options.part} …`)
  const counted = await findCountedTests(options)
  // One student's memory leak must not get another's process killed.
  const fitInMemory = Math.floor(totalmem() / (1.5 * MEMORY_LIMIT_MB * 2 ** 20))
  const limit = pLimit(Math.max(1, Math.min(availableParallelism(), fitInMemory)))
  let doneCount = 0
  return limit.map(students, async (student) => {
    const result = await markSubmission(join(dir, student), counted, options)
    doneCount += 1
    printError(`  ${doneCount}/${students.length}  ${student}: ${result.mark}`)
    return { student, ...result }
  })
}

export function formatSheet(rows: Row[]): string {
  return stringify(rows, {
    header: true,
    columns: ['student', 'mark', 'passed', 'total', 'failure'],
    escape_formulas: true,
    // Some spreadsheets also split cells at these.
    quoted_match: /[;\t]/,
    eof: false,
  })
}

function listStudents(dir: string): string[] {
  const advice = '--class takes a directory with one subdirectory per student'
  if (!statSync(dir, { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(`${dir} is not a directory; ${advice}`)
  const { folders, files } = listEntries(dir)
  for (const file of files)
    printError(`warning: skipping ${file}, which is not a directory`)
  if (folders.length === 0) throw new UsageError(`${dir} has no submissions; ${advice}`)
  return folders
}

/** A test that an untouched exercise passes says nothing about the student's work. */
function findCountedTests({ part, scenarioSeeds }: ClassOptions): Promise<CountedTests> {
  return inTempExercise(part, async (folder, run) => {
    makeExercise({ root: ROOT, part, folder, stage: 1, force: false })
    await run.runTests(scenarioSeeds)
    if (run.stages.length === 0 || run.hasGivenUp)
      throw new UsageError(
        `${part} itself is broken; undo your edits to it. ${run.firstFailure}`,
      )
    return run.stages.map((tests) => tests.filter((name) => run.failures.has(name)))
  })
}

function markSubmission(
  submission: string,
  counted: CountedTests,
  { part, seeds, scenarioSeeds }: ClassOptions,
): Promise<Result> {
  return inTempExercise(part, async (folder, run) => {
    try {
      copySources(findSources(submission, part), join(folder, 'src'))
    } catch (error) {
      if (!(error instanceof UsageError) && !isSystemError(error)) throw error
      return { mark: 0, passed: 0, total: counted.flat().length, failure: error.message }
    }
    addSupportFiles(ROOT, part, folder)
    await run.runTests(scenarioSeeds)
    const tally = (tests: readonly string[]) => ({
      passed: tests.filter((name) => run.passed.has(name)).length,
      total: tests.filter((name) => !run.skipped.has(name)).length,
    })
    const { passed, total } = tally(counted.flat())
    const passesExplorer = passed > 0 && !run.hasGivenUp && (await run.explore(seeds))
    const failure = toCell(run.firstFailure ?? '')
    const stages = counted.map(tally)
    const mark = markFor({ stages, passesExplorer, hasFailure: failure !== '' })
    return { mark, passed, total, failure }
  })
}

/** @param use must create the folder. */
async function inTempExercise<T>(
  part: string,
  use: (folder: string, run: MarkingRun) => Promise<T>,
): Promise<T> {
  const tempDir = createTempDir('raft-grade-')
  const folder = join(tempDir, part)
  const location = { root: ROOT, part, exercise: part, folder }
  const run = new MarkingRun(location, readPlan(ROOT, part))
  try {
    return await use(folder, run)
  } finally {
    run.close()
    rmSync(tempDir, { recursive: true, force: true })
  }
}

/** A file error names a temporary directory, which would differ from sheet to sheet. */
function toCell(failure: string): string {
  return stripVTControlCharacters(failure.slice(0, MAX_FAILURE_CHARS)).replaceAll(
    /[^\s'"]*raft-grade-[^\s'"]*/g,
    '…',
  )
}
