/** The arguments and replies of Raft's RPCs (Figure 2), and other shared types. */

/** A command for the state machine. Opaque to Raft. */
export type Command = string

export interface LogEntry {
  /** Null in the no-op entry that a leader appends at the start of its term. */
  readonly command: Command | null
  /** The term of the leader that created the entry. */
  readonly term: number
  /** Set in a membership change: the configuration from this entry on (thesis §4.1). */
  readonly configuration?: Configuration
}

/** An entry's index and term. By Log Matching, they identify the log up to it (§5.3). */
export interface Position {
  readonly index: number
  readonly term: number
}

/** A committed entry, as passed to the state machine. */
export type AppliedEntry = LogEntry & { readonly index: number }

/** A server in the cluster. */
export interface Member {
  readonly id: number
  /** How to reach the server. Opaque to Raft. */
  readonly address: string
}

export interface Configuration {
  /** The cluster ID. Not part of Raft, but it keeps two clusters from mixing. */
  readonly cluster?: string
  /** The voting members. */
  readonly members: readonly Member[]
  /**
   * The IDs of former members. An ID is never reused: its first owner may have voted.
   */
  readonly removed: readonly number[]
  /** The initial members that have stored no entries yet, and so may start empty. */
  readonly unstarted?: readonly number[]
}

/** A configuration and its log index, which is 0 for the initial configuration. */
export interface PlacedConfiguration {
  readonly index: number
  readonly configuration: Configuration
}

/** The last entry that a snapshot covers. */
export interface SnapshotPosition extends Position {
  /** The configuration at that entry, which the log no longer holds (thesis §5.1). */
  readonly placed: PlacedConfiguration
}

/** RequestVote RPC, sent by candidates (§5.2). PreVote uses it too (thesis §9.6). */
export interface RequestVoteArgs {
  readonly term: number
  readonly candidateId: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  /**
   * True if the leader asked for this election to transfer leadership (thesis §3.10).
   */
  readonly isHandover: boolean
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
  /** On failure: the follower's term at prevLogIndex, or 0 if its log is too short. */
  readonly conflictTerm?: number
  /** On failure: its first index of that term, or the index just past its log. */
  readonly conflictIndex?: number
}

/** ReadIndex RPC, sent to the leader by a follower that wants to serve a read. */
export interface ReadIndexArgs {
  readonly term: number
}

export interface ReadIndexReply {
  /** The entry that must be applied before the read is served. */
  readonly index: number
}

/** InstallSnapshot RPC, sent to a follower that needs entries already compacted. */
export interface InstallSnapshotArgs {
  readonly term: number
  readonly leaderId: number
  /** The snapshot replaces all entries up to and including this one. */
  readonly lastIncludedIndex: number
  readonly lastIncludedTerm: number
  /** The cluster configuration as of that entry. */
  readonly placed: PlacedConfiguration
  /** The position of `data` in the snapshot. */
  readonly offset: number
  readonly data: string
  /** Whether this is the last chunk. */
  readonly done: boolean
}

export interface InstallSnapshotReply {
  /** The follower's term, so that a stale leader can step down. */
  readonly term: number
  /** Whether the follower now has everything that the snapshot covers. */
  readonly installed: boolean
  /** If not, how much it has received, which is the offset of the next chunk. */
  readonly received: number
}

/** TimeoutNow RPC, which tells the target of a leadership transfer to campaign now. */
export interface TimeoutNowArgs {
  readonly term: number
}

export interface TimeoutNowReply {
  /** The target's term. It is higher once the target has started its election. */
  readonly term: number
}

/**
 * The RPC client for another server. Each method returns immediately. The network is
 * unreliable, so `onReply` may later be called once, several times, or never.
 */
export interface Peer {
  readonly id: number
  preVote(args: RequestVoteArgs, onReply: (reply: RequestVoteReply) => void): void
  requestVote(args: RequestVoteArgs, onReply: (reply: RequestVoteReply) => void): void
  appendEntries(
    args: AppendEntriesArgs,
    onReply: (reply: AppendEntriesReply) => void,
  ): void
  readIndex(args: ReadIndexArgs, onReply: (reply: ReadIndexReply) => void): void
  installSnapshot(
    args: InstallSnapshotArgs,
    onReply: (reply: InstallSnapshotReply) => void,
  ): void
  timeoutNow(args: TimeoutNowArgs, onReply: (reply: TimeoutNowReply) => void): void
}

export interface Clock {
  /** Milliseconds since an arbitrary starting point. */
  now(): number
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
  readonly firstLogIndex: number
  readonly lastLogIndex: number
  /** The last entry that the latest snapshot covers; 0 when there is no snapshot. */
  readonly snapshotIndex: number
}

/** The outcome of a request, as reported to clients. */
export interface Outcome {
  readonly outcome: 'done' | 'not done' | 'unknown'
  readonly reason: string
  /** Set if retrying cannot help. */
  readonly isFinal?: true
}

export type OnOutcome = (outcome: Outcome) => void
