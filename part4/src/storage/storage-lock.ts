/** File locking, which keeps two servers from sharing one write-ahead log. */
import * as fs from 'node:fs'
import { dirname } from 'node:path'
import { StorageError } from '../storage-interface.ts'
import { syncDirectory, tryLock } from './platform.ts'

/** Opens and locks the log. The OS releases the lock however this process exits. */
export function open(file: string): number {
  const fd = fs.openSync(file, 'a+', 0o600)
  try {
    if (!fs.fstatSync(fd).isFile()) throw new StorageError(`${file} is not a file`)
    if (!tryLock(fd)) throw inUseError(file)
    fs.writeFileSync(pidFilePath(file), `${process.pid}\n`)
    // Fsync the directory too, or a crash could lose a newly created file.
    syncDirectory(dirname(file))
    return fd
  } catch (error) {
    fs.closeSync(fd)
    throw error
  }
}

/** The lock is what keeps other processes out. This file only says who holds it. */
export function pidFilePath(file: string): string {
  return `${file}.pid`
}

function inUseError(file: string): StorageError {
  const text = fs.existsSync(pidFilePath(file))
    ? fs.readFileSync(pidFilePath(file), 'utf8')
    : ''
  const holder = /^\d+\n$/.test(text) ? `process ${text.trim()}` : 'another process'
  return new StorageError(
    `${file} is in use by ${holder}. Two servers sharing a log could vote twice: ` +
      'stop the other process first',
  )
}
