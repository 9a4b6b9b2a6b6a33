// Released names under `tools/histories/jepsen`; see docs/compatibility.md.
import type { HistoryEvent } from '../src/histories/events.ts'

/** @deprecated Use `RawEvent` in source.ts. */
export interface Found {
  readonly event: HistoryEvent
  /** The text that follows the file's name in an error. */
  readonly place: string
}

/** @deprecated Use `RawEvent` in source.ts. */
export interface JepsenOperation {
  readonly type: HistoryEvent['type']
  readonly process: number
  readonly f: string
  readonly key?: unknown
  /** With `jepsen.independent`, a `[key, value]` tuple. */
  readonly value: unknown
  /** In ms. */
  readonly time?: number | undefined
  /** Whether a compare-and-swap failed because the value did not match. */
  readonly isRefused?: boolean
  /** The line number in the source file. */
  readonly line: number
}

/** @deprecated Use `normalize` in normalize.ts. */
export function eventsOf(operations: readonly JepsenOperation[]): Found[] {
  const invocations = operations.filter(({ type }) => type === 'invoke')
  const areTuples = invocations.length > 0 && invocations.every(hasTuple)
  /** The key of each process's latest invocation. */
  const keys = new Map<number, string>()
  return operations.map((operation) => {
    const { process, line } = operation
    const isSplit = areTuples && hasTuple(operation)
    const [tupleKey, value] = isSplit ? (operation.value as [unknown, unknown]) : []
    const key = isSplit ? keyText(tupleKey) : resolveKey(operation, keys.get(process))
    keys.set(process, key)
    const unwrapped = isSplit ? { ...operation, value } : operation
    return { event: toHistoryEvent(unwrapped, key), place: `:${line}` }
  })
}

/** Whether the value is a `[key value]` tuple, as in `jepsen.independent`. */
function hasTuple({ f, key, value }: JepsenOperation): boolean {
  if (key !== undefined && key !== null) return false
  if (!Array.isArray(value) || value.length !== 2) return false
  return f !== 'cas' || Array.isArray(value[1])
}

function resolveKey(
  { type, key }: JepsenOperation,
  invoked: string | undefined,
): string {
  if (key !== undefined && key !== null) return keyText(key)
  return type === 'invoke' ? '' : (invoked ?? '')
}

function keyText(key: unknown): string {
  return typeof key === 'string' ? key : JSON.stringify(key)
}

function toHistoryEvent(operation: JepsenOperation, key: string): HistoryEvent {
  const { type, f, value, time, isRefused = false } = operation
  const event = { f, key, value, time, process: `${operation.process}`, condition: null }
  if (isRefused) return { ...event, type: 'ok', answer: { held: false } }
  if (type !== 'ok') return { ...event, type, answer: {} }
  if (f === 'cas') return { ...event, type, answer: { held: true } }
  return { ...event, type, answer: f === 'get' || f === 'read' ? { value } : {} }
}
