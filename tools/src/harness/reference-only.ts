/**
 * Runs assertions about a design choice of the part's own code, such as its backoff step.
 * An exercise skips them, because Raft allows other choices.
 */
export function referenceOnly(check: () => void): void {
  if (process.env.RAFT_WORDING !== 'any') check()
}
