import type { TermSummary } from '../shared/analysis.ts'
import type { LogLine, ServerName } from './findings.ts'
import { type Outage, OutageTracker, UNKNOWN_OUTAGE } from './outage.ts'

const SILENT_LEADER = 'leader silent until its restart'

interface Winner extends Outage {
  readonly id: number
  row: number
  time: number
  isOwnLine: boolean
  isProven: boolean
}

interface Term {
  readonly row: number
  readonly time: number
  readonly winners: Winner[]
  readonly votes: { readonly voter: number; readonly candidate: number }[]
  readonly campaigns: { readonly candidate: number; cause: string | null }[]
}

/** Builds the summary of each term. It is informational; no check relies on it. */
export class TermTable {
  tracker = new OutageTracker(null, -1)
  private readonly terms = new Map<number, Term>()

  addTerm(number: number, { row, event }: LogLine): Term {
    let term = this.terms.get(number)
    if (!term) {
      term = { row, time: event.time, winners: [], votes: [], campaigns: [] }
      this.terms.set(number, term)
    }
    return term
  }

  addCandidate(candidate: number, term: number, line: LogLine): void {
    const { campaigns } = this.addTerm(term, line)
    if (campaigns.some((known) => known.candidate === candidate)) return
    const previous = this.terms.get(term - 1)
    const isRetry = previous?.winners.length === 0 && previous.campaigns.length > 0
    const retry = isRetry ? `no winner seen in term ${term - 1}` : null
    const { tracker } = this
    const { time } = line.event
    // What happens to a leader can't explain an election for its own term.
    const cause =
      term > tracker.term
        ? tracker.cause(candidate, time)
        : tracker.recentCause(candidate, time)
    campaigns.push({ candidate, cause: cause ?? retry })
  }

  /** A killed leader logs nothing, so its restart explains the election in hindsight. */
  addLeaderRestart(ledTerm: number, lastRow: number): void {
    const next = this.terms.get(ledTerm + 1)
    if (!next || next.row < lastRow) return
    for (const campaign of next.campaigns) {
      campaign.cause = campaign.cause
        ? `${campaign.cause}; ${SILENT_LEADER}`
        : SILENT_LEADER
    }
  }

  addVote(voter: number, candidate: number, term: number, line: LogLine): void {
    const { votes } = this.addTerm(term, line)
    if (votes.some((vote) => vote.voter === voter && vote.candidate === candidate))
      return
    votes.push({ voter, candidate })
  }

  addLeader(id: number, term: number, line: LogLine, isProven: boolean): void {
    const { winners } = this.addTerm(term, line)
    const { time, server } = line.event
    const position = { row: line.row, time, isOwnLine: server === id }
    const known = winners.find((winner) => winner.id === id)
    if (known) {
      known.isProven ||= isProven
      if (position.isOwnLine && !known.isOwnLine) Object.assign(known, position)
      return
    }
    this.addCandidate(id, term, line)
    const isLatest = term > this.tracker.term
    const outage = isLatest ? this.tracker.outage(id, time) : UNKNOWN_OUTAGE
    winners.push({ id, isProven, ...position, ...outage })
    if (isLatest) this.tracker = new OutageTracker(id, term)
  }

  finish(name: ServerName): TermSummary[] {
    return [...this.terms]
      .filter(([number, { winners }]) => number > 0 || winners.length > 0)
      .sort(([a], [b]) => a - b)
      .flatMap(([number, term]) => summarize(number, term, name))
  }
}

function summarize(term: number, facts: Term, name: ServerName): TermSummary[] {
  const { row, time, winners, votes, campaigns } = facts
  if (winners.length === 0) {
    const cause = campaigns[0]?.cause ?? null
    return [{ term, leader: null, row, time, voters: [], leaderlessMs: null, cause }]
  }
  // An inferred term that contradicts a logged one was inferred wrongly.
  const proven = winners.filter(({ isProven }) => isProven)
  return (proven.length > 0 ? proven : winners).map((winner) => ({
    term,
    leader: name(winner.id),
    row: winner.row,
    time: winner.time,
    voters: votes
      .filter(({ candidate }) => candidate === winner.id)
      .map(({ voter }) => voter)
      .sort((a, b) => a - b)
      .map(name),
    leaderlessMs: winner.leaderlessMs,
    isLowerBound: winner.isLowerBound,
    cause: campaigns.find(({ candidate }) => candidate === winner.id)?.cause ?? null,
  }))
}
