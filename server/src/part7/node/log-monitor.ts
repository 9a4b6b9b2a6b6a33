/**
 * Notices when the write-ahead log is deleted under a running server, as by `git clean`.
 * Writes to an open file still succeed then, so nothing fails until the data is needed.
 */
import { statSync } from 'node:fs'
import { listFileNumbers } from '../../../../part7/src/storage/storage-segments.ts'

/** Writes that are acknowledged between the deletion and the next check are lost. */
const CHECK_INTERVAL_MS = 250

export class LogMonitor {
  private readonly file: string
  /** The segment that was being written at the last check. */
  private active = { number: -1, inode: 0n }
  private isGone = false
  private readonly onChange: (problem: string | null) => void
  private timer: NodeJS.Timeout | undefined

  /**
   * @param file a log that is already open.
   * @param onChange called when the log has gone, and with null when it's back.
   */
  constructor(file: string, onChange: (problem: string | null) => void) {
    this.file = file
    this.onChange = onChange
    this.isLogGone()
  }

  start(): void {
    this.timer = setInterval(() => this.findProblem(), CHECK_INTERVAL_MS).unref()
  }

  stop(): void {
    clearInterval(this.timer)
  }

  findProblem(): string | null {
    const wasGone = this.isGone
    this.isGone = this.isLogGone()
    const problem = this.isGone
      ? `${this.file} was deleted, moved or replaced, so this server will lose its data ` +
        'when it stops. Keep it running, and see "A deleted log" in docs/running.md'
      : null
    if (this.isGone !== wasGone) this.onChange(problem)
    return problem
  }

  /**
   * Compaction deletes a segment only once a later one exists. It can't run between our
   * two calls to the file system, because they are synchronous.
   */
  private isLogGone(): boolean {
    const { file, active } = this
    try {
      const number = listFileNumbers(file, /^(?:\.(\d+))?$/).at(-1) ?? 0
      const path = number === 0 ? file : `${file}.${number}`
      const inode = statSync(path, { bigint: true }).ino
      if (number > active.number) this.active = { number, inode }
      return inode !== this.active.inode
    } catch (error) {
      // Other errors, such as too many open files, say nothing about the log.
      const { code } = error as NodeJS.ErrnoException
      return this.isGone || code === 'ENOENT' || code === 'ENOTDIR'
    }
  }
}
