/**
 * Puts a Machine behind part 7's sessions, which know only keys and values. No other file
 * knows the disguise: a command is an append, its outcome is the "previous value", and a
 * snapshot's pairs are slices of the encoded state. A state check's entries are deletes,
 * which a release without the check ignores.
 */
import type { EventEmitter } from 'node:events'
import { z } from 'zod'
import type { Operation, Pair, Read, Result } from '../../../part7/src/kv.ts'
import type { Result as SessionResult, Store } from '../../../part7/src/sessions.ts'
import { decode, encode } from './encoding.ts'
import type { Labels } from './log-lines.ts'
import { type AnyMachine, discardIfPromise, MUST_BE_SYNCHRONOUS } from './machine.ts'
import { show } from './plain-data.ts'
import { createStamp, withStamp } from './stamp.ts'
import { callUserCode, describeThrown } from './thrown.ts'

/** In characters. A snapshot travels in whole lines, and each slice is one. */
const SLICE_LENGTH = 32_000

/** A command's encoded result, or why it has none. */
export type Outcome =
  { readonly result: string } | { readonly error: string; readonly hasThrown?: true }

/** Asks every replica for its state's hash, or reports one for the check at an index. */
const CHECK_ENTRY = z.object({
  report: z.object({ check: z.int(), server: z.int(), hash: z.string() }).optional(),
})
export type CheckEntry = z.infer<typeof CHECK_ENTRY>

/** They fire inside Raft's handlers, so a listener must neither throw nor call Raft. */
export type StoreEvents = EventEmitter<{
  /** A command or a snapshot may have changed the state. */
  change: []
  command: [index: number, tookMs: number, thrown: unknown]
  check: [index: number, entry: CheckEntry]
  /** A snapshot was begun or installed. */
  snapshot: []
}>

/** A read that returns nothing, once the state includes every earlier command. */
export const READ_BARRIER: Read = { op: 'get', key: 'barrier' }

/** Call this once per command, so that its retries share a stamp. */
export function toOperation(command: string): Operation {
  return { op: 'append', key: createStamp(), value: command }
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
    const previous = JSON.stringify(outcome)
    this.events?.emit('command', index, performance.now() - startedAt, this.thrown)
    this.events?.emit('change')
    return { kind: 'changed', version: index, previous }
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
    this.text = this.restoredSlices.splice(0).join('')
    this.state = decode(this.text) as object
  }
}
