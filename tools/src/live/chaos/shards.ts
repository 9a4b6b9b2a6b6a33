/** Splits a chaos run into shards for several machines, and merges their results. */
import { mergeShards, type ShardOptions, saveShard } from '../../base/cli/shard.ts'
import { colorize, printLine, printVerbatim } from '../../base/cli/terminal/print.ts'
import type { Outcome } from '../../base/testlog/event.ts'
import type { RoundResult } from './round.ts'

export const EXIT_VIOLATION = 1
export const EXIT_UNKNOWN = 3

/** What is printed for each round. */
export type RoundSummary = Readonly<Record<Outcome, number>> & {
  readonly round: number
  readonly verdict: string
  readonly faults: number
  /** The cluster's members at the end of the round. */
  readonly servers: readonly number[]
  readonly problem: string | null
  readonly invariant?: RoundResult['invariant']
}

/** Must be the same in every shard. */
interface RunParameters {
  readonly part: string
  readonly minutes: number
  readonly seed: number
  readonly servers: number
  readonly clients: number
  readonly mistake?: string
}

export interface ChaosShardResult {
  readonly seed: number
  readonly rows: readonly RoundSummary[]
  readonly exitCode: number
}

/** Identifies this command in shard files. */
const COMMAND_NAME = 'chaos'

/** Each shard runs for its fraction of the time, with a seed of its own. */
export function optionsForShard<
  T extends ShardOptions & Pick<RunParameters, 'minutes' | 'seed'>,
>(options: T): T {
  const { shard, minutes, seed } = options
  if (!shard) return options
  return { ...options, minutes: minutes / shard.count, seed: seed + shard.index - 1 }
}

export function saveShardResult(
  part: string,
  options: ShardOptions & Omit<RunParameters, 'part'>,
  result: ChaosShardResult,
): Promise<void> {
  const { minutes, seed, servers, clients, mistake } = options
  const parameters = {
    part,
    minutes,
    seed,
    servers,
    clients,
    ...(mistake && { mistake }),
  }
  return saveShard<RunParameters, ChaosShardResult>(options, {
    of: COMMAND_NAME,
    asked: parameters,
    found: result,
  })
}

/** Prints the results of all shards. @returns the exit code. */
export function mergeShardResults(files: readonly string[], isJson: boolean): number {
  const { asked, found } = mergeShards<RunParameters, ChaosShardResult>(
    COMMAND_NAME,
    files,
  )
  for (const result of found) {
    const { seed, rows } = result
    if (isJson) for (const row of rows) printVerbatim(JSON.stringify({ seed, ...row }))
    else printLine(formatRunSummary(asked.part, result))
  }
  const codes = found.map(({ exitCode }) => exitCode)
  // A failure takes precedence over an unknown verdict.
  return codes.includes(EXIT_VIOLATION) ? EXIT_VIOLATION : Math.max(...codes)
}

export function formatRunSummary(
  part: string,
  { seed, rows, exitCode }: ChaosShardResult,
): string {
  const sum = (count: (row: RoundSummary) => number) =>
    rows.reduce((all, row) => all + count(row), 0)
  return (
    `${formatVerdict(exitCode, rows.at(-1))}  ${part}, seed ${seed}: ` +
    `${sum((row) => row.done)} operations done, ${sum((row) => row['not done'])} not done, ` +
    `${sum((row) => row.unknown)} unknown, under ${sum((row) => row.faults)} faults`
  )
}

/** A run can fail even though its history is linearizable. */
export function formatVerdict(
  exitCode: number,
  lastRound?: Pick<RoundSummary, 'verdict'>,
): string {
  if (exitCode === 0) return colorize('green', 'linearizable')
  if (exitCode === EXIT_UNKNOWN) return colorize('yellow', 'unknown')
  const isLinearizable = lastRound?.verdict !== 'not linearizable'
  return colorize('red', isLinearizable ? 'failed' : 'not linearizable')
}

export function summarizeRound({
  number,
  servers,
  counts,
  faults,
  found,
  problem,
  invariant,
}: RoundResult): RoundSummary {
  const { verdict } = found
  const row = { round: number, verdict, ...counts, faults: faults.length }
  return { ...row, servers, problem, invariant }
}
