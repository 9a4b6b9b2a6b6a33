import { describeOperation, operationIn } from '../../testlog/command.ts'
import type { Rpc, RunEvent } from '../shared/event.ts'
import type { OperationSpan } from '../shared/page-format.ts'

/** A longer value would push everything else out of a sentence. */
const MAX_TEXT_LENGTH = 40

interface PendingOperation {
  readonly client: number
  readonly f: string | undefined
  readonly key: string | undefined
  readonly fromRow: number
  /** The IDs of its requests, except for those that a server turned away. */
  readonly attempts: Set<string>
}

type Span = Omit<OperationSpan, 'lane'> & { readonly client: number }

/** Pairs each client invocation with its return, and counts the attempts in between. */
export class OperationSpans {
  private readonly spans: Span[] = []
  private pending: PendingOperation[] = []

  add(row: number, line: RunEvent): void {
    const { event, client, f, key, outcome = 'unknown' } = line
    if (client === undefined) return
    if (event === 'invoke')
      this.pending.push({ client, f, key, fromRow: row, attempts: new Set() })
    if (line.rpc) this.countAttempt(line, line.rpc)
    const invocation = event === 'return' && this.find(client, f, key)
    if (!invocation) return
    this.pending = this.pending.filter((operation) => operation !== invocation)
    this.spans.push({
      client,
      outcome: typeof outcome === 'string' ? outcome : 'unknown',
      text: describeReturn(line),
      retries: Math.max(0, invocation.attempts.size - 1),
      fromRow: invocation.fromRow,
      toRow: row,
    })
  }

  /** Nothing can be added after this. */
  finish(rows: number): Span[] {
    for (const { client, fromRow } of this.pending) {
      this.spans.push({ client, outcome: 'unknown', fromRow, toRow: rows })
    }
    return this.spans.sort((a, b) => a.fromRow - b.fromRow)
  }

  /** A client can have several operations in flight. */
  private find(client: unknown, f: unknown, key: unknown, isUnsent = false) {
    return this.pending.find(
      (operation) =>
        operation.client === client &&
        operation.f === f &&
        operation.key === key &&
        !(isUnsent && operation.attempts.size > 0),
    )
  }

  private countAttempt({ event, client }: RunEvent, { id, args }: Rpc): void {
    if (args.outcome === 'not done')
      for (const { attempts } of this.pending) attempts.delete(id)
    const { op, key } = (event === 'send' && operationIn(args)) || {}
    if (op === undefined) return
    const operation = this.find(client, op, key, true) ?? this.find(client, op, key)
    operation?.attempts.add(id)
  }
}

function describeReturn(line: RunEvent): string {
  const { value, answer } = line as { value?: unknown; answer?: { value?: unknown } }
  const operation = describeOperation({ op: line.f, key: line.key, value })
  // Unless it says so, a read that asked for this looks like a bug.
  const request = 'stale' in line ? `${operation} (stale allowed)` : operation
  const isRead = line.f === 'get' && answer?.value !== undefined
  const text = isRead ? `${request} → ${JSON.stringify(answer.value)}` : request
  return text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text
}
