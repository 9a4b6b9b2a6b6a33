/**
 * The folders that each release gave to learners. An upgrade compares a folder with the
 * one it began as, to tell the learner's work from ours. No code is taken from here.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliDecompressSync } from 'node:zlib'
import type { Files } from '../../../base/parts/files.ts'

/** An `Archive` as JSON, compressed with Brotli. record-release.ts writes it. */
export const ARCHIVE_FILE = join(import.meta.dirname, 'released-folders.br')

/** Maps each path to an index in `Archive.texts`. */
export type Listing = Record<string, number>

export interface ArchivedRelease {
  /** By the part's name. */
  readonly parts: Record<string, Listing>
  readonly exercises: Record<string, Listing>
  /** By the puzzle's number. Each lists only the file with the bug. */
  readonly puzzles: Record<string, Listing>
}

export interface Archive {
  readonly texts: string[]
  /** By commit, oldest first. */
  readonly releases: Record<string, ArchivedRelease>
}

/** One version of an exercise or a puzzle, before any work. */
export interface Original {
  readonly given: Files
  /** With our methods in place of the stubs. A puzzle has its bug here too. */
  readonly solved: Files
}

let archive: Archive | undefined

export function readArchive(): Archive {
  archive ??= JSON.parse(brotliDecompressSync(readFileSync(ARCHIVE_FILE)).toString())
  return archive as Archive
}

/** The released versions of a part's exercise, or of one of its puzzles. Latest first. */
export function releasedOriginals(part: string, puzzle?: number): Original[] {
  const { texts, releases } = readArchive()
  const toFiles = (listing: Listing): Files =>
    new Map(Object.entries(listing).map(([file, i]) => [file, texts[i] ?? '']))
  return Object.values(releases)
    .toReversed()
    .flatMap(({ parts, exercises, puzzles }) => {
      const bug = puzzle === undefined ? {} : puzzles[puzzle]
      if (!parts[part] || !bug) return []
      const solved = { ...parts[part], ...bug }
      // A puzzle's scripts are those of an exercise, or in early releases, of the part.
      const packageJson = { 'package.json': exercises[part]?.['package.json'] ?? 0 }
      const given =
        puzzle === undefined ? exercises[part] : { ...solved, ...packageJson }
      return [{ given: toFiles(given ?? {}), solved: toFiles(solved) }]
    })
}
