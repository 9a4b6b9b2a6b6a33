import type { InputLimits } from '../../cli/input-limits.ts'
import { readLines } from '../../cli/lines.ts'
import { type InputLine, splitContainer } from './cluster/containers.ts'
import { addTimelines } from './cluster/timelines.ts'
import type { Segment } from './cluster/track.ts'
import { pattern } from './formats/pattern.ts'
import { LogStream, type StreamOptions } from './stream.ts'
import { UnrecognizedFile } from './unrecognized-file.ts'

/** Beyond this many, the prefixes are unlikely to be container names. */
const MAX_CONTAINERS = 200

interface ReadOptions extends StreamOptions {
  /** The input's name in source locations. */
  readonly file?: string
  readonly limits?: InputLimits
  /** Collects server logs for a merge across inputs. By default, the input stands alone. */
  readonly onSegment?: (segment: Segment) => void
  /** Called for each chunk of input; the next is read when the promise has resolved. */
  readonly onBytes: (bytes: number) => Promise<void>
}

interface ReadResult {
  /** Notes on the inferred and ignored fields. */
  readonly notes: readonly string[]
  /** An explanation, in case the log has no events. */
  readonly other: string
}

/** Reads one input in any supported format. */
export async function readLog(
  source: AsyncIterable<Buffer>,
  options: ReadOptions,
): Promise<ReadResult> {
  const input = new Demultiplexer(options)
  try {
    for await (const lines of readLines(source, options.limits)) {
      input.take(lines)
      await options.onBytes(lines.reduce((bytes, line) => bytes + line.length + 1, 0))
    }
  } finally {
    // A corrupt file still shows the events before the corruption.
    const segments = input.finish()
    if (options.onSegment) segments.forEach(options.onSegment)
    else
      input.notes.push(
        ...(await addTimelines(segments, options.runs, () => options.onBytes(0))),
      )
  }
  return { notes: [...new Set(input.notes)], other: input.other.describe() }
}

/** Splits an input into one stream per container, and one for lines without a prefix. */
class Demultiplexer {
  readonly other = new UnrecognizedFile()
  readonly notes: string[] = []
  private readonly options: ReadOptions
  private readonly plain: LogStream
  private readonly containers = new Map<string, LogStream>()
  private number = 0

  constructor(options: ReadOptions) {
    this.options = options
    this.plain = this.createStream()
  }

  take(lines: readonly Buffer[]): void {
    for (const bytes of lines) {
      this.number += 1
      const line = { bytes, number: this.number }
      if (!this.addToContainer(line)) this.plain.add(line)
    }
    this.plain.flush()
    for (const stream of this.containers.values()) stream.flush()
  }

  finish(): Segment[] {
    const streams = [this.plain, ...this.containers.values()]
    const results = streams.map((stream) => ({ stream, segments: stream.finish() }))
    const hasRaft = results.some(({ segments }) => segments.some(isAboutRaft))
    const ignored: string[] = []
    const kept = results.flatMap(({ stream, segments }) => {
      const { container } = stream.origin
      const isUnrelated = hasRaft && segments.length > 0 && !segments.some(isAboutRaft)
      if (container !== undefined && (isUnrelated || !stream.isRecognized))
        ignored.push(container)
      if (isUnrelated) this.skip(segments)
      else this.notes.push(...stream.notes())
      return isUnrelated ? [] : segments
    })
    if (ignored.length > 0)
      this.notes.push(`ignored containers without Raft logs: ${ignored.join(', ')}`)
    return kept
  }

  private addToContainer(line: InputLine): boolean {
    const { containers, plain } = this
    if (containers.size === 0 && plain.isRecognized) return false
    const split = splitContainer(line)
    // The user's pattern may describe the prefix itself.
    if (!split || (this.matchesPattern(line) && !this.matchesPattern(split.line)))
      return false
    let stream = containers.get(split.container)
    if (!stream && containers.size < MAX_CONTAINERS && !plain.isDetected) {
      stream = this.createStream(split.container)
      containers.set(split.container, stream)
    }
    stream?.add(split.line)
    return stream !== undefined
  }

  private matchesPattern({ bytes }: InputLine): boolean {
    return (
      this.options.pattern !== undefined &&
      pattern.recognizes(bytes.toString('utf8'), null, this.options)
    )
  }

  private createStream(container?: string): LogStream {
    const { file = 'log' } = this.options
    return new LogStream({ file, container }, this.options, this.other)
  }

  private skip(segments: readonly Segment[]): void {
    for (const track of segments.flatMap(({ tracks }) => tracks)) {
      for (const { number } of track.lines.drain()) this.options.onSkip(null, number)
    }
  }
}

function isAboutRaft({ isGeneric, test, tracks }: Segment): boolean {
  return (
    !isGeneric ||
    test !== undefined ||
    tracks.some(({ firstTerm }) => firstTerm !== undefined)
  )
}
