// @module-tag real-time
import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { FileWatcher } from '../../../src/course/dotest/watch/file-watcher.ts'
import { tempFolder } from '../../support/temp-folder.ts'

let partDir = ''
const pathTo = (name: string) => join(partDir, name)

beforeEach(() => {
  partDir = tempFolder({ 'src/raft.ts': '1', 'raft.proto': '1', 'test/a.test.ts': '1' })
  mkdirSync(pathTo('src/deep'))
})

test('detects in-place writes and saves by rename', async () => {
  const watcher = new FileWatcher(partDir)
  writeFileSync(pathTo('src/raft.ts'), 'written in place')
  expect(await watcher.next()).toEqual([pathTo('src/raft.ts')])
  writeFileSync(pathTo('src/raft.ts.new'), 'renamed')
  renameSync(pathTo('src/raft.ts.new'), pathTo('src/raft.ts'))
  expect(await watcher.next()).toEqual([pathTo('src/raft.ts')])
  writeFileSync(pathTo('test/a.test.ts'), 'another')
  expect(await watcher.next()).toEqual([pathTo('test/a.test.ts')])
})

test('detects saves in subfolders, including new ones', async () => {
  const watcher = new FileWatcher(partDir)
  writeFileSync(pathTo('src/deep/gate.ts'), '1')
  expect(await watcher.next()).toEqual([pathTo('src/deep/gate.ts')])
  mkdirSync(pathTo('test/new'))
  writeFileSync(pathTo('test/new/b.test.ts'), '1')
  expect(await watcher.next()).toEqual([pathTo('test/new/b.test.ts')])
})

test('reports files that are saved together as one change', async () => {
  const watcher = new FileWatcher(partDir)
  writeFileSync(pathTo('src/raft.ts'), '22')
  writeFileSync(pathTo('raft.proto'), '22')
  expect(await watcher.next()).toHaveLength(2)
})

test('ignores editors’ temporary files and half-finished saves', async () => {
  const watcher = new FileWatcher(partDir)
  for (const name of ['4913', '.raft.ts.swp', 'raft.ts~', '#raft.ts#', 'raft.ts.tmp']) {
    writeFileSync(pathTo(`src/${name}`), 'not a source')
  }
  symlinkSync('nobody@nowhere:1', pathTo('src/.#raft.ts'))
  // One file is truncated before its write, and one is moved before its replacement.
  writeFileSync(pathTo('src/raft.ts'), '')
  renameSync(pathTo('raft.proto'), pathTo('raft.proto~'))
  writeFileSync(pathTo('test/a.test.ts'), 'saved')
  expect(await watcher.next()).toEqual([pathTo('test/a.test.ts')])
  writeFileSync(pathTo('src/raft.ts'), 'whole again')
  expect(await watcher.next()).toEqual([pathTo('src/raft.ts')])
})
