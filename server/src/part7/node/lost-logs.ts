/**
 * Which members have lost their log (see log-monitor.ts). Raft still counts their copies,
 * which are only in memory: a new leader must commit an entry before it can serve the
 * reads that rescue the data. So we count the copies on disk a second time, for writes.
 */
import type { LogEntry } from '../../../../part7/src/messages.ts'
import type { ConsensusModule } from '../../../../part7/src/raft.ts'
import { FileStorage } from '../../../../part7/src/storage.ts'

/** A member that has been silent for this long is unlikely to store a write in time. */
const MAX_SILENCE_MS = 1_000

/** A leader can commit an entry before it has saved its own copy (thesis §10.2.1). */
export class TrackedStorage extends FileStorage {
  /** Raft syncs in the turn in which it saves. */
  lastSaved = 0

  override saveEntries(firstIndex: number, entries: readonly LogEntry[]): void {
    super.saveEntries(firstIndex, entries)
    this.lastSaved = firstIndex + entries.length - 1
  }
}

export class LostLogs {
  /** This server, according to its monitor, and others, according to their last reply. */
  readonly ids = new Set<number>()
  private readonly consensus: () => ConsensusModule
  private readonly storage: Pick<TrackedStorage, 'lastSaved'>

  constructor(
    consensus: () => ConsensusModule,
    storage: Pick<TrackedStorage, 'lastSaved'>,
  ) {
    this.consensus = consensus
    this.storage = storage
  }

  note(id: number, hasLostLog: boolean): void {
    if (hasLostLog) this.ids.add(id)
    else this.ids.delete(id)
  }

  /** Whether a majority has this committed entry on disk. Only a leader can tell. */
  isDurable(index: number): boolean {
    if (this.ids.size === 0) return true
    const { matchIndex } = this.consensus()
    const reached = (id: number) => matchIndex.get(id) ?? 0
    return index <= this.reachedOnDisk(this.storage.lastSaved, reached)
  }

  /** Why a leader couldn't get a write onto the disks of a majority, or null. */
  whyNoWrites(now: number): string | null {
    if (this.ids.size === 0) return null
    const { reads } = this.consensus()
    const heardAt = this.reachedOnDisk(now, (id) => reads.lastContact(id))
    return now - heardAt > MAX_SILENCE_MS ? this.describe() : null
  }

  /** Null if every member has its log. */
  describe(): string | null {
    const { members } = this.consensus().configurations
    const lost = members.map(({ id }) => id).filter((id) => this.ids.has(id))
    if (lost.length === 0) return null
    return (
      'too few running servers have a log: it was deleted, moved or replaced on ' +
      `server${lost.length > 1 ? 's' : ''} ${lost.join(', ')}. Keep them running, and ` +
      'see "A deleted log" in docs/running.md'
    )
  }

  /** The highest value that a majority has reached, counting only members with a log. */
  private reachedOnDisk(own: number, ofPeer: (id: number) => number): number {
    const consensus = this.consensus()
    const ownId = consensus.report().id
    return consensus.configurations.reachedByMajority((id) => {
      if (this.ids.has(id)) return Number.NEGATIVE_INFINITY
      return id === ownId ? own : ofPeer(id)
    })
  }
}
