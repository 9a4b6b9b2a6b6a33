/**
 * Checkpoints an object and restores it in place. Its identity is preserved, so closures
 * that capture it (timers and reply callbacks) stay valid.
 */

/**
 * Objects in fields are saved recursively, but collection elements only by reference.
 */
export interface Checkpoint {
  readonly object: object
  /** The field names; null for arrays, maps and sets. */
  readonly keys: readonly string[] | null
  readonly values: readonly unknown[]
  /** The checkpoints of the objects and collections in its fields. */
  readonly inner: readonly Checkpoint[]
}

/** @param isConstant identifies objects that are immutable or checkpointed elsewhere. */
export function checkpoint(
  object: object,
  isConstant: (value: object) => boolean,
): Checkpoint {
  const contents = collectionContents(object)
  if (contents) return { object, keys: null, values: contents, inner: NO_CHILDREN }
  const keys = Object.keys(object)
  const values: unknown[] = []
  const inner: Checkpoint[] = []
  for (const key of keys) {
    const value = (object as Fields)[key]
    values.push(value)
    if (typeof value !== 'object' || value === null || isConstant(value)) continue
    inner.push(checkpoint(value, isConstant))
  }
  return { object, keys, values, inner }
}

export function restoreCheckpoint({ object, keys, values, inner }: Checkpoint): void {
  if (keys) {
    const fields = object as Fields
    for (let i = 0; i < keys.length; i += 1) fields[keys[i] as string] = values[i]
    const currentKeys = Object.keys(object)
    if (currentKeys.length > keys.length) {
      for (const key of currentKeys) if (!keys.includes(key)) delete fields[key]
    }
  } else restoreCollection(object, values)
  for (const saved of inner) restoreCheckpoint(saved)
}

/** Serializes a checkpoint. Equal strings imply equivalent checkpoints. */
export function serializeCheckpoint(
  saved: Checkpoint,
  serializeReference: (value: object) => string,
): string {
  const { object, keys, values, inner } = saved
  const serialize = (value: unknown) => {
    if (typeof value === 'function') return ''
    if (typeof value !== 'object' || value === null) return String(value)
    const nested = inner.find((child) => child.object === value)
    return nested
      ? serializeCheckpoint(nested, serializeReference)
      : serializeReference(value)
  }
  if (keys) return `{${values.map(serialize).join(';')}}`
  const serialized = values.map(serialize)
  if (Array.isArray(object)) return `[${serialized.join(';')}]`
  // Ignore the iteration order of maps and sets.
  const pairs =
    object instanceof Map
      ? serialized.map((key, i) => (i % 2 === 0 ? `${key}:${serialized[i + 1]}` : ''))
      : serialized
  return `<${pairs.sort().join(';')}>`
}

type Fields = Record<string, unknown>

const NO_CHILDREN: readonly Checkpoint[] = []

function collectionContents(object: object): unknown[] | null {
  if (Array.isArray(object)) return object.slice()
  if (object instanceof Map) return [...object].flat(1)
  if (object instanceof Set) return [...object]
  return null
}

function restoreCollection(object: object, values: readonly unknown[]): void {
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
