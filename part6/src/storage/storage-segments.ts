/** Finds the log segments and snapshots on disk, and verifies the snapshots. */
import * as fs from 'node:fs'
import { basename, dirname } from 'node:path'
import type { Position } from '../messages.ts'
import { type BlockChecksums, SnapshotFileReader } from './snapshot-file.ts'

/** For each file whose name starts with the log's name, the rest of that name. */
export function listSuffixes(file: string): string[] {
  const prefix = basename(file)
  const names = fs.readdirSync(dirname(file))
  return names.flatMap((name) =>
    name.startsWith(prefix) ? name.slice(prefix.length) : [],
  )
}

/** The numbers that `pattern` captures from those suffixes, in ascending order. */
export function listFileNumbers(file: string, pattern: RegExp): number[] {
  const matches = listSuffixes(file).map((suffix) => pattern.exec(suffix))
  const numbers = matches.flatMap((match) => (match ? Number(match[1] ?? 0) : []))
  return numbers.sort((a, b) => a - b)
}

export interface VerifiedSnapshot {
  /** The last entry that the snapshot covers. */
  readonly last: Position
  readonly blockChecksums?: BlockChecksums
}

/** Verifies a snapshot file. @throws Error when it is corrupt. */
export function checked(file: string, index: number): VerifiedSnapshot {
  const reader = new SnapshotFileReader(file)
  try {
    const blockChecksums = reader.check()
    const { last } = reader
    if (last.index !== index) throw new Error(`it belongs to entry ${last.index}`)
    return { last, blockChecksums }
  } finally {
    reader.close()
  }
}
