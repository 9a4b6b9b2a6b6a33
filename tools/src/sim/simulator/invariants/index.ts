/** The invariants checked after every event: those of Figure 3, plus some of our own. */
import {
  electionSafety,
  leaseSafety,
  monotonicTerm,
  oneVotePerTerm,
} from './elections.ts'
import type { Invariant } from './invariant.ts'
import { leaderAppendOnly, leaderCompleteness, logMatching } from './logs.ts'
import { snapshotSafety } from './snapshots.ts'
import { monotonicCommit, stateMachineSafety } from './state-machines.ts'

export const INVARIANTS: readonly Invariant[] = [
  electionSafety,
  oneVotePerTerm,
  monotonicTerm,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  monotonicCommit,
  snapshotSafety,
  leaseSafety,
]
