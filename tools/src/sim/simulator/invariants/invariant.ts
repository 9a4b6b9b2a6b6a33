import { describeCommand, isOperation } from '../../../base/testlog/command.ts'
import type { Role } from '../../../base/testlog/event.ts'
import type { Citation } from '../../../base/testlog/evidence.ts'
import { evidenceOf, withEvidence } from '../evidence.ts'
import type { Entry, ServerView, SnapshotsView } from '../view.ts'

/** A safety property from Figure 3, or one that follows from it. */
export interface Invariant {
  /** The paper's name for it, or ours if the paper has none. */
  readonly name: string
  /** A one-line summary. */
  readonly text: string
  /** The section of the paper. */
  readonly section: string
  /** Whether it concerns logs, which part 1 doesn't have. */
  readonly ofLogs: boolean
  /** What else a run must use for there to be anything to check. */
  readonly needs?: 'takeSnapshot' | 'leases' | 'members' | 'sessions'
  /** It only records coverage goals, so reports don't list it. */
  readonly isCoverage?: true
  /** Starts observing the servers of one run. */
  watch(servers: ReadonlyMap<number, ObservedServer>): InvariantObserver
}

/** A server as the invariants see it: its state now and before the event. */
export interface ObservedServer {
  readonly id: number
  /** The live state, possibly in the middle of an event. */
  readonly now: ServerView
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

/**
 * Describes a violation, without a final period; undefined if there is none. The event
 * that was reported counts as evidence, so `evidence` lists only the others.
 */
export type ViolationMessage =
  | string
  | {
      readonly message: string
      readonly evidence: readonly Citation[]
      /** The reported event is not at fault. It only brought the violation to light. */
      readonly isIncidental?: boolean
    }
  | undefined

/**
 * The events that an invariant can observe, in the order they are reported. An event
 * that changes nothing is not reported.
 */
export interface InvariantObserver {
  /**
   * All the state that the observer accumulates, so that the model checker can restore
   * it when it backtracks. The elements must be immutable.
   */
  readonly memory?: Map<unknown, unknown> | unknown[]
  /** A server's term, vote or role changed. */
  changed?(server: ObservedServer): ViolationMessage
  /** The entries from `index` on were removed or replaced. `before` still has them. */
  removed?(server: ObservedServer, index: number): ViolationMessage
  /** An entry was appended. `before` has the entries that precede it. */
  added?(server: ObservedServer, index: number, entry: Entry): ViolationMessage
  /** `commitIndex`, `lastApplied` or the snapshot state changed. */
  advanced?(server: ObservedServer): ViolationMessage
  /** A server considers an entry committed; others may have done so before. */
  committed?(server: ObservedServer, index: number, entry: Entry): ViolationMessage
  /** A server was elected. */
  elected?(server: ObservedServer): ViolationMessage
  /** A server applied an entry. Reported immediately, during the event. */
  applied?(server: ObservedServer, index: number, entry: Entry): ViolationMessage
  /** A client was told that this entry will never be applied. Reported immediately. */
  denied?(server: ObservedServer, index: number, entry: Entry): ViolationMessage
}

/** An invariant was violated. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation'
  /** The invariant's name. */
  readonly invariant: string

  constructor(invariant: string, explanation: string, ...evidence: readonly Citation[]) {
    super(`${invariant}: ${explanation}`)
    this.invariant = invariant
    withEvidence(this, ...evidence)
  }
}

/** Converts any error that ended a run into a violation. */
export function asViolation(error: unknown): InvariantViolation {
  if (error instanceof InvariantViolation) return error
  const evidence = evidenceOf(error)
  if (error instanceof Error && 'invariant' in error) {
    return new InvariantViolation(String(error.invariant), error.message, ...evidence)
  }
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  return new InvariantViolation('No Exceptions', `a server threw ${text}`, ...evidence)
}

export function isSameEntry(a: Entry | undefined, b: Entry | undefined): boolean {
  return a?.term === b?.term && a?.command === b?.command
}

export function formatEntry(entry: Entry | undefined): string {
  const command = entry?.command
  const text = describeCommand(command)
  const isPlain = typeof command === 'string' && !isOperation(command)
  return `${isPlain ? JSON.stringify(text) : text} (term ${entry?.term})`
}
