/** A file is either fully written or left unchanged. */
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import {
  createFolderAtomic,
  writeFileAtomic,
  writeFilesAtomic,
} from '../../../src/base/cli/files/atomic-write.ts'
import { fillDiskAfter } from '../../support/full-disk.ts'
import { makePipe } from '../../support/pipe.ts'
import { tempFolder } from '../../support/temp-folder.ts'

let folder: string
beforeEach(() => {
  folder = tempFolder()
})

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

test.each<[string, (file: string, text: string) => unknown]>([
  ['writeFileAtomic', (file, text) => writeFileAtomic(file, [text])],
  ['writeFilesAtomic', (file, text) => writeFilesAtomic([[file, text]])],
])('%s keeps a mode, and follows a link even if it dangles', async (_, write) => {
  const [real, link] = [join(folder, 'real'), join(folder, 'link')]
  symlinkSync('real', link)
  await write(link, 'one')
  for (const mode of [0o600, 0o777]) {
    chmodSync(real, mode)
    await write(link, `${mode}`)
    expect(readFileSync(real, 'utf8')).toBe(`${mode}`)
    expect(statSync(real).mode & 0o777).toBe(mode)
    expect(lstatSync(link).isSymbolicLink()).toBe(true)
  }
})

test('on a full disk, none of several files changes', () => {
  const files = ['a', 'b'].map((name) => join(folder, name))
  for (const file of files) writeFileSync(file, 'old')
  fillDiskAfter(1)
  expect(() => writeFilesAtomic(files.map((file) => [file, 'new']))).toThrow(
    /^cannot write .*b, because the disk is full.*free some space/,
  )
  expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(['old', 'old'])
  expect(readdirSync(folder)).toEqual(['a', 'b'])
})

test('a folder that cannot be moved into place gives the old one back', () => {
  const [target, backup] = [join(folder, 'target'), join(folder, 'backup')]
  mkdirSync(join(target, 'mine'), { recursive: true })
  const moveAway = () => {
    renameSync(target, backup)
    return backup
  }
  // There is no draft to rename.
  expect(() => createFolderAtomic(target, () => {}, moveAway)).toThrow('ENOENT')
  expect(readdirSync(folder, { recursive: true })).toEqual(['target', 'target/mine'])
})
