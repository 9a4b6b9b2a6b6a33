/** The order in which to read the files of a part. */
import { posix } from 'node:path'
import { importsIn } from '../source/definitions.ts'

/** The algorithm first, then what is around it, then its tests. */
const GROUPS = [/^src\/raft\.ts$/, /^src\//, /\.proto$/, /^README/, /^[^/]*$/]

/**
 * Sorts files for reading: first those that the chapter mentions, in its order, and then
 * the rest by group, each after the files that it imports.
 */
export function inReadingOrder(
  files: ReadonlyMap<string, string>,
  told: readonly string[],
): string[] {
  const places = new Map(basesFirst(files).map((path, at) => [path, at]))
  const placeOf = (path: string) => places.get(path) ?? 0
  const rankOf = (path: string) => {
    if (told.includes(path)) return told.indexOf(path) - told.length
    const group = GROUPS.findIndex((pattern) => pattern.test(path))
    return group === -1 ? GROUPS.length : group
  }
  return [...files.keys()].sort(
    (a, b) => rankOf(a) - rankOf(b) || placeOf(a) - placeOf(b),
  )
}

/** By name, but each source after those that it imports. */
function basesFirst(files: ReadonlyMap<string, string>): string[] {
  const seen = new Set<string>()
  const visit = (path: string): string[] => {
    const text = files.get(path)
    if (text === undefined || seen.has(path)) return []
    seen.add(path)
    const modules = path.startsWith('src/') ? [...importsIn(text, path).keys()] : []
    const bases = modules.map((module) => posix.join(posix.dirname(path), module))
    return [...bases.flatMap(visit), path]
  }
  return [...files.keys()].sort().flatMap(visit)
}
