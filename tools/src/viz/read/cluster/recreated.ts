/** Finds the points at which a cluster was wiped and recreated, but kept its log files. */
import { MAX_SKEW_MS } from './causality.ts'
import { groupBy } from './group-by.ts'
import type { Segment, Track } from './track.ts'

/** Splits a cluster's logs wherever all of its servers stopped and lost their terms. */
export function splitRecreated(segments: readonly Segment[]): (readonly Segment[])[] {
  const [first] = segments
  if (!first || first.test !== undefined) return [segments]
  const tracks = segments.flatMap((segment) => segment.tracks)
  const servers = [...groupBy(tracks, ({ server }) => server).values()]
  const cut = servers
    .flatMap((own) => own.filter((track, i) => isWiped(own[i - 1], track)))
    .map(({ startTime }) => startTime)
    .sort((a, b) => a - b)
    // A simulation can restart its servers one by one in less time than the skew.
    .find((time) => isRecreatedAt(time, servers, first.isGeneric ? 0 : MAX_SKEW_MS))
  if (cut === undefined) return [segments]
  const select = (isOld: boolean) =>
    segments
      .map((segment) => ({
        ...segment,
        tracks: segment.tracks.filter(({ startTime }) => isOld === startTime < cut),
      }))
      .filter((segment) => segment.tracks.length > 0)
  return [select(true), ...splitRecreated(select(false))]
}

function isWiped(before: Track | undefined, after: Track): boolean {
  return (
    before !== undefined && after.hasStart && (after.firstTerm ?? -1) < before.lastTerm
  )
}

function isRecreatedAt(
  time: number,
  servers: readonly Track[][],
  skewMs: number,
): boolean {
  let hasLostTerm = false
  for (const tracks of servers) {
    const before = tracks.findLast(({ startTime }) => startTime < time)
    const after = tracks.find(({ startTime }) => startTime >= time)
    if (!before) continue
    if (!after || before.lastTermTime > time + skewMs) return false
    // Some followers never log a term.
    if (before.firstTerm === undefined || after.firstTerm === undefined) continue
    if (!isWiped(before, after)) return false
    hasLostTerm = true
  }
  return hasLostTerm && servers.length > 1
}
