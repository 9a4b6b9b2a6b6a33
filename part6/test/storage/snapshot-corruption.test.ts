/**
 * Corrupt snapshot files. Either the server falls back to an older snapshot with a
 * warning, or a StorageError explains the problem. In both cases no file is modified.
 */
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import * as fc from 'fast-check'
import { seeded } from 'tools/harness'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import type { LogEntry, Position } from '../../src/raft.ts'
import { SnapshotFileReader } from '../../src/storage/snapshot-file.ts'
import { FileStorage, type PersistentState, StorageError } from '../../src/storage.ts'
import { skipFsync } from '../support/skip-fsync.ts'

// Use a RAM disk if there is one, because a shared disk is slow.
const tempRoot = existsSync('/dev/shm') ? '/dev/shm' : tmpdir()
const EARLIER_SNAPSHOT: Position = { index: 3, term: 1 }
const LATEST_SNAPSHOT: Position = { index: 6, term: 2 }

let folder: string
let file: string
let latestFile: string

beforeAll(skipFsync)
afterAll(() => rmSync(folder, { recursive: true }))

/** Each test starts with a snapshot up to entry 6 and a log that continues from it. */
beforeEach(() => {
  if (folder) rmSync(folder, { recursive: true })
  folder = mkdtempSync(join(tempRoot, 'raft-snapshot-'))
  file = join(folder, 'raft.log')
  latestFile = `${file}.snapshot-6`
})

const entriesAfter = (index: number, ...terms: number[]): LogEntry[] =>
  terms.map((term, i) => ({ command: `${index + 1 + i} of ${term}`, term }))

function takeSnapshot(storage: FileStorage, last: Position): void {
  storage.startLog(last, [])
  const snapshot = storage.beginSnapshot(last)
  snapshot.write(`{"x":"☃ up to ${last.index}"}\n`)
  snapshot.write('{"y":""}\n')
  snapshot.end()
}

/** @param keeps whether the earlier snapshot and its log segment are kept. */
function writeSnapshots(keeps: 'the earlier one, too' | 'the latest'): void {
  const storage = new FileStorage(file)
  storage.load()
  storage.saveTermAndVote(2, 1)
  storage.saveEntries(1, entriesAfter(0, 1, 1, 1))
  takeSnapshot(storage, EARLIER_SNAPSHOT)
  storage.saveEntries(4, entriesAfter(3, 1, 2, 2))
  storage.sync()
  const savedFiles = readdirSync(folder).filter((name) => !name.endsWith('.pid'))
  for (const name of savedFiles)
    copyFileSync(join(folder, name), join(folder, `kept-${name}`))
  takeSnapshot(storage, LATEST_SNAPSHOT)
  storage.saveEntries(7, entriesAfter(6, 2))
  storage.sync()
  storage.close()
  for (const name of savedFiles) {
    const copy = join(folder, `kept-${name}`)
    // As if the server crashed before deleting the obsolete files.
    if (keeps !== 'the latest') copyFileSync(copy, join(folder, name))
    rmSync(copy)
  }
}

/** Simulates a restart, and returns the recovered state. */
function load(): PersistentState & { readonly snapshot: string | null } {
  const storage = new FileStorage(file)
  try {
    const state = storage.load()
    const reader = storage.openSnapshot()
    const snapshot = reader?.read(0).data ?? null
    reader?.close()
    return { ...state, snapshot }
  } finally {
    storage.close()
  }
}

function readAllFiles(): Record<string, string> {
  const names = readdirSync(folder).filter((name) => !name.endsWith('.pid'))
  return Object.fromEntries(
    names.map((name) => [name, readFileSync(join(folder, name), 'hex')]),
  )
}

/** Expects startup to fail without changing any file. @returns the error message. */
function expectStartupError(): string {
  const before = readAllFiles()
  let message: string | null = null
  try {
    load()
  } catch (error) {
    if (!(error instanceof StorageError)) throw error
    message = error.message
  }
  expect(message).not.toBeNull()
  expect(readAllFiles()).toEqual(before)
  return message as unknown as string
}

function flipBit(bytes: Buffer, at: number, bit: number): Buffer {
  const corrupt = Buffer.from(bytes)
  corrupt[at] = (corrupt[at] as number) ^ (1 << bit)
  return corrupt
}

/** @throws Error if the snapshot is corrupt. */
function checkSnapshot(bytes: Buffer): void {
  writeFileSync(latestFile, bytes)
  const reader = new SnapshotFileReader(latestFile)
  try {
    reader.check()
  } finally {
    reader.close()
  }
}

test('a server recovers the snapshot that it wrote', () => {
  writeSnapshots('the latest')
  expect(load()).toMatchObject({
    currentTerm: 2,
    votedFor: 1,
    base: LATEST_SNAPSHOT,
    log: entriesAfter(6, 2),
    remark: null,
    snapshot: '{"x":"☃ up to 6"}\n{"y":""}\n',
  })
})

test('any single bit flip in a snapshot is detected', () => {
  writeSnapshots('the latest')
  const intact = readFileSync(latestFile)
  expect(() => checkSnapshot(intact)).not.toThrow()
  for (let at = 0; at < intact.length; at += 1) {
    for (let bit = 0; bit < 8; bit += 1) {
      const corrupt = flipBit(intact, at, bit)
      expect(() => checkSnapshot(corrupt), `bit ${bit} of byte ${at}`).toThrow(/^it /)
    }
  }
})

test('a snapshot that is truncated at any byte, or has extra bytes, is rejected', () => {
  writeSnapshots('the latest')
  const intact = readFileSync(latestFile)
  for (let length = 0; length < intact.length; length += 1) {
    const truncated = intact.subarray(0, length)
    expect(() => checkSnapshot(truncated), `of ${length} bytes`).toThrow(/^it /)
  }
  for (const extra of ['\0', '\n', ' ', '{}\n', intact.toString()]) {
    expect(() => checkSnapshot(Buffer.concat([intact, Buffer.from(extra)]))).toThrow(
      /^it /,
    )
  }
})

/** A corruption: some bytes are overwritten, or the file is truncated. */
const corruptions = fc.oneof(
  fc.record({ at: fc.nat(), bit: fc.nat(7) }).map(
    ({ at, bit }) =>
      (bytes: Buffer) =>
        flipBit(bytes, at % bytes.length, bit),
  ),
  fc.nat().map((length) => (bytes: Buffer) => bytes.subarray(0, length % bytes.length)),
  fc
    .record({ from: fc.nat(), length: fc.integer({ min: 1, max: 600 }) })
    .map(({ from, length }) => (bytes: Buffer) => {
      const start = from % bytes.length
      return Buffer.from(bytes).fill(0, start, Math.min(start + length, bytes.length))
    }),
)

test('a server does not start if its only snapshot is corrupt', () => {
  writeSnapshots('the latest')
  const intact = readFileSync(latestFile)
  fc.assert(
    fc.property(corruptions, (corruption) => {
      writeFileSync(latestFile, corruption(intact))
      expect(expectStartupError()).toContain(`${latestFile} cannot be used: it `)
    }),
    seeded(100),
  )
})

test('a server falls back to an older intact snapshot and the log after it', () => {
  writeSnapshots('the earlier one, too')
  const before = readAllFiles()
  const intact = readFileSync(latestFile)
  fc.assert(
    fc.property(corruptions, (corruption) => {
      for (const [name, bytes] of Object.entries(before)) {
        writeFileSync(join(folder, name), Buffer.from(bytes, 'hex'))
      }
      const corrupt = corruption(intact)
      writeFileSync(latestFile, corrupt)
      const { remark, ...state } = load()
      expect(remark).toContain(`${latestFile} cannot be used: it `)
      expect(state).toMatchObject({
        currentTerm: 2,
        votedFor: 1,
        base: EARLIER_SNAPSHOT,
        log: entriesAfter(3, 1, 2, 2, 2),
        snapshot: '{"x":"☃ up to 3"}\n{"y":""}\n',
      })
      // The corrupt file is kept for inspection.
      expect(readFileSync(latestFile).equals(corrupt)).toBe(true)
    }),
    seeded(50),
  )
})

test('a server cannot fall back to an older snapshot if the log after it is gone', () => {
  writeSnapshots('the earlier one, too')
  rmSync(`${file}.1`)
  writeFileSync(latestFile, flipBit(readFileSync(latestFile), 80, 0))
  const message = expectStartupError()
  expect(message).toContain(`${latestFile} cannot be used: it is corrupt`)
  expect(message).toContain(
    `${file}.2 depends on a snapshot that is missing, or is out of date`,
  )
})

test('a server does not start if both snapshots are corrupt', () => {
  writeSnapshots('the earlier one, too')
  for (const index of [EARLIER_SNAPSHOT.index, LATEST_SNAPSHOT.index]) {
    const path = `${file}.snapshot-${index}`
    writeFileSync(path, flipBit(readFileSync(path), 80, 0))
  }
  expect(expectStartupError()).toContain(`${latestFile} cannot be used: it is corrupt`)
})

test('a server does not start without the snapshot that its log depends on', () => {
  writeSnapshots('the latest')
  rmSync(latestFile)
  expect(expectStartupError()).toContain('depends on a snapshot that is missing')
})

test('a server does not start with a snapshot but no log', () => {
  writeSnapshots('the latest')
  for (const name of readdirSync(folder)) {
    if (/\.log(\.\d+)?$/.test(name)) rmSync(join(folder, name))
  }
  expect(expectStartupError()).toContain(`${file} is missing, but a snapshot exists`)
})

/** An intact snapshot with a different header. */
function withHeader(header: object): Buffer {
  const [, ...lines] = readFileSync(latestFile, 'utf8').split('\n')
  const text = [JSON.stringify(header), ...lines.slice(0, -2), ''].join('\n')
  const checksum = crc32(text).toString(16).padStart(8, '0')
  const bytes = Buffer.byteLength(lines.slice(0, -2).join('\n')) + 1
  return Buffer.from(`${text}${JSON.stringify({ bytes, crc32: checksum })}\n`)
}

const HEADER = { format: 3, lastIncludedIndex: 6, lastIncludedTerm: 2 }

test.each([
  [
    'in a newer format',
    { ...HEADER, format: 4 },
    'has format 4, but this version reads 3',
  ],
  [
    'in an older format',
    { ...HEADER, format: 2 },
    'has format 2, but this version reads 3',
  ],
  ['with a non-numeric format', { ...HEADER, format: 'x' }, 'has no format version'],
  ['with no format', { ...HEADER, format: undefined }, 'has no format version'],
  ['for another entry', { ...HEADER, lastIncludedIndex: 7 }, 'belongs to entry 7'],
])('a snapshot %s is rejected with a clear message', (_, header, message) => {
  writeSnapshots('the latest')
  expect(() => checkSnapshot(withHeader(HEADER))).not.toThrow()
  writeFileSync(latestFile, withHeader(header))
  expect(expectStartupError()).toContain(`${latestFile} cannot be used: it ${message}`)
})
