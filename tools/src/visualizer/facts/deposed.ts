/** When a leader had been replaced, but didn't know it yet. */
import { groupBy } from '../../base/testlog/collections.ts'
import { floorIndex, type Timeline } from '../model/timeline.ts'
import { ROLE } from './servers.ts'

export interface DeposedSpan {
  readonly fromRow: number
  /** The row at which its role or term changes, or the number of rows. */
  readonly toRow: number
  /** The lane that leads the higher term, and that term. */
  readonly by: number
  readonly term: number
}

/** By lane. Every cell of the table asks. */
const cache = new WeakMap<Timeline, DeposedSpan[][]>()

/** All periods in which a lane's leader was deposed and had not noticed. */
export function deposedIn(timeline: Timeline, lane: number): readonly DeposedSpan[] {
  if (!cache.has(timeline)) cache.set(timeline, findDeposed(timeline))
  return cache.get(timeline)?.[lane] ?? []
}

/** The one of those that covers `row`, if any. */
export function deposedAt(
  timeline: Timeline,
  lane: number,
  row: number,
): DeposedSpan | null {
  const span = deposedIn(timeline, lane).find(
    ({ fromRow, toRow }) => fromRow <= row && row < toRow,
  )
  return span && timeline.roleAt(lane, row) === ROLE.Leader ? span : null
}

/** A leader counts as deposed from the first row where another leads a higher term. */
function findDeposed(timeline: Timeline): DeposedSpan[][] {
  const deposed: DeposedSpan[][] = timeline.header.lanes.map(() => [])
  if (timeline.header.isScripted) return deposed
  const restores = (timeline.header.faultEvents ?? []).flatMap(({ row, fault }) =>
    fault.kind === 'restore' ? row : [],
  )
  const leaderships = timeline.marks.leader.map((row) => {
    const lane = timeline.lane[row] ?? 0
    const changes = timeline.changes[lane] ?? []
    const toRow = changes[floorIndex(changes, row) + 1] ?? timeline.rows
    const cluster =
      timeline.stateAt(lane, toRow - 1).clusterId ?? floorIndex(restores, row)
    return { lane, row, toRow, cluster, term: timeline.term[row] ?? 0 }
  })
  // Each cluster has terms of its own.
  for (const rivals of groupBy(leaderships, ({ cluster }) => cluster).values()) {
    const highestTerms: number[] = []
    for (const { term } of rivals)
      highestTerms.push(Math.max(term, highestTerms.at(-1) ?? 0))
    for (const { lane, row, toRow, term } of rivals) {
      // Find the first leader of a higher term, which may even have been elected
      // earlier.
      const successor = rivals[floorIndex(highestTerms, term) + 1]
      if (!successor || successor.row >= toRow) continue
      const fromRow = Math.max(row, successor.row)
      deposed[lane]?.push({ fromRow, toRow, by: successor.lane, term: successor.term })
    }
  }
  return deposed
}
