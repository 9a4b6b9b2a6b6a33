/** A brute-force implementation of docs/histories.md. It imports nothing from src. */
import { isDeepStrictEqual } from 'node:util'

export interface Call {
  readonly kind: 'read' | 'write' | 'cas' | 'append' | 'delete'
  readonly key: string | number
  /** The value written, or the value that a read returned. */
  readonly value: unknown
  readonly expected: unknown
  /** A mismatch is a cas that is known to have found a different value. */
  readonly outcome: 'ok' | 'fail' | 'mismatch' | 'info' | 'pending'
  readonly start: number
  readonly end: number
}

type Store = ReadonlyMap<unknown, unknown>

/** Tries every order of every subset that includes all completed calls. */
export function isLinearizable(
  calls: readonly Call[],
  initial: unknown,
  store: Store = new Map(),
): boolean {
  const required = calls.filter(
    ({ outcome }) => outcome === 'ok' || outcome === 'mismatch',
  )
  if (required.length === 0) return true
  return calls.some((call) => {
    if (call.outcome === 'fail' || required.some(({ end }) => end < call.start))
      return false
    const current = store.has(call.key) ? store.get(call.key) : initial
    if (required.includes(call) && !responseFits(call, current)) return false
    const rest = calls.filter((other) => other !== call)
    return isLinearizable(
      rest,
      initial,
      new Map(store).set(call.key, apply(call, current)),
    )
  })
}

function responseFits(
  { kind, value, expected, outcome }: Call,
  current: unknown,
): boolean {
  if (kind === 'read') return isDeepStrictEqual(value, current)
  return kind !== 'cas' || isDeepStrictEqual(expected, current) === (outcome === 'ok')
}

export function apply({ kind, value, expected }: Call, current: unknown): unknown {
  if (kind === 'read') return current
  if (kind === 'delete') return null
  if (kind === 'append') return `${current ?? ''}${value}`
  return kind === 'write' || isDeepStrictEqual(expected, current) ? value : current
}
