type Method = (...args: readonly unknown[]) => unknown
type BeforeWrite = (name: string, args: readonly unknown[]) => void
type AfterWrite = (name: string) => void

interface WrapperClass {
  new (storage: object, before: BeforeWrite, after: AfterWrite): object
}

const wrapperClasses = new WeakMap<object, WrapperClass>()

/**
 * Wraps a storage backend so that `before` and `after` run around each write. Every
 * method counts as a write except `load*` and `open*`. The writer that a `begin*` method
 * returns is wrapped too.
 */
export function withWriteHooks<S extends object>(
  storage: S,
  before: BeforeWrite,
  after: AfterWrite,
): S {
  const prototype = Object.getPrototypeOf(storage)
  const Wrapper = wrapperClasses.get(prototype) ?? createWrapperClass(storage)
  wrapperClasses.set(prototype, Wrapper)
  return new Wrapper(storage, before, after) as S
}

/**
 * Creates one wrapper class per storage class. If we added methods to each instance, V8
 * would retain the instance, and with it the whole simulation, until a major GC.
 */
function createWrapperClass(sample: object): WrapperClass {
  class HookedStorage {
    readonly storage: Record<string, Method>
    readonly before: BeforeWrite
    readonly after: AfterWrite

    constructor(storage: object, before: BeforeWrite, after: AfterWrite) {
      this.storage = storage as Record<string, Method>
      this.before = before
      this.after = after
    }
  }
  const define = (
    name: string,
    property: PropertyDescriptor & ThisType<HookedStorage>,
  ) => Object.defineProperty(HookedStorage.prototype, name, property)
  // Forward data properties unchanged.
  for (const name of Object.keys(sample)) {
    define(name, {
      get() {
        return this.storage[name]
      },
    })
  }
  for (const name of new Set(listMethods(sample))) {
    const isWrite = !/^(load|open)/.test(name)
    const returnsWriter = name.startsWith('begin')
    define(name, {
      value(...args: readonly unknown[]) {
        const { storage, before, after } = this
        if (isWrite) before(name, args)
        const result = storage[name]?.(...args)
        if (isWrite) after(name)
        return returnsWriter ? withWriteHooks(result as object, before, after) : result
      },
    })
  }
  return HookedStorage
}

/** The methods of an object, including inherited ones. */
function listMethods(object: object): string[] {
  const prototype = Object.getPrototypeOf(object)
  if (prototype === Object.prototype) return []
  const names = Object.getOwnPropertyNames(prototype)
  return [...names.filter((name) => name !== 'constructor'), ...listMethods(prototype)]
}
