/** The records of the write-ahead log, and how replaying them rebuilds the state. */
import type { Command, Configuration, LogEntry, Position } from '../messages.ts'

interface EntryRecord {
  readonly index: number
  readonly term: number
  readonly command: Command | null
  readonly configuration?: Configuration
}

/** A write-ahead log record. Replaying all records in order rebuilds the state. */
export type StorageRecord =
  | { readonly term: number; readonly votedFor: number | null }
  | EntryRecord
  /**
   * Starts a segment: the log continues after this entry, and later ones are dropped.
   */
  | { readonly after: number; readonly term: number }

export const START: Position = { index: 0, term: 0 }

/** Rebuilds the persistent state by replaying records. */
export class Recovery {
  currentTerm = 0
  votedFor: number | null = null
  base: Position
  log: LogEntry[] = []
  remark: string | null = null

  constructor(base = START) {
    this.base = base
  }

  get lastIndex(): number {
    return this.base.index + this.log.length
  }

  /** Whether the record is a valid successor to those replayed so far. */
  accepts(record: StorageRecord): boolean {
    if ('after' in record)
      return this.hasEntry({ index: record.after, term: record.term })
    if ('index' in record)
      return record.index > this.base.index && record.index <= this.lastIndex + 1
    return record.term >= this.currentTerm
  }

  /** An entry record overwrites the log from its index on. */
  add(record: StorageRecord): void {
    if ('after' in record) {
      this.log.length = record.after - this.base.index
    } else if ('index' in record) {
      this.log.length = record.index - 1 - this.base.index
      const { term, command, configuration } = record
      this.log.push(configuration ? { term, command, configuration } : { term, command })
    } else {
      this.currentTerm = record.term
      this.votedFor = record.votedFor
    }
  }

  /**
   * Compacts the log up to a snapshot's last entry, keeping any entries after it.
   *
   * @returns whether the log contained that entry, so that new entries can follow it.
   */
  compactTo(last: Position): boolean {
    if (last.index <= this.base.index) return true
    const hasLastEntry = this.hasEntry(last)
    this.log = hasLastEntry ? this.log.slice(last.index - this.base.index) : []
    this.base = last
    return hasLastEntry
  }

  private hasEntry({ index, term }: Position): boolean {
    const { base } = this
    if (index === base.index) return term === base.term
    return this.log[index - 1 - base.index]?.term === term
  }
}

export function toEntryRecord(index: number, entry: LogEntry): EntryRecord {
  const { term, command, configuration } = entry
  const record = { index, term, command }
  return configuration ? { ...record, configuration } : record
}
