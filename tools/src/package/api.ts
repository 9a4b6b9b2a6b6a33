/** For tests of other Raft implementations: timelines of their logs, and verdicts. */
import { check } from '../histories/check.ts'
import { atLine } from '../histories/error-location.ts'
import { explain } from '../histories/explain.ts'
import { suggestInitial } from '../histories/initial-value.ts'
import { NdjsonSource } from '../histories/ndjson.ts'
import { normalize } from '../histories/normalize.ts'
import { writeTimelines as write } from '../viz/index.ts'

/** An event of a history: a client's request, or its outcome. */
export interface HistoryRow {
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly process: number | string
  readonly f: string
  readonly key?: string
  readonly value?: unknown
  readonly [field: string]: unknown
}

export interface CheckHistoryOptions {
  /** The time limit for the search; 60 seconds by default. */
  readonly timeoutMs?: number
  /** Every key's value before its first write; null (absent) by default. */
  readonly initial?: unknown
}

export interface Judgement {
  /** Unknown when the time or the memory was not enough. */
  readonly verdict: 'linearizable' | 'not linearizable' | 'unknown'
  /** Why the history is not linearizable, in sentences; empty when it is. */
  readonly explanation: readonly string[]
}

/** Enough for long histories; the memory that it takes is some 400 MB at most. */
const MAX_STEPS = 16_000_000

/**
 * Checks whether one order of the operations explains all answers that the clients saw.
 *
 * @param options a number is short for `{ timeoutMs }`.
 * @throws Error when an event is not one of a history.
 */
export function checkHistory(
  rows: readonly HistoryRow[],
  options: number | CheckHistoryOptions = {},
): Judgement {
  const { timeoutMs = 60_000, initial }: CheckHistoryOptions =
    typeof options === 'number' ? { timeoutMs: options } : options
  const source = new NdjsonSource()
  rows.forEach((row, i) => {
    atLine('history', i + 1, () => {
      toStrictJson([row.key, row.value, row.previous])
      source.take(JSON.stringify(row), i + 1)
    })
  })
  const { history, model } = normalize('history', source.finish(), {
    initial: JSON.parse(toStrictJson(initial ?? null)),
  })
  const limits = { deadline: performance.now() + timeoutMs, maxSteps: MAX_STEPS }
  const checkOptions = { model, split: true, limits }
  const found = check(history, checkOptions)
  const explanation = found.verdict === 'not linearizable' ? explain(found) : []
  const hint = initial === undefined && suggestInitial(history, found, checkOptions)
  if (hint) explanation.push(`it is linearizable with the option { initial: ${hint} }`)
  return { verdict: found.verdict, explanation }
}

/** Throws on values that JSON.stringify would make indistinguishable. */
function toStrictJson(root: unknown): string {
  return JSON.stringify(root, (_name, value: unknown) => {
    const isNonFinite = typeof value === 'number' && !Number.isFinite(value)
    if (!isNonFinite && !(value instanceof Map || value instanceof Set)) return value
    throw new Error(`${value} is not a JSON value; use a string, array or plain object`)
  })
}

/**
 * Writes a page for each test of a test log.
 *
 * @returns the files that were written.
 * @throws Error when the log cannot be read, or has no event in it.
 */
export async function writeTimelines(log: string, outDir: string): Promise<string[]> {
  const { pages, index } = await write({ inputs: [log], outDir })
  return [...(index ? [index] : []), ...pages.map(({ file }) => file)]
}
