/** A single part 6 server that runs in this process and writes to a real file. */

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { ConsensusModule } from '../../part6/src/raft.ts'
import { KeyValueService } from '../../part6/src/service.ts'
import { toCommand } from '../../part6/src/sessions.ts'
import { FileStorage, type SnapshotReader } from '../../part6/src/storage.ts'
import { part } from '../../part6/test/lab.ts'
import { realClock } from '../../server/src/http/transport.ts'
import { silentLogger } from '../src/sim/simulator/index.ts'

const VALUE_BYTES = 100
/** Puts per event loop turn, for bulk loading. */
const BATCH_SIZE = 1_000
const ENTRIES_PER_APPEND = 200

interface ServerOptions {
  readonly folder?: string
  /** If false, the server is a follower and the caller acts as its leader. */
  readonly isLeader?: boolean
  readonly minSnapshotLength?: number
}

export class InProcessServer {
  readonly folder: string
  readonly consensus: ConsensusModule
  readonly storage: FileStorage
  private readonly service: KeyValueService

  constructor({
    folder = mkdtempSync(join(tmpdir(), 'server-')),
    isLeader = true,
    minSnapshotLength = Number.MAX_SAFE_INTEGER,
  }: ServerOptions = {}) {
    this.folder = folder
    this.storage = new FileStorage(join(folder, 'raft.log'))
    this.service = new KeyValueService({
      clock: realClock,
      consensus: () => this.consensus,
    })
    const stubs = Object.values(part.rpcs).map((name) => [name, () => {}])
    this.consensus = new ConsensusModule({
      id: 1,
      peers: isLeader ? [] : [{ id: 0, ...Object.fromEntries(stubs) }],
      clock: realClock,
      random: Math.random,
      logger: silentLogger,
      timing: { electionTimeout: isLeader ? [1, 1] : [60_000, 60_000] },
      storage: this.storage,
      apply: (entry) => this.service.apply(entry),
      stateMachine: this.service,
      minSnapshotLength,
      onChange: (report) => this.service.onChange(report),
    })
  }

  /** Starts the server and waits until it is leader and has applied its whole log. */
  async startAsLeader(): Promise<this> {
    this.consensus.start()
    while (this.consensus.commitIndex < this.consensus.report().lastLogIndex)
      await nextTurn()
    while (!this.consensus.report().isLeader) await nextTurn()
    await this.put('key-0')
    return this
  }

  put(key: string): Promise<void> {
    const value = `${Math.random()}`.padEnd(VALUE_BYTES, 'x')
    return new Promise((resolve, reject) => {
      this.service.request({ op: 'put', key, value }, (response) => {
        if (response.outcome === 'done') resolve()
        else reject(new Error(response.reason))
      })
    })
  }

  async putMany(putCount: number, keyCount: number): Promise<void> {
    for (let remaining = putCount; remaining > 0; remaining -= BATCH_SIZE) {
      const batch = Array.from({ length: Math.min(remaining, BATCH_SIZE) }, (_, i) => i)
      await Promise.all(batch.map((i) => this.put(`key-${(remaining + i) % keyCount}`)))
    }
  }

  /**
   * Loads the store directly, since going through the log is slow and isn't measured.
   */
  fill(keyCount: number): void {
    const restorer = this.service.restore()
    for (let i = 0; i < keyCount; i += 1) {
      const key = `key-${i}`
      const pair = [1, key.length, `${key}=${`${i}`.padEnd(VALUE_BYTES, 'x')}`]
      restorer.add(`${JSON.stringify({ pair })}\n`)
    }
    restorer.end(0)
  }

  async takeSnapshot(): Promise<void> {
    this.consensus.takeSnapshot()
    await new Promise((resolve) => this.consensus.snapshots.whenTaken(resolve))
  }

  /** Installs a snapshot one chunk per turn, as if it arrived over the network. */
  async install(snapshot: SnapshotReader): Promise<void> {
    const { index: lastIncludedIndex, term } = snapshot.last
    const commonArgs = { term, leaderId: 0, lastIncludedIndex, lastIncludedTerm: term }
    for (let offset = 0; offset < snapshot.length; ) {
      const { data, end } = snapshot.read(offset)
      const done = end === snapshot.length
      this.consensus.installSnapshot({ ...commonArgs, offset, data, done })
      offset = end
      await nextTurn()
    }
  }

  /** Appends a put for each key, in batches. */
  async append(keyCount: number): Promise<void> {
    for (let index = 0; index < keyCount; index += ENTRIES_PER_APPEND) {
      const entries = Array.from(
        { length: Math.min(ENTRIES_PER_APPEND, keyCount - index) },
        (_, i) => {
          const value = `${i}`.padEnd(VALUE_BYTES, 'x')
          const key = `key-${index + i}`
          return { term: 1, command: toCommand({ op: 'put', key, value, elapsed: 0 }) }
        },
      )
      this.consensus.appendEntries({
        term: 1,
        leaderId: 0,
        prevLogIndex: index,
        prevLogTerm: Math.min(index, 1),
        entries,
        leaderCommit: index + entries.length,
      })
      await nextTurn()
    }
  }

  async close(): Promise<void> {
    this.consensus.stop()
    await nextTurn()
    this.storage.close()
  }
}
