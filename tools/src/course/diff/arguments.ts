/** Resolves the parts and the file that the command line names. */
import { dirname } from 'node:path'
import { UsageError } from '../../base/cli/exit.ts'
import { relativePath, slashed } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { basePartName, listParts, resolvePart } from '../../base/parts/find.ts'
import { prepareCopy } from '../../base/parts/prepare.ts'
import type { PartComparison } from './compare.ts'

const EXAMPLE = unbroken('npm run diff -- part1 part2')

/** A part alone is compared with the previous one, and an exercise with its solution. */
export function readParts(
  args: readonly string[],
  file?: string,
): [from: string, to: string] {
  const parts = listParts(ROOT)
  const [first = file && locateFile(file)?.part, second] = args.map((argument) => {
    const part = resolvePart(argument.replace(/^\d+$/, 'part$&'), parts)
    if (part !== null && !parts.includes(part)) prepareCopy(ROOT, part)
    if (part !== null) return part
    throw new UsageError(`there is no part "${argument}"; there are ${parts.join(', ')}`)
  })
  if (!first) throw new UsageError(`name one or two parts, as in ${EXAMPLE}`)
  if (first === second)
    throw new UsageError(`${first} and ${second} are the same part; name another`)
  if (second) return [first, second]
  const from = parts.includes(first)
    ? parts[parts.indexOf(first) - 1]
    : basePartName(first)
  if (from) return [from, first]
  throw new UsageError(`no part comes before ${first}; try ${EXAMPLE}`)
}

/** Finds a file by its path or a unique suffix. */
export function findFile({ from, to, paths }: PartComparison, argument: string): string {
  const located = locateFile(argument)
  const isCompared = located?.part === from || located?.part === to
  const given = slashed(argument)
  for (const name of isCompared ? [given, located.path] : [given]) {
    const matches = paths.filter((path) => `/${path}`.endsWith(`/${name}`))
    const path = paths.includes(name) ? name : matches.length === 1 && matches[0]
    if (path) return path
    if (matches.length > 1) {
      const list = matches.join(', ')
      throw new UsageError(`there is more than one file "${name}"; there are ${list}`)
    }
  }
  throw new UsageError(
    `there is no file "${argument}" to compare in ${from} or ${to}; ` +
      `give a path such as ${to}/src/raft.ts`,
  )
}

/** Splits a path such as `part3/src/raft.ts` after its part. */
function locateFile(file: string): { part: string; path: string } | null {
  const parts = listParts(ROOT)
  for (
    let folder = dirname(file);
    folder !== dirname(folder);
    folder = dirname(folder)
  ) {
    const part = resolvePart(folder, parts)
    if (part) return { part, path: relativePath(folder, file) }
  }
  return null
}
