import { closeSync, openSync, readSync } from 'node:fs'
import { StringDecoder } from 'node:string_decoder'

const CHUNK_BYTES = 64 * 1024

/** Reads a file while it is being written, line by line. */
export class Tail {
  private readonly path: string
  private readonly onLine: (line: string) => void
  private readonly decoder = new StringDecoder('utf8')
  private readonly chunk = Buffer.alloc(CHUNK_BYTES)
  private fd: number | null = null
  private partialLine = ''

  constructor(path: string, onLine: (line: string) => void) {
    this.path = path
    this.onLine = onLine
  }

  /** Emits the lines completed since the last call. */
  read(): void {
    this.fd ??= openOrNull(this.path)
    if (this.fd === null) return
    for (;;) {
      const bytesRead = readSync(this.fd, this.chunk)
      if (bytesRead === 0) return
      const lines = this.decoder.write(this.chunk.subarray(0, bytesRead)).split('\n')
      lines[0] = this.partialLine + lines[0]
      this.partialLine = lines.pop() ?? ''
      for (const line of lines) this.onLine(line)
    }
  }

  close(): void {
    if (this.fd !== null) closeSync(this.fd)
  }
}

function openOrNull(path: string): number | null {
  try {
    return openSync(path, 'r')
  } catch {
    return null // Nothing has been written yet.
  }
}
