/** The writes that a server has applied, for `GET /applied` and `serve --print`. */
import type { Part } from '../part.ts'

export interface AppliedEntry {
  readonly index: number
  readonly term: number
  readonly command: string | null
}

/** A log entry that writes to the store, with the fields of its operation. */
export interface AppliedChange {
  readonly index: number
  readonly term: number
  readonly op: string
  readonly [field: string]: unknown
}

/** Null for a no-op, a read, or an entry that manages a session. */
export function toAppliedChange(
  { toEntry, kv }: Part,
  { index, term, command }: AppliedEntry,
): AppliedChange | null {
  if (command === null) return null
  const entry = toEntry(command)
  if (entry.op === 'register' || entry.op === 'keep' || kv.isRead(entry)) return null
  // First, and also last: an added operation may have fields with these names.
  const position = { index, term }
  return { ...position, ...entry, ...position }
}
