/** Compares the servers' clocks by the times at which they logged the same events. */
import type { Mark } from './marks.ts'

/** Clocks that differ by more say nothing about the order of an election's lines. */
export const MAX_SKEW_MS = 1000
/** Bounds the work per election. */
const MAX_WITNESSES = 9

/** About how far apart two servers' clocks are. Infinity if the logs don't show it. */
export type Skew = (a: number, b: number) => number

export function compareClocks(marks: readonly Mark[]): Skew {
  const pairOf = (a: number, b: number) => Math.min(a, b) * 2 ** 20 + Math.max(a, b)
  const gaps = new Map<number, number[]>()
  for (const event of sharedEvents(marks)) {
    for (const [i, a] of event.slice(0, MAX_WITNESSES).entries()) {
      for (const b of event.slice(0, i)) {
        const pair = pairOf(a.server, b.server)
        if (!gaps.has(pair)) gaps.set(pair, [])
        gaps.get(pair)?.push(Math.abs(a.time - b.time) + Math.max(a.slackMs, b.slackMs))
      }
    }
  }
  for (const pairGaps of gaps.values()) pairGaps.sort((a, b) => a - b)
  return (a, b) => {
    const sorted = a === b ? [0] : (gaps.get(pairOf(a, b)) ?? [])
    // A server that noticed late can cancel out an offset, so most gaps must be small.
    return sorted[sorted.length >> 1] ?? Infinity
  }
}

/** Within moments, a candidate wins, its rivals give up and the others enter its term. */
function* sharedEvents(marks: readonly Mark[]): Generator<Mark[]> {
  yield marks.filter(({ kind }) => kind === 'founded')
  const sightings = marks
    .filter(({ kind, isPrompt }) => kind === 'leader' || isPrompt)
    .sort((a, b) => a.lastTerm - b.lastTerm || Number(b.isPrompt) - Number(a.isPrompt))
  // hashicorp/raft's losers don't log the winner's term, which may be above their own.
  const latest = new Map<number, Mark>()
  for (const mark of sightings) {
    latest.set(mark.server, mark)
    if (mark.kind !== 'leader') continue
    yield [...latest.values()]
    latest.clear()
  }
}
