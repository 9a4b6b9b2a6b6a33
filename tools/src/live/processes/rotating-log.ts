import { createReadStream, createWriteStream, rmSync, type WriteStream } from 'node:fs'
import { join } from 'node:path'

/** A test log on disk that rotates its files and keeps only the most recent ones. */
export class RotatingLog {
  private readonly folder: string
  private readonly linesPerFile: number
  private readonly maxFiles: number
  private readonly files: string[] = []
  private stream: WriteStream | null = null
  private lineCount = 0
  private filesCreated = 0

  /** The oldest file is deleted once there are more than `maxFiles`. */
  constructor(folder: string, linesPerFile = 100_000, maxFiles = 10) {
    this.folder = folder
    this.linesPerFile = linesPerFile
    this.maxFiles = maxFiles
  }

  add(line: Buffer): void {
    if (this.stream === null || this.lineCount === this.linesPerFile) this.rotate()
    this.lineCount += 1
    this.stream?.write(`${line}\n`)
  }

  /** The remaining lines so far, oldest first. Later ones may be only half written. */
  async *bytes(): AsyncGenerator<Buffer, void> {
    const { stream } = this
    if (!stream) return
    const earlier = this.files.slice(0, -1)
    await new Promise((resolve) => stream.write('', resolve))
    const end = stream.bytesWritten - 1
    for (const file of earlier) yield* createReadStream(file)
    yield* createReadStream(stream.path, { end })
  }

  end(): void {
    this.stream?.end()
  }

  private rotate(): void {
    this.stream?.end()
    this.filesCreated += 1
    const file = join(this.folder, `log-${this.filesCreated}.ndjson`)
    this.files.push(file)
    this.stream = createWriteStream(file)
    this.lineCount = 0
    const oldest = this.files.length > this.maxFiles ? this.files.shift() : undefined
    if (oldest !== undefined) rmSync(oldest, { force: true })
  }
}
