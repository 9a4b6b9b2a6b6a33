import { inflateBase64 } from './decode.ts'
import { markFields } from './field-search.ts'
import { toSearchable, utf8 } from './string-table.ts'
import { floorIndex, type Timeline } from './timeline.ts'

/** Size of the LRU cache of inflated chunks: enough to jump between a few places. */
const MAX_CACHED_CHUNKS = 12

/** A log up to this size stays inflated in memory for searching. */
const MAX_SEARCH_CACHE_BYTES = 64 * 1024 * 1024

/** Returns a compressed chunk as base64. */
type ChunkSource = (chunk: number) => string

/** The original lines of a log. */
export interface LineSource {
  line(row: number): Promise<string>
  /** A 1 for each row whose line matches a `fieldQuery`. */
  find(query: string): Promise<Uint8Array>
}

/** Inflates the raw lines on demand, one chunk at a time. */
export class RawLines implements LineSource {
  private readonly timeline: Timeline
  private readonly source: ChunkSource
  /** The first row of each chunk. */
  private readonly firstRows: number[]
  private readonly searchCache = new Map<number, string>()
  private readonly cache = new Map<number, Promise<Uint8Array>>()

  constructor(timeline: Timeline, source: ChunkSource) {
    this.timeline = timeline
    this.source = source
    let row = 0
    this.firstRows = timeline.header.chunkRows.map((rows) => {
      row += rows
      return row - rows
    })
  }

  async line(row: number): Promise<string> {
    const chunk = floorIndex(this.firstRows, row)
    const bytes = await this.loadChunk(chunk)
    let start = 0
    for (
      let earlierRow = this.firstRows[chunk] ?? 0;
      earlierRow < row;
      earlierRow += 1
    ) {
      start += this.timeline.rawLength[earlierRow] ?? 0
    }
    return utf8.decode(
      bytes.subarray(start, start + (this.timeline.rawLength[row] ?? 0)),
    )
  }

  async find(query: string): Promise<Uint8Array> {
    const found = new Uint8Array(this.timeline.rows)
    for (const [chunk, first] of this.firstRows.entries()) {
      const haystack = this.searchCache.get(chunk) ?? (await this.searchableChunk(chunk))
      markFields(haystack, this.timeline.rawLength, query, found, first)
    }
    return found
  }

  /**
   * Inflates the lines during idle time, while the user starts typing a search. A log
   * too large to cache is inflated on each search instead.
   */
  async warmUp(whenIdle: () => Promise<void>): Promise<void> {
    let bytes = 0
    for (const length of this.timeline.rawLength) bytes += length
    if (bytes > MAX_SEARCH_CACHE_BYTES) return
    for (const chunk of this.firstRows.keys()) {
      await whenIdle()
      this.searchCache.set(chunk, await this.searchableChunk(chunk))
    }
  }

  private async searchableChunk(chunk: number): Promise<string> {
    return toSearchable(await readAll(inflateBase64(this.source(chunk))))
  }

  private loadChunk(index: number): Promise<Uint8Array> {
    let bytes = this.cache.get(index)
    if (bytes) this.cache.delete(index)
    else bytes = readAll(inflateBase64(this.source(index)))
    this.cache.set(index, bytes)
    const [oldest] = this.cache.keys()
    if (this.cache.size > MAX_CACHED_CHUNKS && oldest !== undefined)
      this.cache.delete(oldest)
    return bytes
  }
}

async function readAll(stream: ReadableStream<Uint8Array>): Promise<Uint8Array> {
  return new Uint8Array(await new Response(stream).arrayBuffer())
}
