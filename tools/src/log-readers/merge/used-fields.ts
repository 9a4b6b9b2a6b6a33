/** Drops the fields that we don't use from a server's lines, since they may be secrets. */
import { type Fields, parseJsonText } from '../../base/events/ndjson.ts'
import { FieldMapper } from '../formats/guessed/field-mapper.ts'
import type { FormatOptions, LogFormat } from '../line/format.ts'
import { plainText } from '../line/plain-text.ts'
import { isLoggerKey, LOGFMT, LOGFMT_PAIR } from '../unwrap/embedded.ts'
import type { MergedLine } from './merge.ts'
import { CRASH_KEY, CRASH_RECORD } from './stack-traces.ts'

export function fieldDropper({ library }: LogFormat, options: FormatOptions) {
  const mappers = new Map<string, FieldMapper>()
  const isUsed = (key: string, text: string) =>
    (library && (library.keys.test(key) || isLoggerKey(key))) ||
    (CRASH_KEY.test(key) && CRASH_RECORD.test(text))
  const drop = (text: string, mapper: FieldMapper): string => {
    // In another program's text, JSON is a payload.
    const at = text[0] === '{' ? 0 : library ? text.indexOf('{"') : -1
    const fields = at === -1 ? null : parseJsonText(text.slice(at))
    if (!fields && library && LOGFMT.test(text))
      return text.replace(LOGFMT_PAIR, (pair, key) => (isUsed(key, text) ? pair : ''))
    if (!fields) return text
    const used: Fields = library ? {} : mapper.pick(fields)
    for (const key in fields) if (isUsed(key, text)) used[key] = fields[key]
    if (Object.keys(fields).every((key) => used[key] === fields[key])) return text
    return text.slice(0, at) + JSON.stringify(used)
  }
  return (line: MergedLine): MergedLine => {
    const mapper = mappers.get(line.file) ?? new FieldMapper(options)
    mappers.set(line.file, mapper)
    const text = plainText(line.bytes.toString())
    const kept = drop(text, mapper)
    if (kept === text) return line
    // In place, since copying each line and its record is slow.
    Object.assign(line.record, { msg: drop(line.record.msg, mapper) })
    return Object.assign(line, { bytes: Buffer.from(kept) })
  }
}
