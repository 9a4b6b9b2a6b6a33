/** Histories that a search without shortcuts cannot finish in a few steps. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { simulateHistory, type Workload } from '../../../bench/histories.ts'
import type { ModelName } from '../../../src/linearizability/check/check.ts'
import { explainCheckResult } from '../../../src/linearizability/check/explain.ts'
import { PrefixModel } from '../../../src/linearizability/check/prefix-model.ts'
import { registerModel } from '../../../src/linearizability/model/model.ts'
import {
  type HistoryRow,
  historyFromRows,
} from '../../../src/linearizability/read/rows.ts'
import { randomStreams } from '../../../src/sim/simulator/random.ts'
import { check } from '../verdict.ts'

function checkRows(rows: readonly HistoryRow[], model: ModelName, maxSteps: number) {
  return check(historyFromRows(rows), { model, maxSteps })
}

function callRows(
  process: string,
  f: string,
  value: unknown,
  type: 'ok' | 'info' = 'ok',
): HistoryRow[] {
  const row = { process, f, key: 'k0', value }
  return [
    { ...row, type: 'invoke' },
    { ...row, type },
  ]
}

const simulate = (workload: Workload) => simulateHistory(workload, randomStreams(1)())

const APPEND_WORKLOAD: Workload = {
  operations: 400,
  clients: 25,
  keys: 1,
  mix: ['put', ...Array(5).fill(['get', 'append']).flat()],
  values: 1e9,
  timeouts: 0,
}

test.each([
  ['unique values', APPEND_WORKLOAD],
  ['repeated values', { ...APPEND_WORKLOAD, clients: 10, values: 10 }],
  ['timeouts', { ...APPEND_WORKLOAD, timeouts: 0.2 }],
])('concurrent appends with %s take few steps', (_, workload) => {
  expect(checkRows(simulate(workload), 'kv', 1000).verdict).toBe('linearizable')
})

const EASY_WORKLOAD: Workload = {
  ...APPEND_WORKLOAD,
  operations: 1000,
  clients: 2,
  mix: ['read', 'read', 'write'],
}

/** Checks a correct history, and counts the steps without and with the shortcuts. */
function countSteps(changes: Partial<Workload>, model: ModelName = 'register') {
  const plain = vi.spyOn(registerModel, 'step')
  const shortcuts = vi.spyOn(PrefixModel.prototype, 'step')
  onTestFinished(() => void vi.restoreAllMocks())
  const rows = simulate({ ...EASY_WORKLOAD, ...changes })
  expect(checkRows(rows, model, 100_000).verdict).toBe('linearizable')
  return { plain: plain.mock.calls.length, shortcuts: shortcuts.mock.calls.length }
}

test('a key with little contention needs no shortcuts', () => {
  expect(countSteps({ timeouts: 0.02 }).shortcuts).toBe(0)
})

test('the plain search soon gives up on a contended key', () => {
  const { plain, shortcuts } = countSteps({ clients: 20 })
  expect(plain).toBeGreaterThan(0)
  expect(plain).toBeLessThan(shortcuts)
})

test('a key with many timeouts gets the shortcuts at once', () => {
  expect(countSteps({ timeouts: 0.5 }).plain).toBe(0)
})

test('a key with appends gets the shortcuts even without contention', () => {
  const workload = { clients: 1, mix: APPEND_WORKLOAD.mix }
  expect(countSteps(workload, 'kv').shortcuts).toBeGreaterThan(0)
})

test('a counterexample ends at the wrong read, not where planning gave up', () => {
  const rows = [...simulate(APPEND_WORKLOAD), ...callRows('p', 'put', 'a')]
  for (const value of 'bcd') rows.push(...callRows('p', 'append', value))
  const result = checkRows([...rows, ...callRows('reader', 'get', 'abd')], 'kv', 20_000)
  expect(result.verdict).toBe('not linearizable')
  expect(result.stuckAt.map((index) => result.operations[index]?.process)).toEqual([
    'reader',
  ])
})

const REGISTER_ROWS = simulate({
  operations: 200,
  clients: 5,
  keys: 1,
  mix: ['read', 'write', 'cas'],
  values: 5,
  timeouts: 0.3,
})
const READ_X = callRows('reader', 'read', 'x')
const pendingCas = (from: string, to: string) =>
  callRows(from + to, 'cas', [from, to], 'info')

test.each([
  ['never written', READ_X],
  ['written too late', [...READ_X, ...callRows('p', 'write', 'x')]],
  [
    'overwritten',
    [...callRows('p', 'write', 'x'), ...callRows('p', 'write', 'y'), ...READ_X],
  ],
  ['expected by a cas', callRows('reader', 'cas', ['x', 'x'])],
  ['swapped in a circle', [...pendingCas('x', 'y'), ...pendingCas('y', 'x'), ...READ_X]],
])('after many timeouts, a value that was %s needs no search', (_, ending) => {
  expect(
    explainCheckResult(checkRows([...REGISTER_ROWS, ...ending], 'register', 500)),
  ).toEqual([
    expect.stringContaining('not yet written, or already overwritten'),
    expect.stringContaining('process reader'),
  ])
})

test('a value that a chain of pending swaps can produce is not impossible', () => {
  const chain = [
    ...pendingCas('y', 'x'),
    ...pendingCas('z', 'y'),
    ...callRows('p', 'write', 'z'),
  ]
  expect(checkRows([...chain, ...READ_X], 'register', 1).verdict).toBe('unknown')
  expect(checkRows([...chain, ...READ_X], 'register', 100).verdict).toBe('linearizable')
})

test('identical pending writes are tried in one order', () => {
  const rows: HistoryRow[] = []
  for (let i = 0; i < 40; i += 1) rows.push(...callRows(`${i}`, 'write', i % 2, 'info'))
  for (let i = 0; i < 40; i += 1) rows.push(...callRows('reader', 'read', i % 2))
  expect(checkRows(rows, 'register', 200).verdict).toBe('linearizable')
  const oneMore = [...rows, ...callRows('reader', 'read', 0)]
  expect(checkRows(oneMore, 'register', 200).verdict).toBe('not linearizable')
})

test('pending writes that explain nothing are not combined', () => {
  const rows: HistoryRow[] = []
  for (let i = 0; i < 30; i += 1) rows.push(...callRows(`${i}`, 'write', i, 'info'))
  for (const value of [0, 1, 0]) rows.push(...callRows('reader', 'read', value))
  rows.push(...pendingCas('y', 'x'))
  expect(checkRows(rows, 'register', 5000).verdict).toBe('not linearizable')
})

test('orders that waste a pending write are not pursued', () => {
  const rows: HistoryRow[] = []
  for (let i = 0; i < 30; i += 1) {
    // These three are concurrent, and fit with or without the pending write.
    const calls = [
      callRows('a', 'cas', ['x', i]),
      callRows('b', 'cas', [i, 'y']),
      callRows('c', 'write', 'x'),
    ]
    rows.push(...callRows(`${i}`, 'write', i, 'info'))
    for (const end of [0, 1]) rows.push(...calls.map((pair) => pair[end] as HistoryRow))
  }
  rows.push(...callRows('p', 'write', 'x'), ...callRows('q', 'write', 'z', 'info'))
  for (const value of 'zx') rows.push(...callRows('reader', 'read', value))
  expect(checkRows(rows, 'register', 5000).verdict).toBe('not linearizable')
})
