/**
 * A placeholder for the puzzles: the gallery bugs that have a playground run. At build
 * time, ../../mistakes.ts replaces this module. Each puzzle loads when it is opened.
 */
import type { Part as PartInLab } from 'tools/lab/part'
import type { Explanation, Riddle } from 'tools/puzzle/judge'

export interface Puzzle {
  readonly number: number
  readonly part: number
  readonly difficulty: 'easy' | 'medium' | 'hard'
  readonly load: () => Promise<{
    readonly part: PartInLab
    readonly puzzle: LoadedPuzzle
  }>
}

export interface LoadedPuzzle extends Riddle {
  readonly hints: readonly string[]
  readonly explanation: Explanation
  /** A playground link to a run that violates an invariant. */
  readonly run: string
}

export const PUZZLES: readonly Puzzle[] = []
