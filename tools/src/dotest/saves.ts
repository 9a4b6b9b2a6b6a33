import { readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** The polling interval, and a shorter one for waiting until a write has finished. */
const LOOK_MS = 80
const LOOK_AGAIN_MS = 20

/** A part's sources, excluding editors' swap and backup files. */
const FOLDERS = ['src', 'test']
const SOURCE = /^[^.#].*\.(?:ts|proto)$/

/** Each file's modification time and size, by path. */
type Look = ReadonlyMap<string, string>

/**
 * Watches a part for saved files. Polling works with every editor, and in container
 * mounts that don't deliver change events.
 */
export class Saves {
  private readonly part: string
  private seen: Look
  private isClosed = false

  /** @param part the path of its folder. */
  constructor(part: string) {
    this.part = part
    this.seen = this.look()
  }

  /** Waits for files to be saved, and returns their paths; empty once closed. */
  async next(): Promise<string[]> {
    for (let before = this.seen; !this.isClosed; ) {
      const now = this.look()
      const saved = changesIn(now, this.seen)
      const isBeingWritten = changesIn(now, before).length > 0
      before = now
      if (saved.length > 0 && !isBeingWritten) {
        this.seen = now
        return saved
      }
      await sleep(saved.length > 0 ? LOOK_AGAIN_MS : LOOK_MS)
    }
    return []
  }

  /** Stops polling, so that the process can exit. */
  close(): void {
    this.isClosed = true
  }

  private look(): Look {
    const look = new Map<string, string>()
    for (const path of this.paths()) {
      if (!SOURCE.test(basename(path))) continue
      const found = statSync(path, { throwIfNoEntry: false })
      // During a save, a file can briefly be missing or empty.
      if (found?.size) look.set(path, `${found.mtimeMs} ${found.size}`)
    }
    return look
  }

  /** The part's top-level files, and everything under `src` and `test`. */
  private paths(): string[] {
    const below = FOLDERS.flatMap((folder) => {
      const names = readdirSync(join(this.part, folder), { recursive: true })
      return names.map((name) => join(folder, String(name)))
    })
    return [...readdirSync(this.part), ...below].map((name) => join(this.part, name))
  }
}

function changesIn(now: Look, before: Look): string[] {
  return [...now.keys()].filter((path) => now.get(path) !== before.get(path))
}
