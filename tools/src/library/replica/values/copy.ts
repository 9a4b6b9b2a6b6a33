/**
 * A deep copy that can tell whether it has been changed. It's more exact than
 * `structuredClone`, which drops prototypes, thaws frozen objects and rejects functions.
 */
import { types } from 'node:util'
import type { Steps } from '../work-queue.ts'
import { isObject, kindOf } from './plain-data.ts'

const VALUES_PER_STEP = 500
/** Copying this many bytes takes about as long as copying one value. */
const BYTES_PER_VALUE = 200
const PLAIN_FIELD = { writable: true, enumerable: true, configurable: true }

/** `touched` leaves the data alone, as when immer freezes it, or a RegExp has matched. */
export type Change = 'none' | 'touched' | 'written'

type Fields = Record<string, unknown>
type Emit = (value: unknown) => void

export class Copy<T> {
  readonly root: T
  /** Roughly the number of values in it. */
  size = 0
  /** By their originals. It grows while `fill` walks it, so depth needs no recursion. */
  private readonly copies = new Map<object, object>()
  /** Each copied object, followed by its `markOf` and what `listContents` gave. */
  private readonly record: unknown[] = []

  constructor(original: T) {
    this.root = this.copyOf(original)
  }

  /** The original must not change until this is done. */
  *fill(): Steps {
    const note = (value: unknown) => this.record.push(value)
    let objects = 0
    for (const [original, copy] of this.copies) {
      if (copy instanceof Map || copy instanceof Set) {
        // A subclass may override the original's methods.
        for (const [key, value] of (copy as Map<unknown, unknown>).entries.call(
          original,
        )) {
          if (copy instanceof Set) copy.add(this.copyOf(key))
          else copy.set(this.copyOf(key), this.copyOf(value))
          if (++this.size % VALUES_PER_STEP === 0) yield
        }
      }
      const keys = keysOf(original)
      for (const key of keys) {
        setField(copy, key, this.copyOf((original as Fields)[key]))
        if (++this.size % VALUES_PER_STEP === 0) yield
      }
      const prototype = Object.getPrototypeOf(original)
      if (prototype !== Object.getPrototypeOf(copy))
        Object.setPrototypeOf(copy, prototype)
      if (!Object.isExtensible(original)) lockLike(original, copy)
      this.record.push(copy, markOf(copy))
      listContents(copy, keys, note)
      if (++objects % VALUES_PER_STEP === 0) yield
    }
    this.copies.clear()
  }

  *findChange(): Steps<Change> {
    const { record } = this
    let change: Change = 'none'
    let [at, nextStepAt, isWritten] = [0, VALUES_PER_STEP, false]
    const expect = (value: unknown) => (isWritten ||= !Object.is(value, record[at++]))
    while (at < record.length) {
      const copy = record[at++] as object
      if (markOf(copy) !== record[at++]) change = 'touched'
      const keys = keysOf(copy)
      if (keys.length > VALUES_PER_STEP) yield
      listContents(copy, keys, expect)
      if (isWritten) return 'written'
      if (at < nextStepAt) continue
      nextStepAt = at + VALUES_PER_STEP
      yield
    }
    return change
  }

  private copyOf<V>(value: V): V {
    if (!isObject(value)) return value
    const known = this.copies.get(value)
    if (known) return known as V
    const copy = this.shellOf(value)
    if (copy) this.copies.set(value, copy)
    return (copy ?? value) as V
  }

  /** Null for what can't be copied, such as a WeakMap. That is never plain data. */
  private shellOf(value: object): object | null {
    const prototype = Object.getPrototypeOf(value)
    if (prototype === Object.prototype) return {}
    if (usesPrivateFields(prototype)) return null
    if (Array.isArray(value)) return new Array(value.length)
    if (types.isDate(value)) return new Date(value)
    if (types.isMap(value)) return new Map()
    if (types.isSet(value)) return new Set()
    if (types.isRegExp(value))
      return Object.assign(new RegExp(value), { lastIndex: value.lastIndex })
    if (types.isAnyArrayBuffer(value)) {
      this.size += Math.floor(value.byteLength / BYTES_PER_VALUE)
      return value.slice(0)
    }
    if (!ArrayBuffer.isView(value)) return kindOf(value) === 'Object' ? {} : null
    const View = Reflect.get(globalThis, kindOf(value))
    const length = types.isTypedArray(value) ? value.length : value.byteLength
    return new View(this.copyOf(value.buffer), value.byteOffset, length)
  }
}

/** A view's bytes belong to its buffer, and immer adds methods to a Map as it freezes it. */
function keysOf(value: object): string[] {
  const isLockedMap = !Object.isExtensible(value) && /Map|Set/.test(kindOf(value))
  return ArrayBuffer.isView(value) || isLockedMap ? [] : Object.keys(value)
}

function setField(owner: object, key: string, value: unknown): void {
  // Assignment is faster, but fails for `__proto__`, or under a frozen prototype.
  if (!(key in owner)) (owner as Fields)[key] = value
  else Object.defineProperty(owner, key, { ...PLAIN_FIELD, value })
}

function lockLike(original: object, copy: object): void {
  if (Object.isFrozen(original)) Object.freeze(copy)
  else if (Object.isSealed(original) && !ArrayBuffer.isView(copy)) Object.seal(copy)
  else Object.preventExtensions(copy)
}

function markOf(copy: object): unknown {
  const lock = Object.isExtensible(copy) ? 'open' : Object.isFrozen(copy)
  return copy instanceof RegExp ? `${lock} ${copy.lastIndex}` : lock
}

/** One level of a copy's data. The prototype comes last, and marks the end. */
function listContents(copy: object, keys: string[], emit: Emit): void {
  const prototype = Object.getPrototypeOf(copy)
  for (const key of keys) {
    emit(key)
    emit((copy as Fields)[key])
  }
  if (prototype !== Object.prototype) listSlots(copy, emit)
  emit(prototype)
}

function listSlots(copy: object, emit: Emit): void {
  if (Array.isArray(copy)) emit(copy.length)
  else if (types.isDate(copy)) emit(Date.prototype.getTime.call(copy))
  else if (types.isSet(copy)) Set.prototype.forEach.call(copy, emit)
  else if (types.isMap(copy))
    Map.prototype.forEach.call(copy, (value, key) => [emit(key), emit(value)])
  // A buffer that was transferred is empty, and can't be viewed.
  else if (types.isAnyArrayBuffer(copy))
    emit(copy.byteLength && Buffer.from(copy).toString('latin1'))
}

const privateByPrototype = new WeakMap<object, boolean>()

/** Only a class's source text shows them. Compilers turn `this.#x` into a helper call. */
function usesPrivateFields(prototype: object | null): boolean {
  if (prototype === null) return false
  const uses =
    privateByPrototype.get(prototype) ??
    (/\.#|__(class)?private/i.test(String(prototype.constructor)) ||
      usesPrivateFields(Object.getPrototypeOf(prototype)))
  privateByPrototype.set(prototype, uses)
  return uses
}
