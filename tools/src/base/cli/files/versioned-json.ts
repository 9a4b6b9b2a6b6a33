/**
 * The JSON files that the tools save start with a format version. A file without one
 * predates versioning and is read as version 1.
 */
import { UsageError } from '../exit.ts'
import { isText, NOT_TEXT } from './utf8.ts'

const FORMAT_VERSION = 1

/** @param space as in JSON.stringify. */
export function toVersionedJson(value: object, space?: number): string {
  return `${JSON.stringify({ format: FORMAT_VERSION, ...value }, null, space)}\n`
}

/** @throws SyntaxError, or UsageError if it isn't text or a newer release wrote it. */
export function parseVersionedJson(text: string, file: string): unknown {
  if (!isText(text)) throw new UsageError(`${file} cannot be read: ${NOT_TEXT}`)
  const value: unknown = JSON.parse(text)
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const { format = FORMAT_VERSION, ...rest } = value as { format?: unknown }
  if (format === FORMAT_VERSION) return rest
  const actual = JSON.stringify(format)
  throw new UsageError(
    `${file} has format ${actual}, but this release reads only format ${FORMAT_VERSION}`,
  )
}
