/**
 * Explains the elections in a real cluster's logs. It waits for the last line, because a
 * frozen or killed leader reveals what happened only when it comes back.
 */
import type { LogLine, ServerName } from '../findings.ts'
import {
  type Election,
  type Explainer,
  type Explanation,
  type Outage,
  UNKNOWN_OUTAGE,
} from './explainer.ts'
import { explainLoss, type Loss, type Start, startAt } from './leader-loss.ts'
import { type Mark, type MarkKind, Marks } from './marks.ts'
import { findSearch, MAX_TIMEOUT_MS, type Search } from './search.ts'

/** etcd gives up on a silent peer's connection after 5 s. */
const REPORT_DELAY_MS = 6000
/** A leader logs some reasons only after it has stepped down. */
const AFTERMATH_MS = 2000
/** Only a leader writes these. */
const LEADER_MARKS: ReadonlySet<MarkKind> = new Set([
  'stepDownRequest',
  'lostQuorum',
  'lateHeartbeat',
])

/** Where the lines about an election begin. */
interface Lookback {
  readonly row: number
  /** The last leader, unless the log may have missed a later one. */
  readonly leader: Election | undefined
  /** The last leader that the log shows, if it may have missed a later one. */
  readonly staleLeader?: number | undefined
}

interface Finding extends Explanation {
  /** Set if the cause is what happened to the previous leader: when it was lost. */
  readonly lostAt: number | undefined
}

export class ClusterExplainer implements Explainer {
  private readonly marks = new Marks()

  add(line: LogLine): void {
    this.marks.add(line)
  }

  explain(elections: readonly Election[], name: ServerName): Explanation[] {
    const findings: Finding[] = []
    let lookback: Lookback = { row: -1, leader: undefined }
    let prevLookback = lookback
    let failedCount = 0
    for (const [i, election] of elections.entries()) {
      const before = elections[i - 1]
      if (before && before.term < election.term) {
        if (before.isWon)
          [prevLookback, lookback] = [lookback, { row: before.row, leader: before }]
        if (this.mayHideLeader(before, election))
          lookback = {
            row: before.row,
            leader: undefined,
            staleLeader: lookback.leader?.server ?? lookback.staleLeader,
          }
      }
      // An isolated server can campaign in a term before an earlier one is won.
      const finding = this.explainOne(
        election,
        lookback.row < election.row ? lookback : prevLookback,
        name,
      )
      // The campaigns that failed after the leader was lost have the same cause.
      const { lostAt = Infinity } = finding
      for (let at = i - failedCount; election.isWon && at < i; at += 1) {
        const { time = -Infinity, row = -1 } = elections[at] ?? {}
        if (time >= lostAt && row > lookback.row) findings[at] = finding
      }
      failedCount = election.isWon ? 0 : failedCount + 1
      findings.push(finding)
    }
    return findings
  }

  /** Whether a server whose log we lack could have led between two elections. */
  private mayHideLeader(before: Election, next: Election): boolean {
    const { serverCount, terms } = this.marks
    if (before.isWon && next.term === before.term + 1) return false
    if (serverCount < 2) return true
    for (let term = before.term + 1; term < next.term; term += 1) {
      if (!terms.has(term)) return true
    }
    // hashicorp/raft's followers don't log who wins.
    return serverCount < 3 && !before.isWon && next.time - before.time > MAX_TIMEOUT_MS
  }

  private explainOne(election: Election, lookback: Lookback, name: ServerName): Finding {
    const marks = this.marks.between(lookback.row, election.row)
    const forcedMark = marks.findLast(({ kind }) => kind === 'forced')
    if (forcedMark?.server === election.server) {
      const text = `${name(forcedMark.server)} was restarted with a forced new membership`
      return {
        cause: { text, rows: [forcedMark.row] },
        lostAt: undefined,
        ...UNKNOWN_OUTAGE,
      }
    }
    const lastTerm = lookback.leader?.term ?? election.term - 1
    const search = findSearch(marks, election, lastTerm, this.marks.serverCount)
    const leader = previousLeader(marks, election, lookback, search)
    const loss = leader && this.findLoss(leader, marks, search, election)
    const { text, marks: lines = [] } =
      loss ??
      explainTimeout(marks, search, election, !leader && lookback.row < 0, name) ??
      {}
    const heardMarks = marks.filter(
      ({ kind, peer, term, time }) =>
        kind === 'heard' &&
        peer === leader?.id &&
        term === lastTerm &&
        time <= election.time,
    )
    const lastHeard = heardMarks.sort((a, b) => a.time - b.time).at(-1)
    const start = earlierStart(
      loss?.start ?? startAt(lastHeard),
      inferLossStart(search, election, loss !== undefined && !loss.start),
    )
    const rows = lines.flatMap((mark) => mark?.row ?? [])
    return {
      cause: text === undefined ? null : { text, rows },
      lostAt: loss && Math.min(start?.time ?? Infinity, search.onset?.time ?? Infinity),
      ...this.measureOutage(start, election, lookback),
    }
  }

  private findLoss(
    { id, term, row }: PreviousLeader,
    marks: readonly Mark[],
    search: Search,
    election: Election,
  ): Loss | undefined {
    const reign = this.marks.reign(id, term ?? -1, row, election.row)
    const { end } = reign
    const aftermath =
      end && end.kind !== 'start' ? this.marks.after(end, AFTERMATH_MS) : []
    const laterMarks = this.marks.following(
      election.row,
      election.time + REPORT_DELAY_MS,
    )
    const reports = [...marks, ...laterMarks].filter(
      ({ server, peer, kind }) =>
        server !== id && (peer === id || kind === 'shutdown' || kind === 'start'),
    )
    return explainLoss({ leader: id, term, reign, aftermath, reports, search, election })
  }

  private measureOutage(
    start: Start | undefined,
    election: Election,
    lookback: Lookback,
  ): Outage {
    if (!start || election.isHearsay) return UNKNOWN_OUTAGE
    const since = Math.max(start.time, lookback.leader?.time ?? -Infinity)
    const leaderlessMs = Math.max(0, Math.round(election.time - since))
    const [electionMark] = this.marks.between(election.row - 1, election.row)
    const isLowerBound = start.isLowerBound || (electionMark?.slackMs ?? 0) > 0
    return isLowerBound && leaderlessMs === 0
      ? UNKNOWN_OUTAGE
      : { leaderlessMs, isLowerBound }
  }
}

interface PreviousLeader {
  readonly id: number
  readonly term: number | undefined
  /** Its reign began no later than this row. */
  readonly row: number
}

/** An excerpt may lack the previous leader's election, yet name that leader. */
function previousLeader(
  marks: readonly Mark[],
  election: Election,
  { leader, staleLeader }: Lookback,
  { onset }: Search,
): PreviousLeader | undefined {
  const lastKnown = leader && { id: leader.server, term: leader.term, row: leader.row }
  if (leader && leader.row > election.row) return undefined
  if (leader?.term === election.term - 1) return lastKnown
  const since = (onset ?? election).time - MAX_TIMEOUT_MS
  const recent = marks.filter(({ time }) => time >= since)
  const id = recent.map(leaderNamedBy).findLast((id) => id !== undefined)
  if (id === undefined || id === lastKnown?.id || id === staleLeader) return lastKnown
  return { id, term: undefined, row: (recent[0]?.row ?? 0) - 1 }
}

function leaderNamedBy({ kind, server, peer }: Mark): number | undefined {
  if (kind === 'timeout' || kind === 'lostLeader' || kind === 'transfer') return peer
  return LEADER_MARKS.has(kind) ? server : undefined
}

function explainTimeout(
  marks: readonly Mark[],
  { trigger }: Search,
  { server }: Election,
  isFirstElection: boolean,
  name: ServerName,
): Loss | undefined {
  if (trigger?.kind === 'transfer')
    return { text: 'leadership transfer', marks: [trigger] }
  if (trigger?.kind !== 'timeout') return undefined
  const ownMarks = marks.filter(
    (mark) => mark.server === server && mark.row < trigger.row,
  )
  const start = ownMarks.findLast(({ kind }) => kind === 'start')
  const hadLeader = ownMarks.some((mark) => leaderNamedBy(mark) !== undefined)
  return isFirstElection && start && !hadLeader
    ? { text: `${name(server)} timed out with no leader yet`, marks: [start, trigger] }
    : { text: `${name(server)} timed out; the log doesn't show why`, marks: [trigger] }
}

/** If the leader is known to have failed, it did so before the timeout began to run. */
function inferLossStart(
  { onset }: Search,
  { time }: Election,
  hasFailed: boolean,
): Start | undefined {
  const start = startAt(onset, true)
  const silenceMs = hasFailed ? (onset?.stallMs ?? 0) : 0
  return start && { ...start, time: Math.min(start.time, time) - silenceMs }
}

/** The moment of a known loss stands, unless it is itself only a lower bound. */
function earlierStart(
  knownStart: Start | undefined,
  lowerBound: Start | undefined,
): Start | undefined {
  return !knownStart ||
    (knownStart.isLowerBound && lowerBound && lowerBound.time < knownStart.time)
    ? lowerBound
    : knownStart
}
