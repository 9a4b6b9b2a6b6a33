import type { RunEvent } from '../shared/event.ts'
import type { OperationSpan } from '../shared/format.ts'

interface Open {
  readonly client: number
  readonly f: string | undefined
  readonly key: string | undefined
  readonly fromRow: number
}

type Span = Omit<OperationSpan, 'lane'> & { readonly client: number }

/** Pairs each client invocation with its return. */
export class Operations {
  private readonly spans: Span[] = []
  private open: Open[] = []

  add(row: number, { event, client, f, key, outcome = 'unknown' }: RunEvent): void {
    if (client === undefined) return
    if (event === 'invoke') this.open.push({ client, f, key, fromRow: row })
    if (event !== 'return') return
    // A client can have several operations in flight.
    const asked = this.open.find(
      (one) => one.client === client && one.f === f && one.key === key,
    )
    if (!asked) return
    this.open = this.open.filter((one) => one !== asked)
    const known = typeof outcome === 'string' ? outcome : 'unknown'
    this.spans.push({ client, outcome: known, fromRow: asked.fromRow, toRow: row })
  }

  /** Nothing can be added after this. */
  finish(rows: number): Span[] {
    for (const { client, fromRow } of this.open) {
      this.spans.push({ client, outcome: 'unknown', fromRow, toRow: rows })
    }
    return this.spans.sort((a, b) => a.fromRow - b.fromRow)
  }
}
