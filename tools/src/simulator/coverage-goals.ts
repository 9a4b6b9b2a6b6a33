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

const splitVote = coverageGoal('a split vote')
const candidateYields = coverageGoal('a candidate yields to the leader of its term')
const leaderDeposed = coverageGoal(
  'a leader is deposed that has uncommitted entries',
  hasLog,
)
const multiTermOverwrite = coverageGoal(
  'entries of several terms give way to a leader’s',
  hasLog,
)
const indirectCommit = coverageGoal(
  'an entry of an older term is committed along: figure 8',
  hasLog,
)

const applyDuringInstall = coverageGoal(
  'entries are applied while a snapshot arrives',
  hasSnapshots,
)
const snapshotDuringInstall = coverageGoal(
  'a snapshot is taken while another arrives',
  hasSnapshots,
)
const deposedWhileSending = coverageGoal(
  'a leader is deposed that sends a snapshot',
  hasSnapshots,
)

/**
 * A split vote: a term had several candidates, and one of them starts a new election.
 */
const splitVotes: CoverageObserver = {
  name: 'split votes',
  watch() {
    const candidates = new Map<number, number>()
    return {
      changed({ now: { role, term }, before }) {
        if (role !== 'Candidate' || term === before.term) return undefined
        const rivals = before.role === 'Candidate' ? candidates.get(before.term) : 0
        if ((rivals ?? 0) > 1) splitVote()
        candidates.set(term, (candidates.get(term) ?? 0) + 1)
        return undefined
      },
    }
  },
}

const roles: CoverageObserver = {
  name: 'roles',
  watch: () => ({
    changed({ now, before }) {
      if (now.role !== 'Follower' || now.role === before.role) return undefined
      if (before.role === 'Candidate' && now.term === before.term) candidateYields()
      if (before.role === 'Leader' && before.lastIndex > before.commitIndex)
        leaderDeposed()
      return undefined
    },
  }),
}

const logs: CoverageObserver = {
  name: 'logs',
  watch: () => ({
    removed({ before }, index) {
      const first = before.entryAt(index)?.term
      if (before.entryAt(before.lastIndex)?.term !== first) multiTermOverwrite()
      return undefined
    },
    committed({ now }, index, { term }) {
      const last = now.entryAt(now.commitIndex)
      const isLeader = now.role === 'Leader' && last?.term === now.term
      if (isLeader && term < now.term && index < now.commitIndex) indirectCommit()
      return undefined
    },
  }),
}

const snapshots: CoverageObserver = {
  name: 'snapshots',
  watch: () => ({
    changed({ now, before }) {
      if (before.role !== 'Leader' || now.role !== 'Follower') return undefined
      if (before.snapshots?.isSending) deposedWhileSending()
      return undefined
    },
    advanced({ now }) {
      if (now.snapshots?.isTaking && now.snapshots.isArriving) snapshotDuringInstall()
      return undefined
    },
    applied({ now }) {
      if (now.snapshots?.isArriving) applyDuringInstall()
      return undefined
    },
  }),
}

export const COVERAGE_OBSERVERS: readonly CoverageObserver[] = [
  splitVotes,
  roles,
  logs,
  snapshots,
]
