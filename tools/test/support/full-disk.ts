import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { onTestFinished, vi } from 'vitest'

/**
 * Lets some calls of `writeFileSync` succeed. Later ones are cut short, and fail.
 *
 * @param isOnDisk which paths count. A file descriptor always does.
 * @returns a function that frees the disk.
 */
export function fillDiskAfter(
  writeCount: number,
  isOnDisk = (_path: string) => true,
): () => void {
  const { writeFileSync } = fs
  let count = 0
  const spy = vi.spyOn(fs, 'writeFileSync').mockImplementation((file, data, options) => {
    if (typeof file === 'number' || isOnDisk(`${file}`)) count += 1
    else return writeFileSync(file, data, options)
    if (count <= writeCount) return writeFileSync(file, data, options)
    writeFileSync(file, '')
    throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC', syscall: 'write' })
  })
  const free = () => {
    spy.mockRestore()
    syncBuiltinESMExports()
  }
  syncBuiltinESMExports()
  onTestFinished(free)
  return free
}
