/** Turns recorded events into operations. */
import type {
  Condition,
  History,
  Operation,
  OperationResponse,
  StaleRead,
} from './history.ts'

/** One event in a history, independent of the file format. */
export interface HistoryEvent extends Pick<Operation, 'args' | 'specification'> {
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly process: string
  readonly f: string
  readonly key: string
  readonly value: unknown
  readonly condition: Condition | null
  readonly response: OperationResponse
  /**
   * Set when a stale read returns. `incarnation` identifies the server incarnation, if known.
   */
  readonly stale?: { readonly incarnation: string | null } | null
  /** In ms, if known. The checker relies only on the order of events. */
  readonly time?: number | undefined
}

export class HistoryError extends Error {}

/** Pairs invocations with returns. Each process has at most one operation in flight. */
export class HistoryBuilder {
  private readonly operations: Operation[] = []
  private readonly staleReads: StaleRead[] = []
  private readonly ignoredOps: Operation[] = []
  private readonly times: (number | undefined)[] = [undefined]
  /** The in-flight operation of each process. */
  private readonly pending = new Map<string, Operation>()
  private eventCount = 0

  /** @throws HistoryError if the event is inconsistent with the earlier ones. */
  add(event: HistoryEvent, client?: number): void {
    const { type, process, f, key, response, stale } = event
    this.eventCount += 1
    this.times.push(event.time)
    const invocation = this.pending.get(process)
    if (type === 'invoke') {
      if (invocation) {
        throw new HistoryError(
          `process ${process} invokes ${f} before ${invocation.f} returned`,
        )
      }
      const operation = pendingOperation(event, this.eventCount)
      this.pending.set(
        process,
        client === undefined ? operation : { ...operation, client },
      )
      return
    }
    if (!invocation)
      throw new HistoryError(`process ${process} returns without an invocation`)
    if (invocation.f !== f || invocation.key !== key) {
      throw new HistoryError(
        `process ${process} returns from ${f} ${key}, but had invoked ${invocation.f} ${invocation.key}`,
      )
    }
    this.pending.delete(process)
    const returnedAt = this.eventCount
    if (type === 'info') this.addUnknown(invocation)
    else if (type === 'fail') this.ignoredOps.push({ ...invocation, returnedAt })
    else if (!stale) this.operations.push({ ...invocation, returnedAt, response })
    else
      this.staleReads.push({
        ...invocation,
        returnedAt,
        response,
        incarnation: stale.incarnation,
      })
  }

  finish(initial: unknown): History {
    for (const invocation of this.pending.values()) this.addUnknown(invocation)
    this.operations.sort((a, b) => a.invokedAt - b.invokedAt)
    const { operations, staleReads, ignoredOps: others, times } = this
    return { operations, staleReads, others, times, initial }
  }

  /** A read with no response constrains nothing, so the search can skip it. */
  private addUnknown(invocation: Operation): void {
    const isRead = READ_OPERATIONS.has(invocation.f) && !invocation.specification
    if (isRead) this.ignoredOps.push(invocation)
    else this.operations.push(invocation)
  }
}

/** Creates an operation whose outcome is unknown until it returns. */
function pendingOperation(event: HistoryEvent, invokedAt: number): Operation {
  const { process, f, key, value, condition, args, specification } = event
  const returnedAt = Number.POSITIVE_INFINITY
  const operation = {
    process,
    f,
    key,
    value,
    condition,
    invokedAt,
    returnedAt,
    response: null,
  }
  return args || specification ? { ...operation, args, specification } : operation
}

const READ_OPERATIONS = new Set(['get', 'read', 'list'])
