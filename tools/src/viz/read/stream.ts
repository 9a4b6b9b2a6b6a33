import type { InputLine } from './cluster/containers.ts'
import { decodeLine, FormatReader, type SkipHandler } from './cluster/format-reader.ts'
import { LIVE_LOG, NativeEventRouter, TEST_LOG } from './cluster/native-events.ts'
import type { LogOrigin, Segment } from './cluster/track.ts'
import { FormatDetector } from './detect.ts'
import type { FormatOptions } from './formats/format.ts'
import { invalidEventReason } from './ndjson.ts'
import type { RunRegistry } from './runs.ts'
import { TestLogReader } from './test-log.ts'
import type { UnrecognizedFile } from './unrecognized-file.ts'

/** Limits on what is buffered while the format is unknown. Earlier lines are skipped. */
const MAX_SAMPLE_LINES = 100_000
const MAX_SAMPLE_BYTES = 32 * 1024 * 1024

export interface StreamOptions extends FormatOptions {
  readonly runs: RunRegistry
  /** Whether other inputs may contain more servers of the same cluster. */
  readonly hasSiblings?: boolean
  /** Called for each line that isn't an event, with a reason if it resembles one. */
  readonly onSkip: SkipHandler
}

/** Buffers a file's or container's lines until their format is known, then reads them. */
export class LogStream {
  readonly origin: LogOrigin
  private readonly options: StreamOptions
  private readonly other: UnrecognizedFile
  private readonly detector: FormatDetector
  private reader: FormatReader | TestLogReader | undefined
  private lines: InputLine[] = []
  private bytes = 0

  constructor(origin: LogOrigin, options: StreamOptions, other: UnrecognizedFile) {
    this.origin = origin
    this.options = options
    this.other = other
    this.detector = new FormatDetector(options)
  }

  get isRecognized(): boolean {
    return this.detector.format !== undefined
  }

  get isDetected(): boolean {
    return this.reader !== undefined
  }

  add(line: InputLine): void {
    this.lines.push(line)
    if (this.reader) return
    const { text, fields } = decodeLine(line)
    this.detector.add(text, fields)
    this.bytes += line.bytes.length
    const isFull =
      this.lines.length >= MAX_SAMPLE_LINES || this.bytes >= MAX_SAMPLE_BYTES
    if (isFull && !this.isRecognized) this.skipSample()
    else if (isFull || this.detector.isDone) this.reader = this.createReader()
  }

  flush(): void {
    if (!this.reader) return
    const batch = this.lines.splice(0)
    const lines =
      this.detector.format === LIVE_LOG ? batch.flatMap(withoutEventFraming) : batch
    for (const line of lines) this.reader.take(line, lines)
  }

  finish(): Segment[] {
    if (!this.isRecognized && this.origin.container !== undefined) this.skipSample()
    this.reader ??= this.createReader()
    this.flush()
    return this.reader.finish()
  }

  notes(): string[] {
    return this.reader?.notes() ?? []
  }

  private skipSample(): void {
    for (const { bytes, number } of this.lines.splice(0)) {
      if (bytes.length === 0) continue
      this.other.add(bytes.toString('utf8'))
      this.options.onSkip(
        this.origin.container === undefined ? invalidEventReason(bytes) : null,
        number,
      )
    }
    this.bytes = 0
  }

  private createReader(): FormatReader | TestLogReader {
    const { origin, options, other } = this
    const { runs, onSkip, hasSiblings = false } = options
    const { format = TEST_LOG } = this.detector
    if (typeof format !== 'string')
      return new FormatReader(origin, format, options, onSkip)
    const events = new NativeEventRouter(
      origin,
      runs,
      format,
      hasSiblings || origin.container !== undefined,
    )
    return new TestLogReader({ file: origin.file, runs, events, other, onSkip })
  }
}

/** A saved /log stream consists of server-sent events and comments. */
function withoutEventFraming(line: InputLine): InputLine[] {
  const [prefix = ''] = /^(?:data: ?|:)/.exec(line.bytes.toString('latin1', 0, 6)) ?? []
  return prefix === ':'
    ? []
    : [{ ...line, bytes: prefix ? line.bytes.subarray(prefix.length) : line.bytes }]
}
