/**
 * The contents of a timeline's page: the writer fills it, the page's script reads it. It
 * has columns with a number a row, since a million objects would not fit in a browser.
 */
import type { Outcome } from '../../testlog/event.ts'
import type { Analysis } from './analysis.ts'

/** Position 0 is an unknown role. */
export const ROLES = ['Unknown', 'Follower', 'Candidate', 'Leader', 'Dead'] as const

export type RoleName = (typeof ROLES)[number]

/** The event kind of a line that no reader recognized. */
export const UNRECOGNIZED = 'other'

export type LaneKind = 'test' | 'client' | 'server'

/** A column of the table: for the harness, for one or several clients, or a server. */
export interface Lane {
  readonly kind: LaneKind
  /** The server's or the client's id; -1 for the test, and for several clients. */
  readonly id: number
  readonly label: string
}

/** Bits of the column `flags`. */
export const FLAG = {
  /** The message is a reply. */
  reply: 1,
  /** Part of a heartbeat without news that was not refused. */
  heartbeat: 2,
  /** The log does not identify the message: it was matched by its contents. */
  guess: 4,
  /** The event makes the test fail: a violated invariant, a failed assertion. */
  failure: 8,
} as const

/** A fault of a server or of its links, for as long as it lasts. */
export interface FaultSpan {
  readonly kind: string
  /** Position in `lanes`; faults of the whole network are in the test's lane. */
  readonly lane: number
  /** Short texts for the marks at its beginning and at its end. */
  readonly label: string
  readonly endLabel: string
  readonly fromRow: number
  /** The row that ended it, or the number of rows if it did not end. */
  readonly toRow: number
}

/** A period in which a server is not a member, according to its own log. */
export interface OutsiderSpan {
  /** Position in `lanes`. */
  readonly lane: number
  /** It has started, without a log; it receives the log; it was a member. */
  readonly kind: 'new' | 'learns' | 'gone'
  readonly fromRow: number
  /** The row at which the period ends, or the number of rows. */
  readonly toRow: number
}

/** A client's operation, from its invocation to its return. */
export interface OperationSpan {
  /** Position in `lanes`. */
  readonly lane: number
  /** Also unknown if it has not returned. */
  readonly outcome: Outcome
  readonly fromRow: number
  /** The row of the return, or the number of rows if there was none. */
  readonly toRow: number
}

export interface Failure {
  readonly message: string
  readonly stack: string | null
}

/** A test's result; `log` for a log that is not from a test. */
export type Status = 'pass' | 'fail' | 'skip' | 'unfinished' | 'log'

/** The types of numbers in columns, the narrowest first: their size and range. */
export const NUMBERS = {
  i8: { bytes: 1, least: -(2 ** 7), most: 2 ** 7 - 1 },
  u16: { bytes: 2, least: 0, most: 2 ** 16 - 1 },
  u24: { bytes: 3, least: 0, most: 2 ** 24 - 1 },
  i32: { bytes: 4, least: -(2 ** 31), most: 2 ** 31 - 1 },
} as const

export type NumberType = keyof typeof NUMBERS

/** The narrowest possible type: touching new memory takes most of a page's time. */
export type Numbers = Int8Array | Uint16Array | Int32Array

export interface ColumnSpec {
  readonly name: string
  readonly type: NumberType
  readonly length: number
}

/** The texts of a column, each once: the column contains their numbers. */
export interface TableSpec {
  readonly name: string
  /** In bytes of UTF-8. */
  readonly bytes: number
}

/** The column with the lengths of a table's texts, in bytes. */
export function lengthsOf(table: string): string {
  return `${table}Lengths`
}

export interface Header {
  readonly test: string
  readonly status: Status
  readonly failure: Failure | null
  readonly durationMs: number | null
  readonly part: string | null
  readonly seed: number | null
  readonly network: string | null
  readonly replay: string | null
  /** The source of the lines: this project's test log, `go test -v`, or any other. */
  readonly source: 'raft' | 'go' | 'cluster'
  readonly analysis?: Analysis
  /** The first event's time: ms since the epoch, or since the test's start. */
  readonly startTime: number
  readonly lanes: readonly Lane[]
  /** The names for the numbers in `event` and `method`: known kinds come first. */
  readonly events: readonly string[]
  readonly methods: readonly string[]
  readonly rows: number
  readonly faults: readonly FaultSpan[]
  /** Empty if nobody joins or leaves. */
  readonly outsiders: readonly OutsiderSpan[]
  /** In the order of their invocations. */
  readonly operations: readonly OperationSpan[]
  /** The number of rows in each of the chunks of raw lines that follow the columns. */
  readonly chunkRows: readonly number[]
  /** Lines of the input that are no events. */
  readonly skipped: number
  /** The row to open at, unless the address names another. */
  readonly openAt: number | null
  readonly columns: readonly ColumnSpec[]
  readonly tables: readonly TableSpec[]
}
