/** Whether the tests run a learner's code, whose design and wording may differ. */
export function isExercise(): boolean {
  return process.env.RAFT_WORDING === 'any'
}

/**
 * Runs assertions about a design choice of the part's own code, such as its backoff step.
 * An exercise skips them, because Raft allows other choices.
 */
export function referenceOnly(check: () => void): void {
  if (!isExercise()) check()
}
