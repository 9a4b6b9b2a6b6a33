/**
 * Connects clients to the ConsensusModule. A write is submitted to the log, and gets its
 * response when its entry is applied. A read needs no entry: with ReadIndex, it is
 * served once the leader has confirmed its leadership and the state includes every write
 * that completed before the read arrived (§8).
 *
 * Every response has one of three outcomes. "Done" means that the operation executed.
 * "Not done" means that it did not and never will, so it is safe to retry. "Unknown"
 * means that it may have executed, or may yet. Reporting "not done" instead of "unknown"
 * corrupts data, because the client retries a write that already took effect.
 *
 * The service has no sockets and never blocks. A client is just a callback, so the same
 * code serves HTTP clients and simulated ones.
 */

import { ImpossibleOperation, type Read } from './kv.ts'
import type { AppliedEntry, Clock, Command, Report } from './messages.ts'
import {
  type Entry,
  faultOf,
  type Request,
  type Result,
  type SessionLimits,
  Sessions,
  toCommand,
  toEntry,
} from './sessions.ts'
import type { Restoration } from './snapshots.ts'

export type Answer =
  | { readonly outcome: 'done'; readonly result: Result }
  | {
      readonly outcome: 'not done'
      readonly reason: string
      /** The leader to redirect to, if this server is a follower and knows it. */
      readonly leaderId: number | null
    }
  | { readonly outcome: 'unknown'; readonly reason: string }

type NotDone = Extract<Answer, { readonly outcome: 'not done' }>

/** The parts of a ConsensusModule that a service needs. */
export interface Consensus {
  submit(command: Command): number | null
  report(): Report
  readIndex(onIndex: (index: number) => void): void
}

export interface Limits {
  /** The maximum number of entries waiting to be applied. */
  readonly entries: number
  /** The maximum total length of their commands, in characters. */
  readonly length: number
  /** The maximum number of pending reads. */
  readonly reads: number
}

const DEFAULT_LIMITS: Limits = { entries: 10_000, length: 64_000_000, reads: 10_000 }
const DEFAULT_TIMEOUT_MS = 5_000
/** How often an entry carries a timestamp. Sessions last minutes, so this is plenty. */
const TIMESTAMP_INTERVAL_MS = 100
/**
 * Snapshot chunk length in characters: small enough to build, write and send quickly.
 */
const DEFAULT_CHUNK_LENGTH = 128_000

export interface KeyValueServiceOptions {
  readonly clock: Clock
  /**
   * A getter, because the ConsensusModule is constructed from this service's methods.
   */
  readonly consensus: () => Consensus
  /** How long a request may wait before it times out. */
  readonly timeoutMs?: number
  readonly limits?: Limits
  /** Must be the same on all servers. */
  readonly sessionLimits?: SessionLimits
  /** The snapshot chunk length, in characters. */
  readonly pieceLength?: number
}

/** An entry that this server proposed as leader and has not applied yet. */
interface Proposal {
  readonly index: number
  readonly entry: Entry
  readonly term: number
  readonly length: number
  /** Null once the client has a response or has disconnected. The entry stays. */
  client: Client | null
}

interface Client {
  readonly sendResponse: (response: Answer) => void
  readonly timer: unknown
}

interface WaitingRead {
  readonly operation: Read
  /** The read index, which must be applied first. Null until the leader confirms it. */
  index: number | null
  client: Client | null
}

/** Who serves a read: the leader, or any server after a ReadIndex RPC to the leader. */
export type Consistency = 'linearizable' | 'follower'

export class KeyValueService {
  private readonly clock: Clock
  private readonly consensus: () => Consensus
  private readonly timeoutMs: number
  private readonly limits: Limits
  private readonly sessionLimits: SessionLimits | undefined
  private readonly chunkLength: number

  private machine: Sessions
  private lastApplied = 0
  /** This leader's pending proposals, in log order. */
  private proposalQueue: Proposal[] = []
  private queuedLength = 0
  private readonly reads = new Set<WaitingRead>()
  /** Confirmed reads, keyed by the index they are waiting for. */
  private readonly readsAt = new Map<number, Set<WaitingRead>>()
  private clients = 0
  /** When this server was elected, on its own clock. */
  private electedAt = 0
  /** When the next timestamp is due, in ms since the election. */
  private nextTimestampAt = 0

  constructor(options: KeyValueServiceOptions) {
    this.clock = options.clock
    this.consensus = options.consensus
    this.timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS
    this.limits = options.limits ?? DEFAULT_LIMITS
    this.sessionLimits = options.sessionLimits
    this.chunkLength = options.pieceLength ?? DEFAULT_CHUNK_LENGTH
    this.machine = new Sessions(this.sessionLimits)
  }

  /**
   * Metrics: the numbers of waiting clients, entries and reads, and the state's size.
   */
  gauge(): {
    readonly clients: number
    readonly entries: number
    readonly reads: number
    readonly keys: number
    readonly sessions: number
    readonly answerBytes: number
  } {
    const { sessions, bytes: answerBytes } = this.machine.gauge()
    return {
      clients: this.clients,
      entries: this.proposalQueue.length,
      reads: this.reads.size,
      keys: this.machine.store.size,
      sessions,
      answerBytes,
    }
  }

  /**
   * Submits a write or a session request to the log.
   *
   * @param sendResponse called once, possibly before this returns. It must not call back
   * into the service.
   * @returns a function that cancels the response, for when the client disconnects.
   * @throws ImpossibleOperation
   */
  request(request: Request, sendResponse: (response: Answer) => void): () => void {
    const problem = faultOf(request)
    if (problem) throw new ImpossibleOperation(problem)
    const elapsed = Math.round(this.clock.now() - this.electedAt)
    const hasTimestamp = elapsed >= this.nextTimestampAt
    const entry: Entry = hasTimestamp ? { ...request, elapsed } : request
    const command = toCommand(entry)
    const { isLeader, leaderId, term } = this.consensus().report()
    if (isLeader && !this.hasRoomFor(command)) {
      sendResponse(notDone('too many operations are waiting'))
      return () => {}
    }
    const index = this.consensus().submit(command)
    if (index === null) {
      sendResponse(notDone('this server is not the leader', leaderId))
      return () => {}
    }
    if (hasTimestamp) this.nextTimestampAt = elapsed + TIMESTAMP_INTERVAL_MS
    const proposal: Proposal = {
      index,
      entry,
      term,
      length: command.length,
      client: this.clientOf(sendResponse, () => {
        this.respondTo(
          proposal,
          unknown(`it was not committed within ${this.timeoutMs} ms`),
        )
      }),
    }
    this.proposalQueue.push(proposal)
    this.queuedLength += command.length
    return () => this.forgetClient(proposal)
  }

  /**
   * Serves a linearizable read with ReadIndex, without writing to the log.
   * `sendResponse` and the return value work as in `request`.
   *
   * @throws ImpossibleOperation
   */
  read(
    operation: Read,
    consistency: Consistency,
    sendResponse: (response: Answer) => void,
  ): () => void {
    const problem = faultOf(operation)
    if (problem) throw new ImpossibleOperation(problem)
    const rejection = this.readRejection(consistency)
    if (rejection) {
      sendResponse(rejection)
      return () => {}
    }
    const read: WaitingRead = {
      operation,
      index: null,
      client: this.clientOf(sendResponse, () => {
        this.endRead(read, notDone(`no leader confirmed it within ${this.timeoutMs} ms`))
      }),
    }
    this.reads.add(read)
    this.consensus().readIndex((index) => this.confirm(read, index))
    return () => this.endRead(read, null)
  }

  /**
   * Serves a read from local state. The result may be stale, especially on a server that
   * has just restarted.
   */
  readStale(operation: Read): { readonly result: Result; readonly lastApplied: number } {
    const problem = faultOf(operation)
    if (problem) throw new ImpossibleOperation(problem)
    const result = this.machine.store.apply(operation, 0)
    return { result, lastApplied: this.lastApplied }
  }

  /** The state as a string, identical on servers that have applied the same entries. */
  digest(): string {
    return this.machine.digest()
  }

  /** Implements `StateMachine.snapshot`. */
  snapshot(): Iterator<string> {
    const now = () => this.clock.now()
    return this.machine.snapshot(this.chunkLength, now)[Symbol.iterator]()
  }

  /** Implements `StateMachine.restore`: builds a new state alongside the current one. */
  restore(): Restoration {
    const machine = new Sessions(this.sessionLimits)
    return {
      add: (chunk) => machine.restore(chunk, this.machine),
      end: (index) => {
        this.machine = machine
        this.lastApplied = index
        // Serve the reads that were waiting for an entry that the snapshot covers.
        for (const at of [...this.readsAt.keys()]) if (at <= index) this.serveReadsAt(at)
      },
    }
  }

  /** The ConsensusModule's `apply` callback: applies a committed entry. */
  apply({ index, term, command }: AppliedEntry): void {
    const proposal =
      this.proposalQueue[0]?.index === index ? this.proposalQueue.shift() : undefined
    // Compare terms as well as indexes, because another leader's entry may have replaced
    // ours.
    const isOurs = proposal?.term === term
    const entry = isOurs ? proposal.entry : toEntryOrNull(command)
    const result = entry && this.machine.apply(entry, index, term)
    this.lastApplied = index
    this.serveReadsAt(index)
    if (!proposal) return
    this.queuedLength -= proposal.length
    if (!isOurs)
      this.respondTo(proposal, notDone('another entry was applied at its index'))
    else if (result) this.respondTo(proposal, { outcome: 'done', result })
  }

  /**
   * The ConsensusModule's `onChange` callback. A leader that is deposed or stopped
   * cannot know whether its pending entries will commit, so their clients get "unknown"
   * immediately. Reads have no effect, so unconfirmed ones get "not done" and can be
   * retried.
   */
  onChange({ isLeader, role }: Report): void {
    for (const read of this.reads) {
      if (role === 'Dead') this.endRead(read, notDone('this server is shutting down'))
      else if (read.index === null) this.endRead(read, notDone('leadership has changed'))
    }
    if (isLeader) {
      this.electedAt = this.clock.now()
      this.nextTimestampAt = 0
      return
    }
    const reason =
      role === 'Dead'
        ? 'this server is shutting down'
        : 'this server is no longer the leader'
    const proposals = this.proposalQueue
    this.proposalQueue = []
    this.queuedLength = 0
    for (const proposal of proposals) this.respondTo(proposal, unknown(reason))
  }

  /**
   * Backpressure: without a limit, a partitioned leader would pile up entries forever.
   */
  private hasRoomFor(command: Command): boolean {
    const { entries, length } = this.limits
    return (
      this.proposalQueue.length < entries && this.queuedLength + command.length <= length
    )
  }

  /** Why this server cannot serve a read right now, or null if it can. */
  readRejection(consistency: Consistency): NotDone | null {
    const { isLeader, leaderId } = this.consensus().report()
    if (!isLeader && consistency === 'linearizable') {
      return notDone('this server is not the leader', leaderId)
    }
    if (leaderId === null) return notDone('this server knows no leader')
    if (this.reads.size < this.limits.reads) return null
    return notDone('too many reads are waiting')
  }

  /** Records a read's index. A duplicated reply may call this twice. */
  private confirm(read: WaitingRead, index: number): void {
    if (!this.reads.has(read) || read.index !== null) return
    read.index = index
    if (index <= this.lastApplied) this.serveRead(read)
    else {
      const others = this.readsAt.get(index) ?? new Set()
      this.readsAt.set(index, others.add(read))
    }
  }

  private serveReadsAt(index: number): void {
    const reads = this.readsAt.get(index)
    if (!reads) return
    this.readsAt.delete(index)
    for (const read of reads) this.serveRead(read)
  }

  private serveRead(read: WaitingRead): void {
    const result = this.machine.store.apply(read.operation, 0)
    this.endRead(read, { outcome: 'done', result })
  }

  /** @param response null if the client has disconnected. */
  private endRead(read: WaitingRead, response: Answer | null): void {
    const { client } = read
    this.reads.delete(read)
    if (read.index !== null) this.readsAt.get(read.index)?.delete(read)
    this.forgetClient(read)
    if (response) client?.sendResponse(response)
  }

  private clientOf(sendResponse: Client['sendResponse'], onTimeout: () => void): Client {
    this.clients += 1
    return { sendResponse, timer: this.clock.setTimeout(onTimeout, this.timeoutMs) }
  }

  private respondTo(proposal: Proposal, response: Answer): void {
    const { client } = proposal
    this.forgetClient(proposal)
    client?.sendResponse(response)
  }

  private forgetClient(waiting: { client: Client | null }): void {
    if (!waiting.client) return
    this.clock.clearTimeout(waiting.client.timer)
    waiting.client = null
    this.clients -= 1
  }
}

/** Null for an entry without a command. */
function toEntryOrNull(command: Command | null): Entry | null {
  return command === null ? null : toEntry(command)
}

function notDone(reason: string, leaderId: number | null = null): NotDone {
  return { outcome: 'not done', reason, leaderId }
}

function unknown(reason: string): Answer {
  return { outcome: 'unknown', reason }
}
