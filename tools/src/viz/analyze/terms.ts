import type { TermSummary } from '../shared/analysis.ts'
import type { Election, Explainer } from './causes/explainer.ts'
import type { LogLine, ServerName } from './findings.ts'

const NO_CAUSE = "the log doesn't show one"
/** A voter hears of the winner within this time, unless lines are missing. */
const MAX_VOTE_AGE_MS = 2000

interface Winner extends Election {
  row: number
  time: number
  isOwnLine: boolean
  isProven: boolean
}

interface Term {
  readonly row: number
  readonly time: number
  readonly winners: Winner[]
  readonly votes: {
    readonly voter: number
    readonly candidate: number
    readonly time: number
  }[]
  readonly campaigns: Election[]
}

/** Builds the summary of each term. It is informational; no check relies on it. */
export class TermTable {
  private readonly explainer: Explainer
  private readonly terms = new Map<number, Term>()

  constructor(explainer: Explainer) {
    this.explainer = explainer
  }

  add(line: LogLine): void {
    this.explainer.add(line)
  }

  addTerm(termNumber: number, { row, event }: LogLine): Term {
    let term = this.terms.get(termNumber)
    if (!term) {
      term = { row, time: event.time, winners: [], votes: [], campaigns: [] }
      this.terms.set(termNumber, term)
    }
    return term
  }

  addCandidate(server: number, term: number, line: LogLine): void {
    const { campaigns } = this.addTerm(term, line)
    if (campaigns.some((existing) => existing.server === server)) return
    campaigns.push({ term, server, isWon: false, row: line.row, time: line.event.time })
    this.explainer.addCampaign?.(server, term, line)
  }

  addVote(voter: number, candidate: number, term: number, line: LogLine): void {
    const { votes } = this.addTerm(term, line)
    if (votes.some((vote) => vote.voter === voter && vote.candidate === candidate))
      return
    votes.push({ voter, candidate, time: line.event.time })
  }

  addLeader(server: number, term: number, line: LogLine, isProven: boolean): void {
    const { winners } = this.addTerm(term, line)
    const { row, event } = line
    const { time } = event
    const isOwnLine = event.server === server
    const existing = winners.find((winner) => winner.server === server)
    if (existing) {
      existing.isProven ||= isProven
      if (isOwnLine && !existing.isOwnLine)
        Object.assign(existing, { row, time, isOwnLine })
      return
    }
    this.addCandidate(server, term, line)
    winners.push({ term, server, isWon: true, row, time, isOwnLine, isProven })
    this.explainer.addLeader?.(server, term, line)
  }

  finish(name: ServerName): TermSummary[] {
    const terms = [...this.terms]
      .filter(([termNumber, { winners }]) => termNumber > 0 || winners.length > 0)
      .sort(([a], [b]) => a - b)
    const allElections = terms.flatMap(([, facts]) => electionsOf(facts))
    const explanations = this.explainer.explain(allElections, name)
    let explanationIndex = 0
    return terms.flatMap(([term, facts]): TermSummary[] => {
      const { row, time, votes } = facts
      const emptySummary = {
        term,
        leader: null,
        row,
        time,
        voters: [],
        leaderlessMs: null,
      }
      const elections = electionsOf(facts)
      if (elections.length === 0) return [{ ...emptySummary, cause: null }]
      return elections.map((election) => {
        const {
          cause,
          leaderlessMs = null,
          isLowerBound = false,
        } = explanations[explanationIndex++] ?? {}
        const causeFields = {
          cause: cause?.text ?? NO_CAUSE,
          causeRows: [...new Set(cause?.rows)].sort((a, b) => a - b),
        }
        if (!election.isWon) return { ...emptySummary, ...causeFields }
        const voters = votes
          .filter(({ candidate }) => candidate === election.server)
          .map(({ voter }) => voter)
          .sort((a, b) => a - b)
          .map(name)
        const { row, time, server } = election
        const leader = name(server)
        return {
          term,
          leader,
          row,
          time,
          voters,
          leaderlessMs,
          isLowerBound,
          ...causeFields,
        }
      })
    })
  }
}

function electionsOf({ winners, campaigns, votes }: Term): readonly Election[] {
  if (winners.length === 0) return campaigns.slice(0, 1)
  // An inferred term that contradicts a logged one was inferred wrongly.
  const proven = winners.filter(({ isProven }) => isProven)
  return (proven.length > 0 ? proven : winners).map((winner) =>
    winner.isOwnLine ||
    votes.some(
      ({ candidate, time }) =>
        candidate === winner.server && winner.time - time <= MAX_VOTE_AGE_MS,
    )
      ? winner
      : { ...winner, isHearsay: true },
  )
}
