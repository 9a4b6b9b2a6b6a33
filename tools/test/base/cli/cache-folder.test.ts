import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { cacheFolder } from '../../../src/base/cli/files/writable.ts'
import { tempFolder } from '../../support/temp-folder.ts'

test("a read-only checkout's cache is copied, and the copy is writable", () => {
  const root = tempFolder({ 'tools/dist/cache/a/build/code.js': 'cached' })
  const paths = ['build/code.js', 'build', '.']
  const setModes = (mode: number) => {
    for (const path of paths) fs.chmodSync(join(root, 'tools/dist/cache/a', path), mode)
  }
  setModes(0o555)
  // Root could write there anyway.
  const access = vi.spyOn(fs, 'accessSync').mockImplementation(() => {
    throw new Error('read-only')
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    access.mockRestore()
    syncBuiltinESMExports()
    setModes(0o755)
  })
  const copy = cacheFolder('a', root, tempFolder())
  expect(copy.startsWith(root)).toBe(false)
  expect(fs.readFileSync(join(copy, 'build/code.js'), 'utf8')).toBe('cached')
  for (const path of paths)
    expect(fs.statSync(join(copy, path)).mode & 0o200, path).toBe(0o200)
})
