/** JSON values, compared structurally. */
import { HistoryError } from './error.ts'

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

export function isPair(value: unknown): value is [unknown, unknown] {
  return Array.isArray(value) && value.length === 2
}

/**
 * Sorts object fields at every depth, so that equal values serialize identically.
 *
 * @throws HistoryError for an integer that parsing may have rounded.
 */
export function canonical(value: unknown): unknown {
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
    throw new HistoryError(
      `the value ${value} is too large to be exact; write it as a string`,
    )
  }
  if (Array.isArray(value)) return value.map(canonical)
  if (!isRecord(value)) return value
  const names = Object.keys(value).sort()
  return Object.fromEntries(names.map((name) => [name, canonical(value[name])]))
}

/** Compares two canonical values. */
export function isSame(a: unknown, b: unknown): boolean {
  return a === b || (typeof a === 'object' && JSON.stringify(a) === JSON.stringify(b))
}
