/** The records of the write-ahead log, and how replaying them rebuilds the state. */
import type { LogEntry } from '../messages.ts'

/** A write-ahead log record. Replaying all records in order rebuilds the state. */
export type StorageRecord =
  | { readonly term: number; readonly votedFor: number | null }
  | { readonly index: number; readonly term: number; readonly command: string }

/** Rebuilds the persistent state by replaying records. */
export class Recovery {
  currentTerm = 0
  votedFor: number | null = null
  readonly log: LogEntry[] = []

  /** Whether the record is a valid successor to those replayed so far. */
  accepts(record: StorageRecord): boolean {
    if ('index' in record)
      return record.index >= 1 && record.index <= this.log.length + 1
    return record.term >= this.currentTerm
  }

  /** An entry record overwrites the log from its index on. */
  add(record: StorageRecord): void {
    if ('index' in record) {
      this.log.length = record.index - 1
      this.log.push({ command: record.command, term: record.term })
    } else {
      this.currentTerm = record.term
      this.votedFor = record.votedFor
    }
  }
}
