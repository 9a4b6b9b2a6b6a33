import type { Logger } from 'pino'
import type { Rpc } from '../../base/testlog/event.ts'
import type { Clock } from './clock.ts'
import type { Transport } from './costs.ts'
import type { ClientHistory } from './history.ts'
import type { Invariant } from './invariants/invariant.ts'
import type { Random } from './random.ts'
import type { AppliedEntry, ServerView } from './view.ts'

/**
 * The adapter that each part exports from its test/lab.ts. It is all that the tests, the
 * explorer, the bug gallery, the playground and the benchmarks know about the part.
 */
export interface Part<S extends Server = Server> {
  /**
   * Maps each RPC name to its method name, which is the same on a Peer (to send the RPC)
   * and on a server (to handle it).
   */
  readonly rpcs: Readonly<Record<string, string>>
  /** How its servers communicate, which matters on slow links. */
  readonly transport: Transport
  /** Creates a server. It does nothing until `start` is called. */
  readonly build: (dependencies: ServerDependencies) => S
  view(server: S): ServerView
  /** The Raft module inside a server. It gets the RPCs that the server doesn't handle. */
  consensus?(server: S): object
  /** For parts that accept commands. @returns the entry's index, or null. */
  submit?(server: S, command: string): number | null
  /** For parts with snapshots: starts one if anything has changed since the last. */
  takeSnapshot?(server: S): void
  /** For parts that serve clients. */
  readonly clients?: ClientAdapter
  /** For parts with lease reads: the maximum clock drift that they tolerate. */
  readonly leases?: { readonly maxDrift: number }
  /** For parts with membership changes. */
  readonly members?: MembershipAdapter<S>
  /** For parts that survive crashes. */
  readonly storage?: StorageAdapter
  /** The part's own invariants, checked along with the simulator's. */
  readonly rules?: readonly Invariant[]
}

/** The `rpcs` for a part's `Peer`, so that the type checker names any that is missing. */
export type RpcsOf<Peer> = {
  readonly [Name in keyof Peer & string as Peer[Name] extends CallableFunction
    ? Capitalize<Name>
    : never]: Name
}

/** The methods that every part's server has. */
export interface Server {
  start(): void
  stop(): void
  trace(event: string, message: string, fields?: object): void
}

/** The dependencies that the simulator injects into a server's constructor. */
export interface ServerDependencies {
  readonly id: number
  /** The other servers, as the part's own peer type. Generated from `rpcs`. */
  readonly peers: readonly never[]
  /** The IDs of the initial members; empty for a server that joins later. */
  readonly members: readonly number[]
  /** Creates a peer for any server, for parts with membership changes. */
  readonly peerTo: (id: number) => never
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly timing?: Timing
  /** Whether to serve reads under a leader lease. */
  readonly lease?: boolean
  /** Receives committed entries. */
  readonly apply: (entry: AppliedEntry) => void
  /**
   * Reports that a client was told this entry has not been and will never be applied.
   */
  readonly denied: (index: number, term: number) => void
  /** The part's own storage type, wrapped for fault injection. */
  readonly storage: never
}

/** An operator's request to add or remove a server, by ID. */
export type MembershipChangeRequest =
  { readonly add: number } | { readonly remove: number }

interface MembershipAdapter<S> {
  /**
   * Asks a server for a membership change.
   *
   * @param onResult receives whether the request is settled, that is, done or
   * permanently rejected. It may be called immediately, later or never.
   */
  change(
    server: S,
    change: MembershipChangeRequest,
    onResult: (isSettled: boolean) => void,
  ): void
  /** Asks a leader to transfer leadership. */
  handOver(server: S, to: number, onFailure?: (reason: string) => void): void
}

interface ClientAdapter {
  /** Maps each client RPC name to its handler. An added operation gets the first. */
  readonly rpcs: Readonly<Record<string, string>>
  /** The RPCs that may be delivered twice. The connection deduplicates the others. */
  readonly mayRepeat?: readonly string[]
  /** Generates a random client operation as plain data. A write stores `value`. */
  draw(random: Random, key: string, value: string): object
  /**
   * Generates another kind of read: a multi-key read, or one of a server's local state.
   */
  drawRead?(random: Random, key: string, servers: number): object
  /** Builds a user's operations by name, from a key and, where needed, a value. */
  readonly asks?: Readonly<Record<string, (key: string, value: string) => object>>
  /** Creates a client. Each promise resolves when its operation ends, in any outcome. */
  join(environment: ClientEnvironment): (operation: object) => Promise<void>
  /**
   * Runs the operations that a frozen server must not block, over a transport with no
   * timeout of its own. Resolves when they have ended, in any outcome.
   */
  probe?(environment: ClientEnvironment, timeoutMs: number): Promise<void>
}

/**
 * What the simulator provides to a client. Unlike a server, a client may use `await`.
 */
export interface ClientEnvironment {
  readonly id: number
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** The IDs of all servers. */
  readonly servers: readonly number[]
  /** The history of all clients, in global time. */
  readonly history: ClientHistory
  now(): number
  /** A server's incarnation number, which increases with every restart. */
  lifeOf(server: number): number
  /** Sends a request. `onReply` is called later, possibly more than once or never. */
  send(
    to: number,
    method: string,
    args: Rpc['args'],
    onReply: (reply: unknown) => void,
  ): void
  /** With real sockets: applies network faults to a message to or from a server. */
  carry(direction: 'there' | 'back', server: number, arrive: () => void): void
  /** Advances time until the promise settles, if nothing else is advancing it. */
  until<T>(promise: Promise<T>): Promise<T>
}

interface StorageAdapter {
  /** Creates a simulated disk. */
  newDisk(): Disk
  /** Opens a real write-ahead log, for storage tests. */
  readonly openFile: (path: string) => FileStorage
  /** For parts with snapshots: opens a log and its snapshots in one directory. */
  readonly openFolder?: (path: string) => SnapshotStorage
  /** The methods that block until all data is durable. */
  readonly syncs: readonly string[]
}

/** Timeouts in ms. Each part has defaults for omitted values. */
export interface Timing {
  readonly electionTimeout?: readonly [min: number, max: number]
  readonly heartbeatInterval?: number
}

/** A simulated disk. A crash keeps all synced data and possibly some unsynced data. */
export interface Disk {
  crash(random: Random): void
}

interface SavedState {
  readonly currentTerm: number
  readonly votedFor: number | null
  readonly log: readonly SavedEntry[]
}

/** The position of an entry, or of the last entry in a snapshot. */
export interface Position {
  readonly index: number
  readonly term: number
}

interface SavedEntry {
  readonly term: number
  /** Null for an entry without a command. */
  readonly command: string | null
}

/** The write-ahead log operations that storage tests use. */
export interface FileStorage {
  load(): SavedState
  saveTermAndVote(currentTerm: number, votedFor: number | null): void
  saveEntries(firstIndex: number, entries: readonly SavedEntry[]): void
  sync(): void
  close(): void
}

/** The log and snapshot operations that storage tests use. */
export interface SnapshotStorage extends FileStorage {
  load(): SavedState & { readonly base: Position }
  /** Continues the log with `entries` after `base`. */
  startLog(base: Position, entries: readonly SavedEntry[]): void
  beginSnapshot(last: Position): { write(chunk: string): void; end(): void }
  openSnapshot(): StoredSnapshot | null
}

interface StoredSnapshot {
  readonly last: Position
  readonly length: number
  read(offset: number): { readonly data: string; readonly end: number }
  close(): void
}
