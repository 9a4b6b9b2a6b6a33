/** Mutation testing: changes a part in small ways, and reports what no test catches. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { InvalidArgumentError, Option } from 'commander'
import { assertPathSupported } from '../../base/cli/checkout-path.ts'
import { createTempDir } from '../../base/cli/cleanup.ts'
import { createProgram } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { ROOT } from '../../base/cli/root.ts'
import {
  mergeShards,
  type ShardOptions,
  saveShard,
  withShardOptions,
} from '../../base/cli/shard.ts'
import {
  colorize,
  colorizeDiff,
  printError,
  printLine,
} from '../../base/cli/terminal/print.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { listFilesRecursively } from '../../base/parts/files.ts'
import { listParts, rejectLearnerCode } from '../../base/parts/find.ts'
import { classifyMutants, EQUIVALENTS_FILE, readEquivalents } from './equivalents.ts'
import { type Mutant, toMutant } from './mutant.ts'
import { linesOfShard } from './shard-ranges.ts'

/** The percentage of non-equivalent mutants that the tests must kill. */
const MIN_MUTATION_SCORE = 97

const EXIT_LOW_SCORE = 1

const HELP = `
StrykerJS generates the mutants: a condition that is always true, a + instead of
a -, an empty method body. Each mutant runs against the tests that cover it, and
is killed as soon as one fails. If a mutant survives, add a test that kills it.
If it can't affect behavior, list it in ${EQUIVALENTS_FILE} with the
reason.

Examples:
  npm run mutants -- part3                     every file in part 3 (slow)
  npm run mutants -- part3 --file src/raft.ts  one file
  npm run mutants -- part3 --file src/raft.ts --lines 240-257,260-280
                                               only these lines
  npm run mutants -- part3 --shard 2/8 --out 2.json
                                               the second of eight shards
  npm run mutants -- --merge *.json            merge the results of all shards

Exit codes:
  0  in every file, the tests kill at least ${MIN_MUTATION_SCORE}% of the non-equivalent mutants
  1  at least one file scores lower
  2  unknown part, file or option, or the tests fail without any mutation`

/** Identifies this command in shard result files. */
const COMMAND_NAME = 'mutants'

interface Options extends ShardOptions {
  readonly file?: string
  /** Like `240-257`. */
  readonly lines?: readonly string[]
}

/** Identical for every shard. */
interface MutationTask {
  readonly part: string
  /** Null for all files. */
  readonly file: string | null
}

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const program = createProgram('npm run mutants --')
    .description('Runs mutation testing on a part, to find gaps in its tests.')
    .argument('[part]', 'part1, part2, …')
    .option('--file <file>', 'only this file of the part, like src/raft.ts')
    .addOption(
      new Option(
        '--lines <ranges>',
        'only these lines of the file, like 240-257,260-280',
      )
        .argParser(parseRanges)
        .conflicts('shard'),
    )
    .addHelpText('after', HELP)
  const command = withShardOptions(program, ['file', 'lines']).parse()
  const [part = ''] = command.args
  const options = command.opts<Options>()
  if (!options.merge) return runMutationTests(part, options)
  const { asked, found } = mergeShards<MutationTask, Mutant[]>(
    COMMAND_NAME,
    options.merge,
  )
  return printReport(
    asked.part,
    filesToMutate(asked.part, asked.file),
    found.flat(),
    true,
  )
}

function parseRanges(text: string): string[] {
  const ranges = text.split(',')
  const invalid = ranges.find((range) => {
    const [, first, last] = /^([1-9]\d*)-(\d+)$/.exec(range) ?? []
    return first === undefined || Number(first) > Number(last)
  })
  if (invalid === undefined) return ranges
  throw new InvalidArgumentError(`"${invalid}" is not a range of lines like 240-257.`)
}

async function runMutationTests(part: string, options: Options): Promise<number> {
  const { file = null, lines, shard } = options
  const files = filesToMutate(part, file)
  if (lines && file === null) {
    throw new UsageError('--lines needs --file, to say which file the lines are in')
  }
  const readSource = (name: string) => readFileSync(join(ROOT, part, name), 'utf8')
  const ranges = shard
    ? linesOfShard(files, readSource, shard)
    : lines?.map((range) => `${files[0]}:${range}`)
  const mutants = await runStryker(part, ranges ?? files)
  const mutatedFiles = files.filter(
    (name) => !ranges || ranges.some((r) => r.startsWith(name)),
  )
  const exitCode = printReport(part, mutatedFiles, mutants, !ranges)
  await saveShard<MutationTask, Mutant[]>(options, {
    of: COMMAND_NAME,
    asked: { part, file },
    found: mutants,
  })
  return exitCode
}

/**
 * @param mutate files of the part; a range of lines may follow: `src/raft.ts:240-257`.
 * @throws UsageError when the tests fail without any change.
 */
async function runStryker(part: string, mutate: string[]): Promise<Mutant[]> {
  assertPathSupported('Vite', ROOT)
  assertPathSupported('StrykerJS', ROOT)
  // It is slow to load, so report bad arguments first.
  const { Stryker } = await import('@stryker-mutator/core')
  const configFile = join(import.meta.dirname, 'stryker.config.ts')
  const tempDirName = createTempDir('raft-mutants-')
  const originalCwd = process.cwd()
  // StrykerJS treats the working directory as the project root.
  process.chdir(join(ROOT, part))
  const stryker = new Stryker({ configFile, mutate, tempDirName })
  const results = await stryker.runMutationTest().catch((error: Error) => {
    throw new UsageError(
      `mutation testing failed for ${part} (${error.message}); ` +
        `check that its tests pass with ${unbroken(`npx vitest run --project ${part}`)}`,
    )
  })
  process.chdir(originalCwd)
  return results.filter(({ status }) => status !== 'Ignored').map(toMutant)
}

function filesToMutate(part: string, file: string | null): string[] {
  rejectLearnerCode(part, 'mutation testing checks our tests against our code')
  const parts = listParts(ROOT)
  if (!parts.includes(part)) {
    throw new UsageError(`there is no part "${part}"; there are ${parts.join(', ')}`)
  }
  const sources = listFilesRecursively(join(ROOT, part, 'src')).map(
    (path) => `src/${path}`,
  )
  // Only the server's tests reach that file, and they don't run here.
  if (file === null) return sources.filter((path) => path !== 'src/api.ts')
  if (sources.includes(file)) return [file]
  throw new UsageError(`${part} has no file "${file}"; it has ${sources.join(', ')}`)
}

/** @returns the exit code. */
function printReport(
  part: string,
  fileNames: readonly string[],
  mutants: readonly Mutant[],
  isComplete: boolean,
): number {
  const files = fileNames.map((name) => join(part, name))
  const width = Math.max(...files.map((file) => file.length))
  const results = files.map((file) => {
    const fileMutants = mutants.filter((mutant) => mutant.file === file)
    const { survivors, equivalents, problems } = classifyMutants(
      file,
      fileMutants,
      readEquivalents(),
    )
    for (const survivor of survivors) printSurvivor(survivor)
    // In a partial run, entries for other lines would look stale.
    if (isComplete) for (const problem of problems) printError(problem)
    const total = fileMutants.length - equivalents.length
    const killed = total - survivors.length
    const percent = total === 0 ? 100 : (100 * killed) / total
    const score = `${killed} of ${total} mutants killed (${percent.toFixed(1)}%)`
    const equivalentsNote = `${equivalents.length} more are equivalent`
    return { percent, text: `${file.padEnd(width)}  ${score}; ${equivalentsNote}` }
  })
  for (const { text } of results) printLine(text)
  return results.every(({ percent }) => percent >= MIN_MUTATION_SCORE)
    ? 0
    : EXIT_LOW_SCORE
}

function printSurvivor({ file, line, symbol, diff }: Mutant): void {
  printLine(colorize('bold', `${file}:${line} ${symbol}`))
  printLine(`${colorizeDiff(diff)}\n`)
}
