/**
 * The operations and results that the HTTP API has routes and status codes for. They
 * mirror the parts' types, and test/protocol.ts has the compiler compare the two.
 */
export type Condition =
  | { readonly version: number }
  | { readonly absent: true }
  | { readonly not: Condition }
  | { readonly anyOf: readonly Condition[] }

export type OperationNumber = readonly [
  client: number,
  serial: number,
  acknowledged: number,
]

export type Consistency = 'linearizable' | 'follower' | 'stale'

interface Keyed {
  readonly key: string
  readonly if?: Condition
}

export type Operation =
  | ({ readonly op: 'get' } & Keyed)
  | ({ readonly op: 'put'; readonly value: string } & Keyed)
  | ({ readonly op: 'append'; readonly value: string } & Keyed)
  | ({ readonly op: 'delete' } & Keyed)
  | { readonly op: 'list'; readonly prefix: string; readonly limit?: number }

export type SessionRequest =
  { readonly op: 'register' } | { readonly op: 'keep'; readonly client: number }

/** One of those, or an operation that a reader has added. */
export interface AnyRequest {
  readonly op: string
  readonly session?: OperationNumber | undefined
}

/** Where an added operation is sent. */
export const ADDED_PATH = '/operations'

export type Request = (Operation | SessionRequest) & AnyRequest

export interface Pair {
  readonly key: string
  readonly value: string
  readonly version: number
}

type StoreResult =
  | { readonly kind: 'found'; readonly value: string; readonly version: number }
  | { readonly kind: 'absent' }
  | {
      readonly kind: 'changed'
      readonly version: number
      readonly previous: string | null
    }
  | {
      readonly kind: 'listed'
      readonly pairs: readonly Pair[]
      readonly each?: () => Iterable<Pair>
    }
  | { readonly kind: 'mismatch'; readonly version: number | null }
  | { readonly kind: 'too long'; readonly bytes: number }

type SessionResult =
  | { readonly kind: 'registered'; readonly client: number }
  | { readonly kind: 'kept' }
  | { readonly kind: 'no session' }
  | { readonly kind: 'too old' }
  | { readonly kind: 'other operation' }

export type Result = StoreResult | SessionResult

/** One of those, or a kind of result that a reader has added. */
export interface AnyResult {
  readonly kind: string
}

/** A service's response. */
export type Answer = { readonly outcome: 'done'; readonly result: AnyResult } | Failure

export type Failure =
  | {
      readonly outcome: 'not done'
      readonly reason: string
      readonly leaderId: number | null
      /** Retrying cannot help. */
      readonly isFinal?: boolean
    }
  | { readonly outcome: 'unknown'; readonly reason: string }

/** What a part's `kv.ts` exports. */
export interface StoreRules {
  readonly ADDED: object
  readonly MAX_VALUE_BYTES: number
  readonly ImpossibleOperation: new () => Error
  readonly holds: (condition: Condition, version: number | null) => boolean
  readonly isRead: (operation: { readonly op: string }) => boolean
  readonly tooLong: (bytes: number | string) => string
}

/** A part's service, as `storeOf` in its `api.ts` presents it. */
export interface Store {
  /** @returns a function that cancels the response. @throws ImpossibleOperation */
  submit(
    request: AnyRequest,
    send: (answer: Answer) => void,
    consistency: Exclude<Consistency, 'stale'>,
  ): () => void
  /** @throws ImpossibleOperation */
  readStale(read: AnyRequest): {
    readonly result: AnyResult
    readonly lastApplied?: number
  }
  /** Why this server can't act as the leader now, or null if it can. */
  rejection(): Failure | null
}

/** What a part's client sends its requests with. */
export interface ClientTransport {
  /** `R` is the part's type of result, which the server sends as JSON. */
  send<R = Result>(
    server: string,
    request: AnyRequest | Request,
    options: SendOptions,
  ): Promise<ClientReply<R>>
  servers(server: string): Promise<readonly string[]>
}

export interface SendOptions {
  readonly signal: AbortSignal
  /** Called as a long response arrives. */
  readonly onProgress?: () => void
  /** From a client with follower reads. */
  readonly consistency?: Consistency
  /** From a client without them. */
  readonly stale?: boolean
}

export type ClientReply<R = Result> =
  { readonly outcome: 'done'; readonly result: R } | ClientFailure

export type ClientFailure =
  | {
      readonly outcome: 'not done'
      readonly reason: string
      readonly leader: string | null
      readonly isFinal?: true
    }
  | { readonly outcome: 'unknown'; readonly reason: string }
