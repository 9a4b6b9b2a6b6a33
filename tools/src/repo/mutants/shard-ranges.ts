/** Divides source files into line ranges, to shard a StrykerJS run. */
import { type Shard, shardRange } from '../../base/cli/shard.ts'
import { findDefinitions, innermost } from '../../base/source/definitions.ts'

/** Line numbers are inclusive, and count from 1. */
interface LineRange {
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
  readSource: (file: string) => string,
  shard: Shard,
): string[] {
  const ranges = files.flatMap((file) => splitAtDefinitions(file, readSource(file)))
  const total = ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0)
  const { first: from, end } = shardRange(total, shard)
  let offset = 0
  const selected = ranges.filter(({ first, last }) => {
    const isInShard = from <= offset && offset < end
    offset += last - first + 1
    return isInShard
  })
  return selected.map(({ file, first, last }) => `${file}:${first}-${last}`)
}

/** Splits a file at the start of each function, class member or other definition. */
function splitAtDefinitions(file: string, text: string): LineRange[] {
  const splitPoints = innermost(findDefinitions(text, file)).map((d) => d.firstLine)
  const startLines = [...new Set([1, ...splitPoints])].sort((a, b) => a - b)
  const lineCount = text.split('\n').length
  return startLines.map((first, i) => ({
    file,
    first,
    last: (startLines[i + 1] ?? lineCount + 1) - 1,
  }))
}
