/** Skips the noise before the first event, and then hands over to the right reader. */
import { EdnSource } from './edn.ts'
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
const MAX_OPENING_LENGTH = 100

export class AutoDetectSource implements HistorySource {
  readonly left: SkippedLines = noSkippedLines()
  private reader: HistorySource | null = null
  /** Opening brackets from the preceding lines. */
  private openingBrackets = ''

  take(line: string, lineNumber: number): void {
    if (line.trim() === '') return
    if (this.reader) this.reader.take(line, lineNumber)
    else if (!/^\s*;/.test(line))
      this.detect(this.openingBrackets + line.trimStart(), lineNumber)
  }

  finish(): readonly RawEvent[] {
    return this.reader?.finish() ?? []
  }

  private detect(text: string, lineNumber: number): void {
    const isOpening = text.length < MAX_OPENING_LENGTH && /^[[({\s]*$/.test(text)
    this.openingBrackets = isOpening ? text : ''
    if (isOpening) return
    this.reader = this.readerFor(text)
    if (this.reader) this.reader.take(text, lineNumber)
    else {
      const patterns = [JSON_FIELD, EDN_FRAGMENT, LOG_FRAGMENT]
      const isFragment = patterns.some((pattern) => pattern.test(text))
      skipLine(this.left, lineNumber, isFragment)
    }
  }

  private readerFor(text: string): HistorySource | null {
    if (JSON_START.test(text) && JSON_FIELD.test(text)) return new NdjsonSource()
    if (EDN_START.test(text)) {
      // A jepsen.log also has maps before its first event, but never on the first line.
      const opensFile = this.left.count === 0 && !text.trimEnd().endsWith('}')
      if (opensFile || EDN_FIELD.test(text)) return new EdnSource(this.left)
    }
    return LOG_EVENT.test(text) ? new JepsenLogSource(this.left) : null
  }
}
