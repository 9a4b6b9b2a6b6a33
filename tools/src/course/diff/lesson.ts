/** Chooses what a diff opens on. */
import { basePartName } from '../../base/parts/find.ts'
import { filterComparison, type PartComparison } from './compare.ts'
import { listFiles, type Outline } from './outline.ts'
import { OUTLINES } from './outlines.ts'

/** An exercise has the number of its part. */
export function partNumber(name: string): number {
  return Number(basePartName(name).slice('part'.length))
}

/** Steps describe only the whole diff from one of our parts to the next. */
export function outlineFor({ from, to, paths }: PartComparison): Outline | undefined {
  const isNext = from === `part${partNumber(to) - 1}`
  return isNext && paths.length > 1 ? OUTLINES[to] : undefined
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
  const parts = Object.keys(OUTLINES)
  const ends = [parts.indexOf(from), parts.indexOf(to)]
  // No chapter describes an exercise or a reader's own part, so any source may matter.
  if (ends.includes(-1))
    return differing.filter((path) => /^src\/(?!operation\/)/.test(path))
  const taught = Object.values(OUTLINES)
    .slice(Math.min(...ends) + 1, Math.max(...ends) + 1)
    .flatMap(listFiles)
  return [...new Set(taught)].filter((path) => differing.includes(path))
}
