/**
 * Lets a query read the state, but not change it. Copying the state for every query would
 * be slow, so the query gets a stand-in for each object as it reaches it: a read-only
 * Proxy for a container, or a copy of a leaf, such as a Date, whose methods reject a
 * Proxy. If the query does something that would expose a Proxy, we discard its outcome
 * and run it again on a copy of the whole state.
 */
import { inspect, types } from 'node:util'
import { categoryOf, copyLeaf, deepCopy, isObject } from './copy.ts'

const READ_ONLY =
  "a query can't change the state; use `toSorted` instead of `sort`, change a copy from " +
  '`structuredClone`, or submit a command'

/** How V8 rejects a Proxy without calling a trap, as in `Map.prototype.get.call(proxy)`. */
const PROXY_REJECTED = /incompatible receiver|could not be cloned/

interface Run {
  /** By their originals. They last for one query, since `apply` may change a leaf. */
  readonly leafCopies: Map<object, object>
  needsFullCopy: boolean
}

/** One Proxy per object, so that `===` works, even from one query to the next. */
const proxies = new WeakMap<object, object>()
/** By their stand-ins. */
const originals = new WeakMap<object, object>()
let currentRun: Run | null = null

/**
 * @returns the query's result, which may contain parts of the state itself.
 * @throws TypeError if the query tries to change the state, or whatever the query throws.
 */
export function withReadOnly<S>(state: S, query: (state: S) => unknown): unknown {
  const run: Run = { leafCopies: new Map(), needsFullCopy: false }
  try {
    const result = during(run, () => query(standInFor(state)))
    if (!run.needsFullCopy) {
      if (hasChangedLeaf(run)) refuse()
      return withOriginals(result)
    }
  } catch (error) {
    const { message } = Object(error)
    const isRejection = typeof message === 'string' && PROXY_REJECTED.test(message)
    if (!run.needsFullCopy && !isRejection) throw error
  }
  return withOriginals(query(deepCopy(state)))
}

/**
 * `structuredClone` rejects a Proxy without calling a trap, so we'd never know if the
 * query caught that error. While the query runs, it clones the originals instead.
 */
function during<T>(run: Run, work: () => T): T {
  const clone = globalThis.structuredClone
  globalThis.structuredClone = (value, options) => {
    try {
      return clone(withOriginals(value), options)
    } catch (error) {
      run.needsFullCopy = true
      throw error
    }
  }
  currentRun = run
  try {
    return work()
  } finally {
    currentRun = null
    globalThis.structuredClone = clone
  }
}

function refuse(): never {
  throw new TypeError(READ_ONLY)
}

/** Unlike an exception, this survives the query's own `catch`. */
function requestFullCopy(): void {
  if (currentRun) currentRun.needsFullCopy = true
}

function standInFor<T>(value: T): T {
  if (!isObject(value)) return value
  const known = proxies.get(value) ?? currentRun?.leafCopies.get(value)
  if (known) return known as T
  // A getter in the state returns stand-ins, because its `this` is one.
  if (originals.has(value)) return value
  const category = categoryOf(value)
  if (category === 'opaque') return value
  const standIn = category === 'leaf' ? copyLeaf(value, standInFor) : createProxy(value)
  const cache = category === 'leaf' ? currentRun?.leafCopies : proxies
  cache?.set(value, standIn)
  originals.set(standIn, value)
  return standIn as T
}

function originalOf<T>(value: T): T {
  return (originals.get(value as object) ?? value) as T
}

/** Works on a copy, because the query may have kept a reference to its result. */
function withOriginals<T>(value: T): T {
  return deepCopy(value, (object) => {
    const original = originals.get(object)
    // A subarray of a stand-in must go on sharing the state's buffer.
    if (original || (ArrayBuffer.isView(object) && originals.has(object.buffer)))
      return original
    return categoryOf(object) === 'leaf' ? object : undefined
  })
}

/** The state is safe either way, but the caller should learn that the write was lost. */
function hasChangedLeaf({ leafCopies }: Run): boolean {
  // The rest of a view's buffer may be Node's pool, which changes as the query allocates.
  const viewed = new Set<object>()
  for (const leaf of leafCopies.keys())
    if (ArrayBuffer.isView(leaf)) viewed.add(leaf.buffer)
  for (const [leaf, copy] of leafCopies) {
    if (types.isRegExp(leaf) || viewed.has(leaf)) continue
    const isSame = types.isDate(leaf)
      ? Object.is(leaf.getTime(), (copy as Date).getTime())
      : bytesOf(leaf as Binary).equals(bytesOf(copy as Binary))
    if (!isSame) return true
  }
  return false
}

type Binary = ArrayBufferView | ArrayBuffer

function bytesOf(value: Binary): Buffer {
  // A buffer that was transferred is empty, and can't be viewed.
  if (value.byteLength === 0) return Buffer.alloc(0)
  if (!ArrayBuffer.isView(value)) return Buffer.from(value)
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
}

const ORIGINAL = Symbol('original')

/**
 * A Proxy must return its target's own values if they are frozen, so the target can't be
 * the original. It's an empty object or array that refers to the original.
 */
interface Target {
  [ORIGINAL]: object
}

/** `util.inspect` looks at the target, and calls no traps. */
const TARGET_PROTOTYPE = {
  [inspect.custom](this: object): object {
    return originalOf(this)
  },
  // It gets this far only if it ignores the method above, as `assert` tells it to.
  get [Symbol.toStringTag](): undefined {
    return void requestFullCopy()
  },
}

function createProxy(original: object): object {
  const target: Target = Array.isArray(original)
    ? Object.setPrototypeOf([], TARGET_PROTOTYPE)
    : Object.create(TARGET_PROTOTYPE)
  target[ORIGINAL] = original
  const isCollection = types.isMap(original) || types.isSet(original)
  return new Proxy(target, isCollection ? COLLECTION_TRAPS : TRAPS)
}

function getProperty({ [ORIGINAL]: original }: Target, key: PropertyKey, proxy: object) {
  const value: unknown = Reflect.get(original, key, proxy)
  return isObject(value) && Object.hasOwn(original, key) ? standInFor(value) : value
}

function describeProperty(target: Target, key: PropertyKey) {
  const property = Reflect.getOwnPropertyDescriptor(target[ORIGINAL], key)
  if (!property) return undefined
  if ('value' in property) property.value = standInFor(property.value)
  if (property.configurable || (key === 'length' && property.writable && key in target))
    return property
  // A Proxy may call a property permanent only if its target has it for good, but the
  // copy of a leaf lasts for just one query.
  if (isObject(property.value) && categoryOf(originalOf(property.value)) === 'leaf') {
    requestFullCopy()
    return { ...property, configurable: true }
  }
  Reflect.defineProperty(target, key, property)
  return property
}

/** Our target stays extensible, and a Proxy has to agree with it. */
function isExtensible(target: Target): true {
  if (!Object.isExtensible(target[ORIGINAL])) requestFullCopy()
  return true
}

/** A write that would change nothing succeeds, as in `state.tags = state.tags || []`. */
const TRAPS: ProxyHandler<Target> = {
  get: getProperty,
  getOwnPropertyDescriptor: describeProperty,
  has: (target, key) => key in target[ORIGINAL],
  ownKeys: (target) => Reflect.ownKeys(target[ORIGINAL]),
  getPrototypeOf: (target) => Reflect.getPrototypeOf(target[ORIGINAL]),
  isExtensible,
  // This defines the property on the receiver, so it ends up in the next trap.
  set: (target, key, value, receiver) =>
    Reflect.set(target[ORIGINAL], key, value, receiver) || refuse(),
  defineProperty(target, key, wanted) {
    const property = describeProperty(target, key) ?? refuse()
    const isSame = ([name, value]: [string, unknown]) =>
      name in property && Object.is(value, Reflect.get(property, name))
    return Object.entries(wanted).every(isSame) || refuse()
  },
  deleteProperty: (target, key) => !Object.hasOwn(target[ORIGINAL], key) || refuse(),
  setPrototypeOf: (target, prototype) =>
    prototype === Reflect.getPrototypeOf(target[ORIGINAL]) || refuse(),
  preventExtensions: (target) => isExtensible(target) && refuse(),
}

/** A Set has the same methods for reading, with its members as both keys and values. */
type Collection = Map<unknown, unknown>

/** The native methods reject a Proxy as `this`. */
const COLLECTION_METHODS: ThisType<Collection> & Record<PropertyKey, unknown> = {
  get(key: unknown) {
    return standInFor(originalOf(this).get(originalOf(key)))
  },
  has(key: unknown) {
    return originalOf(this).has(originalOf(key))
  },
  keys() {
    return mapIterator(originalOf(this).keys(), standInFor)
  },
  values() {
    return mapIterator(originalOf(this).values(), standInFor)
  },
  entries() {
    return mapIterator(originalOf(this).entries(), (entry) => entry.map(standInFor))
  },
  [Symbol.iterator]() {
    return types.isMap(originalOf(this)) ? this.entries() : this.values()
  },
  forEach(callback: (...args: unknown[]) => void, thisArg: unknown) {
    for (const [key, value] of this.entries()) callback.call(thisArg, value, key, this)
  },
  set(key: unknown, value: unknown) {
    return this.has(key) && Object.is(this.get(key), value) ? this : refuse()
  },
  add(member: unknown) {
    return this.has(member) ? this : refuse()
  },
  delete(key: unknown) {
    return this.has(key) && refuse()
  },
  clear() {
    if (this.size > 0) refuse()
  },
}

const COLLECTION_TRAPS: ProxyHandler<Target> = {
  ...TRAPS,
  get(target, key, proxy) {
    const original = target[ORIGINAL] as Collection
    const prototype = Object.getPrototypeOf(original)
    if (prototype !== Map.prototype && prototype !== Set.prototype) requestFullCopy()
    if (key === 'size') return original.size
    if (key in original && Object.hasOwn(COLLECTION_METHODS, key))
      return COLLECTION_METHODS[key]
    // Whoever asks for the tag, as `isDeepStrictEqual` does, may go on to look for the
    // internal slots. A newer method, such as `union`, needs them too.
    if (key !== 'constructor' && Object.hasOwn(prototype, key)) requestFullCopy()
    return getProperty(target, key, proxy)
  },
}

/** Unlike a generator, and like the native iterator, it can go on after a `break`. */
function mapIterator<T>(iterator: Iterator<T>, convert: (value: T) => unknown): object {
  const next = (): IteratorResult<unknown> => {
    const step = iterator.next()
    return step.done ? step : { value: convert(step.value), done: false }
  }
  return Object.create(Object.getPrototypeOf(iterator), { next: { value: next } })
}
