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
    return { hash: digest(walk.textOf(state, 0)), size: walk.size }
  } catch (error) {
    if (error instanceof OutOfTime) return null
    throw error
  }
}

class OutOfTime extends Error {}

class Walk {
  size = 0
  private readonly deadline: number
  private nextClockRead = VALUES_PER_CLOCK_READ
  /** The depths of the objects that we are inside, and the hashes of large ones. */
  private readonly known = new Map<object, string | number>()
  /** By their number. */
  private readonly recentKeys: { keys: string[]; sorted: string[] }[] = []

  constructor(deadline: number) {
    this.deadline = deadline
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
    if (ArrayBuffer.isView(value))
      return this.bytes(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))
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

  private bytes(bytes: Uint8Array): string {
    this.spend(bytes.length / BYTES_PER_VALUE)
    return digest(bytes)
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
