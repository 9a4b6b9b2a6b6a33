/** This project's history format, with one row per event. */
import { checkLinearizability, type HistoryCheckResult } from './check.ts'
import { HistoryBuilder, type HistoryEvent } from './events.ts'
import type { Condition, History, Operation, OperationResponse } from './history.ts'

/** An operation's invocation or completion, using Jepsen's field names. */
export interface HistoryRow extends Pick<Operation, 'args' | 'specification'> {
  /** `ok` means done, `fail` means not done, and `info` means unknown. */
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  /** A client. It has one operation in flight at most, and stops after an `info`. */
  readonly process: number | string
  /** The name of the operation. */
  readonly f: string
  /** For a list: its prefix. */
  readonly key: string
  /** In ms. The order of the rows decides what happened first. */
  readonly time?: number | undefined
  /** The value written or read. */
  readonly value?: unknown
  readonly if?: Condition | undefined
  /** Whether the condition was met. */
  readonly held?: boolean | undefined
  readonly version?: number | null | undefined
  readonly previous?: unknown
  /** The whole response, for a specification to check. */
  readonly result?: unknown
  /** Marks a stale read, which one server serves from its applied state. */
  readonly stale?: true | undefined
  /** The server that served a stale read, and its incarnation. */
  readonly server?: number | undefined
  readonly life?: number | undefined
}

export function rowToEvent(row: HistoryRow): HistoryEvent {
  const {
    type,
    process,
    f,
    key,
    value,
    time,
    stale,
    server,
    life,
    args,
    specification,
  } = row
  return {
    type,
    process: `${process}`,
    f,
    key,
    value,
    time,
    condition: row.if ?? null,
    args,
    specification,
    stale: stale
      ? { incarnation: life === undefined ? null : `${server}.${life}` }
      : null,
    response: type === 'invoke' ? NO_RESPONSE : rowToResponse(row),
  }
}

const NO_RESPONSE: OperationResponse = {}

function rowToResponse({
  f,
  value,
  previous,
  version,
  held,
  result,
}: HistoryRow): OperationResponse {
  if (result !== undefined) return { result, held, version }
  const isRead = f === 'get' || f === 'read' || f === 'list'
  return {
    value: isRead ? value : undefined,
    previous: isRead ? undefined : previous,
    // A null version is meaningful only when a condition failed.
    version: version === null && held !== false ? undefined : version,
    held,
  }
}

/** @throws HistoryError if a row is inconsistent with the earlier ones. */
export function historyFromRows(rows: readonly HistoryRow[]): History {
  const builder = new HistoryBuilder()
  for (const row of rows) builder.add(rowToEvent(row))
  return builder.finish(null)
}

/**
 * Checks a key/value history for linearizability, key by key. The limit is in steps
 * rather than time, so that the verdict is deterministic.
 */
export function checkHistory(history: History): HistoryCheckResult {
  const limits = { deadline: Number.POSITIVE_INFINITY, maxSteps: MAX_STEPS }
  return checkLinearizability(history, { model: 'kv', split: true, limits })
}

/** 100 times what the simulator's histories need; about 200 MB. */
const MAX_STEPS = 4_000_000
