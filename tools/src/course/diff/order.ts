/** The algorithm first, then what is around it, then its tests. */
const GROUP_PATTERNS = [
  /^src\/raft\.ts$/,
  /^src\/[^/]*$/,
  /^src\/(?!operation\/)/,
  /^src\//,
  /\.proto$/,
  /^README/,
  /^[^/]*$/,
]

/** Sorts a part's files by group, then by name. */
export function inReadingOrder(paths: Iterable<string>): string[] {
  const rankOf = (path: string) => {
    const group = GROUP_PATTERNS.findIndex((pattern) => pattern.test(path))
    return group === -1 ? GROUP_PATTERNS.length : group
  }
  return [...paths].sort().sort((a, b) => rankOf(a) - rankOf(b))
}
