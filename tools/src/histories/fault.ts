import type { Operation, StaleRead } from './history.ts'

/** A consistency violation that the linearizability search does not cover. */
export interface Fault<T extends Operation = Operation | StaleRead> {
  readonly rule: 'Stale Reads' | 'Versions'
  /** A full sentence, for display. */
  readonly reason: string
  readonly operation: T
  /**
   * The conflicting operation, or null if the conflict is with the history as a whole.
   */
  readonly before: T | null
}

/** Yields the operations' invocations and returns in chronological order. */
export function* momentsOf<T extends Operation>(operations: readonly T[]) {
  const invoked = [...operations].sort((a, b) => a.invokedAt - b.invokedAt)
  const returned = [...operations].sort((a, b) => a.returnedAt - b.returnedAt)
  let begun = 0
  for (const operation of returned) {
    for (; begun < invoked.length; begun += 1) {
      const next = invoked[begun] as T
      if (next.invokedAt > operation.returnedAt) break
      yield { operation: next, isReturn: false }
    }
    yield { operation, isReturn: true }
  }
}
