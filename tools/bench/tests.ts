/**
 * Measures how long a reader waits for the full suite, for one test, and for the
 * timeline after an edit. Then times each part's tests in three ways: in virtual time
 * including startup (compared with the Go original, which really sleeps), with the tests
 * that use real sockets, disks and processes, and over many seeds.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { createTempDir } from '../src/base/cli/cleanup.ts'
import { UsageError } from '../src/base/cli/exit.ts'
import { ROOT } from '../src/base/cli/root.ts'
import { printLine } from '../src/base/cli/terminal/print.ts'
import { listParts, rejectLearnerCode } from '../src/base/parts/find.ts'
import { type BenchmarkMain, countOption } from './benchmark.ts'
import { measureEditLoop } from './edit-loop.ts'
import { MACHINE_SUMMARY } from './report.ts'

const VITEST_PATH = join(ROOT, 'node_modules/vitest/vitest.mjs')

/** Wall time of the Go original's suites on a two-core machine. */
const GO_SECONDS: Readonly<Record<string, number>> = {
  part1: 8.2,
  part2: 14.5,
  part3: 36.5,
}

const HELP = `
Examples:
  npm run bench -- tests part4 --seeds 100

Exit codes:
  0  all tests passed
  1  a test failed, or a part's tests could not be loaded
  2  unknown part or option`

export const run: BenchmarkMain = async (command, args) => {
  command
    .argument('[part...]', 'parts to measure (default: all)')
    .addOption(countOption('--seeds <n>', 'seeds for the last measurement', 1_000))
    .addHelpText('after', HELP)
    .parse(args, { from: 'user' })
  const parts = chosenParts(command.args)
  const { seeds } = command.opts<{ seeds: number }>()
  printLine(MACHINE_SUMMARY)
  if (command.args.length === 0) printLine(`${await measureEditLoop()}\n`)
  const outcomes: boolean[] = []
  for (const part of parts) outcomes.push(await measure(part, seeds))
  return outcomes.includes(false) ? 1 : 0
}

function chosenParts(names: readonly string[]): string[] {
  const parts = listParts(ROOT)
  for (const name of names) {
    if (parts.includes(name)) continue
    rejectLearnerCode(name, 'this benchmark times our own test suite')
    throw new UsageError(`there is no part "${name}"; there are ${parts.join(', ')}`)
  }
  return parts.filter((part) => names.length === 0 || names.includes(part))
}

/** @returns whether all tests passed. */
async function measure(part: string, seeds: number): Promise<boolean> {
  const virtualTimeArgs = ['--tagsFilter=!real-time']
  await runTests(part, virtualTimeArgs) // Warms the compile cache.
  const virtualRun = await runTests(part, virtualTimeArgs)
  const goSeconds = GO_SECONDS[part]
  const goBaseline = goSeconds === undefined ? '' : `; the Go original: ${goSeconds} s`
  printLine(`${part}: virtual-time tests took ${virtualRun.text}${goBaseline}`)
  const fullRun = await runTests(part, [])
  printLine(`${part}: all tests took ${fullRun.text}`)
  const manySeeds = await runTests(part, virtualTimeArgs, { RAFT_SEEDS: `${seeds}` })
  printLine(`${part}: virtual-time tests with ${seeds} seeds took ${manySeeds.text}`)
  return virtualRun.succeeded && fullRun.succeeded && manySeeds.succeeded
}

async function runTests(
  part: string,
  options: readonly string[],
  env: Record<string, string> = {},
) {
  const file = join(createTempDir('raft-bench-'), 'results.json')
  const reporterArgs = ['--reporter=json', `--outputFile=${file}`]
  const args = ['run', '--project', part, ...options, ...reporterArgs]
  const { exitCode, durationMs } = await execa(
    process.execPath,
    [VITEST_PATH, ...args],
    {
      cwd: ROOT,
      env,
      stdio: ['ignore', 'ignore', 'inherit'],
      reject: false,
    },
  )
  const results = JSON.parse(readFileSync(file, 'utf8'))
  const { numPassedTests: passed, numFailedTests: failed } = results
  const seconds = (durationMs / 1_000).toFixed(1)
  return {
    text: `${seconds} s (${passed} passed, ${failed} failed)`,
    // A file that fails to load reports no failed tests.
    succeeded: exitCode === 0 && passed > 0,
  }
}
