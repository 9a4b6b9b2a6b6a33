/**
 * Puts a Machine behind part 7's sessions, which know only keys and values. No other file
 * knows the disguise: a command is an append, its stamp is the key, its outcome is the
 * "previous value", and a snapshot's pairs are slices of the encoded state. A state check's
 * entries are deletes.
 */
import type { EventEmitter } from 'node:events'
import { z } from 'zod'
import type { Operation, Pair, Read, Result } from '../../../../part7/src/kv.ts'
import {
  type Entry,
  type Result as SessionResult,
  type Store,
  toEntry,
} from '../../../../part7/src/sessions.ts'
import type { Labels } from './log-lines.ts'
import { type AnyMachine, discardIfPromise, MUST_BE_SYNCHRONOUS } from './machine.ts'
import { withStamp } from './stamp.ts'
import { decode, encode } from './values/encoding.ts'
import { show } from './values/plain-data.ts'
import { callUserCode, describeThrown } from './values/thrown.ts'

/** In characters. A snapshot travels in whole lines, and each slice is one. */
const SLICE_LENGTH = 32_000

/** A command's encoded result, or why it has none. */
export type Outcome =
  { readonly result: string } | { readonly error: string; readonly hasThrown?: true }

/** One server's hash for the check at an index. See StateHash. */
const HASH_REPORT = z.object({
  check: z.int(),
  server: z.int(),
  hash: z.string(),
  canonical: z.string().optional(),
  /** The server runs with `acceptState`. */
  isAccepted: z.boolean().optional(),
})
export type HashReport = z.infer<typeof HASH_REPORT>

/** Without a report, it asks every replica for its state's hash. */
const CHECK_ENTRY = z.object({
  report: HASH_REPORT.optional(),
  /** The command at this index throws on this server, and has never done otherwise. */
  alwaysThrew: z.object({ index: z.int(), server: z.int() }).optional(),
})
export type CheckEntry = z.infer<typeof CHECK_ENTRY>

/** They fire inside Raft's handlers, so a listener must neither throw nor call Raft. */
export type StoreEvents = EventEmitter<{
  /** A command or a snapshot may have changed the state. */
  change: []
  command: [index: number, tookMs: number, failure: { thrown: unknown } | null]
  check: [index: number, entry: CheckEntry]
  /** A snapshot was begun or installed. */
  snapshot: []
  /** A linearizable read has succeeded, so the replica has caught up. */
  read: []
}>

/** A read that returns nothing, once the state includes every earlier command. */
export const READ_BARRIER: Read = { op: 'get', key: 'barrier' }

/** Call this once per command, so that its retries share a stamp. */
export function toOperation(command: string, stamp: string): Operation {
  return { op: 'append', key: stamp, value: command }
}

export function isCommand({ op }: Pick<Entry, 'op'>): boolean {
  return op === 'append'
}

/** Null for any other entry of the log. */
export function checkEntryIn(command: string | null): CheckEntry | null {
  // Most entries aren't worth parsing.
  const entry = command?.includes('"delete"') ? toEntry(command) : null
  return entry?.op === 'delete' ? toCheckEntry(entry.key) : null
}

export function toCheckOperation(entry: CheckEntry): Operation {
  return { op: 'delete', key: JSON.stringify(entry) }
}

/** Null for an entry that only a later release understands. */
function toCheckEntry(key: unknown): CheckEntry | null {
  try {
    return CHECK_ENTRY.parse(JSON.parse(key as string))
  } catch {
    return null
  }
}

export function toOutcome(result: SessionResult): Outcome {
  return JSON.parse((result as { previous: string }).previous)
}

export function showOutcome(outcome: Outcome): string {
  return 'error' in outcome ? outcome.error : show(decode(outcome.result))
}

export const STORE_LABELS: Labels = {
  command({ op, key, value }) {
    if (op === 'delete') {
      const report = toCheckEntry(key)?.report
      return report ? `state check: the hash of server ${report.server}` : 'state check'
    }
    try {
      return show(decode(value as string))
    } catch {
      return 'a malformed command'
    }
  },
}

export class MachineStore implements Store {
  /** It has no keys. */
  readonly size = 0
  state: object
  /** What the last command threw. Its stack differs between servers, so it stays here. */
  thrown: unknown
  private readonly machine: AnyMachine
  private readonly events: StoreEvents | undefined
  /** The encoded state, if it was computed after the last command. */
  private text: string | null = null
  private restoredSlices: string[] = []

  constructor(machine: AnyMachine, encodedState: string, events?: StoreEvents) {
    this.machine = machine
    this.events = events
    this.state = decode(encodedState) as object
  }

  apply(operation: Operation, index: number): Result {
    const entry = operation.op === 'delete' && toCheckEntry(operation.key)
    if (entry) this.events?.emit('check', index, entry)
    if (operation.op !== 'append') return { kind: 'absent' }
    const startedAt = performance.now()
    const outcome = withStamp(operation.key, () => this.execute(operation.value))
    const failure = 'hasThrown' in outcome ? { thrown: this.thrown } : null
    this.events?.emit('command', index, performance.now() - startedAt, failure)
    this.events?.emit('change')
    return { kind: 'changed', version: index, previous: JSON.stringify(outcome) }
  }

  /** Never throws: every server applies the same entry, so they would all stop. */
  execute(command: string): Outcome {
    this.text = null
    this.thrown = undefined
    let result: unknown
    try {
      result = callUserCode(() => this.machine.apply(this.state, decode(command)))
    } catch (error) {
      this.thrown = error
      return { error: describeThrown(error), hasThrown: true }
    }
    try {
      if (!discardIfPromise(result)) return { result: encode(result, 'result') }
      return { error: `the command ran, but returned a promise: ${MUST_BE_SYNCHRONOUS}` }
    } catch (error) {
      return { error: `the command ran, but ${describeThrown(error)}` }
    }
  }

  /** @throws if the state can't be stored. */
  encodeState(): string {
    this.text ??= encode(this.state, 'state')
    return this.text
  }

  whyUnstorable(): string | null {
    try {
      this.encodeState()
      return null
    } catch (error) {
      return describeThrown(error)
    }
  }

  /** Each slice's version counts the slices after it. */
  pairs(): Pair[] {
    const text = this.encodeState()
    this.events?.emit('snapshot')
    const length = Math.ceil(text.length / SLICE_LENGTH)
    return Array.from({ length }, (_, i) => ({
      key: 'state',
      value: text.slice(i * SLICE_LENGTH, (i + 1) * SLICE_LENGTH),
      version: length - 1 - i,
    }))
  }

  restore({ value, version }: Pair): void {
    this.restoredSlices.push(value)
    if (version > 0) return
    this.state = decode(this.restoredSlices.splice(0).join('')) as object
    this.text = null
  }
}
