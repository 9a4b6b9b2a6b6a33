/** Finds a place for caches and generated files, even in a read-only checkout. */
import { createHash } from 'node:crypto'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { isSystemError, UsageError } from '../exit.ts'
import { ROOT } from '../root.ts'

/** Read at startup: some commands later point TMPDIR at a folder they delete on exit. */
const TEMP_DIR = tmpdir()

/**
 * Resolves a folder in the checkout or, if the user cannot write there, in their private
 * temporary folder. The result may not exist yet.
 *
 * @param path relative to the checkout, like `timelines`.
 */
export function writableFolder(path: string, root = ROOT, tempDir = TEMP_DIR): string {
  const preferred = join(root, path)
  if (isWritable(preferred)) return preferred
  const checkoutHash = createHash('sha256').update(root).digest('hex').slice(0, 8)
  return join(privateFolder(tempDir), checkoutHash, path)
}

/** A writable folder for files that can be rebuilt. It may not exist yet. */
export function cacheFolder(name: string, root = ROOT, tempDir = TEMP_DIR): string {
  const path = join('tools/dist/cache', name)
  const folder = writableFolder(path, root, tempDir)
  if (fs.existsSync(folder)) return folder
  // If the checkout's own is read-only, as in the grader's sandbox, start from a copy.
  try {
    fs.cpSync(join(root, path), folder, { recursive: true })
    for (const file of ['.', ...fs.readdirSync(folder, { recursive: true })])
      fs.chmodSync(join(folder, `${file}`), 0o700)
  } catch {}
  return folder
}

/** Whether the folder can be written to, or else created. */
export function isWritable(folder: string): boolean {
  try {
    fs.accessSync(folder, fs.constants.W_OK)
    return true
  } catch (error) {
    return isSystemError(error) && error.code === 'ENOENT' && isWritable(dirname(folder))
  }
}

/** Cached code gets executed, so no other user may have access to this folder. */
function privateFolder(tempDir: string): string {
  const uid = process.getuid?.()
  const folder = join(tempDir, `raft-tutorial-${uid ?? 'user'}`)
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 })
  // Windows has no user IDs, but gives each user a separate temporary folder.
  if (uid === undefined) return folder
  const stats = fs.lstatSync(folder)
  if (stats.isDirectory() && stats.uid === uid && (stats.mode & 0o077) === 0)
    return folder
  throw new UsageError(
    `the checkout is read-only and ${folder} is not private to you; ` +
      'remove that folder, or set TMPDIR to another one',
  )
}
