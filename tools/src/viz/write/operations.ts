import type { RunEvent } from '../shared/event.ts'
import type { OperationSpan } from '../shared/page-format.ts'

interface PendingOperation {
  readonly client: number
  readonly f: string | undefined
  readonly key: string | undefined
  readonly fromRow: number
}

type Span = Omit<OperationSpan, 'lane'> & { readonly client: number }

/** Pairs each client invocation with its return. */
export class OperationSpans {
  private readonly spans: Span[] = []
  private pending: PendingOperation[] = []

  add(row: number, { event, client, f, key, outcome = 'unknown' }: RunEvent): void {
    if (client === undefined) return
    if (event === 'invoke') this.pending.push({ client, f, key, fromRow: row })
    if (event !== 'return') return
    // A client can have several operations in flight.
    const invocation = this.pending.find(
      (operation) =>
        operation.client === client && operation.f === f && operation.key === key,
    )
    if (!invocation) return
    this.pending = this.pending.filter((operation) => operation !== invocation)
    const result = typeof outcome === 'string' ? outcome : 'unknown'
    this.spans.push({ client, outcome: result, fromRow: invocation.fromRow, toRow: row })
  }

  /** Nothing can be added after this. */
  finish(rows: number): Span[] {
    for (const { client, fromRow } of this.pending) {
      this.spans.push({ client, outcome: 'unknown', fromRow, toRow: rows })
    }
    return this.spans.sort((a, b) => a.fromRow - b.fromRow)
  }
}
