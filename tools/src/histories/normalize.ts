/** Gives the events of every format one meaning, as documented in docs/histories.md. */
import type { ModelName } from './check.ts'
import { type Conventions, inferConventions, isTuple } from './conventions.ts'
import { atLine } from './error-location.ts'
import { HistoryBuilder, HistoryError } from './events.ts'
import type { History } from './history.ts'
import { type HistoryRow, rowToEvent } from './rows.ts'
import type { RawEvent } from './source.ts'
import {
  ALL_OPERATIONS,
  eventSchema,
  listSchema,
  validateAppendTarget,
  validateInvocation,
  validateResponse,
} from './validate.ts'
import { canonical, isPair } from './values.ts'

export interface NormalizeOptions {
  /** Inferred from the operations by default. */
  readonly model?: ModelName | null
  /** Every key's value before its first write. */
  readonly initial?: unknown
  /** Called regularly; throws to abort. */
  readonly poll?: () => void
}

export interface NormalizedHistory {
  readonly history: History
  readonly model: ModelName
  /** The assumptions that the verdict depends on. */
  readonly notes: readonly string[]
}

const EVENTS_PER_POLL = 4096

const MISMATCH_NOTE =
  'in this old "jepsen.util -" log, a failed cas without an error also asserts a mismatch'
const EMPTY_STRING_NOTE =
  'missing keys are assumed to read as ""; override with --initial'

/** @throws HistoryError with the file and line of an invalid or ambiguous event. */
export function normalize(
  file: string,
  rawEvents: readonly RawEvent[],
  { model = null, initial, poll }: NormalizeOptions = {},
): NormalizedHistory {
  const events = rawEvents.filter((event) => !isNemesis(event))
  if (!events[0]) {
    throw new HistoryError(
      `${file} contains no history; expected {"type": "invoke", …}, ` +
        '{:type :invoke, …} or INFO jepsen.util - …',
    )
  }
  const conventions = atLine(file, events[0].line, () =>
    inferConventions(events, model, initial),
  )
  const builder = new HistoryBuilder()
  const calls = new Map<string, HistoryRow>()
  events.forEach((event, index) => {
    if (index % EVENTS_PER_POLL === 0) poll?.()
    atLine(file, event.line, () => {
      const row = toRow(event, calls, conventions)
      builder.add(rowToEvent(row))
      if (row.type === 'invoke') calls.set(`${row.process}`, row)
      else calls.delete(`${row.process}`)
    })
  })
  const notes = events.some(assertsMismatch) ? [MISMATCH_NOTE] : []
  if (initial === undefined && conventions.initial === '') notes.push(EMPTY_STRING_NOTE)
  return {
    history: builder.finish(conventions.initial),
    model: conventions.model,
    notes,
  }
}

/** A nemesis injects faults. Under another name, its info events give it away. */
function isNemesis({ fields: { process, type, f } }: RawEvent): boolean {
  if (typeof process !== 'string' || /^\d+$/.test(process)) return false
  return /^:?nemesis$/.test(process) || (type === 'info' && !ALL_OPERATIONS.includes(f))
}

/** Old logs also put errors such as `:timed-out` in place of the value. */
function assertsMismatch({ fields, format }: RawEvent): boolean {
  const { type, f, value, error } = fields
  const isFailedCas = type === 'fail' && f === 'cas'
  const hasError = error !== undefined || (value !== null && !isPair(value))
  return format === 'old log' && isFailedCas && !hasError
}

/** @param calls the pending invocation of each process. */
function toRow(
  event: RawEvent,
  calls: ReadonlyMap<string, HistoryRow>,
  conventions: Conventions,
): HistoryRow {
  const { hasTuples, hasOnlyStringKeys, appendKeys, initial } = conventions
  const parsed = eventSchema.parse(event.fields)
  const { type, f, process } = parsed
  const call = type === 'invoke' ? undefined : calls.get(`${process}`)
  const [key, value] = keyAndValue(event, hasTuples)
  const row = Object.assign(parsed, {
    key: key == null ? (call?.key ?? '') : keyName(key, hasOnlyStringKeys),
    value: canonical(value),
    previous: canonical(event.fields.previous),
    stale: parsed.stale ?? call?.stale,
  })
  if (type === 'invoke') validateInvocation(row, conventions)
  if (type === 'ok' && call?.f === f) validateResponse(row, call)
  if (appendKeys.has(hasOnlyStringKeys || !row.key ? JSON.stringify(row.key) : row.key))
    validateAppendTarget(row, initial)
  if (assertsMismatch(event)) return { ...row, type: 'ok', held: false }
  if (type === 'ok' && f === 'cas') row.held ??= true
  if (type === 'ok' && f === 'list') row.value = listSchema.parse(row).value
  return row
}

function keyAndValue({ fields }: RawEvent, hasTuples: boolean): [unknown, unknown] {
  const { type, key, value } = fields
  // The value of a fail or info event is arbitrary, and often an error.
  if (type === 'fail' || type === 'info') return [key, undefined]
  if (!hasTuples) return [key, value]
  if (isPair(value) && isTuple(fields)) return value
  if (type === 'ok') return [key, value]
  throw new HistoryError(
    'other invocations have [key, value] tuples, but this one does not',
  )
}

/** Quotes strings where needed to keep the keys 1 and "1" apart. */
function keyName(key: unknown, hasOnlyStringKeys: boolean): string {
  if (hasOnlyStringKeys && typeof key === 'string') return key
  return JSON.stringify(canonical(key))
}
