import type { Answer, Condition, Operation, Pair } from './history.ts'
import { isSame } from './values.ts'

/**
 * The behaviour of a service, one operation after the other. A state is a value that is
 * never changed; two states are the same when their texts are.
 */
export interface Model<State> {
  readonly name: string
  readonly operations: readonly string[]
  initial(value: unknown): State
  /** The state after an operation; undefined if the operation's answer is impossible. */
  step(state: State, operation: Operation): State | undefined
  textOf(state: State): string
  /** Describes a state to people. */
  tell(state: State): string
  /**
   * Whether a change without an answer, which led to `after`, can be needed to explain
   * the next answer. Some of the `others` without an answer may come in between, but
   * none that undoes the change: without it, all would be the same.
   */
  mayLead(
    change: Operation,
    after: State,
    answered: Operation,
    others: readonly Operation[],
  ): boolean
}

/** A register: read, write, compare-and-set. */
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
  // A compare-and-set without an answer may have compared with the value it wrote.
  mayLead: () => true,
}

/** A cas with an unknown outcome matters only if it matched, so assume that it did. */
function casAgrees(pair: unknown, answer: Answer | null, current: unknown): boolean {
  const matches = isSame((pair as unknown[])[0], current)
  return matches === (answer?.held ?? true) && agrees(answer?.previous, current)
}

/** The contents of a key. */
interface Cell {
  /** Null when the key is absent. */
  readonly value: unknown
  /**
   * The version of its last change, if it is known: a change with an unknown outcome can
   * have any version that no other change has.
   */
  readonly version: number | null
  /** While the version is unknown: the last known one, which is lower. */
  readonly above: number
}

/**
 * A key of a key/value store: get, put, append, delete (optionally conditional), cas.
 *
 * @param told the versions of answered changes: no other change has one of them.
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
    // One of the others may be needed, if its condition holds only now.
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
      // The value before it is unknown; but it may end with what this appends.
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

/** The versions of answered changes. */
export function versionsTold(operations: readonly Operation[]): ReadonlySet<unknown> {
  return new Set(operations.map(changedTo).filter((version) => version !== null))
}

/** The version of a change, if it was made and the answer contains it. */
export function changedTo({ f, answer }: Operation): number | null {
  const isRead = f === 'get' || f === 'list'
  return isRead || answer?.held === false ? null : (answer?.version ?? null)
}

/** The cell, as far as the condition determines it; undefined if the answer is wrong. */
function underCondition(
  before: Cell,
  condition: Condition,
  answer: Answer | null,
  told: ReadonlySet<unknown>,
): Cell | undefined {
  // An unanswered change whose condition failed may as well not have been made.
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

/** The cell, if it can have that version; null if the key is absent. */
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

/** The cell with its version, now known; undefined if the version is too low. */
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

/** Whether an answer is true, or contains nothing. */
function agrees(said: unknown, is: unknown): boolean {
  return said === undefined || isSame(said, is)
}

/** The states of all keys together, for lists and for checks that do not split. */
export type Whole<State> = ReadonlyMap<string, State>

/** Makes a model of all keys from that of one key; for a kv, it includes lists. */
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

/** A list shows all existing keys with the prefix, in order, as gets would. */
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
