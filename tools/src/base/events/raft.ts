/** The rules of Raft that several tools apply. Each part has its own copy, to be read. */

export interface LogEnd {
  readonly lastIndex: number
  readonly lastTerm: number
}

/** How many of this many members make a majority. */
export function quorumSize(memberCount: number): number {
  return Math.floor(memberCount / 2) + 1
}

/** Positive if `a` is more up to date than `b` (§5.4.1), and 0 if they tie. */
export function compareLogs(a: LogEnd, b: LogEnd): number {
  return a.lastTerm - b.lastTerm || a.lastIndex - b.lastIndex
}
