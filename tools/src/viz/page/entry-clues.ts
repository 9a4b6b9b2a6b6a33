/** What is wrong with storing, removing, committing or applying an entry. */
import type { Citation } from '../../testlog/evidence.ts'
import { FLAG, ROLES } from '../shared/page-format.ts'
import {
  type Clue,
  clue,
  logEnd,
  membersAfter,
  occasion,
  standing,
  trigger,
} from './clue.ts'
import { changesOf, commitsOf, entryAt, hasEntry, holdersAt } from './entry-history.ts'
import { rowText } from './labels.ts'
import { describeEntries, listWords } from './moments.ts'
import { EVENT, type LogEntry, NONE, type Timeline } from './timeline.ts'

type EntryCitation = Extract<Citation, { index: number } | { kind: 'snapshot' }>
type Position = Pick<LogEntry, 'index' | 'term'>

const DEAD = ROLES.indexOf('Dead')

export function entryClues(
  timeline: Timeline,
  citation: EntryCitation,
  end: number,
): Clue[] {
  const { server = null } = citation as { server?: number }
  const lane = server === null ? null : timeline.laneOfServer(server)
  const lastRow = (isWanted: (row: number) => boolean) =>
    timeline.laneRows[lane ?? NONE]?.findLast((row) => row <= end && isWanted(row))
  if (citation.kind === 'snapshot') {
    const row = lastRow((at) => timeline.event[at] === EVENT.snapshot)
    return row === undefined ? [] : [snapshotClue(timeline, row)]
  }
  const { index, term = NONE } = citation as { index: number; term?: number }
  switch (citation.kind) {
    case 'commit':
      return commitClues(timeline, lane, { index, term }, end)
    case 'denial':
      return denialClues(timeline, { index, term }, end)
    case 'append': {
      const rows = gainsOf(timeline, { index, term }, end)
      const row =
        lane === null ? rows[0] : rows.findLast((at) => timeline.lane[at] === lane)
      if (row === undefined) return []
      // What a server does with an entry after a restart may differ from the first time.
      const recovery = lastRow(
        (at) =>
          at > row && timeline.event[at] === EVENT.append && timeline.role[at] === DEAD,
      )
      if (recovery === undefined) return [appendClue(timeline, row, index)]
      const members = membersAfter(timeline, timeline.lane[row] ?? 0, recovery)
      return [
        clue(
          timeline,
          recovery,
          `recovered ${nameOf(timeline, recovery, index)} from disk${members}`,
        ),
      ]
    }
    case 'truncate': {
      const row = timeline.logRows[lane ?? NONE]?.findLast((at) => {
        const entry = entryAt(timeline, lane ?? NONE, at - 1, index)
        return at <= end && entry && !hasEntry(timeline, lane ?? NONE, at, entry)
      })
      return row === undefined ? [] : [removalClue(timeline, row, index)]
    }
    case 'apply': {
      const rows = [...timeline.event.keys()].filter(
        (at) =>
          at <= end &&
          timeline.event[at] === EVENT.apply &&
          timeline.stateAt(timeline.lane[at] ?? 0, at).lastApplied === index,
      )
      const row =
        lane === null ? rows[0] : rows.findLast((at) => timeline.lane[at] === lane)
      return row === undefined ? [] : [applyClue(timeline, row, index)]
    }
  }
}

function applyClue(timeline: Timeline, row: number, index: number): Clue {
  const lane = timeline.lane[row] ?? 0
  const appliedAt = (at: number) => timeline.stateAt(lane, at).lastApplied ?? 0
  const rows = [...(timeline.laneRows[lane] ?? [])].filter((at) => at < row)
  const since = rows.slice(
    rows.findLastIndex((at) => timeline.event[at] === EVENT.apply) + 1,
  )
  const origins = [
    since.some((at) => timeline.event[at] === EVENT.start && at !== rows[0]) &&
      'a restart',
    since.some(
      (at) =>
        timeline.event[at] === EVENT.snapshot &&
        (appliedAt(at) !== appliedAt(at - 1) || timeline.role[at] === DEAD),
    ) && 'loading a snapshot',
  ].filter((origin) => origin !== false)
  const first = origins.length > 0 ? `, its first since ${listWords(origins)}` : ''
  return clue(
    timeline,
    row,
    `applied ${nameOf(timeline, row, index)} as ${standing(timeline, row)}${first}`,
  )
}

/** An entry in the log of the server that logged `row`, as of row `at`. */
function nameOf(timeline: Timeline, row: number, index: number, at = row): string {
  const lane = timeline.lane[row] ?? 0
  const entry = entryAt(timeline, lane, at, index)
  return (
    describeEntries(timeline, lane, at, index, index) +
    (entry ? ` of term ${entry.term}` : '')
  )
}

/** The rows at which any server stored an entry. */
function gainsOf(timeline: Timeline, entry: Position, end: number): number[] {
  return [...timeline.header.lanes.keys()]
    .flatMap((lane) => changesOf(timeline, lane, entry, 'gained', end))
    .filter((row) => timeline.event[row] === EVENT.append)
    .sort((a, b) => a - b)
}

function appendClue(timeline: Timeline, row: number, index: number): Clue {
  const lane = timeline.lane[row] ?? 0
  const previous = entryAt(timeline, lane, row, index - 1)
  const after = previous ? ` after entry ${previous.index} of term ${previous.term}` : ''
  const { commitIndex = 0 } = timeline.stateAt(lane, row)
  const isChange = entryAt(timeline, lane, row, index)?.kind === 'configuration'
  const committed = isChange ? `, having committed up to entry ${commitIndex}` : ''
  const predicate = `stored ${nameOf(timeline, row, index)}${after}, as ${standing(timeline, row)}`
  return clue(
    timeline,
    row,
    predicate +
      committed +
      occasion(timeline, row) +
      (isChange ? membersAfter(timeline, lane, row) : ''),
  )
}

function removalClue(timeline: Timeline, row: number, index: number): Clue {
  const lane = timeline.lane[row] ?? 0
  const name = nameOf(timeline, row, index, row - 1)
  if (timeline.event[row] === EVENT.snapshot)
    return clue(
      timeline,
      row,
      `lost ${name} when it logged “${rowText(timeline, row)[2]}”`,
    )
  const wasChange = entryAt(timeline, lane, row - 1, index)?.kind === 'configuration'
  // The members are worked out after the new entries are stored.
  const next = timeline.logRows[lane]?.find(
    (at) => at > row && timeline.times[at] === timeline.times[row],
  )
  const members = wasChange ? membersAfter(timeline, lane, next ?? row) : ''
  return clue(
    timeline,
    row,
    `removed ${name}, as ${standing(timeline, row)}${occasion(timeline, row)}${members}`,
  )
}

function snapshotClue(timeline: Timeline, row: number): Clue {
  const lane = timeline.lane[row] ?? 0
  const [before, after] = [row - 1, row].map(
    (at) => timeline.stateAt(lane, at).commitIndex ?? 0,
  )
  const isRecovery = timeline.role[row] === DEAD
  const commit = isRecovery
    ? ' while restarting'
    : `, with commitIndex ${before}${before === after ? '' : ` before and ${after} after`}`
  return clue(
    timeline,
    row,
    `logged “${rowText(timeline, row)[2]}”${occasion(timeline, row)}${commit}${membersAfter(timeline, lane, row)}`,
  )
}

/** @param lane null for whichever server committed the entry first. */
function commitClues(
  timeline: Timeline,
  lane: number | null,
  { index, term }: Position,
  end: number,
): Clue[] {
  const entryOf = (row: number) => entryAt(timeline, timeline.lane[row] ?? 0, row, index)
  const commitAt = (row: number) => timeline.stateAt(lane ?? NONE, row).commitIndex ?? 0
  const row =
    lane === null
      ? commitsOf(timeline, index, end).find((at) => entryOf(at)?.term === term)
      : timeline.laneRows[lane]?.findLast((at) => {
          const [before, after] = [commitAt(at - 1), commitAt(at)]
          return (
            at <= end &&
            (before < index ? index <= after : before > after && after === index)
          )
        })
  if (row !== undefined && timeline.event[row] === EVENT.snapshot)
    return [snapshotClue(timeline, row)]
  if (row !== undefined && commitAt(row - 1) > commitAt(row))
    return [
      clue(
        timeline,
        row,
        `lowered its commit index from ${commitAt(row - 1)} to ${index}${occasion(timeline, row)}`,
      ),
    ]
  if (row === undefined) return []
  const committer = timeline.lane[row] ?? 0
  const entry = entryOf(row)
  const predicate = `committed ${nameOf(timeline, row, index)} as ${standing(timeline, row)}`
  if (!entry)
    return [
      clue(
        timeline,
        row,
        `${predicate}, but its log ${logEnd(timeline, committer, row)}${occasion(timeline, row)}`,
      ),
    ]
  const { holders, members, isMajority } = holdersAt(timeline, row, entry)
  const names = `server${holders.length > 1 ? 's' : ''} ${listWords(holders.map(String))}`
  const count =
    holders.length === 0
      ? 'no member'
      : `${isMajority ? '' : 'only '}${names} of ${members.length}`
  const { matchIndex = {} } = timeline.stateAt(committer, row)
  const isLeader = timeline.isLeader(row)
  const credited = Object.entries(isLeader && !isMajority ? matchIndex : {})
    .filter(([id, match]) => match >= index && !holders.includes(Number(id)))
    .map(
      ([id, match]) =>
        `${match} for ${members.includes(Number(id)) ? 'server' : 'non-member'} ${id}`,
    )
  const belief = credited.length > 0 ? `. Its matchIndex was ${listWords(credited)}` : ''
  return [
    clue(
      timeline,
      row,
      `${predicate}${isLeader ? '' : occasion(timeline, row)}, when ${count} had it${belief}`,
    ),
    // The invariant is about the first commit being undone, so say how it was.
    ...(lane === null
      ? [...timeline.header.lanes.keys()].flatMap((each) =>
          lossClues(timeline, each, entry, end),
        )
      : []),
  ]
}

/** A server's last loss of an entry, to a truncation or a crash. */
export function lossClues(
  timeline: Timeline,
  lane: number,
  entry: Position,
  end: number,
): Clue[] {
  const row = changesOf(timeline, lane, entry, 'lost', end).at(-1)
  if (row === undefined) return []
  const crash = timeline.header.faults.findLast(
    (fault) => fault.lane === lane && fault.kind === 'crash' && fault.fromRow <= row,
  )
  const start = timeline.laneRows[lane]?.find(
    (at) => at > (crash?.fromRow ?? Infinity) && timeline.event[at] === EVENT.start,
  )
  if (!crash || (start !== undefined && start < row))
    return [removalClue(timeline, row, entry.index)]
  // Only the restart shows what the disk really had.
  if (start === undefined || start > end || hasEntry(timeline, lane, start, entry))
    return []
  const wasSynced = hasEntry(timeline, lane, crash.fromRow, entry)
  const detail = wasSynced
    ? 'logged as persisted'
    : 'stored, but not logged as persisted,'
  return [
    clue(
      timeline,
      start,
      `restarted without entry ${entry.index}, which it had ${detail} before its crash`,
    ),
  ]
}

/** The reply to the client's request that the entry was made from. */
function denialClues(timeline: Timeline, entry: Position, end: number): Clue[] {
  const [append] = gainsOf(timeline, entry, end)
  if (append === undefined) return []
  const lane = timeline.lane[append] ?? 0
  const submit = trigger(timeline, append)
  const request =
    timeline.event[submit] === EVENT.submit
      ? (timeline.previousInLane[submit] ?? NONE)
      : submit
  const reply = timeline.laneRows[lane]?.find(
    (row) =>
      row > append &&
      row <= end &&
      timeline.rpc[row] === timeline.rpc[request] &&
      timeline.has(row, FLAG.notDone),
  )
  const last = timeline.lastInLane(lane, end)
  // A violation interrupts the reply, and the simulator notes it instead.
  const row =
    reply ?? (last === end - 1 && timeline.event[last] === EVENT.note ? last : NONE)
  if (row === NONE) return []
  const contents = reply === undefined ? '' : ` (${rowText(timeline, row)[1]})`
  const predicate = `told a client that ${nameOf(timeline, append, entry.index)} was not done${contents}, as ${standing(timeline, row)}`
  return [clue(timeline, row, predicate)]
}
