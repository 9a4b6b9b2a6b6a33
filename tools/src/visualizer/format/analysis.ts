/** What a log proves about a run. Shown on the page, in the terminal and by --json. */

export interface Evidence {
  readonly file: string
  /** Starts at 1. */
  readonly line: number
  /** The event's row in the timeline. */
  readonly row: number
  readonly text: string
}

export interface Violation {
  readonly invariant: string
  readonly message: string
  /** The lines that contradict each other. */
  readonly evidence: readonly Evidence[]
  /** If the test says that it causes this on purpose: how. */
  readonly expected?: string
}

export interface LeaderIdentity {
  readonly server: string
  readonly machine: number
  readonly cluster: string | null
}

/** A term with two leaders has two summaries. Servers appear under their display names. */
export interface TermSummary {
  readonly term: number
  /** Null if the log shows no winner. */
  readonly leader: string | null
  /** Who the leader was, in a test whose columns are machines. */
  readonly identity?: LeaderIdentity
  /** The election's result, or the term's first event if it has no leader. */
  readonly row: number
  /** That row's time, on the same clock as `Header.startTime`. */
  readonly time: number
  readonly voters: readonly string[]
  /** How long the cluster had no leader before this one; null if unknown. */
  readonly leaderlessMs: number | null
  /** The log doesn't show when the last leader was lost, so it may have been longer. */
  readonly isLowerBound?: boolean
  /** Null if the log shows no election in this term. */
  readonly cause: string | null
  /** The rows that the cause rests on, in order. None if the log doesn't show a cause. */
  readonly causeRows?: readonly number[]
}

export interface Analysis {
  readonly terms: readonly TermSummary[]
  readonly violations: readonly Violation[]
  /** Contradictions that a wiped or restored server could explain. */
  readonly warnings: readonly Violation[]
  /** How many more violations and warnings were found than are listed. */
  readonly omitted?: number
  /** The invariants that this log has the evidence to check, and the rest. */
  readonly checked: readonly string[]
  readonly unchecked: readonly string[]
  /** The unchecked invariants that a test itself could not decide. */
  readonly undecided?: readonly string[]
  /** A skipped line that looks like Raft's. With one, only a violation is a result. */
  readonly unread?: { readonly file: string; readonly line: number }
}
