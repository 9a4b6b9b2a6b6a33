/** Takes snapshots and streams backups for an operator, if the state can be stored. */
import { Readable } from 'node:stream'
import type { Logger } from 'pino'
import type { Clock } from '../../../../part7/src/messages.ts'
import type { ConsensusModule } from '../../../../part7/src/raft.ts'
import type { KeyValueService } from '../../../../part7/src/service.ts'
import { type FileStorage, StorageError } from '../../../../part7/src/storage.ts'
import { HttpError } from '../../http/request.ts'

/** Checking the state takes as long as a snapshot, so we don't retry on every commit. */
const RETRY_AFTER_MS = 10_000

interface SnapshotControlsOptions {
  readonly consensus: () => ConsensusModule
  readonly service: KeyValueService
  readonly storage: FileStorage
  readonly logger: Logger
  readonly clock: Clock
  /** Says if the log is gone, which rules out snapshots, and so backups. */
  readonly whyNoBackup?: () => string | null
  /** Says if a snapshot could make a wrong state permanent. Its source reports that. */
  readonly whyHeldBack?: (() => string | null) | undefined
  readonly onUnstorable?: (text: string) => void
}

export class SnapshotControls {
  private readonly options: SnapshotControlsOptions
  private retryAt = Number.NEGATIVE_INFINITY

  constructor(options: SnapshotControlsOptions) {
    this.options = options
  }

  /** Whether a snapshot that is due may start. */
  mayStart(): boolean {
    return this.options.clock.now() >= this.retryAt && this.checkState() === null
  }

  /** @returns the last entry that the snapshot covers; null if the server stops. */
  async take(): Promise<number | null> {
    const problem = this.checkState()
    if (problem) throw new HttpError(409, problem)
    const consensus = this.options.consensus()
    consensus.takeSnapshot()
    return new Promise((resolve) => consensus.snapshots.whenTaken(resolve))
  }

  /** Covers everything applied so far. A snapshot already in progress may not. */
  async open(): Promise<Readable | null> {
    const { lastApplied } = this.options.consensus().report()
    for (;;) {
      const lastIndex = await this.take()
      if (lastIndex === null) return null
      if (lastIndex >= lastApplied) break
    }
    const body = Readable.from(this.backupChunks(), { objectMode: false })
    return body.once('error', (error) => {
      // In a timer, a disk failure is handled like any other.
      if (error instanceof StorageError)
        this.options.clock.setTimeout(() => this.replaceCorruptSnapshot(error), 0)
    })
  }

  /**
   * A snapshot that fails stops the server. Without a log, its memory may hold the only
   * copy of the data, and a state that can't be stored would stop every server for good.
   */
  private checkState(): string | null {
    const { service, logger, clock, whyNoBackup, onUnstorable } = this.options
    const reason = this.options.whyHeldBack?.()
    if (reason) return reason
    const missingLog = whyNoBackup?.()
    const problem = missingLog ?? service.store.whyUnstorable?.() ?? null
    if (problem === null) return null
    const text = `skipping a snapshot${missingLog ? '' : ' and keeping the log'}: ${problem}`
    logger.error(text)
    if (!missingLog) onUnstorable?.(text)
    this.retryAt = clock.now() + RETRY_AFTER_MS
    return problem
  }

  /** Yields to the event loop between chunks, so that heartbeats keep flowing. */
  private async *backupChunks(): AsyncGenerator<Buffer> {
    for (const chunk of this.options.storage.readSnapshotFile()) {
      yield chunk
      await new Promise(setImmediate)
    }
  }

  /** The state in memory is still healthy, and it may be the only copy. */
  private replaceCorruptSnapshot({ message }: StorageError): void {
    const consensus = this.options.consensus()
    const { role, lastApplied } = consensus.report()
    if (role === 'Dead' || this.checkState()) return
    this.options.logger.error(`${message}; replacing the snapshot, so retry the backup`)
    if (lastApplied > consensus.snapshots.last.index) consensus.takeSnapshot()
    else consensus.snapshots.rewrite()
  }
}
