/**
 * Splits a job across machines. Each runs one shard and writes its results to a file,
 * and `--merge` combines the files.
 */
import { isDeepStrictEqual } from 'node:util'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { UsageError } from './exit.ts'
import { writeFileAtomic } from './files/atomic-write.ts'
import { readText } from './files/read-text.ts'
import { parseVersionedJson, toVersionedJson } from './files/versioned-json.ts'

/** Shard `index` of `count`, numbered from 1. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** The options that `withShardOptions` adds to a command. */
export interface ShardOptions {
  readonly shard?: Shard
  readonly out?: string
  readonly merge?: readonly string[]
}

/** The stored results of one shard. */
interface ShardFile<Task, Result> {
  /** The command that wrote the file. */
  readonly of: string
  /** The job's parameters, which must match across shards. */
  readonly asked: Task
  readonly shard: Shard
  readonly found: Result
}

/** @param conflictingOptions further options that cannot be combined with --merge. */
export function withShardOptions(
  command: Command,
  conflictingOptions: readonly string[],
): Command {
  return command
    .option('--shard <i/n>', 'run only shard i of n', parseShard)
    .option('--out <file>', 'also save the results to a file, for --merge')
    .addOption(
      new Option(
        '--merge <file...>',
        'merge the saved results of all shards instead of running',
      ).conflicts(['shard', 'out', ...conflictingOptions]),
    )
}

/** The half-open range of items, [first, end), that belongs to a shard. */
export function shardRange(
  total: number,
  { index, count }: Shard = { index: 1, count: 1 },
): { readonly first: number; readonly end: number } {
  return {
    first: Math.floor((total * (index - 1)) / count),
    end: Math.floor((total * index) / count),
  }
}

/** Saves the shard's results if --out was given. */
export async function saveShard<Task, Result>(
  { out, shard = { index: 1, count: 1 } }: ShardOptions,
  shardFile: Omit<ShardFile<Task, Result>, 'shard'>,
): Promise<void> {
  if (out === undefined) return
  await writeFileAtomic(out, [toVersionedJson({ ...shardFile, shard })])
}

/**
 * Reads the results of all shards, in shard order.
 *
 * @throws UsageError if a shard is missing, duplicated, or from a different job.
 */
export function mergeShards<Task, Result>(
  commandName: string,
  files: readonly string[],
): { readonly asked: Task; readonly found: readonly Result[] } {
  const byIndex = new Map<number, { file: string; shardFile: ShardFile<Task, Result> }>()
  const [firstFile = ''] = files
  const firstShard = readShardFile<Task, Result>(commandName, firstFile)
  for (const file of files) {
    const shardFile = readShardFile<Task, Result>(commandName, file)
    const isSameJob =
      isDeepStrictEqual(shardFile.asked, firstShard.asked) &&
      shardFile.shard.count === firstShard.shard.count
    if (!isSameJob)
      throw new UsageError(`${file} and ${firstFile} are shards of different jobs`)
    const duplicate = byIndex.get(shardFile.shard.index)
    if (duplicate)
      throw new UsageError(`${duplicate.file} and ${file} are the same shard`)
    byIndex.set(shardFile.shard.index, { file, shardFile })
  }
  const { count } = firstShard.shard
  const indexes = Array.from({ length: count }, (_, i) => i + 1)
  const missing = consecutiveRanges(indexes.filter((index) => !byIndex.has(index)))
  if (missing.length > 0) {
    const names = missing.map(([first, last]) =>
      first === last ? `${first}/${count}` : `${first}/${count} to ${last}/${count}`,
    )
    throw new UsageError(`some shards are missing: ${names.join(', ')}`)
  }
  const shardFiles = indexes.flatMap((index) => byIndex.get(index)?.shardFile ?? [])
  return { asked: firstShard.asked, found: shardFiles.map(({ found }) => found) }
}

/** Groups sorted numbers into inclusive ranges. */
function consecutiveRanges(numbers: readonly number[]): [first: number, last: number][] {
  const runs: [number, number][] = []
  for (const number of numbers) {
    const run = runs.at(-1)
    if (run?.[1] === number - 1) run[1] = number
    else runs.push([number, number])
  }
  return runs
}

function readShardFile<Task, Result>(
  commandName: string,
  file: string,
): ShardFile<Task, Result> {
  const shardFile = parseOrNull(readOrThrow(file), file) as ShardFile<
    Task,
    Result
  > | null
  const isValid = shardFile?.shard && shardFile.asked && shardFile.found !== undefined
  if (isValid && shardFile.of === commandName) return shardFile
  throw new UsageError(`${file} was not written by ${commandName} --out`)
}

function readOrThrow(file: string): string {
  try {
    return readText(file)
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${(error as Error).message}`)
  }
}

function parseOrNull(text: string, file: string): unknown {
  try {
    return parseVersionedJson(text, file)
  } catch (error) {
    if (error instanceof UsageError) throw error
    return null
  }
}

function parseShard(text: string): Shard {
  const [, index, count] = /^(\d+)\/(\d+)$/.exec(text) ?? []
  const value = { index: Number(index), count: Number(count) }
  if (value.index >= 1 && value.index <= value.count) return value
  throw new InvalidArgumentError(
    'It must have the form i/n with i from 1 to n, such as 2/8.',
  )
}
