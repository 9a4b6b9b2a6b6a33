/**
 * Tells a reducer, which returns the new state and so loses every write, from a machine
 * that rightly never changes its state, such as a lookup table.
 */

import { InvariantViolation } from '../../sim/simulator/index.ts'
import type { AnyMachine } from '../replica/machine.ts'
import { MachineStore } from '../replica/machine-store.ts'
import { decode, encode } from '../replica/values/encoding.ts'
import { entriesOf, findUnstorable, kindOf, show } from '../replica/values/plain-data.ts'
import type { Step } from './checker.ts'
import { withTimers } from './timers.ts'

/** @param steps none of which changed the state. */
export function findReducer(
  machine: AnyMachine,
  steps: readonly Step[],
): InvariantViolation | null {
  for (const [i, { before, command, outcome }] of steps.entries()) {
    if (!('result' in outcome)) continue
    const state = decode(before) as object
    // Unlike the stored result, this one shares objects with the state.
    const result = withTimers(() => machine.apply(state, decode(command))) as object
    const kind = kindOf(state)
    if (kindOf(result) !== kind) continue
    const fields = [...entriesOf(state, kind)]
    const returned = new Map(entriesOf(result, kind))
    if (!fields.every(([key]) => returned.has(key))) continue
    // In a state that contains itself, one extra field makes the other fields differ too.
    const contained = new Set<object>()
    findUnstorable(fields, 'state', contained)
    if (contained.has(state)) return null
    // The fields come first, so that both sides enter any other cycle at the same place.
    const contentsOf = ignoringOrder()
    const hasChangedField = fields.some(
      ([key, value]) => contentsOf(value) !== contentsOf(returned.get(key)),
    )
    if (contentsOf(state) === contentsOf(result)) continue
    if (!hasChangedField && !worksAsState(machine, outcome.result, steps[i + 1]))
      continue
    return new InvariantViolation(
      'Apply in Place',
      `no command ever changed the state, but for ${show(decode(command))}, \`apply\` ` +
        `returned ${show(result)}, which looks like a new one. A result goes only to ` +
        'the caller, so every write would be lost. Change `state` in place, or if the ' +
        'machine is read-only, wrap its result in an object',
    )
  }
  return null
}

/** For a state that starts empty: whether the next command builds on the result. */
function worksAsState(machine: AnyMachine, result: string, next?: Step): boolean {
  if (!next || !('result' in next.outcome)) return false
  const store = new MachineStore(machine, result)
  const outcome = withTimers(() => store.execute(next.command))
  if (!('result' in outcome) || outcome.result === next.outcome.result) return false
  const contentsOf = ignoringOrder()
  return contentsOf(decode(outcome.result)) !== contentsOf(decode(next.outcome.result))
}

/** Returns a function that gives two values the same ID if they differ only in order. */
function ignoringOrder(): (value: unknown) => number {
  const idsByText = new Map<string, number>()
  const idsByValue = new Map<unknown, number>()
  const textOf = (value: unknown): string => {
    const kind = kindOf(value)
    const hasKeys = kind === 'Object' || kind === 'Map'
    if (!hasKeys && !/(Array|Set)$/.test(kind)) return encode(value, 'result')
    const children = [...entriesOf(value as object, kind)].map(([key, child]) =>
      hasKeys ? `${idOf(key)}:${idOf(child)}` : idOf(child),
    )
    return `${kind}(${children.sort()})`
  }
  const idOf = (value: unknown): number => {
    const known = idsByValue.get(value)
    if (known !== undefined) return known
    // A cycle ends here.
    idsByValue.set(value, -1)
    const text = textOf(value)
    const id = idsByText.get(text) ?? idsByText.size
    idsByText.set(text, id)
    idsByValue.set(value, id)
    return id
  }
  return idOf
}
