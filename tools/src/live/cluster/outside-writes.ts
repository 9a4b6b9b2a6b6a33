/** Completes the console's history with other clients' writes, from the servers' logs. */
import type { RunEvent } from '../../base/events/event.ts'
import { parseOperation } from '../../base/testlog/command.ts'
import type { HistoryRow } from '../../linearizability/read/rows.ts'
import type { KvOperation } from '../processes/recorded-client.ts'

type Entry = Partial<KvOperation> & { session?: number[]; elapsed?: number }

/** An operation that a reader has added may change any key, so it counts as unseen. */
const KNOWN_OP = /^(get|list|put|append|delete|register|keep|no-op)$/
const SESSION_IDLE_MS = 600_000
const MAX_VALUE_BYTES = 256 * 1024
/** Limits memory use. Later entries count as unseen. */
const MAX_BYTES = 64 * 1024 * 1024

export class OutsideWrites {
  /** By `invoke` row: the request must see entry `floor`, and none beyond `ceiling`. */
  readonly bounds = new Map<number, { floor: number; ceiling: number }>()
  private readonly entries = new Map<number, Entry & { isCertain: boolean }>()
  private bytes = 0

  noteApplied({ index = 0, command }: Pick<RunEvent, 'index' | 'command'>): void {
    const { entries, bytes } = this
    const entry: Entry | null =
      command === null ? { op: 'no-op' } : parseOperation(command)
    if (!entry?.op?.match(KNOWN_OP) || entries.has(index) || bytes > MAX_BYTES) return
    this.bytes += Buffer.byteLength(`${command}`)
    // An applied write does nothing if it is a retry, if its session has expired, if its
    // condition fails, or if it would make the value too long.
    const { op, session, elapsed = 0 } = entry
    const isNew = session?.[0] === index - 1 && entries.get(index - 1)?.op === 'register'
    const fits = entries.size === index - 1 && this.bytes < MAX_VALUE_BYTES
    const runs = !entry.if && (!session || (isNew && elapsed < SESSION_IDLE_MS))
    entries.set(index, { ...entry, isCertain: runs && (op !== 'append' || fits) })
  }

  /** @param sessions the console's own. Without one, a write is known by its version. */
  addTo(rows: readonly HistoryRow[], sessions: ReadonlySet<unknown>): HistoryRow[] {
    const keys = new Set<unknown>(rows.map(({ key }) => key))
    const own = new Set(rows.map(({ f, version }) => f !== 'get' && version))
    const writes = [...this.entries]
      .filter(([, { op, key }]) => op !== 'get' && keys.has(key))
      .filter(([index, { session }]) => !own.has(index) && !sessions.has(session?.[0]))
      .sort(([a], [b]) => a - b)
    const lastSeen = new Map<string, { floor: number; end: number }>()
    return rows.flatMap((row, position) => {
      const { floor, ceiling: bound = 0 } = this.bounds.get(position) ?? {}
      if (floor === undefined) return row
      const end = rows.findIndex((r, i) => i > position && r.process === row.process)
      const { type, version, value, previous } = rows[end] ?? row
      const ceiling = type === 'ok' ? (version ?? bound) : floor
      const added: HistoryRow[] = []
      const limit = Number.isFinite(ceiling) ? Math.max(floor, ceiling) : floor
      const due = writes.splice(0, writes.findLastIndex(([i]) => i <= limit) + 1)
      for (const [index, { op: f = '', key = '', value, isCertain }] of due) {
        // One that raced with this request is left for the checker to place.
        const isDone = isCertain && index <= floor
        const write = { process: isDone ? 'log' : `log ${index}`, f, key, value }
        added.push({ type: 'invoke', ...write })
        if (isDone) added.push({ type: 'ok', ...write, version: index })
      }
      const observed = row.f === 'get' ? value : previous
      if (type !== 'ok' || observed === undefined) return [...added, row]
      // An entry that we never saw, such as one in a snapshot, may have written anything.
      let unseen = ceiling
      while (this.entries.has(unseen)) unseen -= 1
      const last = lastSeen.get(row.key)
      if (unseen > (last && last.end < position ? last.floor : 0)) {
        const [process, f] = [`gap ${position}`, observed === null ? 'delete' : 'put']
        added.push({ type: 'invoke', process, f, key: row.key, value: observed })
      }
      lastSeen.set(row.key, { floor, end })
      return [...added, row]
    })
  }
}
