import { OVERSIZED_LINE } from '../../cli/lines.ts'
import type { SkipHandler } from './cluster/format-reader.ts'
import type { NativeEventRouter } from './cluster/native-events.ts'
import type { Segment } from './cluster/track.ts'
import { EntryIndexer } from './entries.ts'
import { GoJsonReader } from './go-test-json.ts'
import { GoTestReader } from './go-test-output.ts'
import { LineUnwrapper } from './line-unwrapper.ts'
import {
  type Fields,
  invalidEventReason,
  parseObject,
  toTestLogEvent,
} from './ndjson.ts'
import { plainText } from './plain-text.ts'
import { PrefixStripper } from './prefix.ts'
import { RpcLineParser } from './rpc-lines.ts'
import type { RunRegistry } from './runs.ts'
import { TerminalReader } from './terminal.ts'
import type { UnrecognizedFile } from './unrecognized-file.ts'
import type { InputLine } from './unwrap/layer.ts'

interface TestLogOptions {
  readonly file: string
  readonly runs: RunRegistry
  readonly events: NativeEventRouter
  readonly other: UnrecognizedFile
  readonly onSkip: SkipHandler
}

/** A line held back in case the next one continues it. */
interface PendingLine {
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
  private readonly goReader: GoTestReader
  private readonly goJsonReader: GoJsonReader
  private readonly terminalReader: TerminalReader
  private readonly prefixStripper = new PrefixStripper()
  private readonly unwrapper = new LineUnwrapper()
  private pending: PendingLine | null = null
  private readonly rpcParser = new RpcLineParser()
  private readonly indexer = new EntryIndexer()

  constructor(options: TestLogOptions) {
    this.options = options
    this.goReader = new GoTestReader(options.runs)
    this.goJsonReader = new GoJsonReader(options.runs)
    this.terminalReader = new TerminalReader(options.runs)
  }

  /** @param lines the batch that contains the line. */
  take({ bytes: line, number }: InputLine, lines: readonly InputLine[]): void {
    const decoded = line.toString('utf8')
    const message = this.rpcParser.parse(line, decoded)
    if (message) {
      this.flushPending()
      this.options.events.add(message, line, number)
      return
    }
    const fields = parseObject(line, decoded)
    if (fields || line === OVERSIZED_LINE || line.length === 0) {
      this.flushPending()
      if (line.length > 0) this.handleLine(fields, line, number)
      return
    }
    const text = this.cleanText(line)
    const { pending } = this
    const joined =
      pending &&
      this.unwrapper.join(pending, text, lines, ({ bytes }) => this.cleanText(bytes))
    if (joined) {
      this.pending = { ...pending, text: joined, length: text.length, line: null }
    } else {
      this.flushPending()
      this.pending = { text, length: text.length, line, number }
    }
  }

  finish(): Segment[] {
    this.flushPending()
    this.goReader.finish()
    this.goJsonReader.finish()
    this.terminalReader.finish()
    return this.options.events.finish()
  }

  notes(): string[] {
    return [
      ...this.unwrapper.notes(),
      ...this.goReader.notes(),
      ...this.goJsonReader.notes(),
    ]
  }

  /** Strips color codes and any prefix that another program added. */
  private cleanText(line: Buffer): string {
    return this.prefixStripper.remove(plainText(line.toString('utf8')))
  }

  private flushPending(): void {
    const { pending } = this
    this.pending = null
    const text = pending?.text.trimEnd()
    if (!pending || !text) return
    // An unchanged line is kept byte for byte.
    const isUnchanged = text.length === pending.line?.length
    const line = pending.line && isUnchanged ? pending.line : Buffer.from(text)
    this.handleLine(parseObject(line), line, pending.number, text)
  }

  private handleLine(
    fields: Fields | null,
    line: Buffer,
    lineNumber: number,
    knownText?: string,
  ): void {
    if (fields && this.handleFields(fields, line, lineNumber)) return
    if (line !== OVERSIZED_LINE) {
      const text = knownText ?? line.toString('utf8')
      const location = { file: this.options.file, line: lineNumber }
      if (
        this.terminalReader.take(text, location) ||
        this.goReader.take(text, line, location)
      )
        return
      this.options.other.add(text)
    }
    this.options.onSkip(invalidEventReason(line), lineNumber)
  }

  private handleFields(fields: Fields, line: Buffer, lineNumber: number): boolean {
    const { events, file } = this.options
    const entries = this.indexer.read(fields)
    const event = toTestLogEvent(fields)
    if (event) events.add(entries ? { ...event, ...entries } : event, line, lineNumber)
    return event !== null || this.goJsonReader.take(fields, { file, line: lineNumber })
  }
}
