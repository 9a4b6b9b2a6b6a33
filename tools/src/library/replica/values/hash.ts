/**
 * Hashes a state by value. Its encoded text won't do, since that shows which objects are
 * shared: a constant that `apply` stores twice becomes two objects after a snapshot.
 */
import { createHash } from 'node:crypto'
import type { Steps } from '../work-queue.ts'
import { isObject, kindOf } from './plain-data.ts'

/** The longest text that stands for itself. Hashing every small object would be slow. */
const MAX_TEXT_LENGTH = 200
/** Longer text is hashed at once, which spares the garbage collector. */
const CHUNK_LENGTH = 8_000
/** Text and bytes count as one value per this many. */
const BYTES_PER_VALUE = 200
const VALUES_PER_STEP = 500
const BYTES_PER_STEP = 1_000_000
const KEYS_PER_STEP = 5_000

export interface StateHash {
  readonly hash: string
  /**
   * The same, unless a typed array holds a NaN. The bits of a NaN depend on the CPU and on
   * how it was computed, and `hash` must stay comparable with those in existing logs.
   */
  readonly canonical: string
  /** Roughly the number of values in the state. */
  readonly size: number
}

/**
 * The order of a Map or a Set counts, but not that of an object's keys.
 *
 * @throws if the state is nested too deeply, or is far from plain data.
 */
export function* hashState(state: object): Steps<StateHash> {
  const walk = new Walk()
  const hash = digest(yield* walk.textOf(state, 0))
  const { size, arraysWithNaN } = walk
  if (arraysWithNaN.size === 0) return { hash, canonical: hash, size }
  const again = new Walk(withUniformNaNs(arraysWithNaN))
  return { hash, canonical: digest(yield* again.textOf(state, 0)), size }
}

/** Copies of the arrays' buffers, since other views and the buffer show those bits too. */
function withUniformNaNs(arrays: Iterable<Float64Array>): Map<object, ArrayBufferLike> {
  const copies = new Map<object, ArrayBufferLike>()
  for (const array of arrays) {
    const { buffer, byteOffset, BYTES_PER_ELEMENT: width } = array
    if (!copies.has(buffer)) copies.set(buffer, buffer.slice(0))
    const bytes = new Uint8Array(copies.get(buffer) as ArrayBuffer, byteOffset)
    for (let i = 0; i < array.length; i += 1)
      if (Number.isNaN(array[i])) bytes.fill(0xff, i * width, (i + 1) * width)
  }
  return copies
}

class Walk {
  size = 0
  readonly arraysWithNaN = new Set<Float64Array>()
  /** What to read in place of a buffer. */
  private readonly substitutes: ReadonlyMap<object, ArrayBufferLike> | undefined
  private nextStepAt = VALUES_PER_STEP
  /** The depths of the objects that we are inside, and the hashes of large ones. */
  private readonly known = new Map<object, string | number>()
  /** By their number. */
  private readonly recentKeys: { keys: unknown[]; sorted: string[] }[] = []

  constructor(substitutes?: ReadonlyMap<object, ArrayBufferLike>) {
    this.substitutes = substitutes
  }

  *textOf(value: object, depth: number): Steps<string> {
    const known = this.known.get(value)
    if (known !== undefined)
      return typeof known === 'number' ? `^${depth - known}` : known
    this.known.set(value, depth)
    const kind =
      Object.getPrototypeOf(value) === Object.prototype ? 'Object' : kindOf(value)
    const text = `${kind}(${yield* this.contentsOf(value, kind, depth + 1)})`
    this.known.delete(value)
    if (text.length <= MAX_TEXT_LENGTH) return text
    const hash = `#${digest(text)}`
    this.known.set(value, hash)
    return hash
  }

  private primitive(value: unknown): string {
    if (typeof value === 'bigint') return `${value}n`
    if (typeof value === 'function') return 'function'
    if (typeof value !== 'string') return String(value)
    this.size += value.length / BYTES_PER_VALUE
    // UTF-8 has no way to write a lone surrogate.
    return value.isWellFormed() ? `${value.length}"${value}` : JSON.stringify(value)
  }

  private *contentsOf(value: object, kind: string, depth: number): Steps<string> {
    if (kind === 'Date') return String(Number(value))
    if (kind === 'RegExp') return this.primitive(String(value))
    if (kind === 'ArrayBuffer')
      return yield* this.bytes(new Uint8Array(value as ArrayBuffer))
    if (ArrayBuffer.isView(value)) {
      const array = value as Float64Array
      if (kind.startsWith('Float') && array.includes(NaN)) this.arraysWithNaN.add(array)
      return yield* this.bytes(value)
    }
    const isCollection = kind === 'Map' || kind === 'Set'
    let keys = isCollection ? [...(value as Set<unknown>).keys()] : Object.keys(value)
    const children = isCollection ? [...(value as Set<unknown>).values()] : null
    if (!isCollection && kind !== 'Array') {
      // Sorting is the slowest step, and most objects have the keys of a recent one.
      let recent = this.recentKeys[keys.length]
      if (!recent?.keys.every((key, i) => key === keys[i]))
        recent = { keys, sorted: yield* mergeSort(keys as string[]) }
      this.recentKeys[keys.length] = recent
      keys = recent.sorted
    }
    let text = kind === 'Array' ? `${(value as unknown[]).length};` : ''
    for (let i = 0; i < keys.length; i += 1) {
      const key = keys[i]
      const child = children ? children[i] : Reflect.get(value, key as string)
      // The padding keeps a large object from passing for a small one.
      if (text.length > CHUNK_LENGTH) text = digest(text).padEnd(MAX_TEXT_LENGTH)
      text += `,${isObject(key) ? yield* this.textOf(key, depth) : this.primitive(key)}:`
      text += isObject(child) ? yield* this.textOf(child, depth) : this.primitive(child)
      if (++this.size < this.nextStepAt) continue
      this.nextStepAt = this.size + VALUES_PER_STEP
      yield
    }
    return text
  }

  private *bytes({ buffer, byteOffset, byteLength }: ArrayBufferView): Steps<string> {
    this.size += byteLength / BYTES_PER_VALUE
    const source = this.substitutes?.get(buffer) ?? buffer
    const bytes = new Uint8Array(source, byteOffset, byteLength)
    const hash = createHash('sha256')
    for (let at = 0; at < byteLength; at += BYTES_PER_STEP) {
      if (at > 0) yield
      hash.update(bytes.subarray(at, at + BYTES_PER_STEP))
    }
    return digest('', hash)
  }
}

function* mergeSort(keys: readonly string[]): Steps<string[]> {
  if (keys.length <= KEYS_PER_STEP) return keys.toSorted()
  const runs: string[][] = []
  for (const half of [keys.slice(0, keys.length / 2), keys.slice(keys.length / 2)]) {
    yield
    runs.push(yield* mergeSort(half))
  }
  yield
  // The built-in sort finds the two sorted runs, and only merges them.
  return ([] as string[]).concat(...runs).sort()
}

function digest(text: string, hash = createHash('sha256')): string {
  return hash.update(text).digest('base64url').slice(0, 22)
}
