/** What is wrong with an election, a vote, or a change of term. */
import { FLAG } from '../shared/page-format.ts'
import {
  type Clue,
  clue,
  lastContact,
  logEnd,
  membersAfter,
  msBetween,
  occasion,
  standing,
  trigger,
} from './clue.ts'
import { membersAt } from './explanation.ts'
import { roleName } from './labels.ts'
import { listWords } from './moments.ts'
import { EVENT, type LogEntry, NONE, type Timeline } from './timeline.ts'

interface CitedTerm {
  readonly server: number
  readonly term: number
  readonly leaseHolder?: number
}

/** The votes come from the replies, which the network logs even if the voter doesn't. */
export function electionClues(
  timeline: Timeline,
  { server, term, leaseHolder }: CitedTerm,
  end: number,
): Clue[] {
  const lane = timeline.laneOfServer(server)
  const row = timeline.marks.leader.findLast(
    (at) => at <= end && timeline.lane[at] === lane && timeline.term[at] === term,
  )
  if (row === undefined) return []
  const members = membersAt(timeline, row)
  const replies = [...(timeline.laneRows[lane] ?? [])].filter(
    (at) =>
      at < row &&
      timeline.event[at] === EVENT.receive &&
      timeline.has(at, FLAG.granted) &&
      timeline.otherEnd[at] !== NONE,
  )
  const sentAt = (reply: number) => timeline.otherEnd[reply] ?? NONE
  const isVote = (reply: number) =>
    timeline.methodName(reply) === 'RequestVote' &&
    timeline.term[sentAt(reply)] === term &&
    members.includes(timeline.peer[reply] ?? NONE)
  const votes = new Map(
    replies.filter(isVote).map((at) => [timeline.peer[at], sentAt(at)]),
  )
  const withLogs = timeline.hasLogs && leaseHolder === undefined
  const voters = [...(members.includes(server) ? [row] : []), ...votes.values()].map(
    (at) => {
      const name =
        at === row
          ? 'itself'
          : `server ${timeline.header.lanes[timeline.lane[at] ?? 0]?.id}`
      return withLogs
        ? `${name} (its log ${logEnd(timeline, timeline.lane[at] ?? 0, at)})`
        : name
    },
  )
  const isMajority = 2 * voters.length > members.length
  const tally = `${isMajority ? '' : 'only '}${voters.length} of ${members.length} votes`
  const from = voters.length > 0 ? `, from ${listWords(voters)}` : ''
  return [
    clue(timeline, row, `became leader of term ${term} with ${tally}${from}`),
    ...(isMajority ? [] : strayVotes(timeline, replies, isVote, term)),
    ...(leaseHolder === undefined
      ? [...votes.values()].flatMap((vote) => voteForWorseLog(timeline, vote, lane))
      : leaseClues(timeline, row, [...votes.values()], leaseHolder)),
  ]
}

/** A vote against the election restriction (§5.4.1), if this is one. */
function voteForWorseLog(timeline: Timeline, row: number, candidate: number): Clue[] {
  const [own, other] = [timeline.lane[row] ?? 0, candidate].map((lane) =>
    timeline.entry(timeline.logAt(lane, row)),
  ) as [LogEntry, LogEntry]
  if ((own.term - other.term || own.index - other.index) <= 0) return []
  return [
    clue(
      timeline,
      row,
      `voted for ${timeline.peer[row]}, although its own log was more up to date`,
    ),
  ]
}

/** Either the lease lasted too long or a vote came too early, so give both durations. */
function leaseClues(
  timeline: Timeline,
  won: number,
  votes: readonly number[],
  holder: number,
): Clue[] {
  const [lane = 0, term] = [timeline.lane[won], timeline.term[won]]
  const candidacy =
    timeline.laneRows[lane]?.find((at) => timeline.term[at] === term) ?? won
  const reply = timeline.laneRows[timeline.laneOfServer(holder)]?.findLast(
    (at) =>
      at < won && timeline.event[at] === EVENT.receive && timeline.has(at, FLAG.reply),
  )
  const held = (at: number) =>
    `got its last reply here, and still held its lease ${msBetween(timeline, at, won)} later`
  return [
    ...(reply === undefined ? [] : [clue(timeline, reply, held(reply))]),
    ...[candidacy, ...votes].map((row) =>
      clue(
        timeline,
        row,
        `voted for ${row === candidacy ? 'itself' : timeline.peer[row]}${promise(timeline, row, holder)}`,
      ),
    ),
  ]
}

/** How long ago a server last renewed a leader's lease, and whether it has restarted. */
function promise(timeline: Timeline, row: number, leaseHolder: number): string {
  const lane = timeline.lane[row] ?? 0
  if (lane === timeline.laneOfServer(leaseHolder)) return ''
  const contact = lastContact(timeline, row, leaseHolder)
  if (contact === NONE) return `, having never heard from leader ${leaseHolder}`
  const start = timeline.laneRows[lane]?.findLast(
    (at) => contact < at && at < row && timeline.event[at] === EVENT.start,
  )
  const restart =
    start === undefined
      ? ''
      : `, and ${msBetween(timeline, start, row)} after restarting`
  return `, ${msBetween(timeline, contact, row)} after it last heard from leader ${leaseHolder}${restart}`
}

/**
 * The granting replies that were not new votes. If none came during the term, the votes
 * of earlier terms are all that the winner ever got.
 */
function strayVotes(
  timeline: Timeline,
  replies: readonly number[],
  isVote: (reply: number) => boolean,
  term: number,
): Clue[] {
  const voted = new Set<number | undefined>()
  const stray = replies.filter((row) => {
    if (!isVote(row) || voted.has(timeline.peer[row])) return true
    voted.add(timeline.peer[row])
    return false
  })
  const inTerm = stray.filter((row) => timeline.term[row] === term)
  const earlier = stray.filter(
    (row) =>
      timeline.methodName(row) === 'RequestVote' && !voted.has(timeline.peer[row]),
  )
  const latest = new Map(
    (inTerm.length > 0 ? inTerm : earlier).map((row) => [timeline.peer[row], row]),
  )
  return [...latest].map(([voter, row]) => {
    const cast = timeline.term[timeline.otherEnd[row] ?? NONE]
    const what = isVote(row)
      ? 'vote a second time'
      : timeline.methodName(row) === 'PreVote'
        ? 'pre-vote, which is not a vote'
        : cast === term
          ? 'vote, but it is not a member'
          : `vote for term ${cast}, which doesn’t count in term ${term}`
    return clue(timeline, row, `received server ${voter}’s ${what}`)
  })
}

export function voteClues(
  timeline: Timeline,
  { server, term }: CitedTerm,
  end: number,
): Clue[] {
  const lane = timeline.laneOfServer(server)
  const row = timeline.laneRows[lane]?.find((at) => {
    const isCandidacy =
      timeline.event[at] === EVENT.role &&
      roleName(timeline.role[at] ?? 0) === 'Candidate'
    return (
      at <= end &&
      timeline.term[at] === term &&
      (isCandidacy || timeline.event[at] === EVENT.vote)
    )
  })
  if (row === undefined) return []
  return [
    clue(
      timeline,
      row,
      `voted for ${timeline.stateAt(lane, row).votedFor ?? 'itself'} in term ${term}`,
    ),
  ]
}

/** Compares a server's role, term and vote before and after its last turn. */
export function changeClues(timeline: Timeline, lane: number, end: number): Clue[] {
  const last = timeline.lastInLane(lane, end)
  const voteAt = (row: number) => timeline.stateAt(lane, row).votedFor ?? null
  const describe = (row: number) =>
    `${standing(timeline, row)} with ${voteAt(row) === null ? 'no vote' : `a vote for ${voteAt(row)}`}`
  if (timeline.event[last] === EVENT.start) {
    const crash = timeline.header.faults.findLast(
      (fault) => fault.lane === lane && fault.kind === 'crash' && fault.fromRow < last,
    )
    const alive = timeline.laneRows[lane]?.findLast(
      (row) =>
        row < (crash?.fromRow ?? 0) && roleName(timeline.role[row] ?? 0) !== 'Dead',
    )
    if (!crash || alive === undefined)
      return [clue(timeline, last, `started as ${describe(last)}`)]
    const crashed = clue(timeline, alive, `crashed as ${describe(alive)}`)
    return [
      { ...crashed, row: crash.fromRow },
      clue(timeline, last, `restarted as ${describe(last)}`),
    ]
  }
  const changes = [...(timeline.laneRows[lane] ?? [])].filter(
    (row) =>
      row <= last &&
      timeline.times[row] === timeline.times[last] &&
      (timeline.changesRole(row) ||
        timeline.changesTerm(row) ||
        voteAt(row) !== voteAt(row - 1)),
  )
  const [first, row] = [changes[0], changes.at(-1)]
  if (first === undefined || row === undefined) return []
  const before = timeline.previousInLane[first] ?? NONE
  const heard = timeline.laneRows[lane]?.findLast(
    (at) => at < row && timeline.event[at] === EVENT.receive,
  )
  const cause =
    trigger(timeline, row) === NONE && heard !== undefined
      ? `, ${msBetween(timeline, heard, row)} after its last message, from ${timeline.peer[heard]}`
      : occasion(timeline, row)
  const isVote =
    timeline.term[before] === timeline.term[row] && voteAt(before) !== voteAt(row)
  const change = isVote
    ? `changed its vote in term ${timeline.term[row]} from ${voteAt(before) ?? 'none'} to ${voteAt(row) ?? 'none'}, as ${standing(timeline, row)}`
    : `went from ${standing(timeline, before)} to ${standing(timeline, row)}`
  const id = timeline.header.lanes[lane]?.id ?? NONE
  const outsider = membersAt(timeline, row).includes(id)
    ? ''
    : membersAfter(timeline, lane, row)
  return [clue(timeline, row, change + cause + outsider)]
}
