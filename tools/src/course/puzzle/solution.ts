/** Derives a puzzle's text, solution and hints from a gallery bug. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { diffLines } from 'diff'
import { ROOT } from '../../base/cli/root.ts'
import { applyBug, type GalleryBug } from '../../base/parts/gallery-bugs.ts'
import {
  type Definition,
  findDefinitions,
  innermost,
} from '../../base/source/definitions.ts'
import { hunksBetween } from '../../base/source/line-diff.ts'
import { containsLine, type PuzzleSolution } from './judge.ts'

/** @throws UsageError if the bug's diff no longer applies. */
export function solutionForBug(
  bug: GalleryBug,
  original = readFileSync(join(ROOT, bug.path), 'utf8'),
): PuzzleSolution {
  return solutionFromDiff(original, applyBug(bug, original), bug.path)
}

/** Compares a file's original and buggy text to find the solution. */
export function solutionFromDiff(
  original: string,
  buggy: string,
  path: string,
): PuzzleSolution {
  const text = stripAddedComments(original, buggy)
  const definitions = findDefinitions(text, path)
  const lines = changedLines(original, text, definitions)
  return {
    file: path.slice(path.indexOf('/') + 1),
    text,
    lines,
    functions: functionsAt(lines, definitions),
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
    `It is among these lines of ${solution.file}:\n${formatExcerpts(solution).join('\n   …\n')}`,
  ]
}

/** Removes comments added by the bug's diff, which might give it away. */
function stripAddedComments(original: string, buggy: string): string {
  return diffLines(original, buggy)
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
function changedLines(
  original: string,
  text: string,
  definitions: readonly Definition[],
): number[] {
  const lines: number[] = []
  const besideHelpers: number[] = []
  const hunks = hunksBetween(original.split(/(?<=\n)/), text.split(/(?<=\n)/))
  for (const { newStart, lines: added } of hunks) {
    const line = newStart + 1
    if (added.length > 0) lines.push(...added.map((_, offset) => line + offset))
    else if (functionsAt([line], definitions).some(({ firstLine }) => firstLine < line))
      lines.push(line - 1, line)
    else besideHelpers.push(line - 1, line)
  }
  // A bug also deletes the helpers that it leaves unused. Their neighbors are innocent.
  return lines.length > 0 ? lines : besideHelpers
}

function functionsAt(
  lines: readonly number[],
  definitions: readonly Definition[],
): Definition[] {
  // A whole class is too vague, and its methods are listed separately.
  return innermost(definitions).filter((definition) =>
    lines.some((line) => containsLine(definition, line)),
  )
}

/** Lines that are farther apart than this get separate excerpts. */
const MAX_GAP_LINES = 8
/** Split unevenly above and below, so that the answer isn't always in the middle. */
const CONTEXT_LINES = 7

function formatExcerpts({ lines, text }: PuzzleSolution): string[] {
  const sourceLines = text.trimEnd().split('\n')
  return groupNearbyLines(lines).map(([first, last]) => {
    const linesAbove = 2 + (first % 4)
    const from = Math.max(1, first - linesAbove)
    const to = Math.min(sourceLines.length, last + CONTEXT_LINES - linesAbove)
    const shown = sourceLines.slice(from - 1, to)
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
