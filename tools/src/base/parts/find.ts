import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { basename, join, resolve, sep } from 'node:path'
import { UsageError } from '../cli/exit.ts'
import { relativePath, slashed } from '../cli/platform.ts'
import { ROOT } from '../cli/root.ts'

/** The simulator adapter. A folder counts as a part if it has this file. */
export const ADAPTER_FILE = 'test/lab.ts'

/** Where the student's working copies live. */
const EXERCISE_PATTERN = /^exercises\//
const PUZZLE_PATTERN = /^puzzles\/\d+\/part\d+$/

/** The parts of the tutorial, in order. */
export function listParts(root: string): string[] {
  return readdirSync(root)
    .filter(
      (name) => /^part\d+$/.test(name) && existsSync(join(root, name, ADAPTER_FILE)),
    )
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
}

/**
 * Resolves a command-line argument to a part. It accepts a name, with or without a
 * trailing slash, or a path. A folder with the same name elsewhere only counts if it is
 * an exercise or a puzzle.
 */
export function resolvePart(argument: string, parts: readonly string[]): string | null {
  const name = slashed(argument).replace(/^\.\//, '').replace(/\/$/, '')
  const folder = resolveInCheckout(argument)
  const found = parts.find((part) => part === name || join(ROOT, part) === folder)
  if (found !== undefined) return found
  const path = relativePath(ROOT, folder)
  return isExerciseOrPuzzle(path) && parts.includes(basePartName(path)) ? path : null
}

/** ROOT has its symlinks resolved, but the user's path to the checkout may not. */
function resolveInCheckout(argument: string): string {
  const path = resolve(argument)
  return path.startsWith(ROOT + sep) || !existsSync(path) ? path : realpathSync(path)
}

/** Takes a name as `resolvePart` returns it, like `exercises/part1`. */
export function isExercise(name: string): boolean {
  return EXERCISE_PATTERN.test(name) && existsSync(join(ROOT, name, ADAPTER_FILE))
}

export function isExerciseOrPuzzle(name: string): boolean {
  const isPuzzle =
    PUZZLE_PATTERN.test(name) && existsSync(join(ROOT, name, ADAPTER_FILE))
  return isPuzzle || isExercise(name)
}

/**
 * The part that an exercise or puzzle is based on; a part's own name is unchanged.
 * `part1-before-2` is a backup of an exercise.
 */
export function basePartName(name: string): string {
  return basename(name).replace(/-before-\d+$/, '')
}

/** For a command that works only on our own parts. @throws UsageError */
export function rejectLearnerCode(argument: string, reason: string): void {
  const name = resolvePart(argument, listParts(ROOT))
  if (name === null || !isExerciseOrPuzzle(name)) return
  throw new UsageError(
    `cannot use ${name}, because ${reason}; try ${basePartName(name)}`,
  )
}

/** Whether a module ID is a TypeScript file in a part. Folders above the root don't count. */
export function isPartSource(id: string, root = ROOT): boolean {
  return /^part\d+\/[^?]+\.ts$/.test(relativePath(root, id))
}
