/**
 * Models how much simulated time messages, processing and disk writes take. Everything
 * is instantaneous until a fault slows down a link, a machine or a disk.
 */
import type { Rpc } from '../../base/testlog/event.ts'
import type { Clock } from './clock.ts'

/**
 * How a part's servers communicate, which determines how a slow link affects them.
 *
 * 'calls' (parts 1 and 2): each message is a separate RPC. All calls in flight share the
 * link's bandwidth, and a call that misses its deadline is dropped.
 *
 * 'stream' (part 3 onward): entries are sent in order and never time out. As in the
 * part's server.ts and stream.ts, short urgent messages can cut in between two chunks.
 * These are votes, replies, and heartbeats that don't depend on queued entries (one that
 * did would find a gap in the follower's log).
 */
export type Transport = 'calls' | 'stream'

/** The RPC deadline in parts 1 and 2; matches their server.ts. */
const CALL_DEADLINE_MS = 500

/** How long each chunk of a large message occupies the link. */
const CHUNK_MS = 10

/** A message to send over a slow link. */
interface OutgoingMessage {
  readonly rpc: Rpc
  /** The bytes that have not been sent yet. */
  bytes: number
  readonly depart: () => void
  readonly giveUp: (reason: string) => void
}

/** One direction of a link with limited bandwidth. */
export class SlowLink {
  bytesPerSecond: number
  private readonly clock: Clock
  private readonly transport: Transport
  /** Two FIFO queues; `urgent` has priority. */
  private urgent: QueuedMessage[] = []
  private waiting: QueuedMessage[] = []
  private timer: unknown = null

  constructor(bytesPerSecond: number, clock: Clock, transport: Transport) {
    this.bytesPerSecond = bytesPerSecond
    this.clock = clock
    this.transport = transport
  }

  get keepsOrder(): boolean {
    return this.transport === 'stream'
  }

  get bytesWaiting(): number {
    return Math.round(this.waiting.reduce((sum, { bytes }) => sum + bytes, 0))
  }

  /** The queued bytes of messages that were sent in `term`. */
  bytesOf(term: number): number {
    const inTerm = this.waiting.filter(({ rpc }) => rpc.args.term === term)
    return Math.round(inTerm.reduce((sum, { bytes }) => sum + bytes, 0))
  }

  get messagesWaiting(): number {
    return this.urgent.length + this.waiting.length
  }

  carry(message: OutgoingMessage): void {
    const queue = this.mayOvertake(message.rpc) ? this.urgent : this.waiting
    queue.push({ ...message, queuedAt: this.clock.now() })
    if (this.timer === null) this.sendChunk()
  }

  /** Lifts the bandwidth limit, so that all queued messages leave immediately. */
  open(): void {
    const queued = [...this.urgent, ...this.waiting]
    this.clear()
    for (const { depart } of queued) depart()
  }

  /** Drops all queued messages, because the sender has crashed. */
  clear(): void {
    this.clock.clearTimeout(this.timer)
    this.timer = null
    this.urgent = []
    this.waiting = []
  }

  private mayOvertake({ method, kind, args }: Rpc): boolean {
    if (this.transport === 'calls') return false
    if (kind === 'reply') return true
    if (method !== 'AppendEntries') return method !== 'InstallSnapshot'
    // Snapshot chunks precede all entries in log order.
    const precedes = ({ rpc: queued }: QueuedMessage) =>
      Number(args.prevLogIndex) <=
      (queued.method === 'InstallSnapshot' ? 0 : Number(queued.args.prevLogIndex))
    const isHeartbeat = !Array.isArray(args.entries) || args.entries.length === 0
    return isHeartbeat && this.waiting.every(precedes)
  }

  private sendChunk(): void {
    this.timer = null
    if (this.transport === 'calls') this.dropExpired()
    const queue = this.urgent.length > 0 ? this.urgent : this.waiting
    const [next] = queue
    if (!next) return
    const bytes = Math.min(next.bytes, (this.bytesPerSecond * CHUNK_MS) / 1000)
    this.timer = this.clock.setTimeout(
      () => {
        next.bytes -= bytes
        queue.shift()
        if (next.bytes <= 0) next.depart()
        else if (this.transport === 'stream') queue.unshift(next)
        else queue.push(next)
        this.sendChunk()
      },
      (bytes / this.bytesPerSecond) * 1000,
    )
  }

  private dropExpired(): void {
    const cutoff = this.clock.now() - CALL_DEADLINE_MS
    const expired = this.waiting.filter(({ queuedAt }) => queuedAt < cutoff)
    if (expired.length === 0) return
    this.waiting = this.waiting.filter(({ queuedAt }) => queuedAt >= cutoff)
    for (const { giveUp } of expired) giveUp('deadline exceeded')
  }
}

interface QueuedMessage extends OutgoingMessage {
  /** When the message was queued, in ms. */
  readonly queuedAt: number
}

/** A machine's processing speed. Work is instantaneous if its rate is omitted. */
export interface MachineSpeed {
  /** Message bytes encoded or decoded. */
  readonly bytesPerSecond?: number
  /** Entries received or applied. */
  readonly entriesPerSecond?: number
}

export interface DiskSpeed {
  readonly bytesPerSecond?: number
  /** The latency of one fsync. */
  readonly syncMs?: number
}

/** How long work takes on one server's CPU and disk, in ms. Survives crashes. */
export class CostModel {
  machine: MachineSpeed | null = null
  disk: DiskSpeed | null = null

  /** The time to encode or decode a message. */
  ofMessage(rpc: Rpc): number {
    return this.machine ? this.ofHandling(jsonLength(rpc.args), countEntries(rpc)) : 0
  }

  ofHandling(bytes: number, entries: number): number {
    const { bytesPerSecond, entriesPerSecond } = this.machine ?? {}
    return durationMs(bytes, bytesPerSecond) + durationMs(entries, entriesPerSecond)
  }

  /**
   * The time for a storage call, given its arguments and whether it waits for an fsync.
   * If it saves entries, only they count toward the size, not their indexes.
   */
  ofSaving(args: readonly unknown[], isSync: boolean): number {
    if (!this.disk) return 0
    const payload = args.find(Array.isArray) ?? args
    const bytes = args.length > 0 ? jsonLength(payload) : 0
    return this.ofWriting(bytes) + (isSync ? this.ofSync() : 0)
  }

  ofWriting(bytes: number): number {
    return durationMs(bytes, this.disk?.bytesPerSecond)
  }

  ofSync(): number {
    return this.disk?.syncMs ?? 0
  }
}

function durationMs(amount: number, perSecond = Number.POSITIVE_INFINITY): number {
  return (amount / perSecond) * 1000
}

function countEntries({ args }: Rpc): number {
  return Array.isArray(args.entries) ? args.entries.length : 0
}

/** The length of `JSON.stringify(value)`, assuming that nothing needs escaping. */
export function jsonLength(value: unknown): number {
  if (typeof value === 'string') return value.length + 2
  if (typeof value !== 'object' || value === null) return String(value).length
  // Count the punctuation too: brackets, commas, and quoted keys.
  let length = 1
  if (Array.isArray(value)) {
    for (const item of value) length += jsonLength(item) + 1
    return Math.max(length, 2)
  }
  const fields = value as Record<string, unknown>
  for (const key in fields) length += key.length + 4 + jsonLength(fields[key])
  return Math.max(length, 2)
}
