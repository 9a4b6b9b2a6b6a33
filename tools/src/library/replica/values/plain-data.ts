/**
 * Defines the values that can be stored. devalue accepts more, but silently changes them:
 * a subclass of Map loses its methods, and a getter becomes a constant.
 */
import { inspect } from 'node:util'
import { clip } from '../../../base/testlog/text.ts'

/** Decoding is recursive, so a deeper value might be written but never read back. */
const MAX_DEPTH = 1_000
const MAX_SHOWN_LENGTH = 200
const MAX_ARRAY_INDEX = 2 ** 32 - 2

const CONTAINERS = new Set(['Object', 'Array', 'Map', 'Set', 'Date', 'RegExp'])
const BINARY = /^(ArrayBuffer|(Big)?(Int|Uint)\d+(Clamped)?Array|Float(32|64)Array)$/

/** A value on one line, for messages and timelines. */
export function show(value: unknown, maxLength = MAX_SHOWN_LENGTH): string {
  return clip(
    inspect(value, { depth: 4, compact: true, breakLength: Infinity }),
    maxLength,
  )
}

/** Unlike `instanceof`, this works across the realms that some test runners create. */
export function kindOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1)
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

/** The keys and values in a container, in order. A Set's keys are positions. */
export function entriesOf(value: object, kind: string): Iterable<[unknown, unknown]> {
  if (kind === 'Map') return value as Map<unknown, unknown>
  return kind === 'Set' ? [...(value as Set<unknown>)].entries() : Object.entries(value)
}

/** How code gets from a container to one of its values. */
export function stepTo(key: unknown, kind: string): string {
  if (kind === 'Map') return `.get(${show(key)})`
  if (kind !== 'Object') return `[${key}]`
  return /^[a-z_$][\w$]*$/i.test(key as string) ? `.${key}` : `[${show(key)}]`
}

interface Problem {
  readonly path: string
  readonly what: string
}

/**
 * Says where a value isn't plain data, as in `state.jobs[0] is a function`.
 *
 * @param seen collects the objects in the value.
 */
export function findUnstorable(
  value: unknown,
  name: string,
  seen = new Set<object>(),
): string | null {
  const problem = search(value, seen, 0)
  if (!problem) return null
  const where = clip(name + problem.path, MAX_SHOWN_LENGTH)
  return `${where} is ${problem.what}, which can't be stored; use plain data`
}

function search(value: unknown, seen: Set<object>, depth: number): Problem | null {
  if (typeof value === 'function' || typeof value === 'symbol')
    return { path: '', what: `a ${typeof value}` }
  if (typeof value !== 'object' || value === null || seen.has(value)) return null
  if (depth > MAX_DEPTH) return { path: '', what: `nested more than ${MAX_DEPTH} deep` }
  seen.add(value)
  const kind = kindOf(value)
  const prototype = Object.getPrototypeOf(value)
  const className = prototype ? classNameOf(prototype) : 'Object'
  if (className !== kind || !CONTAINERS.has(kind)) {
    if (className === kind && BINARY.test(kind)) return null
    if (/Iterator|Generator/.test(kind)) return { path: '', what: 'an iterator' }
    return { path: '', what: `an instance of ${className || 'a custom prototype'}` }
  }
  for (const key of Reflect.ownKeys(value)) {
    const what = whyLost(value, kind, key)
    if (what) return { path: stepTo(String(key), 'Object'), what }
  }
  for (const [key, child] of entriesOf(value, kind)) {
    const problem = search(key, seen, depth + 1) ?? search(child, seen, depth + 1)
    if (problem) return { ...problem, path: stepTo(key, kind) + problem.path }
  }
  return null
}

function classNameOf(prototype: object): string {
  return Object.hasOwn(prototype, 'constructor') ? prototype.constructor?.name : ''
}

function whyLost(owner: object, kind: string, key: string | symbol): string | null {
  if (typeof key === 'symbol' || key === '__proto__') return 'a key that needs a Map'
  const { get, set, enumerable, value } =
    Object.getOwnPropertyDescriptor(owner, key) ?? {}
  if (get || set) return 'a getter or setter'
  if (kind === 'Object') return enumerable ? null : 'not enumerable'
  if (kind === 'Array' && /^(0|[1-9]\d*|length)$/.test(key))
    return Number(key) > MAX_ARRAY_INDEX ? 'too large an index for an Array' : null
  if (kind === 'RegExp' && key === 'lastIndex' && value === 0) return null
  return `an extra property of its ${kind}`
}
