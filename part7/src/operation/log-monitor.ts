/**
 * Notices when the write-ahead log is deleted under a running server, as by `git clean`.
 * Writes to an open file still succeed then, so nothing fails until the data is needed.
 */
import { statSync } from 'node:fs'
import { listFileNumbers } from '../storage-segments.ts'

const CHECK_INTERVAL_MS = 2_000

export class LogMonitor {
  private readonly file: string
  /** The segment that was being written at the last check. */
  private active = { number: -1, inode: 0n }
  private timer: NodeJS.Timeout | undefined

  /** @param file a log that is already open. */
  constructor(file: string) {
    this.file = file
    this.isLogGone()
  }

  /** Calls `warn` at most once. */
  start(warn: (text: string) => void): void {
    this.timer = setInterval(() => {
      const problem = this.findProblem()
      if (problem === null) return
      this.stop()
      warn(problem)
    }, CHECK_INTERVAL_MS).unref()
  }

  stop(): void {
    clearInterval(this.timer)
  }

  findProblem(): string | null {
    if (!this.isLogGone()) return null
    return (
      `${this.file} was deleted, moved or replaced, so this server will lose its data ` +
      'when it stops. It takes no snapshots, but one from the leader can still stop it, ' +
      'so stop writing, and read the data out now. See "A deleted log" in docs/running.md'
    )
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
      return ['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')
    }
  }
}
