/** Shows how far a reader's own part is, and what fails first. */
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
/** Seeds to search for a run that shows a mistake: some seconds of work. */
const SHOW_SEEDS = 3_000
/** The same with --watch, when the next save may be waiting. */
const WATCH_SEEDS = 500
/** The same number as in `npm test`. */
const SCENARIO_SEEDS = 10

const HELP = `
Stage by stage, by the tests of the part itself: each scenario over ten seeds, then the
explorer over many schedules of faults. It stops at what fails first. The same code gets the
same grade: time is virtual, and the seeds are always these.

Examples:
  npm run grade -- exercises/part1                      what holds, and what fails first
  npm run grade -- exercises/part1 --watch              the same whenever you save
  npm run grade -- exercises/part1 --open               and the timeline of the failure
  npm run grade -- exercises/part1 --seeds 10000        more schedules of faults
  npm run grade -- exercises/part1 --json --junit grade.xml

Exit codes:
  0  all of it holds
  1  something fails
  2  there is no such exercise or option`

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  const command = program('npm run grade --')
    .description('Says how far an exercise is, what fails first, and why.')
    .argument('<exercise>', 'exercises/part1, …')
    .option(
      '--seeds <n>',
      'schedules of faults to go through',
      wholeNumber(1),
      DEFAULT_SEEDS,
    )
    .option('--json', 'write one JSON object instead of text', false)
    .option('--junit <file>', 'write a report that CI understands')
    .option('--watch', 'grade again whenever a file is saved', false)
    .option('--open', 'open the timeline of the failure in the browser', false)
    .addHelpText('after', HELP)
    .parse()
  const options = command.opts<Options>()
  checkPathFor('Vite', ROOT)
  const name = exerciseNamed(command.args[0] ?? '')
  if (!options.watch) return (await once(name, options)).percent === 100 ? 0 : 1
  if (options.json)
    throw new UsageError('--watch is for people, and --json for programs')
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
        if (mistake && !kind) complain('\nlooking for a run that shows it …')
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

/** Grades again after each save, until it is ended. */
async function watchOver(name: string, options: Options): Promise<never> {
  const saves = new Saves(join(ROOT, name))
  let ready = new Bench()
  for (;;) {
    await once(name, options, ready)
    ready = new Bench()
    complain('\nwaiting for a file to be saved; Ctrl-C ends')
    await saves.next()
    say('')
  }
}
