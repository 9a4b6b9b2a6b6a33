/** Small histories of one key, crowded enough to reach the checker's shortcuts. */
import fc from 'fast-check'
import type { HistoryRow } from '../../../src/linearizability/read/rows.ts'
import { apply, type Call } from './oracle.ts'

const OPERATION_MIXES: Call['kind'][][] = [
  ['read', 'read', 'append', 'append', 'append', 'write'],
  ['read', 'read', 'append', 'append', 'write', 'write', 'delete'],
  ['read', 'read', 'read', 'append', 'append', 'append', 'append', 'write', 'cas'],
  ['read', 'write'],
  ['read', 'write', 'cas', 'cas'],
]

/** Null stands for a different value at every step. */
const VALUE_POOLS = [
  null,
  null,
  ['a'],
  ['a', 'b'],
  ['a', 'b', 'c'],
  ['a', 'b', 'ab', 'aa', ''],
  [1, 2],
  [1, '1', 2, 12, '12', 0, ''],
]

const step = fc.record({
  kind: fc.nat(1000),
  value: fc.nat(1000),
  /** How many steps out of date a read or a cas is. The negative ones garble a read. */
  lag: fc.constantFrom(0, 0, 0, 0, 0, 0, 1, 1, 2, 3, -1, -2),
  luck: fc.nat(9),
  before: fc.constantFrom(0, 0, 1, 2, 4),
  after: fc.constantFrom(0, 0, 1, 2, 4),
})

export const contendedHistories = fc
  .record({
    steps: fc.array(fc.noBias(step), { minLength: 4, maxLength: 9, size: 'max' }),
    mix: fc.constantFrom(...OPERATION_MIXES),
    pool: fc.constantFrom(...VALUE_POOLS),
    initial: fc.constantFrom(null, null, null, '', 'a', 1),
    /** Out of ten writes. */
    timeouts: fc.constantFrom(0, 0, 3, 7),
  })
  .map(({ steps, mix, pool, initial, timeouts }) => {
    const values: unknown[] = [initial]
    const calls = steps.map(({ lag, luck: roll, before, after, ...step }, i): Call => {
      const kind =
        i === steps.length - 1 ? 'read' : (mix[step.kind % mix.length] ?? 'read')
      const written = pool ? pool[step.value % pool.length] : `${i}`
      const current = values.at(-1)
      const seen = lag < 0 ? garble(current, lag) : (values.at(-1 - lag) ?? null)
      const timesOut = kind !== 'read' && roll < timeouts
      const isMismatch = kind === 'cas' && seen !== current && roll % 2 === 0
      const call: Call = {
        kind,
        key: '',
        value: kind === 'read' ? seen : written,
        expected: seen,
        outcome: timesOut ? 'pending' : isMismatch ? 'mismatch' : 'ok',
        start: i * 1.01 - before - 0.1,
        end: i * 1.01 + after + 0.1,
      }
      values.push(timesOut && roll % 3 === 0 ? current : apply(call, current))
      return call
    })
    return { calls, initial, model: mix.includes('append') ? 'kv' : 'register' } as const
  })

/** Duplicates the last append, or swaps it with the one before. */
function garble(value: unknown, mode: number): string {
  const text = `${value ?? 'z'}`
  return text.replace(/(.?)(.)$/, mode === -1 ? '$1$2$2' : '$2$1')
}

export function toRows(calls: readonly Call[], isStore: boolean): HistoryRow[] {
  const names: Record<string, string> = isStore ? { read: 'get', write: 'put' } : {}
  const rows = calls.flatMap((call, process) => {
    const { kind, outcome, start, end } = call
    const value = kind === 'cas' ? [call.expected, call.value] : call.value
    const row = { process, f: names[kind] ?? kind, key: '', value }
    const invocation = { ...row, type: 'invoke', time: start } as const
    const held = kind === 'cas' ? outcome === 'ok' : undefined
    const completion = { ...row, type: 'ok', time: end, held } as const
    return outcome === 'pending' ? [invocation] : [invocation, completion]
  })
  return rows.sort((a, b) => a.time - b.time)
}
