/** Decisions that depend on a whole history: its model, key style and initial value. */
import { MODELS, type ModelName } from './check.ts'
import { HistoryError } from './events.ts'
import type { RawEvent } from './source.ts'
import { canonical, isPair, isSame } from './values.ts'

type Fields = RawEvent['fields']

export const OPERATIONS: Readonly<Record<ModelName, readonly unknown[]>> = {
  register: MODELS.register([]).operations,
  kv: [...MODELS.kv([]).operations, 'list'],
}

export interface Conventions {
  readonly model: ModelName
  readonly initial: unknown
  /** Whether each value is a `[key, value]` tuple, as in `jepsen.independent`. */
  readonly hasTuples: boolean
  readonly hasOnlyStringKeys: boolean
  /** The keys that are appended to, as JSON. */
  readonly appendKeys: ReadonlySet<string>
}

/** `model` and `initial` are the user's choices, if any. */
export function inferConventions(
  events: readonly RawEvent[],
  model: ModelName | null,
  initial: unknown,
): Conventions {
  const calls = events
    .map(({ fields }) => fields)
    .filter(({ type }) => type === 'invoke')
  const hasTuples = usesTuples(calls, canonical(initial))
  const keyOf = ({ key, value }: Fields) =>
    (hasTuples && isPair(value) ? value[0] : key) ?? ''
  // Both models have cas, so the first other operation decides.
  const first = calls.find(({ f }) => f !== 'cas')
  const appends = calls.filter(({ f }) => f === 'append')
  const fallback = isPorcupineStore(events, hasTuples) ? '' : null
  return {
    model: model ?? (OPERATIONS.kv.includes(first?.f) ? 'kv' : 'register'),
    initial: initial === undefined ? fallback : canonical(initial),
    hasTuples,
    hasOnlyStringKeys: calls.every((call) => typeof keyOf(call) === 'string'),
    appendKeys: new Set(appends.map((call) => JSON.stringify(canonical(keyOf(call))))),
  }
}

export function isRead(f: unknown): boolean {
  return f === 'read' || f === 'get'
}

export function isTuple({ f, value }: Fields): boolean {
  return isPair(value) && value[0] !== null && (f !== 'cas' || isPair(value[1]))
}

/** Tells `[key, value]` tuples from a single register that stores two-element arrays. */
function usesTuples(calls: readonly Fields[], initial: unknown): boolean {
  if (calls.some(({ key }) => key != null)) return false
  const item = ({ value }: Fields, index: number) => (value as unknown[])[index]
  const reads = calls.filter(({ f }) => isRead(f))
  if (reads.some((read) => isTuple(read) && item(read, 1) === null)) return true
  if (!calls.every(isTuple)) return false
  // Each of these is either a key or the value that a cas expects.
  const heads = calls.filter(({ f }) => f === 'cas').map((cas) => item(cas, 0))
  if (heads.length === 0 && reads.length === 0) return true
  if (heads.some(isPair)) return false
  if (heads.length > 0 && !heads.some((head) => isSame(canonical(head), initial)))
    return true
  throw new HistoryError(
    'the values could be [key, value] tuples or plain arrays; add a key field, ' +
      'or invoke a read with [key, null] for tuples or null for plain arrays',
  )
}

/** In Porcupine's EDN histories, a missing key reads as "" and never as nil. */
function isPorcupineStore(events: readonly RawEvent[], hasTuples: boolean): boolean {
  let readsEmptyString = false
  for (const { fields, format } of events) {
    const { f, type, value } = fields
    if (format !== 'edn' || (f !== 'get' && f !== 'put' && f !== 'append')) return false
    if (f !== 'get' || type !== 'ok') continue
    const result = hasTuples && isPair(value) ? value[1] : value
    if (result === null) return false
    readsEmptyString ||= result === ''
  }
  return readsEmptyString
}
