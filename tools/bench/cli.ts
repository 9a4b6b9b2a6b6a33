/** Runs one benchmark, beside something to compare it with: `npm run bench`. */
import { program } from '../src/cli/command.ts'
import { exitCodeOf, UsageError } from '../src/cli/exit.ts'
import { say } from '../src/cli/print.ts'
import type { Run } from './benchmark.ts'

/** The subject of each benchmark. */
const BENCHMARKS: Readonly<Record<string, string>> = {
  throughput: 'part 3: entries a second, and how long a commit takes',
  links: 'part 3 over slow links, a silent one, and beside a busy core',
  kv: 'parts: puts and gets a second, and how long they take',
  snapshots: 'what snapshots cost part 6, and what they save',
  downtime: 'how long clients are without service when the leader is killed',
  overload: 'throughput under too much load, and with many connections',
  day: 'whether memory or files grow, and how long operations take',
  every: 'how many states a second the search through every order tries',
  tests: 'how long a reader waits for tests',
  viz: 'how long the timeline takes to write, open and use',
  playground: 'how many frames a second the playground draws',
}

/** Only the requested one is loaded. */
const FILES: Readonly<Record<string, () => Promise<{ readonly run: Run }>>> = {
  throughput: () => import('./throughput.ts'),
  links: () => import('./links.ts'),
  kv: () => import('./kv.ts'),
  snapshots: () => import('./snapshots.ts'),
  downtime: () => import('./downtime.ts'),
  overload: () => import('./overload.ts'),
  day: () => import('./day.ts'),
  every: () => import('./every.ts'),
  tests: () => import('./tests.ts'),
  viz: () => import('./viz.ts'),
  playground: () => import('./playground.ts'),
}

const FIRST = 'throughput'

const HELP = `Usage: npm run bench -- [NAME] [options]

Measures, beside what it compares with in the same run:

${Object.entries(BENCHMARKS)
  .map(([name, what]) => `  ${name.padEnd(12)}${what}`)
  .join('\n')}

Without a name it is ${FIRST}. npm run bench -- NAME --help lists the options.`

process.exitCode = await exitCodeOf(async () => {
  const [first = '', ...others] = process.argv.slice(2)
  if (first === '--help' || first === '-h') {
    say(HELP)
    return 0
  }
  const isNamed = first !== '' && !first.startsWith('-')
  const name = isNamed ? first : FIRST
  const load = Object.hasOwn(FILES, name) ? FILES[name] : undefined
  if (!load) {
    const names = Object.keys(BENCHMARKS).join(', ')
    throw new UsageError(`there is no benchmark "${name}"; there are ${names}`)
  }
  const { run } = await load()
  const command = program(`npm run bench -- ${name}`)
  command.description(`Measures ${BENCHMARKS[name]}.`)
  return run(command, isNamed ? others : process.argv.slice(2))
})
