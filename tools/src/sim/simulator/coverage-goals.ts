/** Coverage goals: situations that a search over many seeds is expected to reach. */

import { coverageGoal } from './coverage.ts'
import type { InvariantObserver, ObservedServer } from './invariants/invariant.ts'
import type { Part } from './part.ts'

const hasLog = (part: Part) => part.submit !== undefined
const hasSnapshots = (part: Part) => 'InstallSnapshot' in part.rpcs

const coverSplitVote = coverageGoal('a split vote')
const coverCandidateYields = coverageGoal('a candidate yields to the leader of its term')
const coverLeaderDeposed = coverageGoal(
  'a leader is deposed that has uncommitted entries',
  hasLog,
)
const coverMultiTermOverwrite = coverageGoal(
  'entries of several terms give way to a leader’s',
  hasLog,
)
const coverIndirectCommit = coverageGoal(
  'an entry of an older term is committed along: figure 8',
  hasLog,
)

const coverApplyDuringInstall = coverageGoal(
  'entries are applied while a snapshot arrives',
  hasSnapshots,
)
const coverSnapshotDuringInstall = coverageGoal(
  'a snapshot is taken while another arrives',
  hasSnapshots,
)
const coverDeposedWhileSending = coverageGoal(
  'a leader is deposed that sends a snapshot',
  hasSnapshots,
)

export const COVERAGE_OBSERVERS = [{ name: 'coverage', watch: watchCoverage }]

function watchCoverage(): InvariantObserver {
  const candidateCounts = new Map<number, number>()
  return {
    changed(server): undefined {
      const { role, term } = server.now
      const { before } = server
      if (role === 'Follower') noteFollower(server)
      if (role !== 'Candidate' || term === before.term) return
      // A split vote: a term had several candidates, and one of them starts a new election.
      if (before.role === 'Candidate' && (candidateCounts.get(before.term) ?? 0) > 1)
        coverSplitVote()
      candidateCounts.set(term, (candidateCounts.get(term) ?? 0) + 1)
    },
    removed({ before }, index): undefined {
      const firstTerm = before.entryAt(index)?.term
      if (before.entryAt(before.lastIndex)?.term !== firstTerm) coverMultiTermOverwrite()
    },
    committed({ now }, index, { term }): undefined {
      const lastCommitted = now.entryAt(now.commitIndex)
      const isLeader = now.role === 'Leader' && lastCommitted?.term === now.term
      if (isLeader && term < now.term && index < now.commitIndex) coverIndirectCommit()
    },
    advanced({ now }): undefined {
      if (now.snapshots?.isTaking && now.snapshots.isArriving)
        coverSnapshotDuringInstall()
    },
    applied({ now }): undefined {
      if (now.snapshots?.isArriving) coverApplyDuringInstall()
    },
  }
}

function noteFollower({ now, before }: ObservedServer): void {
  if (before.role === 'Candidate' && now.term === before.term) coverCandidateYields()
  if (before.role !== 'Leader') return
  if (before.lastIndex > before.commitIndex) coverLeaderDeposed()
  if (before.snapshots?.isSending) coverDeposedWhileSending()
}
