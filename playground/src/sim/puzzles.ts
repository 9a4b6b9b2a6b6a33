/**
 * A placeholder for the puzzles: the gallery bugs that have a playground run. At build
 * time, ../../gallery-plugin.ts replaces this module. Each puzzle loads when it is opened.
 */

import type { PuzzleExplanation, PuzzleSolution } from 'tools/puzzle/judge'
import type { Part as SimulatorPart } from 'tools/simulator/part'

export interface PuzzleEntry {
  readonly number: number
  readonly part: number
  readonly difficulty: 'easy' | 'medium' | 'hard'
  readonly load: () => Promise<{
    readonly part: SimulatorPart
    readonly puzzle: LoadedPuzzle
  }>
}

export interface LoadedPuzzle extends PuzzleSolution {
  readonly hints: readonly string[]
  readonly explanation: PuzzleExplanation
  /** A playground link to a run that violates an invariant. */
  readonly run: string
}

export const PUZZLES: readonly PuzzleEntry[] = []
