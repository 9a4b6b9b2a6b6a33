/** Encodes and decodes write-ahead log records. FileStorage describes the format. */
import * as fs from 'node:fs'
import { crc32 } from 'node:zlib'
import type { StorageRecord } from './storage-replay.ts'

const NEWLINE = 10
const CHECKSUM_LENGTH = 8
const HEADER_PATTERN = /^[0-9a-f]{8} (\d{1,9}) (\d{1,16}) /
const TRUNCATED_HEADER_PATTERN =
  /^(?:[0-9a-f]{0,8}|[0-9a-f]{8} (?:\d{0,9}|\d{1,9} \d{0,16}))(?:\0|$)/
const MAX_HEADER_LENGTH = 40
/** The file format version, stored in the first record. */
export const FORMAT = 2
/** Format 1 had no lengths. */
const FORMAT_1 = /^[0-9a-f]{8} \{/
/** The unit that a disk writes atomically. */
const SECTOR_BYTES = 512
const BUFFER_BYTES = 2 ** 20

export function format(record: object, offset: number, synced: number): string {
  const json = JSON.stringify(record)
  const text = `${Buffer.byteLength(json)} ${synced} ${json}`
  const digits = checksum(text, offset).toString(16).padStart(CHECKSUM_LENGTH, '0')
  return `${digits} ${text}\n`
}

/** Seeded with the offset, so that a record is valid only where it was written. */
function checksum(text: string, offset: number): number {
  return crc32(text, offset % 2 ** 32)
}

/** A parsed record header. All values are in bytes. */
interface RecordHeader {
  readonly length: number
  /** The offset just past the record's newline. */
  readonly end: number
  /** How much of the file had been fsynced when the record was written. */
  readonly synced: number
}

const TRUNCATED_HEADER: RecordHeader = {
  length: 0,
  end: Number.POSITIVE_INFINITY,
  synced: 0,
}

/** Reads a file's records, holding only one chunk of the file in memory at a time. */
export class RecordReader {
  readonly size: number
  private readonly fd: number
  private buffer = Buffer.alloc(0)
  private bufferStart = 0

  constructor(fd: number) {
    this.fd = fd
    this.size = fs.fstatSync(fd).size
  }

  /** The record at `offset`, or null if there is no intact one. */
  at(offset: number): { readonly record: StorageRecord; readonly end: number } | null {
    const header = this.headerAt(offset)
    if (!header || header.end > this.size) return null
    this.fill(offset, header.end - offset)
    const start = offset - this.bufferStart
    const line = this.buffer.toString('utf8', start, header.end - this.bufferStart)
    const isComplete = line.endsWith('\n')
    const text = line.slice(CHECKSUM_LENGTH + 1, -1)
    if (!isComplete || Number.parseInt(line, 16) !== checksum(text, offset)) return null
    const record = JSON.parse(line.slice(header.length))
    if (record.format > FORMAT) {
      throw new Error(`it has format ${record.format}, but this version reads ${FORMAT}`)
    }
    return { record, end: header.end }
  }

  /**
   * Whether the bytes from `offset` on, where no intact record starts, could be a torn
   * write: the records of a single write, with some sectors or the tail missing.
   */
  isTornAt(offset: number): boolean {
    let at = offset
    // Lost sectors may be followed by a new record or by the remainder of one.
    let lacksHeader = false
    while (at < this.size) {
      const found = this.at(at)
      const header = this.headerAt(at)
      // Garbage, or a later write, which proves that the missing bytes were fsynced.
      if ((found || !lacksHeader) && !(header && header.synced <= offset)) return false
      if (found) {
        at = found.end
        lacksHeader = false
        continue
      }
      const end = this.find(/[\0\n]/, at)
      const hasNewline = this.byteAt(end) === NEWLINE
      if (!lacksHeader && (hasNewline || (header && header.end <= end))) return false
      lacksHeader = !hasNewline
      at = hasNewline ? end + 1 : this.find(/[^\0]/, end)
      if (!hasNewline && !this.isSectorAligned(end, at, offset)) return false
    }
    return true
  }

  /** Parses the header at `offset`, which may be truncated. Null if there is none. */
  private headerAt(offset: number): RecordHeader | null {
    this.fill(offset, MAX_HEADER_LENGTH)
    const start = offset - this.bufferStart
    const text = this.buffer.toString('latin1', start, start + MAX_HEADER_LENGTH)
    const [header, length, synced] = HEADER_PATTERN.exec(text) ?? []
    if (header) {
      const end = offset + header.length + Number(length) + 1
      return { length: header.length, end, synced: Number(synced) }
    }
    if (offset === 0 && FORMAT_1.test(text)) {
      throw new Error(
        'it has format 1; convert it to format 2 with scripts/convert-log.ts',
      )
    }
    return TRUNCATED_HEADER_PATTERN.test(text) ? TRUNCATED_HEADER : null
  }

  /** The offset of the first byte at or after `offset` that matches the pattern. */
  private find(pattern: RegExp, offset: number): number {
    for (let at = offset; at < this.size; at = this.bufferStart + this.buffer.length) {
      this.fill(at, 1)
      const found = this.buffer.toString('latin1', at - this.bufferStart).search(pattern)
      if (found !== -1) return at + found
    }
    return this.size
  }

  /**
   * Whether this range could be whole sectors lost from a write starting at `synced`.
   */
  private isSectorAligned(from: number, to: number, synced: number): boolean {
    const begins = from % SECTOR_BYTES === 0 || from === synced || from === this.size
    return begins && (to % SECTOR_BYTES === 0 || to === this.size)
  }

  private byteAt(offset: number): number | undefined {
    this.fill(offset, 1)
    return this.buffer[offset - this.bufferStart]
  }

  /**
   * Buffers `length` bytes from `offset`, or up to the end of the file. Reading only
   * moves forward, so earlier bytes can be discarded.
   */
  private fill(offset: number, length: number): void {
    const end = Math.min(offset + length, this.size)
    if (end <= this.bufferStart + this.buffer.length) return
    const bytes = Math.min(Math.max(length, BUFFER_BYTES), this.size - offset)
    const buffer = Buffer.allocUnsafe(bytes)
    for (let at = 0; at < bytes; ) {
      const count = fs.readSync(this.fd, buffer, at, bytes - at, offset + at)
      if (count === 0) throw new Error(`it ends at byte ${offset + at}`)
      at += count
    }
    this.buffer = buffer
    this.bufferStart = offset
  }
}
