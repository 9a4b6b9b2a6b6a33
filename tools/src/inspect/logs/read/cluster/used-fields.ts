/** Drops the fields that we don't use from a server's lines, since they may be secrets. */
import { FieldMapper } from '../formats/field-mapper.ts'
import type { FormatOptions, LogFormat } from '../formats/format.ts'
import { type Fields, parseJsonText } from '../ndjson.ts'
import { plainText } from '../plain-text.ts'
import { isLoggerKey, LOGFMT, LOGFMT_PAIR } from '../unwrap/embedded.ts'
import type { MergedLine } from './merge.ts'
import { CRASH_KEY, CRASH_RECORD } from './stack-traces.ts'

export function fieldDropper({ library }: LogFormat, options: FormatOptions) {
  const mappers = new Map<string, FieldMapper>()
  const drop = (text: string, mapper: FieldMapper): string => {
    const isCrash = CRASH_RECORD.test(text)
    const isUsed = (key: string) =>
      (library && (library.keys.test(key) || isLoggerKey(key))) ||
      (isCrash && CRASH_KEY.test(key))
    // In another program's text, JSON is a payload.
    const at = library && text[0] !== '{' ? Math.max(0, text.indexOf('{"')) : 0
    const fields = parseJsonText(text.slice(at))
    if (!fields && library && LOGFMT.test(text))
      return text.replace(LOGFMT_PAIR, (pair, key) => (isUsed(key) ? pair : ''))
    if (!fields) return text
    const used: Fields = library ? {} : mapper.pick(fields)
    for (const key of Object.keys(fields).filter(isUsed)) used[key] = fields[key]
    if (Object.keys(fields).every((key) => used[key] === fields[key])) return text
    return text.slice(0, at) + JSON.stringify(used)
  }
  return (line: MergedLine): MergedLine => {
    const mapper = mappers.get(line.file) ?? new FieldMapper(options)
    mappers.set(line.file, mapper)
    const text = plainText(line.bytes.toString())
    const kept = drop(text, mapper)
    if (kept === text) return line
    const record = { ...line.record, msg: drop(line.record.msg, mapper) }
    return { ...line, record, bytes: Buffer.from(kept) }
  }
}
