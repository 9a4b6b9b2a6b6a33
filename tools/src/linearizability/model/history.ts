/**
 * A history records the requests and responses that clients observed, in order. It
 * treats the servers as a black box.
 */

/** A precondition: the operation takes effect only if it is met. */
export type Condition = { readonly version: number } | { readonly absent: true }

/** What the client learned from a response. Missing fields are unknown. */
export interface OperationResponse {
  /** The result of a get (null if the key is absent), or the `ListItem`s of a list. */
  readonly value?: unknown
  /** The version read or written; null if a condition failed on a missing key. */
  readonly version?: number | null | undefined
  /** The value before a write; null if the key was absent. */
  readonly previous?: unknown
  /** Whether the condition was met. */
  readonly held?: boolean | undefined
  /** The whole response, which only a specification can check. */
  readonly result?: unknown
}

/** The keys and values that a specification reads and changes. */
export interface Store {
  get(key: string): string | undefined
  has(key: string): boolean
  /** In order. */
  keys(): string[]
  /** Gives the key a new version, even if the value stays the same. */
  set(key: string, value: string): void
  delete(key: string): void
}

/**
 * What one request means: it changes the store and returns the correct result.
 *
 * @param observed the result that the client got; undefined if the outcome is unknown.
 */
export type Specification = (store: Store, observed: unknown) => unknown

/** One result of a list operation. */
export type ListItem = readonly [
  key: string,
  value: unknown,
  version?: number | undefined,
]

export interface Operation {
  readonly process: string
  /** Its ID in the test log, if any. A client changes process after an unknown outcome. */
  readonly client?: number
  readonly f: string
  /** For a list: its prefix. */
  readonly key: string
  /**
   * The value to write; for a compare-and-swap, the expected and new values; for a list,
   * the maximum number of results, if any.
   */
  readonly value: unknown
  readonly condition: Condition | null
  /** The request's other fields, which only a specification can give a meaning. */
  readonly args?: object | undefined
  /** Replaces the built-in meaning of `f`, if it has one. */
  readonly specification?: Specification | undefined
  /** The invocation and the return, as positions in the history. */
  readonly invokedAt: number
  /**
   * Infinity if the outcome is unknown: it may take effect at any later time, or never.
   */
  readonly returnedAt: number
  /** Null when the outcome is unknown. */
  readonly response: OperationResponse | null
}

/** A read of one server's applied state, which may lag behind the leader's. */
export interface StaleRead extends Operation {
  /**
   * The responding server and its incarnation, as `server.incarnation`; null if unknown.
   */
  readonly incarnation: string | null
}

export interface History {
  /** Sorted by invocation. Excludes operations that definitely did not execute. */
  readonly operations: readonly Operation[]
  /** Completed stale reads, which are checked separately. */
  readonly staleReads: readonly StaleRead[]
  /** Operations that constrain nothing: those not done, and reads with no response. */
  readonly others: readonly Operation[]
  /** The time of each event in ms, if known, indexed by 1-based position. */
  readonly times: readonly (number | undefined)[]
  /** A key's value before the first write. */
  readonly initial: unknown
  /**
   * Set if the file seems to be several joined together. The fields above then follow
   * the events' times, and a verdict must hold in both orders.
   */
  readonly inFileOrder?: Omit<History, 'initial'> | undefined
}

export function callerName({ process, client }: Operation): string {
  return client === undefined ? `process ${process}` : `client ${client}`
}
