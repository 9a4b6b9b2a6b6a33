/** The contract between Raft and its storage backends. */
import type { LogEntry } from './messages.ts'

export interface PersistentState {
  readonly currentTerm: number
  readonly votedFor: number | null
  readonly log: LogEntry[]
}

export interface Storage {
  /** Reads the durable state. Call it once, before any write. @throws StorageError */
  load(): PersistentState
  /** On return, this and all earlier writes are durable. @throws StorageError */
  saveTermAndVote(currentTerm: number, votedFor: number | null): void
  /** Replaces the log from `firstIndex` on. Not durable until the next `sync`. */
  saveEntries(firstIndex: number, entries: readonly LogEntry[]): void
  /** Makes all earlier writes durable (fsync). @throws StorageError if it cannot. */
  sync(): void
}

/** The disk failed or its data is corrupt. The server must stop. */
export class StorageError extends Error {
  override readonly name = 'StorageError'
}

export function orStorageError<T>(what: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    if (error instanceof StorageError) throw error
    throw new StorageError(`${what}: ${reasonOf(error)}`)
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
