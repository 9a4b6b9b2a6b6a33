/** Reads files that the tools can do without, such as caches and records of earlier runs. */
import { readFileSync } from 'node:fs'

/** @returns an empty string if the file can't be read. */
export function readOptionalText(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}

/** @returns null if the file is missing or corrupt. */
export function readOptionalJson<T>(file: string): T | null {
  try {
    return JSON.parse(readOptionalText(file))
  } catch {
    return null
  }
}
