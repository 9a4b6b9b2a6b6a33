import { promisify } from 'node:util'
import { constants, deflateRaw } from 'node:zlib'

const deflate = promisify(deflateRaw)

/** Larger chunks compress better, but smaller ones make it faster to fetch one row. */
const CHUNK_BYTES = 512 * 1024
const INITIAL_BYTES = 1024
/** How much one thread compresses at a time. */
const SLICE_BYTES = 1024 * 1024
/** Backpressure: reading pauses when this many chunks are waiting for a thread. */
const MAX_PENDING = 8

/** Past this much input, compress three times as fast, for up to a third more output. */
const LARGE_INPUT_BYTES = 4 * 1024 * 1024
const FAST_LEVEL = 1

const NO_BYTES = Buffer.alloc(0)

/** Compresses buffers on the thread pool, a few at a time. */
export class Compressor {
  private readonly pending = new Set<Promise<Buffer>>()
  private totalBytes = 0

  /** Compresses the buffers as one, without copying large ones. */
  pack(...parts: Buffer[]): Promise<Buffer> {
    const size = parts.reduce((sum, { length }) => sum + length, 0)
    this.totalBytes += size
    const level =
      this.totalBytes > LARGE_INPUT_BYTES ? FAST_LEVEL : constants.Z_DEFAULT_COMPRESSION
    const isSmall = parts.length > 1 && size <= LARGE_INPUT_BYTES
    const packed = deflateAll(isSmall ? [Buffer.concat(parts)] : parts, level)
    this.pending.add(packed)
    const done = () => this.pending.delete(packed)
    packed.then(done, done)
    return packed
  }

  /** Resolves when the queue has space. */
  async ready(): Promise<void> {
    while (this.pending.size >= MAX_PENDING) await Promise.race(this.pending)
  }
}

/** Splits large buffers, so that several threads compress them into one stream. */
async function deflateAll(parts: readonly Buffer[], level: number): Promise<Buffer> {
  const slices: Buffer[] = []
  for (const bytes of parts) {
    for (let start = 0; start === 0 || start < bytes.length; start += SLICE_BYTES)
      slices.push(bytes.subarray(start, start + SLICE_BYTES))
  }
  const packed = slices.map((slice, i) => {
    const isLast = i === slices.length - 1
    const finishFlush = isLast ? constants.Z_FINISH : constants.Z_SYNC_FLUSH
    return deflate(slice, { finishFlush, level })
  })
  return Buffer.concat(await Promise.all(packed))
}

/** Compresses a buffer, which the caller may reuse once the promise settles. */
export type CompressorLike = Pick<Compressor, 'pack'>

/** A run's raw lines, stored in compressed chunks. */
export class RawChunks {
  readonly rows: number[] = []
  readonly packed: Promise<Buffer>[] = []
  private bytes: Buffer = NO_BYTES
  /** Buffers free for reuse, since touching new memory is slow. */
  private readonly spareBuffers: Buffer[] = []
  private usedBytes = 0
  private lineCount = 0
  private readonly compressor: CompressorLike

  constructor(compressor: CompressorLike) {
    this.compressor = compressor
  }

  /** Copies the line, because the caller reuses its buffer. */
  add(line: Buffer): void {
    if (this.usedBytes + line.length > this.bytes.length)
      this.ensureCapacity(line.length)
    this.bytes.set(line, this.usedBytes)
    this.usedBytes += line.length
    this.lineCount += 1
  }

  flush(): void {
    if (this.lineCount === 0) return
    const { bytes } = this
    const packed = this.compressor.pack(bytes.subarray(0, this.usedBytes))
    const recycle = () => this.spareBuffers.push(bytes)
    packed.then(recycle, recycle)
    this.rows.push(this.lineCount)
    this.packed.push(packed)
    this.bytes = this.spareBuffers.pop() ?? NO_BYTES
    this.usedBytes = 0
    this.lineCount = 0
  }

  /** Flushes a full chunk. The buffer grows by doubling, so short runs stay small. */
  private ensureCapacity(length: number): void {
    if (this.usedBytes + length > CHUNK_BYTES) this.flush()
    if (this.usedBytes + length <= this.bytes.length) return
    const capacity = Math.max(
      this.usedBytes + length,
      2 * this.bytes.length,
      INITIAL_BYTES,
    )
    const grown = Buffer.allocUnsafeSlow(capacity)
    this.bytes.copy(grown, 0, 0, this.usedBytes)
    this.bytes = grown
  }
}
