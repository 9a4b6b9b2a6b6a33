import type { WebStorage } from 'tools/web/storage'
import { beforeEach, expect, test } from 'vitest'
import { PuzzleGame } from '../src/view/puzzles/game.ts'
import type { Puzzle } from '../src/view/puzzles/load.ts'

const NUMBERS = [7, 3, 5]
const FILE = 'src/raft.ts'
const SOLUTION: Partial<Puzzle> = {
  file: FILE,
  lines: [12],
  functions: [{ name: 'vote', firstLine: 10, lastLine: 20 }],
}

const stored = new Map<string, string>()
const storage: WebStorage = {
  getItem: (key) => stored.get(key) ?? null,
  setItem: (key, value) => void stored.set(key, value),
  removeItem: (key) => void stored.delete(key),
}
beforeEach(() => stored.clear())

function openTab(number: number): PuzzleGame {
  const game = new PuzzleGame(NUMBERS, storage)
  game.puzzle = { ...SOLUTION, number } as Puzzle
  game.save()
  return game
}

test('only the right line solves a puzzle, and a repeated guess is free', () => {
  const game = openTab(7)
  expect(game.guess(FILE, 1)).toMatchObject({ verdict: 'wrong', tries: 1 })
  expect(game.guess(FILE, 11)).toMatchObject({ verdict: 'close', tries: 2 })
  expect(game.guess(FILE, 1)).toMatchObject({ verdict: 'wrong', tries: 2 })
  expect(game.isOver).toBe(false)
  game.takeHint()
  expect(game.guess(FILE, 12)).toEqual({ verdict: 'right', tries: 3, hints: 1 })
  expect(game.stateOf(7)).toBe('solved')
})

test('hints and guesses are saved in the format that browsers already hold', () => {
  const game = openTab(3)
  game.takeHint()
  game.guess(FILE, 1)
  expect(JSON.parse(stored.get('raft-puzzles') ?? '')).toEqual({
    format: 1,
    current: 3,
    attempts: { 3: { state: 'open', hints: 1, tries: 1, guesses: ['src/raft.ts:1'] } },
  })
})

test('the next visit resumes an open puzzle, but not one that was given up', () => {
  const game = openTab(3)
  expect(new PuzzleGame(NUMBERS, storage).numberToResume).toBe(3)
  game.giveUp()
  expect(new PuzzleGame(NUMBERS, storage).numberToResume).toBe(5)
})

test('after the last puzzle ends, the game stays on it', () => {
  for (const number of NUMBERS) openTab(number).giveUp()
  expect(openTab(5).nextNumber).toBe(5)
})

test('a tab reports once that another tab has ended its puzzle', () => {
  const [game, other] = [openTab(7), openTab(7)]
  other.takeHint()
  expect(game.catchUp()).toBe(false)
  expect(game.attempt.hints).toBe(1)
  other.guess(FILE, 12)
  expect(game.catchUp()).toBe(true)
  expect(game.attempt.state).toBe('solved')
  expect(game.catchUp()).toBe(false)
})
