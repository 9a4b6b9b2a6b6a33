/** The rules of the puzzles, with no DOM: guesses, hints and saved progress. */
import { checkGuess, countGuess, type GuessVerdict } from 'tools/puzzle/judge'
import type { WebStorage } from 'tools/web/storage'
import {
  type Attempt,
  mergeProgress,
  NEW_ATTEMPT,
  nextPuzzleNumber,
  type Progress,
  readProgress,
  saveProgress,
} from '../../sim/progress.ts'
import type { Puzzle } from './load.ts'

interface GuessResult {
  readonly verdict: GuessVerdict
  readonly tries: number
  readonly hints: number
}

export class PuzzleGame {
  /** Null until the first one has loaded. */
  puzzle: Puzzle | null = null
  private readonly numbers: readonly number[]
  private readonly storage: WebStorage | null
  private progress: Progress

  /** @param numbers those of all the puzzles, in the order to play them. */
  constructor(numbers: readonly number[], storage: WebStorage | null) {
    this.numbers = numbers
    this.storage = storage
    this.progress = readProgress(storage)
  }

  get attempt(): Attempt {
    return this.progress.attempts[String(this.puzzle?.number)] ?? NEW_ATTEMPT
  }

  get isOver(): boolean {
    return this.attempt.state !== 'open'
  }

  /** Undefined for a puzzle that was never opened. */
  stateOf(number: number): Attempt['state'] | undefined {
    return this.progress.attempts[number]?.state
  }

  /** The puzzle that the last visit left open, or else the next one. */
  get numberToResume(): number | undefined {
    const current = this.numbers.find((number) => number === this.progress.current)
    const isOpen = current !== undefined && this.stateOf(current) === 'open'
    return isOpen ? current : this.nextNumber
  }

  get nextNumber(): number | undefined {
    const { numbers, progress, puzzle } = this
    return nextPuzzleNumber(numbers, progress) ?? puzzle?.number ?? numbers[0]
  }

  /** @param file relative to the part, such as `src/raft.ts`. */
  guess(file: string, line: number): GuessResult | null {
    const { puzzle, attempt } = this
    if (!puzzle) return null
    const verdict = checkGuess(puzzle, file, line)
    const { tries, guesses } = countGuess(attempt, `${file}:${line}`)
    this.save({ tries, guesses })
    if (verdict === 'right') this.save({ state: 'solved' })
    return { verdict, tries, hints: attempt.hints }
  }

  takeHint(): void {
    this.save({ hints: this.attempt.hints + 1 })
  }

  giveUp(): void {
    this.save({ state: 'given up' })
  }

  /** Catches up with other tabs. @returns whether one has just ended this puzzle. */
  catchUp(): boolean {
    const wasOver = this.isOver
    this.progress = mergeProgress(this.storage, this.progress)
    const hasEnded = this.isOver && !wasOver
    if (hasEnded) this.save()
    return hasEnded
  }

  /** Saves the attempt, and makes its puzzle the one to resume. */
  save(changes: Partial<Attempt> = {}): void {
    const { number = 0 } = this.puzzle ?? {}
    const attempt = { ...this.attempt, ...changes }
    const attempts = { ...this.progress.attempts, [number]: attempt }
    this.progress = saveProgress(this.storage, { current: number, attempts })
  }
}
