import type { InputLimits } from '../../cli/input-limits.ts'
import { linesOf, TOO_LONG } from '../../cli/lines.ts'
import type { RunEvent } from '../shared/event.ts'
import { GoJsonReader } from './gojson.ts'
import { GoReader } from './golog.ts'
import { type Fields, parseObject, testLogEvent, whyNoEvent } from './ndjson.ts'
import { OtherFile } from './other.ts'
import { plainText } from './plain.ts'
import { Prefix } from './prefix.ts'
import type { Runs } from './runs.ts'
import { TerminalReader } from './terminal.ts'
import { Wrapping } from './wrapped.ts'

interface ReadOptions {
  readonly runs: Runs
  readonly limits?: InputLimits
  /**
   * Called for each line that is no event, with a reason if it looks as if it were meant
   * to be one.
   */
  readonly onSkip: (reason: string | null, line: number) => void
  /** Called for each piece of input; the next is read when the promise has resolved. */
  readonly onBytes: (bytes: number) => Promise<void>
}

/**
 * Reads a log, of this project or of the Go original, line by line into runs. Unknown
 * lines are left out, and the reading goes on.
 */
export async function readLog(
  source: AsyncIterable<Buffer>,
  options: ReadOptions,
): Promise<Told> {
  const reader = new LogReader(options)
  try {
    for await (const lines of linesOf(source, options.limits)) {
      let bytes = 0
      for (const line of lines) {
        reader.take(line, lines)
        bytes += line.length + 1
      }
      await options.onBytes(bytes)
    }
  } finally {
    // The events before a damaged place are also shown.
    reader.finish()
  }
  return reader.told()
}

/** Messages for the person who opened the log. */
interface Told {
  /** Warnings about the log as a whole. */
  readonly notes: readonly string[]
  /** An explanation, in case the log has no events. */
  readonly other: string
}

/** A line that waits for the next one, which may be a continuation. */
interface Pending {
  readonly text: string
  /** The length of its last piece. */
  readonly length: number
  /** The original line; null if it was joined from several. */
  readonly line: Buffer | null
  readonly number: number
}

class LogReader {
  private readonly options: ReadOptions
  private readonly goReader: GoReader
  private readonly goJsonReader: GoJsonReader
  private readonly terminalReader: TerminalReader
  private readonly prefix = new Prefix()
  private readonly wrapping = new Wrapping()
  private pending: Pending | null = null
  private number = 0
  private readonly other = new OtherFile()

  constructor(options: ReadOptions) {
    this.options = options
    this.goReader = new GoReader(options.runs)
    this.goJsonReader = new GoJsonReader(options.runs)
    this.terminalReader = new TerminalReader(options.runs)
  }

  /** @param lines the batch that contains the line. */
  take(line: Buffer, lines: readonly Buffer[]): void {
    this.number += 1
    const fields = parseObject(line)
    if (fields || line === TOO_LONG || line.length === 0) {
      this.takePending()
      if (line.length > 0) this.takeWhole(fields, line, this.number)
      return
    }
    const text = this.textOf(line)
    const { pending, number } = this
    const joined =
      pending && this.wrapping.join(pending, text, lines, (line) => this.textOf(line))
    if (joined) {
      this.pending = { ...pending, text: joined, length: text.length, line: null }
    } else {
      this.takePending()
      this.pending = { text, length: text.length, line, number }
    }
  }

  finish(): void {
    this.takePending()
    this.goReader.finish()
    this.goJsonReader.finish()
    this.terminalReader.finish()
  }

  told(): Told {
    return { notes: this.wrapping.notes(), other: this.other.describe() }
  }

  /** The line without colours, and without the prefix that another program has added. */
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
    if (fields && this.takeFields(fields, line)) return
    if (line !== TOO_LONG) {
      const text = knownText ?? line.toString('utf8')
      if (this.terminalReader.take(text) || this.goReader.take(text, line)) return
      this.other.add(text)
    }
    this.options.onSkip(whyNoEvent(line), number)
  }

  private takeFields(fields: Fields, line: Buffer): boolean {
    const event = testLogEvent(fields)
    if (event) addEvent(this.options.runs, event, line)
    return event !== null || this.goJsonReader.take(fields)
  }
}

function addEvent(runs: Runs, event: RunEvent, line: Buffer): void {
  const latest = runs.latestOf(event.test)
  const isAnother = event.event === 'test-start' && latest?.isStarted
  const run = latest && !isAnother ? latest : runs.begin(event.test, 'raft')
  run.add(event, line)
}
