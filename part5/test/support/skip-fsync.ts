import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

/**
 * Turns fsync off, for tests that use real files but can't tell whether they were flushed.
 * One flush can take 20 ms. write-ahead-log.test.ts checks that the storage calls fsync.
 *
 * @returns a function that turns it back on, which `beforeAll` runs after the tests.
 */
export function skipFsync(): () => void {
  const { fsyncSync, fdatasyncSync } = fs
  replaceInFs({ fsyncSync: () => {}, fdatasyncSync: () => {} })
  return () => replaceInFs({ fsyncSync, fdatasyncSync })
}

function replaceInFs(functions: Partial<typeof fs>): void {
  Object.assign(fs, functions)
  syncBuiltinESMExports()
}
