/**
 * Catches queries that change the state, as Kubernetes' cache mutation detector does. A
 * query gets real objects, because libraries can tell any stand-in apart. A checked run
 * gets a copy of the state, and fails if it changes that.
 *
 * Checking every run on a large state would be slow. An unchecked run borrows the last
 * copy. If a command has come since, it gets the state itself, but only where the state
 * check would notice a write.
 */
import { AsyncResource } from 'node:async_hooks'
import { EventEmitter, once } from 'node:events'
import { NotDone } from '../../../../part7/src/client.ts'
import type { LocalReplica } from './local-replica.ts'
import { discardIfPromise } from './machine.ts'
import { type Change, Copy } from './values/copy.ts'
import { encode } from './values/encoding.ts'
import { show } from './values/plain-data.ts'
import { type Steps, timed } from './work-queue.ts'

const READ_ONLY =
  "a query can't change the state; use `toSorted` instead of `sort`, change a copy from " +
  '`structuredClone`, or submit a command'

/** In a state of fewer values, every run is checked. */
const SMALL_SIZE = 1_000
/** Watchers' checks and optional ones take one part in this many of the time. */
const TIME_SHARE = 10
const MAX_KNOWN_QUERIES = 1_000

export type Query<S, T = unknown> = (state: Readonly<S>) => T

export interface QueryOptions<S> extends LocalReplica<S> {
  readonly whyNoResults: () => string | null
  /** Whether another server is comparing its state with this one. */
  readonly hasWitness: () => boolean
}

type BoundQuery<S> = ReturnType<typeof bind<S>>

/** What we know of the queries that have the same source text. */
interface History {
  readonly source: string
  isSuspect: boolean
  hasHadState: boolean
}

export class Queries<S> {
  private readonly options: QueryOptions<S>
  /** By source text, oldest first. */
  private readonly known = new Map<string, History>()
  private copy: Copy<S> | null = null
  private isCopyCurrent = false
  /** The queries that passed a check on this copy, and those that have had it since. */
  private readonly passed = new Set<History>()
  private readonly borrowers = new Set<History>()
  private isSmall = true
  /** When the checks so far will have taken no more than their share of the time. */
  private nextCheckAt = 0
  private readonly turns = new EventEmitter<{ turn: [] }>().setMaxListeners(0)
  private turnTimer: NodeJS.Timeout | null = null

  constructor(options: QueryOptions<S>) {
    this.options = options
    options.events.on('change', () => {
      this.isCopyCurrent = false
      if (this.borrowers.size === 0) this.copy = null
    })
  }

  /** @returns the encoded result. @throws TypeError, or whatever the query throws. */
  read(query: Query<S>): Promise<string> {
    return this.options.work.run(this.execute(bind(query), false))
  }

  /** Binds the query now, since any caller may advance the watcher. */
  watcher(query: Query<S>): (signal: AbortSignal) => Promise<string> {
    return this.watch.bind(this, bind(query))
  }

  /**
   * Like `read`, but it waits for a check instead of getting the state itself. A watcher
   * runs after the same commands on every replica, so its writes could leave hashes equal.
   */
  private async watch(query: BoundQuery<S>, signal: AbortSignal): Promise<string> {
    const delayMs = this.nextCheckAt - performance.now()
    if (delayMs > 0 && this.known.has(query.source)) {
      // Watchers that wake together share a copy.
      this.turnTimer ??= setTimeout(() => {
        this.turnTimer = null
        this.turns.emit('turn')
      }, delayMs).unref()
      await once(this.turns, 'turn', { signal })
    }
    return this.options.work.run(this.execute(query, true))
  }

  private *execute(query: BoundQuery<S>, isWatcher: boolean): Steps<string> {
    const reason = this.options.whyNoResults()
    if (reason) throw new NotDone(reason)
    const state = this.options.state()
    const { source } = query
    const history = this.known.get(source)
    const copy = this.isCopyCurrent ? this.copy : null
    const isOptional =
      history?.isSuspect === false &&
      !this.isSmall &&
      (copy ? this.passed.has(history) : !isWatcher && this.options.hasWitness())
    if (!isOptional || performance.now() >= this.nextCheckAt) {
      const isCharged = isOptional || isWatcher
      return yield* this.check(query, state, history ?? this.remember(source), isCharged)
    }
    if (copy) this.borrowers.add(history)
    else history.hasHadState = true
    return query.evaluate(copy?.root ?? state)
  }

  private *check(query: BoundQuery<S>, state: S, history: History, isCharged: boolean) {
    const [copy, copyMs] = yield* timed(this.cleanCopyOf(state))
    let outcome: { result: string } | { error: unknown }
    try {
      outcome = { result: query.evaluate(copy.root) }
    } catch (error) {
      outcome = { error }
    }
    const [change, compareMs] = yield* timed(copy.findChange())
    const startAt = Math.max(this.nextCheckAt, performance.now())
    if (isCharged && !this.isSmall)
      this.nextCheckAt = startAt + (TIME_SHARE - 1) * (copyMs + compareMs)
    if (change === 'none') this.passed.add(history)
    else this.blame([history], change, false)
    if (change === 'written') throw new TypeError(READ_ONLY)
    if ('error' in outcome) throw outcome.error
    return outcome.result
  }

  /** A borrower may have changed the last copy, and so may code that kept part of it. */
  private *cleanCopyOf(state: S): Steps<Copy<S>> {
    const change = this.copy ? yield* this.copy.findChange() : 'none'
    if (change !== 'none') this.blame([...this.borrowers], change, true)
    this.borrowers.clear()
    if (this.copy && this.isCopyCurrent) return this.copy
    this.copy = null
    const copy = new Copy(state)
    yield* copy.fill()
    this.copy = copy
    this.isCopyCurrent = true
    this.isSmall = copy.size < SMALL_SIZE
    this.passed.clear()
    return copy
  }

  /** One of these has changed the copy. From now on, all their runs are checked. */
  private blame(suspects: History[], change: Change, wasUnchecked: boolean): void {
    const { trust, warnings } = this.options
    this.copy = null
    for (const each of suspects) each.isSuspect = true
    if (change !== 'written' || suspects.length === 0) return
    const query = `the query ${suspects.map(({ source }) => show(source)).join(' or ')}`
    const text = `${query} changed a copy of the state that other queries may have seen`
    if (suspects.every(({ hasHadState }) => hasHadState)) trust.noteWriter(query)
    else if (wasUnchecked) warnings.warn('query wrote', `${text}; ${READ_ONLY}`)
  }

  private remember(source: string): History {
    const { known } = this
    const history = { source, isSuspect: false, hasHadState: false }
    known.set(source, history)
    if (known.size > MAX_KNOWN_QUERIES) known.delete(known.keys().next().value as string)
    return history
  }
}

/** The queue would run a query in the async context of whoever started its slice. */
function bind<S>(query: Query<S>) {
  const caller = new AsyncResource('RaftQuery')
  const evaluate = (state: S) => caller.runInAsyncScope(() => toResult(query(state)))
  return { source: String(query), evaluate }
}

function toResult(value: unknown): string {
  if (discardIfPromise(value)) throw new TypeError('a query must be synchronous')
  return encode(value, 'result')
}
