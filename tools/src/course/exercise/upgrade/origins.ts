/** Finds the release, and the file in it, that each of a learner's files began as. */
import { posix } from 'node:path'
import type { Files } from '../../../base/parts/files.ts'
import { STUB_PREFIX } from '../../../sim/diagnose/stub.ts'
import { GIVEN_CODE } from '../given-code.ts'
import type { Original } from './archive.ts'
import { normalize } from './merge-lines.ts'

export interface Origin {
  readonly original: Original
  /** The file's path in it. */
  readonly file: string
}

/** By the learner's path. Their own files have no entry. */
export type Origins = ReadonlyMap<string, Origin>

/**
 * By how many lines an earlier release must be closer than today's. A learner's bug can
 * match a few lines of our old code, which we would then replace.
 */
const MIN_FOLDER_LEAD = 4
/** The same, for one file against its folder. People copy old files into a new folder. */
const MIN_FILE_LEAD = 20

interface Match extends Origin {
  /** How many lines of our file the learner's has, and how many it lacks. */
  readonly shared: number
  readonly missing: number
}

/** @param candidates today's version, and then the releases, latest first. */
export function findOrigins(own: Files, candidates: readonly Original[]): Origins {
  const paths = [...own.keys()].filter((path) => path !== GIVEN_CODE)
  const rows = paths.map((path) => {
    const matches = candidates.map((original) => matchFile(own, path, original))
    return { path, matches, scores: scoresOf(matches) }
  })
  const totals = candidates.map((_, i) =>
    rows.reduce(
      (sum, { scores }) => sum + (scores[i] ?? 0),
      i === 0 ? MIN_FOLDER_LEAD : 0,
    ),
  )
  const main = totals.indexOf(Math.max(...totals))
  return new Map(
    rows.flatMap(({ path, matches, scores }) => {
      const usual = matches[main]
      const closest = matches[scores.indexOf(Math.max(...scores))]
      const lead = Math.max(...scores) - (scores[main] ?? 0)
      const isOther = closest && isSimilar(closest) && (!usual || lead > MIN_FILE_LEAD)
      const origin = isOther ? closest : usual
      return origin ? [[path, origin]] : []
    }),
  )
}

/** In a file that the learner has mostly rewritten, a missing line says next to nothing. */
function scoresOf(matches: readonly (Match | null)[]): number[] {
  const fractions = matches.map((m) => (m ? m.shared / (m.shared + m.missing || 1) : 0))
  const weight = Math.max(...fractions) ** 4
  return matches.map((match) => (match ? match.shared - weight * match.missing : 0))
}

function matchFile(own: Files, path: string, original: Original): Match | null {
  const { given } = original
  const absent = () => [...given.keys()].filter((file) => !own.has(file))
  const file = given.has(path) ? path : findMoved(path, absent())
  if (file === undefined) return null
  const lines = linesOf(own.get(path) ?? '')
  const ours = [...linesOf(given.get(file) ?? '')]
  const lacking = ours.filter((line) => !lines.has(line))
  // The learner was meant to delete a stub's lines.
  const missing = lacking.filter(
    (line) => !line.startsWith('//') && !line.includes(STUB_MARK),
  )
  const match = {
    original,
    file,
    shared: ours.length - lacking.length,
    missing: missing.length,
  }
  return file === path || isSimilar(match) ? match : null
}

function isSimilar({ shared, missing }: Match): boolean {
  return shared > missing
}

/** Finds a file by its name, among those in the same top-level folder. */
export function findMoved(file: string, files: Iterable<string>): string | undefined {
  const keyOf = (path: string) => `${path.split('/')[0]} ${posix.basename(path)}`
  return [...files].find((other) => keyOf(other) === keyOf(file))
}

const STUB_MARK = normalize(STUB_PREFIX)

/** Most texts are the same in many releases. */
const linesByText = new Map<string, Set<string>>()

function linesOf(text: string): Set<string> {
  const lines = linesByText.get(text) ?? new Set(text.split('\n').map(normalize))
  linesByText.set(text, lines)
  return lines
}
