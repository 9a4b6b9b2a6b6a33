import type { State } from '../shared/event.ts'
import type { OutsiderSpan } from '../shared/format.ts'

type Kind = OutsiderSpan['kind']

/** Uses the server ID, because lanes aren't ordered until the run ends. */
type Span = Omit<OutsiderSpan, 'lane'> & { readonly id: number }

/** Tracks when each server is not a member, according to its own configuration. */
export class Outsiders {
  private readonly open = new Map<number, { kind: Kind; fromRow: number }>()
  private readonly wereMembers = new Set<number>()
  private readonly spans: Span[] = []

  add(row: number, id: number, { members, lastLogIndex = 0 }: State): void {
    if (!Array.isArray(members)) return
    const kind = this.kindOf(id, members, lastLogIndex)
    const known = this.open.get(id)
    if (kind === (known?.kind ?? null)) return
    if (known) this.spans.push({ id, ...known, toRow: row })
    this.open.delete(id)
    if (kind) this.open.set(id, { kind, fromRow: row })
  }

  /** Nothing can be added after this. */
  finish(rows: number): Span[] {
    for (const [id, span] of this.open) this.spans.push({ id, ...span, toRow: rows })
    return this.spans.sort((a, b) => a.fromRow - b.fromRow)
  }

  private kindOf(id: number, members: readonly unknown[], lastLogIndex: number) {
    if (members.includes(id)) {
      this.wereMembers.add(id)
      return null
    }
    if (this.wereMembers.has(id)) return 'gone'
    return lastLogIndex > 0 ? 'learns' : 'new'
  }
}
