/** A run's decoded columns, which hold one value for each row. */
import { ROLES } from '../../base/events/run.ts'
import { bisect } from '../../base/testlog/collections.ts'
import { KNOWN_EVENTS, type KnownEvent } from '../../base/testlog/event.ts'
import type { IntArray, TimelineHeader } from '../format/page-format.ts'
import type { TimelineData } from './decode.ts'
import type { TextColumn } from './string-table.ts'

/** Sentinel for a row that the log doesn't contain. */
export const NONE = -1

export const EVENT = Object.fromEntries(
  KNOWN_EVENTS.map((name, number) => [name, number]),
) as Record<KnownEvent, number>

const LEADER = ROLES.indexOf('Leader')
export const DEAD = ROLES.indexOf('Dead')
export const CANDIDATE = ROLES.indexOf('Candidate')

export class Columns {
  readonly header: TimelineHeader
  readonly rows: number
  /** In ms since the first event, by row. */
  readonly times: Float64Array
  readonly lane: IntArray
  readonly event: IntArray
  readonly role: IntArray
  readonly term: IntArray
  /** The full message, and a summary of its fields. */
  readonly message: TextColumn
  readonly summary: TextColumn
  /** What a column shows instead, if the event has a short label. */
  readonly short: TextColumn
  readonly detail: TextColumn
  readonly rpc: IntArray
  readonly method: IntArray
  readonly peer: IntArray
  readonly flags: IntArray
  readonly rawLength: IntArray
  /** The previous row of the same lane. */
  readonly previousInLane: Int32Array

  constructor({ header, columns, texts }: TimelineData) {
    const column = (name: string) => columns[name] as IntArray
    const text = (name: string) => texts[name] as TextColumn
    this.header = header
    this.rows = header.rows
    this.times = decodeTimes(column('elapsed'), columns.gapRow, columns.gapHigh)
    this.lane = column('lane')
    this.event = column('event')
    this.role = column('role')
    this.term = column('term')
    this.message = text('message')
    this.short = text('short')
    // The pages of earlier releases lack this column.
    this.detail = texts.detail ?? text('gist')
    this.summary = text('gist')
    this.rpc = column('rpc')
    this.method = column('method')
    this.peer = column('peer')
    this.flags = column('flags')
    this.rawLength = column('rawLength')
    this.previousInLane = this.linkLanes()
  }

  eventName(row: number): string {
    return this.header.events[this.event[row] ?? 0] ?? 'note'
  }

  methodName(row: number): string {
    return this.header.methods[this.method[row] ?? 0] ?? ''
  }

  has(row: number, flag: number): boolean {
    return ((this.flags[row] ?? 0) & flag) !== 0
  }

  isServer(lane: number): boolean {
    return this.header.lanes[lane]?.kind === 'server'
  }

  isLeader(row: number): boolean {
    return this.role[row] === LEADER
  }

  changesTerm(row: number): boolean {
    const previous = this.previousInLane[row] ?? NONE
    return this.term[row] !== (previous === NONE ? 0 : this.term[previous])
  }

  changesRole(row: number): boolean {
    const previous = this.previousInLane[row] ?? NONE
    return this.role[row] !== (previous === NONE ? 0 : this.role[previous])
  }

  private linkLanes(): Int32Array {
    const previous = new Int32Array(this.rows)
    const lastRowByLane = new Int32Array(this.header.lanes.length).fill(NONE)
    for (let row = 0; row < this.rows; row += 1) {
      const lane = this.lane[row] ?? 0
      previous[row] = lastRowByLane[lane] ?? NONE
      lastRowByLane[lane] = row
    }
    return previous
  }
}

const MICROSECONDS_PER_MS = 1000

/** Decodes the writer's `TimeColumn`. */
function decodeTimes(
  elapsed: IntArray,
  gapRow?: IntArray,
  gapHigh?: IntArray,
): Float64Array {
  const times = new Float64Array(elapsed.length)
  for (const [i, row] of gapRow?.entries() ?? []) {
    times[row] = (gapHigh?.[i] ?? 0) * 2 ** 31
  }
  let sum = 0
  for (let row = 0; row < elapsed.length; row += 1) {
    sum += (times[row] ?? 0) + (elapsed[row] ?? 0)
    times[row] = sum / MICROSECONDS_PER_MS
  }
  return times
}

/** Binary search for the index of the last value ≤ `limit`, or -1 if there is none. */
export function floorIndex(values: ArrayLike<number>, limit: number): number {
  return bisect(0, values.length, (i) => (values[i] ?? 0) > limit) - 1
}

export function floorValue(values: ArrayLike<number>, limit: number): number {
  const position = floorIndex(values, limit)
  return position === NONE ? NONE : (values[position] ?? NONE)
}
