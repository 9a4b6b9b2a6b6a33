/**
 * The JSON files that the tools save start with a format version. A file without one
 * predates versioning and is read as version 1.
 */
import { UsageError } from './exit.ts'

const FORMAT = 1

/** @param space as in JSON.stringify. */
export function toStored(value: object, space?: number): string {
  return `${JSON.stringify({ format: FORMAT, ...value }, null, space)}\n`
}

/** @throws SyntaxError, or UsageError if a newer release wrote the file. */
export function fromStored(text: string, file: string): unknown {
  const value: unknown = JSON.parse(text)
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  const { format = FORMAT, ...rest } = value as { format?: unknown }
  if (format === FORMAT) return rest
  const has = JSON.stringify(format)
  throw new UsageError(
    `${file} has format ${has}, but this release reads only format ${FORMAT}`,
  )
}
