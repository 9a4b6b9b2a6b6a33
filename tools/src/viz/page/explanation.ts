/**
 * Explains an event: the paper's rule behind it, and what the server knew at the time.
 */
import type { Role, Rpc, State } from '../../testlog/event.ts'
import { rpcFamily } from '../../testlog/rpc.ts'
import {
  getPaperRule,
  type PaperRule,
  type RuleName,
  ruleNameForEvent,
} from '../../testlog/rules.ts'
import { FLAG } from '../shared/page-format.ts'
import { stringifyValue } from '../shared/text.ts'
import { laneName, roleName, serverLabel } from './labels.ts'
import { EVENT, NONE, type ServerSnapshot, type Timeline } from './timeline.ts'

export interface EventExplanation {
  /** Null for events that no rule of Figure 2 covers. */
  readonly rule: PaperRule | null
  /** Sentences about the server's state before the event. */
  readonly knew: readonly string[]
  /** The members and their part in the quorum, if the event required one. */
  readonly counted: readonly QuorumMember[]
}

/** A member, and whether it was one of the majority. */
export interface QuorumMember {
  readonly id: number
  readonly isIn: boolean
}

type Args = Readonly<Record<string, unknown>>

/** The fields of a raw line that aren't stored in any column. */
export interface RawEventFields {
  /** The message's arguments; null if there is none, or if they are not in the log. */
  readonly args: Args | null
  readonly index: number | undefined
  readonly entries?: unknown
  readonly state?: State
  readonly snapshot?: unknown
  readonly invariant?: string
  readonly ignored?: unknown
}

/**
 * Parses a raw line defensively. Unlike the columns, it hasn't been validated and can
 * contain anything.
 */
export function parseEventFields(line: string): RawEventFields {
  const fields = asObject(tryParseJson(line)) ?? {}
  const args = asObject(asObject(fields.rpc)?.args)
  const { entries, snapshot, invariant, ignored } = fields
  return {
    args,
    index: typeof fields.index === 'number' ? fields.index : undefined,
    ...(typeof invariant === 'string' && { invariant }),
    ...(ignored !== undefined && { ignored }),
    ...(Array.isArray(entries) && { entries }),
    ...(asObject(snapshot) && { snapshot }),
    ...(asObject(fields.state) && { state: fields.state as State }),
  }
}

function tryParseJson(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    // The Go original logs plain text.
    return null
  }
}

function asObject(value: unknown): Args | null {
  return typeof value === 'object' && value !== null ? (value as Args) : null
}

/** @param request the request's arguments, if the event is a reply. */
export function explainEvent(
  timeline: Timeline,
  row: number,
  { args, index, entries, state, snapshot, invariant, ignored }: RawEventFields,
  request: Args | null,
): EventExplanation {
  if (timeline.isPartial) return explainPartial(timeline, row)
  const rpc = args && toRpc(timeline, row, args)
  const role = roleName(timeline.role[row] ?? 0)
  const previousRole = roleName(snapshotBefore(timeline, row).role)
  const event = {
    event: timeline.eventName(row),
    ...(role !== 'Unknown' && { role: role as Role }),
    ...(rpc && { rpc }),
    ...(previousRole !== 'Unknown' && { was: previousRole as Role }),
    ...(index !== undefined && { index }),
    server: laneId(timeline, timeline.lane[row] ?? 0),
    ...(state && { state }),
    entries,
    ignored,
    ...(snapshot !== undefined && { snapshot }),
  }
  const ruleName = ruleNameForEvent(event, hasLog(timeline, row))
  const priorFacts = timeline.isServer(timeline.lane[row] ?? 0)
    ? [
        describePriorState(timeline, row),
        ...describeDecision(timeline, row, { rpc, index, request }),
      ]
    : []
  const quorum = quorumAt(timeline, row)
  // A test's own assertion says nothing about the invariants of Figure 3.
  const isAssertion = ruleName === 'broken' && invariant === undefined
  const rule = ruleName === null || isAssertion ? null : getPaperRule(ruleName)
  return { rule, knew: priorFacts.filter(Boolean), counted: quorum }
}

/** Sticks to what was logged: the cluster's size and most messages are unknown. */
function explainPartial(timeline: Timeline, row: number): EventExplanation {
  const { role, term } = snapshotBefore(timeline, row)
  const priorFacts: string[] = []
  if (role !== 0) {
    const server = laneName(timeline, timeline.lane[row] ?? 0)
    const inTerm = term > 0 ? ` in term ${term}` : ''
    priorFacts.push(
      `Before this line, ${server} was last seen as ${ROLE_PHRASES[role]}${inTerm}.`,
    )
  }
  const election = timeline.header.analysis?.terms.find((summary) => summary.row === row)
  if (election?.voters.some((voter) => voter !== election.leader))
    priorFacts.push(`The log shows votes from ${election.voters.join(', ')}.`)
  const ruleName = ruleForPartialLog(timeline, row)
  return { rule: ruleName && getPaperRule(ruleName), knew: priorFacts, counted: [] }
}

/** Only rules that apply whatever the reason for the event was. */
function ruleForPartialLog(timeline: Timeline, row: number): RuleName | null {
  const event = timeline.event[row]
  if (event === EVENT.apply) return 'apply'
  if (event === EVENT.vote) return 'vote'
  const isLeader = roleName(timeline.role[row] ?? 0) === 'Leader'
  return event === EVENT.role && isLeader && timeline.changesRole(row) ? 'leader' : null
}

function toRpc(timeline: Timeline, row: number, args: Args): Rpc {
  const method = timeline.header.methods[timeline.method[row] ?? 0] ?? ''
  const kind = timeline.has(row, FLAG.reply) ? 'reply' : 'request'
  // No rule depends on the sender or the receiver.
  return { id: '', method, kind, from: NONE, to: NONE, args }
}

/** Part 1 has no log to describe. */
function hasLog(timeline: Timeline, row: number): boolean {
  return timeline.snapshot(timeline.lane[row] ?? 0, row).state.commitIndex !== undefined
}

function snapshotBefore(timeline: Timeline, row: number): ServerSnapshot {
  return timeline.snapshot(timeline.lane[row] ?? 0, row - 1)
}

/** Describes the server's role, term, vote and last log entry before the event. */
function describePriorState(timeline: Timeline, row: number): string {
  const { role, term, state, log } = snapshotBefore(timeline, row)
  if (role === 0) return ''
  const { votedFor } = state
  const vote =
    votedFor === undefined
      ? ''
      : votedFor === null
        ? ', had not voted in that term'
        : `, had voted for ${serverLabel(timeline, votedFor)} in that term`
  const name = laneName(timeline, timeline.lane[row] ?? 0)
  const isLogKnown = timeline.hasLogs || state.lastLogIndex === 0
  const logEnd =
    hasLog(timeline, row) && isLogKnown
      ? `, and its log ${describeLogEnd(timeline, log)}`
      : ''
  return `${name} was ${ROLE_PHRASES[role]} in term ${term}${vote}${logEnd}.`
}

const ROLE_PHRASES = ['', 'a follower', 'a candidate', 'the leader', 'dead'] as const

function describeLogEnd(timeline: Timeline, logHead: number): string {
  if (logHead === 0) return 'was empty'
  const { index, term } = timeline.entry(logHead)
  return `ended with entry ${index} of term ${term}`
}

interface DecisionInputs {
  readonly rpc: Rpc | null
  readonly index: number | undefined
  readonly request: Args | null
}

/** The facts behind the decision, in the order in which the rule checks them. */
function describeDecision(
  timeline: Timeline,
  row: number,
  { rpc, index, request }: DecisionInputs,
): string[] {
  const isReply = rpc?.kind === 'reply'
  const requestArgs = isReply ? request : rpc?.args
  const event = timeline.event[row]
  const isAtReceiver = isReply ? event === EVENT.send : event === EVENT.receive
  if (rpc && requestArgs && isAtReceiver) {
    const family = rpcFamily(rpc.method)
    const termComparison = compareTerms(timeline, row, requestArgs, rpc.method)
    if (family === 'vote')
      return [termComparison, compareLogs(timeline, row, requestArgs)]
    if (family === 'append')
      return [termComparison, describeConsistencyCheck(timeline, row, requestArgs)]
    return [termComparison, describeSnapshot(timeline, row, requestArgs)]
  }
  if (event === EVENT.role) return [describeVotes(timeline, row)]
  if (event === EVENT.commit) return [describeReplicas(timeline, row)]
  if (event === EVENT.truncate) return [describeTruncation(timeline, row, index)]
  return []
}

function compareTerms(timeline: Timeline, row: number, { term }: Args, method: string) {
  if (typeof term !== 'number') return ''
  const { term: ownTerm } = snapshotBefore(timeline, row)
  if (term > ownTerm)
    return `The ${method} has term ${term}, which is higher than the server’s.`
  if (term < ownTerm)
    return `The ${method} has stale term ${term}; the server is in term ${ownTerm}.`
  return `The ${method} has the same term.`
}

/** Applies the election restriction (§5.4.1): compare last terms, then lengths. */
function compareLogs(timeline: Timeline, row: number, args: Args): string {
  const { lastLogIndex: index, lastLogTerm: term } = args
  if (typeof index !== 'number' || typeof term !== 'number') return ''
  const { log } = snapshotBefore(timeline, row)
  const lastEntry =
    log === 0 ? { index: timeline.first - 1, term: 0 } : timeline.entry(log)
  const prefix = `The candidate’s log ends with entry ${index} of term ${term}`
  const isBehind =
    term < lastEntry.term || (term === lastEntry.term && index < lastEntry.index)
  if (isBehind) return `${prefix}, so the voter’s is more up to date.`
  const isEqual = term === lastEntry.term && index === lastEntry.index
  return `${prefix}, so it is ${isEqual ? 'as up to date as' : 'more up to date than'} the voter’s.`
}

/** The consistency check (§5.3): does the server have the entry before the new ones? */
function describeConsistencyCheck(timeline: Timeline, row: number, args: Args): string {
  const { prevLogIndex: index, prevLogTerm: term } = args
  if (typeof index !== 'number') return ''
  if (index < timeline.first) return 'The request starts at the beginning of the log.'
  const { log, state } = snapshotBefore(timeline, row)
  const [ownEntry] = timeline.entries(log, index, index)
  const prefix = `The request follows entry ${index} of term ${stringifyValue(term)}`
  if (index < (state.firstLogIndex ?? 0))
    return `${prefix}, which is in the server’s snapshot.`
  if (!ownEntry) return `${prefix}, but the server’s log is shorter.`
  if (ownEntry.term === term) return `${prefix}, which the server has.`
  return `${prefix}, but the server’s entry there is from term ${ownEntry.term}.`
}

/** Says whether the snapshot has entries that the server lacks (Figure 13). */
function describeSnapshot(timeline: Timeline, row: number, args: Args): string {
  const { lastIncludedIndex: index, lastIncludedTerm: term } = args
  if (typeof index !== 'number') return ''
  const { commitIndex = timeline.first - 1 } = snapshotBefore(timeline, row).state
  const prefix = `The snapshot covers the log through entry ${index} of term ${stringifyValue(term)}`
  if (index <= commitIndex) return `${prefix}, which the server had already committed.`
  return `${prefix}; the server had committed up to entry ${commitIndex}.`
}

/** Lists the votes received by the time a server won. More may arrive later. */
function describeVotes(timeline: Timeline, row: number): string {
  const voters = votersAt(timeline, row)
  if (!voters) return ''
  const names = listOtherMembers(timeline, row, voters)
  return `It had votes from ${names || 'nobody else'}: ${describeTally(timeline, row, voters, 'its own vote')}`
}

/** Null unless a server won an election. */
function votersAt(timeline: Timeline, row: number): Set<number> | null {
  if (timeline.event[row] !== EVENT.role) return null
  const lane = timeline.lane[row] ?? 0
  const { role, term } = timeline.snapshot(lane, row)
  if (roleName(role) !== 'Leader') return null
  const id = laneId(timeline, lane)
  const others = [...voteResponders(timeline, row)].filter((peer) => {
    const { term: peerTerm, state } = timeline.snapshot(timeline.laneOfServer(peer), row)
    return peerTerm === term && state.votedFor === id
  })
  // Another implementation may simply not log its votes.
  if (others.length === 0 && timeline.header.part === null) return null
  return new Set([id, ...others])
}

/** The servers whose vote replies have arrived during this row's term. */
function voteResponders(timeline: Timeline, row: number): Set<number> {
  const responders = new Set<number>()
  let earlierRow = timeline.previousInLane[row] ?? NONE
  while (earlierRow !== NONE && timeline.term[earlierRow] === timeline.term[row]) {
    const method = timeline.header.methods[timeline.method[earlierRow] ?? 0] ?? ''
    const isVoteReply =
      timeline.event[earlierRow] === EVENT.receive &&
      timeline.has(earlierRow, FLAG.reply)
    if (isVoteReply && rpcFamily(method) === 'vote')
      responders.add(timeline.peer[earlierRow] ?? NONE)
    earlierRow = timeline.previousInLane[earlierRow] ?? NONE
  }
  return responders
}

/** Lists the servers that a leader knows have replicated the entry it commits. */
function describeReplicas(timeline: Timeline, row: number): string {
  const replicas = replicasAt(timeline, row)
  if (!replicas) return ''
  const { commitIndex = 0 } = timeline.snapshot(timeline.lane[row] ?? 0, row).state
  const names = listOtherMembers(timeline, row, replicas)
  return (
    `It knew that ${names || 'nobody else'} had entry ${commitIndex} (matchIndex): ` +
    describeTally(timeline, row, replicas, 'itself')
  )
}

/** Null unless a leader commits. */
function replicasAt(timeline: Timeline, row: number): Set<number> | null {
  const lane = timeline.lane[row] ?? 0
  const { role, state } = timeline.snapshot(lane, row)
  const { commitIndex = 0, matchIndex } = state
  const isCommit = timeline.event[row] === EVENT.commit
  if (!isCommit || roleName(role) !== 'Leader' || !matchIndex) return null
  const replicas = Object.entries(matchIndex).filter(
    ([, index]) => typeof index === 'number' && index >= commitIndex,
  )
  return new Set([laneId(timeline, lane), ...replicas.map(([id]) => Number(id))])
}

/** The voting members according to this server, or all servers if it logs none. */
export function membersAt(timeline: Timeline, row: number): readonly number[] {
  const { members } = timeline.snapshot(timeline.lane[row] ?? 0, row).state
  if (Array.isArray(members)) return members
  return serverLanes(timeline).map((lane) => laneId(timeline, lane))
}

/** The names of the other members in a set. */
function listOtherMembers(
  timeline: Timeline,
  row: number,
  ids: ReadonlySet<number>,
): string {
  const selfId = laneId(timeline, timeline.lane[row] ?? 0)
  const members = membersAt(timeline, row)
  const others = members.filter((id) => id !== selfId && ids.has(id))
  return others
    .toSorted((a, b) => a - b)
    .map((id) => serverLabel(timeline, id))
    .join(', ')
}

/**
 * Formats the tally, such as "3 of 5". A server only counts itself if it is a member.
 */
function describeTally(
  timeline: Timeline,
  row: number,
  ids: ReadonlySet<number>,
  selfLabel: string,
): string {
  const members = membersAt(timeline, row)
  const count = members.filter((id) => ids.has(id)).length
  const isMember = members.includes(laneId(timeline, timeline.lane[row] ?? 0))
  const selfNote = isMember
    ? `counting ${selfLabel}`
    : `not counting ${selfLabel} (it is not a member)`
  const { state } = timeline.snapshot(timeline.lane[row] ?? 0, row)
  const noun = state.members ? 'members' : 'servers'
  return `${count} of ${members.length} ${noun}, ${selfNote}.`
}

/** The members and their part in this row's quorum, or nothing if it needed none. */
function quorumAt(timeline: Timeline, row: number): QuorumMember[] {
  const ids = votersAt(timeline, row) ?? replicasAt(timeline, row)
  if (!ids) return []
  return membersAt(timeline, row).map((id) => ({ id, isIn: ids.has(id) }))
}

function laneId(timeline: Timeline, lane: number): number {
  return timeline.header.lanes[lane]?.id ?? NONE
}

function describeTruncation(
  timeline: Timeline,
  row: number,
  from: number | undefined,
): string {
  const { log, state } = snapshotBefore(timeline, row)
  if (log === 0 || from === undefined) return ''
  const [first] = timeline.entries(log, from, from)
  const commit = state.commitIndex ?? timeline.first - 1
  return (
    `Its entry ${from} was from term ${first?.term ?? '?'}, and it had committed up to ` +
    `entry ${commit}.`
  )
}

function serverLanes(timeline: Timeline): number[] {
  return [...timeline.header.lanes.keys()].filter((lane) => timeline.isServer(lane))
}
