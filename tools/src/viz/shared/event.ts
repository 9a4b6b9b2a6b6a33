import type {
  EventName,
  Fault,
  LoggedEntry,
  Role,
  Rpc,
  State,
  TestLogLine,
} from '../../testlog/event.ts'

/** What a reader knows about a line beyond the fields of the test log. */
export interface RaftFacts<Id> {
  /** The term comes from an earlier line, so it cannot prove a violation. */
  readonly isTermInferred?: boolean
  /** The indexes of `entries` were guessed, so they cannot prove a violation. */
  readonly isIndexInferred?: boolean
  /** The fields were guessed from free text: they are drawn, but never checked. */
  readonly isProse?: boolean
  /** The line says that this server leads the event's term. */
  readonly knownLeader?: Id
  /** A candidate received this server's vote in the event's term. Never a pre-vote. */
  readonly voteFrom?: Id
  /** Why a leader steps down or an election starts, such as "leadership transfer". */
  readonly electionCause?: string
}

/** The position of a line in the input. Lines start at 1. */
export interface SourceLocation {
  readonly file: string
  readonly line: number
}

/** A line of a test log, of this project or of others, in the timeline's form. */
export interface RunEvent extends TestLogLine, RaftFacts<number> {
  /** The line belongs to a client without a column of its own among the servers. */
  readonly fromClient?: boolean
  /** The log has no id for the message: the reader guessed it. */
  readonly isGuess?: boolean
  /** An assertion that failed here. */
  readonly isFailure?: boolean
}

export type { EventName, Fault, LoggedEntry, Role, Rpc, State, TestLogLine }
