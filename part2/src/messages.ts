/** The arguments and replies of Raft's RPCs (Figure 2), and other shared types. */

/** A command for the state machine. Opaque to Raft. */
export type Command = string

export interface LogEntry {
  readonly command: Command
  /** The term of the leader that created the entry. */
  readonly term: number
}

/** A committed entry, as passed to the state machine. */
export type AppliedEntry = LogEntry & { readonly index: number }

/** RequestVote RPC, sent by candidates to gather votes (§5.2). */
export interface RequestVoteArgs {
  readonly term: number
  readonly candidateId: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
}

export interface RequestVoteReply {
  /** The voter's term, so that a stale candidate can step down. */
  readonly term: number
  readonly voteGranted: boolean
}

/** AppendEntries RPC, sent by leaders to replicate entries. Empty in a heartbeat. */
export interface AppendEntriesArgs {
  readonly term: number
  readonly leaderId: number
  /** The entry just before `entries`; both are 0 at the start of the log. */
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly entries: readonly LogEntry[]
  readonly leaderCommit: number
}

export interface AppendEntriesReply {
  /** The follower's term, so that a stale leader can step down. */
  readonly term: number
  /** False if the follower has no entry matching prevLogIndex and prevLogTerm. */
  readonly success: boolean
}

/**
 * The RPC client for another server. Each method returns immediately. The network is
 * unreliable, so `onReply` may later be called once, several times, or never.
 */
export interface Peer {
  readonly id: number
  requestVote(args: RequestVoteArgs, onReply: (reply: RequestVoteReply) => void): void
  appendEntries(
    args: AppendEntriesArgs,
    onReply: (reply: AppendEntriesReply) => void,
  ): void
}

export interface Clock {
  /** Calls `callback` once after `ms`. Returns a handle for `clearTimeout`. */
  setTimeout(callback: () => void, ms: number): unknown
  clearTimeout(timer: unknown): void
}

export type Role = 'Follower' | 'Candidate' | 'Leader' | 'Dead'

export interface Report {
  readonly id: number
  readonly term: number
  readonly role: Role
  readonly isLeader: boolean
  /** For redirecting clients to the leader; null while it is unknown. */
  readonly leaderId: number | null
  readonly commitIndex: number
  readonly lastApplied: number
  readonly lastLogIndex: number
}
