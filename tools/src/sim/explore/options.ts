import { resolve } from 'node:path'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import { UsageError } from '../../base/cli/exit.ts'
import { writableFolder } from '../../base/cli/files/writable.ts'
import { MAX_SEED, parseInteger } from '../../base/cli/numbers.ts'
import { type ShardOptions, shardRange, withShardOptions } from '../../base/cli/shard.ts'
import { workerCount } from '../../base/cli/workers.ts'
import type { Bounds } from '../model-check/search.ts'
import { type ExplorerFaultName, FAULT_KINDS } from './schedules/schedule.ts'

const DEFAULT_OUT_DIR = 'timelines/explore'

/** The exit code when a violation was found. */
export const EXIT_VIOLATION = 1
/** The exit code when there was no violation, but the search was incomplete. */
export const EXIT_INCONCLUSIVE = 3
/** With fewer seeds than this, a missed coverage goal means nothing. */
export const SEEDS_FOR_FULL_COVERAGE = 100_000

export const MAX_SERVERS = 7
export const MAX_DURATION_S = 3600
const DEFAULT_SEEDS = 1000
/** Long enough for about twenty elections. */
const DEFAULT_DURATION_S = 5

/** For `--model-check`. */
const DEFAULT_LIMIT_S = 60

/** The model checker's options. */
export interface ModelCheckOptions extends Partial<Bounds> {
  readonly servers?: number
  readonly duplicates?: number
  readonly after?: readonly string[]
  /** In seconds. */
  readonly limit: number
}

export interface ExploreOptions extends ShardOptions, ModelCheckOptions {
  readonly modelCheck?: boolean
  readonly seeds: number
  readonly from: number
  readonly duration: number
  readonly faults?: readonly ExplorerFaultName[]
  readonly lease?: boolean
  readonly jobs: number
  readonly keepGoing: boolean
  readonly json: boolean
  readonly replay?: string
  readonly outDir: string
  readonly open: boolean
}

const HELP = `
Each seed generates a cluster, a workload and a fault schedule, and runs them in
virtual time. The invariants from Figure 3 of the paper are checked after every
event. Once the faults stop, the servers must elect a leader and catch up.

Examples:
  npm run explore -- part3                        1000 seeds, on several cores
  npm run explore -- part3 --seeds 100000 --json  more seeds, with JSON output
  npm run explore -- part3 --seeds 1 --from 17    only seed 17
  npm run explore -- part2 --servers 5 --faults loss,partition
  npm run explore -- part5 --lease                with lease reads
  npm run explore -- part3 --shard 2/8 --out 2.json
                                                  the second of eight shards
  npm run explore -- --merge *.json               combine the shards' results
  npm run explore -- --replay timelines/explore/part3-seed-17.json
  npm run explore -- part1 --model-check          every interleaving of three
                                                  servers
  npm run explore -- part1 --timeouts 3 --limit 600
                                                  model check with larger bounds
  npm run explore -- part2 --after "a leader of term 1 has an entry that nobody else has"

Exit codes:
  0  no violation was found
  1  a violation was found
  2  invalid part, option or file
  3  inconclusive: an unrestricted search of at least 100,000 seeds missed a
     coverage goal (such as a split vote; the report lists them all), or
     --model-check reached no verdict (the output says why)`

export function exploreCommand(): Command {
  const base = createProgram('npm run explore --')
    .description('Searches for fault schedules that make a part violate an invariant.')
    .argument('[part]', 'part1, part2, …')
  const searchCommand = withSearchOptions(base, DEFAULT_SEEDS)
  const explore = withShardOptions(searchCommand, [...SEED_OPTIONS, 'replay'])
    .addOption(
      new Option(
        '--replay <file>',
        'replay a saved case instead of running seeds',
      ).conflicts([...SEED_OPTIONS, 'json', 'shard', 'out']),
    )
    .option('--keep-going', 'run all seeds, even after a violation', false)
    .addHelpText('after', HELP)
  return withModelCheckOptions(explore)
}

/** Adds the model checker's options. Setting a bound implies `--model-check`. */
function withModelCheckOptions(command: Command): Command {
  const searchOptions = [...SEED_OPTIONS, 'replay', 'merge', 'shard', 'out']
  const conflicts = searchOptions.filter((name) => name !== 'servers')
  const modelCheckOption = (flags: string, description?: string) =>
    new Option(flags, description).conflicts(conflicts).implies({ modelCheck: true })
  const bounds = {
    timeouts: 'election timeouts (default: 2)',
    heartbeats: 'heartbeat rounds, not counting a new leader’s first round (default: 0)',
    commands: 'commands (default: 1 in part 2, otherwise 0)',
    crashes: 'crashes (default: 1 in part 3, otherwise 0)',
    duplicates: 'duplicated messages (default: 0)',
  }
  command.addOption(
    modelCheckOption(
      '--model-check',
      'check every interleaving in a small cluster, without seeds',
    ),
  )
  for (const [name, boundHelp] of Object.entries(bounds)) {
    const description = `with --model-check: maximum ${boundHelp}`
    command.addOption(
      modelCheckOption(`--${name} <n>`, description).argParser(integerOption(0)),
    )
  }
  return command
    .addOption(
      modelCheckOption(
        '--after <state...>',
        'with --model-check: start from this state',
      ),
    )
    .option(
      '--limit <s>',
      'with --model-check: time limit in seconds',
      integerOption(1),
      DEFAULT_LIMIT_S,
    )
}

/** The options that don't apply to a saved case or to merged shards. */
const SEED_OPTIONS = [
  'seeds',
  'from',
  'duration',
  'servers',
  'faults',
  'lease',
  'jobs',
  'keepGoing',
]

/** Adds the options shared by all seed searches. */
export function withSearchOptions(command: Command, defaultSeeds: number): Command {
  const kinds = FAULT_KINDS.join(', ')
  return command
    .option('--seeds <n>', 'number of seeds to run', integerOption(1), defaultSeeds)
    .option('--from <seed>', 'the first seed', integerOption(0), 1)
    .option(
      '--duration <s>',
      'length of the fault phase, in simulated seconds',
      parseDuration,
      DEFAULT_DURATION_S,
    )
    .option(
      '--servers <n>',
      `cluster size, from 1 to ${MAX_SERVERS} (default: chosen by the seed)`,
      parseClusterSize,
    )
    .option(
      '--faults <kinds>',
      `a list such as pause,cut, chosen from: ${kinds} (default: all that the part supports)`,
      parseFaultKinds,
    )
    .option(
      '--lease',
      'serve reads under a leader lease, and keep clock drift within its limit',
    )
    .addOption(
      new Option('--jobs <n>', 'worker threads')
        .default(workerCount(), 'one per core, and at most one per 2 GB of memory')
        .argParser(integerOption(1)),
    )
    .option('--json', 'print one JSON object instead of text', false)
    .option(
      '--out-dir <dir>',
      'directory for saved cases and timelines',
      DEFAULT_OUT_DIR,
    )
    .option('--no-open', 'do not open the timeline in the browser')
}

/** The default has a fallback, so that a read-only checkout never loses a failing case. */
export function resolveOutDir({ outDir }: Pick<ExploreOptions, 'outDir'>): string {
  return outDir === DEFAULT_OUT_DIR
    ? writableFolder(outDir, process.cwd())
    : resolve(outDir)
}

/** The flags that must be repeated for a seed to produce the same schedule. */
export function formatSeedFlags(options: ExploreOptions): string {
  const { duration, servers, faults, lease } = options
  return [
    duration === DEFAULT_DURATION_S ? '' : ` --duration ${duration}`,
    servers === undefined ? '' : ` --servers ${servers}`,
    faults === undefined ? '' : ` --faults ${faults.join(',')}`,
    lease ? ' --lease' : '',
  ].join('')
}

/** The parameters of a search that is sharded across machines. */
export interface ShardedSearch
  extends Pick<ExploreOptions, 'seeds' | 'from' | 'duration' | 'keepGoing' | 'lease'> {
  readonly part: string
  /** Null if the seed decides. */
  readonly servers: number | null
  readonly faults: readonly ExplorerFaultName[] | null
}

export function toShardedSearch(part: string, options: ExploreOptions): ShardedSearch {
  const {
    seeds,
    from,
    duration,
    keepGoing,
    lease,
    servers = null,
    faults = null,
  } = options
  const optional = lease && { lease }
  return { part, seeds, from, duration, keepGoing, ...optional, servers, faults }
}

/** Rebuilds the options of a sharded search. */
export function fromShardedSearch(
  { part: _, servers, faults, ...search }: ShardedSearch,
  localOptions: ExploreOptions,
): ExploreOptions {
  return {
    ...localOptions,
    ...search,
    ...(servers !== null && { servers }),
    ...(faults !== null && { faults }),
  }
}

/** This shard's range of seeds. Each seed belongs to exactly one shard. */
export function shardSeedRange(options: ExploreOptions): {
  from: number
  seeds: number
} {
  const { from, seeds, shard } = options
  const lastSeed = from + seeds - 1
  if (lastSeed > MAX_SEED) {
    throw new UsageError(
      `the last seed would be ${lastSeed}, but the maximum is ${MAX_SEED}`,
    )
  }
  const { first, end } = shardRange(seeds, shard)
  if (end > first) return { from: from + first, seeds: end - first }
  throw new UsageError(`${seeds} seeds are too few for ${shard?.count} shards`)
}

function parseClusterSize(text: string): number {
  const value = parseInteger(text, 1)
  if (value !== null && value <= MAX_SERVERS) return value
  throw new InvalidArgumentError(`It must be a whole number from 1 to ${MAX_SERVERS}.`)
}

function parseDuration(text: string): number {
  const value = Number(text)
  if (text.trim() !== '' && value > 0 && value <= MAX_DURATION_S) return value
  throw new InvalidArgumentError(
    `It must be a number above 0 and at most ${MAX_DURATION_S}.`,
  )
}

function parseFaultKinds(text: string): ExplorerFaultName[] {
  const kinds = FAULT_KINDS.filter((kind) => text.split(',').includes(kind))
  if (kinds.length === text.split(',').length) return kinds
  throw new InvalidArgumentError(
    `It must be a comma-separated subset of ${FAULT_KINDS.join(',')}.`,
  )
}
