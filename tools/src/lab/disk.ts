type Method = (...args: readonly unknown[]) => unknown
type Before = (name: string, args: readonly unknown[]) => void
type After = (name: string) => void

interface WritesClass {
  new (storage: object, before: Before, after: After): object
}

const classes = new WeakMap<object, WritesClass>()

/**
 * Wraps a storage backend so that `before` and `after` run around each write. Every
 * method counts as a write except `load*` and `open*`. The writer that a `begin*` method
 * returns is wrapped too.
 */
export function withWrites<S extends object>(
  storage: S,
  before: Before,
  after: After,
): S {
  const kind = Object.getPrototypeOf(storage)
  const made = classes.get(kind) ?? makeWritesClass(storage)
  classes.set(kind, made)
  return new made(storage, before, after) as S
}

/**
 * Creates one wrapper class per storage class. If we added methods to each instance, V8
 * would retain the instance, and with it the whole simulation, until a major GC.
 */
function makeWritesClass(first: object): WritesClass {
  class Writes {
    readonly storage: Record<string, Method>
    readonly before: Before
    readonly after: After

    constructor(storage: object, before: Before, after: After) {
      this.storage = storage as Record<string, Method>
      this.before = before
      this.after = after
    }
  }
  const define = (name: string, property: PropertyDescriptor & ThisType<Writes>) =>
    Object.defineProperty(Writes.prototype, name, property)
  // Forward data properties unchanged.
  for (const name of Object.keys(first)) {
    define(name, {
      get() {
        return this.storage[name]
      },
    })
  }
  for (const name of new Set(methodsOf(first))) {
    const isWrite = !/^(load|open)/.test(name)
    const isBeginning = name.startsWith('begin')
    define(name, {
      value(...args: readonly unknown[]) {
        const { storage, before, after } = this
        if (isWrite) before(name, args)
        const result = storage[name]?.(...args)
        if (isWrite) after(name)
        return isBeginning ? withWrites(result as object, before, after) : result
      },
    })
  }
  return Writes
}

/** The methods of an object, including inherited ones. */
function methodsOf(object: object): string[] {
  const prototype = Object.getPrototypeOf(object)
  if (prototype === Object.prototype) return []
  const names = Object.getOwnPropertyNames(prototype)
  return [...names.filter((name) => name !== 'constructor'), ...methodsOf(prototype)]
}
