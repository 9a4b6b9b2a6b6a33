/**
 * Splits a job across machines. Each runs one shard and writes its results to a file,
 * and `--merge` combines the files.
 */
import { isDeepStrictEqual } from 'node:util'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { UsageError } from './exit.ts'
import { fromStored, toStored } from './stored.ts'
import { readText } from './text.ts'
import { writeWhole } from './whole.ts'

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
interface Share<Asked, Found> {
  /** The command that wrote the file. */
  readonly of: string
  /** The job's parameters, which must match across shards. */
  readonly asked: Asked
  readonly shard: Shard
  readonly found: Found
}

/** @param conflictingOptions further options that cannot be combined with --merge. */
export function withShards(command: Command, others: readonly string[]): Command {
  return command
    .option('--shard <i/n>', 'run only shard i of n', shard)
    .option('--out <file>', 'also save the results to a file, for --merge')
    .addOption(
      new Option(
        '--merge <file...>',
        'merge the saved results of all shards instead of running',
      ).conflicts(['shard', 'out', ...others]),
    )
}

/** The half-open range of items, [first, end), that belongs to a shard. */
export function shareOf(
  total: number,
  { index, count }: Shard = { index: 1, count: 1 },
): { readonly first: number; readonly end: number } {
  return {
    first: Math.floor((total * (index - 1)) / count),
    end: Math.floor((total * index) / count),
  }
}

/** Saves the shard's results if --out was given. */
export async function keepShare<Asked, Found>(
  { out, shard = { index: 1, count: 1 } }: ShardOptions,
  share: Omit<Share<Asked, Found>, 'shard'>,
): Promise<void> {
  if (out === undefined) return
  await writeWhole(out, [toStored({ ...share, shard })])
}

/**
 * Reads the results of all shards, in shard order.
 *
 * @throws UsageError if a shard is missing, duplicated, or from a different job.
 */
export function readShares<Asked, Found>(
  of: string,
  files: readonly string[],
): { readonly asked: Asked; readonly found: readonly Found[] } {
  const byIndex = new Map<number, { file: string; share: Share<Asked, Found> }>()
  const [firstFile = ''] = files
  const first = readShare<Asked, Found>(of, firstFile)
  for (const file of files) {
    const share = readShare<Asked, Found>(of, file)
    const isOfFirst =
      isDeepStrictEqual(share.asked, first.asked) &&
      share.shard.count === first.shard.count
    if (!isOfFirst)
      throw new UsageError(`${file} and ${firstFile} are shards of different jobs`)
    const twin = byIndex.get(share.shard.index)
    if (twin) throw new UsageError(`${twin.file} and ${file} are the same shard`)
    byIndex.set(share.shard.index, { file, share })
  }
  const { count } = first.shard
  const indexes = Array.from({ length: count }, (_, i) => i + 1)
  const missing = runsIn(indexes.filter((index) => !byIndex.has(index)))
  if (missing.length > 0) {
    const names = missing.map(([first, last]) =>
      first === last ? `${first}/${count}` : `${first}/${count} to ${last}/${count}`,
    )
    throw new UsageError(`some shards are missing: ${names.join(', ')}`)
  }
  const shares = indexes.flatMap((index) => byIndex.get(index)?.share ?? [])
  return { asked: first.asked, found: shares.map(({ found }) => found) }
}

/** Groups sorted numbers into inclusive ranges. */
function runsIn(numbers: readonly number[]): [first: number, last: number][] {
  const runs: [number, number][] = []
  for (const number of numbers) {
    const run = runs.at(-1)
    if (run?.[1] === number - 1) run[1] = number
    else runs.push([number, number])
  }
  return runs
}

function readShare<Asked, Found>(of: string, file: string): Share<Asked, Found> {
  const share = parse(textOf(file), file) as Share<Asked, Found> | null
  const isWhole = share?.shard && share.asked && share.found !== undefined
  if (isWhole && share.of === of) return share
  throw new UsageError(`${file} was not written by ${of} --out`)
}

function textOf(file: string): string {
  try {
    return readText(file)
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${(error as Error).message}`)
  }
}

function parse(text: string, file: string): unknown {
  try {
    return fromStored(text, file)
  } catch (error) {
    if (error instanceof UsageError) throw error
    return null
  }
}

function shard(text: string): Shard {
  const [, index, count] = /^(\d+)\/(\d+)$/.exec(text) ?? []
  const value = { index: Number(index), count: Number(count) }
  if (value.index >= 1 && value.index <= value.count) return value
  throw new InvalidArgumentError(
    'It must have the form i/n with i from 1 to n, such as 2/8.',
  )
}
