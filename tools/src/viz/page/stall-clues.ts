/** What kept repeating while a cluster made no progress. */
import type { StallCitation } from '../../testlog/evidence.ts'
import { FLAG } from '../shared/page-format.ts'
import { type Clue, clue, lastContact, logEnd, msBetween, standing } from './clue.ts'
import { lossClues } from './entry-clues.ts'
import { entryAt, hasEntry } from './entry-history.ts'
import { authorName, formatCount, roleName, rowText } from './labels.ts'
import { EVENT, floorIndex, NONE, type Timeline } from './timeline.ts'

/** How many kinds of message, and how many servers that lag, to describe. */
const MAX_LISTED = 2

export function stallClues(
  timeline: Timeline,
  { since, missing, servers }: StallCitation,
  end: number,
): (Clue | string)[] {
  const first = firstRowSince(timeline, since)
  const isAbout = (id = NONE) => !servers || servers.includes(id)
  const timeouts = new Map<unknown, number[]>()
  const requests = new Map<unknown, number[]>()
  const add = (groups: Map<unknown, number[]>, key: unknown, row: number) =>
    groups.get(key)?.push(row) ?? groups.set(key, [row])
  for (let row = first; row < end; row += 1) {
    const [lane = 0, event, peer] = [
      timeline.lane[row],
      timeline.event[row],
      timeline.peer[row],
    ]
    const id = timeline.header.lanes[lane]?.id
    if (timeline.has(row, FLAG.teardown | FLAG.reply)) continue
    if (event === EVENT.timer && isAbout(id)) add(timeouts, lane, row)
    if (event === EVENT.send && (isAbout(id) || isAbout(peer)))
      add(requests, `${peer} ${kindOf(timeline, row)}`, row)
  }
  // What stopped in the first half of the wait doesn't explain the second.
  const halfway = ((timeline.times[first] ?? 0) + (timeline.times[end] ?? 0)) / 2
  const lasting = (groups: Map<unknown, number[]>) =>
    [...groups.values()]
      .filter(
        (rows) => rows.length > 1 && (timeline.times[rows.at(-1) ?? 0] ?? 0) >= halfway,
      )
      .sort((a, b) => b.length - a.length)
  const sinceMs = Math.max(0, since - timeline.header.startTime)
  return [
    `from ${formatCount(Math.round(sinceMs))} ms on, ${missing}`,
    ...(servers ?? [])
      .flatMap((id) => falseMatchClues(timeline, id, end))
      .slice(0, MAX_LISTED),
    ...lasting(timeouts)
      .slice(0, 1)
      .map((rows) => timeoutClue(timeline, rows)),
    ...mostTelling(timeline, lasting(requests)).map((rows) =>
      messageClue(timeline, rows),
    ),
  ]
}

export function firstTimeoutClues(timeline: Timeline, since: number): Clue[] {
  const row = timeline.event.indexOf(EVENT.timer, firstRowSince(timeline, since))
  return row === NONE ? [] : [timeoutClue(timeline, [row])]
}

/** @param since on the log's own clock, which has whole microseconds. */
function firstRowSince(timeline: Timeline, since: number): number {
  return floorIndex(timeline.times, since - timeline.header.startTime - 0.0005) + 1
}

/** Equal for requests that have the same sender, purpose and result, whatever the peer. */
function kindOf(timeline: Timeline, row: number): string {
  const reply = replyTo(timeline, row)
  const result =
    reply === NONE
      ? isLost(timeline, row)
      : [timeline.role[reply], timeline.flags[reply]]
  return `${timeline.lane[row]} ${timeline.clientAt(row)} ${timeline.method[row]} ${timeline.flags[row]} ${result}`
}

function isLost(timeline: Timeline, request: number): boolean {
  return timeline.event[timeline.otherEnd[request] ?? NONE] === EVENT.drop
}

/** One series of each kind. Healthy exchanges, and then losses, only if that is all. */
function mostTelling(timeline: Timeline, series: readonly number[][]): number[][] {
  const dullness = ([row = 0]: readonly number[]) => {
    if (isLost(timeline, row)) return 2
    const reply = replyTo(timeline, row)
    if (timeline.has(reply, FLAG.granted)) return 1
    const isFollowed =
      roleName(timeline.role[reply] ?? 0) === 'Follower' &&
      timeline.term[reply] === timeline.term[row]
    return timeline.has(row, FLAG.heartbeat) && isFollowed ? 1 : 0
  }
  const least = Math.min(...series.map(dullness))
  const byKind = new Map<string, number[]>()
  for (const rows of series) {
    const kind = kindOf(timeline, rows[0] ?? 0)
    if (dullness(rows) === least && !byKind.has(kind)) byKind.set(kind, rows)
  }
  return [...byKind.values()].slice(0, least === 0 ? MAX_LISTED : 1)
}

const replyRows = new WeakMap<Timeline, Map<number | undefined, number>>()

/** The row at which a request was first answered, or NONE. */
function replyTo(timeline: Timeline, request: number): number {
  let byRpc = replyRows.get(timeline)
  if (!byRpc) {
    byRpc = new Map()
    for (let row = timeline.rows - 1; row >= 0; row -= 1) {
      const isReply = timeline.event[row] === EVENT.send && timeline.has(row, FLAG.reply)
      if (isReply && !timeline.has(row, FLAG.teardown)) byRpc.set(timeline.rpc[row], row)
    }
    replyRows.set(timeline, byRpc)
  }
  return byRpc.get(timeline.rpc[request]) ?? NONE
}

/** The first of a series may still have had a good reason, so show one from the middle. */
function typical(rows: readonly number[]): number {
  return rows[(rows.length - 1) >> 1] ?? NONE
}

function times(timeline: Timeline, rows: readonly number[]): string {
  const span = msBetween(timeline, rows[0] ?? 0, rows.at(-1) ?? 0)
  return `${formatCount(rows.length)} times in ${span}`
}

function timeoutClue(timeline: Timeline, rows: readonly number[]): Clue {
  const row = typical(rows)
  const contact = lastContact(timeline, row)
  const isNews =
    contact > (rows[rows.indexOf(row) - 1] ?? NONE) && !timeline.isLeader(row)
  const silence = isNews
    ? `, ${msBetween(timeline, contact, row)} after server ${timeline.peer[contact]}’s last AppendEntries`
    : ''
  const count = rows.length > 1 ? ` ${times(timeline, rows)}, here` : ''
  return clue(timeline, row, `timed out${count} as ${standing(timeline, row)}${silence}`)
}

function messageClue(timeline: Timeline, rows: readonly number[]): Clue {
  const row = typical(rows)
  const reply = replyTo(timeline, row)
  const client = timeline.clientAt(row)
  const peer = timeline.peer[row]
  const sent = `sent server ${peer} the same kind of ${timeline.methodName(row)} ${times(timeline, rows)}, such as this one (${rowText(timeline, row)[1]})`
  const sender =
    client === NONE
      ? `${authorName(timeline, row)}, ${standing(timeline, row)},`
      : `Client ${client}`
  const arrival = timeline.otherEnd[row] ?? NONE
  if (reply === NONE) {
    const fate = isLost(timeline, row)
      ? 'It was lost'
      : arrival === NONE
        ? 'It had not arrived by the end'
        : `Server ${peer}, ${standing(timeline, arrival)}, received it and did not reply`
    return { row, text: `${sender} ${sent}. ${fate}` }
  }
  const log =
    timeline.hasLogs && client === NONE
      ? ` whose log ${logEnd(timeline, timeline.lane[reply] ?? 0, reply)}`
      : ''
  const answer = `Server ${peer}, ${standing(timeline, reply)}${log}, replied: ${rowText(timeline, reply)[1]}`
  return { row, text: `${sender} ${sent}. ${answer}` }
}

/** Why a server lacks an entry that the leader believes it has. */
function falseMatchClues(timeline: Timeline, id: number, end: number): Clue[] {
  const elected = timeline.marks.leader.findLast((row) => row <= end) ?? NONE
  const [leader = NONE, lane] = [timeline.lane[elected], timeline.laneOfServer(id)]
  const matchAt = (row: number) => timeline.stateAt(leader, row).matchIndex?.[id] ?? 0
  const match = matchAt(end)
  const entry = entryAt(timeline, leader, end, match)
  if (!entry || hasEntry(timeline, lane, end, entry)) return []
  const losses = lossClues(timeline, lane, entry, end)
  if (losses.length > 0) return losses
  const row = timeline.laneRows[leader]?.findLast(
    (at) => at <= end && matchAt(at - 1) !== match,
  )
  if (row === undefined) return []
  const log = `server ${id}’s log ${logEnd(timeline, lane, row)}`
  return [
    clue(
      timeline,
      row,
      `set matchIndex ${match} for server ${id} as ${standing(timeline, row)}, when ${log}, and kept it to the end`,
    ),
  ]
}
