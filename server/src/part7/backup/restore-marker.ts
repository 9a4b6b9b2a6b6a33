/**
 * A restore changes several files, so it can't be atomic. While it runs, a marker file
 * tells `serve` to reject the directory, and tells a retry what it is looking at.
 */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { syncDirectory } from '../../../../part7/src/storage/platform.ts'
import { StartError } from '../../errors.ts'

/** Where the data comes from. A backup can be read again, but a log is the only copy. */
type Source = 'backup' | 'log'

export class RestoreMarker {
  private readonly directory: string
  private readonly source: Source
  /** The name says it all, because on a full disk the file may stay empty. */
  private readonly path: string

  constructor(directory: string, source: Source) {
    this.directory = directory
    this.source = source
    this.path = join(directory, `restoring-${source}`)
  }

  get isSet(): boolean {
    return existsSync(this.path)
  }

  /** The index that was passed to `set`, if it reached the disk. */
  get lastIndex(): number | null {
    const text = this.isSet ? readFileSync(this.path, 'utf8') : ''
    return /^\d+\n$/.test(text) ? Number(text) : null
  }

  set(lastIndex: number): void {
    if (this.lastIndex !== lastIndex)
      writeFileSync(this.path, `${lastIndex}\n`, { flush: true })
    syncDirectory(this.directory)
  }

  /** Completes the restore. */
  clear(): void {
    const { lastIndex } = this
    rmSync(this.path)
    try {
      syncDirectory(this.directory)
    } catch (error) {
      // We are about to report a failure, so a retry has to be accepted.
      writeFileSync(this.path, `${lastIndex}\n`)
      throw error
    }
  }

  /** @throws StartError */
  assertAbsent(): void {
    if (!this.isSet) return
    const hint = this.source === 'backup' ? 'with the backup file' : 'without a file'
    throw new StartError(
      `${this.directory} holds an unfinished restore; run restore again, ${hint}`,
    )
  }
}

/** @throws StartError */
export function assertNoUnfinishedRestore(directory: string): void {
  new RestoreMarker(directory, 'backup').assertAbsent()
  new RestoreMarker(directory, 'log').assertAbsent()
}
