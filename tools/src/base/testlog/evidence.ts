/** How a failure refers to the events behind it. docs/log-format.md has the same list. */

/** Unless it says otherwise, a citation means the latest event that fits. */
export type Citation =
  /** With `leaseHolder`, that earlier leader's lease was still valid. */
  | {
      readonly kind: 'election'
      readonly server: number
      readonly term: number
      readonly leaseHolder?: number
    }
  /** The server's first vote in this term. */
  | { readonly kind: 'vote'; readonly server: number; readonly term: number }
  /** A change of role, term or vote at the time of the failure. */
  | { readonly kind: 'change'; readonly server: number }
  /** Without `server`, the first one to store, commit or apply the entry. */
  | {
      readonly kind: 'append' | 'commit' | 'apply'
      readonly server?: number
      readonly index: number
      readonly term?: number
    }
  | { readonly kind: 'truncate'; readonly server: number; readonly index: number }
  /** The first election timeout from the log's time `since` on. */
  | { readonly kind: 'timeout'; readonly since: number }
  /** The server took, installed or recovered a snapshot. */
  | { readonly kind: 'snapshot'; readonly server: number }
  /** A client was told that the request in this entry was not done. */
  | { readonly kind: 'denial'; readonly index: number; readonly term: number }
  /** The clients' requests that the server received, and never replied to. */
  | { readonly kind: 'unanswered'; readonly server: number }
  | OperationCitation
  | ExceptionCitation
  | StallCitation
  /** A test of the storage code alone failed, after these steps. */
  | { readonly kind: 'file'; readonly steps: string }

/** A client's `nth` operation, counted from 0. */
export interface OperationCitation {
  readonly kind: 'operation'
  readonly client: number
  readonly nth: number
  readonly response?: string
  /** Marks the operation whose response doesn't fit with the others. */
  readonly isWrong?: boolean
  /** For that one: the key's value after the operations that do fit. */
  readonly expected?: string
}

export interface ExceptionCitation {
  readonly kind: 'exception'
  readonly server?: number
  readonly handling?: 'message' | 'timer' | 'command' | 'start'
  /** The innermost place in the part's code, such as `termAt (src/raft.ts:419)`. */
  readonly at?: string
}

/** The cluster made no progress, or wasted work, from the log's time `since` on. */
export interface StallCitation {
  readonly kind: 'stall'
  readonly since: number
  /** What never happened, as a clause. */
  readonly missing: string
  /** The servers that it is about; by default, all. */
  readonly servers?: readonly number[]
}

/** What a `test-end` line says about a failure, besides its message and stack. */
export interface FailureFields {
  readonly invariant?: string | undefined
  readonly evidence?: readonly Citation[] | undefined
  /** The URL of the page that draws the client history. */
  readonly history?: string | undefined
  /** What differs in a failed comparison, since its message may leave that out. */
  readonly diff?: string | undefined
  /** For a failed `expect.soft`, which the test went on from: its statement's line. */
  readonly line?: number | undefined
  /** The test's other failures, in order. */
  readonly others?: readonly LoggedError[] | undefined
}

export interface LoggedError extends Omit<FailureFields, 'evidence'> {
  readonly message: string
  readonly stack?: string | undefined
}
