/**
 * Connects clients to the ConsensusModule. An operation is submitted to the log and
 * gets its response when its entry is applied (§8).
 *
 * Every response has one of three outcomes. "Done" means that the operation executed.
 * "Not done" means that it did not and never will, so it is safe to retry. "Unknown"
 * means that it may have executed, or may yet. Reporting "not done" instead of "unknown"
 * corrupts data, because the client retries a write that already took effect.
 *
 * The service has no sockets and never blocks. A client is just a callback, so the same
 * code serves HTTP clients and simulated ones.
 */

import {
  faultOf,
  ImpossibleOperation,
  isRead,
  KeyValueStore,
  type Operation,
  type Read,
  type Result,
  toCommand,
  toOperation,
} from './kv.ts'
import type { AppliedEntry, Clock, Command, Report } from './messages.ts'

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
}

export interface Limits {
  /** The maximum number of entries waiting to be applied. */
  readonly entries: number
  /** The maximum total length of their commands, in characters. */
  readonly length: number
}

const DEFAULT_LIMITS: Limits = { entries: 10_000, length: 64_000_000 }
const DEFAULT_TIMEOUT_MS = 5_000

export interface KeyValueServiceOptions {
  readonly clock: Clock
  /**
   * A getter, because the ConsensusModule is constructed from this service's methods.
   */
  readonly consensus: () => Consensus
  /** How long a request may wait before it times out. */
  readonly timeoutMs?: number
  readonly limits?: Limits
}

/** An entry that this server proposed as leader and has not applied yet. */
interface Proposal {
  readonly index: number
  readonly operation: Operation
  readonly term: number
  readonly length: number
  /** Null once the client has a response or has disconnected. The entry stays. */
  client: Client | null
}

interface Client {
  readonly sendResponse: (response: Answer) => void
  readonly timer: unknown
}

export class KeyValueService {
  private readonly clock: Clock
  private readonly consensus: () => Consensus
  private readonly timeoutMs: number
  private readonly limits: Limits

  private readonly store = new KeyValueStore()
  /** This leader's pending proposals, in log order. */
  private proposalQueue: Proposal[] = []
  private queuedLength = 0
  private clients = 0

  constructor(options: KeyValueServiceOptions) {
    this.clock = options.clock
    this.consensus = options.consensus
    this.timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS
    this.limits = options.limits ?? DEFAULT_LIMITS
  }

  /** Metrics: the numbers of waiting clients and entries, and the number of keys. */
  gauge(): {
    readonly clients: number
    readonly entries: number
    readonly keys: number
  } {
    return {
      clients: this.clients,
      entries: this.proposalQueue.length,
      keys: this.store.size,
    }
  }

  /**
   * Submits an operation to the log. Even reads go through it, because this server's
   * state could be stale without its knowing. The log puts all operations in one order.
   *
   * @param sendResponse called once, possibly before this returns. It must not call back
   * into the service.
   * @returns a function that cancels the response, for when the client disconnects.
   * @throws ImpossibleOperation
   */
  request(operation: Operation, sendResponse: (response: Answer) => void): () => void {
    const problem = faultOf(operation)
    if (problem) throw new ImpossibleOperation(problem)
    const command = toCommand(operation)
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
    const proposal: Proposal = {
      index,
      operation,
      term,
      length: command.length,
      client: {
        sendResponse,
        timer: this.clock.setTimeout(() => {
          this.respondTo(
            proposal,
            unknown(`it was not committed within ${this.timeoutMs} ms`),
          )
        }, this.timeoutMs),
      },
    }
    this.clients += 1
    this.proposalQueue.push(proposal)
    this.queuedLength += command.length
    return () => this.forgetClient(proposal)
  }

  /** Why this server cannot accept an operation, or null if it can. */
  readRejection(): NotDone | null {
    const { isLeader, leaderId } = this.consensus().report()
    return isLeader ? null : notDone('this server is not the leader', leaderId)
  }

  /**
   * Serves a read from local state. The result may be stale, especially on a server that
   * has just restarted.
   */
  readStale(operation: Read): Result {
    const problem = faultOf(operation)
    if (problem) throw new ImpossibleOperation(problem)
    return this.store.apply(operation, 0)
  }

  /** The ConsensusModule's `apply` callback: applies a committed entry. */
  apply({ index, term, command }: AppliedEntry): void {
    const proposal =
      this.proposalQueue[0]?.index === index ? this.proposalQueue.shift() : undefined
    // Compare terms as well as indexes, because another leader's entry may have replaced
    // ours.
    const isOurs = proposal?.term === term
    const operation = isOurs ? proposal.operation : toOperation(command)
    // A read changes nothing, so skip it unless a client is waiting here.
    const result =
      isRead(operation) && !proposal?.client ? null : this.store.apply(operation, index)
    if (!proposal) return
    this.queuedLength -= proposal.length
    if (!isOurs)
      this.respondTo(proposal, notDone('another entry was applied at its index'))
    else if (result) this.respondTo(proposal, { outcome: 'done', result })
  }

  /**
   * The ConsensusModule's `onChange` callback. A leader that is deposed or stopped
   * cannot know whether its pending entries will commit, so their clients get "unknown"
   * immediately.
   */
  onChange({ isLeader, role }: Report): void {
    if (isLeader) return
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

  private respondTo(proposal: Proposal, response: Answer): void {
    const { client } = proposal
    this.forgetClient(proposal)
    client?.sendResponse(response)
  }

  private forgetClient(proposal: Proposal): void {
    if (!proposal.client) return
    this.clock.clearTimeout(proposal.client.timer)
    proposal.client = null
    this.clients -= 1
  }
}

function notDone(reason: string, leaderId: number | null = null): NotDone {
  return { outcome: 'not done', reason, leaderId }
}

function unknown(reason: string): Answer {
  return { outcome: 'unknown', reason }
}
