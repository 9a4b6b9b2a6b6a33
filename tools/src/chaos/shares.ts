/** Splits a chaos run into shards for several machines, and merges their results. */
import { paint, say } from '../cli/print.ts'
import { keepShare, readShares, type ShardOptions } from '../cli/shard.ts'
import type { Outcome } from '../testlog/event.ts'
import type { Round } from './round.ts'

export const EXIT_FOUND = 1
export const EXIT_UNKNOWN = 3

/** What is printed for each round. */
export type Row = Readonly<Record<Outcome, number>> & {
  readonly round: number
  readonly verdict: string
  readonly faults: number
  /** The cluster's members at the end of the round. */
  readonly servers: readonly number[]
  readonly problem: string | null
}

/** Must be the same in every shard. */
interface Asked {
  readonly part: string
  readonly minutes: number
  readonly seed: number
  readonly servers: number
  readonly clients: number
  readonly mistake?: string
}

export interface Seen {
  readonly seed: number
  readonly rows: readonly Row[]
  readonly exitCode: number
}

/** Identifies this command in shard files. */
const COMMAND = 'chaos'

/** Each shard runs for its fraction of the time, with a seed of its own. */
export function shareOfMinutes<T extends ShardOptions & Pick<Asked, 'minutes' | 'seed'>>(
  options: T,
): T {
  const { shard, minutes, seed } = options
  if (!shard) return options
  return { ...options, minutes: minutes / shard.count, seed: seed + shard.index - 1 }
}

export function keepSeen(
  part: string,
  options: ShardOptions & Omit<Asked, 'part'>,
  found: Seen,
): Promise<void> {
  const { minutes, seed, servers, clients, mistake } = options
  const asked = { part, minutes, seed, servers, clients, ...(mistake && { mistake }) }
  return keepShare<Asked, Seen>(options, { of: COMMAND, asked, found })
}

/** Prints the results of all shards. @returns the exit code. */
export function merge(files: readonly string[], isJson: boolean): number {
  const { asked, found } = readShares<Asked, Seen>(COMMAND, files)
  for (const seen of found) {
    const { seed, rows } = seen
    if (isJson) for (const row of rows) say(JSON.stringify({ seed, ...row }))
    else say(sentenceOf(asked.part, seen))
  }
  const codes = found.map(({ exitCode }) => exitCode)
  // A failure takes precedence over an unknown verdict.
  return codes.includes(EXIT_FOUND) ? EXIT_FOUND : Math.max(...codes)
}

export function sentenceOf(part: string, { seed, rows, exitCode }: Seen): string {
  const sum = (count: (row: Row) => number) =>
    rows.reduce((all, row) => all + count(row), 0)
  return (
    `${wordFor(exitCode, rows.at(-1))}  ${part}, seed ${seed}: ` +
    `${sum((row) => row.done)} operations done, ${sum((row) => row['not done'])} not done, ` +
    `${sum((row) => row.unknown)} unknown, under ${sum((row) => row.faults)} faults`
  )
}

/** A run can fail even though its history is linearizable. */
export function wordFor(exitCode: number, last?: Pick<Row, 'verdict'>): string {
  if (exitCode === 0) return paint('green', 'linearizable')
  if (exitCode === EXIT_UNKNOWN) return paint('yellow', 'unknown')
  const isExplained = last?.verdict !== 'not linearizable'
  return paint('red', isExplained ? 'failed' : 'not linearizable')
}

export function rowOf({ number, servers, counts, faults, found, problem }: Round): Row {
  const { verdict } = found
  const row = { round: number, verdict, ...counts, faults: faults.length }
  return { ...row, servers, problem }
}
