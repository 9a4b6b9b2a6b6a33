import type { AppliedEntry, ServerView } from 'tools/simulator/view'
import { parseOperation } from 'tools/testlog/command'

export interface StoredKey {
  readonly key: string
  readonly value: string
  readonly version: number
}

type Store = Pick<ServerView, 'lookUp'>

/** Watches the servers' key/value stores: what they hold, and which retries they skip. */
export class StateMachines {
  /** Each operation's first index, by client ID and sequence number. */
  private readonly originals = new Map<string, number>()
  /** Whether each applied operation left its key in the store, by key and index. */
  private readonly existed = new Map<string, boolean[]>()
  private readonly skipped: Record<number, number>[] = []

  /** Maps the index of each entry that a server skipped to that of the original. */
  skippedBy(server: number): Readonly<Record<number, number>> {
    return this.skipped[server] ?? {}
  }

  /** Reads key by key, because a list would clone the store, and that hides some bugs. */
  keysIn(store: Store): StoredKey[] {
    return [...this.existed.keys()].flatMap((key) => {
      const found = store.lookUp?.(key)
      return found ? { key, value: found.value, version: found.version } : []
    })
  }

  /** Checks the store as well as the log, since a buggy server may execute a retry. */
  noteApplied(server: number, { index, command }: AppliedEntry, store: Store): void {
    const { key, session } = parseOperation(command) ?? {}
    if (typeof key !== 'string' || !store.lookUp) return
    // A hand-written command can have a key that no read accepts.
    if (key === '' || !key.isWellFormed()) return
    const found = store.lookUp(key)
    const existed = this.existed.get(key) ?? []
    existed[index] = found !== null
    this.existed.set(key, existed)
    if (!Array.isArray(session)) return
    const operation = `${session[0]}:${session[1]}`
    const original = this.originals.get(operation) ?? index
    this.originals.set(operation, original)
    const hadEffect = found
      ? found.version === index
      : existed.findLast((exists, i) => i < index && exists !== undefined)
    this.skipped[server] ??= {}
    if (original < index && !hadEffect) this.skipped[server][index] = original
    else delete this.skipped[server][index]
  }
}
