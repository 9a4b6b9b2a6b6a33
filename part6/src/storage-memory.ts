/** The in-memory storage backend, which can simulate a power failure. */
import type { LogEntry, Position } from './messages.ts'
import {
  assertEncodable,
  type SnapshotChunk,
  type SnapshotReader,
  type SnapshotWriter,
} from './storage/snapshot-file.ts'
import { Recovery, type StorageRecord } from './storage/storage-replay.ts'
import {
  orStorageError,
  type PersistentState,
  type Storage,
  StorageError,
} from './storage-interface.ts'

/** A server's disk in the simulator. */
export class MemoryStorage implements Storage {
  private readonly durable = new Recovery()
  private unsynced: StorageRecord[] = []
  private snapshot: MemorySnapshot | null = null

  load(): PersistentState {
    const { currentTerm, votedFor, base, log } = this.durable
    return { currentTerm, votedFor, base, log: [...log], remark: null }
  }

  saveTermAndVote(currentTerm: number, votedFor: number | null): void {
    this.unsynced.push({ term: currentTerm, votedFor })
    this.sync()
  }

  saveEntries(firstIndex: number, entries: readonly LogEntry[]): void {
    entries.forEach(({ term, command }, i) => {
      this.unsynced.push({ index: firstIndex + i, term, command })
    })
  }

  sync(): void {
    for (const record of this.unsynced) this.persist(record)
    this.unsynced = []
  }

  startLog(base: Position, entries: readonly LogEntry[]): void {
    this.unsynced.push({ after: base.index, term: base.term })
    this.saveEntries(base.index + 1, entries)
    this.sync()
  }

  beginSnapshot(last: Position): SnapshotWriter {
    return new MemorySnapshot(last, (snapshot) => {
      this.snapshot = snapshot
      this.durable.compactTo(last)
    })
  }

  openSnapshot(): SnapshotReader | null {
    return this.snapshot
  }

  /**
   * Simulates a power failure: only a random prefix of the unsynced records survives.
   */
  crash(random: () => number): void {
    const written = Math.floor(random() * (this.unsynced.length + 1))
    for (const record of this.unsynced.slice(0, written)) this.persist(record)
    this.unsynced = []
  }

  /** Treats an out-of-sequence record as corruption, just as FileStorage does. */
  private persist(record: StorageRecord): void {
    if (!this.durable.accepts(record)) {
      const fields = Object.entries(record).map((field) => field.join(' '))
      throw new StorageError(`the record (${fields.join(', ')}) is out of sequence`)
    }
    this.durable.add(record)
  }
}

/** An in-memory snapshot. Lengths and offsets are in characters. */
class MemorySnapshot implements SnapshotWriter, SnapshotReader {
  readonly last: Position
  length = 0
  private readonly onEnd: (snapshot: MemorySnapshot) => void
  /** The chunks, keyed by their starting offset. */
  private readonly chunks = new Map<number, string>()

  constructor(last: Position, onEnd: (snapshot: MemorySnapshot) => void) {
    this.last = last
    this.onEnd = onEnd
  }

  write(chunk: string): void {
    orStorageError('cannot write the snapshot', () => assertEncodable(chunk))
    this.chunks.set(this.length, chunk)
    this.length += chunk.length
  }

  end(): void {
    this.onEnd(this)
  }

  discard(): void {
    this.chunks.clear()
  }

  read(offset: number): SnapshotChunk {
    let data = ''
    // Like FileStorage, never return part of a line.
    for (;;) {
      const chunk = this.chunks.get(offset + data.length) ?? ''
      data += chunk
      if (chunk === '' || chunk.endsWith('\n')) break
    }
    return { data, end: offset + data.length }
  }

  close(): void {}
}
