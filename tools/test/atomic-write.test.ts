/** A file is either fully written or left unchanged. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { writeFileAtomic } from '../src/cli/atomic-write.ts'
import { makePipe } from './pipe.ts'

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'whole '))
})
afterEach(() => rmSync(folder, { recursive: true }))

async function* failAfter(text: string): AsyncGenerator<string> {
  yield text
  throw new Error('the rest is gone')
}

test('a failed write keeps the old contents and leaves no temporary file', async () => {
  const file = join(folder, 'deep/page.html')
  await writeFileAtomic(file, ['one ', 'page'])
  await expect(writeFileAtomic(file, failAfter('another'))).rejects.toThrow(
    'the rest is gone',
  )
  expect(readFileSync(file, 'utf8')).toBe('one page')
  expect(readdirSync(join(folder, 'deep'))).toEqual(['page.html'])
})

test('a write replaces the old contents', async () => {
  const file = join(folder, 'page.html')
  await writeFileAtomic(file, ['one'])
  await writeFileAtomic(file, ['another'])
  expect(readFileSync(file, 'utf8')).toBe('another')
})

test('a named pipe is written to, not replaced', async () => {
  const pipe = join(folder, 'pipe')
  makePipe(pipe)
  const received = readFile(pipe, 'utf8')
  await writeFileAtomic(pipe, ['one ', 'page'])
  expect(await received).toBe('one page')
  expect(statSync(pipe).isFIFO()).toBe(true)
})
