/** The order in which to read the files of a part. */
import { posix } from 'node:path'
import { findImports } from '../source/definitions.ts'

/** The algorithm first, then what is around it, then its tests. */
const GROUP_PATTERNS = [/^src\/raft\.ts$/, /^src\//, /\.proto$/, /^README/, /^[^/]*$/]

/**
 * Sorts files for reading: first those that the chapter mentions, in its order, and then
 * the rest by group, each after the files that it imports.
 */
export function inReadingOrder(
  files: ReadonlyMap<string, string>,
  chapterOrder: readonly string[],
): string[] {
  const positions = new Map(dependenciesFirst(files).map((path, at) => [path, at]))
  const position = (path: string) => positions.get(path) ?? 0
  const rankOf = (path: string) => {
    if (chapterOrder.includes(path))
      return chapterOrder.indexOf(path) - chapterOrder.length
    const group = GROUP_PATTERNS.findIndex((pattern) => pattern.test(path))
    return group === -1 ? GROUP_PATTERNS.length : group
  }
  return [...files.keys()].sort(
    (a, b) => rankOf(a) - rankOf(b) || position(a) - position(b),
  )
}

/** By name, but each source after those that it imports. */
function dependenciesFirst(files: ReadonlyMap<string, string>): string[] {
  const seen = new Set<string>()
  const visit = (path: string): string[] => {
    const text = files.get(path)
    if (text === undefined || seen.has(path)) return []
    seen.add(path)
    const modules = path.startsWith('src/') ? [...findImports(text, path).keys()] : []
    const dependencies = modules.map((module) => posix.join(posix.dirname(path), module))
    return [...dependencies.flatMap(visit), path]
  }
  return [...files.keys()].sort().flatMap(visit)
}
