/** Builds the indexes that let the page answer without scanning a million rows. */
import { FLAG } from '../format/page-format.ts'
import { CANDIDATE, type Columns, EVENT, NONE } from './columns.ts'

export type MarkKind = 'leader' | 'election' | 'fault' | 'commit' | 'failure'

/** Events that send, deliver or drop a message. Others merely mention an RPC. */
const TRANSPORT_EVENTS: ReadonlySet<number> = new Set([
  EVENT.send,
  EVENT.receive,
  EVENT.drop,
])

export function rowsByLane(
  run: Columns,
  isWanted: (row: number) => boolean,
): Int32Array[] {
  const counts = run.header.lanes.map(() => 0)
  for (let row = 0; row < run.rows; row += 1) {
    const lane = run.lane[row] ?? 0
    if (isWanted(row)) counts[lane] = (counts[lane] ?? 0) + 1
  }
  const lists = counts.map((count) => new Int32Array(count))
  counts.fill(0)
  for (let row = 0; row < run.rows; row += 1) {
    if (!isWanted(row)) continue
    const lane = run.lane[row] ?? 0
    const at = counts[lane] ?? 0
    const list = lists[lane]
    if (list) list[at] = row
    counts[lane] = at + 1
  }
  return lists
}

/**
 * Links each arrival to its send. A message can arrive twice, and when several
 * processes share a log, an arrival can be logged before its send.
 */
export function linkMessages(run: Columns): Int32Array {
  const otherEnds = new Int32Array(run.rows).fill(NONE)
  let maxRpc = 0
  for (const rpc of run.rpc) maxRpc = Math.max(maxRpc, rpc)
  const sendRows = new Int32Array(2 * (maxRpc + 1)).fill(NONE)
  const earlyArrivals = new Map<number, number>()
  const duplicateSends = new Map<number, number[]>()
  const link = (sendRow: number, arrival: number) => {
    otherEnds[arrival] = sendRow
    if (otherEnds[sendRow] === NONE) otherEnds[sendRow] = arrival
  }
  for (let row = 0; row < run.rows; row += 1) {
    const rpc = run.rpc[row] ?? 0
    if (rpc === 0 || !TRANSPORT_EVENTS.has(run.event[row] ?? 0)) continue
    const key = 2 * rpc + (run.has(row, FLAG.reply) ? 1 : 0)
    if (run.event[row] === EVENT.send) {
      if (sendRows[key] === NONE) sendRows[key] = row
      else duplicateSends.set(key, [...(duplicateSends.get(key) ?? []), row])
      const arrival = earlyArrivals.get(key)
      if (arrival !== undefined && earlyArrivals.delete(key)) link(row, arrival)
      continue
    }
    let sendRow = sendRows[key] ?? NONE
    // A duplicated request gets two replies, which are matched up in order.
    if (sendRow !== NONE && otherEnds[sendRow] !== NONE)
      sendRow = duplicateSends.get(key)?.shift() ?? sendRow
    if (sendRow === NONE) earlyArrivals.set(key, row)
    else link(sendRow, row)
  }
  return otherEnds
}

export function findChanges(run: Columns): number[][] {
  const changes: number[][] = run.header.lanes.map(() => [])
  for (let row = 0; row < run.rows; row += 1) {
    const lane = run.lane[row] ?? 0
    if (run.has(row, FLAG.teardown)) continue
    if (run.isServer(lane) && (run.changesRole(row) || run.changesTerm(row))) {
      changes[lane]?.push(row)
    }
  }
  for (const { kind, lane, fromRow, toRow } of run.header.faults) {
    if (kind !== 'crash') continue
    changes[lane]?.push(fromRow)
    // It may restart with the same role and term, which wouldn't register as a change.
    const restartRow = run.lane.indexOf(lane, toRow)
    if (restartRow !== -1) changes[lane]?.push(restartRow)
  }
  for (const { kind, lane, fromRow } of run.header.outsiders)
    if (kind === 'removed') changes[lane]?.push(fromRow)
  return changes.map((rows) => [...new Set(rows)].sort((a, b) => a - b))
}

export function findMarks(
  run: Columns,
  evidenceRows: ReadonlySet<number>,
): Record<MarkKind, number[]> {
  const marks: Record<MarkKind, number[]> = {
    leader: [],
    election: [],
    fault: [],
    commit: [],
    failure: [],
  }
  for (let row = 0; row < run.rows; row += 1) {
    const event = run.event[row]
    if (run.has(row, FLAG.failure)) marks.failure.push(row)
    if (event === EVENT.fault) marks.fault.push(row)
    else if (event === EVENT.commit) marks.commit.push(row)
    if (run.isLeader(row) && run.changesRole(row)) marks.leader.push(row)
    if (run.role[row] !== CANDIDATE) continue
    if (run.changesRole(row) || run.changesTerm(row)) marks.election.push(row)
  }
  const { openAt, status, failure } = run.header
  if (status === 'fail' && marks.failure.length === 0 && openAt !== null) {
    marks.failure.push(openAt)
  }
  const placed = [failure, ...(failure?.others ?? [])].flatMap((each) => each?.row ?? [])
  const failures = new Set([...marks.failure, ...placed])
  marks.failure = [...(failures.size > 0 ? failures : evidenceRows)].sort(
    (a, b) => a - b,
  )
  return marks
}
