/**
 * Copies values more exactly than `structuredClone`, which drops prototypes, thaws frozen
 * objects and rejects functions.
 */
import { types } from 'node:util'
import { kindOf } from './plain-data.ts'

/**
 * A container's contents are all reachable, as properties or entries. A leaf keeps its
 * data in internal slots, but we know how to copy it. Anything else is opaque, such as a
 * WeakMap or an instance with private fields, and is never plain data.
 */
export type Category = 'container' | 'leaf' | 'opaque'

export function categoryOf(value: object): Category {
  const prototype = Object.getPrototypeOf(value)
  if (prototype === Object.prototype || prototype === Array.prototype) return 'container'
  const kind = kindOf(value)
  if (ArrayBuffer.isView(value) || /^(Date|RegExp|(Shared)?ArrayBuffer)$/.test(kind))
    return 'leaf'
  const isContainer = /^(Object|Array|Map|Set)$/.test(kind)
  return isContainer && !usesPrivateFields(prototype) ? 'container' : 'opaque'
}

/** Only a class's source text shows them. Compilers turn `this.#x` into a helper call. */
function usesPrivateFields(prototype: object | null): boolean {
  if (prototype === null) return false
  return (
    /\.#|__(class)?private/i.test(String(prototype.constructor)) ||
    usesPrivateFields(Object.getPrototypeOf(prototype))
  )
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

/** @param substitute returns what stands for an object, or undefined to copy it. */
export function deepCopy<T>(
  root: T,
  substitute: (value: object) => object | undefined = () => undefined,
): T {
  const copies = new Map<object, object>()
  // A state may be nested too deeply for recursion.
  const unfilled: object[] = []
  const copyOf = <V>(value: V): V => {
    if (!isObject(value)) return value
    const known = copies.get(value) ?? substitute(value)
    if (known) return known as V
    const category = categoryOf(value)
    if (category === 'opaque') return value
    const copy = category === 'leaf' ? copyLeaf(value, copyOf) : emptyLike(value)
    copies.set(value, copy)
    if (category === 'container') unfilled.push(value)
    return copy as V
  }
  const result = copyOf(root)
  for (const value of unfilled) fill(copies.get(value) as object, value, copyOf)
  return result
}

type CopyOf = <V>(value: V) => V

/** @param copyOf supplies a view's buffer, which other views may share. */
export function copyLeaf(leaf: object, copyOf: CopyOf): object {
  if (ArrayBuffer.isView(leaf)) {
    const View = Reflect.get(globalThis, kindOf(leaf))
    const length = types.isTypedArray(leaf) ? leaf.length : leaf.byteLength
    return withPrototypeOf(leaf, new View(copyOf(leaf.buffer), leaf.byteOffset, length))
  }
  const copy = types.isDate(leaf)
    ? new Date(leaf)
    : types.isRegExp(leaf)
      ? new RegExp(leaf)
      : (leaf as ArrayBuffer).slice(0)
  return fill(withPrototypeOf(leaf, copy), leaf, copyOf)
}

function emptyLike(value: object): object {
  if (Array.isArray(value)) return withPrototypeOf(value, [])
  if (types.isMap(value)) return withPrototypeOf(value, new Map())
  if (types.isSet(value)) return withPrototypeOf(value, new Set())
  return Object.create(Object.getPrototypeOf(value))
}

function withPrototypeOf(original: object, copy: object): object {
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(original))
}

function fill(copy: object, original: object, copyOf: CopyOf): object {
  // A subclass may override the methods.
  if (types.isMap(original)) {
    for (const [key, value] of Map.prototype.entries.call(original))
      Map.prototype.set.call(copy, copyOf(key), copyOf(value))
  } else if (types.isSet(original)) {
    for (const member of Set.prototype.values.call(original))
      Set.prototype.add.call(copy, copyOf(member))
  }
  for (const key of Reflect.ownKeys(original)) {
    const property = Object.getOwnPropertyDescriptor(original, key) as PropertyDescriptor
    if ('value' in property) property.value = copyOf(property.value)
    // As `this`, the copy would give a getter access to the substitutes.
    else if (property.get) property.get = property.get.bind(original)
    // Assignment is several times faster.
    if (
      property.writable &&
      property.enumerable &&
      property.configurable &&
      !(key in copy)
    )
      (copy as Record<PropertyKey, unknown>)[key] = property.value
    else Object.defineProperty(copy, key, property)
  }
  return Object.isExtensible(original) ? copy : Object.preventExtensions(copy)
}
