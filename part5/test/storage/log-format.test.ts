/** The log's file format, and how other format versions are handled. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { FileStorage } from '../../src/storage.ts'

const folder = mkdtempSync(join(tmpdir(), 'raft-format-'))
afterAll(() => rmSync(folder, { recursive: true }))

test.each([
  [
    'later',
    '650ffcc0 34 0 {"format":3,"term":1,"votedFor":0}',
    'format 3, but this version',
  ],
  [
    'first',
    '06e72338 {"term":1,"votedFor":0}',
    'format 1; convert it to format 2 with scripts/convert-log.ts',
  ],
])('a file in a %s format is rejected and left untouched', (name, line, message) => {
  const file = join(folder, `${name}.log`)
  writeFileSync(file, `${line}\n`)
  expect(() => new FileStorage(file).load()).toThrow(
    `cannot read ${file}: it has ${message}`,
  )
  expect(readFileSync(file, 'utf8')).toBe(`${line}\n`)
})

test('the example records in the source comment match what is written', () => {
  const source = readFileSync(new URL('../../src/storage.ts', import.meta.url), 'utf8')
  const shown = [...source.matchAll(/^ \* {5}([0-9a-f]{8} .*\n)/gm)].map(
    ([, line]) => line,
  )
  const file = join(folder, 'own.log')
  const storage = new FileStorage(file)
  storage.saveTermAndVote(1, 0)
  storage.saveEntries(1, [{ term: 1, command: 'x=1' }])
  storage.sync()
  storage.close()
  const written = readFileSync(file, 'utf8')
  expect(shown.join('')).toBe(written)
  expect(written).toMatch(/^\w+ \d+ 0 {"format":2,/)
})

test.each([
  ['second', 'e42a99e7 34 0 {"format":2,"term":1,"votedFor":0}\n06e72338 {"term":1}'],
  ['shifted', 'x06e72338 {"term":1}'],
])('a %s line that resembles format 1 is reported as corruption', (name, text) => {
  const file = join(folder, `${name}.log`)
  writeFileSync(file, `${text}\n`)
  const storage = new FileStorage(file)
  expect(() => storage.load()).toThrow('corrupt')
  storage.close()
})
