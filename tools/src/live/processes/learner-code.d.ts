/** An exception in a learner's code. */
export interface Bug {
  /** Relative to the repository. */
  readonly file: string
  readonly line: number
  readonly problem: string
}

export function locateBug(error: unknown, name: string): Bug | null
