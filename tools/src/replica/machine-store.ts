/**
 * Puts a Machine behind part 7's sessions, which know only keys and values. No other file
 * knows the disguise: a command is an append, its outcome is the "previous value", and a
 * snapshot's pairs are slices of the encoded state.
 */
import type { Operation, Pair, Read, Result } from '../../../part7/src/kv.ts'
import type { Result as SessionResult, Store } from '../../../part7/src/sessions.ts'
import { decode, encode } from './encoding.ts'
import type { Labels } from './log-lines.ts'
import { type AnyMachine, discardIfPromise, MUST_BE_SYNCHRONOUS } from './machine.ts'
import { kindOf, show } from './plain-data.ts'

/** In characters. A snapshot travels in whole lines, and each slice is one. */
const SLICE_LENGTH = 32_000

/** A command's encoded result, or why it has none. */
export type Outcome =
  { readonly result: string } | { readonly error: string; readonly hasThrown?: true }

/** A read that returns nothing, once the state includes every earlier command. */
export const READ_BARRIER: Read = { op: 'get', key: 'barrier' }

export function toOperation(command: string): Operation {
  return { op: 'append', key: 'command', value: command }
}

export function toOutcome(result: SessionResult): Outcome {
  return JSON.parse((result as { previous: string }).previous)
}

export function showOutcome(outcome: Outcome): string {
  return 'error' in outcome ? outcome.error : show(decode(outcome.result))
}

export const STORE_LABELS: Labels = {
  command({ value }) {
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
  private readonly machine: AnyMachine
  /** The encoded state, if it was computed after the last command. */
  private text: string | null = null
  private restoredSlices: string[] = []

  constructor(machine: AnyMachine, encodedState: string) {
    this.machine = machine
    this.state = decode(encodedState) as object
  }

  apply(operation: Operation, index: number): Result {
    if (operation.op !== 'append') return { kind: 'absent' }
    const previous = JSON.stringify(this.execute(operation.value))
    return { kind: 'changed', version: index, previous }
  }

  /** Never throws: every server applies the same entry, so they would all stop. */
  execute(command: string): Outcome {
    this.text = null
    let result: unknown
    try {
      result = this.machine.apply(this.state, decode(command))
    } catch (error) {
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

/** Leaves out the stack, which differs between servers. */
export function describeThrown(error: unknown): string {
  if (typeof error === 'string') return error
  const isError = error instanceof Error || kindOf(error) === 'Error'
  return isError ? String((error as Error).message) : show(error)
}
