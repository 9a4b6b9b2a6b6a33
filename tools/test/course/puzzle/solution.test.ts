// @module-tag slow
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyPatch, parsePatch } from 'diff'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { bugReferenceUrls } from '../../../src/base/parts/bug-references.ts'
import { type GalleryBug, readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { explainPuzzle } from '../../../src/course/puzzle/explanation.ts'
import { originalLineNumber } from '../../../src/course/puzzle/folder.ts'
import { checkGuess, countGuess } from '../../../src/course/puzzle/judge.ts'
import { readPuzzleSeeds, readPuzzles } from '../../../src/course/puzzle/puzzles.ts'
import {
  hintsFor,
  solutionForBug,
  solutionFromDiff,
} from '../../../src/course/puzzle/solution.ts'

const CODE = `class Counter {
  value = 0

  add(): void {
    // Never less than it was.
    this.check()
    this.value += 1
  }

  check(): void {
    if (this.value < 0) throw new Error('less')
  }
}
`
const PATH = 'part1/src/raft.ts'

function solutionForEdit(before: string, after: string) {
  return solutionFromDiff(CODE, CODE.replace(before, after), PATH)
}

test('the changed line is right, and the rest of its function is close', () => {
  const solution = solutionForEdit('this.value += 1', 'this.value += 2')
  expect(solution.file).toBe('src/raft.ts')
  expect(checkGuess(solution, 'src/raft.ts', 7)).toBe('right')
  expect(checkGuess(solution, 'src/raft.ts', 4)).toBe('close')
  expect(checkGuess(solution, 'src/raft.ts', 8)).toBe('close')
  expect(checkGuess(solution, 'src/raft.ts', 10)).toBe('wrong')
  expect(checkGuess(solution, 'src/storage.ts', 7)).toBe('wrong')
})

test('for a deleted line, both neighbors are right', () => {
  const solution = solutionForEdit('    this.check()\n', '')
  expect(solution.lines).toEqual([5, 6])
  expect(checkGuess(solution, 'src/raft.ts', 7)).toBe('close')
})

test('the neighbors of a helper that the bug leaves unused are wrong', () => {
  const buggy = CODE.replace('+= 1', '+= 2')
  const helper = 'function helper(): void {}\n'
  const linesFor = (original: string) => solutionFromDiff(original, buggy, PATH).lines
  expect(linesFor(`${CODE}\n${helper}`)).toEqual([7])
  expect(linesFor(CODE.replace('  check()', '  helper() {}\n  check()'))).toEqual([7])
})

test('a repeated guess is not another try', () => {
  const once = countGuess({ tries: 4 }, 'src/raft.ts:7')
  const twice = countGuess(once, 'src/kv.ts:7')
  expect([once.tries, twice.tries]).toEqual([5, 6])
  expect(countGuess(twice, 'src/raft.ts:7')).toEqual(twice)
})

test('comments added by the bug are stripped', () => {
  const solution = solutionForEdit(
    '    this.value += 1',
    '    // Two at once, which is wrong.\n    this.value += 2 // wrong\n    this.value -= 0',
  )
  expect(solution.text).not.toContain('wrong')
  expect(solution.text).toContain('// Never less than it was.')
  expect(solution.text).toContain('    this.value += 2\n    this.value -= 0\n')
  expect(solution.lines).toEqual([7, 8])
})

test('each hint is more specific than the last', () => {
  const solution = solutionForEdit('this.value += 1', 'this.value += 2')
  const breaks = '5.1: what a counter counts'
  const hints = hintsFor(solution, { breaks } as GalleryBug)
  expect(hints).toHaveLength(3)
  expect(hints[0]).toBe('The bug violates 5.1: what a counter counts.')
  expect(hints[1]).toBe('It is in Counter.add, in src/raft.ts.')
  expect(hints[2]).toContain('     7      this.value += 2')
  expect(hints.slice(0, 2).join()).not.toContain('value')
})

test('line numbers in an edited copy map back to the original', () => {
  const edited = CODE.replace('    this.check()', '    this.trace()\n    this.check()')
  expect(originalLineNumber(CODE, edited, 5)).toBe(5)
  expect(originalLineNumber(CODE, edited, 6)).toBeNull()
  expect(originalLineNumber(CODE, edited, 8)).toBe(7)
})

test('every bug is a puzzle with a unique number', () => {
  const names = readGallery().bugs.map(({ name }) => name)
  const rows = readPuzzleSeeds()
  const advice = 'run npm run puzzle-seeds to fix this'
  expect(Object.keys(rows).toSorted(), advice).toEqual(names.toSorted())
  expect(new Set(Object.values(rows).map(({ number }) => number)).size).toBe(
    names.length,
  )
})

test('puzzles are sorted by difficulty, with enough at each level', () => {
  const difficulties = readPuzzles().map(({ difficulty }) => difficulty)
  const counts = ['easy', 'medium', 'hard'].map(
    (level) => difficulties.filter((difficulty) => difficulty === level).length,
  )
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(difficulties.length / 5)
  expect(difficulties).toEqual([
    ...Array.from({ length: counts[0] ?? 0 }, () => 'easy'),
    ...Array.from({ length: counts[1] ?? 0 }, () => 'medium'),
    ...Array.from({ length: counts[2] ?? 0 }, () => 'hard'),
  ])
})

test.each(readPuzzles())('puzzle $number has an answer and three hints', (puzzle) => {
  const { bug } = puzzle
  const solution = solutionForBug(bug)
  expect(solution.lines.length).toBeGreaterThan(0)
  expect(solution.functions.length).toBeGreaterThan(0)
  for (const line of solution.lines)
    expect(checkGuess(solution, solution.file, line)).toBe('right')
  expect(solution.text).not.toContain(bug.title)
  for (const hint of hintsFor(solution, bug)) {
    expect(hint).not.toContain(bug.name)
    expect(hint).not.toContain(bug.title)
  }

  // The explanation and the last hint number the lines as the reader's copy does.
  const lines = solution.text.trimEnd().split('\n')
  const original = readFileSync(join(ROOT, bug.path), 'utf8')
  const { diff } = explainPuzzle(bug, solution)
  expect(applyPatch(original, diff)).toBe(solution.text)
  for (const hunk of parsePatch(diff).flatMap(({ hunks }) => hunks)) {
    const shown = hunk.lines
      .filter((line) => line[0] !== '-')
      .map((line) => line.slice(1))
    expect(shown).toEqual(lines.slice(hunk.newStart - 1).slice(0, shown.length))
  }
  for (const excerpt of hintsFor(solution, bug)[2]?.split('…\n') ?? []) {
    const rows = [...excerpt.matchAll(/^ +(\d+) {2}(.*)/gm)]
    for (const [, number, text] of rows) expect(text).toBe(lines[Number(number) - 1])
    expect(rows.some(([, number]) => solution.lines.includes(Number(number)))).toBe(true)
  }
})

test('issue references become URLs', () => {
  expect(bugReferenceUrls('etcd, issue 741; Consul, in its default mode')).toEqual([
    'https://github.com/etcd-io/etcd/issues/741',
  ])
  expect(bugReferenceUrls('eliben/raft, after issue 26: becoming a follower')).toEqual([
    'https://github.com/eliben/raft/issues/26',
  ])
  expect(bugReferenceUrls('a common first draft')).toEqual([])
  const issues = readGallery().bugs.filter(({ seen }) => /issue \d/.test(seen))
  for (const { seen } of issues) expect(bugReferenceUrls(seen), seen).not.toEqual([])
})
