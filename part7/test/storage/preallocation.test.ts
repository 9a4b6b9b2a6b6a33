/** A long log segment ends in zeros while it is open, and a crash leaves them there. */
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { FileStorage } from '../../src/storage.ts'

const LONG = { term: 1, command: 'x'.repeat(140_000) }
const SHORT = { term: 1, command: 'short' }
const LAST = { term: 1, command: 'y'.repeat(2_000) }

function newFolder(): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'raft-preallocation-'))
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  return folder
}

/** The second entry preallocates space, and the third one fits into it. */
function openLongLog() {
  const folder = newFolder()
  const file = join(folder, 'log')
  const storage = new FileStorage(file)
  storage.load()
  storage.saveTermAndVote(1, 0)
  expect(fs.readFileSync(file).includes(0)).toBe(false)
  const sizes = [LONG, SHORT, LAST].map((entry, i) => {
    storage.saveEntries(i + 1, [entry])
    storage.sync()
    return fs.statSync(file).size
  })
  expect(sizes[0]).toBeLessThan(141_000)
  expect(sizes[2]).toBe(sizes[1])
  /** Opens a copy of the files, as a restart after a crash would find them. */
  const afterCrash = (damage = (_bytes: Buffer, _end: number) => {}) => {
    const copy = newFolder()
    fs.cpSync(folder, copy, { recursive: true })
    const bytes = fs.readFileSync(file)
    damage(bytes, bytes.lastIndexOf('\n'))
    fs.writeFileSync(join(copy, 'log'), bytes)
    const reopened = new FileStorage(join(copy, 'log'))
    onTestFinished(() => reopened.close())
    return reopened
  }
  return { file, storage, afterCrash }
}

test('a crash loses nothing, and a clean stop leaves plain text', () => {
  const { file, storage, afterCrash } = openLongLog()
  expect(afterCrash().load().log).toEqual([LONG, SHORT, LAST])
  storage.close()
  expect(fs.readFileSync(file).includes(0)).toBe(false)
  const reopened = new FileStorage(file)
  reopened.load()
  reopened.saveEntries(4, [LAST])
  reopened.sync()
  expect(afterCrash().load().log).toEqual([LONG, SHORT, LAST, LAST])
  reopened.close()
})

test('a torn write before the zeros is dropped, but corruption is not', () => {
  const { storage, afterCrash } = openLongLog()
  const torn = afterCrash((bytes, end) => bytes.fill(0, end - (end % 512)))
  expect(torn.load().log).toEqual([LONG, SHORT])
  for (const offset of [-1_000, 0, 1_000]) {
    const corrupt = afterCrash((bytes, end) => bytes.write('?', end + offset))
    expect(() => corrupt.load()).toThrow('is corrupt')
  }
  storage.close()
})

test('a write into the zeros may lose any of its sectors', () => {
  const { file, storage, afterCrash } = openLongLog()
  const start = fs.readFileSync(file).indexOf(0)
  storage.saveEntries(4, Array(20).fill(SHORT))
  storage.sync()
  const end = fs.readFileSync(file).indexOf(0)
  const firstSector = start - (start % 512)
  const sectors = Math.ceil((end - firstSector) / 512)
  expect(sectors).toBeGreaterThanOrEqual(3)
  for (let lost = 1; lost < 2 ** sectors; lost += 1) {
    const torn = afterCrash((bytes) => {
      for (let i = 0, at = firstSector; i < sectors; i += 1, at += 512)
        if (lost & (1 << i)) bytes.fill(0, Math.max(at, start), at + 512)
    })
    expect(torn.load().log.slice(0, 3)).toEqual([LONG, SHORT, LAST])
  }
  storage.close()
})

test('a crash during a snapshot finds no zeros in the older segment', () => {
  const { storage, afterCrash } = openLongLog()
  storage.startLog({ index: 1, term: 1 }, [SHORT, LAST])
  expect(afterCrash().load().log).toEqual([LONG, SHORT, LAST])
  storage.close()
})

test('`unsynced` has the whole next write, since a student’s sync reads it', () => {
  const file = join(newFolder(), 'log')
  const storage = new FileStorage(file)
  storage.saveEntries(1, [SHORT, LAST, SHORT, LAST])
  const unsynced = Reflect.get(storage, 'unsynced')
  storage.sync()
  storage.close()
  expect(unsynced).toContain(` ${LAST.command}\n`)
  expect(fs.readFileSync(file, 'utf8')).toBe(unsynced)
})
