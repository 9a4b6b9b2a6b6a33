/**
 * Skips the noise before the first event, and then hands over to the right reader. A map
 * alone proves nothing: a jepsen.log starts with the test's settings, in EDN, and those
 * include templates for invocations. Only a completion or a log's event decides.
 */
import { EdnSource } from './edn.ts'
import { EarlierLineError } from './error-location.ts'
import { JepsenLogSource, LOG_EVENT, LOG_FRAGMENT } from './jepsen-log.ts'
import { NdjsonSource } from './ndjson.ts'
import {
  type HistorySource,
  noSkippedLines,
  type RawEvent,
  type SkippedLines,
  skipLine,
} from './source.ts'

const JSON_START = /^(?:\[\s*)?\{\s*"/
const JSON_FIELD = /"f"\s*:|"type"\s*:\s*"(?:invoke|ok|fail)"/
const EDN_START = /^(?:[[(]\s*)?(?:#[\w./-]+\s*)?\{\s*:/
const EDN_FIELD = /[{,\s]:(?:type|process|f|value|key|index|time)\s/
const EDN_FRAGMENT = /:type\s+:(?:invoke|ok|fail)\b/
const EVENT_FIELD = /[:"]process[\s"]|[:"]type[\s":]+invoke\b/
const COMPLETION = /[:"]type[\s":]+(?:ok|fail)(?![\w-])/
const MAX_OPENING_LENGTH = 100
/** Settings are far shorter than this. */
const MAX_HELD_LINES = 100_000

/** Lines that resemble the start of a JSON or EDN history. */
interface Candidate {
  readonly reader: HistorySource
  readonly lines: [text: string, lineNumber: number][]
  hasEvent: boolean
  openBraces: number
}

export class AutoDetectSource implements HistorySource {
  readonly left: SkippedLines = noSkippedLines()
  /** What `left` will be if the file is a log. */
  private readonly leftInLog = noSkippedLines()
  private reader: HistorySource | null = null
  private candidate: Candidate | null = null
  /** Opening brackets from the preceding lines. */
  private openingBrackets = ''

  take(line: string, lineNumber: number): void {
    if (line.trim() === '') return
    if (isZeroedOut(line)) {
      const reason = `line ${lineNumber} is corrupt: NUL bytes may have replaced an operation`
      this.left.missing ??= reason
      this.leftInLog.missing ??= reason
    }
    if (this.reader) this.reader.take(line, lineNumber)
    else if (/^\s*;/.test(line)) this.hold(line, lineNumber)
    else this.detect(line, lineNumber)
  }

  finish(): readonly RawEvent[] {
    if (!this.reader && this.candidate) this.accept(this.candidate)
    return this.reader?.finish() ?? []
  }

  private detect(line: string, lineNumber: number): void {
    const text = this.openingBrackets + line.trimStart()
    const isOpening = text.length < MAX_OPENING_LENGTH && /^[[({\s]*$/.test(text)
    this.openingBrackets = isOpening ? text : ''
    const reader = this.readerFor(text)
    const { candidate } = this
    const isInMap = (candidate?.openBraces ?? 0) > 0
    // Settings may be cut short, but a log's tabs still tell its events from a map's values.
    if (!reader && LOG_EVENT.test(line) && (!isInMap || /\w\t:/.test(line))) {
      this.reader = new JepsenLogSource(Object.assign(this.left, this.leftInLog))
      this.reader.take(line, lineNumber)
      return
    }
    skipLine(this.leftInLog, lineNumber, LOG_FRAGMENT.test(line))
    if (reader && !isInMap && !candidate?.hasEvent) {
      for (const [, number] of candidate?.lines ?? []) skipLine(this.left, number, false)
      this.candidate = { reader, lines: [], hasEvent: false, openBraces: 0 }
      this.hold(text, lineNumber)
    } else if (candidate) this.hold(line, lineNumber)
    else if (!isOpening) {
      const patterns = [JSON_FIELD, EDN_FRAGMENT, LOG_FRAGMENT]
      const isFragment = patterns.some((pattern) => pattern.test(text))
      skipLine(this.left, lineNumber, isFragment)
    }
  }

  private hold(text: string, lineNumber: number): void {
    const { candidate } = this
    if (!candidate) return
    candidate.hasEvent ||= EVENT_FIELD.test(text)
    const count = candidate.lines.push([text, lineNumber])
    if (COMPLETION.test(text) || count === MAX_HELD_LINES) this.accept(candidate)
    else candidate.openBraces += text.split('{').length - text.split('}').length
  }

  private accept({ reader, lines }: Candidate): void {
    this.reader = reader
    for (const [text, lineNumber] of lines.splice(0)) {
      try {
        reader.take(text, lineNumber)
      } catch (cause) {
        throw new EarlierLineError(lineNumber, cause as Error)
      }
    }
  }

  private readerFor(text: string): HistorySource | null {
    if (JSON_START.test(text) && JSON_FIELD.test(text)) return new NdjsonSource()
    if (!EDN_START.test(text)) return null
    const opensFile = this.left.count === 0 && !text.trimEnd().endsWith('}')
    return opensFile || EDN_FIELD.test(text) ? new EdnSource(this.left) : null
  }
}

/** A crash can leave a run of zeros in a file. EDN doesn't escape the odd NUL in a string. */
function isZeroedOut(line: string): boolean {
  if (!line.includes('\0')) return false
  return line.includes('\0'.repeat(8)) || line.replace(/"[^"]*"/g, '').includes('\0')
}
