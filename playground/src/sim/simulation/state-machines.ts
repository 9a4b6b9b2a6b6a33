import { SkippedRetries } from 'tools/simulator/skipped-retries'
import type { AppliedEntry, ServerView } from 'tools/simulator/view'
import { parseOperation } from 'tools/testlog/command'

export interface StoredKey {
  readonly key: string
  readonly value: string
  readonly version: number
}

type Store = Pick<ServerView, 'lookUp'>

/** Watches the servers' key/value stores: what they hold, and which retries they skip. */
export class StateMachines extends SkippedRetries {
  private readonly keys = new Set<string>()

  /** Reads key by key, because a list would clone the store, and that hides some bugs. */
  keysIn(store: Store): StoredKey[] {
    return [...this.keys].flatMap((key) => {
      const found = store.lookUp?.(key)
      return found ? { key, value: found.value, version: found.version } : []
    })
  }

  override noteApplied(server: number, entry: AppliedEntry, store: Store): void {
    super.noteApplied(server, entry, store)
    const { key } = parseOperation(entry.command) ?? {}
    // A hand-written command can have a key that no read accepts.
    if (typeof key === 'string' && key !== '' && key.isWellFormed()) this.keys.add(key)
  }
}
