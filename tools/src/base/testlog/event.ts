/**
 * The test log format: one JSON object per line, written by pino. Its consumers (the
 * timeline, the terminal and the tests) use these fields and never parse `msg`.
 */
import type { Citation, LoggedError } from './evidence.ts'
import { stepOf, type TestSource, type TestStep } from './step.ts'

export type Role = 'Follower' | 'Candidate' | 'Leader' | 'Dead'

/** The built-in event kinds, in menu order. */
export const KNOWN_EVENTS = [
  'note',
  'test-start',
  'test-end',
  'role',
  'timer',
  'send',
  'receive',
  'drop',
  'submit',
  'append',
  'truncate',
  'commit',
  'apply',
  'persist',
  'fault',
  'check',
  'start',
  'vote',
  'progress',
  'invoke',
  'return',
  'snapshot',
  'test-step',
] as const

export type KnownEvent = (typeof KNOWN_EVENTS)[number]

const KNOWN_EVENT_SET: ReadonlySet<unknown> = new Set(KNOWN_EVENTS)

export function isKnownEvent(event: unknown): event is KnownEvent {
  return KNOWN_EVENT_SET.has(event)
}

/** Custom kinds are allowed too, and are shown with their name and fields. */
export type EventName = KnownEvent | (string & {})

/** Fields that any line can have, including `rpc` and `state`, which are shown apart. */
const COMMON_FIELDS: ReadonlySet<string> = new Set([
  'level',
  'pid',
  'hostname',
  'time',
  'test',
  'server',
  'client',
  'event',
  'term',
  'role',
  'state',
  'rpc',
  'msg',
  // Added by dotest.
  'testSource',
  'testInstance',
  // Added by the simulator.
  'untraced',
  'teardown',
  // Added by readers.
  'fromClient',
  'was',
  'isGuess',
  'isTermInferred',
  'isProse',
  'knownLeader',
  'voteFrom',
  'electionCause',
])

/** Strips the common fields from a line. */
export function eventSpecificFields(line: object): Readonly<Record<string, unknown>> {
  const isCommon = (name: string) =>
    COMMON_FIELDS.has(name) || (name === 'step' && stepOf(line) !== null)
  const { customFields, ...fields } = line as { customFields?: object }
  const specific = Object.entries(fields).filter(
    ([name, value]) => value !== undefined && !isCommon(name),
  )
  return { ...Object.fromEntries(specific), ...customFields }
}

/** The request was executed, will never be executed, or may or may not have been. */
export type Outcome = 'done' | 'not done' | 'unknown'

/** A message between two servers. Its send and receive events share the `id`. */
export interface Rpc {
  readonly id: string
  readonly method: string
  readonly kind: 'request' | 'reply'
  readonly from: number
  readonly to: number
  /** The payload: a request's arguments or a reply's fields. */
  readonly args: Readonly<Record<string, unknown>>
}

/** A server's state after the event (Figure 2). Earlier parts omit some fields. */
export interface State {
  readonly votedFor?: number | null
  readonly commitIndex?: number
  readonly lastApplied?: number
  /** Above 1 when the log begins after a snapshot. */
  readonly firstLogIndex?: number
  readonly lastLogIndex?: number
  readonly lastLogTerm?: number
  /** The server IDs in this server's current configuration (§6). */
  readonly members?: readonly number[]
  /** In a test with `machines`: the ID that the machine's server runs under. */
  readonly serverId?: number
  /** In such a test: the cluster that the server belongs to, if any yet. */
  readonly clusterId?: string | null
  /** Leaders only, keyed by peer ID. */
  readonly nextIndex?: Readonly<Record<string, number>>
  readonly matchIndex?: Readonly<Record<string, number>>
}

/** A Raft log entry, as it appears in an `append` event. */
export interface LoggedEntry {
  readonly index: number
  readonly term: number
  readonly command: unknown
  /** Present on membership changes. */
  readonly configuration?: {
    readonly members: readonly { readonly id: number; readonly address?: unknown }[]
  }
}

/**
 * A fault that the simulator injected. Some kinds get special treatment in the viewers.
 * Any other kind is considered active until a line with `over` ends it.
 */
export interface Fault {
  readonly kind: string
  /** The target: a server (`peer`), a link (`from`, `to`), or else the whole cluster. */
  readonly peer?: number
  readonly from?: number
  readonly to?: number
  readonly over?: true
  /** A short label for the start or end of the fault. */
  readonly label?: string
  /** On partition: the groups of servers that still reach each other. */
  readonly groups?: readonly (readonly number[])[]
  /** On drop-calls: how many requests still get through. */
  readonly after?: number
  /** On clock: its speed as a multiple of real time. */
  readonly rate?: number
  /** On slow-link, slow-machine and slow-disk. A missing value means no delay. */
  readonly bytesPerSecond?: number
  readonly entriesPerSecond?: number
  readonly syncMs?: number
}

export interface TestLogLine {
  /** In ms, since the epoch (real time) or since the test started (virtual time). */
  readonly time: number
  /** The test's full name. Lines from different tests may be interleaved. */
  readonly test: string
  readonly event: EventName
  readonly msg: string
  /** Absent on the harness's own lines, which show in the TEST column. */
  readonly server?: number
  /** On a client's lines. */
  readonly client?: number
  /** On lines with a server: its state after the event. */
  readonly term?: number
  readonly role?: Role
  readonly state?: State
  /** On send, receive and drop. */
  readonly rpc?: Rpc
  /** On drop: why the message was lost. */
  readonly reason?: string
  /** On append: the new suffix of the log. Earlier entries are unchanged. */
  readonly entries?: readonly LoggedEntry[]
  /**
   * On truncate: the first index removed. On submit and apply: the entry's index. On
   * persist: the last durable index, or absent if the term and vote were saved.
   */
  readonly index?: number
  /** On submit and apply. */
  readonly command?: unknown
  /** On apply: the entry repeats the one at this index, and left the store as it was. */
  readonly skippedRetryOf?: number
  /** On the note that follows a start with a wrong commitIndex or lastApplied. */
  readonly faultyStart?: {
    /** Such as "lastApplied 3". A wrong value need not be one that `state` can hold. */
    readonly values: string
    /** What both should have been. */
    readonly expected: number
  }
  /** On progress: the leader's replication state for one peer. */
  readonly peer?: number
  readonly matchIndex?: number
  readonly nextIndex?: number
  readonly fault?: Fault
  /** On return: what the client knows about its request. */
  readonly outcome?: Outcome
  /** On invoke and return: the name of the client's operation, and its key or prefix. */
  readonly f?: string
  readonly key?: string
  /** On check, when it failed: the invariant's name, and the violation. */
  readonly invariant?: string
  /** On a failed check or test-end: the events behind the failure. */
  readonly evidence?: readonly Citation[]
  /** The simulator logged this change, because the server had not. */
  readonly untraced?: true
  /** The run was over, and the line only comes from shutting it down. */
  readonly teardown?: true
  /** On test-step, and on a fault or a request that stands in for one. Use `stepOf`. */
  readonly step?: TestStep
  /** On the first line with a `step`. */
  readonly testSource?: TestSource
  /** In a scripted test: which of the servers that it started this is, from 2 on. */
  readonly testInstance?: number
  /** On test-start: the test plays the peers, so each server is a cluster of its own. */
  readonly scripted?: true
  /** On test-start: `server`, and the ends of messages and faults, number machines. */
  readonly machines?: true
  /** On test-start and test-end: the invariants that the test itself checks. */
  readonly checked?: readonly string[]
  /** On test-end: the invariants that applied, but that the test could not decide. */
  readonly unchecked?: readonly string[]
  /** On a note: the test violates these invariants on purpose, and `msg` says how. */
  readonly expects?: readonly string[]
  /** On test-start. */
  readonly part?: string
  readonly seed?: number
  readonly network?: 'simulated' | 'grpc'
  readonly servers?: number
  /** On test-start: the command that replays the run. */
  readonly replay?: string
  /** On test-end. `log` is for a run that isn't a test, and so has no result. */
  readonly status?: 'pass' | 'fail' | 'skip' | 'log'
  readonly durationMs?: number
  /** On a failed test-end: the assertion's message and stack. */
  readonly error?: LoggedError
}
