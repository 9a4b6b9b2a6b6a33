// @module-tag slow
// @module-tag real-time
/** File locking, tested with real processes in real time. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { FileStorage, StorageError } from '../../src/storage.ts'
import { eventually, ServerProcess } from '../support/process-cluster.ts'

const LONG_TIMEOUT = { timeout: 60_000 }

function startServerOn(file: string): ServerProcess {
  const server = new ServerProcess({ id: 0, file, address: '127.0.0.1:0' })
  onTestFinished(() => void server.kill())
  return server
}

test(
  'a process holds the lock until it exits, however it exits',
  LONG_TIMEOUT,
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'raft-lock-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const file = join(folder, 'server-0.log')
    const holder = startServerOn(file)
    await holder.call('start', [await holder.address()])
    await eventually('a leader', () => holder.call('submit', ['kept']))
    const pid = Number(readFileSync(`${file}.pid`, 'utf8'))
    const lockError = `${file} is in use by process ${pid}. Two servers sharing a log`
    const before = readFileSync(file)

    const secondExit = await startServerOn(file).ended
    expect(secondExit).toMatchObject({
      code: 1,
      errors: expect.stringContaining(lockError),
    })
    expect(() => new FileStorage(file)).toThrow(StorageError)

    // A paused process may resume at any time and assume that it still owns the file.
    process.kill(pid, 'SIGSTOP')
    expect(() => new FileStorage(file)).toThrow(lockError)
    expect(readFileSync(file)).toEqual(before)

    await holder.kill()
    const storage = new FileStorage(file)
    expect(storage.load().log).toMatchObject([{ command: 'kept' }])
    storage.close()
  },
)
