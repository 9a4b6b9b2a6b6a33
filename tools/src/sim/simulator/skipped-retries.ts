import { parseOperation } from '../../base/testlog/command.ts'
import type { AppliedEntry, ServerView } from './view.ts'

/**
 * Notices the retries that servers skip. It checks the store as well as the log, since a
 * buggy server may execute a retry.
 */
export class SkippedRetries {
  /** Each operation's first index, by client ID and sequence number. */
  private readonly originals = new Map<string, number>()
  /** Whether each applied operation left its key in the store, by key and index. */
  private readonly existed = new Map<string, Map<number, boolean>>()
  private readonly skipped: Record<number, number>[] = []

  /** Maps the index of each entry that a server skipped to that of the original. */
  skippedBy(server: number): Readonly<Record<number, number>> {
    return this.skipped[server] ?? {}
  }

  noteApplied(
    server: number,
    { index, command }: AppliedEntry,
    store: Pick<ServerView, 'lookUp'>,
  ): void {
    const { key, session } = parseOperation(command) ?? {}
    if (typeof key !== 'string' || !store.lookUp) return
    if (!Array.isArray(session) && !this.existed.has(key)) return
    this.skipped[server] ??= {}
    delete this.skipped[server][index]
    let found: { readonly version: number } | null
    try {
      found = store.lookUp(key)
    } catch {
      return // The key is invalid, or an exercise can't read yet. Watching fails no run.
    }
    const existed = this.existed.get(key) ?? new Map<number, boolean>()
    this.existed.set(key, existed.set(index, found !== null))
    if (!Array.isArray(session)) return
    const operation = `${session[0]}:${session[1]}`
    const original = this.originals.get(operation) ?? index
    this.originals.set(operation, original)
    if (original >= index) return
    const hadEffect = found
      ? found.version === index
      : [...existed].findLast(([at]) => at < index)?.[1]
    if (!hadEffect) this.skipped[server][index] = original
  }
}
