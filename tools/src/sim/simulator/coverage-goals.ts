/** Coverage goals: situations that a search over many seeds is expected to reach. */

import { coverageGoal } from './coverage.ts'
import type { InvariantObserver, ObservedServer } from './invariants/invariant.ts'
import type { Part } from './part.ts'

interface CoverageObserver {
  readonly name: string
  watch(servers: ReadonlyMap<number, ObservedServer>): InvariantObserver
}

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

/**
 * A split vote: a term had several candidates, and one of them starts a new election.
 */
const splitVoteObserver: CoverageObserver = {
  name: 'split votes',
  watch() {
    const candidateCounts = new Map<number, number>()
    return {
      changed({ now: { role, term }, before }) {
        if (role !== 'Candidate' || term === before.term) return undefined
        const candidateCount =
          before.role === 'Candidate' ? candidateCounts.get(before.term) : 0
        if ((candidateCount ?? 0) > 1) coverSplitVote()
        candidateCounts.set(term, (candidateCounts.get(term) ?? 0) + 1)
        return undefined
      },
    }
  },
}

const roleObserver: CoverageObserver = {
  name: 'roles',
  watch: () => ({
    changed({ now, before }) {
      if (now.role !== 'Follower' || now.role === before.role) return undefined
      if (before.role === 'Candidate' && now.term === before.term) coverCandidateYields()
      if (before.role === 'Leader' && before.lastIndex > before.commitIndex)
        coverLeaderDeposed()
      return undefined
    },
  }),
}

const logObserver: CoverageObserver = {
  name: 'logs',
  watch: () => ({
    removed({ before }, index) {
      const firstTerm = before.entryAt(index)?.term
      if (before.entryAt(before.lastIndex)?.term !== firstTerm) coverMultiTermOverwrite()
      return undefined
    },
    committed({ now }, index, { term }) {
      const lastCommitted = now.entryAt(now.commitIndex)
      const isLeader = now.role === 'Leader' && lastCommitted?.term === now.term
      if (isLeader && term < now.term && index < now.commitIndex) coverIndirectCommit()
      return undefined
    },
  }),
}

const snapshotObserver: CoverageObserver = {
  name: 'snapshots',
  watch: () => ({
    changed({ now, before }) {
      if (before.role !== 'Leader' || now.role !== 'Follower') return undefined
      if (before.snapshots?.isSending) coverDeposedWhileSending()
      return undefined
    },
    advanced({ now }) {
      if (now.snapshots?.isTaking && now.snapshots.isArriving)
        coverSnapshotDuringInstall()
      return undefined
    },
    applied({ now }) {
      if (now.snapshots?.isArriving) coverApplyDuringInstall()
      return undefined
    },
  }),
}

export const COVERAGE_OBSERVERS: readonly CoverageObserver[] = [
  splitVoteObserver,
  roleObserver,
  logObserver,
  snapshotObserver,
]
