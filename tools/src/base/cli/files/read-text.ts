import { readFileSync } from 'node:fs'
import { decode } from './utf8.ts'

/**
 * Reads a small, possibly hand-edited text file, tolerating UTF-16, a byte-order mark
 * and CRLF line endings. Use `readLines` for large files.
 */
export function readText(file: string): string {
  return decodeText(readFileSync(file))
}

export function decodeText(bytes: Buffer): string {
  return decode(bytes).replaceAll('\r\n', '\n')
}
