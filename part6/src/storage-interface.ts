/** The contract between Raft and its storage backends. */
import type { LogEntry, Position } from './messages.ts'
import type { SnapshotReader, SnapshotWriter } from './storage/snapshot-file.ts'

export interface PersistentState {
  readonly currentTerm: number
  readonly votedFor: number | null
  /** The last compacted entry. A snapshot covers it and everything before it. */
  readonly base: Position
  readonly log: LogEntry[]
  /** A warning for the operator, or null. */
  readonly remark: string | null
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
  /**
   * Starts a new log segment with `entries`, which follow `base`. Durable on return.
   * Earlier segments can be deleted once a snapshot covers them.
   */
  startLog(base: Position, entries: readonly LogEntry[]): void
  /** Starts writing a snapshot up to `last`. A crash before `end()` discards it. */
  beginSnapshot(last: Position): SnapshotWriter
  /** Opens the latest complete snapshot, or returns null if there is none. */
  openSnapshot(): SnapshotReader | null
}

/** The disk failed or its data is corrupt. The server must stop. */
export class StorageError extends Error {
  override readonly name = 'StorageError'
}

export function orStorageError<T>(errorPrefix: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    if (error instanceof StorageError) throw error
    throw new StorageError(`${errorPrefix}: ${reasonOf(error)}`)
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
