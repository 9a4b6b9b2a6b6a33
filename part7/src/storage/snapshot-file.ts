/**
 * The snapshot file format. It is human-readable: a header with the last included entry,
 * the state machine's text, and a footer that proves the file is complete.
 *
 *     {"format":4,"lastIncludedIndex":3,"lastIncludedTerm":1,"placed":{"index":1,…}}
 *     {"time":{"now":12,"term":1,"termBeganAt":0}}
 *     {"pair":[3,1,"x=1"]}
 *     {"bytes":66,"crc32":"f6518300"}
 */
import * as fs from 'node:fs'
import { dirname } from 'node:path'
import { crc32 } from 'node:zlib'
import { EMPTY_CONFIGURATION } from '../configuration.ts'
import type { PlacedConfiguration, SnapshotPosition } from '../messages.ts'
import { syncDirectory } from './platform.ts'

/** The format that this program writes. */
const FORMAT = 4
/** Part 6's format, which has no configuration. */
const PART_6_FORMAT = 3
/** The number of bytes read at a time. A chunk always ends at a line boundary. */
const READ_CHUNK_BYTES = 64 * 1024
/** An upper bound on the footer's length. */
const MAX_FOOTER_BYTES = 200
/** The number of bytes that each in-memory checksum covers. */
const BLOCK_BYTES = 16 * 1024
/** A line is read back as one string, and V8 limits strings to just under 512 MiB. */
const MAX_LINE_BYTES = 256 * 1024 * 1024
const LENGTH_ERROR_TEXT = 'it is corrupt: its length is wrong'
const CHECKSUM_ERROR_TEXT = 'it is corrupt: its checksum does not match'

export interface SnapshotWriter {
  /** How much has been written, in the backend's unit: bytes or characters. */
  readonly length: number
  write(chunk: string): void
  /** Makes this the server's latest snapshot. Durable on return. */
  end(): void
  /** Deletes the unfinished snapshot. */
  discard(): void
}

export interface SnapshotChunk {
  readonly data: string
  /** The offset of the next chunk, or the snapshot's length after the last chunk. */
  readonly end: number
}

export interface SnapshotReader {
  /** The last entry that the snapshot covers. */
  readonly last: SnapshotPosition
  readonly length: number
  /** @param offset 0, or the `end` of an earlier chunk. */
  read(offset: number): SnapshotChunk
  close(): void
}

/** Rejects text that would change on disk or on the wire, which both use UTF-8. */
export function assertEncodable(chunk: string): void {
  if (chunk.isWellFormed()) return
  throw new Error(
    'a snapshot chunk contains an unpaired surrogate, which UTF-8 cannot encode; ' +
      'escape it with JSON.stringify, and split chunks only between characters',
  )
}

/**
 * A CRC for each block of a file, kept in memory. The footer's CRC reveals corruption
 * only at the end of the file, when a follower would already have parsed the bad chunk.
 */
export class BlockChecksums {
  /** The size of the file, in bytes. */
  size = 0
  private readonly crcs: number[] = []

  append(bytes: Buffer): void {
    for (let at = 0; at < bytes.length; ) {
      const blockIndex = Math.floor(this.size / BLOCK_BYTES)
      const part = bytes.subarray(at, at + BLOCK_BYTES - (this.size % BLOCK_BYTES))
      this.crcs[blockIndex] = crc32(part, this.crcs[blockIndex] ?? 0)
      this.size += part.length
      at += part.length
    }
  }

  /** Verifies whole blocks that were read at `offset`. @throws Error on a mismatch. */
  verify(offset: number, blocks: Buffer): void {
    for (let at = 0; at < blocks.length; at += BLOCK_BYTES) {
      const crc = crc32(blocks.subarray(at, at + BLOCK_BYTES))
      if (crc !== this.crcs[(offset + at) / BLOCK_BYTES])
        throw new Error(CHECKSUM_ERROR_TEXT)
    }
  }
}

/** Writes to a temporary file, and atomically renames it once it is complete. */
export class SnapshotFileWriter implements SnapshotWriter {
  length = 0
  readonly blockChecksums = new BlockChecksums()
  private readonly file: string
  private readonly tempFile: string
  private readonly fd: number
  private readonly onEnd: () => void
  private checksum = 0
  /** The offset just after the latest newline in the state machine's text. */
  private lineStart = 0

  constructor(
    file: string,
    tempFile: string,
    last: SnapshotPosition,
    onEnd: () => void,
  ) {
    this.file = file
    this.tempFile = tempFile
    this.onEnd = onEnd
    this.fd = fs.openSync(tempFile, 'w', 0o600)
    const { index: lastIncludedIndex, term: lastIncludedTerm, placed } = last
    const header = { format: FORMAT, lastIncludedIndex, lastIncludedTerm, placed }
    this.append(Buffer.from(encodeLine(header)))
  }

  /** Fsyncs every chunk, because one large fsync at the end would stall the server. */
  write(chunk: string): void {
    assertEncodable(chunk)
    const bytes = Buffer.from(chunk)
    if (this.length - this.lineStart + bytes.length > MAX_LINE_BYTES) {
      throw new Error(
        `a snapshot line or chunk exceeds ${MAX_LINE_BYTES} bytes; split it`,
      )
    }
    this.append(bytes)
    const lineEnd = bytes.lastIndexOf('\n') + 1
    if (lineEnd > 0) this.lineStart = this.length + lineEnd
    this.length += bytes.length
    fs.fdatasyncSync(this.fd)
  }

  end(): void {
    this.append(Buffer.from(encodeFooter(this.length, this.checksum)))
    fs.fdatasyncSync(this.fd)
    fs.closeSync(this.fd)
    fs.renameSync(this.tempFile, this.file)
    syncParentDirectory(this.file)
    this.onEnd()
  }

  discard(): void {
    fs.closeSync(this.fd)
    fs.rmSync(this.tempFile)
  }

  private append(bytes: Buffer): void {
    this.checksum = crc32(bytes, this.checksum)
    this.blockChecksums.append(bytes)
    writeAll(this.fd, bytes)
  }
}

export class SnapshotFileReader implements SnapshotReader {
  readonly last: SnapshotPosition
  readonly length: number
  private readonly fd: number
  /** Where the state machine's text begins. */
  private readonly bodyOffset: number
  private readonly footer: string
  private readonly onClose: () => void
  private blockChecksums: BlockChecksums | undefined

  /**
   * @param blockChecksums verify every read. Without them, call `check` before `read`.
   * @throws Error when the beginning or the end of the file is corrupt.
   */
  constructor(file: string, onClose = () => {}, blockChecksums?: BlockChecksums) {
    this.blockChecksums = blockChecksums
    this.onClose = onClose
    this.fd = fs.openSync(file, 'r')
    try {
      if (blockChecksums && blockChecksums.size !== this.size())
        throw new Error(LENGTH_ERROR_TEXT)
      const header = this.firstLine()
      const { format, lastIncludedIndex, lastIncludedTerm, placed } = parseLine(header)
      if (typeof format !== 'number') throw new Error('it has no format version')
      if (format !== FORMAT && format !== PART_6_FORMAT) {
        throw new Error(`it has format ${format}, but this version reads ${FORMAT}`)
      }
      this.last = {
        index: Number(lastIncludedIndex),
        term: Number(lastIncludedTerm),
        placed: (placed as PlacedConfiguration | undefined) ?? EMPTY_CONFIGURATION,
      }
      this.bodyOffset = Buffer.byteLength(header)
      this.footer = this.lastLine()
      this.length = Number(parseLine(this.footer).bytes)
      const size = this.bodyOffset + this.length + Buffer.byteLength(this.footer)
      if (size !== fs.fstatSync(this.fd).size) throw new Error(LENGTH_ERROR_TEXT)
    } catch (error) {
      fs.closeSync(this.fd)
      throw error
    }
  }

  /**
   * Verifies the whole file against its footer. @throws Error when it is corrupt.
   * @returns the checksums that verify all later reads.
   */
  check(): BlockChecksums {
    const end = this.bodyOffset + this.length
    const blockChecksums = new BlockChecksums()
    let checksum = 0
    for (let at = 0; at < end; at += READ_CHUNK_BYTES) {
      const bytes = this.bytesAt(at, Math.min(READ_CHUNK_BYTES, end - at))
      checksum = crc32(bytes, checksum)
      blockChecksums.append(bytes)
    }
    // Compare as text, because a corrupt digit could still parse to the same number.
    if (this.footer !== encodeFooter(this.length, checksum))
      throw new Error(CHECKSUM_ERROR_TEXT)
    blockChecksums.append(Buffer.from(this.footer))
    this.blockChecksums = blockChecksums
    return blockChecksums
  }

  /** The whole file, including its header and footer. */
  *fileChunks(): Generator<Buffer> {
    const size = this.bodyOffset + this.length + this.footer.length
    for (let at = 0; at < size; at += READ_CHUNK_BYTES) {
      yield this.bytesAt(at, Math.min(READ_CHUNK_BYTES, size - at))
    }
  }

  read(offset: number): SnapshotChunk {
    if (offset > this.length) throw new Error(`it has no chunk at offset ${offset}`)
    let readSize = READ_CHUNK_BYTES
    for (;;) {
      const chunk = this.bytesAt(
        this.bodyOffset + offset,
        Math.min(readSize, this.length - offset),
      )
      const isLast = offset + chunk.length === this.length
      const end = isLast ? chunk.length : chunk.lastIndexOf('\n') + 1
      if (isLast || end > 0) {
        return { data: chunk.toString('utf8', 0, end), end: offset + end }
      }
      readSize *= 2
    }
  }

  close(): void {
    fs.closeSync(this.fd)
    this.onClose()
  }

  private firstLine(): string {
    for (let readSize = READ_CHUNK_BYTES; ; readSize *= 2) {
      const text = this.bytesAt(0, Math.min(readSize, this.size())).toString('utf8')
      const end = text.indexOf('\n') + 1
      if (end > 0 || readSize >= this.size()) return text.slice(0, end)
    }
  }

  private lastLine(): string {
    const length = Math.min(MAX_FOOTER_BYTES, this.size())
    const text = this.bytesAt(this.size() - length, length).toString('latin1')
    // The footer shares its line with text that has no final newline.
    return text.slice(Math.max(text.lastIndexOf('{'), 0))
  }

  private size(): number {
    return fs.fstatSync(this.fd).size
  }

  private bytesAt(offset: number, length: number): Buffer {
    const { blockChecksums } = this
    if (!blockChecksums) return this.unverifiedBytesAt(offset, length)
    const from = offset - (offset % BLOCK_BYTES)
    const to = Math.ceil((offset + length) / BLOCK_BYTES) * BLOCK_BYTES
    const blocks = this.unverifiedBytesAt(from, Math.min(to, blockChecksums.size) - from)
    blockChecksums.verify(from, blocks)
    return blocks.subarray(offset - from, offset - from + length)
  }

  private unverifiedBytesAt(offset: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length)
    for (let at = 0; at < length; ) {
      const count = fs.readSync(this.fd, bytes, at, length - at, offset + at)
      if (count === 0) throw new Error(`it ends at byte ${offset + at}`)
      at += count
    }
    return bytes
  }
}

export function writeAll(fd: number, bytes: Buffer, position?: number): void {
  for (let at = 0; at < bytes.length; ) {
    const where = position === undefined ? null : position + at
    at += fs.writeSync(fd, bytes, at, bytes.length - at, where)
  }
}

/** Fsyncs the directory, without which a crash could undo a create or a rename. */
export function syncParentDirectory(file: string): void {
  syncDirectory(dirname(file))
}

function encodeFooter(bytes: number, checksum: number): string {
  return encodeLine({ bytes, crc32: checksum.toString(16).padStart(8, '0') })
}

function encodeLine(value: object): string {
  return `${JSON.stringify(value)}\n`
}

/** @throws Error if the line is corrupt. */
function parseLine(line: string): Record<string, unknown> {
  try {
    return JSON.parse(line)
  } catch {
    throw new Error('it is corrupt: its header or footer cannot be parsed')
  }
}
