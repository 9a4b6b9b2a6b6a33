import {
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { Saves } from '../src/dotest/saves.ts'

let part = ''
const at = (name: string) => join(part, name)

beforeEach(() => {
  part = mkdtempSync(join(tmpdir(), 'raft-saves-'))
  for (const folder of ['src/deep', 'test']) mkdirSync(at(folder), { recursive: true })
  for (const file of ['src/raft.ts', 'raft.proto', 'test/a.test.ts']) {
    writeFileSync(at(file), '1')
  }
})

afterEach(() => rmSync(part, { recursive: true }))

test('detects in-place writes and saves by rename', async () => {
  const saves = new Saves(part)
  writeFileSync(at('src/raft.ts'), 'written in place')
  expect(await saves.next()).toEqual([at('src/raft.ts')])
  writeFileSync(at('src/raft.ts.new'), 'renamed')
  renameSync(at('src/raft.ts.new'), at('src/raft.ts'))
  expect(await saves.next()).toEqual([at('src/raft.ts')])
  writeFileSync(at('test/a.test.ts'), 'another')
  expect(await saves.next()).toEqual([at('test/a.test.ts')])
})

test('detects saves in subfolders, including new ones', async () => {
  const saves = new Saves(part)
  writeFileSync(at('src/deep/gate.ts'), '1')
  expect(await saves.next()).toEqual([at('src/deep/gate.ts')])
  mkdirSync(at('test/new'))
  writeFileSync(at('test/new/b.test.ts'), '1')
  expect(await saves.next()).toEqual([at('test/new/b.test.ts')])
})

test('reports files that are saved together as one change', async () => {
  const saves = new Saves(part)
  writeFileSync(at('src/raft.ts'), '22')
  writeFileSync(at('raft.proto'), '22')
  expect(await saves.next()).toHaveLength(2)
})

test('ignores editors’ temporary files and half-finished saves', async () => {
  const saves = new Saves(part)
  for (const name of ['4913', '.raft.ts.swp', 'raft.ts~', '#raft.ts#', 'raft.ts.tmp']) {
    writeFileSync(at(`src/${name}`), 'not a source')
  }
  symlinkSync('nobody@nowhere:1', at('src/.#raft.ts'))
  // One file is truncated before its write, and one is moved before its replacement.
  writeFileSync(at('src/raft.ts'), '')
  renameSync(at('raft.proto'), at('raft.proto~'))
  writeFileSync(at('test/a.test.ts'), 'saved')
  expect(await saves.next()).toEqual([at('test/a.test.ts')])
  writeFileSync(at('src/raft.ts'), 'whole again')
  expect(await saves.next()).toEqual([at('src/raft.ts')])
})
