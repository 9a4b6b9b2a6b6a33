/**
 * Checks the operations that a reader adds, each against its own specification. That is
 * an arbitrary function, so these models assume only what they can see it do.
 */
import type { Operation, Store } from './history.ts'
import {
  acknowledgedVersions,
  isReadOnly,
  type KeyState,
  keyValueModel,
  type Model,
  multiKeyModel,
  type StoreState,
} from './model.ts'
import { isRecord } from './values.ts'

export function isSpecified({ specification }: Operation): boolean {
  return specification !== undefined
}

/** A specification used another key, so the keys can't be checked separately. */
export class OtherKeyUsed extends Error {}

/** The model of one key. Its `step` throws OtherKeyUsed. */
export function specifiedKeyModel(operations: readonly Operation[]): Model<KeyState> {
  const knownVersions = acknowledgedVersions(operations)
  const model = keyValueModel(knownVersions)
  return {
    ...model,
    step(state, operation) {
      if (!isSpecified(operation)) return model.step(state, operation)
      let usedOtherKey = false
      const otherKey = (): never => {
        usedOtherKey = true
        throw new OtherKeyUsed()
      }
      const get = (key: string) => (key === operation.key ? state : otherKey())
      const after = statesAfter(operation, { get, keys: otherKey }, model)
      // The specification may have caught the error.
      return usedOtherKey ? otherKey() : after?.get(operation.key)
    },
    mayLead(write, after, completed, pendingOps) {
      if (isSpecified(completed)) return true
      if (!pendingOps.some(isSpecified))
        return model.mayLead(write, after, completed, pendingOps)
      // Pending operations could produce any value, but not another write's version.
      return !(isReadOnly(completed) && knownVersions.has(completed.response?.version))
    },
  }
}

/** The model of all keys, in which a specification may use any of them. */
export function specifiedStoreModel(
  operations: readonly Operation[],
  onOtherKey = () => {},
): Model<StoreState<KeyState>> {
  const keyModel = keyValueModel(acknowledgedVersions(operations))
  const model = multiKeyModel(keyModel, null)
  return {
    ...model,
    step(state, operation) {
      if (!isSpecified(operation)) return model.step(state, operation)
      const states = statesOf(state, (key) => key !== operation.key && onOtherKey())
      const after = statesAfter(operation, states, keyModel)
      const changes = [...(after ?? [])].filter(
        ([key, each]) => each !== states.get(key),
      )
      return after && (changes.length > 0 ? new Map([...state, ...changes]) : state)
    },
    mayLead: (write, after, completed, pendingOps) =>
      isSpecified(completed) ||
      pendingOps.some(isSpecified) ||
      model.mayLead(write, after, completed, pendingOps),
  }
}

/** The store after a valid order, and what a specification would return in it. */
export function replayOrder(order: readonly Operation[]): {
  readonly text: string
  valueOf(key: string): unknown
  lastWriteOf(key: string): Operation | undefined
  /** Null if the operation's own result is the same, or if it has no specification. */
  correctResult(operation: Operation): string | null
} {
  const model = specifiedStoreModel(order)
  let state = model.initial(null)
  const lastWrites = new Map<string, Operation>()
  for (const operation of order) {
    const before = state
    state = model.step(before, operation) ?? before
    if (!isSpecified(operation)) {
      if (!isReadOnly(operation)) lastWrites.set(operation.key, operation)
      continue
    }
    for (const [key, each] of state)
      if (each !== (before.get(key) ?? ABSENT)) lastWrites.set(key, operation)
  }
  const states = statesOf(state)
  return {
    text: describeStore(state),
    valueOf: (key) => states.get(key).value,
    lastWriteOf: (key) => lastWrites.get(key),
    correctResult(operation) {
      if (!isSpecified(operation) || operation.condition) return null
      const { result } = runSpecification(operation, states)
      return isSameResult(result, operation.response?.result)
        ? null
        : JSON.stringify(result)
    },
  }
}

/** Includes the versions, since they may be all that is wrong with a response. */
function describeStore(state: StoreState<KeyState>): string {
  const pairs = [...state].flatMap(([key, { value, version, above }]) => {
    if (value === null) return []
    const bound = Number.isFinite(above) ? ` at a version above ${above}` : ''
    return `${key} = ${JSON.stringify(value)}${version === null ? bound : ` at version ${version}`}`
  })
  return pairs.join(', ') || 'nothing'
}

/** What a specification runs on. `keys` may include absent ones. */
interface States {
  get(key: string): KeyState
  keys(): Iterable<string>
}

const ABSENT = keyValueModel(new Set()).initial(null)

/** @param onUse gets null if the specification lists the keys. */
function statesOf(
  state: StoreState<KeyState>,
  onUse?: (key: string | null) => void,
): States {
  return {
    get(key) {
      onUse?.(key)
      return state.get(key) ?? ABSENT
    },
    keys() {
      onUse?.(null)
      return state.keys()
    },
  }
}

/**
 * The new states of the operation's key and of those that it writes, or undefined if its
 * response is impossible. The built-in model tracks conditions and versions: to it, the
 * operation is a get, followed by a put or delete of each written key.
 */
function statesAfter(
  operation: Operation,
  states: States,
  model: Model<KeyState>,
): Map<string, KeyState> | undefined {
  const { key, condition, response } = operation
  const step = (state: KeyState, fields: Partial<Operation>) =>
    model.step(state, { ...operation, f: 'get', response: null, ...fields })
  const { held, version } = response ?? {}
  const unmet =
    condition && held === false && step(states.get(key), { response: { held, version } })
  if (unmet) return new Map([[key, unmet]])
  const met = step(states.get(key), {})
  if (!met) return undefined
  const { writes, result, usesOtherKeys } = runSpecification(operation, states)
  if (response && !isSameResult(result, response.result)) return undefined
  const isNewVersion = held === true && writes.size > 0
  // Any other version is one that it read, but we can't always tell from which key.
  const isOwnVersion = !isNewVersion && !usesOtherKeys
  const before = isOwnVersion
    ? step(met, { condition: null, response: { version } })
    : met
  if (!before) return undefined
  const after = new Map([[key, before]])
  for (const [written, value] of writes) {
    const state = step(after.get(written) ?? states.get(written), {
      f: value === undefined ? 'delete' : 'put',
      value,
      condition: null,
      response: isNewVersion ? { version } : null,
    })
    if (!state) return undefined
    after.set(written, state)
  }
  return after
}

interface Effect {
  readonly result: unknown
  /** A deleted key's value is undefined. */
  readonly writes: ReadonlyMap<string, string | undefined>
  /** Whether it read any. */
  readonly usesOtherKeys: boolean
}

function runSpecification(operation: Operation, states: States): Effect {
  const writes = new Map<string, string | undefined>()
  let usesOtherKeys = false
  const stored = (key: string) => {
    usesOtherKeys ||= key !== operation.key
    return (states.get(key).value ?? undefined) as string | undefined
  }
  const store: Store = {
    get: (key) => (writes.has(key) ? writes.get(key) : stored(key)),
    has: (key) => store.get(key) !== undefined,
    keys: () =>
      [...new Set([...states.keys(), ...writes.keys()])].filter(store.has).sort(),
    set: (key, value) => void writes.set(key, value),
    delete(key) {
      if (stored(key) === undefined) writes.delete(key)
      else writes.set(key, undefined)
    },
  }
  const result = operation.specification?.(store, operation.response?.result)
  return { result, writes, usesOtherKeys }
}

/** Ignores the order of fields, and the version, which a specification can't know. */
function isSameResult(a: unknown, b: unknown): boolean {
  return textOf(a) === textOf(b)
}

function textOf(result: unknown): string {
  return JSON.stringify({ ...Object(result), version: undefined }, (_, value) =>
    isRecord(value) ? Object.fromEntries(Object.entries(value).sort(byName)) : value,
  )
}

function byName([a]: [string, unknown], [b]: [string, unknown]): number {
  return a < b ? -1 : 1
}
