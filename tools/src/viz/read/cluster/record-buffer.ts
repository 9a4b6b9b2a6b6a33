import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import type { RunEvent } from '../../shared/event.ts'
import type { LogRecord } from '../formats/format.ts'

export interface ClusterRecord extends LogRecord {
  /** Set for lines in our own format, which need no conversion. */
  readonly original?: RunEvent
}

export interface ParsedLine {
  readonly record: ClusterRecord
  readonly bytes: Buffer
  readonly number: number
}

const BLOCK_BYTES = 96 * 1024
const FASTEST = { params: { [constants.BROTLI_PARAM_QUALITY]: 0 } }

/** Stores lines until all inputs are read. As objects, a million would take a gigabyte. */
export class RecordBuffer {
  private readonly blocks: { data: Buffer; size: number; rawSize: number }[] = []
  private lines: ParsedLine[] = []
  private rawSize = 0

  push(line: ParsedLine): void {
    this.lines.push(line)
    this.rawSize += line.bytes.length
    if (this.rawSize >= BLOCK_BYTES) this.compress()
  }

  compress(): void {
    const { lines, rawSize } = this
    if (lines.length === 0) return
    const rows = lines.map(({ record, number, bytes }) => [record, number, bytes.length])
    const block = Buffer.concat([
      ...lines.map(({ bytes }) => bytes),
      Buffer.from(JSON.stringify(rows)),
    ])
    // The copy releases the rest of zlib's output buffer.
    const data = Buffer.from(brotliCompressSync(block, FASTEST))
    this.blocks.push({ data, size: block.length, rawSize })
    this.lines = []
    this.rawSize = 0
  }

  /** Yields the lines in order and releases them. */
  *drain(): Generator<ParsedLine, void> {
    for (let block = this.blocks.shift(); block; block = this.blocks.shift()) {
      const data = brotliDecompressSync(block.data, {
        chunkSize: block.size + constants.Z_MIN_CHUNK,
      })
      const rows: [ClusterRecord, number, number][] = JSON.parse(
        data.toString('utf8', block.rawSize),
      )
      let start = 0
      for (const [record, number, length] of rows) {
        yield { record, number, bytes: data.subarray(start, start + length) }
        start += length
      }
    }
    yield* this.lines.splice(0)
  }
}
