import { TOO_LONG } from '../../cli/lines.ts'
import type { InputLine } from './cluster/containers.ts'
import type { SkipHandler } from './cluster/format-reader.ts'
import type { OwnEvents } from './cluster/own-events.ts'
import type { Segment } from './cluster/track.ts'
import { EntryIndexer } from './entries.ts'
import { GoJsonReader } from './gojson.ts'
import { GoReader } from './golog.ts'
import { type Fields, parseObject, testLogEvent, whyNoEvent } from './ndjson.ts'
import type { OtherFile } from './other.ts'
import { plainText } from './plain.ts'
import { Prefix } from './prefix.ts'
import type { Runs } from './runs.ts'
import { TerminalReader } from './terminal.ts'
import { Wrapping } from './wrapped.ts'

interface TestLogOptions {
  readonly file: string
  readonly runs: Runs
  readonly events: OwnEvents
  readonly other: OtherFile
  readonly onSkip: SkipHandler
}

/** A line held back in case the next one continues it. */
interface Pending {
  readonly text: string
  /** The length of its last fragment. */
  readonly length: number
  /** The original line; null if it was joined from several. */
  readonly line: Buffer | null
  readonly number: number
}

/** Reads a test log of this project or of the Go original, skipping unknown lines. */
export class TestLogReader {
  private readonly options: TestLogOptions
  private readonly goReader: GoReader
  private readonly goJsonReader: GoJsonReader
  private readonly terminalReader: TerminalReader
  private readonly prefix = new Prefix()
  private readonly wrapping = new Wrapping()
  private pending: Pending | null = null
  private readonly indexer = new EntryIndexer()

  constructor(options: TestLogOptions) {
    this.options = options
    this.goReader = new GoReader(options.runs)
    this.goJsonReader = new GoJsonReader(options.runs)
    this.terminalReader = new TerminalReader(options.runs)
  }

  /** @param lines the batch that contains the line. */
  take({ bytes: line, number }: InputLine, lines: readonly InputLine[]): void {
    const fields = parseObject(line)
    if (fields || line === TOO_LONG || line.length === 0) {
      this.takePending()
      if (line.length > 0) this.takeWhole(fields, line, number)
      return
    }
    const text = this.textOf(line)
    const { pending } = this
    const joined =
      pending &&
      this.wrapping.join(pending, text, lines, ({ bytes }) => this.textOf(bytes))
    if (joined) {
      this.pending = { ...pending, text: joined, length: text.length, line: null }
    } else {
      this.takePending()
      this.pending = { text, length: text.length, line, number }
    }
  }

  finish(): Segment[] {
    this.takePending()
    this.goReader.finish()
    this.goJsonReader.finish()
    this.terminalReader.finish()
    return this.options.events.finish()
  }

  notes(): string[] {
    return [
      ...this.wrapping.notes(),
      ...this.goReader.notes(),
      ...this.goJsonReader.notes(),
    ]
  }

  /** Strips color codes and any prefix that another program added. */
  private textOf(line: Buffer): string {
    return this.prefix.remove(plainText(line.toString('utf8')))
  }

  private takePending(): void {
    const { pending } = this
    this.pending = null
    const text = pending?.text.trimEnd()
    if (!pending || !text) return
    // An unchanged line is kept byte for byte.
    const isSame = text.length === pending.line?.length
    const line = pending.line && isSame ? pending.line : Buffer.from(text)
    this.takeWhole(parseObject(line), line, pending.number, text)
  }

  private takeWhole(
    fields: Fields | null,
    line: Buffer,
    number: number,
    knownText?: string,
  ): void {
    if (fields && this.takeFields(fields, line, number)) return
    if (line !== TOO_LONG) {
      const text = knownText ?? line.toString('utf8')
      const location = { file: this.options.file, line: number }
      if (
        this.terminalReader.take(text, location) ||
        this.goReader.take(text, line, location)
      )
        return
      this.options.other.add(text)
    }
    this.options.onSkip(whyNoEvent(line), number)
  }

  private takeFields(fields: Fields, line: Buffer, number: number): boolean {
    const { events, file } = this.options
    const entries = this.indexer.read(fields)
    const event = testLogEvent(fields)
    if (event) events.add(entries ? { ...event, ...entries } : event, line, number)
    return event !== null || this.goJsonReader.take(fields, { file, line: number })
  }
}
