import type { Role } from '../../testlog/event.ts'
import type { Entry, SnapshotsView, View } from '../view.ts'

/** A safety property from Figure 3, or one that follows from it. */
export interface Rule {
  /** The paper's name for it, or ours if the paper has none. */
  readonly name: string
  /** A one-line summary. */
  readonly text: string
  /** The section of the paper. */
  readonly section: string
  /** Whether it concerns logs, which part 1 doesn't have. */
  readonly ofLogs: boolean
  /** Starts observing the servers of one run. */
  watch(servers: ReadonlyMap<number, Watched>): Watcher
}

/** A server as the invariants see it: its state now and before the event. */
export interface Watched {
  readonly id: number
  /** The live state, possibly in the middle of an event. */
  readonly now: View
  readonly before: {
    readonly term: number
    readonly votedFor: number | null
    readonly role: Role
    readonly commitIndex: number
    /** The last index applied to the state machine. */
    readonly lastApplied: number
    readonly lastIndex: number
    readonly snapshots: SnapshotsView | undefined
    entryAt(index: number): Entry | undefined
  }
}

/** Describes a violation, without a final period; undefined if there is none. */
export type Complaint = string | undefined

/**
 * The events that an invariant can observe, in the order they are reported. An event
 * that changes nothing is not reported.
 */
export interface Watcher {
  /**
   * All the state that the observer accumulates, so that the model checker can restore
   * it when it backtracks. The elements must be immutable.
   */
  readonly memory?: Map<unknown, unknown> | unknown[]
  /** A server's term, vote or role changed. */
  changed?(server: Watched): Complaint
  /** The entries from `index` on were removed or replaced. `before` still has them. */
  removed?(server: Watched, index: number): Complaint
  /** An entry was appended. `before` has the entries that precede it. */
  added?(server: Watched, index: number, entry: Entry): Complaint
  /** `commitIndex`, `lastApplied` or the snapshot state changed. */
  advanced?(server: Watched): Complaint
  /** A server considers an entry committed; others may have done so before. */
  committed?(server: Watched, index: number, entry: Entry): Complaint
  /** A server was elected. */
  elected?(server: Watched): Complaint
  /** A server applied an entry. Reported immediately, during the event. */
  applied?(server: Watched, index: number, entry: Entry): Complaint
  /** A client was told that this entry will never be applied. Reported immediately. */
  denied?(server: Watched, index: number, entry: Entry): Complaint
}

/** An invariant was violated. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation'
  /** The invariant's name. */
  readonly invariant: string

  constructor(invariant: string, explanation: string) {
    super(`${invariant}: ${explanation}`)
    this.invariant = invariant
  }
}

/** Converts any error that ended a run into a violation. */
export function asViolation(error: unknown): InvariantViolation {
  if (error instanceof InvariantViolation) return error
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  return new InvariantViolation('No Exceptions', `a server threw ${text}`)
}

export function isSame(a: Entry | undefined, b: Entry | undefined): boolean {
  return a?.term === b?.term && a?.command === b?.command
}

export function show(entry: Entry | undefined): string {
  return `${JSON.stringify(entry?.command)} (term ${entry?.term})`
}
