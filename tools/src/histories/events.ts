/** Turns recorded events into operations. */
import type { Answer, Condition, History, Operation, StaleRead } from './history.ts'

/** One event in a history, independent of the file format. */
export interface HistoryEvent {
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly process: string
  readonly f: string
  readonly key: string
  readonly value: unknown
  readonly condition: Condition | null
  readonly answer: Answer
  /**
   * Set when a stale read returns. `life` identifies the server incarnation, if known.
   */
  readonly stale?: { readonly life: string | null } | null
  /** In ms, if known. The checker relies only on the order of events. */
  readonly time?: number | undefined
}

export class HistoryError extends Error {}

/** Pairs invocations with returns. Each process has at most one operation in flight. */
export class HistoryBuilder {
  private readonly operations: Operation[] = []
  private readonly staleReads: StaleRead[] = []
  private readonly others: Operation[] = []
  private readonly times: (number | undefined)[] = [undefined]
  /** The in-flight operation of each process. */
  private readonly open = new Map<string, Operation>()
  private events = 0

  /** @throws HistoryError if the event is inconsistent with the earlier ones. */
  add(event: HistoryEvent): void {
    const { type, process, f, key, answer, stale } = event
    this.events += 1
    this.times.push(event.time)
    const asked = this.open.get(process)
    if (type === 'invoke') {
      if (asked) {
        throw new HistoryError(
          `process ${process} invokes ${f} before ${asked.f} returned`,
        )
      }
      this.open.set(process, invokedBy(event, this.events))
      return
    }
    if (!asked)
      throw new HistoryError(`process ${process} returns without an invocation`)
    if (asked.f !== f || asked.key !== key) {
      throw new HistoryError(
        `process ${process} returns from ${f} ${key}, but had invoked ${asked.f} ${asked.key}`,
      )
    }
    this.open.delete(process)
    const returnedAt = this.events
    if (type === 'info') this.addUnknown(asked)
    else if (type === 'fail') this.others.push({ ...asked, returnedAt })
    else if (!stale) this.operations.push({ ...asked, returnedAt, answer })
    else this.staleReads.push({ ...asked, returnedAt, answer, life: stale.life })
  }

  finish(initial: unknown): History {
    for (const asked of this.open.values()) this.addUnknown(asked)
    this.operations.sort((a, b) => a.invokedAt - b.invokedAt)
    const { operations, staleReads, others, times } = this
    return { operations, staleReads, others, times, initial }
  }

  /** A read with no response constrains nothing, so the search can skip it. */
  private addUnknown(asked: Operation): void {
    if (READS.has(asked.f)) this.others.push(asked)
    else this.operations.push(asked)
  }
}

/** Creates an operation whose outcome is unknown until it returns. */
function invokedBy(event: HistoryEvent, invokedAt: number): Operation {
  const { process, f, key, value, condition } = event
  const returnedAt = Number.POSITIVE_INFINITY
  return { process, f, key, value, condition, invokedAt, returnedAt, answer: null }
}

const READS = new Set(['get', 'read', 'list'])
