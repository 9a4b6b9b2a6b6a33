/** `npm run grade`: scores an exercise and explains its first failure. */
import { join, resolve } from 'node:path'
import { checkPathFor } from '../cli/checkout-path.ts'
import { program, wholeNumber } from '../cli/command.ts'
import { exitCodeOf, UsageError } from '../cli/exit.ts'
import { openPage } from '../cli/open.ts'
import { complain, say } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import { writeWhole } from '../cli/whole.ts'
import { writableFolder } from '../cli/writable.ts'
import { Saves } from '../dotest/saves.ts'
import { linkPackages } from '../parts/packages.ts'
import { comparedWithLast } from './before.ts'
import { Bench } from './bench.ts'
import { tellWhatIsNext } from './done.ts'
import { exerciseNamed } from './exercise.ts'
import { type Grade, grade } from './grade.ts'
import { junitOf, tell, tellRun } from './report.ts'

interface Options {
  readonly seeds: number
  readonly json: boolean
  readonly junit?: string
  readonly watch: boolean
  readonly open: boolean
}

const DEFAULT_SEEDS = 1_000
/** Seeds to try when searching for a counterexample. This takes a few seconds. */
const SHOW_SEEDS = 3_000
/** Fewer with --watch, since another save may be waiting. */
const WATCH_SEEDS = 500
/** The same number as in `npm test`. */
const SCENARIO_SEEDS = 10

const HELP = `
Runs the part's own tests stage by stage, each scenario with ten seeds, and then checks
many random fault schedules. Grading stops at the first failure. Time is virtual and the
seeds are fixed, so the same code always gets the same grade.

Examples:
  npm run grade -- exercises/part1                      show progress and the first failure
  npm run grade -- exercises/part1 --watch              grade again on every save
  npm run grade -- exercises/part1 --open               open the failure's timeline
  npm run grade -- exercises/part1 --seeds 10000        try more fault schedules
  npm run grade -- exercises/part1 --json --junit grade.xml

Exit codes:
  0  every stage passes
  1  a stage fails
  2  unknown exercise or option`

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  const command = program('npm run grade --')
    .description('Grades an exercise and explains the first failure.')
    .argument('<exercise>', 'exercises/part1, …')
    .option(
      '--seeds <n>',
      'number of random fault schedules to try',
      wholeNumber(1),
      DEFAULT_SEEDS,
    )
    .option('--json', 'write one JSON object instead of text', false)
    .option('--junit <file>', 'write a JUnit XML report for CI')
    .option('--watch', 'grade again whenever a file is saved', false)
    .option('--open', "open the failure's timeline in the browser", false)
    .addHelpText('after', HELP)
    .parse()
  const options = command.opts<Options>()
  checkPathFor('Vite', ROOT)
  const name = exerciseNamed(command.args[0] ?? '')
  if (!options.watch) return (await once(name, options)).percent === 100 ? 0 : 1
  if (options.json) throw new UsageError('--watch cannot be combined with --json')
  return watchOver(name, options)
}

async function once(name: string, options: Options, bench?: Bench): Promise<Grade> {
  const folder = join(ROOT, name)
  linkPackages(ROOT, folder)
  const outDir = join(writableFolder('timelines'), name, 'grade')
  const asked = { seeds: options.seeds, scenarioSeeds: SCENARIO_SEEDS }
  const showSeeds = options.watch ? WATCH_SEEDS : SHOW_SEEDS
  const graded = await grade({
    ...{ root: ROOT, name, folder, ...asked, outDir, showSeeds },
    ...(bench && { bench }),
    ...(!options.json && {
      onMissing: (sentence) => complain(`${sentence}; testing what you have so far …`),
      onGrade: (graded) => {
        tell(graded)
        const { mistake, kind } = graded.failure ?? {}
        if (mistake && !kind) complain('\nsearching for a counterexample …')
      },
    }),
  })
  if (options.json) say(JSON.stringify(graded))
  else if (graded.failure) tellRun(graded.failure)
  if (graded.percent === 100 && !options.json) {
    await tellWhatIsNext(ROOT, graded, outDir)
  }
  const lower = await comparedWithLast(graded, folder, join(outDir, 'last.json'))
  if (lower && !options.json) say(`\n${lower}`)
  if (options.junit) await writeWhole(resolve(options.junit), [await junitOf(graded)])
  const { failure } = graded
  if (options.open && failure?.timeline) await openPage(failure.timeline)
  return graded
}

/** Runs until the user interrupts it. */
async function watchOver(name: string, options: Options): Promise<never> {
  const saves = new Saves(join(ROOT, name))
  let ready = new Bench()
  for (;;) {
    await once(name, options, ready)
    ready = new Bench()
    complain('\nwatching for changes; press Ctrl-C to stop')
    await saves.next()
    say('')
  }
}
