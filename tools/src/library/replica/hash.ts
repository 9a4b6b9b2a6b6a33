/**
 * Hashes a state by value. Its encoded text won't do, since that shows which objects are
 * shared: a constant that `apply` stores twice becomes two objects after a snapshot.
 */
import { createHash } from 'node:crypto'
import { kindOf } from './plain-data.ts'

/** The longest text that stands for itself. Hashing every small object would be slow. */
const MAX_TEXT_LENGTH = 200
/** Longer text is hashed at once, which spares the garbage collector. */
const CHUNK_LENGTH = 8_000
/** Text and bytes count as one value per this many. */
const BYTES_PER_VALUE = 200
/** About the fastest that we hash, so that we needn't begin a hopeless container. */
const VALUES_PER_MS = 2_000
const VALUES_PER_CLOCK_READ = 500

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
 * @param deadline on the clock of `performance.now`.
 * @returns null if that isn't enough time.
 * @throws if the state is nested too deeply, or is far from plain data.
 */
export function hashState(state: object, deadline: number): StateHash | null {
  const walk = new Walk(deadline)
  try {
    const hash = digest(walk.textOf(state, 0))
    const { size, arraysWithNaN } = walk
    if (arraysWithNaN.size === 0) return { hash, canonical: hash, size }
    const again = new Walk(deadline, withUniformNaNs(arraysWithNaN))
    return { hash, canonical: digest(again.textOf(state, 0)), size }
  } catch (error) {
    if (error instanceof OutOfTime) return null
    throw error
  }
}

class OutOfTime extends Error {}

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
  private readonly deadline: number
  /** What to read in place of a buffer. */
  private readonly substitutes: ReadonlyMap<object, ArrayBufferLike> | undefined
  private nextClockRead = VALUES_PER_CLOCK_READ
  /** The depths of the objects that we are inside, and the hashes of large ones. */
  private readonly known = new Map<object, string | number>()
  /** By their number. */
  private readonly recentKeys: { keys: string[]; sorted: string[] }[] = []

  constructor(deadline: number, substitutes?: ReadonlyMap<object, ArrayBufferLike>) {
    this.deadline = deadline
    this.substitutes = substitutes
  }

  textOf(value: unknown, depth: number): string {
    if (typeof value === 'string') {
      this.spend(value.length / BYTES_PER_VALUE)
      // UTF-8 has no way to write a lone surrogate.
      return value.isWellFormed() ? `${value.length}"${value}` : JSON.stringify(value)
    }
    if (typeof value === 'bigint') return `${value}n`
    if (typeof value === 'function') return 'function'
    if (typeof value !== 'object' || value === null) return String(value)
    const known = this.known.get(value)
    if (known !== undefined)
      return typeof known === 'number' ? `^${depth - known}` : known
    this.known.set(value, depth)
    const kind =
      Object.getPrototypeOf(value) === Object.prototype ? 'Object' : kindOf(value)
    const text = `${kind}(${this.contentsOf(value, kind, depth + 1)})`
    this.known.delete(value)
    if (text.length <= MAX_TEXT_LENGTH) return text
    const hash = `#${digest(text)}`
    this.known.set(value, hash)
    return hash
  }

  private contentsOf(value: object, kind: string, depth: number): string {
    if (kind === 'Date') return String(Number(value))
    if (kind === 'RegExp') return this.textOf(String(value), depth)
    if (kind === 'ArrayBuffer') return this.bytes(new Uint8Array(value as ArrayBuffer))
    if (ArrayBuffer.isView(value)) {
      const text = this.bytes(value)
      const array = value as Float64Array
      if (kind.startsWith('Float') && array.includes(NaN)) this.arraysWithNaN.add(array)
      return text
    }
    let text = kind === 'Array' ? `${(value as unknown[]).length};` : ''
    if (kind === 'Map' || kind === 'Set') {
      const container = value as Map<unknown, unknown>
      this.reserve(container.size)
      for (const [key, child] of container.entries())
        text = this.append(text, key, child, depth)
      return text
    }
    // Even listing the keys of a huge array takes long, unless it's sparse.
    if (Array.isArray(value) && value.length >>> 1 in value) this.reserve(value.length)
    const keys = Object.keys(value)
    this.reserve(keys.length)
    for (const key of kind === 'Array' ? keys : this.sorted(keys))
      text = this.append(text, key, (value as Record<string, unknown>)[key], depth)
    return text
  }

  /** Sorting is the slowest step, and most objects have the keys of a recent one. */
  private sorted(keys: string[]): readonly string[] {
    const recent = this.recentKeys[keys.length]
    if (recent?.keys.every((key, i) => key === keys[i])) return recent.sorted
    const sorted = keys.toSorted()
    this.recentKeys[keys.length] = { keys, sorted }
    return sorted
  }

  private append(text: string, key: unknown, child: unknown, depth: number): string {
    this.spend(1)
    // The padding keeps a large object from passing for a small one.
    const start =
      text.length > CHUNK_LENGTH ? digest(text).padEnd(MAX_TEXT_LENGTH) : text
    return `${start},${this.textOf(key, depth)}:${this.textOf(child, depth)}`
  }

  private bytes({ buffer, byteOffset, byteLength }: ArrayBufferView): string {
    this.spend(byteLength / BYTES_PER_VALUE)
    const source = this.substitutes?.get(buffer) ?? buffer
    return digest(new Uint8Array(source, byteOffset, byteLength))
  }

  private spend(values: number): void {
    this.reserve(values)
    this.size += values
  }

  /** @throws if there is no time for this many more values. */
  private reserve(values: number): void {
    if (this.size + values < this.nextClockRead) return
    this.nextClockRead = this.size + VALUES_PER_CLOCK_READ
    if (performance.now() + values / VALUES_PER_MS > this.deadline) throw new OutOfTime()
  }
}

function digest(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('base64url').slice(0, 22)
}
