import { unpack } from './decode.ts'
import { findIn, toSearchable, utf8 } from './texts.ts'
import { positionNotAfter, type Timeline } from './timeline.ts'

/** Size of the LRU cache of inflated chunks: enough to jump between a few places. */
const CHUNKS_KEPT = 12

/** A log up to this size stays inflated in memory for searching. */
const MOST_BYTES_KEPT = 64 * 1024 * 1024

/** Returns a compressed chunk as base64. */
type Source = (chunk: number) => string

/** The original lines of a log. */
export interface Lines {
  line(row: number): Promise<string>
  /** A 1 for each row whose line contains this text; ASCII letters match in any case. */
  find(text: string): Promise<Uint8Array>
}

/** Inflates the raw lines on demand, one chunk at a time. */
export class RawLines implements Lines {
  private readonly timeline: Timeline
  private readonly source: Source
  /** The first row of each chunk. */
  private readonly firstRows: number[]
  private readonly searchable = new Map<number, string>()
  private readonly kept = new Map<number, Promise<Uint8Array>>()

  constructor(timeline: Timeline, source: Source) {
    this.timeline = timeline
    this.source = source
    let row = 0
    this.firstRows = timeline.header.chunkRows.map((rows) => {
      row += rows
      return row - rows
    })
  }

  async line(row: number): Promise<string> {
    const chunk = positionNotAfter(this.firstRows, row)
    const bytes = await this.chunk(chunk)
    let start = 0
    for (let before = this.firstRows[chunk] ?? 0; before < row; before += 1) {
      start += this.timeline.rawLength[before] ?? 0
    }
    return utf8.decode(
      bytes.subarray(start, start + (this.timeline.rawLength[row] ?? 0)),
    )
  }

  async find(text: string): Promise<Uint8Array> {
    const found = new Uint8Array(this.timeline.rows)
    for (const [chunk, first] of this.firstRows.entries()) {
      const all = this.searchable.get(chunk) ?? (await this.unpacked(chunk))
      findIn(all, this.timeline.rawLength, text, found, first)
    }
    return found
  }

  /**
   * Inflates the lines during idle time, while the user starts typing a search. A log
   * too large to cache is inflated on each search instead.
   */
  async warmUp(pause: () => Promise<void>): Promise<void> {
    let bytes = 0
    for (const length of this.timeline.rawLength) bytes += length
    if (bytes > MOST_BYTES_KEPT) return
    for (const chunk of this.firstRows.keys()) {
      await pause()
      this.searchable.set(chunk, await this.unpacked(chunk))
    }
  }

  private async unpacked(chunk: number): Promise<string> {
    return toSearchable(await readAll(unpack(this.source(chunk))))
  }

  private chunk(number: number): Promise<Uint8Array> {
    let bytes = this.kept.get(number)
    if (bytes) this.kept.delete(number)
    else bytes = readAll(unpack(this.source(number)))
    this.kept.set(number, bytes)
    const [oldest] = this.kept.keys()
    if (this.kept.size > CHUNKS_KEPT && oldest !== undefined) this.kept.delete(oldest)
    return bytes
  }
}

async function readAll(stream: ReadableStream<Uint8Array>): Promise<Uint8Array> {
  return new Uint8Array(await new Response(stream).arrayBuffer())
}
