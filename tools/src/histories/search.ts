/**
 * The Wing and Gong linearizability search with Lowe's memoization ("Testing and
 * verifying concurrent objects", 1993; "Testing for linearizability", 2017).
 *
 * It walks the events in time order. At an invocation, it tries to linearize the
 * operation there. At the return of an operation that isn't linearized yet, it
 * backtracks.
 *
 * An operation with an unknown outcome can take effect at any later time, or never, so a
 * few of them make the search space explode. Such an operation matters only if some
 * response would be wrong without it. We therefore try it last, and only if the model
 * says that it could explain one of the responses that can come next.
 */
import type { Operation } from './history.ts'
import type { Model } from './model.ts'
import { VisitedSet } from './visited-set.ts'

export type Verdict = 'linearizable' | 'not linearizable' | 'unknown'

export interface LinearizationResult {
  readonly verdict: Verdict
  /** The limit that was reached, if the verdict is unknown. */
  readonly reason: 'time' | 'memory' | null
  /** The longest valid order found, as indexes into the operations. */
  readonly longest: readonly number[]
  /** The operations that could not be linearized after an order of that length. */
  readonly stuckAt: readonly number[]
}

export interface LinearizationLimits {
  /** On the performance.now() clock, in ms. */
  readonly deadline: number
  /** The maximum number of search states to memoize, at about 24 bytes each. */
  readonly maxSteps: number
}

const STEPS_PER_CLOCK_CHECK = 4096

/** Searches for a linearization of `operations`, which must be sorted by invocation. */
export function searchLinearization<State>(
  model: Model<State>,
  initial: unknown,
  operations: readonly Operation[],
  limits: LinearizationLimits,
): LinearizationResult {
  return new Search(model, initial, operations, limits).run()
}

class Search<State> {
  private readonly count: number
  private readonly operations: readonly Operation[]
  private readonly model: Model<State>
  private readonly limits: LinearizationLimits
  private readonly states: TransitionCache<State>
  private readonly events: EventList
  private readonly hashes: Uint32Array
  private readonly visited: VisitedSet
  private readonly hasUnobservedVersions: boolean

  /** The operations linearized so far, and the state before each. */
  private readonly order: number[] = []
  private readonly previousStates: number[] = []
  private longest: number[] = []
  private readonly stuckAt = new Set<number>()

  constructor(
    model: Model<State>,
    initial: unknown,
    operations: readonly Operation[],
    limits: LinearizationLimits,
  ) {
    this.count = operations.length
    this.operations = operations
    this.model = model
    this.limits = limits
    this.states = new TransitionCache(model, model.initial(initial), operations)
    this.events = new EventList(operations)
    this.hashes = Uint32Array.from({ length: 2 * this.count }, () =>
      Math.floor(Math.random() * 2 ** 32),
    )
    this.visited = new VisitedSet(limits.maxSteps)
    this.hasUnobservedVersions = hasUnobservedVersions(operations)
  }

  run(): LinearizationResult {
    const { events, states, hashes, visited } = this
    let [low, high] = [0, 0]
    let state = 0
    let steps = 0
    let cursor = events.first
    /** The index of the first pending operation not yet tried at this depth. */
    let untried = 0
    // The list is empty once every completed operation has been linearized.
    while (cursor !== END) {
      steps += 1
      if (
        steps % STEPS_PER_CLOCK_CHECK === 0 &&
        performance.now() > this.limits.deadline
      ) {
        return this.result('unknown', 'time')
      }
      if (visited.isFull) return this.result('unknown', 'memory')
      const isInvocation = events.isInvocation(cursor)
      const operation = isInvocation
        ? events.operationOf(cursor)
        : this.unanswered(untried, cursor, state)
      if (operation !== NONE) {
        const next = states.after(state, operation)
        const nextLow = low ^ (hashes[2 * operation] as number)
        const nextHigh = high ^ (hashes[2 * operation + 1] as number)
        if (next === IMPOSSIBLE || !visited.add(nextLow, nextHigh, next)) {
          if (isInvocation) cursor = events.after(cursor)
          else untried = events.pendingIndex(operation) + 1
          continue
        }
        this.order.push(operation)
        this.previousStates.push(state)
        ;[state, low, high] = [next, nextLow, nextHigh]
        events.remove(operation)
        cursor = events.first
        untried = 0
      } else {
        this.recordDeadEnd(events.operationOf(cursor))
        const last = this.order.pop()
        if (last === undefined) return this.result('not linearizable', null)
        state = this.previousStates.pop() as number
        low ^= hashes[2 * last] as number
        high ^= hashes[2 * last + 1] as number
        events.restore(last)
        const isAnswered = events.isAnswered(last)
        cursor = isAnswered
          ? events.after(events.invocationOf(last))
          : events.firstReturn
        untried = isAnswered ? 0 : events.pendingIndex(last) + 1
      }
    }
    this.longest = [...this.order]
    return this.result('linearizable', null)
  }

  /** The next pending operation that could explain a later response, or NONE. */
  private unanswered(from: number, firstReturn: number, state: number): number {
    const { states, operations } = this
    const candidates = this.events.unansweredBefore(firstReturn)
    for (const operation of candidates) {
      if (this.events.pendingIndex(operation) < from) continue
      const next = states.after(state, operation)
      if (next === IMPOSSIBLE || next === state) continue
      if (this.hasUnobservedVersions) return operation
      const others = candidates
        .filter((other) => other !== operation)
        .map((other) => operations[other] as Operation)
      const after = states.stateById(next)
      const write = operations[operation] as Operation
      const isUseful = this.nextCompleted(firstReturn).some((answered) => {
        // A no-op whose response is already correct can be linearized first instead. An
        // empty append is the exception: after a delete, it recreates the key.
        const isAppend = operations[answered]?.f === 'append'
        if (!isAppend && states.after(state, answered) === state) return false
        return this.model.mayLead(
          write,
          after,
          operations[answered] as Operation,
          others,
        )
      })
      if (isUseful) return operation
    }
    return NONE
  }

  /** The completed operations that are candidates to be linearized next. */
  private nextCompleted(firstReturn: number): number[] {
    const found: number[] = []
    for (let cursor = this.events.first; ; cursor = this.events.after(cursor)) {
      found.push(this.events.operationOf(cursor))
      if (cursor === firstReturn) return found
    }
  }

  /** Records that this completed operation cannot extend the current order. */
  private recordDeadEnd(operation: number): void {
    if (this.order.length < this.longest.length) return
    if (this.order.length > this.longest.length) {
      this.longest = [...this.order]
      this.stuckAt.clear()
    }
    this.stuckAt.add(operation)
  }

  private result(
    verdict: Verdict,
    reason: LinearizationResult['reason'],
  ): LinearizationResult {
    return { verdict, reason, longest: this.longest, stuckAt: [...this.stuckAt] }
  }
}

/**
 * Whether a pending write is conditional on a version that no response mentions. That
 * version may belong to another pending write, which then matters even though it
 * explains no response, so pruning would be unsound.
 */
function hasUnobservedVersions(operations: readonly Operation[]): boolean {
  const name = (key: string, version: unknown) => `${version} of ${key}`
  const observed = new Set(
    operations
      .filter(({ answer }) => answer?.held !== false)
      .map(({ key, answer }) => name(key, answer?.version)),
  )
  return operations.some(
    ({ key, answer, condition }) =>
      answer === null &&
      condition !== null &&
      'version' in condition &&
      !observed.has(name(key, condition.version)),
  )
}

const IMPOSSIBLE = -1
const NONE = -1

/** About a quarter of the most entries that a Map can hold. */
const MAX_CACHED_TRANSITIONS = 4_000_000

/** Interns model states as integers, and memoizes the transitions between them. */
class TransitionCache<State> {
  private readonly model: Model<State>
  private readonly operations: readonly Operation[]
  private readonly states: State[]
  private readonly ids = new Map<string, number>()
  private readonly known = new Map<number, number>()

  constructor(model: Model<State>, initial: State, operations: readonly Operation[]) {
    this.model = model
    this.operations = operations
    this.states = [initial]
    this.ids.set(model.textOf(initial), 0)
  }

  after(state: number, operation: number): number {
    const cacheKey = state * this.operations.length + operation
    const known = this.known.get(cacheKey)
    if (known !== undefined) return known
    const next = this.model.step(
      this.states[state] as State,
      this.operations[operation] as Operation,
    )
    const number = next === undefined ? IMPOSSIBLE : this.intern(next)
    if (this.known.size === MAX_CACHED_TRANSITIONS) this.known.clear()
    this.known.set(cacheKey, number)
    return number
  }

  stateById(number: number): State {
    return this.states[number] as State
  }

  private intern(state: State): number {
    const text = this.model.textOf(state)
    const known = this.ids.get(text)
    if (known !== undefined) return known
    this.ids.set(text, this.states.length)
    return this.states.push(state) - 1
  }
}

/** The sentinel at both ends of the event list. */
const START = 0
const END = 0

/**
 * The invocations and returns in time order, as a circular doubly linked list that
 * supports removing an operation and restoring it. Event 0 is the sentinel. Pending
 * operations, which never returned, are kept in a separate list sorted by invocation.
 */
class EventList {
  private readonly next: Int32Array
  private readonly previous: Int32Array
  private readonly operations: Int32Array
  private readonly invocations: Int32Array
  /** 0 for pending operations. */
  private readonly returns: Int32Array
  private readonly unanswered: readonly number[]
  /** Each pending operation's index in `unanswered`. */
  private readonly positions: Int32Array
  private readonly removed: Uint8Array

  constructor(operations: readonly Operation[]) {
    const events: { time: number; operation: number; isReturn: boolean }[] = []
    operations.forEach(({ invokedAt, returnedAt }, operation) => {
      events.push({ time: invokedAt, operation, isReturn: false })
      if (returnedAt === Number.POSITIVE_INFINITY) return
      events.push({ time: returnedAt, operation, isReturn: true })
    })
    events.sort((a, b) => a.time - b.time)
    const count = events.length + 1
    this.next = new Int32Array(count)
    this.previous = new Int32Array(count)
    this.operations = new Int32Array(count)
    this.invocations = new Int32Array(operations.length)
    this.returns = new Int32Array(operations.length)
    this.positions = new Int32Array(operations.length)
    this.removed = new Uint8Array(operations.length)
    events.forEach(({ operation, isReturn }, i) => {
      this.operations[i + 1] = operation
      const positions = isReturn ? this.returns : this.invocations
      positions[operation] = i + 1
    })
    const unanswered: number[] = []
    let last = START
    for (let event = 1; event < count; event += 1) {
      const operation = this.operationOf(event)
      if (this.isAnswered(operation)) {
        this.next[last] = event
        this.previous[event] = last
        last = event
      } else this.positions[operation] = unanswered.push(operation) - 1
    }
    this.next[last] = END
    this.previous[END] = last
    this.unanswered = unanswered
  }

  get first(): number {
    return this.next[START] as number
  }

  get firstReturn(): number {
    let cursor = this.first
    while (this.isInvocation(cursor)) cursor = this.after(cursor)
    return cursor
  }

  after(event: number): number {
    return this.next[event] as number
  }

  operationOf(event: number): number {
    return this.operations[event] as number
  }

  invocationOf(operation: number): number {
    return this.invocations[operation] as number
  }

  isInvocation(event: number): boolean {
    return this.invocationOf(this.operationOf(event)) === event
  }

  isAnswered(operation: number): boolean {
    return this.returns[operation] !== 0
  }

  /** The pending operations invoked before `event` that aren't linearized yet. */
  unansweredBefore(event: number): number[] {
    const found: number[] = []
    for (const operation of this.unanswered) {
      if (this.invocationOf(operation) > event) break
      if (this.removed[operation] === 0) found.push(operation)
    }
    return found
  }

  pendingIndex(operation: number): number {
    return this.positions[operation] as number
  }

  remove(operation: number): void {
    this.removed[operation] = 1
    if (!this.isAnswered(operation)) return
    this.unlink(this.invocations[operation] as number)
    this.unlink(this.returns[operation] as number)
  }

  /** Undoes the most recent `remove`. */
  restore(operation: number): void {
    this.removed[operation] = 0
    if (!this.isAnswered(operation)) return
    this.link(this.returns[operation] as number)
    this.link(this.invocations[operation] as number)
  }

  private unlink(event: number): void {
    const [previous, next] = this.neighbors(event)
    this.next[previous] = next
    this.previous[next] = previous
  }

  private link(event: number): void {
    const [previous, next] = this.neighbors(event)
    this.next[previous] = event
    this.previous[next] = event
  }

  private neighbors(event: number): [previous: number, next: number] {
    return [this.previous[event] as number, this.next[event] as number]
  }
}
