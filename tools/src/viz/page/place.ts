import { FLAG, type Lane } from '../shared/format.ts'
import type { Timeline } from './timeline.ts'

/** Describes an event well enough to find its counterpart in another run. */
export interface Place {
  readonly lane: string
  /** The event kind, and a detail such as the RPC method or the new role. */
  readonly event: string | undefined
  readonly detail: string
  readonly time: number
  readonly row: number
}

export function placeOf(timeline: Timeline, row: number): Place {
  const { header, lane, event, times } = timeline
  return {
    lane: nameOf(header.lanes[lane[row] ?? 0]),
    event: header.events[event[row] ?? 0],
    detail: detailOf(timeline, row),
    time: times[row] ?? 0,
    row,
  }
}

/**
 * Finds the best match for an anchor, preferring the same server, then the same kind,
 * then the same detail. Among equal matches, the closest in time wins.
 */
export function nearestTo(timeline: Timeline, place: Place): number {
  const { header, laneRows, event, times } = timeline
  const lane = header.lanes.findIndex((other) => nameOf(other) === place.lane)
  const ofServer = laneRows[lane] ?? new Int32Array()
  const ofKind = ofServer.filter((row) => header.events[event[row] ?? 0] === place.event)
  const alike = ofKind.filter((row) => detailOf(timeline, row) === place.detail)
  const rows = [alike, ofKind, ofServer].find(({ length }) => length > 0) ?? []
  const distance = (row: number) => Math.abs((times[row] ?? 0) - place.time)
  // Break ties between simultaneous events by row number.
  const [nearest = 0] = [...rows].sort(
    (a, b) =>
      distance(a) - distance(b) || Math.abs(a - place.row) - Math.abs(b - place.row),
  )
  return nearest
}

function nameOf(lane: Lane | undefined): string {
  return `${lane?.kind} ${lane?.id}`
}

function detailOf(timeline: Timeline, row: number): string {
  const { header, method, role } = timeline
  const isReply = timeline.has(row, FLAG.reply)
  const newRole = timeline.changesRole(row) ? role[row] : ''
  return `${header.methods[method[row] ?? 0]} ${isReply} ${newRole}`
}
