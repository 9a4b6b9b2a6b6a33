/** The form of the lesson plans in outlines.ts. */

/**
 * Declarations by file in `src`, separated by spaces, in the order to read them. A
 * class member goes without the name of its class.
 */
export type Symbols = Readonly<Record<string, string>>

export interface StepOutline {
  readonly title: string
  /** The heading in the chapter. */
  readonly chapter: string
  /**
   * A few short sentences: the problem, then the remedy. Names from the step's
   * code go in backticks, and the title of another step goes in square brackets.
   */
  readonly sentence: string
  /** The few declarations that carry the idea, shown first and in full. */
  readonly central: Symbols
  /** The step shows the changes to those in `GROUPED_FILES`, and links to the others. */
  readonly rest?: Symbols
}

export interface Outline {
  /** The files in `src` that the chapter teaches, in its order. */
  readonly files: string
  readonly steps: readonly StepOutline[]
  /** Changes in `GROUPED_FILES` that belong to none of the chapter's ideas. */
  readonly other?: Symbols
}

/** The files whose every change is shown under some idea. */
export const GROUPED_FILES = ['src/raft.ts', 'src/messages.ts']

export function listFiles({ files }: Outline): string[] {
  return files.split(/\s+/).map((file) => `src/${file}`)
}

export function listSymbols(symbols: Symbols = {}): { path: string; name: string }[] {
  return Object.entries(symbols).flatMap(([file, names]) =>
    names.split(/\s+/).map((name) => ({ path: `src/${file}`, name })),
  )
}

export const NAME_IN_SENTENCE = /`([^`]+)`/g
export const STEP_IN_SENTENCE = /\[([^\]]+)\]/g

/** @param pattern `NAME_IN_SENTENCE` or `STEP_IN_SENTENCE`. */
export function mentionsIn(sentence: string, pattern: RegExp): string[] {
  return [...sentence.matchAll(pattern)].map(([, text = '']) => text)
}
