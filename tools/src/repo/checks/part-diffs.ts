/**
 * Fingerprints of the diffs between neighboring parts. An edit that is made in both parts
 * leaves their diff alone, so a new fingerprint means either a new lesson or drift.
 */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readFiles } from './copies.ts'

export const FINGERPRINT_FILE = 'tools/part-diffs.json'

/** Every part has its own version of these, with nothing to carry over. */
export const PER_PART_FILES = ['README.md', 'package.json', 'exercise.json']

/** By the later part's path, like `part2/src/raft.ts`. */
type Fingerprints = Record<string, string>

/** The files whose diff from the previous part is not the recorded one. */
export function changedDiffs(root: string, before: string, part: string): string[] {
  const recorded = readRecorded(root)
  const current = fingerprintsOf(root, before, part)
  return Object.keys({ ...recorded, ...current }).filter(
    (path) => path.startsWith(`${part}/`) && recorded[path] !== current[path],
  )
}

/**
 * The fingerprint file's text, with the diffs between consecutive `parts` accepted.
 * @param paths limits it to these files, and then only if they differed already. A new
 *   difference usually means that the edit wasn't made in the earliest part.
 */
export function withDiffsRecorded(
  root: string,
  parts: readonly string[],
  paths?: readonly string[],
): string {
  const current: Fingerprints = Object.assign(
    {},
    ...parts.slice(1).map((part, i) => fingerprintsOf(root, parts[i] as string, part)),
  )
  const recorded = readRecorded(root)
  const isAccepted = (path: string) =>
    !paths || (paths.includes(path) && path in recorded)
  const entries = [
    ...Object.entries(recorded).filter(([path]) => !isAccepted(path)),
    ...Object.entries(current).filter(([path]) => isAccepted(path)),
  ].sort(([a], [b]) => (a < b ? -1 : 1))
  return `${JSON.stringify(Object.fromEntries(entries), null, 2)}\n`
}

function readRecorded(root: string): Fingerprints {
  const path = join(root, FINGERPRINT_FILE)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {}
}

function fingerprintsOf(root: string, before: string, part: string): Fingerprints {
  const earlierFiles = readFiles(join(root, before))
  const entries = [...readFiles(join(root, part))].flatMap(([file, text]) => {
    const oldText = earlierFiles.get(file) ?? text
    if (oldText === text || PER_PART_FILES.includes(file)) return []
    return [[`${part}/${file}`, fingerprintOf(oldText, text)]]
  })
  return Object.fromEntries(entries)
}

/** Hashes the added and removed lines, without their positions or their context. */
function fingerprintOf(before: string, after: string): string {
  const counts = new Map<string, number>()
  for (const line of before.split('\n')) counts.set(line, (counts.get(line) ?? 0) - 1)
  for (const line of after.split('\n')) counts.set(line, (counts.get(line) ?? 0) + 1)
  const changes = [...counts].filter(([, count]) => count !== 0).sort()
  return createHash('sha256').update(JSON.stringify(changes)).digest('hex').slice(0, 12)
}
