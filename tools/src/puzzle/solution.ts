/** Derives a puzzle's text, solution and hints from a gallery bug. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { diffLines } from 'diff'
import { ROOT } from '../cli/root.ts'
import { applyBug, type GalleryBug } from '../parts/gallery-bugs.ts'
import { type Definition, findDefinitions } from '../source/definitions.ts'
import { containsLine, type PuzzleSolution } from './judge.ts'

/** @throws UsageError if the bug's diff no longer applies. */
export function solutionForBug(bug: GalleryBug): PuzzleSolution {
  const before = readFileSync(join(ROOT, bug.path), 'utf8')
  return solutionFromDiff(before, applyBug(bug), bug.path)
}

/** Compares a file's original and buggy text to find the solution. */
export function solutionFromDiff(
  before: string,
  buggy: string,
  path: string,
): PuzzleSolution {
  const text = stripAddedComments(before, buggy)
  const lines = changedLines(before, text)
  return {
    file: path.slice(path.indexOf('/') + 1),
    text,
    lines,
    functions: functionsAt(lines, findDefinitions(text, path)),
  }
}

/** The hints, from vaguest to most specific. */
export function hintsFor(
  solution: PuzzleSolution,
  { breaks }: GalleryBug,
): readonly string[] {
  const names = solution.functions.map(({ name }) => name)
  const location =
    names.length > 0 ? `in ${names.join(' and ')}` : 'outside any function'
  return [
    `The bug violates ${breaks}.`,
    `It is ${location}, in ${solution.file}.`,
    `It is among these lines of ${solution.file}:\n${excerpts(solution).join('\n   …\n')}`,
  ]
}

/** Removes comments added by the bug's diff, which might give it away. */
function stripAddedComments(before: string, buggy: string): string {
  return diffLines(before, buggy)
    .filter(({ removed }) => !removed)
    .map(({ added, value }) => (added ? withoutComments(value) : value))
    .join('')
}

function withoutComments(text: string): string {
  return text
    .split(/(?<=\n)/)
    .filter((line) => !/^\s*(\/\/|\/\*|\*)/.test(line))
    .map((line) => line.replace(/\s+\/\/ .*$/m, ''))
    .join('')
}

/** The changed lines. For a deletion, the lines on either side of it. */
function changedLines(before: string, text: string): number[] {
  const lines: number[] = []
  let next = 1
  const changes = diffLines(before, text)
  for (const [i, { added, removed, count }] of changes.entries()) {
    if (added) lines.push(...Array.from({ length: count }, (_, at) => next + at))
    if (removed && !changes[i + 1]?.added) lines.push(next - 1, next)
    if (!removed) next += count
  }
  return lines
}

function functionsAt(
  lines: readonly number[],
  definitions: readonly Definition[],
): Definition[] {
  // A whole class is too vague, and its methods are listed separately.
  const innermost = definitions.filter(
    (definition) =>
      !definitions.some(({ name }) => name.startsWith(`${definition.name}.`)),
  )
  return innermost.filter((definition) =>
    lines.some((line) => containsLine(definition, line)),
  )
}

/** Lines that are farther apart than this get separate excerpts. */
const MAX_GAP_LINES = 8
/** Split unevenly above and below, so that the answer isn't always in the middle. */
const CONTEXT_LINES = 7

function excerpts({ lines, text }: PuzzleSolution): string[] {
  const all = text.split('\n')
  return groupNearbyLines(lines).map(([first, last]) => {
    const above = 2 + (first % 4)
    const from = Math.max(1, first - above)
    const to = Math.min(all.length, last + CONTEXT_LINES - above)
    const shown = all.slice(from - 1, to)
    return shown.map((line, i) => `${`${from + i}`.padStart(6)}  ${line}`).join('\n')
  })
}

/** Groups nearby lines into [first, last] ranges. */
function groupNearbyLines(lines: readonly number[]): [number, number][] {
  const groups: [number, number][] = []
  for (const line of lines) {
    const group = groups.at(-1)
    if (group && line - group[1] <= MAX_GAP_LINES) group[1] = line
    else groups.push([line, line])
  }
  return groups
}
