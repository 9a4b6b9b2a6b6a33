/** File operations whose plain versions in `node:fs` are unreliable on Windows. */
import { type CopySyncOptions, cpSync, renameSync } from 'node:fs'
import { isFileInUse } from '../platform.ts'

const RENAME_ATTEMPTS = 20
const RETRY_DELAY_MS = 100

/** Without a filter, some Nodes crash on a non-ASCII path (nodejs/node#61878). */
export function copyRecursively(
  from: string,
  to: string,
  options?: CopySyncOptions,
): void {
  cpSync(from, to, { recursive: true, filter: () => true, ...options })
}

/** A virus scanner opens each new file for a moment, which blocks a rename. */
export function renameWithRetries(from: string, to: string): void {
  for (let attempt = 1; ; attempt += 1) {
    try {
      renameSync(from, to)
      return
    } catch (error) {
      if (!isFileInUse(error) || attempt === RENAME_ATTEMPTS) throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_DELAY_MS)
    }
  }
}
