/**
 * Before a restore rewrites a directory, it copies the files to a numbered subdirectory,
 * which servers ignore. The parent directory may be read-only, as it is in a container.
 */
import * as fs from 'node:fs'
import { join } from 'node:path'
import { syncDirectory } from '../../../../part7/src/storage/platform.ts'
import { listFileNumbers } from '../../../../part7/src/storage/storage-segments.ts'

const PREFIX = 'before-restore'

/** @returns the subdirectory, which gets its name only once it's complete and durable. */
export function keepOldFiles(directory: string): string {
  const prefix = join(directory, PREFIX)
  const [partial, copy] = [`${prefix}.new`, `${prefix}-${lastNumber(prefix) + 1}`]
  const removePartial = () => fs.rmSync(partial, { recursive: true, force: true })
  try {
    removePartial()
    fs.mkdirSync(partial)
    for (const name of fs.readdirSync(directory)) {
      const from = join(directory, name)
      const isFile = fs.statSync(from, { throwIfNoEntry: false })?.isFile()
      if (isFile && !name.endsWith('.pid')) copyDurably(from, join(partial, name))
    }
    syncDirectory(partial)
    fs.renameSync(partial, copy)
    syncDirectory(directory)
    return copy
  } catch (error) {
    removePartial()
    const { message } = error as Error
    throw new Error(
      `cannot copy the old files to ${copy}: ${message}. Once that is fixed, run the ` +
        'same restore again',
    )
  }
}

/** The subdirectory that the last `keepOldFiles` returned, if it still exists. */
export function latestOldFiles(directory: string): string | undefined {
  const prefix = join(directory, PREFIX)
  const number = lastNumber(prefix)
  return number === 0 ? undefined : `${prefix}-${number}`
}

function lastNumber(prefix: string): number {
  return listFileNumbers(prefix, /^-(\d+)$/).at(-1) ?? 0
}

/** Not a hard link, because the restore appends to the log and truncates large files. */
function copyDurably(from: string, to: string): void {
  fs.copyFileSync(from, to, fs.constants.COPYFILE_FICLONE)
  const fd = fs.openSync(to, 'r+')
  try {
    fs.fsyncSync(fd)
  } finally {
    fs.closeSync(fd)
  }
}
