/**
 * Finds the two or three events behind a failure. The failure's message only says where
 * to look: which servers, entries and terms. What each event was comes from the log.
 */
import { FLAG } from '../shared/page-format.ts'
import { roleName } from './labels.ts'
import { describeEntries, type Moment, serverNames } from './moments.ts'
import { describeOperations } from './story.ts'
import { EVENT, floorIndex, type LogEntry, NONE, type Timeline } from './timeline.ts'

const MAX_EVENTS = 3

export interface Conflict {
  readonly events: readonly Pick<Moment, 'row' | 'text'>[]
  /** The index of the entry in dispute. */
  readonly index: number | undefined
}

type Clue = Conflict['events'][number]

const conflicts = new WeakMap<Timeline, Conflict>()

export function findConflict(timeline: Timeline): Conflict {
  const conflict = conflicts.get(timeline) ?? searchConflict(timeline)
  conflicts.set(timeline, conflict)
  return conflict
}

function searchConflict(timeline: Timeline): Conflict {
  // Such a log omits too much. Its banner lists the lines that contradict each other.
  if (timeline.isPartial) return { events: [], index: undefined }
  const { failure, analysis } = timeline.header
  const [violation] = analysis?.violations ?? []
  const message = failure?.message ?? violation?.message ?? ''
  const numbersAfter = (noun: string) => {
    const pattern = new RegExp(`\\b${noun} (\\d+)(?: and (\\d+))?`, 'g')
    const matches = [...(message.split('\n', 1)[0] ?? '').matchAll(pattern)]
    return [...new Set(matches.flatMap((match) => match.slice(1).filter(Boolean)))].map(
      Number,
    )
  }
  const indexes = numbersAfter('entry')
  const lanes = numbersAfter('(?:servers?|leader)')
    .map((id) => timeline.laneOfServer(id))
    .filter((lane) => lane !== NONE)
  const search = new ClueSearch(timeline)
  const [index] = indexes
  const [lane = NONE] = lanes
  const terms = violation ? numbersAfter('term') : []
  const inTerms = (find: (lane: number, term: number) => Clue | null) =>
    terms.flatMap((term) => lanes.map((each) => find(each, term)))
  const clues = [
    ...search.operationsIn(message),
    ...indexes.map((each) => search.commitOf(each)),
    ...(/\blead|lease/.test(message)
      ? inTerms((...at) => search.electionOf(...at))
      : []),
    ...(/\bvoted/.test(message) ? inTerms((...at) => search.voteOf(...at)) : []),
    message.includes('not done') ? search.refusalOf(index ?? NONE) : null,
    indexes.length === 1 ? search.fateOf(lane, index ?? NONE) : null,
  ].filter((clue) => clue !== null)
  if (violation && clues.length < 2) clues.push(...search.lastChanges(lane))
  const byRow = new Map<number, Clue>()
  for (const clue of clues) {
    if (!byRow.has(clue.row) && byRow.size < MAX_EVENTS) byRow.set(clue.row, clue)
  }
  return { events: [...byRow.values()].sort((a, b) => a.row - b.row), index }
}

/** Searches the rows up to the failure. Each method returns null if it finds nothing. */
class ClueSearch {
  private readonly timeline: Timeline
  private readonly end: number

  constructor(timeline: Timeline) {
    this.timeline = timeline
    this.end = timeline.openingRow
  }

  /** The operations that the linearizability checker quotes, the latest ones first. */
  operationsIn(message: string): Clue[] {
    const { timeline } = this
    const quoted = message.matchAll(/process \d+: (.*) → (?:\{"value":(".*?"|null))?/g)
    return [...quoted].reverse().flatMap(([, request = '', value]) => {
      const text = request.startsWith('get ') ? `${request} → ${value}` : request
      const operation = timeline.header.operations.findLast((each) => each.text === text)
      if (!operation || operation.toRow >= timeline.rows) return []
      return { row: operation.toRow, text: describeOperations(timeline, [operation]) }
    })
  }

  commitOf(index: number): Clue | null {
    const { timeline } = this
    const row = timeline.marks.commit.find(
      (at) =>
        (timeline.stateAt(timeline.lane[at] ?? 0, at).commitIndex ?? NONE) >= index,
    )
    if (row === undefined || row > this.end) return null
    const entry = describeEntries(timeline, timeline.lane[row] ?? 0, row, index, index)
    return this.clue(row, `committed ${entry} in term ${timeline.term[row]}`)
  }

  electionOf(lane: number, term: number): Clue | null {
    const row = this.find(lane, term, EVENT.role, 'Leader')
    return row === undefined ? null : this.clue(row, `became leader of term ${term}`)
  }

  voteOf(lane: number, term: number): Clue | null {
    const row =
      this.find(lane, term, EVENT.role, 'Candidate') ??
      this.find(lane, term, EVENT.vote, 'Follower')
    if (row === undefined) return null
    const { votedFor } = this.timeline.stateAt(lane, row)
    return this.clue(row, `voted for ${votedFor} in term ${term}`)
  }

  /** The last change to one index of a server's log. */
  fateOf(lane: number, index: number): Clue | null {
    const { timeline } = this
    const entryAt = (row: number): LogEntry | undefined =>
      timeline.entries(timeline.logAt(lane, row), index, index)[0]
    const now = entryAt(this.end)
    const row = timeline.logRows[lane]?.findLast(
      (at) => at <= this.end && entryAt(at - 1)?.node !== now?.node,
    )
    return row === undefined ? null : this.logChange(lane, row, index)
  }

  /** The first "not done" from the leader that accepted an entry, after it did so. */
  refusalOf(index: number): Clue | null {
    const { timeline } = this
    const commit = this.commitOf(index)
    if (!commit) return null
    const log = timeline.logAt(timeline.lane[commit.row] ?? 0, commit.row)
    const term = timeline.entries(log, index, index)[0]?.term
    const elected =
      timeline.marks.leader.find((row) => timeline.term[row] === term) ?? NONE
    const lane = timeline.lane[elected] ?? NONE
    const row = timeline.laneRows[lane]?.find(
      (at) =>
        at > elected &&
        timeline.has(at, FLAG.notDone) &&
        timeline.lastIndexAt(lane, at) >= index,
    )
    return row === undefined
      ? null
      : this.clue(row, 'began telling its clients “not done”')
  }

  /** What a server did last, which the check came right after, and what led to it. */
  lastChanges(lane: number): Clue[] {
    const { timeline } = this
    const rows = timeline.laneRows[lane] ?? new Int32Array()
    const row = rows
      .subarray(0, floorIndex(rows, this.end) + 1)
      .findLast((at) => timeline.rpc[at] === 0)
    if (row === undefined) return []
    const inWords = (at: number) => {
      const { votedFor = null } = timeline.stateAt(lane, at)
      const vote = votedFor === null ? 'no vote' : `a vote for ${votedFor}`
      return `in term ${timeline.term[at]} with ${vote}`
    }
    const crash = timeline.header.faults.findLast(
      (fault) => fault.lane === lane && fault.kind === 'crash' && fault.toRow <= row,
    )
    if (crash && timeline.times[crash.toRow] === timeline.times[row]) {
      const last = timeline.lastInLane(lane, crash.fromRow)
      const text = `${serverNames(timeline, [lane])} crashed ${inWords(last)}`
      return [{ row: crash.fromRow, text }, this.clue(row, `restarted ${inWords(row)}`)]
    }
    const changes = (timeline.logRows[lane] ?? []).filter((at) => at <= this.end)
    if (timeline.times[changes.at(-1) ?? NONE] !== timeline.times[row])
      return [this.clue(row, timeline.message.at(row))]
    return changes
      .slice(-MAX_EVENTS)
      .reverse()
      .map((at) => {
        const ends = [at - 1, at].map((each) => timeline.lastIndexAt(lane, each))
        return this.logChange(lane, at, Math.min(...ends) + 1)
      })
  }

  private logChange(lane: number, row: number, index: number): Clue {
    const { timeline } = this
    const [entry] = timeline.entries(timeline.logAt(lane, row), index, index)
    const name = describeEntries(timeline, lane, entry ? row : row - 1, index, index)
    if (entry) return this.clue(row, `stored ${name} from term ${entry.term}`)
    if (timeline.event[row] === EVENT.truncate) return this.clue(row, `removed ${name}`)
    return { row, text: `${serverNames(timeline, [lane])} lost ${name}` }
  }

  private find(
    lane: number,
    term: number,
    event: number,
    role: string,
  ): number | undefined {
    const { timeline } = this
    return timeline.laneRows[lane]?.find(
      (row) =>
        timeline.event[row] === event &&
        timeline.term[row] === term &&
        roleName(timeline.role[row] ?? 0) === role,
    )
  }

  private clue(row: number, predicate: string): Clue {
    const name = serverNames(this.timeline, [this.timeline.lane[row] ?? 0])
    return { row, text: `${name} ${predicate}` }
  }
}
