import { SkippedRetries } from 'tools/simulator/skipped-retries'
import type { AppliedEntry, ServerView } from 'tools/simulator/view'
import { parseOperation } from 'tools/testlog/command'

export interface StoredKey {
  readonly key: string
  readonly value: string
  readonly version: number
}

/** The results with which the session table rejects an entry. */
const REJECTIONS: Readonly<Record<string, string>> = {
  'no session': 'session expired',
  'too old': 'sequence number too old',
}

/** Watches the servers' key/value stores: what they hold, and what they skip. */
export class StateMachines extends SkippedRetries {
  private readonly keys = new Set<string>()
  /** Why each server's session table rejected an entry, by index. */
  private readonly rejections: Record<number, string>[] = []

  /** Maps the index of each entry that a server didn't execute to the reason. */
  skipReasons(server: number): Readonly<Record<number, string>> {
    const reasons = { ...this.rejections[server] }
    for (const [index, original] of Object.entries(this.skippedBy(server)))
      reasons[Number(index)] = `retry of ${original}`
    return reasons
  }

  /** Reads key by key, because a list would clone the store, and that hides some bugs. */
  keysIn(store: ServerView): StoredKey[] {
    return [...this.keys].flatMap((key) => {
      const found = store.lookUp?.(key)
      return found ? { key, value: found.value, version: found.version } : []
    })
  }

  override noteApplied(server: number, entry: AppliedEntry, view: ServerView): void {
    super.noteApplied(server, entry, view)
    const reason = REJECTIONS[view.lastExecution?.result ?? '']
    this.rejections[server] ??= {}
    if (reason) this.rejections[server][entry.index] = reason
    const { key } = parseOperation(entry.command) ?? {}
    // A hand-written command can have a key that no read accepts.
    if (typeof key === 'string' && key !== '' && key.isWellFormed()) this.keys.add(key)
  }
}
