/**
 * A key-value client that finds the leader and retries until it knows the outcome.
 *
 *     const client = new KeyValueClient({ servers, transport, clock, random })
 *     await client.put('x', '1')          // { held: true, version: 7, previous: null }
 *     await client.get('x')               // { value: '1', version: 7 }
 *     await client.put('x', '2', { if: { version: 7 } })
 *     await client.append('x', '!')
 *     await client.list('x')              // [{ key: 'x', value: '2!', version: 9 }]
 *
 * The address of any one server is enough. The client registers a session before its
 * first write and gives each write a sequence number, which makes retries idempotent:
 * the cluster executes the write once and replays its cached response. So the client can
 * retry on other servers until the deadline. If no response arrives in time or the
 * session expires, it throws UnknownOutcome. A client that crashes loses its session, so
 * anything it sends after a restart is a new operation.
 *
 * If a server stays silent, the client also sends the request to another one.
 *
 * The transport, clock and random number generator are injected, so the same code runs
 * over HTTP and in the simulator.
 */
import { Session } from './kv/client-session.ts'
import { Hedger } from './kv/hedger.ts'
import {
  type Condition,
  isRead,
  type Operation,
  type Pair,
  type Read,
  tooLong,
} from './kv.ts'
import type { Clock } from './messages.ts'
import type { Request, Result } from './sessions.ts'

/** A server's response, or what the transport can tell without one. */
export type Reply<T = Result> =
  | { readonly outcome: 'done'; readonly result: T }
  | {
      readonly outcome: 'not done'
      readonly reason: string
      /** The current leader, if it is known. */
      readonly leader: string | null
      /** The operation itself is invalid, so retrying cannot help. */
      readonly isFinal?: true
    }
  | {
      readonly outcome: 'unknown'
      readonly reason: string
      /** The operation must not be retried. */
      readonly isFinal?: true
    }

export interface Transport {
  /**
   * Sends an operation to a server. The outcome is "not done" if the server was
   * unreachable, and "unknown" if the connection broke before the response. The promise
   * never rejects, and it resolves soon after the signal is aborted.
   */
  send(server: string, request: Asked, options: SendOptions): Promise<Reply>
  /** Asks a server for the addresses of all the servers it knows. */
  servers?(server: string): Promise<readonly string[]>
}

type Change = Exclude<Operation, Read>

/** A request to a server. */
export type Asked = Request | Operation

/** Who serves a read: the leader, any server via ReadIndex, or any server unchecked. */
export type Consistency = 'linearizable' | 'follower' | 'stale'

export interface SendOptions {
  readonly signal: AbortSignal
  /** Call this as a long response arrives, so that the server doesn't seem frozen. */
  readonly onProgress?: () => void
  readonly consistency: Consistency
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
  /**
   * The default is 'linearizable'. 'follower' gives the same guarantee, but any server
   * can respond. With 'stale', the server responds immediately, and the result may be
   * out of date.
   */
  readonly consistency?: Consistency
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

/** No response arrived in time. The operation may have executed, or may yet execute. */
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
const LINEARIZABLE = { consistency: 'linearizable' } as const
/** Exponential backoff: the delay between retries doubles within these bounds. */
const MIN_BACKOFF_MS = 25
const MAX_BACKOFF_MS = 500
/** How often to refresh the server list, since membership can change. */
const DISCOVERY_INTERVAL_MS = 5_000

/** How the attempts at one request ended. */
interface Attempts<T> {
  /** The last reply. */
  readonly reply: Reply<T>
  /** How many attempts have an unknown outcome, and so may have executed. */
  readonly unknown: number
}

export class KeyValueClient {
  private readonly options: ClientOptions
  private session: Promise<Session> | null = null
  /** All known servers, in the order to try them. The presumed leader comes first. */
  private servers: readonly string[]
  private discoveredAt = Number.NEGATIVE_INFINITY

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
  execute(operation: Operation, options: ReadOptions = {}): Promise<Result> {
    const { consistency = 'linearizable' } = options
    return this.within(options, (signal) => {
      const sendOptions = { consistency, signal }
      if (isRead(operation))
        return this.send(() => operation, sendOptions).then(resultOf)
      return this.executeOnce(operation, sendOptions)
    })
  }

  /** Keeps this client's session from expiring. */
  async keepAlive(options: CallOptions = {}): Promise<void> {
    const registration = this.session
    if (!registration) return
    const { client } = await registration
    const attempts = await this.within(options, (signal) =>
      this.send(() => ({ op: 'keep', client }), { signal, ...LINEARIZABLE }),
    )
    if (resultOf(attempts).kind === 'no session') this.forget(registration)
  }

  /** Runs `work` with a signal that fires on timeout or when the caller aborts. */
  private async within<T>(
    options: CallOptions,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { clock } = this.options
    const { timeoutMs = this.options.timeoutMs ?? DEFAULT_TIMEOUT_MS } = options
    options.signal?.throwIfAborted()
    const controller = new AbortController()
    const abort = () => controller.abort()
    options.signal?.addEventListener('abort', abort)
    const timer = clock.setTimeout(abort, timeoutMs)
    try {
      return await work(controller.signal)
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

  /** Sends a write with a sequence number, so that it is safe to retry. */
  private async executeOnce(change: Change, options: SendOptions): Promise<Result> {
    for (;;) {
      const isFirst = this.session === null
      this.session ??= this.register(options)
      const registration = this.session
      const session = isFirst
        ? await registration
        : await raceWithAbort(
            registration.catch(() => null),
            options.signal,
          )
      // Another caller's registration failed, perhaps on a shorter deadline.
      if (!session) continue
      const serial = await session.begin(options.signal)
      const buildRequest = () => ({ ...change, session: session.number(serial) })
      const attempts = await this.send(buildRequest, options).finally(() => {
        session.end(serial)
      })
      const result = resultOf(attempts)
      if (result.kind !== 'no session' && result.kind !== 'too old') return result
      this.forget(registration)
      // An earlier attempt may have executed, and the servers no longer remember it.
      if (attempts.unknown > 0) throw new UnknownOutcome('its session has expired')
    }
  }

  private register(options: SendOptions): Promise<Session> {
    // A retried registration only leaves an unused session behind, which expires.
    const registered = this.send(() => ({ op: 'register' }), options).then(resultOf)
    const session = registered.then(
      (result) => new Session(result.kind === 'registered' ? result.client : 0),
      (error: Error) => {
        this.forget(session)
        if (error instanceof NotDone) throw error
        throw new NotDone(`could not register a session (${error.message})`)
      },
    )
    return session
  }

  /** Drops the session, so that the next write registers a new one. */
  private forget(session: Promise<Session>): void {
    if (this.session === session) this.session = null
  }

  private send(
    buildRequest: () => Asked,
    options: SendOptions,
  ): Promise<Attempts<Result>> {
    const { transport } = this.options
    const sendTo: SendTo<Result> = (server, overrides) =>
      transport.send(server, buildRequest(), { ...options, ...overrides })
    return this.tryServers(sendTo, options.signal, true)
  }

  /**
   * Sends a request of your own, such as an operator's, with this client's retries.
   *
   * @param attempts counts the attempts whose outcome is unknown, across calls.
   * @throws NotDone @throws UnknownOutcome
   */
  async attempt<T>(
    sendTo: SendTo<T>,
    signal: AbortSignal,
    attempts = { unknown: 0 },
    isIdempotent = false,
  ): Promise<T> {
    const { reply, unknown } = await this.tryServers(sendTo, signal, isIdempotent)
    attempts.unknown += unknown
    return resultOf({ reply, unknown: attempts.unknown })
  }

  /**
   * Tries one server after another until the request is done or has to be given up.
   *
   * @param isIdempotent lets attempts overlap, so that a frozen server can't block them.
   */
  private async tryServers<T>(
    sendTo: SendTo<T>,
    signal: AbortSignal,
    isIdempotent: boolean,
  ): Promise<Attempts<T>> {
    if (signal.aborted) throw new NotDone('it timed out before it was sent')
    // Every attempt counts as unknown until its reply says otherwise.
    let unknown = 0
    const counted: SendTo<T> = (server, overrides) => {
      unknown += 1
      return sendTo(server, overrides)
    }
    const hedger = new Hedger(counted, this.options.clock, signal, isIdempotent)
    let backoffMs = MIN_BACKOFF_MS
    let redirects = 0
    try {
      for (;;) {
        const first = this.servers[0] as string
        const { server, reply } = await hedger.next(first)
        if (reply.outcome !== 'unknown') unknown -= 1
        if (reply.outcome === 'done') {
          if (server !== first) this.prefer(server)
          this.discoverServers(server)
          return { reply, unknown }
        }
        const leader = reply.outcome === 'not done' ? reply.leader : null
        if (leader === null) this.moveToBack(server)
        else this.follow(server, leader)
        if (signal.aborted || reply.isFinal) return { reply, unknown }
        // Back off if servers redirect in a loop, each naming another as the leader.
        redirects = leader === null ? 0 : redirects + 1
        if (leader !== null && redirects < this.servers.length) continue
        await this.pause(backoffMs, hedger.signal)
        if (signal.aborted) return { reply, unknown }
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

  /**
   * Service discovery: one live address is enough to find the others. Membership
   * changes, so the list is refreshed periodically. Servers that have left are
   * forgotten, except for those the client was created with.
   */
  private discoverServers(server: string): void {
    const { transport, clock, servers: seedServers } = this.options
    const now = clock.now()
    if (!transport.servers || now < this.discoveredAt + DISCOVERY_INTERVAL_MS) return
    this.discoveredAt = now
    transport.servers(server).then(
      (all) => {
        const known = this.servers.filter(
          (address) => all.includes(address) || seedServers.includes(address),
        )
        this.servers = [...known, ...all.filter((address) => !known.includes(address))]
      },
      () => {
        this.discoveredAt = Number.NEGATIVE_INFINITY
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
type SendTo<T> = (
  server: string,
  options: Required<Pick<SendOptions, 'signal' | 'onProgress'>>,
) => Promise<Reply<T>>

function conditionField(options: ChangeOptions): { if?: Condition } {
  return options.if ? { if: options.if } : {}
}

/** @throws NotDone if the signal fires first. */
async function raceWithAbort<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  let onAbort = () => {}
  const aborted = new Promise<never>((_, reject) => {
    onAbort = () => reject(new NotDone('it timed out before it was sent'))
    if (signal.aborted) onAbort()
    signal.addEventListener('abort', onAbort)
  })
  try {
    return await Promise.race([promise, aborted])
  } finally {
    signal.removeEventListener('abort', onAbort)
  }
}

/** A request is not done only if none of its attempts may have executed. */
function resultOf<T>({ reply, unknown }: Attempts<T>): T {
  if (reply.outcome === 'done') return reply.result
  throw unknown > 0 ? new UnknownOutcome(reply.reason) : new NotDone(reply.reason)
}
