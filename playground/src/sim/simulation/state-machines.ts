import { SkippedRetries } from 'tools/simulator/skipped-retries'
import type { AppliedEntry, ServerView } from 'tools/simulator/view'
import { parseOperation } from 'tools/testlog/command'

export interface StoredKey {
  readonly key: string
  readonly value: string
  readonly version: number
}

type Store = Pick<ServerView, 'lookUp'>

/** The session table of parts 5 to 7. */
interface Sessions {
  apply(entry: object, index: number, term: number): { readonly kind: string }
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
      if (!reasons[original]) reasons[Number(index)] = `retry of ${original}`
    return reasons
  }

  /** Listens to the session table, since a result goes only to a client that waits. */
  watch(id: number, server: object): void {
    const { service } = server as { service?: { machine?: Sessions } }
    if (!service?.machine) return
    const rejections = this.rejections[id] ?? {}
    this.rejections[id] = rejections
    let current = service.machine
    // Restoring a snapshot replaces the table.
    const set = (sessions: Sessions) => {
      const apply = sessions.apply.bind(sessions)
      current = sessions
      sessions.apply = (entry, index, term) => {
        const result = apply(entry, index, term)
        const reason = REJECTIONS[result.kind]
        if (reason) rejections[index] = reason
        return result
      }
    }
    set(current)
    Object.defineProperty(service, 'machine', { get: () => current, set })
  }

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
