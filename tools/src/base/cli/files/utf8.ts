import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { DecodeStream, decodeBuffer } from 'encoding-sniffer'
import { UsageError } from '../exit.ts'

type Bytes = AsyncIterable<Buffer>

/** UTF-8, unless a byte order mark says otherwise. A live stream can't wait for more. */
const DECODING = { transportLayerEncodingLabel: 'utf-8', maxBytes: 3 }

const GUNZIP_CHUNK_BYTES = 256 * 1024
const MIN_HEAD_BYTES = 64
const SAMPLE_LENGTH = 512
/** In compressed data, a tenth of the characters are control characters. */
const MAX_CONTROL_SHARE = 0.04
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for
const CONTROL_CHARACTERS = /[\0-\x06\x0e-\x1a\x1c-\x1f]/g
/** A crash or a log rotation can leave a stretch of zeros in a text file. */
const HOLES = /\0{4,}/g

/** Continues a sentence such as "FILE cannot be read: ". */
export const NOT_TEXT =
  "it isn't text; extract it if it's an archive, or else save it as UTF-8"

export class NotTextError extends UsageError {
  override readonly name = 'NotTextError'
  /** Its first chunk, decompressed. */
  readonly head: Buffer

  constructor(head: Buffer) {
    super(NOT_TEXT)
    this.head = head
  }
}

export const decode = (bytes: Buffer): string => decodeBuffer(bytes, DECODING)

export const isGzip = ([first, second]: Buffer): boolean =>
  first === 0x1f && second === 0x8b

/**
 * Converts a stream to UTF-8, decompressing gzip and decoding UTF-16, which Windows
 * shells write.
 *
 * @throws UsageError if the gzip data is corrupt.
 * @throws NotTextError
 */
export async function* decodeToUtf8(source: Bytes): AsyncGenerator<Buffer, void> {
  // A piped stream drops what it holds when its source fails, so feed it by hand.
  const decoder = new DecodeStream(DECODING)
  let isFirst = true
  for await (const bytes of decompress(source)) {
    if (isFirst && !isText(decode(bytes.subarray(0, SAMPLE_LENGTH))))
      throw new NotTextError(bytes)
    isFirst = false
    decoder.write(bytes)
    yield Buffer.from(decoder.read() ?? '')
  }
  for await (const text of decoder.end()) yield Buffer.from(text)
}

export function isText(text: string): boolean {
  const sample = text.slice(0, SAMPLE_LENGTH).replace(HOLES, '')
  const controls = sample.match(CONTROL_CHARACTERS)?.length ?? 0
  return controls <= Math.max(1, MAX_CONTROL_SHARE * sample.length)
}

async function* decompress(source: Bytes): AsyncGenerator<Buffer, void> {
  let isFirst = true
  const chunks = bufferHead(source)
  for await (const bytes of chunks) {
    if (isFirst && isGzip(bytes))
      return yield* bufferHead(gunzip(prepend(bytes, chunks)))
    isFirst = false
    yield bytes
  }
}

/** A pipe may deliver a byte at a time, which is too little to tell what it carries. */
async function* bufferHead(source: Bytes): AsyncGenerator<Buffer, void> {
  let head: Buffer | null = Buffer.alloc(0)
  for await (const bytes of source) {
    if (head === null) {
      yield bytes
      continue
    }
    head = head.length > 0 ? Buffer.concat([head, bytes]) : bytes
    if (head.length < MIN_HEAD_BYTES) continue
    yield head
    head = null
  }
  if (head !== null && head.length > 0) yield head
}

async function* prepend(first: Buffer, rest: Bytes): AsyncGenerator<Buffer, void> {
  yield first
  yield* rest
}

async function* gunzip(source: Bytes): AsyncGenerator<Buffer, void> {
  const stream = createGunzip({ chunkSize: GUNZIP_CHUNK_BYTES })
  // Errors surface when the stream is read below.
  pipeline(source, stream, () => {})
  try {
    yield* stream
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    if (!code.startsWith('Z_')) throw error
    throw new UsageError(
      `its gzip data is corrupt or truncated (${message}); copy or download the file again`,
    )
  }
}
