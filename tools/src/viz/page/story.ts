/** Tells a run as a short list of the moments that matter. It doesn't touch the DOM. */
import { describeFault, serverFaultVerb } from '../shared/fault-kinds.ts'
import {
  type FaultEvent,
  FLAG,
  type MembershipChange,
  type OperationSpan,
} from '../shared/page-format.ts'
import { countWithNoun, roleName } from './labels.ts'
import {
  capitalize,
  describeEntries,
  isCommand,
  listWords,
  type Moment,
  MomentList,
  rangeText,
  serverNames,
} from './moments.ts'
import { addElections } from './story-elections.ts'
import { EVENT, floorIndex, NONE, type Timeline } from './timeline.ts'

/** More operations in a row are counted instead of listed. */
const MAX_LISTED_OPERATIONS = 3

/** An entry that takes longer than this to commit was stuck. */
const SLOW_COMMIT_MS = 500

/** Logs and links give times in whole microseconds. */
const TIME_PRECISION_MS = 0.0006

const stories = new WeakMap<Timeline, readonly Moment[]>()

/** Empty for a cluster's log, which omits too much of what happened. */
export function storyOf(timeline: Timeline): readonly Moment[] {
  const story =
    stories.get(timeline) ?? (timeline.isPartial ? [] : new Story(timeline).tell())
  stories.set(timeline, story)
  return story
}

/** The row for a link to a time: a moment of the story, or else the last change of state. */
export function rowAtTime(timeline: Timeline, ms: number): number {
  const last = Math.max(0, floorIndex(timeline.times, ms + TIME_PRECISION_MS))
  const first = floorIndex(timeline.times, ms - TIME_PRECISION_MS) + 1
  const moment = storyOf(timeline).find(({ row }) => first <= row && row <= last)
  for (let row = last; !moment && row >= first; row -= 1) {
    if (timeline.rpc[row] === 0 && timeline.event[row] !== EVENT['test-end']) return row
  }
  return moment?.row ?? Math.min(first, last)
}

class Story {
  private readonly timeline: Timeline
  private readonly moments: MomentList
  /** The highest index that any leader has committed so far. */
  private committed: number
  /** The lanes that came back from a fault without all committed entries. */
  private readonly lagging = new Set<number>()
  /** By lane: the last index in the snapshot that it is taking. */
  private readonly taking = new Map<number, number>()
  private readonly membershipChanges: ReadonlyMap<number, MembershipChange>
  private readonly faultEnds: ReadonlySet<number>

  constructor(timeline: Timeline) {
    this.timeline = timeline
    this.moments = new MomentList(timeline)
    this.committed = timeline.first - 1
    this.membershipChanges = new Map(
      timeline.header.membershipChanges?.map((change) => [change.node, change]),
    )
    this.faultEnds = new Set(timeline.header.faults.map(({ toRow }) => toRow))
  }

  tell(): Moment[] {
    const { timeline, moments } = this
    const {
      faultEvents = [],
      operations,
      outsiders,
      failure,
      analysis,
    } = timeline.header
    const faults = new Map(faultEvents.map(({ row, fault }) => [row, fault]))
    const returns = new Map(operations.map((operation) => [operation.toRow, operation]))
    addElections(timeline, moments)
    for (let row = 0; row < timeline.rows; row += 1) {
      const lane = timeline.lane[row] ?? 0
      const event = timeline.event[row]
      if (timeline.has(row, FLAG.teardown)) continue
      if (event === EVENT.fault) this.addFault(row, faults.get(row))
      else if (event === EVENT.return) this.addOperation(returns.get(row))
      else if (event === EVENT.append) this.addAppend(row, lane)
      else if (event === EVENT.commit) this.addCommit(row, lane)
      else if (event === EVENT.truncate) this.addTruncation(row, lane)
      else if (event === EVENT.snapshot) this.addSnapshot(row, lane)
      else if (event === EVENT.send && timeline.methodName(row) === 'TimeoutNow')
        this.addTransfer(row, lane)
    }
    for (const { lane, kind, fromRow, toRow } of outsiders) {
      if (kind !== 'gone' && toRow === timeline.rows)
        moments.addAbout(
          'membership',
          fromRow,
          lane,
          'started, but never became a member',
        )
    }
    const invariant = failure?.invariant ?? analysis?.violations[0]?.invariant
    const reason = invariant ? `${invariant} was violated` : 'The test failed'
    if (invariant || failure) moments.add('failure', timeline.openingRow, reason)
    return moments.finish()
  }

  private addFault(row: number, fault: FaultEvent['fault'] | undefined): void {
    const { timeline, moments } = this
    if (!fault) return
    const { kind, peer, from = NONE, to = NONE } = fault
    const lane = timeline.laneOfServer(peer ?? NONE)
    const isEnd = this.faultEnds.has(row)
    if (isEnd) this.noteLagging(row)
    // Tests repair everything at the end, whether or not it was broken.
    if (!isEnd && ['heal', 'reconnect', 'mend', 'reliable'].includes(kind)) return
    if (kind === 'restart' && lane !== NONE) this.addRestart(row, lane)
    else if (kind === 'cut' || kind === 'mend') {
      const verb = kind === 'cut' ? 'cut' : 'restored'
      const describe = (all: readonly Link[]) =>
        `${describeLinks(timeline, all)} ${all.length > 1 ? 'were' : 'was'} ${verb}`
      if (from !== to)
        moments.group(kind, 'fault', row, 'instant', describe).push([from, to])
    } else if (lane !== NONE && serverFaultVerb(kind) !== null) {
      const describe = (lanes: readonly number[]) =>
        `${serverNames(timeline, lanes)} ${serverFaultVerb(kind, new Set(lanes).size)}`
      moments.group(kind, 'fault', row, 'instant', describe).push(lane)
    } else {
      const text = describeFault(fault, undefined, timeline.message.at(row))
      moments.add('fault', row, capitalize(text))
    }
  }

  private noteLagging(row: number): void {
    const { timeline } = this
    for (const lane of timeline.header.lanes.keys()) {
      const wasAffected = timeline.faultsAt(lane, row).some(({ toRow }) => toRow === row)
      if (wasAffected && timeline.lastIndexAt(lane, row) < this.committed)
        this.lagging.add(lane)
    }
  }

  private addRestart(row: number, lane: number): void {
    const { timeline } = this
    const rows = timeline.laneRows[lane] ?? []
    let at = floorIndex(rows, row) + 1
    while (at < rows.length - 1 && timeline.event[rows[at] ?? 0] !== EVENT.start) at += 1
    const startRow = rows[at] ?? row
    const { firstLogIndex = 1, lastLogIndex = 0 } = timeline.snapshot(
      lane,
      startRow,
    ).state
    const found = [
      ...(firstLogIndex > 1 ? ['a snapshot'] : []),
      ...(lastLogIndex >= firstLogIndex
        ? [rangeText('entry', firstLogIndex, lastLogIndex)]
        : []),
    ]
    const predicate =
      found.length > 0
        ? `restarted and recovered ${listWords(found)} from disk`
        : `restarted${timeline.hasLogs ? ' with an empty log' : ''}`
    this.moments.addAbout('recovery', startRow, lane, predicate, 'instant')
  }

  private addAppend(row: number, lane: number): void {
    const { timeline, moments } = this
    const role = roleName(timeline.role[row] ?? 0)
    const [from, to] = [
      timeline.lastIndexAt(lane, row - 1) + 1,
      timeline.lastIndexAt(lane, row),
    ]
    if (role === 'Leader') this.addProposal(row, lane, to)
    if (role !== 'Follower' || !this.lagging.has(lane) || from > to) return
    if (to >= this.committed) this.lagging.delete(lane)
    const received = moments.group<number>(
      `catch-up ${lane}`,
      'log',
      row,
      'stretch',
      (all) => {
        const entries = rangeText('entry', all[0] ?? 0, all.at(-1) ?? 0)
        return `${serverNames(timeline, [lane])} received ${entries}, which it had missed`
      },
    )
    received.push(from, to)
  }

  /** A leader's new entry is news if it changes the members, or if it gets stuck. */
  private addProposal(row: number, lane: number, index: number): void {
    const { timeline, moments } = this
    const changes = timeline.changes[lane] ?? []
    const reignEnd = (changes[floorIndex(changes, row) + 1] ?? timeline.rows) - 1
    const isCommittedBy = (at: number) =>
      index <= (timeline.stateAt(lane, Math.min(at, reignEnd)).commitIndex ?? NONE)
    const entry = timeline.entry(timeline.logAt(lane, row))
    const change = this.membershipChanges.get(entry.node)
    if (change) this.addMembershipChange(row, change, isCommittedBy(reignEnd))
    const deadline = floorIndex(
      timeline.times,
      (timeline.times[row] ?? 0) + SLOW_COMMIT_MS,
    )
    if (!isCommand(entry) || isCommittedBy(deadline)) return
    const when = isCommittedBy(reignEnd) ? 'for a while' : `in term ${entry.term}`
    const describe = (rows: readonly number[]) => {
      const entries = describeEntries(timeline, lane, rows.at(-1) ?? row, index)
      const pronoun = rows.length > 1 ? 'them' : 'it'
      return `${serverNames(timeline, [lane])} accepted ${entries}, but did not commit ${pronoun} ${when}`
    }
    moments.group(`accept ${lane} ${when}`, 'log', row, 'stretch', describe).push(row)
  }

  private addMembershipChange(
    row: number,
    { verb, server: id }: MembershipChange,
    isCommitted: boolean,
  ): void {
    const { timeline } = this
    const lane = timeline.lane[row] ?? 0
    const name = timeline.laneOfServer(id) === lane ? 'itself' : `server ${id}`
    const { members = [] } = timeline.stateAt(lane, row)
    const predicate = isCommitted
      ? `${verb === 'add' ? 'added' : 'removed'} ${name}, making the members {${members.join(', ')}}`
      : `proposed to ${verb} ${name}, but did not commit the change`
    this.moments.addAbout('membership', row, lane, predicate)
  }

  private addCommit(row: number, lane: number): void {
    const { timeline } = this
    if (roleName(timeline.role[row] ?? 0) !== 'Leader') return
    const [from, to] = [
      this.committed + 1,
      timeline.stateAt(lane, row).commitIndex ?? NONE,
    ]
    if (to < from) return
    this.committed = to
    // Where there are clients, their operations say more than the entries do.
    if (timeline.header.operations.length > 0) return
    if (!timeline.entries(timeline.logAt(lane, row), from, to).some(isCommand)) return
    const commits = this.moments.group<[number, number]>(
      `commit ${lane}`,
      'commit',
      row,
      'stretch',
      (all) => {
        const [lastRow, last] = all.at(-1) ?? [row, to]
        const entries = describeEntries(timeline, lane, lastRow, from, last)
        return `${serverNames(timeline, [lane])} committed ${entries}`
      },
    )
    commits.push([row, to])
  }

  private addTruncation(row: number, lane: number): void {
    const { timeline } = this
    const from = timeline.lastIndexAt(lane, row) + 1
    if (from > timeline.lastIndexAt(lane, row - 1)) return
    const entries = describeEntries(timeline, lane, row - 1, from)
    this.moments.addAbout('truncation', row, lane, `removed ${entries} from the log`)
  }

  private addSnapshot(row: number, lane: number): void {
    const { timeline, moments } = this
    const { lastApplied = 0 } = timeline.stateAt(lane, row)
    // A buggy install may move only one of these.
    const reached = (at: number) => {
      const { lastApplied: applied = 0, firstLogIndex = 1 } = timeline.stateAt(lane, at)
      return Math.max(applied, firstLogIndex - 1)
    }
    if (roleName(timeline.role[row] ?? 0) === 'Dead') return
    if (timeline.has(row, FLAG.compaction)) {
      const describe = (all: readonly { lane: number; index: number }[]) => {
        const names = serverNames(
          timeline,
          all.map((each) => each.lane),
        )
        const last = all.reduce((highest, { index }) => Math.max(highest, index), 0)
        const what = all.length > 1 ? 'snapshots, the latest' : 'a snapshot'
        return `${names} took ${what} up to entry ${last}`
      }
      const index = this.taking.get(lane) ?? lastApplied
      moments.group('taken', 'snapshot', row, 'stretch', describe).push({ lane, index })
    } else if (reached(row) > reached(row - 1)) {
      const predicate = `installed the leader’s snapshot, up to entry ${reached(row)}`
      moments.addAbout('install', row, lane, predicate)
      this.lagging.delete(lane)
    } else this.taking.set(lane, lastApplied)
  }

  private addTransfer(row: number, lane: number): void {
    const { timeline } = this
    if (timeline.has(row, FLAG.reply)) return
    const text = `${serverNames(timeline, [lane])} asked server ${timeline.peer[row]} to take over as leader`
    this.moments.group(text, 'transfer', row, 'stretch', () => text)
  }

  private addOperation(operation: OperationSpan | undefined): void {
    if (!operation) return
    const { outcome, toRow, retries = 0 } = operation
    const kind = retries > 0 ? 'retry' : 'client'
    this.moments
      .group<OperationSpan>(
        `${kind} ${outcome}`,
        kind,
        toRow,
        'stretch',
        describeOperations,
      )
      .push(operation)
  }
}

type Link = readonly [from: number, to: number]

/** Names the links by the node that they all share, if there is one. */
function describeLinks(timeline: Timeline, links: readonly Link[]): string {
  const names = (ids: readonly number[]) => {
    const noun = ids.some((id) => timeline.laneOfServer(id) === NONE)
      ? 'client'
      : 'server'
    return `${noun}${ids.length > 1 ? 's' : ''} ${listWords(ids.toSorted((a, b) => a - b).map(String))}`
  }
  const hub = links[0]?.find((id) => links.every((link) => link.includes(id)))
  const targets = links.flatMap(([from, to]) => (from === hub ? [to] : []))
  const sources = links.flatMap(([from, to]) => (to === hub ? [from] : []))
  const noun = links.length > 1 ? 'The links' : 'The link'
  if (hub === undefined) return `${links.length} links`
  if (sources.length === 0) return `${noun} from ${names([hub])} to ${names(targets)}`
  if (targets.length === 0) return `${noun} from ${names(sources)} to ${names([hub])}`
  return names(sources) === names(targets)
    ? `${noun} between ${names([hub])} and ${names(targets)}`
    : `${links.length} links of ${names([hub])}`
}

/** Describes operations that have the same outcome, and were all retried or all not. */
function describeOperations(all: readonly OperationSpan[]): string {
  const [{ client, outcome, retries = 0 }] = all as [OperationSpan]
  const isOneClient = all.every((operation) => operation.client === client)
  const name = isOneClient ? `Client ${client}` : 'Clients'
  const what =
    all.length > MAX_LISTED_OPERATIONS
      ? countWithNoun(all.length, 'operation')
      : listWords(all.map(({ text = '' }) => text))
  const result = outcome === 'unknown' ? 'outcome unknown' : outcome
  if (retries === 0)
    return outcome === 'done'
      ? `${name} completed ${what}`
      : `${name} tried ${what}: ${result}`
  const times = all.length > 1 ? '' : ` ${retries === 1 ? 'once' : `${retries} times`}`
  return `${name} retried${times}, and ${what} ended as ${outcome}`
}
