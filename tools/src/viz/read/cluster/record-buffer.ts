import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib'
import type { RunEvent } from '../../shared/event.ts'
import type { LogRecord } from '../formats/format.ts'

export interface ClusterRecord extends LogRecord {
  /** Set for lines in our own format, which need no conversion. */
  readonly original?: RunEvent
}

export interface MergedRecord extends ClusterRecord {
  /** Set if the line comes from another excerpt than the rest of its segment. */
  readonly file?: string
}

export interface ParsedLine {
  readonly record: ClusterRecord
  readonly bytes: Buffer
  readonly number: number
}

const BLOCK_BYTES = 96 * 1024
const FASTEST = { params: { [constants.BROTLI_PARAM_QUALITY]: 0 } }
/** Per line: its number, its length, its time, and the position of its record. */
const COLUMNS = 4

interface Block {
  /** The columns, the raw lines and the records in JSON, compressed together. */
  readonly data: Buffer
  readonly count: number
  readonly rawSize: number
  readonly size: number
}

/** Stores lines compactly until all inputs are read. */
export class RecordBuffer {
  /** Applied to each record as it is drained. */
  transform: ((record: ClusterRecord) => ClusterRecord) | undefined
  private readonly blocks: Block[] = []
  private lines: ParsedLine[] = []
  private rawSize = 0

  push(line: ParsedLine): void {
    this.lines.push(line)
    this.rawSize += line.bytes.length
    if (this.rawSize >= BLOCK_BYTES) this.compress()
  }

  compress(): void {
    if (this.lines.length > 0) this.blocks.push(encode(this.lines, this.rawSize))
    this.lines = []
    this.rawSize = 0
  }

  /** Yields the lines in order and releases them. */
  *drain(): Generator<ParsedLine, void> {
    for (let block = this.blocks.shift(); block; block = this.blocks.shift()) {
      yield* this.transformed(decode(block))
    }
    yield* this.transformed(this.lines.splice(0))
  }

  private transformed(lines: ParsedLine[]): ParsedLine[] {
    const { transform } = this
    if (!transform) return lines
    return lines.map((line) => ({ ...line, record: transform(line.record) }))
  }
}

/** Most lines of a real log have only a time and a recurring message, and share a record. */
function isPlain(record: ClusterRecord): boolean {
  const { event, time, timeResolutionMs } = record
  if (event !== 'other' || time === undefined || timeResolutionMs === undefined)
    return false
  return Object.keys(record).length === 4
}

function encode(lines: readonly ParsedLine[], rawSize: number): Block {
  const columns = new Float64Array(lines.length * COLUMNS)
  const parts: Buffer[] = [Buffer.from(columns.buffer)]
  const records: ClusterRecord[] = []
  const shared = new Map<string, number>()
  let at = 0
  for (const { record, bytes, number } of lines) {
    const canShare = isPlain(record)
    const known = canShare ? shared.get(record.msg) : undefined
    const isRepeat =
      known !== undefined && records[known]?.timeResolutionMs === record.timeResolutionMs
    if (canShare && !isRepeat) shared.set(record.msg, records.length)
    columns[at++] = number
    columns[at++] = bytes.length
    columns[at++] = isRepeat ? (record.time ?? 0) : Number.NaN
    columns[at++] = isRepeat ? known : records.push(record) - 1
    parts.push(bytes)
  }
  parts.push(Buffer.from(JSON.stringify(records)))
  const block = Buffer.concat(parts)
  // The copy releases the rest of zlib's output buffer.
  const data = Buffer.from(brotliCompressSync(block, FASTEST))
  return { data, count: lines.length, rawSize, size: block.length }
}

function decode({ data, count, rawSize, size }: Block): ParsedLine[] {
  const block = brotliDecompressSync(data, { chunkSize: size + constants.Z_MIN_CHUNK })
  const columns = new Float64Array(count * COLUMNS)
  let start = block.copy(Buffer.from(columns.buffer))
  const records: ClusterRecord[] = JSON.parse(block.toString('utf8', start + rawSize))
  const lines: ParsedLine[] = []
  for (let at = 0; at < columns.length; at += COLUMNS) {
    const end = start + (columns[at + 1] ?? 0)
    const time = columns[at + 2] ?? Number.NaN
    const stored = records[columns[at + 3] ?? 0] as ClusterRecord
    const record = Number.isNaN(time) ? stored : { ...stored, time }
    lines.push({ record, bytes: block.subarray(start, end), number: columns[at] ?? 0 })
    start = end
  }
  return lines
}
