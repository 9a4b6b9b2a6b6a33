import type { Condition, ListItem, Operation, OperationResponse } from './history.ts'
import { isSame } from './values.ts'

/**
 * The sequential specification of a service. States are immutable, and two states are
 * equal if `textOf` returns the same string for both.
 */
export interface Model<State> {
  initial(value: unknown): State
  /** The state after an operation, or undefined if its response is impossible. */
  step(state: State, operation: Operation): State | undefined
  textOf(state: State): string
  /** Formats a state for display. */
  tell(state: State): string
  /**
   * Whether a `write` with an unknown outcome, which produced the state `after`, could
   * be needed to explain the response to `completed`. Operations like the `others`,
   * whose outcomes are unknown too, may come in between, but none that overwrites it,
   * since the write would then be unobservable.
   */
  mayLead(
    write: Operation,
    after: State,
    completed: Operation,
    pendingOps: readonly Operation[],
  ): boolean
}

/** A register with read, write and compare-and-swap. */
export const registerModel: Model<unknown> = {
  initial: (value) => value ?? null,
  step(state, { f, value, response }) {
    if (!matchesIfReported(response?.previous, state)) return undefined
    if (f === 'write') return response?.held === false ? state : value
    if (f === 'read')
      return response === null || isSame(response.value, state) ? state : undefined
    if (!isCasConsistent(value, response, state)) return undefined
    return response?.held === false ? state : (value as unknown[])[1]
  },
  textOf: (state) => JSON.stringify(state),
  tell: (state) => (state === null ? 'nothing' : JSON.stringify(state)),
  mayLead(_write, after, completed, pendingOps) {
    if (completed.f === 'write' && completed.response?.previous === undefined)
      return false
    const pendingSwaps = pendingOps.filter(({ f }) => f === 'cas')
    return [completed, ...pendingSwaps].some(
      (next) => registerModel.step(after, next) !== undefined,
    )
  },
}

/** A cas with an unknown outcome matters only if it matched, so assume that it did. */
function isCasConsistent(
  pair: unknown,
  response: OperationResponse | null,
  current: unknown,
): boolean {
  const matches = isSame((pair as unknown[])[0], current)
  return (
    matches === (response?.held ?? true) &&
    matchesIfReported(response?.previous, current)
  )
}

/** The state of one key. */
export interface KeyState {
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
export const keyValueModel = (knownVersions: ReadonlySet<unknown>): Model<KeyState> => ({
  initial: (value) => ({
    value: value ?? null,
    version: null,
    above: Number.NEGATIVE_INFINITY,
  }),
  step(before, operation) {
    const { f, value, condition, response } = operation
    if (f === 'cas' && !isCasConsistent(value, response, before.value)) return undefined
    const keyState = condition
      ? applyCondition(before, condition, response, knownVersions)
      : before
    if (keyState === undefined) return undefined
    if (response?.held === false) return keyState
    if (f === 'get')
      return response ? afterGet(keyState, response, knownVersions) : keyState
    if (response && !matchesIfReported(response.previous, keyState.value))
      return undefined
    const version = response?.version ?? Number.POSITIVE_INFINITY
    if (version <= (keyState.version ?? keyState.above)) return undefined
    return afterWrite(keyState, operation)
  },
  textOf: ({ value, version, above }) =>
    `${version ?? `>${above}`}:${JSON.stringify(value)}`,
  tell: ({ value }) => (value === null ? 'nothing' : JSON.stringify(value)),
  mayLead(_write, after, { f, condition, response }, pendingOps) {
    if (f === 'cas' || pendingOps.some((other) => other.f === 'cas')) return true
    const { value: readValue, previous, version, held } = response ?? {}
    const isAbsent = after.value === null
    // This delete may be what lets another pending write meet its condition.
    const requiresAbsence = ({ condition }: Operation) =>
      condition && 'absent' in condition
    if (isAbsent && pendingOps.some(requiresAbsence)) return true
    const appends = pendingOps.filter((other) => other.f === 'append')
    if (held === false) {
      if (condition === null) return false
      if (version === null) return isAbsent
      if (version !== undefined)
        return !knownVersions.has(version) && (!isAbsent || appends.length > 0)
      return 'version' in condition || !isAbsent || appends.length > 0
    }
    if (condition && 'absent' in condition && !isAbsent) return false
    if (f === 'get' && readValue !== null && knownVersions.has(version)) return false
    const observed = f === 'get' ? readValue : previous
    if (observed === undefined) {
      // The previous value was not reported, but a later read may still reveal it.
      return (
        f === 'append' || condition !== null || (f === 'get' && version !== undefined)
      )
    }
    if (isSame(after.value, observed)) return true
    if (typeof observed !== 'string' || appends.length === 0) return false
    const prefix = appendedTo(after, '')
    if (!observed.startsWith(prefix)) return false
    const rest = observed.slice(prefix.length)
    return appends.some(({ value }) => rest.startsWith(`${value}`))
  },
})

/** The versions of all acknowledged writes. */
export function acknowledgedVersions(
  operations: readonly Operation[],
): ReadonlySet<unknown> {
  return new Set(operations.map(writtenVersion).filter((version) => version !== null))
}

/** The version that a successful write reported; null if it may not have written. */
export function writtenVersion(operation: Operation): number | null {
  if (isReadOnly(operation) || operation.specification) return null
  return operation.response?.version ?? null
}

/** Whether an operation is a read, or a write whose condition failed. */
export function isReadOnly({
  f,
  response,
  specification,
}: Pick<Operation, 'f' | 'response' | 'specification'>): boolean {
  if (specification) return false
  return f === 'get' || f === 'read' || f === 'list' || response?.held === false
}

/** Refines the state using the condition's result; undefined if they contradict. */
function applyCondition(
  before: KeyState,
  condition: Condition,
  response: OperationResponse | null,
  knownVersions: ReadonlySet<unknown>,
): KeyState | undefined {
  // A pending write whose condition failed is a no-op, so assume that it was met.
  const isMet = response?.held ?? true
  const keyState = isMet ? before : withVersion(before, response?.version, knownVersions)
  if (keyState === undefined) return undefined
  const isAbsent = keyState.value === null
  if ('absent' in condition) return isAbsent === isMet ? keyState : undefined
  if (isAbsent) return isMet ? undefined : keyState
  if (keyState.version === null && !knownVersions.has(condition.version)) {
    return isMet ? pinVersion(condition.version, keyState) : keyState
  }
  return (keyState.version === condition.version) === isMet ? keyState : undefined
}

function afterGet(
  keyState: KeyState,
  { value, version }: OperationResponse,
  knownVersions: ReadonlySet<unknown>,
): KeyState | undefined {
  if (!matchesIfReported(value, keyState.value)) return undefined
  return keyState.value === null
    ? keyState
    : withVersion(keyState, version, knownVersions)
}

/** Refines the state with an observed version (null: absent); undefined on conflict. */
function withVersion(
  keyState: KeyState,
  version: OperationResponse['version'],
  knownVersions: ReadonlySet<unknown>,
): KeyState | undefined {
  if (version === undefined) return keyState
  const isAbsent = keyState.value === null
  if (version === null || isAbsent)
    return isAbsent === (version === null) ? keyState : undefined
  if (keyState.version === null)
    return knownVersions.has(version) ? undefined : pinVersion(version, keyState)
  return keyState.version === version ? keyState : undefined
}

/** Fills in an unknown version; undefined if it violates the lower bound. */
function pinVersion(version: number, { value, above }: KeyState): KeyState | undefined {
  return version > above ? { value, version, above: 0 } : undefined
}

function afterWrite(keyState: KeyState, { f, value, response }: Operation): KeyState {
  const version = response?.version ?? null
  const above = version === null ? (keyState.version ?? keyState.above) : 0
  if (f === 'delete') return { value: null, version, above }
  if (f === 'cas') return { value: (value as unknown[])[1], version, above }
  return { value: f === 'append' ? appendedTo(keyState, value) : value, version, above }
}

/** An append joins values as text, even if they are numbers. */
function appendedTo({ value }: KeyState, suffix: unknown): string {
  return `${value ?? ''}${suffix}`
}

/** True if the response omitted the field or reported it correctly. */
function matchesIfReported(reported: unknown, actual: unknown): boolean {
  return reported === undefined || isSame(reported, actual)
}

/** The state of every key, for list operations and for --no-split. */
export type StoreState<State> = ReadonlyMap<string, State>

/** Lifts a single-key model to a whole store, and adds list operations. */
export function multiKeyModel<State>(
  model: Model<State>,
  initial: unknown,
): Model<StoreState<State>> {
  const initialKeyState = model.initial(initial)
  // A register can hold null, so `??` would wrongly restore its initial value.
  const lookup = (store: StoreState<State>, key: string): State =>
    store.has(key) ? (store.get(key) as State) : initialKeyState
  return {
    initial: () => new Map(),
    step(state, operation) {
      if (operation.f === 'list') return afterList(model, state, operation)
      const { key } = operation
      const before = lookup(state, key)
      const after = model.step(before, operation)
      if (after === undefined) return undefined
      if (after === before) return state
      return new Map(state).set(key, after)
    },
    mayLead(write, after, completed, pendingOps) {
      if (completed.f === 'list') return write.key.startsWith(completed.key)
      if (completed.key !== write.key) return false
      const keyState = lookup(after, write.key)
      const sameKey = pendingOps.filter(({ key }) => key === write.key)
      return model.mayLead(write, keyState, completed, sameKey)
    },
    textOf(state) {
      const keys = [...state.keys()].sort()
      return keys.map((key) => `${key}=${model.textOf(lookup(state, key))}`).join(' ')
    },
    tell(state) {
      const entries = [...state].map(
        ([key, keyState]) => [key, model.tell(keyState)] as const,
      )
      const present = entries.filter(([, text]) => text !== 'nothing').sort()
      return present.map(([key, text]) => `${key} = ${text}`).join(', ') || 'nothing'
    },
  }
}

/** A list must return every existing key with the prefix, in order, as gets would. */
function afterList<State>(
  model: Model<State>,
  state: StoreState<State>,
  list: Operation,
): StoreState<State> | undefined {
  const { key: prefix, value: requestedLimit, response } = list
  if (response?.value === undefined) return state
  const present = [...state]
    .filter(
      ([key, keyState]) =>
        key.startsWith(prefix) && (keyState as KeyState).value !== null,
    )
    .sort(([a], [b]) => (a < b ? -1 : 1))
  const limit = typeof requestedLimit === 'number' ? requestedLimit : present.length
  const pairs = response.value as readonly ListItem[]
  if (pairs.length !== Math.min(present.length, limit)) return undefined
  const after = new Map(state)
  for (const [i, [key, value, version]] of pairs.entries()) {
    const [expectedKey, before] = present[i] as [string, State]
    const getOperation = {
      ...list,
      f: 'get',
      key,
      value: null,
      response: { value, version },
    }
    const keyState = expectedKey === key ? model.step(before, getOperation) : undefined
    if (keyState === undefined) return undefined
    after.set(key, keyState)
  }
  return after
}
