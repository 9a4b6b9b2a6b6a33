/** `npm run grade`: scores an exercise and explains its first failure. */

import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Option } from 'commander'
import { assertPathSupported } from '../../base/cli/checkout-path.ts'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { writableFolder } from '../../base/cli/files/writable.ts'
import { openPage } from '../../base/cli/open.ts'
import { isWindows } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { describeMutedCall } from '../../base/cli/terminal/mute-console.ts'
import { printError, printLine, printVerbatim } from '../../base/cli/terminal/print.ts'
import { showProgress } from '../../base/cli/terminal/progress.ts'
import { prepareCopy } from '../../base/parts/prepare.ts'
import { resolveExercise, resolveMarkedPart } from './exercise.ts'
import { type Grade, type GradeOptions, grade } from './grade.ts'
import { printNextSteps } from './next-steps.ts'
import { rememberFailure } from './remember.ts'
import { formatJUnit, printCounterexample, printGrade, printSteps } from './report.ts'
import { sandboxFor } from './runner/sandbox.ts'
import { SubmissionRunner } from './runner/submission-runner.ts'
import { explainScoreDrop } from './score-drop.ts'

interface Options {
  readonly seeds: number
  readonly class?: string
  readonly sandbox: boolean
  readonly json: boolean
  readonly junit?: string
  readonly watch: boolean
  readonly open: boolean
}

const DEFAULT_SEEDS = 1_000
/** The most seeds to try when searching for a counterexample. */
const COUNTEREXAMPLE_SEEDS = 3_000
/** Fewer with --watch, since another save may be waiting. */
const WATCH_SEEDS = 500
/** The same number as in `npm test`. */
const SCENARIO_SEEDS = 10

const HELP = `
Runs the part's own tests stage by stage, each scenario with ten seeds, and then
checks many random fault schedules. Grading stops at the first failure. Time is
virtual and the seeds are fixed, so the same code always gets the same grade.

With --class, it runs every test on each student's own code, and prints a mark
from 0 to 100 and a status for each. The directory has a subdirectory per
student, or is a Canvas download. Their code runs in a sandbox, which on Linux
needs bubblewrap; see "The sandbox" in docs/teaching.md.

Examples:
  npm run grade -- exercises/part1                show progress and the first
                                                  failure
  npm run grade -- exercises/part1 --watch        grade again on every save
  npm run grade -- exercises/part1 --open         open the failure's timeline
  npm run grade -- exercises/part1 --seeds 10000  try more fault schedules
  npm run grade -- exercises/part1 --json --junit grade.xml
  npm run -s grade -- part2 --class submissions > marks.csv

Exit codes:
  0  every stage passes, or --class printed its marks
  1  a stage fails
  2  unknown exercise, directory or option, or --class has no working sandbox`

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const command = createProgram('npm run grade --')
    .description('Grades an exercise and explains the first failure.')
    .argument('<exercise>', 'exercises/part1, …; with --class, a part')
    .option(
      '--seeds <n>',
      'number of random fault schedules to try',
      integerOption(1),
      DEFAULT_SEEDS,
    )
    .option('--json', 'write one JSON object instead of text', false)
    .option('--junit <file>', 'write a JUnit XML report for CI')
    .option('--watch', 'grade again whenever a file is saved', false)
    .option('--open', "open the failure's timeline in the browser", false)
    .addOption(
      new Option(
        '--class <dir>',
        "mark each student's work in this directory, and print CSV",
      ).conflicts(['json', 'junit', 'watch', 'open']),
    )
    .option('--no-sandbox', "with --class, run students' code with your rights")
    .addHelpText('after', HELP)
    .parse()
  const options = command.opts<Options>()
  assertPathSupported('Vite', ROOT)
  if (options.class !== undefined) {
    // A student's own `fs` calls may work only on Unix.
    if (isWindows())
      throw new UsageError("--class doesn't run on native Windows; use WSL 2")
    const part = resolveMarkedPart(command.args[0] ?? '')
    const { formatSheet, markClass, summarize } = await import('./class/mark-sheet.ts')
    const sandbox = options.sandbox ? sandboxFor(part) : null
    const seeds = { seeds: options.seeds, scenarioSeeds: SCENARIO_SEEDS }
    const rows = await markClass(options.class, { part, sandbox, ...seeds })
    printVerbatim(formatSheet(rows))
    printError(summarize(rows))
    return 0
  }
  const name = resolveExercise(command.args[0] ?? '')
  if (!options.watch) return gradeOnce(name, options, openPage)
  if (options.json) throw new UsageError('--watch cannot be combined with --json')
  return gradeOnEverySave(name, options)
}

/** @returns the exit code. */
async function gradeOnce(
  name: string,
  options: Options,
  open: (url: string) => Promise<void>,
  runner?: SubmissionRunner,
): Promise<number> {
  const folder = join(ROOT, name)
  prepareCopy(ROOT, name)
  const outDir = outDirOf(name)
  const settings: GradeOptions = {
    root: ROOT,
    name,
    folder,
    seeds: options.seeds,
    scenarioSeeds: SCENARIO_SEEDS,
    outDir,
    counterexampleSeeds: options.watch ? WATCH_SEEDS : COUNTEREXAMPLE_SEEDS,
    onMutedOutput: (call) => printError(describeMutedCall(call)),
    onResult: (failure) => rememberFailure(name, failure),
    ...(runner && { runner }),
  }
  let repeatHint = () => {}
  const graded = options.json
    ? await grade(settings)
    : await gradeWithProgress(settings, (soFar) => {
        repeatHint = printGrade(soFar)
      })
  if (options.json) printVerbatim(JSON.stringify(graded))
  else if (graded.failure) printCounterexample(graded.failure)
  if (graded.percent === 100 && !options.json) {
    await printNextSteps(ROOT, graded, outDir)
  }
  const scoreDropNote = await explainScoreDrop(graded, folder, join(outDir, 'last.json'))
  if (scoreDropNote && !options.json) printLine(`\n${scoreDropNote}`)
  repeatHint()
  if (options.junit)
    await writeFileAtomic(resolve(options.junit), [await formatJUnit(graded)])
  if (options.open && graded.failure) {
    const timeline = graded.failure.run?.timeline ?? graded.failure.timeline
    if (timeline) await open(timeline)
    else printError('This failure has no timeline to open.')
  }
  return graded.percent === 100 ? 0 : 1
}

async function gradeWithProgress(
  settings: GradeOptions,
  onGrade: (graded: Grade) => void,
): Promise<Grade> {
  let [task, schedules] = ['loading', 0]
  let hasPrintedSteps = false
  const progress = await showProgress(null, () =>
    schedules > 0 ? `${task}: ${schedules} fault schedules tried` : `${task} …`,
  )
  progress.update(0)
  return await grade({
    ...settings,
    onMissing: (message) => printError(`${message}; testing what you have so far …`),
    onStage: (index, count) => {
      task = `testing stage ${index + 1} of ${count}`
    },
    onSearchProgress: (count) => {
      schedules += count
    },
    onBlame: (steps) => {
      if (steps) printSteps(steps)
      hasPrintedSteps = steps !== null
      task = `${steps ? '' : 'a test failed; '}looking for the method at fault`
      schedules = 0
    },
    onGrade: (graded) => {
      if (!hasPrintedSteps) printSteps(graded.steps)
      onGrade(graded)
      const { mistake: suspect, kind } = graded.failure ?? {}
      if (suspect && !kind) printError('\nsearching for a counterexample …')
      task = 'searching'
      schedules = 0
    },
  }).finally(progress.stop)
}

function outDirOf(exercise: string): string {
  return join(writableFolder('timelines'), exercise, 'grade')
}

/** Runs until the user interrupts it. */
async function gradeOnEverySave(name: string, options: Options): Promise<number> {
  let warmRunner = new SubmissionRunner()
  // Loaded lazily, because it brings in a web server.
  const { rerunOnSave } = await import('../dotest/watch/watch.ts')
  return await rerunOnSave({
    root: ROOT,
    part: name,
    open: openPage,
    async run(show) {
      // Each failure has its own page, but one tab should follow them all.
      const showInOneTab = async (url: string) => {
        const latest = join(outDirOf(name), 'latest.html')
        await writeFileAtomic(latest, [readFileSync(new URL(url), 'utf8')])
        await show(pathToFileURL(latest).href)
      }
      const exitCode = await gradeOnce(name, options, showInOneTab, warmRunner)
      warmRunner = new SubmissionRunner()
      return exitCode
    },
  })
}
