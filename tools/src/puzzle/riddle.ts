/** Derives a puzzle's text, solution and hints from a gallery bug. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { diffLines } from 'diff'
import { ROOT } from '../cli/root.ts'
import { type Mistake, textWith } from '../parts/mistake.ts'
import { type Definition, definitionsIn } from '../source/definitions.ts'
import { holds, type Riddle } from './judge.ts'

/** @throws UsageError if the bug's diff no longer applies. */
export function riddleOf(mistake: Mistake): Riddle {
  const before = readFileSync(join(ROOT, mistake.path), 'utf8')
  return riddleFrom(before, textWith(mistake), mistake.path)
}

/** Compares a file's original and buggy text to find the solution. */
export function riddleFrom(before: string, mistaken: string, path: string): Riddle {
  const text = withoutItsComments(before, mistaken)
  const lines = changedLines(before, text)
  return {
    file: path.slice(path.indexOf('/') + 1),
    text,
    lines,
    functions: functionsAt(lines, definitionsIn(text, path)),
  }
}

/** The hints, from vaguest to most specific. */
export function hintsFor(riddle: Riddle, { breaks }: Mistake): readonly string[] {
  const names = riddle.functions.map(({ name }) => name)
  const where = names.length > 0 ? `in ${names.join(' and ')}` : 'outside any function'
  return [
    `The bug violates ${breaks}.`,
    `It is ${where}, in ${riddle.file}.`,
    `It is among these lines of ${riddle.file}:\n${excerpts(riddle).join('\n   …\n')}`,
  ]
}

/** Removes comments added by the bug's diff, which might give it away. */
function withoutItsComments(before: string, mistaken: string): string {
  return diffLines(before, mistaken)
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
    (one) => !definitions.some(({ name }) => name.startsWith(`${one.name}.`)),
  )
  return innermost.filter((one) => lines.some((line) => holds(one, line)))
}

/** Lines that are farther apart than this get separate excerpts. */
const APART = 8
/** Split unevenly above and below, so that the answer isn't always in the middle. */
const AROUND = 7

function excerpts({ lines, text }: Riddle): string[] {
  const all = text.split('\n')
  return groupsOf(lines).map(([first, last]) => {
    const above = 2 + (first % 4)
    const from = Math.max(1, first - above)
    const to = Math.min(all.length, last + AROUND - above)
    const shown = all.slice(from - 1, to)
    return shown.map((line, i) => `${`${from + i}`.padStart(6)}  ${line}`).join('\n')
  })
}

/** Groups nearby lines into [first, last] ranges. */
function groupsOf(lines: readonly number[]): [number, number][] {
  const groups: [number, number][] = []
  for (const line of lines) {
    const group = groups.at(-1)
    if (group && line - group[1] <= APART) group[1] = line
    else groups.push([line, line])
  }
  return groups
}
