/** Checks puzzle guesses. The site uses this too, so it must not depend on Node. */

export interface PuzzleSolution {
  /** The file with the bug, relative to the part, such as `src/raft.ts`. */
  readonly file: string
  /** The file's text, minus any comments that would give the bug away. */
  readonly text: string
  /** The 1-based line numbers that count as correct. */
  readonly lines: readonly number[]
  /** The functions that contain these lines. */
  readonly functions: readonly FunctionRange[]
}

/** A function's line range, 1-based and inclusive. */
interface FunctionRange {
  readonly name: string
  readonly firstLine: number
  readonly lastLine: number
}

/** Explains the bug to a reader who has found it or given up. */
export interface PuzzleExplanation {
  readonly mistake: string
  readonly title: string
  readonly story: string
  readonly breaks: string
  readonly seen: string
  /** URLs with more about the bug. */
  readonly sources: readonly string[]
  readonly file: string
  readonly lines: readonly number[]
  readonly diff: string
}

export type GuessVerdict = 'right' | 'close' | 'wrong'

/** `close` means the wrong line in the right function. */
export function checkGuess(
  solution: Pick<PuzzleSolution, 'file' | 'lines' | 'functions'>,
  file: string,
  line: number,
): GuessVerdict {
  if (file !== solution.file) return 'wrong'
  if (solution.lines.includes(line)) return 'right'
  const isClose = solution.functions.some((range) => containsLine(range, line))
  return isClose ? 'close' : 'wrong'
}

interface Tries {
  readonly tries: number
  readonly guesses?: readonly string[] | undefined
}

/** Counts a guess such as `src/raft.ts:120`, unless the reader has made it before. */
export function countGuess(
  { tries, guesses = [] }: Tries,
  guess: string,
): { tries: number; guesses: string[] } {
  return {
    tries: guesses.includes(guess) ? tries : tries + 1,
    guesses: [...new Set([...guesses, guess])],
  }
}

export function containsLine(
  { firstLine, lastLine }: FunctionRange,
  line: number,
): boolean {
  return line >= firstLine && line <= lastLine
}
