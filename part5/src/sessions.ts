/**
 * Client sessions, which make writes idempotent: an operation executes at most once, no
 * matter how often, where or how late it is retried (§8; thesis §6.3).
 *
 * A client registers and then gives each operation a sequence number. The state machine
 * caches each client's responses, and serves a duplicate from the cache. Sessions are
 * derived from the log alone, so all servers agree on them, even after a crash or a
 * failover.
 *
 * Memory is bounded. Clients acknowledge the responses they have received, which are
 * then dropped. As in RIFL, this allows several operations to be in flight and to arrive
 * in any order. Idle sessions expire, and if there are too many, the least recently used
 * one is evicted.
 */
import { Node, Yallist } from 'yallist'
import {
  type Change,
  type Entry,
  fingerprint,
  type OperationNumber,
  type Request,
} from './kv/session-codec.ts'
import {
  isRead,
  KeyValueStore,
  type Operation,
  type Result as StoreResult,
  faultOf as validateOperation,
} from './kv.ts'

export type { Entry, OperationNumber, Request } from './kv/session-codec.ts'
export { toCommand, toEntry } from './kv/session-codec.ts'

export type Result =
  | StoreResult
  | { readonly kind: 'registered'; readonly client: number }
  | { readonly kind: 'kept' }
  /** The client is unknown or its session has expired. Nothing was executed. */
  | { readonly kind: 'no session' }
  /** The cached response is gone: it was acknowledged or fell out of the window. */
  | { readonly kind: 'too old' }
  /** The client already used this sequence number for a different operation. */
  | { readonly kind: 'other operation' }

/** Must be the same on all servers, or their states would diverge. */
export interface SessionLimits {
  readonly sessions: number
  /** The total size of all cached responses. */
  readonly bytes: number
  /** How many unacknowledged operations a client may have in flight. */
  readonly window: number
  /** How long a session may be idle before it expires. */
  readonly idleMs: number
}

export const WINDOW = 64

const DEFAULT_LIMITS: SessionLimits = {
  sessions: 10_000,
  bytes: 64 * 1024 * 1024,
  window: WINDOW,
  idleMs: 600_000,
}

/** The memory overhead of a cached response, on top of its value. */
const RESPONSE_OVERHEAD_BYTES = 100

interface Session {
  readonly client: number
  usedAt: number
  acknowledged: number
  /** Cached responses after `acknowledged`, in order. Undefined if not executed yet. */
  readonly responseCache: (CachedResponse | undefined)[]
  bytes: number
}

/** A cached response and the fingerprint of its operation. */
interface CachedResponse {
  readonly result: StoreResult
  readonly opFingerprint: number
}

/** The state machine: a KeyValueStore plus its clients' sessions. */
export class Sessions {
  readonly store = new KeyValueStore()
  private readonly limits: SessionLimits
  /** Each client's node in the LRU list. */
  private readonly lruNodes = new Map<number, Node<Session>>()
  /**
   * The LRU list, with the most recently used session last. A Map kept in this order
   * would be rehashed constantly, and an iterator parked at its start would retain every
   * old copy.
   */
  private readonly lruList = new Yallist<Session>()
  private bytes = 0
  /** Log time: ms since the first election, according to the leaders' timestamps. */
  private time = 0
  private term = 0
  private termBeganAt = 0

  constructor(limits: SessionLimits = DEFAULT_LIMITS) {
    this.limits = limits
  }

  /** Metrics: the number of sessions, and the size of their cached responses. */
  gauge(): { readonly sessions: number; readonly bytes: number } {
    return { sessions: this.lruNodes.size, bytes: this.bytes }
  }

  /**
   * Applies a committed entry.
   *
   * @param index the entry's log index. @param term the entry's term.
   */
  apply(entry: Entry, index: number, term: number): Result {
    this.advanceTime(term, entry.elapsed)
    this.expire()
    const result = this.executeEntry(entry, index)
    this.evictOverLimit()
    return result
  }

  /** The state as a string, identical on servers that have applied the same entries. */
  digest(): string {
    const sessions = [...this.lruList]
    const pairs = this.store.apply({ op: 'list', prefix: '' }, 0)
    return JSON.stringify({ time: this.time, sessions, pairs })
  }

  private executeEntry(entry: Entry, index: number): Result {
    if (entry.op === 'register') {
      const node = new Node<Session>({
        client: index,
        usedAt: this.time,
        acknowledged: 0,
        responseCache: [],
        bytes: 0,
      })
      this.lruNodes.set(index, node)
      this.lruList.pushNode(node)
      return { kind: 'registered', client: index }
    }
    if (entry.op === 'keep') {
      return this.use(entry.client) ? { kind: 'kept' } : { kind: 'no session' }
    }
    if (!entry.session) return this.store.apply(entry, index)
    return this.executeOnce(entry, entry.session, index)
  }

  private executeOnce(change: Change, number: OperationNumber, index: number): Result {
    const [client, serial, acknowledged] = number
    const session = this.use(client)
    if (!session) return { kind: 'no session' }
    this.acknowledge(session, Math.max(acknowledged, serial - this.limits.window))
    const position = serial - session.acknowledged - 1
    if (position < 0) return { kind: 'too old' }
    const cached = session.responseCache[position]
    const requestFingerprint = fingerprint(change)
    if (cached)
      return cached.opFingerprint === requestFingerprint
        ? cached.result
        : { kind: 'other operation' }
    const result = this.store.apply(change, index)
    session.responseCache[position] = { result, opFingerprint: requestFingerprint }
    this.count(session, responseBytes(result))
    return result
  }

  private use(client: number): Session | undefined {
    const node = this.lruNodes.get(client)
    if (!node) return undefined
    node.value.usedAt = this.time
    this.lruList.pushNode(node)
    return node.value
  }

  private acknowledge(session: Session, serial: number): void {
    while (session.responseCache.length > 0 && session.acknowledged < serial) {
      const cached = session.responseCache.shift()
      if (cached) this.count(session, -responseBytes(cached.result))
      session.acknowledged += 1
    }
    // The loop stops at the last cached response, but a client can claim any number.
    session.acknowledged = Math.max(session.acknowledged, serial)
  }

  private count(session: Session, bytes: number): void {
    session.bytes += bytes
    this.bytes += bytes
  }

  /**
   * Advances log time. Each leader counts from its election, continuing where its
   * predecessors stopped, so neither clock skew nor a failover can make time jump.
   */
  private advanceTime(term: number, elapsed = 0): void {
    if (term !== this.term) {
      this.term = term
      this.termBeganAt = this.time
    }
    this.time = Math.max(this.time, this.termBeganAt + elapsed)
  }

  private expire(): void {
    while (this.lruList.head) {
      const oldest = this.lruList.head
      if (this.time - oldest.value.usedAt < this.limits.idleMs) return
      this.remove(oldest)
    }
  }

  /**
   * Evicts even sessions that hold no bytes. Sparing them would change what existing logs
   * mean: a write that was rejected with 'no session' would execute on replay.
   */
  private evictOverLimit(): void {
    const { sessions, bytes } = this.limits
    while (this.lruNodes.size > sessions || this.bytes > bytes) {
      this.remove(this.lruList.head as Node<Session>)
    }
  }

  private remove(node: Node<Session>): void {
    this.lruList.removeNode(node)
    this.lruNodes.delete(node.value.client)
    this.bytes -= node.value.bytes
  }
}

/** Estimates two bytes per character, because an exact count would be slow. */
function responseBytes(result: StoreResult): number {
  const value = result.kind === 'changed' ? result.previous : null
  return RESPONSE_OVERHEAD_BYTES + 2 * (value?.length ?? 0)
}

/** Validates a request without looking at the state. @returns the error, or null. */
export function faultOf(request: Request | Operation): string | null {
  if (request.op === 'register' || request.op === 'keep') return null
  const problem = validateOperation(request)
  if (problem || isRead(request) || !('session' in request) || !request.session)
    return problem
  const [, serial, acknowledged] = request.session
  if (serial > acknowledged) return null
  return `operation ${serial} is already acknowledged: the client has its response`
}
