import type { Operation, StaleRead } from './history.ts'

/** A consistency violation that was found outside the linearizability search. */
export interface Anomaly<T extends Operation = Operation | StaleRead> {
  readonly rule: 'Stale Reads' | 'Versions' | 'Linearizability'
  /** A full sentence, for display. */
  readonly reason: string
  readonly operation: T
  /**
   * The conflicting operation, or null if the conflict is with the history as a whole.
   */
  readonly before: T | null
}

/** Yields the operations' invocations and returns in chronological order. */
export function* invocationsAndReturns<T extends Operation>(operations: readonly T[]) {
  const invoked = [...operations].sort((a, b) => a.invokedAt - b.invokedAt)
  const returned = [...operations].sort((a, b) => a.returnedAt - b.returnedAt)
  let invokedCount = 0
  for (const operation of returned) {
    for (; invokedCount < invoked.length; invokedCount += 1) {
      const next = invoked[invokedCount] as T
      if (next.invokedAt > operation.returnedAt) break
      yield { operation: next, isReturn: false }
    }
    yield { operation, isReturn: true }
  }
}
