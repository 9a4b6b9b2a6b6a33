/**
 * Fault injection at every byte of the log: truncation, lost sectors and bit flips.
 * Either all acknowledged data is recovered, or a StorageError reports the offset and
 * the file is left untouched.
 */
import fs, { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import * as fc from 'fast-check'
import { seeded } from 'tools/harness'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { FileStorage, MemoryStorage, StorageError } from '../../src/storage.ts'

const SECTOR_BYTES = 512

// Use a RAM disk if there is one, because a shared disk is slow.
const tempRoot = existsSync('/dev/shm') ? '/dev/shm' : tmpdir()
let folder: string
/** All cases share one open file. Each load rereads it from the start. */
let file: string
const { fsyncSync, fdatasyncSync } = fs
let fileStorage: FileStorage
let fd: number

// These tests simulate power failures themselves, so real fsyncs are unnecessary.
beforeAll(() => {
  folder = mkdtempSync(join(tempRoot, 'raft-damage-'))
  file = join(folder, 'case.log')
  stubFsync({ fsyncSync: () => {}, fdatasyncSync: () => {} })
  fileStorage = new FileStorage(file)
  fd = fs.openSync(file, 'r+')
})

afterAll(() => {
  fs.closeSync(fd)
  fileStorage.close()
  stubFsync({ fsyncSync, fdatasyncSync })
  rmSync(folder, { recursive: true })
})

function stubFsync(syncs: Partial<typeof fs>): void {
  Object.assign(fs, syncs)
  syncBuiltinESMExports()
}

/** The records of one fsync: a vote in the next term, or entries. */
interface Write {
  readonly isVote: boolean
  /** How many existing entries these overwrite. */
  readonly overwrites: number
  readonly commands: readonly string[]
}

/**
 * Any code point except a surrogate. fast-check's `unit: 'binary'` would first build a
 * table of all code points, which takes most of a second.
 */
const SURROGATES = { first: 0xd800, count: 0x800 }
const unit = fc
  .nat(0x10ffff - SURROGATES.count)
  .map((n) => String.fromCodePoint(n < SURROGATES.first ? n : n + SURROGATES.count))

/** Arbitrary text, sometimes spanning several sectors. */
const command = fc.oneof(
  { weight: 3, arbitrary: fc.string({ unit, maxLength: 40 }) },
  { weight: 1, arbitrary: fc.nat(3_000).map((length) => 'long ☃ '.repeat(length / 7)) },
)
const histories = fc.array(
  fc.record<Write>({
    isVote: fc.boolean(),
    overwrites: fc.nat(2),
    commands: fc.array(command, { minLength: 1, maxLength: 8 }),
  }),
  { minLength: 1, maxLength: 8 },
)

interface WrittenLog {
  readonly bytes: Buffer
  /** The file's length after each fsync. */
  readonly syncs: readonly number[]
  /** The expected state after each record, keyed by the record's end offset. */
  readonly states: ReadonlyMap<number, object>
}

function writeLog(writes: readonly Write[]): WrittenLog {
  const memory = new MemoryStorage()
  load(Buffer.alloc(0))
  const states: object[] = [{ ...memory.load() }]
  const syncs = [0]
  writes.forEach(({ isVote, overwrites, commands }, i) => {
    if (isVote) {
      for (const storage of [fileStorage, memory]) storage.saveTermAndVote(i + 1, i % 5)
      states.push({ ...memory.load() })
    } else {
      const first = Math.max(1, memory.load().log.length + 1 - overwrites)
      const entries = commands.map((text) => ({ command: text, term: i }))
      fileStorage.saveEntries(first, entries)
      fileStorage.sync()
      entries.forEach((entry, k) => {
        memory.saveEntries(first + k, [entry])
        memory.sync()
        states.push({ ...memory.load() })
      })
    }
    syncs.push(statSync(file).size)
  })
  const bytes = readFileSync(file)
  let end = 0
  const ends = states.map((state, i) => {
    if (i > 0) end = bytes.indexOf(10, end) + 1
    return [end, state] as const
  })
  return { bytes, syncs, states: new Map(ends) }
}

/** A log that has every kind of record, but is short enough to test every byte. */
const SHORT_HISTORY: readonly Write[] = Array.from({ length: 12 }, (_, i) => ({
  isVote: i % 4 === 3,
  overwrites: i % 3,
  commands: ['', 'x=1', 'not ASCII ☃, "quoted"\n', `a longer one ${i}`].slice(i % 3),
}))

/** A single write that spans several sectors. */
const ONE_WRITE: Write = {
  isVote: false,
  overwrites: 0,
  commands: Array(30).fill('of one write'),
}

/** Simulates a restart with these bytes in the file. */
function load(bytes: Buffer): object {
  fs.writeSync(fd, bytes, 0, bytes.length, 0)
  if (fs.fstatSync(fd).size > bytes.length) fs.ftruncateSync(fd, bytes.length)
  return { ...fileStorage.load() }
}

/**
 * Expects the load to fail, report the offset and leave the file untouched. This runs so
 * often that calls to `expect` would dominate the test's time.
 */
function expectCorruptionError(bytes: Buffer, offset?: number): void {
  let error: unknown
  try {
    load(bytes)
  } catch (thrown) {
    error = thrown
  }
  const location = offset === undefined ? '' : `${offset}: expected`
  const expectedMessage = `StorageError: ${file} is corrupt at byte ${location}`
  const isRejected =
    error instanceof StorageError && `${error}`.startsWith(expectedMessage)
  if (isRejected && fileEquals(bytes)) return
  throw new Error(
    `expected "${expectedMessage}" and an unchanged file, but got: ${error}`,
  )
}

/** Whether the file contains exactly these bytes. */
function fileEquals(bytes: Buffer): boolean {
  const found = Buffer.alloc(bytes.length + 1)
  const count = fs.readSync(fd, found, 0, found.length, 0)
  return found.subarray(0, count).equals(bytes)
}

/** Equivalent to `toEqual`, which is slower than the load itself. */
function expectState(state: object, expected: object | undefined): void {
  if (!isDeepStrictEqual(state, expected)) expect(state).toEqual(expected)
}

function recordStart({ bytes }: WrittenLog, offset: number): number {
  return bytes.subarray(0, offset).lastIndexOf(10) + 1
}

/** The file's bytes if some sectors after `synced` were never written. */
function withLostSectors(
  bytes: Buffer,
  synced: number,
  bytesPerSector: number,
  isLost: (sector: number) => boolean,
): Buffer {
  const torn = Buffer.from(bytes)
  const first = Math.floor(synced / bytesPerSector)
  for (let sector = first; sector * bytesPerSector < bytes.length; sector += 1) {
    const from = Math.max(synced, sector * bytesPerSector)
    if (isLost(sector)) torn.subarray(from, (sector + 1) * bytesPerSector).fill(0)
  }
  return torn
}

test('a file truncated at any byte is read up to its last complete record', () => {
  const { bytes, states } = writeLog(SHORT_HISTORY)
  let end = 0
  for (let length = 0; length <= bytes.length; length += 1) {
    if (states.has(length)) end = length
    expectState(load(bytes.subarray(0, length)), states.get(end))
    // The torn record was removed, so the next one starts on a new line.
    expect(statSync(file).size).toBe(end)
  }
  expect(end).toBe(bytes.length)
})

test('a flipped bit is detected in every byte', () => {
  expectFlipsDetected((at) => [at % 8])
})

test('any single bit flip is detected', { tags: 'slow' }, () => {
  expectFlipsDetected(() => [0, 1, 2, 3, 4, 5, 6, 7])
})

function expectFlipsDetected(bitsToFlip: (at: number) => number[]): void {
  const log = writeLog(SHORT_HISTORY)
  for (let at = 0; at < log.bytes.length; at += 1) {
    for (const bit of bitsToFlip(at)) {
      const corrupt = Buffer.from(log.bytes)
      corrupt[at] = (corrupt[at] as number) ^ (1 << bit)
      expectCorruptionError(corrupt, recordStart(log, at))
    }
  }
}

/** Checks a property on a few inputs, and in a slow test on many. */
function propertyTest(name: string, check: (runs: number) => void): void {
  test(name, () => check(30))
  test(`${name}, at full size`, { tags: 'slow' }, () => check(300))
}

propertyTest('any overwritten bytes are detected', (runs) => {
  const corruptions = fc.record({
    at: fc.double({ min: 0, max: 0.999, noNaN: true }),
    others: fc.array(fc.integer({ min: 1, max: 255 }), { minLength: 1, maxLength: 600 }),
  })
  fc.assert(
    fc.property(histories, corruptions, (writes, { at, others: newBytes }) => {
      const log = writeLog(writes)
      const start = Math.floor(at * log.bytes.length)
      const corrupt = Buffer.from(log.bytes)
      newBytes.slice(0, corrupt.length - start).forEach((byte, i) => {
        corrupt[start + i] = byte
      })
      fc.pre(!corrupt.equals(log.bytes))
      expectCorruptionError(corrupt)
    }),
    seeded(runs),
  )
})

for (const bytesPerSector of [SECTOR_BYTES, 4_096]) {
  propertyTest(
    `recovers from a power failure that loses any ${bytesPerSector}-byte sectors of a write`,
    (runs) => {
      const losses = fc.record({
        seed: fc.array(fc.boolean(), { minLength: 1, maxLength: 60 }),
        /** The file may have its old length, or any length that it reached since. */
        length: fc.option(fc.double({ min: 0, max: 1, noNaN: true })),
      })
      fc.assert(
        fc.property(histories, losses, (writes, { seed: pattern, length }) => {
          const { bytes, states, syncs } = writeLog(writes)
          const synced = syncs.at(-2) as number
          const end = Math.round(synced + (length ?? 1) * (bytes.length - synced))
          const isLost = (sector: number) => pattern[sector % pattern.length] as boolean
          const torn = withLostSectors(bytes, synced, bytesPerSector, isLost)
          const state = load(torn.subarray(0, end))
          const keptBytes = statSync(file).size
          expect(keptBytes).toBeGreaterThanOrEqual(synced)
          expectState(state, states.get(keptBytes))
          // The recovered file is still usable.
          fileStorage.saveTermAndVote(99, 3)
          const next = { ...state, currentTerm: 99, votedFor: 3 }
          expectState({ ...fileStorage.load() }, next)
        }),
        seeded(runs),
      )
    },
  )
}

propertyTest(
  'the loss of fsynced sectors is detected, whatever else is lost',
  (runs) => {
    const losses = fc.array(fc.boolean(), { minLength: 1, maxLength: 60 })
    fc.assert(
      fc.property(histories, losses, (writes, lost) => {
        const { bytes, syncs } = writeLog(writes)
        const synced = syncs.at(-2) as number
        // The last write starts in a surviving sector, so its header reveals the loss.
        const firstKept = Math.floor(synced / SECTOR_BYTES)
        const isLost = (sector: number) =>
          sector < firstKept && (lost[sector % lost.length] as boolean)
        const torn = withLostSectors(bytes, 0, SECTOR_BYTES, isLost)
        fc.pre(!torn.equals(bytes))
        expectCorruptionError(torn)
      }),
      seeded(runs),
    )
  },
)

test('zeros that do not fill whole sectors are reported as corruption', () => {
  const log = writeLog([ONE_WRITE])
  const [from, to] = [SECTOR_BYTES, 2 * SECTOR_BYTES]
  for (let at = from + 1; at < to; at += 1) {
    const beginsLate = Buffer.from(log.bytes).fill(0, at, to)
    // A write may start in the middle of a sector.
    if (!log.states.has(at)) expectCorruptionError(beginsLate, recordStart(log, at))
    const endsEarly = Buffer.from(log.bytes).fill(0, from, at)
    expectCorruptionError(endsEarly, recordStart(log, from))
  }
})

test('corruption in any record after lost sectors is detected', () => {
  const log = writeLog([ONE_WRITE])
  const torn = withLostSectors(log.bytes, 0, SECTOR_BYTES, (sector) => sector === 1)
  const intactStart = torn.indexOf('\n', 2 * SECTOR_BYTES) + 1
  for (let at = intactStart; at < torn.length; at += 1) {
    const corrupt = Buffer.from(torn)
    corrupt[at] = (corrupt[at] as number) ^ 1
    expectCorruptionError(corrupt, recordStart(log, SECTOR_BYTES))
  }
})

test('recovers when sectors are lost after a megabyte of intact data', () => {
  const long: Write = { isVote: false, overwrites: 0, commands: ['x'.repeat(1_200_000)] }
  const log = writeLog([long, ONE_WRITE])
  const first = Math.ceil((log.syncs[1] as number) / SECTOR_BYTES)
  for (const lost of [first, first + 1, first + 2]) {
    load(withLostSectors(log.bytes, 0, SECTOR_BYTES, (sector) => sector === lost))
    expect(statSync(file).size).toBe(recordStart(log, lost * SECTOR_BYTES))
  }
})

test('a file that is not a log is rejected', () => {
  const nonLogs = fc.oneof(
    fc.uint8Array({ minLength: 1, maxLength: 2_000 }).map((bytes) => Buffer.from(bytes)),
    fc.string({ unit, minLength: 1 }).map((text) => Buffer.from(text)),
    fc.json().map((text) => Buffer.from(text)),
  )
  fc.assert(
    fc.property(nonLogs, (bytes) => {
      // A torn first write can leave a few hex digits or a sector of zeros.
      fc.pre(!/^[0-9a-f]{1,8}$|^\0+$/.test(bytes.toString('latin1')))
      expectCorruptionError(bytes, 0)
    }),
    seeded(200),
  )
})

test('a large file with no newline that is not a log is rejected', () => {
  expectCorruptionError(Buffer.alloc(10_000_000, 'something else '), 0)
})

test.each(['0', '00000000 ', '00000000', '00000000 0 0 ', '\r'])(
  'the line %j is rejected',
  (line) => {
    expectCorruptionError(Buffer.from(`${line}\n`), 0)
    const { bytes } = writeLog(SHORT_HISTORY)
    expectCorruptionError(Buffer.concat([bytes, Buffer.from(`${line}\n`)]), bytes.length)
  },
)

test('a truncated record after a stray byte is rejected', () => {
  const { bytes } = writeLog(SHORT_HISTORY)
  const truncated = Buffer.from(' 00000000 30 0 {"term":1')
  expectCorruptionError(Buffer.concat([bytes, truncated]), bytes.length)
})

test('lost fsynced data is detected even if only the end of a later write survives', () => {
  const { bytes, syncs } = writeLog([
    {
      isVote: false,
      overwrites: 0,
      commands: Array(20).fill('in the first write'.repeat(5)),
    },
    {
      isVote: false,
      overwrites: 0,
      commands: Array(20).fill('in the second one'.repeat(5)),
    },
  ])
  const boundary = syncs[1] as number
  const isLost = (sector: number) => Math.abs(sector * SECTOR_BYTES - boundary) < 1_000
  const torn = withLostSectors(bytes, 0, SECTOR_BYTES, isLost)
  expect(torn.subarray(boundary - 10, boundary + 10)).toEqual(Buffer.alloc(20))
  expectCorruptionError(torn)
})

test('truncation of fsynced records at the end of the file is undetectable', () => {
  const { bytes, states, syncs } = writeLog(SHORT_HISTORY)
  expect(load(bytes.subarray(0, syncs[3]))).toEqual(states.get(syncs[3] as number))
})
