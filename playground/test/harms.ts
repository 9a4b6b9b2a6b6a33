/** What a chapter says will go wrong in each stored run that it links to. */
import type { Run } from '../src/sim/simulation/simulation.ts'

type Harm = (run: Run) => boolean

function reports(pattern: RegExp): Harm {
  return ({ violation }) => pattern.test(violation?.message ?? '')
}

/** The invariant also objects to an entry that is deleted and put back at once. */
const deletedEntry: Harm = (run) =>
  run.ids.map((id) => run.view(id)).some((view) => view.lastIndex < view.commitIndex)

const lostEntry = reports(
  /^Leader Completeness: .* without entry \d+, which was committed/,
)
const twoLeaders = reports(/^Election Safety: .* were both elected leader/)
const lostVote = reports(/^One Vote per Term: .* then changed its vote to null/)

export const HARMS: Readonly<Record<string, Harm>> = {
  'same-timeout': reports(
    /^Availability: .* on a leader:( server \d is Candidate in term \d+;?)+$/,
  ),
  'stale-vote-replies': twoLeaders,
  'half-is-enough': twoLeaders,
  'vote-forgotten': lostVote,
  'truncate-always': deletedEntry,
  'log-by-length': lostEntry,
  'figure-8': lostEntry,
  'reply-before-sync': lostEntry,
  'vote-not-saved': lostVote,
  'no-entry-at-start': reports(
    /^Linearizability: .*extended with\n.* get \w+ → \{"value":null\}/s,
  ),
}
