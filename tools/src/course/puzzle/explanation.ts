import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createPatch } from 'diff'
import { ROOT } from '../../base/cli/root.ts'
import { bugReferenceUrls } from '../../base/parts/bug-references.ts'
import type { GalleryBug } from '../../base/parts/gallery-bugs.ts'
import type { PuzzleExplanation, PuzzleSolution } from './judge.ts'

export function explainPuzzle(
  bug: GalleryBug,
  solution: PuzzleSolution,
): PuzzleExplanation {
  const { name, title, description: story, breaks, seen, path } = bug
  const { file, lines, text } = solution
  // The gallery's diff has its own line numbers, and comments that the puzzle lacks.
  const original = readFileSync(join(ROOT, path), 'utf8')
  const patch = createPatch(path, original, text, undefined, undefined, { context: 2 })
  const diff = patch.slice(patch.indexOf('---'))
  const sources = bugReferenceUrls(seen)
  return { mistake: name, title, story, breaks, seen, sources, file, lines, diff }
}
