/** Backs up an exercise before a command changes it, so that no work is lost. */
import { cpSync, existsSync, lstatSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { createFolderAtomic } from '../../base/cli/files/atomic-write.ts'
import { copyRecursively, renameWithRetries } from '../../base/cli/files/operations.ts'
import { relativePath } from '../../base/cli/platform.ts'

/** A symlink, generated output, and what an upgrade is in the middle of writing. */
const EXCLUDED_PATH = /^(node_modules|timelines|\.git|\.graded|\.upgrade.*)$/

/** @returns the backup's path. */
export function moveToBackup(folder: string): string {
  const backup = nextBackupPath(folder)
  renameWithRetries(folder, backup)
  return backup
}

/**
 * @param changing the files that are about to change. A link to one would be no backup.
 * @returns the backup's path.
 */
export function copyToBackup(folder: string, changing: readonly string[]): string {
  const backup = nextBackupPath(folder)
  createFolderAtomic(backup, (draft) => {
    copyWork(folder, draft, changing)
    for (const file of changing) {
      // That has left out the file, or a linked folder on the way to it.
      const names = file.split('/')
      const paths = names.map((_, i) => join(...names.slice(0, i + 1)))
      const path = paths.find((each) => !existsSync(join(draft, each)))
      if (path)
        copyRecursively(join(folder, path), join(draft, path), { dereference: true })
    }
  })
  return backup
}

/**
 * @param leftOut files that the caller will write. A link to a folder with one of them is
 *   left out too, since a write through it would change the original.
 */
export function copyWork(
  folder: string,
  copy: string,
  leftOut: readonly string[] = [],
): void {
  const source = realpathSync(folder)
  const filter = (path: string): boolean => {
    const name = relativePath(source, path)
    const isOnTheWay = leftOut.some((file) => `${file}/`.startsWith(`${name}/`))
    return !EXCLUDED_PATH.test(name) && (!isOnTheWay || lstatSync(path).isDirectory())
  }
  cpSync(source, copy, { recursive: true, filter })
}

/** The tools recognize this suffix, so a backup can be graded, run and carried over. */
export function nextBackupPath(folder: string): string {
  for (let number = 1; ; number += 1) {
    const name = `${folder.replace(/-before-\d+$/, '')}-before-${number}`
    if (!existsSync(name)) return name
  }
}
