/** The page's puzzles. `npm run check` replays the run behind every one of them. */
import { checkGuess } from 'tools/puzzle/judge'
import { readPuzzleSeeds, readPuzzles } from 'tools/puzzle/puzzles'
import { expect, test } from 'vitest'
import { loadSources } from '../src/own/sources.ts'
import { loadedPart } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import {
  NEW_ATTEMPT,
  nextPuzzleNumber,
  readProgress,
  saveProgress,
} from '../src/sim/progress.ts'
import { PUZZLES } from '../src/sim/puzzles.ts'
import { recordingOf } from './cluster.ts'
import './parts.ts'

/** A fake localStorage. */
function storageWith(text: string | null): Storage {
  let stored = text
  return {
    getItem: () => stored,
    setItem: (_key: string, value: string) => {
      stored = value
    },
  } as unknown as Storage
}

test('the page’s puzzles have the same numbers and order as the CLI’s', () => {
  const numbers = readPuzzles().map(({ number }) => number)
  const pageNumbers = PUZZLES.map(({ number }) => number)
  expect(pageNumbers.length).toBeGreaterThan((numbers.length * 2) / 3)
  expect(numbers.filter((number) => pageNumbers.includes(number))).toEqual(pageNumbers)
})

test('the page can show the buggy file of every puzzle', async () => {
  for (const { number, bug } of readPuzzles()) {
    const pagePuzzle = PUZZLES.find((puzzle) => puzzle.number === number)
    if (pagePuzzle)
      expect(Object.keys(await loadSources(pagePuzzle.part))).toContain(bug.path)
  }
})

/** The first replays a shortest trace, and the second a playground run. */
const SAMPLE_PUZZLES = ['half-is-enough', 'leader-times-out'].map(
  (name) =>
    PUZZLES.find(
      ({ number }) => number === readPuzzleSeeds()[name]?.number,
    ) as (typeof PUZZLES)[number],
)

test.each(SAMPLE_PUZZLES)(
  'puzzle $number violates an invariant, and has a solution and hints',
  async ({ number, part, load }) => {
    const { part: adapter, puzzle } = await load()
    const { file, lines, hints, text, explanation } = puzzle
    const sources = await loadSources(part)
    expect(sources[`part${part}/${file}`]).not.toBe(text)
    expect(hints).toHaveLength(3)
    for (const line of lines) expect(checkGuess(puzzle, file, line)).toBe('right')
    const { bug } = readPuzzles().find((entry) => entry.number === number) ?? {}
    expect(explanation.title).toBe(bug?.title)
    const recording = recordingOf(puzzle.run)
    const playback = new Playback(recording)
    await playback.loadAlone(recording, { ...loadedPart(part), adapter })
    await playback.runToViolation()
    expect(playback.modifiedRun).toBeNull()
    expect(playback.subject.violation).not.toBeNull()
  },
)

test('progress is saved, and corrupt progress is ignored', () => {
  const storage = storageWith(null)
  const progress = {
    current: 7,
    attempts: { 7: { ...NEW_ATTEMPT, hints: 2, tries: 1, guesses: ['src/raft.ts:9'] } },
  }
  saveProgress(storage, progress)
  expect(readProgress(storage)).toEqual(progress)
  const empty = { current: null, attempts: {} }
  for (const text of ['{', '{"current":"x"}', '{"current":1,"attempts":{"a":{}}}']) {
    expect(readProgress(storageWith(text))).toEqual(empty)
  }
  expect(readProgress(null)).toEqual(empty)
  saveProgress(null, progress)
})

test('a tab that is out of date erases no progress', () => {
  const storage = storageWith(null)
  const solved = { state: 'solved' as const, hints: 0, tries: 3, guesses: ['a.ts:1'] }
  saveProgress(storage, { current: 7, attempts: { 7: solved, 8: solved } })
  const givenUp = { state: 'given up', hints: 1, tries: 0 } as const
  const merged = saveProgress(storage, {
    current: 9,
    attempts: { 8: givenUp, 9: givenUp },
  })
  expect(merged.attempts).toEqual({ 7: solved, 8: { ...solved, hints: 1 }, 9: givenUp })
  expect(readProgress(storage)).toEqual(merged)
})

test('solved puzzles never repeat, and skipped ones come last', () => {
  const open = NEW_ATTEMPT
  const solved = { ...NEW_ATTEMPT, state: 'solved' } as const
  const numbers = [3, 1, 2]
  expect(nextPuzzleNumber(numbers, { current: null, attempts: {} })).toBe(3)
  expect(nextPuzzleNumber(numbers, { current: 1, attempts: { 1: open } })).toBe(2)
  const allOpen = { 1: open, 2: open, 3: open }
  expect(
    numbers.map((current) => nextPuzzleNumber(numbers, { current, attempts: allOpen })),
  ).toEqual([1, 2, 3])
  expect(nextPuzzleNumber(numbers, { current: 3, attempts: { 3: open } })).toBe(1)
  expect(
    nextPuzzleNumber(numbers, { current: 2, attempts: { 3: open, 1: solved, 2: open } }),
  ).toBe(3)
  expect(
    nextPuzzleNumber(numbers, {
      current: 2,
      attempts: { 3: solved, 1: solved, 2: open },
    }),
  ).toBe(2)
  expect(
    nextPuzzleNumber(numbers, {
      current: 2,
      attempts: { 3: solved, 1: solved, 2: solved },
    }),
  ).toBeNull()
})
