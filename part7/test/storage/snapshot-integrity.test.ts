/** A snapshot is restored exactly as the state machine wrote it, or not at all. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { seeded } from 'tools/harness'
import { afterEach, beforeAll, describe, expect, test } from 'vitest'
import { Snapshots } from '../../src/snapshots.ts'
import { FileStorage, MemoryStorage, StorageError } from '../../src/storage.ts'
import { skipFsync } from '../support/skip-fsync.ts'

const LOG = [{ term: 1, command: 'x=1' }]
const replicas: Replica[] = []

type Backend = 'MemoryStorage' | 'FileStorage'

class Replica {
  readonly folder = mkdtempSync(join(tmpdir(), 'raft-integrity-'))
  readonly file = join(this.folder, 'raft.log')
  storage: MemoryStorage | FileStorage
  snapshots: Snapshots
  /** The chunks that the state machine returns from `snapshot`, or has restored. */
  chunks: string[] = []

  constructor(backend: Backend) {
    this.storage =
      backend === 'FileStorage' ? new FileStorage(this.file) : new MemoryStorage()
    this.storage.load()
    this.storage.saveEntries(1, LOG)
    this.storage.sync()
    this.snapshots = this.createSnapshots()
    replicas.push(this)
  }

  takeSnapshot(chunks: string[]): void {
    this.chunks = chunks
    const last = { ...this.snapshots.last, index: 1, term: 1 }
    this.storage.startLog(last, [])
    this.snapshots.begin(last)
    while (!this.snapshots.takeMore());
  }

  /** @returns whether the follower has installed the snapshot. */
  sendChunk({ snapshots: follower }: Replica): boolean {
    const args = { term: 1, leaderId: 0, ...this.snapshots.chunkFor(1) }
    const isComplete = follower.receive(args)
    this.snapshots.noteReceived(1, follower.receivedOf(args))
    if (isComplete) follower.install()
    return isComplete
  }

  sendSnapshot(follower: Replica): void {
    while (!this.sendChunk(follower));
  }

  /** @returns the recovered log. */
  restart(): readonly object[] {
    this.close()
    if (this.storage instanceof FileStorage) this.storage = new FileStorage(this.file)
    const { log } = this.storage.load()
    this.chunks = []
    this.snapshots = this.createSnapshots()
    this.snapshots.recover()
    return log
  }

  close(): void {
    this.snapshots.endSending(1)
    this.snapshots.discardIncoming()
    if (this.storage instanceof FileStorage) this.storage.close()
  }

  private createSnapshots(): Snapshots {
    return new Snapshots(this.storage, {
      snapshot: () => this.chunks.values(),
      restore: () => ({ add: (chunk) => this.chunks.push(chunk), end() {} }),
    })
  }
}

function removeReplicas(): void {
  for (const replica of replicas.splice(0)) {
    replica.close()
    rmSync(replica.folder, { recursive: true })
  }
}

beforeAll(skipFsync)
afterEach(removeReplicas)

function expectRestored({ chunks, snapshots }: Replica, text: string): void {
  expect(snapshots.last.index).toBe(1)
  expect(chunks.join('')).toBe(text)
  expect(chunks).not.toContain('')
  for (const chunk of chunks.slice(0, -1)) expect(chunk.at(-1)).toBe('\n')
}

describe.each<Backend>(['MemoryStorage', 'FileStorage'])('%s', (backend) => {
  const footer = '{"bytes":0,"crc32":"00000000"}\n'
  // `unit: 'binary'` would first spend a second on a table of all code points.
  const codePoint = fc.nat(0x10ffff).map((n) => String.fromCodePoint(n).toWellFormed())
  const chunk = fc.oneof(
    fc.string({ unit: codePoint }),
    fc.constantFrom('', '\n', 'a\r\nb', '\0', '\ufeff', '{', footer, '☃'.repeat(30_000)),
  )

  test('any text survives a transfer and a restart', () => {
    const property = fc.property(fc.array(chunk), (chunks) => {
      const [leader, follower] = [new Replica(backend), new Replica(backend)]
      leader.takeSnapshot(chunks)
      leader.sendSnapshot(follower)
      expectRestored(follower, chunks.join(''))
      for (const replica of [leader, follower]) {
        replica.restart()
        expectRestored(replica, chunks.join(''))
      }
    })
    const examples: [string[]][] = [[['{"count":1}']], [[]], [['']]]
    fc.assert(property.afterEach(removeReplicas), { ...seeded(60), examples })
  })

  test('an unpaired surrogate is rejected before the log is deleted', ({ skip }) => {
    skip(process.platform === 'win32', 'deletes a file that is still open')
    const replica = new Replica(backend)
    expect(() => replica.takeSnapshot(['a\n', '\ud83d\n'])).toThrow(/unpaired surrogate/)
    expect(replica.restart()).toEqual(LOG)
  })
})

describe('a snapshot that is corrupted after startup', () => {
  const text = 'balance=1000\n'.repeat(15_000)

  /** A negative position counts from the end of the file. */
  function flipBit({ file }: Replica, position: number, bit: number): void {
    const bytes = readFileSync(`${file}.snapshot-1`)
    const at = (position + bytes.length) % bytes.length
    bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << bit), at)
    writeFileSync(`${file}.snapshot-1`, bytes)
  }

  function expectTransferFails(leader: Replica, follower: Replica): void {
    expect(() => leader.sendSnapshot(follower)).toThrow(StorageError)
    expect(text.startsWith(follower.chunks.join(''))).toBe(true)
    expect(follower.restart()).toEqual(LOG)
  }

  test('never reaches a follower, whichever bit flips', () => {
    const position = fc.oneof(fc.integer({ min: -40, max: 100 }), fc.nat(text.length))
    const property = fc.property(
      position,
      fc.nat(7),
      fc.boolean(),
      (at, bit, restarts) => {
        const leader = new Replica('FileStorage')
        leader.takeSnapshot([text])
        if (restarts) leader.restart()
        flipBit(leader, at, bit)
        expectTransferFails(leader, new Replica('FileStorage'))
      },
    )
    fc.assert(property.afterEach(removeReplicas), seeded(60))
  })

  test('is detected in the middle of a transfer', () => {
    const [leader, follower] = [new Replica('FileStorage'), new Replica('FileStorage')]
    leader.takeSnapshot([text])
    leader.sendChunk(follower)
    flipBit(leader, 100_000, 0)
    expectTransferFails(leader, follower)
  })
})
