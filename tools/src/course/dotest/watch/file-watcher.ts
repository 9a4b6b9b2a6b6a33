import { readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** The polling interval, and a shorter one for waiting until a write has finished. */
const POLL_MS = 80
const SETTLE_MS = 20

/** A part's sources, excluding editors' swap and backup files. */
const WATCHED_FOLDERS = ['src', 'test']
const SOURCE_FILE_PATTERN = /^[^.#].*\.(?:ts|proto)$/

/** Each file's modification time and size, by path. */
type FileStamps = ReadonlyMap<string, string>

/**
 * Watches a part for saved files. Polling works with every editor, and in container
 * mounts that don't deliver change events.
 */
export class FileWatcher {
  private readonly partDir: string
  private reportedStamps: FileStamps
  private isClosed = false

  /** @param partDir the path of its folder. */
  constructor(partDir: string) {
    this.partDir = partDir
    this.reportedStamps = this.scan()
  }

  /** Waits for files to be saved, and returns their paths; empty once closed. */
  async next(): Promise<string[]> {
    for (let before = this.reportedStamps; !this.isClosed; ) {
      const current = this.scan()
      const saved = changedPaths(current, this.reportedStamps)
      const isBeingWritten = changedPaths(current, before).length > 0
      before = current
      if (saved.length > 0 && !isBeingWritten) {
        this.reportedStamps = current
        return saved
      }
      await sleep(saved.length > 0 ? SETTLE_MS : POLL_MS)
    }
    return []
  }

  /** Stops polling, so that the process can exit. */
  close(): void {
    this.isClosed = true
  }

  private scan(): FileStamps {
    const stamps = new Map<string, string>()
    for (const path of this.paths()) {
      if (!SOURCE_FILE_PATTERN.test(basename(path))) continue
      const stats = statSync(path, { throwIfNoEntry: false })
      // During a save, a file can briefly be missing or empty.
      if (stats?.size) stamps.set(path, `${stats.mtimeMs} ${stats.size}`)
    }
    return stamps
  }

  /** The part's top-level files, and everything under `src` and `test`. */
  private paths(): string[] {
    const nestedPaths = WATCHED_FOLDERS.flatMap((folder) => {
      const names = readdirSync(join(this.partDir, folder), { recursive: true })
      return names.map((name) => join(folder, String(name)))
    })
    return [...readdirSync(this.partDir), ...nestedPaths].map((name) =>
      join(this.partDir, name),
    )
  }
}

function changedPaths(current: FileStamps, before: FileStamps): string[] {
  return [...current.keys()].filter((path) => current.get(path) !== before.get(path))
}
