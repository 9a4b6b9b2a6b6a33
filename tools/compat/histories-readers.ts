// The released readers under `tools/histories`; see docs/compatibility.md. One release's
// `finish` returned `Found` and the next one's `RawEvent`, so these return both in one.
import { EDNListParser } from 'edn-data/dist/parse.js'
import type { ModelName } from '../src/histories/check.ts'
import { inferConventions, OPERATIONS } from '../src/histories/conventions.ts'
import { EdnSource as EdnReader } from '../src/histories/edn.ts'
import { keywordName } from '../src/histories/edn-values.ts'
import { inFile } from '../src/histories/error-location.ts'
import { HistoryBuilder, type HistoryEvent } from '../src/histories/events.ts'
import { LOG_EVENT, JepsenLogSource as LogReader } from '../src/histories/jepsen-log.ts'
import { NdjsonSource as JsonReader } from '../src/histories/ndjson.ts'
import { assertsMismatch, isNemesis, normalize } from '../src/histories/normalize.ts'
import type { LoadedHistory } from '../src/histories/read.ts'
import { type HistoryRow, rowToEvent } from '../src/histories/rows.ts'
import {
  noSkippedLines,
  type RawEvent,
  type SkippedLines,
} from '../src/histories/source.ts'
import { listSchema, validateInvocation } from '../src/histories/validate.ts'
import { isRecord } from '../src/histories/values.ts'
import { eventsOf, type Found, type JepsenOperation } from './histories-jepsen.ts'

export { inFile } from '../src/histories/error-location.ts'
export { LOG_EVENT, LOG_FRAGMENT } from '../src/histories/jepsen-log.ts'
export * from '../src/histories/read.ts'

/** @deprecated Use `LoadedHistory`. */
export type Read = LoadedHistory

export interface HistorySource {
  take(line: string, lineNumber: number): void
  // biome-ignore lint/suspicious/noExplicitAny: callers expect `Found` or `RawEvent`.
  finish(): readonly any[]
  /** A key's value before the first write. */
  initial?(model: ModelName): unknown
  readonly left?: SkippedLines
}

/** The events that our readers made, as opposed to a caller's additions or edits. */
const ownEvents = new WeakSet<HistoryEvent>()

export class NdjsonSource extends JsonReader {
  override finish(): readonly (RawEvent & Found)[] {
    return super.finish().map((raw) => {
      const isList = raw.fields.f === 'list' && raw.fields.type === 'ok'
      const items = isList && listSchema.safeParse(raw.fields).data
      const row = { key: '', ...raw.fields, ...items } as HistoryRow
      return merge(raw, { event: rowToEvent(row), place: `:${raw.line}` })
    })
  }

  /** @deprecated `normalize` infers it. */
  initial(_model?: ModelName): unknown {
    return null
  }
}

export class EdnSource extends EdnReader {
  override finish(): readonly (RawEvent & Found)[] {
    return fromJepsen(super.finish())
  }

  /** @deprecated `normalize` infers it. */
  initial(model: ModelName): unknown {
    return model === 'kv' ? '' : null
  }
}

export class JepsenLogSource extends LogReader {
  override finish(): readonly (RawEvent & Found)[] {
    return fromJepsen(super.finish())
  }

  /** @deprecated `normalize` infers it. */
  initial(_model: ModelName): unknown {
    return null
  }
}

const OWN_INITIALS: readonly unknown[] = [NdjsonSource, EdnSource, JepsenLogSource].map(
  ({ prototype }) => prototype.initial,
)

function fromJepsen(all: readonly RawEvent[]): (RawEvent & Found)[] {
  const events = all.filter((event) => !isNemesis(event))
  const operations = events.map((event) => {
    const { fields, line } = event
    const value =
      keywordName(fields.value) === 'timed-out' ? null : (fields.value ?? null)
    return {
      ...fields,
      value,
      line,
      isRefused: assertsMismatch(event),
    } as JepsenOperation
  })
  return eventsOf(operations).map((found, i) => merge(events[i] as RawEvent, found))
}

function merge(raw: RawEvent, found: Found): RawEvent & Found {
  ownEvents.add(found.event)
  return { ...raw, ...found }
}

/** @deprecated Use `normalize` in normalize.ts. */
export function historyFrom(
  file: string,
  source: HistorySource,
  model: ModelName | null,
): LoadedHistory {
  const { left = noSkippedLines() } = source
  const items: readonly (RawEvent & Found)[] = source.finish()
  const firstName = items[0]?.event?.f ?? items[0]?.fields.f
  const name = model ?? (OPERATIONS.register.includes(firstName) ? 'register' : 'kv')
  const isRaw = items.every(
    ({ fields, event }) => fields && (!event || ownEvents.has(event)),
  )
  if (isRaw) {
    const initial = OWN_INITIALS.includes(source.initial)
      ? undefined
      : source.initial?.(name)
    return { ...normalize(file, items, { model, initial }), left }
  }
  const conventions = inferConventions([], name, source.initial?.(name))
  const builder = new HistoryBuilder()
  for (const { event, place } of items) {
    inFile(file, place, () => {
      const { type, process, f, key, value } = event
      if (type === 'invoke')
        validateInvocation({ type, process, f, key, value }, conventions)
      builder.add(event)
    })
  }
  const history = builder.finish(conventions.initial)
  return { history, model: name, left, notes: [] }
}

/** @deprecated Use `parseEdn` in edn-values.ts, which tells keywords from strings. */
export function firstValueIn(text: string): unknown {
  const parser = new EDNListParser({
    mapAs: 'object',
    keywordAs: 'string',
    listAs: 'array',
  })
  const unwrap = (value: unknown): unknown => {
    if (typeof value === 'bigint') return `${value}`
    if (Array.isArray(value)) return value.map(unwrap)
    return isRecord(value) && 'tag' in value && 'val' in value
      ? unwrap(value.val)
      : value
  }
  const [first] = parser.next(`(${text} )`)
  return parser.stack.length === 0 ? unwrap(first) : undefined
}

/** @deprecated Use `LOG_EVENT`. */
export function holdsOperation(line: string): boolean {
  return LOG_EVENT.test(line)
}
