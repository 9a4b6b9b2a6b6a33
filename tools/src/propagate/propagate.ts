/** Carries the edits in one part through the later parts. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { PER_PART_FILES } from '../checks/part-diffs.ts'
import { changedFiles, merge, textAt } from './git.ts'

export interface Propagation {
  /** The files that have the edit now, relative to the repository. */
  readonly merged: readonly string[]
  /** The files where it stopped. Later parts don't have that edit yet. */
  readonly conflicts: readonly string[]
}

/** The edited files of a part, relative to that part. */
export function editsIn(root: string, base: string, part: string): string[] {
  return changedFiles(root, base, part)
    .map((path) => path.slice(part.length + 1))
    .filter((file) => !PER_PART_FILES.includes(file))
}

/**
 * Merges each file into the next part, that result into the part after it, and so on.
 * @param parts the edited part, followed by the later ones.
 */
export function propagate(
  root: string,
  base: string,
  parts: readonly string[],
): Propagation {
  const merged: string[] = []
  const conflicts: string[] = []
  for (const file of editsIn(root, base, parts[0] as string)) {
    for (const [i, part] of parts.slice(1).entries()) {
      const target = `${part}/${file}`
      const outcome = mergeInto(root, base, `${parts[i]}/${file}`, target)
      if (outcome === 'conflict') conflicts.push(target)
      if (outcome !== 'merged') break
      merged.push(target)
    }
  }
  return { merged, conflicts }
}

function mergeInto(
  root: string,
  base: string,
  source: string,
  target: string,
): 'merged' | 'conflict' | 'absent' {
  const original = textAt(root, base, source)
  const [edited, current] = [readIfPresent(root, source), readIfPresent(root, target)]
  if (edited === null) {
    if (current !== null && current !== original) return 'conflict'
    rmSync(join(root, target), { force: true })
    return 'merged'
  }
  if (current === null && original !== null) return 'absent'
  // Merging on top of unresolved markers would nest them.
  if (/^<{7} /m.test(`${edited}\n${current}`)) return 'conflict'
  const { text, hasConflicts } = merge(
    { label: target, text: current ?? '' },
    original ?? '',
    { label: source, text: edited },
  )
  mkdirSync(dirname(join(root, target)), { recursive: true })
  writeFileSync(join(root, target), text)
  return hasConflicts ? 'conflict' : 'merged'
}

function readIfPresent(root: string, path: string): string | null {
  return existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : null
}
