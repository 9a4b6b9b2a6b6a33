import fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { PowerFailureDisk } from '../../../src/sim/explore/storage/power-failure-disk.ts'
import { inTempDirectory } from '../../../src/sim/explore/storage/wal-scenario.ts'

type Write = (fd: number, path: string) => void

/** What a power failure can leave of a file that held "ab" before the write. */
function contentsAfter(write: Write): string[] {
  return inTempDirectory((directory) => {
    const disk = new PowerFailureDisk(directory)
    const path = join(directory, 'log')
    disk.run(() => {
      const fd = fs.openSync(path, 'w')
      fs.writeSync(fd, 'ab')
      fs.fsyncSync(fd)
      fs.fsyncSync(fs.openSync(directory, 'r'))
      write(fd, path)
    })
    return [...disk.survivingStates()].map((files) => String(files.get('log')))
  })
}

test.each<[string, Write]>([
  ['a string at a position', (fd) => fs.writeSync(fd, 'cd', 2)],
  ['part of a buffer', (fd) => fs.writeSync(fd, Buffer.from('xbcdx'), 1, 3, 1)],
  ['writevSync', (fd) => fs.writevSync(fd, [Buffer.from('c'), Buffer.from('d')])],
  ['appendFileSync to a descriptor', (fd) => fs.appendFileSync(fd, 'cd')],
  ['appendFileSync to a path', (_, path) => fs.appendFileSync(path, '6364', 'hex')],
  ['writeFileSync to a descriptor', (fd) => fs.writeFileSync(fd, 'cd')],
  ['writeFileSync to a path', (_, path) => fs.writeFileSync(path, 'cd', { flag: 'a' })],
])('a write is durable only once it is synced: %s', (_, write) => {
  expect(contentsAfter(write)).toEqual(expect.arrayContaining(['ab', 'abc', 'abcd']))
  const synced = contentsAfter((fd, path) => {
    write(fd, path)
    fs.fdatasyncSync(fd)
  })
  expect(synced).toEqual(['abcd'])
})

test('the flush option syncs a file', () => {
  expect(
    contentsAfter((_, path) => fs.appendFileSync(path, 'cd', { flush: true })),
  ).toEqual(['abcd'])
})
