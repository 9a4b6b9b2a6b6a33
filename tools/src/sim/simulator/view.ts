import type { Role } from '../../base/testlog/event.ts'

/**
 * A log entry. Entries are compared by reference, so a server must keep the same object.
 */
export interface Entry {
  readonly term: number
  readonly command: unknown
}

/** An entry as the state machine receives it. */
export interface AppliedEntry extends Entry {
  readonly index: number
}

/**
 * The simulator's live view of a server's Figure 2 state. A part creates one for each
 * incarnation of a server. A part without a log reports an empty one.
 */
export interface ServerView {
  readonly term: number
  readonly votedFor: number | null
  readonly role: Role
  readonly commitIndex: number
  readonly lastApplied: number
  /** The log's first index, even if it is empty. Above 1 after compaction. */
  readonly firstIndex: number
  /** The log's last index; `firstIndex - 1` if it is empty. */
  readonly lastIndex: number
  entryAt(index: number): Entry | undefined
  /**
   * The member IDs in this server's configuration; for parts with membership changes.
   */
  readonly members?: readonly number[]
  /** For parts with snapshots. */
  readonly snapshots?: SnapshotsView
  /** The serialized state machine; for parts that have one. */
  readonly state?: string
  /** Reads a key for the playground. Its version is the index of its last change. */
  lookUp?(key: string): { readonly value: string; readonly version: number } | null
  /** What the state machine did with the entry just applied; for parts with sessions. */
  readonly lastExecution?: Execution | undefined
  /** The number of pending client requests; for parts with clients. */
  readonly waiting?: number
  /** Whether it may serve reads without contacting a quorum; for parts with leases. */
  readonly hasLease?: boolean
}

interface Execution {
  /** 'skipped' if it never reached the store, and otherwise what it did there. */
  readonly effect: 'skipped' | 'unchanged' | 'changed'
  /** The kind of result that the session table returned. */
  readonly result?: string | undefined
  /** Only for an operation in a session. Its retries have the same fingerprint. */
  readonly operation?: { client: number; sequence: number; fingerprint: number }
}

export interface SnapshotsView {
  /** The last index in the latest snapshot; 0 if there is none. */
  readonly lastIndex: number
  /** Whether the server is taking, receiving or sending a snapshot. */
  readonly isTaking: boolean
  readonly isArriving: boolean
  readonly isSending: boolean
}
