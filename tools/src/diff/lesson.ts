/** Chooses the files that a diff opens on. */
import { filterComparison, type PartComparison } from './compare.ts'

/** The files in `src` that each chapter teaches, in its order. */
const TAUGHT_FILES: Readonly<Record<string, readonly string[]>> = {
  part1: ['raft.ts', 'messages.ts'],
  part2: ['raft.ts', 'messages.ts'],
  part3: ['storage-interface.ts', 'raft.ts', 'storage.ts', 'messages.ts'],
  part4: ['kv.ts', 'service.ts', 'client.ts', 'raft.ts'],
  part5: ['sessions.ts', 'raft.ts', 'reads.ts', 'service.ts'],
  part6: ['raft.ts', 'snapshots.ts', 'kv.ts', 'service.ts'],
  part7: ['configuration.ts', 'changes.ts', 'raft.ts'],
}

/** Separates the new idea from the tests, READMEs and plumbing that come with it. */
export function splitLesson(
  comparison: PartComparison,
): [lesson: PartComparison, rest: PartComparison] {
  const lesson = lessonPaths(comparison)
  const rest = comparison.paths.filter((path) => !lesson.includes(path))
  return [filterComparison(comparison, lesson), filterComparison(comparison, rest)]
}

function lessonPaths({ from, to, paths, unchanged }: PartComparison): readonly string[] {
  // A file that was asked for by name is always shown.
  if (paths.length === 1) return paths
  const differing = paths.filter((path) => !unchanged.includes(path))
  const parts = Object.keys(TAUGHT_FILES)
  const ends = [parts.indexOf(from), parts.indexOf(to)]
  // No chapter describes an exercise or a reader's own part, so any source may matter.
  if (ends.includes(-1))
    return differing.filter((path) => /^src\/(?!operation\/)/.test(path))
  const taught = Object.values(TAUGHT_FILES)
    .slice(Math.min(...ends) + 1, Math.max(...ends) + 1)
    .flatMap((files) => files.map((file) => `src/${file}`))
  return [...new Set(taught)].filter((path) => differing.includes(path))
}
