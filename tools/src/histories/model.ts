import type { Answer, Condition, Operation, Pair } from './history.ts'
import { isSame } from './values.ts'

/**
 * The sequential specification of a service. States are immutable, and two states are
 * equal if `textOf` returns the same string for both.
 */
export interface Model<State> {
  readonly name: string
  readonly operations: readonly string[]
  initial(value: unknown): State
  /** The state after an operation, or undefined if its response is impossible. */
  step(state: State, operation: Operation): State | undefined
  textOf(state: State): string
  /** Formats a state for display. */
  tell(state: State): string
  /**
   * Whether a `write` with an unknown outcome, which produced the state `after`, could
   * be needed to explain the response to `completed`. Some of the `others` with unknown
   * outcomes may come in between, but none that overwrites it, since the write would
   * then be unobservable.
   */
  mayLead(
    change: Operation,
    after: State,
    answered: Operation,
    others: readonly Operation[],
  ): boolean
}

/** A register with read, write and compare-and-swap. */
export const register: Model<unknown> = {
  name: 'register',
  operations: ['read', 'write', 'cas'],
  initial: (value) => value ?? null,
  step(state, { f, value, answer }) {
    if (!agrees(answer?.previous, state)) return undefined
    if (f === 'write') return answer?.held === false ? state : value
    if (f === 'read')
      return answer === null || isSame(answer.value, state) ? state : undefined
    if (!casAgrees(value, answer, state)) return undefined
    return answer?.held === false ? state : (value as unknown[])[1]
  },
  textOf: (state) => JSON.stringify(state),
  tell: (state) => (state === null ? 'nothing' : JSON.stringify(state)),
  // A pending compare-and-swap may depend on the written value, so never prune.
  mayLead: () => true,
}

/** A cas with an unknown outcome matters only if it matched, so assume that it did. */
function casAgrees(pair: unknown, answer: Answer | null, current: unknown): boolean {
  const matches = isSame((pair as unknown[])[0], current)
  return matches === (answer?.held ?? true) && agrees(answer?.previous, current)
}

/** The state of one key. */
interface Cell {
  /** Null when the key is absent. */
  readonly value: unknown
  /**
   * The version of the last write, if known. A write with an unknown outcome can have
   * any version that no other write has.
   */
  readonly version: number | null
  /** An exclusive lower bound on an unknown version: the last known one. */
  readonly above: number
}

/**
 * One key of a key/value store, with cas and optionally conditional get, put, append and
 * delete.
 *
 * @param knownVersions the versions of acknowledged writes, which no other write can
 * have.
 */
export const keyValue = (told: ReadonlySet<unknown>): Model<Cell> => ({
  name: 'kv',
  operations: ['get', 'put', 'append', 'delete', 'cas'],
  initial: (value) => ({
    value: value ?? null,
    version: null,
    above: Number.NEGATIVE_INFINITY,
  }),
  step(before, operation) {
    const { f, value, condition, answer } = operation
    if (f === 'cas' && !casAgrees(value, answer, before.value)) return undefined
    const cell = condition ? underCondition(before, condition, answer, told) : before
    if (cell === undefined) return undefined
    if (answer?.held === false) return cell
    if (f === 'get') return answer ? afterGet(cell, answer, told) : cell
    if (answer && !agrees(answer.previous, cell.value)) return undefined
    const version = answer?.version ?? Number.POSITIVE_INFINITY
    if (version <= (cell.version ?? cell.above)) return undefined
    return afterChange(cell, operation)
  },
  textOf: ({ value, version, above }) =>
    `${version ?? `>${above}`}:${JSON.stringify(value)}`,
  tell: ({ value }) => (value === null ? 'nothing' : JSON.stringify(value)),
  mayLead(_change, after, { f, condition, answer }, others) {
    if (f === 'cas' || others.some((other) => other.f === 'cas')) return true
    const { value: found, previous, version, held } = answer ?? {}
    const isAbsent = after.value === null
    // This delete may be what lets another pending write meet its condition.
    const isOnAbsence = ({ condition }: Operation) => condition && 'absent' in condition
    if (isAbsent && others.some(isOnAbsence)) return true
    const appends = others.filter((other) => other.f === 'append')
    if (held === false) {
      if (condition === null) return false
      if (version === null) return isAbsent
      if (version !== undefined)
        return !told.has(version) && (!isAbsent || appends.length > 0)
      return 'version' in condition || !isAbsent || appends.length > 0
    }
    if (condition && 'absent' in condition && !isAbsent) return false
    if (f === 'get' && found !== null && told.has(version)) return false
    const seen = f === 'get' ? found : previous
    if (seen === undefined) {
      // The previous value was not reported, but a later read may still reveal it.
      return (
        f === 'append' || condition !== null || (f === 'get' && version !== undefined)
      )
    }
    if (isSame(after.value, seen)) return true
    const prefix = after.value ?? ''
    if (typeof seen !== 'string' || typeof prefix !== 'string') return false
    if (!seen.startsWith(prefix)) return false
    const rest = seen.slice(prefix.length)
    return appends.some(({ value }) => rest.startsWith(`${value}`))
  },
})

/** The versions of all acknowledged writes. */
export function versionsTold(operations: readonly Operation[]): ReadonlySet<unknown> {
  return new Set(operations.map(changedTo).filter((version) => version !== null))
}

/** The version that a successful write reported, or null. */
export function changedTo({ f, answer }: Operation): number | null {
  const isRead = f === 'get' || f === 'list'
  return isRead || answer?.held === false ? null : (answer?.version ?? null)
}

/** Refines the state using the condition's result; undefined if they contradict. */
function underCondition(
  before: Cell,
  condition: Condition,
  answer: Answer | null,
  told: ReadonlySet<unknown>,
): Cell | undefined {
  // A pending write whose condition failed is a no-op, so assume that it was met.
  const held = answer?.held ?? true
  const cell = held ? before : withVersion(before, answer?.version, told)
  if (cell === undefined) return undefined
  const isAbsent = cell.value === null
  if ('absent' in condition) return isAbsent === held ? cell : undefined
  if (isAbsent) return held ? undefined : cell
  if (cell.version === null && !told.has(condition.version)) {
    return held ? knownAs(condition.version, cell) : cell
  }
  return (cell.version === condition.version) === held ? cell : undefined
}

function afterGet(
  cell: Cell,
  { value, version }: Answer,
  told: ReadonlySet<unknown>,
): Cell | undefined {
  if (!agrees(value, cell.value)) return undefined
  return cell.value === null ? cell : withVersion(cell, version, told)
}

/** Refines the state with an observed version (null: absent); undefined on conflict. */
function withVersion(
  cell: Cell,
  version: Answer['version'],
  told: ReadonlySet<unknown>,
): Cell | undefined {
  if (version === undefined) return cell
  const isAbsent = cell.value === null
  if (version === null || isAbsent)
    return isAbsent === (version === null) ? cell : undefined
  if (cell.version === null)
    return told.has(version) ? undefined : knownAs(version, cell)
  return cell.version === version ? cell : undefined
}

/** Fills in an unknown version; undefined if it violates the lower bound. */
function knownAs(version: number, { value, above }: Cell): Cell | undefined {
  return version > above ? { value, version, above: 0 } : undefined
}

function afterChange(cell: Cell, { f, value, answer }: Operation): Cell {
  const version = answer?.version ?? null
  const above = version === null ? (cell.version ?? cell.above) : 0
  if (f === 'delete') return { value: null, version, above }
  if (f === 'cas') return { value: (value as unknown[])[1], version, above }
  const next = f === 'append' ? `${cell.value ?? ''}${value}` : value
  return { value: next, version, above }
}

/** True if the response omitted the field or reported it correctly. */
function agrees(said: unknown, is: unknown): boolean {
  return said === undefined || isSame(said, is)
}

/** The state of every key, for list operations and for --no-split. */
export type Whole<State> = ReadonlyMap<string, State>

/** Lifts a single-key model to a whole store, and adds list operations. */
export function whole<State>(
  model: Model<State>,
  initial: unknown,
): Model<Whole<State>> {
  const none = model.initial(initial)
  // A register can hold null, so `??` would wrongly restore its initial value.
  const stateOf = (all: Whole<State>, key: string): State =>
    all.has(key) ? (all.get(key) as State) : none
  return {
    name: model.name,
    operations: [...model.operations, 'list'],
    initial: () => new Map(),
    step(state, operation) {
      if (operation.f === 'list') return afterList(model, state, operation)
      const { key } = operation
      const before = stateOf(state, key)
      const after = model.step(before, operation)
      if (after === undefined) return undefined
      if (after === before) return state
      return new Map(state).set(key, after)
    },
    mayLead(change, after, answered, others) {
      if (answered.f === 'list') return change.key.startsWith(answered.key)
      if (answered.key !== change.key) return false
      const cell = stateOf(after, change.key)
      const ofKey = others.filter(({ key }) => key === change.key)
      return model.mayLead(change, cell, answered, ofKey)
    },
    textOf(state) {
      const keys = [...state.keys()].sort()
      return keys.map((key) => `${key}=${model.textOf(stateOf(state, key))}`).join(' ')
    },
    tell(state) {
      const cells = [...state].map(([key, cell]) => [key, model.tell(cell)] as const)
      const there = cells.filter(([, text]) => text !== 'nothing').sort()
      return there.map(([key, text]) => `${key} = ${text}`).join(', ') || 'nothing'
    },
  }
}

/** A list must return every existing key with the prefix, in order, as gets would. */
function afterList<State>(
  model: Model<State>,
  state: Whole<State>,
  list: Operation,
): Whole<State> | undefined {
  const { key: prefix, value: asked, answer } = list
  if (answer?.value === undefined) return state
  const there = [...state]
    .filter(([key, cell]) => key.startsWith(prefix) && (cell as Cell).value !== null)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  const limit = typeof asked === 'number' ? asked : there.length
  const pairs = answer.value as readonly Pair[]
  if (pairs.length !== Math.min(there.length, limit)) return undefined
  const after = new Map(state)
  for (const [i, [key, value, version]] of pairs.entries()) {
    const [name, before] = there[i] as [string, State]
    const get = { ...list, f: 'get', key, value: null, answer: { value, version } }
    const cell = name === key ? model.step(before, get) : undefined
    if (cell === undefined) return undefined
    after.set(key, cell)
  }
  return after
}
