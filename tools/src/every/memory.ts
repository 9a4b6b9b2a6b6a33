/**
 * Checkpoints an object and restores it in place. Its identity is preserved, so closures
 * that capture it (timers and reply callbacks) stay valid.
 */

/**
 * Objects in fields are saved recursively, but collection elements only by reference.
 */
export interface Memory {
  readonly object: object
  /** The field names; null for arrays, maps and sets. */
  readonly keys: readonly string[] | null
  readonly values: readonly unknown[]
  /** The checkpoints of the objects and collections in its fields. */
  readonly inner: readonly Memory[]
}

/** @param isConstant identifies objects that are immutable or checkpointed elsewhere. */
export function remember(
  object: object,
  isConstant: (value: object) => boolean,
): Memory {
  const contents = contentsOf(object)
  if (contents) return { object, keys: null, values: contents, inner: NONE }
  const keys = Object.keys(object)
  const values: unknown[] = []
  const inner: Memory[] = []
  for (const key of keys) {
    const value = (object as Fields)[key]
    values.push(value)
    if (typeof value !== 'object' || value === null || isConstant(value)) continue
    inner.push(remember(value, isConstant))
  }
  return { object, keys, values, inner }
}

export function putBack({ object, keys, values, inner }: Memory): void {
  if (keys) {
    const fields = object as Fields
    for (let i = 0; i < keys.length; i += 1) fields[keys[i] as string] = values[i]
    const now = Object.keys(object)
    if (now.length > keys.length) {
      for (const key of now) if (!keys.includes(key)) delete fields[key]
    }
  } else refill(object, values)
  for (const memory of inner) putBack(memory)
}

/** Serializes a checkpoint. Equal strings imply equivalent checkpoints. */
export function textOf(memory: Memory, nameOf: (value: object) => string): string {
  const { object, keys, values, inner } = memory
  const name = (value: unknown) => {
    if (typeof value === 'function') return ''
    if (typeof value !== 'object' || value === null) return String(value)
    const found = inner.find((one) => one.object === value)
    return found ? textOf(found, nameOf) : nameOf(value)
  }
  if (keys) return `{${values.map(name).join(';')}}`
  const names = values.map(name)
  if (Array.isArray(object)) return `[${names.join(';')}]`
  // Ignore the iteration order of maps and sets.
  const pairs =
    object instanceof Map
      ? names.map((key, i) => (i % 2 === 0 ? `${key}:${names[i + 1]}` : ''))
      : names
  return `<${pairs.sort().join(';')}>`
}

type Fields = Record<string, unknown>

const NONE: readonly Memory[] = []

function contentsOf(object: object): unknown[] | null {
  if (Array.isArray(object)) return object.slice()
  if (object instanceof Map) return [...object].flat(1)
  if (object instanceof Set) return [...object]
  return null
}

function refill(object: object, values: readonly unknown[]): void {
  if (Array.isArray(object)) {
    object.length = 0
    for (const value of values) object.push(value)
  } else if (object instanceof Map) {
    object.clear()
    for (let i = 0; i < values.length; i += 2) object.set(values[i], values[i + 1])
  } else if (object instanceof Set) {
    object.clear()
    for (const value of values) object.add(value)
  }
}
