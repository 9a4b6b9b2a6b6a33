/**
 * What the server needs from a part. Each part's `src/api.ts` provides it, and the
 * compiler checks that where a file in `bin` passes it in.
 */
import type { ClientTransport, Condition, Pair, Store, StoreRules } from './protocol.ts'

export interface Part {
  /** Like `part4`, or `exercises/part4`. */
  readonly PART: string
  readonly HAS: Features
  readonly kv: StoreRules
  readonly platform: Platform
  readonly client: {
    readonly KeyValueClient: new (options: ClientOptions) => Client
    readonly NotDone: new (reason: string) => Error
    readonly UnknownOutcome: new (reason: string) => Error
  }
  /** Decodes a log command. */
  readonly toEntry: (command: string) => { readonly op: string }
}

/** What the HTTP API needs, for a part whose `KeyValueService` is a `Service`. */
export interface ServedPart<Service> extends Part {
  readonly storeOf: (service: Service) => Store
}

export interface Features {
  readonly sessions: boolean
  /** Follower reads and leases. */
  readonly readIndex: boolean
  readonly snapshots: boolean
  readonly membership: boolean
  readonly tls: boolean
}

export interface Platform {
  /** How users start the server program. */
  readonly LAUNCHER: string
  readonly checkPlatform: (directory: string, warn?: (text: string) => void) => void
  readonly syncDirectory: (directory: string) => void
}

export interface Clock {
  now(): number
  setTimeout(callback: () => void, ms: number): unknown
  clearTimeout(timer: unknown): void
}

interface ClientOptions {
  readonly servers: readonly string[]
  readonly transport: ClientTransport
  readonly clock: Clock
  readonly random: () => number
  readonly timeoutMs: number
  readonly onRedirect?: (from: string, to: string) => void
}

export interface Client {
  get(key: string, options: ReadOptions): Promise<Omit<Pair, 'key'> | null>
  list(
    prefix: string,
    options: ReadOptions & { limit?: number },
  ): Promise<readonly Pair[]>
  put(key: string, value: string, options: ChangeOptions): Promise<Changed>
  append(key: string, value: string, options: ChangeOptions): Promise<Changed>
  delete(key: string, options: ChangeOptions): Promise<Changed>
}

/** A client with follower reads uses `consistency`, and one without uses `stale`. */
export interface ReadOptions {
  readonly consistency: 'linearizable' | 'follower' | 'stale'
  readonly stale: boolean
}

export interface ChangeOptions {
  readonly if?: Condition
}

export interface Changed {
  readonly held: boolean
  readonly version: number | null
  readonly previous: string | null
}

/** The result of `ConsensusModule.report`. */
export interface Report {
  readonly id: number
  readonly term: number
  readonly role: 'Follower' | 'Candidate' | 'Leader' | 'Dead'
  readonly isLeader: boolean
  readonly leaderId: number | null
  readonly commitIndex: number
  readonly lastApplied: number
  readonly lastLogIndex: number
  /** Only with snapshots. */
  readonly firstLogIndex?: number
  readonly snapshotIndex?: number
}

/** The result of `KeyValueService.gauge`. */
export interface Gauges {
  readonly clients: number
  readonly entries: number
  readonly keys: number
  /** Only with ReadIndex. */
  readonly reads?: number
  /** Only with sessions. */
  readonly sessions?: number
  readonly answerBytes?: number
}
