/**
 * A key-value client that finds the leader and retries when that is safe.
 *
 *     const client = new KeyValueClient({ servers, transport, clock, random })
 *     await client.put('x', '1')          // { held: true, version: 7, previous: null }
 *     await client.get('x')               // { value: '1', version: 7 }
 *     await client.put('x', '2', { if: { version: 7 } })
 *     await client.append('x', '!')
 *     await client.list('x')              // [{ key: 'x', value: '2!', version: 9 }]
 *
 * The address of any one server is enough. Until the deadline, the client retries
 * operations that definitely did not execute, as well as reads, which are idempotent. A
 * write that got no response may still have executed, and a retry could apply it twice.
 * In that case the client throws UnknownOutcome and leaves the decision to the caller.
 *
 * If a server stays silent, the client also sends a read to another one.
 *
 * The transport, clock and random number generator are injected, so the same code runs
 * over HTTP and in the simulator.
 */
import { Hedger } from './kv/hedger.ts'
import {
  type Condition,
  isRead,
  type Operation,
  type Pair,
  type Result,
  tooLong,
} from './kv.ts'
import type { Clock } from './messages.ts'

/** A server's response, or what the transport can tell without one. */
export type Reply =
  | { readonly outcome: 'done'; readonly result: Result }
  | {
      readonly outcome: 'not done'
      readonly reason: string
      /** The current leader, if it is known. */
      readonly leader: string | null
      /** The operation itself is invalid, so retrying cannot help. */
      readonly isFinal?: true
    }
  | { readonly outcome: 'unknown'; readonly reason: string }

export interface Transport {
  /**
   * Sends an operation to a server. The outcome is "not done" if the server was
   * unreachable, and "unknown" if the connection broke before the response. The promise
   * never rejects, and it resolves soon after the signal is aborted.
   */
  send(server: string, operation: Operation, options: SendOptions): Promise<Reply>
  /** Asks a server for the addresses of all the servers it knows. */
  servers?(server: string): Promise<readonly string[]>
}

export interface SendOptions {
  readonly signal: AbortSignal
  /** Call this as a long response arrives, so that the server doesn't seem frozen. */
  readonly onProgress?: () => void
  /** Whether the server may serve a read from its local state, bypassing the log. */
  readonly stale: boolean
}

export interface ClientOptions {
  /** Server addresses, in the transport's format. */
  readonly servers: readonly string[]
  readonly transport: Transport
  readonly clock: Clock
  /** Returns a number in [0, 1), like Math.random. */
  readonly random: () => number
  /** The deadline for one operation, including all retries. */
  readonly timeoutMs?: number
  /** Called when a server redirects the client to the leader. */
  readonly onRedirect?: (from: string, to: string) => void
}

export interface CallOptions {
  readonly signal?: AbortSignal
  readonly timeoutMs?: number
}

export interface ChangeOptions extends CallOptions {
  readonly if?: Condition
}

export interface ReadOptions extends CallOptions {
  /** Reads immediately from any server. The result may be out of date. */
  readonly stale?: boolean
}

export interface Changed {
  /** Whether the condition was met. If not, nothing was changed. */
  readonly held: boolean
  /** The key's current version; null when the key does not exist. */
  readonly version: number | null
  /** The previous value, if the key existed and was changed. */
  readonly previous: string | null
}

export interface Found {
  readonly value: string
  readonly version: number
}

/** The operation may have executed, or may yet execute. */
export class UnknownOutcome extends Error {
  override readonly name = 'UnknownOutcome'

  constructor(reason: string) {
    super(`unknown: ${reason}`)
  }
}

/** The operation definitely did not execute, and never will. */
export class NotDone extends Error {
  override readonly name = 'NotDone'

  constructor(reason: string) {
    super(`not done: ${reason}`)
  }
}

const DEFAULT_TIMEOUT_MS = 10_000
/** Exponential backoff: the delay between retries doubles within these bounds. */
const MIN_BACKOFF_MS = 25
const MAX_BACKOFF_MS = 500

export class KeyValueClient {
  private readonly options: ClientOptions
  /** All known servers, in the order to try them. The presumed leader comes first. */
  private servers: readonly string[]
  private hasDiscovered = false

  constructor(options: ClientOptions) {
    if (options.servers.length === 0)
      throw new RangeError('a client needs at least one server address')
    this.options = options
    this.servers = options.servers
  }

  /** The key's value and version, or null. */
  async get(key: string, options: ReadOptions = {}): Promise<Found | null> {
    const result = await this.execute({ op: 'get', key }, options)
    if (result.kind !== 'found') return null
    return { value: result.value, version: result.version }
  }

  async put(key: string, value: string, options: ChangeOptions = {}): Promise<Changed> {
    return this.change({ op: 'put', key, value, ...conditionField(options) }, options)
  }

  /** Appends `value` to the key's value. */
  async append(
    key: string,
    value: string,
    options: ChangeOptions = {},
  ): Promise<Changed> {
    return this.change({ op: 'append', key, value, ...conditionField(options) }, options)
  }

  async delete(key: string, options: ChangeOptions = {}): Promise<Changed> {
    return this.change({ op: 'delete', key, ...conditionField(options) }, options)
  }

  /** Lists the keys that start with `prefix`, in order, as of a single point in time. */
  async list(
    prefix = '',
    { limit, ...options }: ReadOptions & { readonly limit?: number } = {},
  ): Promise<readonly Pair[]> {
    const operation: Operation = {
      op: 'list',
      prefix,
      ...(limit !== undefined && { limit }),
    }
    const result = await this.execute(operation, options)
    return result.kind === 'listed' ? result.pairs : []
  }

  /**
   * Executes an operation at most once.
   *
   * @throws UnknownOutcome if it may have executed.
   * @throws NotDone if it definitely did not.
   */
  async execute(operation: Operation, options: ReadOptions = {}): Promise<Result> {
    const { clock } = this.options
    const { timeoutMs = this.options.timeoutMs ?? DEFAULT_TIMEOUT_MS } = options
    const { stale = false } = options
    options.signal?.throwIfAborted()
    const controller = new AbortController()
    const abort = () => controller.abort()
    options.signal?.addEventListener('abort', abort)
    const timer = clock.setTimeout(abort, timeoutMs)
    try {
      return await this.attempt(operation, { stale, signal: controller.signal })
    } finally {
      clock.clearTimeout(timer)
      options.signal?.removeEventListener('abort', abort)
    }
  }

  private async change(operation: Operation, options: CallOptions): Promise<Changed> {
    const result = await this.execute(operation, options)
    switch (result.kind) {
      case 'changed':
        return { held: true, version: result.version, previous: result.previous }
      case 'mismatch':
        return { held: false, version: result.version, previous: null }
      case 'too long':
        throw new NotDone(tooLong(result.bytes))
      // There was nothing to delete.
      default:
        return { held: true, version: null, previous: null }
    }
  }

  /** Tries one server after another until the operation is done. */
  private async attempt(operation: Operation, options: SendOptions): Promise<Result> {
    const { transport, clock } = this.options
    const { signal } = options
    const sendTo: SendTo = (server, overrides) =>
      transport.send(server, operation, { ...options, ...overrides })
    const hedger = new Hedger(sendTo, clock, signal, isRead(operation))
    let backoffMs = MIN_BACKOFF_MS
    let redirects = 0
    try {
      for (;;) {
        const first = this.servers[0] as string
        const { server, reply } = await hedger.next(first)
        if (reply.outcome === 'done') {
          if (server !== first) this.prefer(server)
          this.discoverServers(server)
          return reply.result
        }
        const leader = reply.outcome === 'not done' ? reply.leader : null
        if (leader === null) this.moveToBack(server)
        else this.follow(server, leader)
        if (signal.aborted || !isSafeToRetry(operation, reply)) throw failureFor(reply)
        // Back off if servers redirect in a loop, each naming another as the leader.
        redirects = leader === null ? 0 : redirects + 1
        if (leader !== null && redirects < this.servers.length) continue
        await this.pause(backoffMs, hedger.signal)
        if (signal.aborted) throw failureFor(reply)
        backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)
      }
    } finally {
      hedger.close()
    }
  }

  /** Puts a server first. It sent a result after the client had moved on. */
  private prefer(server: string): void {
    this.servers = [server, ...this.servers.filter((other) => other !== server)]
  }

  /** Follows a redirect. Its sender goes last, in case the leader it named is gone. */
  private follow(from: string, leader: string): void {
    this.options.onRedirect?.(from, leader)
    const others = this.servers.filter((server) => server !== leader && server !== from)
    this.servers = [leader, ...others, from]
  }

  /** Moves a server that is unreachable or not the leader to the end of the list. */
  private moveToBack(server: string): void {
    if (this.servers[0] === server) this.servers = [...this.servers.slice(1), server]
  }

  /** Service discovery: one live address is enough to find the others. */
  private discoverServers(server: string): void {
    const { transport } = this.options
    if (this.hasDiscovered || !transport.servers) return
    this.hasDiscovered = true
    transport.servers(server).then(
      (all) => {
        const others = all.filter((address) => !this.servers.includes(address))
        this.servers = [...this.servers, ...others]
      },
      () => {
        this.hasDiscovered = false
      },
    )
  }

  /** Sleeps with jitter, so that clients don't all retry at once (a thundering herd). */
  private pause(ms: number, signal: AbortSignal): Promise<void> {
    const { clock, random } = this.options
    return new Promise((resolve) => {
      const wake = () => {
        clock.clearTimeout(timer)
        signal.removeEventListener('abort', wake)
        resolve()
      }
      const timer = clock.setTimeout(wake, ms * (0.5 + random() / 2))
      signal.addEventListener('abort', wake)
    })
  }
}

/** Sends one attempt of an operation to a server. */
type SendTo = (
  server: string,
  options: Required<Pick<SendOptions, 'signal' | 'onProgress'>>,
) => Promise<Reply>

function conditionField(options: ChangeOptions): { if?: Condition } {
  return options.if ? { if: options.if } : {}
}

type Failure = Exclude<Reply, { outcome: 'done' }>

/**
 * The lesson of this part: an operation that got no response may still have executed.
 */
function isSafeToRetry(operation: Operation, reply: Failure): boolean {
  return reply.outcome === 'unknown' ? isRead(operation) : !reply.isFinal
}

function failureFor({ outcome, reason }: Failure): Error {
  return outcome === 'unknown' ? new UnknownOutcome(reason) : new NotDone(reason)
}
