/** Divides source files into line ranges, to shard a StrykerJS run. */
import { type Shard, shareOf } from '../cli/shard.ts'
import { definitionsIn } from '../source/definitions.ts'

/** Line numbers are inclusive, and count from 1. */
interface Piece {
  readonly file: string
  readonly first: number
  readonly last: number
}

/**
 * Returns a shard's line ranges, like `src/raft.ts:240-257`. A function is never split,
 * because StrykerJS skips mutants that extend beyond a range.
 */
export function linesOfShard(
  files: readonly string[],
  textOf: (file: string) => string,
  shard: Shard,
): string[] {
  const pieces = files.flatMap((file) => piecesOf(file, textOf(file)))
  const total = pieces.reduce((sum, { first, last }) => sum + last - first + 1, 0)
  const { first: from, end } = shareOf(total, shard)
  let at = 0
  const share = pieces.filter(({ first, last }) => {
    const isMine = from <= at && at < end
    at += last - first + 1
    return isMine
  })
  return share.map(({ file, first, last }) => `${file}:${first}-${last}`)
}

/** Splits a file at the start of each function, class member or other definition. */
function piecesOf(file: string, text: string): Piece[] {
  const all = definitionsIn(text, file)
  const isWhole = (name: string) =>
    !all.some((other) => other.name.startsWith(`${name}.`))
  const cuts = all.filter(({ name }) => isWhole(name)).map(({ firstLine }) => firstLine)
  const firsts = [...new Set([1, ...cuts])].sort((a, b) => a - b)
  const lines = text.split('\n').length
  return firsts.map((first, i) => ({
    file,
    first,
    last: (firsts[i + 1] ?? lines + 1) - 1,
  }))
}
