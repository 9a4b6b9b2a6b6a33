/**
 * The replicated state machine (§2). It applies the log's operations one at a time and
 * is deterministic: it uses no clock, no randomness and no network. Servers that have
 * applied the same entries therefore hold the same data.
 *
 * Keys are limited to 1,024 bytes of UTF-8, and values to 256 KiB. A key's version is
 * the log index of its last write, so versions only increase and are never reused.
 */
import { createOrderedMap, type OrderedMap } from './kv/ordered-map.ts'
import type { Shapes } from './kv/shapes.ts'

/** A precondition on a key, for compare-and-swap. */
export type Condition =
  /** The key was last written by the entry with this index. */
  | { readonly version: number }
  | { readonly absent: true }
  | { readonly not: Condition }
  | { readonly anyOf: readonly Condition[] }

interface KeyedOperation {
  readonly key: string
  /** If set, the operation executes only when this condition is met. */
  readonly if?: Condition
}

/** The operations that a client can request. */
export type Operation =
  | ({ readonly op: 'get' } & KeyedOperation)
  | ({ readonly op: 'put'; readonly value: string } & KeyedOperation)
  /** Appends `value` to the key's value, creating the key if necessary. */
  | ({ readonly op: 'append'; readonly value: string } & KeyedOperation)
  | ({ readonly op: 'delete' } & KeyedOperation)
  /** Lists up to `limit` keys that start with `prefix`, in order. */
  | { readonly op: 'list'; readonly prefix: string; readonly limit?: number }

/** The operations that you add, and their fields. docs/extend.md has an example. */
export const ADDED: Shapes<Operation> = {
  // One line for each operation. A server refuses any other at `POST /operations`.
}

export interface Pair {
  readonly key: string
  readonly value: string
  readonly version: number
}

/** The result of applying an operation. */
export type Result =
  /** After a get. */
  | { readonly kind: 'found'; readonly value: string; readonly version: number }
  /** After a get or a delete of a key that does not exist. */
  | { readonly kind: 'absent' }
  /** After a put, an append or a delete; `previous` is null if the key did not exist. */
  | {
      readonly kind: 'changed'
      readonly version: number
      readonly previous: string | null
    }
  /** After a list. `pairs` builds an array; `each` streams the pairs to save memory. */
  | {
      readonly kind: 'listed'
      readonly pairs: readonly Pair[]
      readonly each?: () => Iterable<Pair>
    }
  /**
   * The condition failed, so nothing changed. `version` is the key's current version.
   */
  | { readonly kind: 'mismatch'; readonly version: number | null }
  /** An append would have made the value too long, so nothing was changed. */
  | { readonly kind: 'too long'; readonly bytes: number }

export const MAX_KEY_BYTES = 1_024
export const MAX_VALUE_BYTES = 256 * 1_024

interface VersionedValue {
  readonly value: string
  readonly bytes: number
  readonly version: number
}

export class KeyValueStore {
  private readonly stored = createOrderedMap<VersionedValue>()

  /** The number of keys. */
  get size(): number {
    return this.stored.size
  }

  /**
   * Applies an operation.
   *
   * @param index the entry's log index, which becomes the version of a written key.
   */
  apply(operation: Operation, index: number): Result {
    if (operation.op === 'list') {
      return this.list(operation.prefix, operation.limit)
    }
    const before = this.stored.get(operation.key)
    const version = before?.version ?? null
    if (operation.if && !holds(operation.if, version)) {
      return { kind: 'mismatch', version }
    }
    switch (operation.op) {
      case 'get':
        if (!before) return { kind: 'absent' }
        return { kind: 'found', value: before.value, version: before.version }
      case 'delete':
        if (!before) return { kind: 'absent' }
        this.stored.delete(operation.key)
        return { kind: 'changed', version: index, previous: before.value }
      case 'put':
        return this.change(operation.key, before, {
          value: operation.value,
          bytes: bytesOf(operation.value),
          version: index,
        })
      case 'append': {
        const { value = '', bytes = 0 } = before ?? {}
        // This can't be checked up front, since the value depends on earlier entries.
        const total = bytes + bytesOf(operation.value)
        if (total > MAX_VALUE_BYTES) return { kind: 'too long', bytes: total }
        return this.change(operation.key, before, {
          value: value + operation.value,
          bytes: total,
          version: index,
        })
      }
    }
  }

  /** Iterates over all pairs in key order, unaffected by later writes. */
  pairs(): Iterable<Pair> {
    return iteratePairs(this.stored.clone())
  }

  /** Adds a pair from a snapshot that will replace `oldStore`. */
  restore({ key, value, version }: Pair, oldStore: KeyValueStore): void {
    // The same version means the same value, so share it to save memory.
    const existing = oldStore.stored.get(key)
    const isUnchanged = existing?.version === version
    this.stored.set(
      key,
      isUnchanged ? existing : { value, bytes: bytesOf(value), version },
    )
  }

  private change(
    key: string,
    before: VersionedValue | undefined,
    after: VersionedValue,
  ): Result {
    this.stored.set(key, after)
    return { kind: 'changed', version: after.version, previous: before?.value ?? null }
  }

  /** A point-in-time listing, unaffected by later writes. */
  private list(prefix: string, limit = Number.POSITIVE_INFINITY): Result {
    const stored = this.stored.clone()
    const each = () => takeWithPrefix(prefix, limit, iteratePairs(stored, prefix))
    // Copying a large store would block the server, so `pairs` is built only on demand.
    const result = {
      kind: 'listed' as const,
      get pairs() {
        return [...each()]
      },
    }
    // The HTTP server streams from `each` instead. It isn't enumerable, so that the
    // result can still be copied and compared as plain data.
    return Object.defineProperty(result, 'each', { value: each })
  }
}

function* takeWithPrefix(
  prefix: string,
  limit: number,
  pairs: Iterable<Pair>,
): Iterable<Pair> {
  let remaining = limit
  for (const pair of pairs) {
    if (!pair.key.startsWith(prefix) || remaining <= 0) break
    yield pair
    remaining -= 1
  }
}

function* iteratePairs(stored: OrderedMap<VersionedValue>, first = ''): Iterable<Pair> {
  for (const [key, { value, version }] of stored.entries(first)) {
    yield { key, value, version }
  }
}

/** Evaluates a condition. @param version the key's version, or null if it is absent. */
export function holds(condition: Condition, version: number | null): boolean {
  if ('not' in condition) return !holds(condition.not, version)
  if ('anyOf' in condition)
    return condition.anyOf.some((alternative) => holds(alternative, version))
  if ('absent' in condition) return version === null
  return condition.version === version
}

/** A read-only operation, which is always safe to retry. */
export type Read = Extract<Operation, { op: 'get' | 'list' }>

export function isRead(operation: { readonly op: string }): operation is Read {
  return operation.op === 'get' || operation.op === 'list'
}

/** An invalid operation, which no server will ever execute. */
export class ImpossibleOperation extends RangeError {}

/** Validates an operation without looking at the store. @returns the error, or null. */
export function faultOf(operation: Operation): string | null {
  const key = operation.op === 'list' ? operation.prefix : operation.key
  if (key === '' && operation.op !== 'list') return 'a key must not be empty'
  if (!key.isWellFormed()) return 'a key must be well-formed Unicode text'
  if (bytesOf(key) > MAX_KEY_BYTES) {
    return `key too long: ${bytesOf(key)} bytes (limit ${MAX_KEY_BYTES})`
  }
  if (!('value' in operation)) return null
  const { value } = operation
  if (!value.isWellFormed()) return 'a value must be well-formed Unicode text'
  const bytes = bytesOf(value)
  return bytes > MAX_VALUE_BYTES ? tooLong(bytes) : null
}

export function tooLong(bytes: number | string): string {
  return `value too long: ${bytes} bytes (limit ${MAX_VALUE_BYTES})`
}

const encoder = new TextEncoder()
const scratch = new Uint8Array(MAX_VALUE_BYTES)

/** A string's UTF-8 length. Browsers run this too, and have no `Buffer.byteLength`. */
function bytesOf(text: string): number {
  const { read, written } = encoder.encodeInto(text, scratch)
  return read === text.length ? written : encoder.encode(text).length
}
