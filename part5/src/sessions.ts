/**
 * Sessions: a client's operation is carried out once, however often, wherever and
 * however late it arrives (section 8; thesis, 6.3).
 *
 * A client registers, and numbers its operations. For each client, the state machine
 * keeps the answers to the operations that it has carried out. When one of them arrives
 * again, it gets the first answer again. All this follows from the log alone, so every
 * server knows the same, even after a crash or a change of leader.
 *
 * The memory for this is limited. A client acknowledges the answers that it has, and
 * they are dropped (as in RIFL; so several operations can be on their way, and arrive in
 * any order). A session that is not used expires, and when there are too many sessions,
 * the one that has been unused for longest goes first.
 */
import { Node, Yallist } from 'yallist'
import {
  faultOf as faultOfOperation,
  isRead,
  KeyValueStore,
  type Operation,
  type Result as StoreResult,
} from './kv.ts'

/** Identifies an operation of a client: the same however often it is sent. */
export type OperationNumber = readonly [
  client: number,
  /** Counted from 1. */
  serial: number,
  /** The client has the answers to all operations up to this one. */
  acknowledged: number,
]

type Change = Exclude<Operation, { op: 'get' | 'list' }>

/** The requests that become entries of the log. */
export type Request =
  | (Change & { readonly session?: OperationNumber | undefined })
  /** A new client. Its number is the index of this entry, which is unique. */
  | { readonly op: 'register' }
  /** Does nothing but keep the client's session from expiring. */
  | { readonly op: 'keep'; readonly client: number }

/** A request as it is in the log. */
export type Entry = Request & {
  /** Milliseconds since the leader's election, by its clock. Not all entries have it. */
  readonly elapsed?: number
}

export type Result =
  | StoreResult
  | { readonly kind: 'registered'; readonly client: number }
  | { readonly kind: 'kept' }
  /** There is no such client, or its session has expired. Nothing was carried out. */
  | { readonly kind: 'no session' }
  /** The answer is gone: the client has acknowledged it, or it is too long ago. */
  | { readonly kind: 'too old' }
  /** The client has used this number for another operation. */
  | { readonly kind: 'other operation' }

/** The same on all servers, or their data would differ. */
export interface SessionLimits {
  readonly sessions: number
  /** For all remembered answers together. */
  readonly bytes: number
  /** How many operations a client can have on their way after the acknowledged ones. */
  readonly window: number
  /** How long a session can be unused before it expires. */
  readonly idleMs: number
}

export const WINDOW = 64

const DEFAULT_LIMITS: SessionLimits = {
  sessions: 10_000,
  bytes: 64 * 1024 * 1024,
  window: WINDOW,
  idleMs: 600_000,
}

/** The memory that an answer takes in addition to the value in it. */
const ANSWER_BYTES = 100

interface Session {
  readonly client: number
  usedAt: number
  acknowledged: number
  /** To the operations after that one, in order; undefined if not carried out yet. */
  readonly answers: (Kept | undefined)[]
  bytes: number
}

/** An answer and a hash of its operation. */
interface Kept {
  readonly result: StoreResult
  readonly print: number
}

/** The state machine: a KeyValueStore, and the sessions of its clients. */
export class Sessions {
  readonly store = new KeyValueStore()
  private readonly limits: SessionLimits
  /** By client: its node in `byUse`. */
  private readonly places = new Map<number, Node<Session>>()
  /**
   * The most recently used session is last. A Map in this order would be rebuilt all the
   * time, and an iterator that waits at its start would keep all the old copies.
   */
  private readonly byUse = new Yallist<Session>()
  private bytes = 0
  /** In ms since the first election, as the leaders have counted it in their entries. */
  private time = 0
  private term = 0
  private termBeganAt = 0

  constructor(limits: SessionLimits = DEFAULT_LIMITS) {
    this.limits = limits
  }

  /** The number of sessions, and the memory that their answers take. */
  gauge(): { readonly sessions: number; readonly bytes: number } {
    return { sessions: this.places.size, bytes: this.bytes }
  }

  /**
   * Carries out the request in an entry.
   *
   * @param index of the entry. @param term of the leader that created it.
   */
  apply(entry: Entry, index: number, term: number): Result {
    this.tellTime(term, entry.elapsed)
    this.expire()
    const result = this.carryOut(entry, index)
    this.makeRoom()
    return result
  }

  /** The state as text: equal on servers that have applied the same entries. */
  digest(): string {
    const sessions = [...this.byUse]
    const pairs = this.store.apply({ op: 'list', prefix: '' }, 0)
    return JSON.stringify({ time: this.time, sessions, pairs })
  }

  private carryOut(entry: Entry, index: number): Result {
    if (entry.op === 'register') {
      const place = new Node<Session>({
        client: index,
        usedAt: this.time,
        acknowledged: 0,
        answers: [],
        bytes: 0,
      })
      this.places.set(index, place)
      this.byUse.pushNode(place)
      return { kind: 'registered', client: index }
    }
    if (entry.op === 'keep') {
      return this.use(entry.client) ? { kind: 'kept' } : { kind: 'no session' }
    }
    if (!entry.session) return this.store.apply(entry, index)
    return this.carryOutOnce(entry, entry.session, index)
  }

  private carryOutOnce(change: Change, number: OperationNumber, index: number): Result {
    const [client, serial, acknowledged] = number
    const session = this.use(client)
    if (!session) return { kind: 'no session' }
    this.acknowledge(session, Math.max(acknowledged, serial - this.limits.window))
    const position = serial - session.acknowledged - 1
    if (position < 0) return { kind: 'too old' }
    const known = session.answers[position]
    const asked = printOf(change)
    if (known) return known.print === asked ? known.result : { kind: 'other operation' }
    const result = this.store.apply(change, index)
    session.answers[position] = { result, print: asked }
    this.count(session, bytesFor(result))
    return result
  }

  private use(client: number): Session | undefined {
    const place = this.places.get(client)
    if (!place) return undefined
    place.value.usedAt = this.time
    this.byUse.pushNode(place)
    return place.value
  }

  private acknowledge(session: Session, serial: number): void {
    while (session.answers.length > 0 && session.acknowledged < serial) {
      const known = session.answers.shift()
      if (known) this.count(session, -bytesFor(known.result))
      session.acknowledged += 1
    }
    // Counts only as far as there are answers: a client can claim any number.
    session.acknowledged = Math.max(session.acknowledged, serial)
  }

  private count(session: Session, bytes: number): void {
    session.bytes += bytes
    this.bytes += bytes
  }

  /**
   * A leader's clock counts from its election on, starting where its predecessors
   * stopped. So neither a clock that jumps nor a new leader can make the time jump.
   */
  private tellTime(term: number, elapsed = 0): void {
    if (term !== this.term) {
      this.term = term
      this.termBeganAt = this.time
    }
    this.time = Math.max(this.time, this.termBeganAt + elapsed)
  }

  private expire(): void {
    for (let { head } = this.byUse; head; { head } = this.byUse) {
      if (this.time - head.value.usedAt < this.limits.idleMs) return
      this.remove(head)
    }
  }

  /**
   * Evicts even sessions that hold no bytes. Sparing them would change what existing logs
   * mean: a write that was rejected with 'no session' would execute on replay.
   */
  private makeRoom(): void {
    const { sessions, bytes } = this.limits
    while (this.places.size > sessions || this.bytes > bytes) {
      this.remove(this.byUse.head as Node<Session>)
    }
  }

  private remove(place: Node<Session>): void {
    this.byUse.removeNode(place)
    this.places.delete(place.value.client)
    this.bytes -= place.value.bytes
  }
}

/** An estimate, at two bytes a character, since exact counting would take long. */
function bytesFor(result: StoreResult): number {
  const value = result.kind === 'changed' ? result.previous : null
  return ANSWER_BYTES + 2 * (value?.length ?? 0)
}

/** A hash of an operation, which shows whether its number was used for another one. */
function printOf(change: Change): number {
  const { op, key, if: condition } = change
  const hash = hashOf(key, hashOf(op, FIRST))
  const more = 'value' in change ? hashOf(change.value, hash) : hash
  return condition ? hashOf(JSON.stringify(condition), more) : more
}

/** FNV-1a: short, fast, and the same everywhere. Ends with a number that no text has. */
function hashOf(text: string, before: number): number {
  let hash = before
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), PRIME)
  }
  return Math.imul(hash ^ 0x10000, PRIME) >>> 0
}

const FIRST = 0x811c9dc5
const PRIME = 0x01000193

/** Why a request is invalid, whatever the state is; null if it is valid. */
export function faultOf(request: Request | Operation): string | null {
  if (request.op === 'register' || request.op === 'keep') return null
  const fault = faultOfOperation(request)
  if (fault || isRead(request) || !('session' in request) || !request.session)
    return fault
  const [, serial, acknowledged] = request.session
  if (serial > acknowledged) return null
  return `operation ${serial} is acknowledged already: the client has its answer`
}

/** The entry as text for the log. */
export function toCommand(entry: Entry): string {
  return JSON.stringify(entry)
}

/** A log outlives programs: in the entries of early versions, a session is an object. */
export function toEntry(command: string): Entry {
  const entry = JSON.parse(command)
  if (!entry.session || Array.isArray(entry.session)) return entry
  const { client, serial, acknowledged = 0 } = entry.session
  return { ...entry, session: [client, serial, acknowledged] }
}
