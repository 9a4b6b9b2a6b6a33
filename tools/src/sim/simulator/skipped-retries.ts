import type { AppliedEntry, ServerView } from './view.ts'

/** Notices the retries that servers skip. A buggy server may execute one instead. */
export class SkippedRetries {
  /** The index at which each operation was first executed. */
  private readonly originals = new Map<string, number>()
  private readonly skipped: Record<number, number>[] = []

  /** Maps the index of each entry that a server skipped to that of the original. */
  skippedBy(server: number): Readonly<Record<number, number>> {
    return this.skipped[server] ?? {}
  }

  noteApplied(server: number, { index }: AppliedEntry, view: ServerView): void {
    this.skipped[server] ??= {}
    delete this.skipped[server][index]
    const { operation, effect } = view.lastExecution ?? {}
    if (!operation) return
    const identity = `${operation.client}:${operation.sequence}:${operation.fingerprint}`
    const original = this.originals.get(identity) ?? index
    if (effect !== 'skipped') this.originals.set(identity, original)
    else if (original < index) this.skipped[server][index] = original
  }
}
