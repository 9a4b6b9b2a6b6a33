/** Records client invocations and responses as a history for linearizability checks. */
import type { ClientHistory, RequestFields, ResponseFields } from 'tools/simulator'
import { type KeyValueClient, NotDone, UnknownOutcome } from '../../src/client.ts'
import type { Operation } from '../../src/kv.ts'
import type { Result } from '../../src/sessions.ts'

/** Records the operations of clients that a test drives directly. */
export class Recorder {
  private readonly history: ClientHistory
  private readonly now: () => number

  constructor(history: ClientHistory, now: () => number) {
    this.history = history
    this.now = now
  }

  /** Executes an operation and records it. Returns null unless the outcome is done. */
  async execute(
    id: number,
    client: KeyValueClient,
    operation: Operation,
  ): Promise<Result | null> {
    const end = this.history.invoke(id, this.now(), toRequestFields(operation))
    try {
      const result = await client.execute(operation)
      end('ok', this.now(), toResponseFields(result))
      return result
    } catch (error) {
      if (!(error instanceof NotDone || error instanceof UnknownOutcome)) throw error
      end(error instanceof NotDone ? 'fail' : 'info', this.now(), {})
      return null
    }
  }

  get text(): string {
    return this.history.rows.map((row) => `${JSON.stringify(row)}\n`).join('')
  }
}

export function toRequestFields(operation: Operation): RequestFields {
  const { op: f } = operation
  if (f === 'list') return { f, key: operation.prefix, value: operation.limit }
  return {
    f,
    key: operation.key,
    ...('value' in operation && { value: operation.value }),
    ...(operation.if && { if: operation.if as NonNullable<RequestFields['if']> }),
  }
}

export function toResponseFields(result: Result): ResponseFields {
  switch (result.kind) {
    case 'found':
      return { value: result.value, version: result.version }
    case 'absent':
      return { value: null, previous: null }
    case 'changed':
      return { held: true, version: result.version, previous: result.previous }
    case 'listed':
      return {
        value: result.pairs.map(({ key, value, version }) => [key, value, version]),
      }
    case 'mismatch':
      return { held: false, version: result.version }
    default:
      return { held: false }
  }
}
