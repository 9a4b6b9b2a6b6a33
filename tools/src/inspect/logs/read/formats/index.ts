import { etcd } from './etcd.ts'
import type { FormatOptions, LogFormat } from './format.ts'
import { hashicorp } from './hashicorp.ts'
import { json } from './json.ts'
import { pattern } from './pattern.ts'
import { serve } from './serve.ts'
import { text } from './text.ts'

/** Formats that only a Raft server writes. */
export const SPECIFIC_FORMATS: readonly LogFormat[] = [serve, etcd, hashicorp]

/** If several formats recognize a stream, the first of them reads it. */
export const FORMATS: readonly LogFormat[] = [pattern, ...SPECIFIC_FORMATS, json, text]

/** @throws UsageError for a bad --field or --pattern, whichever format the logs have. */
export function validateFormatOptions(options: FormatOptions): void {
  json.createParser(options)
  if (options.pattern !== undefined) pattern.createParser(options)
}
