import {
  type ColumnSpec,
  type Header,
  lengthsOf,
  NUMBERS,
  type Numbers,
} from '../shared/format.ts'
import { TextColumn, Texts, utf8 } from './texts.ts'

/** The page's decoded data: a header, numeric columns and string columns. */
export interface Data {
  readonly header: Header
  readonly columns: Readonly<Record<string, Numbers>>
  readonly texts: Readonly<Record<string, TextColumn>>
}

/** Decodes base64 and inflates the result as a stream. */
export function unpack(base64: string): ReadableStream<Uint8Array> {
  return streamOf(fromBase64(base64)).pipeThrough(new DecompressionStream('deflate-raw'))
}

/** Wraps bytes in a stream. This is faster than going through a Blob or a Response. */
export function streamOf<T extends Uint8Array>(bytes: T): ReadableStream<T> {
  return new ReadableStream({
    start(controller) {
      controller.enqueue(bytes)
      controller.close()
    },
  })
}

function fromBase64(base64: string): Uint8Array<ArrayBuffer> {
  const text = atob(base64)
  const bytes = new Uint8Array(text.length)
  for (let i = 0; i < text.length; i += 1) bytes[i] = text.charCodeAt(i)
  return bytes
}

/** Decodes the output of `encodeRun` as it streams in. */
export async function decode(stream: ReadableStream<Uint8Array>): Promise<Data> {
  const bytes = new Bytes(stream)
  const [headerLength = 0] = new Uint32Array((await bytes.take(4)).buffer)
  const header = JSON.parse(utf8.decode(await bytes.take(headerLength))) as Header
  const columns: Record<string, Numbers> = {}
  for (const column of header.columns) {
    columns[column.name] = await joinPlanes(bytes, column)
  }
  const texts: Record<string, TextColumn> = {}
  for (const { name, bytes: size } of header.tables) {
    const lengths = columns[lengthsOf(name)] ?? NONE
    const all = new Texts(await bytes.take(size), lengths)
    texts[name] = new TextColumn(columns[name] ?? NONE, all)
  }
  return { header, columns, texts }
}

const NONE = new Int8Array()

/** Reassembles a column from its byte planes, low byte first as in memory. */
async function joinPlanes(bytes: Bytes, { type, length }: ColumnSpec): Promise<Numbers> {
  const values = new ARRAYS[type](length)
  const target = new Uint8Array(values.buffer)
  const step = values.BYTES_PER_ELEMENT
  for (let plane = 0; plane < NUMBERS[type].bytes; plane += 1) {
    await bytes.each(length, (piece, at) =>
      spread(piece, target, plane + at * step, step),
    )
  }
  return values
}

function spread(piece: Uint8Array, to: Uint8Array, start: number, step: number): void {
  for (let i = 0, at = start; i < piece.length; i += 1, at += step)
    to[at] = piece[i] ?? 0
}

const ARRAYS = {
  i8: Int8Array,
  u16: Uint16Array,
  u24: Int32Array,
  i32: Int32Array,
} as const

/** Reads exact numbers of bytes from a stream. */
class Bytes {
  private readonly reader: ReadableStreamDefaultReader<Uint8Array>
  private rest: Uint8Array = new Uint8Array()

  constructor(stream: ReadableStream<Uint8Array>) {
    this.reader = stream.getReader()
  }

  /** A copy of the next `length` bytes. */
  async take(length: number): Promise<Uint8Array> {
    const taken = new Uint8Array(length)
    await this.each(length, (piece, at) => taken.set(piece, at))
    return taken
  }

  /** Passes the next `length` bytes to the callback in chunks, each with its offset. */
  async each(
    length: number,
    use: (piece: Uint8Array, at: number) => void,
  ): Promise<void> {
    for (let at = 0; at < length; ) {
      if (this.rest.length === 0) this.rest = await this.next()
      const piece = this.rest.subarray(0, length - at)
      use(piece, at)
      at += piece.length
      this.rest = this.rest.subarray(piece.length)
    }
  }

  private async next(): Promise<Uint8Array> {
    const { done, value } = await this.reader.read()
    if (done) throw new Error('its data is truncated')
    return value
  }
}
