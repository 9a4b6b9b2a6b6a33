/** File locking, which keeps two servers from sharing one write-ahead log. */
import * as fs from 'node:fs'
import { StorageError } from '../storage-interface.ts'
import { tryLock, unlock } from './platform.ts'
import { syncParentDirectory } from './snapshot-file.ts'

export function openLog(file: string, flags: fs.OpenMode = 'a+'): number {
  const fd = fs.openSync(file, flags, 0o600)
  try {
    if (!fs.fstatSync(fd).isFile()) throw new StorageError(`${file} is not a file`)
    if (!tryLock(fd)) throw inUseError(file, 'another process')
    syncParentDirectory(file)
    return fd
  } catch (error) {
    fs.closeSync(fd)
    throw error
  }
}

/** Takes an exclusive lock, which the OS releases however this process exits. */
export function lock(file: string): number {
  const { O_RDWR, O_CREAT } = fs.constants
  const fd = fs.openSync(`${file}.pid`, O_RDWR | O_CREAT, 0o600)
  try {
    if (!tryLock(fd)) throw inUseError(file, describeLockHolder(file))
    fs.ftruncateSync(fd)
    fs.writeSync(fd, `${process.pid}\n`)
    return fd
  } catch (error) {
    fs.closeSync(fd)
    throw error
  }
}

export function release(lockFd: number): void {
  fs.ftruncateSync(lockFd)
  // Closing isn't enough: a child process that is being spawned shares the lock.
  unlock(lockFd)
  fs.closeSync(lockFd)
}

function describeLockHolder(file: string): string {
  const text = fs.readFileSync(`${file}.pid`, 'utf8')
  return /^\d+\n$/.test(text) ? `process ${text.trim()}` : 'another process'
}

function inUseError(file: string, holder: string): StorageError {
  return new StorageError(
    `${file} is in use by ${holder}. Two servers sharing a log could vote twice: ` +
      'stop the other process first',
  )
}
