/** Compares the checker with a brute-force oracle. HISTORIES sets the number of runs. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  type HistoryCheckResult,
  MODELS,
  type ModelName,
} from '../../../src/linearizability/check/check.ts'
import { searchKey } from '../../../src/linearizability/check/shortcuts.ts'
import type { Operation } from '../../../src/linearizability/model/history.ts'
import { historyFromRows } from '../../../src/linearizability/read/rows.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { check, verdictOf } from '../verdict.ts'
import { contendedHistories, toRows } from './contended.ts'
import { GOALS, inspectHistory, watchSearches } from './goals.ts'
import { apply, type Call, isLinearizable } from './oracle.ts'

const RUNS = Number(process.env.HISTORIES ?? 500)

const STRINGS = ['a', 'b', 'ab', '']
const NUMBERS = [1, 2, '1', 12]
const APPENDABLE_POOLS: unknown[][] = [STRINGS, NUMBERS]
const VALUE_POOLS: unknown[][] = [
  ...APPENDABLE_POOLS,
  ...APPENDABLE_POOLS,
  [1, '1', [1], null],
  [0, false, 'null', 'a "b"\t;]'],
  [
    [1, 2],
    [2, 1],
    [1, [1, 2]],
    [1, null],
  ],
  [
    { a: 1, b: { c: 2, d: 3 } },
    { b: { d: 3, c: 2 }, a: 1 },
    { a: 1 },
    { tag: 'x', val: 1 },
  ],
]

const step = fc.record({
  kind: fc.constantFrom('read', 'read', 'write', 'cas', 'cas', 'append', 'delete'),
  outcome: fc.constantFrom(
    'ok',
    'ok',
    'ok',
    'ok',
    'fail',
    'mismatch',
    'info',
    'pending',
  ),
  key: fc.constantFrom(1, 1, 1, '1'),
  value: fc.nat(3),
  expected: fc.nat(3),
  isAccurate: fc.constantFrom(true, true, false),
  before: fc.nat(2),
  after: fc.nat(2),
})

const scenarios = fc.record({
  steps: fc.array(step, { minLength: 2, maxLength: 7 }),
  pool: fc.constantFrom(...VALUE_POOLS),
  keys: fc.constantFrom('none', 'field', 'tuple'),
  isStore: fc.boolean(),
  hasInitial: fc.boolean(),
  repeatsArguments: fc.boolean(),
  hasNoise: fc.boolean(),
  split: fc.boolean(),
})

type Scenario = typeof scenarios extends fc.Arbitrary<infer T> ? T : never
type Event = Record<string, unknown>

/** Simulates a service that sometimes lies. A final read settles the tuple ambiguity. */
function simulate({ steps, pool, keys, isStore }: Scenario, initial: unknown): Call[] {
  const store = new Map<unknown, unknown>()
  return steps.map((step, index) => {
    let kind: Call['kind'] = index === steps.length - 1 ? 'read' : step.kind
    if (kind === 'append' && !(isStore && APPENDABLE_POOLS.includes(pool)))
      kind = 'write'
    if (kind === 'delete' && !isStore) kind = 'write'
    const key = keys === 'none' ? 1 : step.key
    const current = store.has(key) ? store.get(key) : initial
    const observed = step.isAccurate ? current : pool[step.expected]
    const call: Call = {
      kind,
      key,
      value: kind === 'read' ? observed : pool[step.value],
      expected: observed,
      outcome: step.outcome === 'mismatch' && kind !== 'cas' ? 'ok' : step.outcome,
      start: index * 1.01 - step.before - 0.1,
      end: index * 1.01 + step.after + 0.1,
    }
    if (call.outcome !== 'fail') store.set(key, apply(call, current))
    return call
  })
}

function toEvents(calls: Call[], scenario: Scenario, isLog: boolean): Event[] {
  const { keys, isStore, repeatsArguments, hasNoise } = scenario
  const names: Record<string, string> = isStore ? { read: 'get', write: 'put' } : {}
  const events = calls.flatMap((call, process): Event[] => {
    const { kind, key, value, outcome } = call
    const wrap = (value: unknown) => {
      if (keys === 'none') return { value }
      return keys === 'tuple' || isLog ? { value: [key, value] } : { key, value }
    }
    const common = { process, f: names[kind] ?? kind }
    const input = kind === 'read' || kind === 'delete' ? null : value
    const args = wrap(kind === 'cas' ? [call.expected, value] : input)
    const invocation = { ...common, type: 'invoke', time: call.start, ...args }
    if (outcome === 'pending') return [invocation]
    const completion = {
      ...common,
      type: outcome,
      time: call.end,
      ...(repeatsArguments && args),
      ...(outcome === 'ok' && kind === 'read' && wrap(value)),
      ...(outcome === 'fail' && { error: 'no leader' }),
      ...(outcome === 'mismatch' &&
        (isLog ? { type: 'fail', ...args } : { type: 'ok', held: false })),
    }
    return [invocation, completion]
  })
  if (hasNoise)
    events.push({ process: 'nemesis', type: 'info', f: ['db', 'kill'], time: -1 })
  return events.sort((a, b) => Number(a.time) - Number(b.time))
}

function edn(value: unknown, asKeyword = false): string {
  if (value == null) return 'nil'
  if (Array.isArray(value))
    return `[${value.map((item) => edn(item, asKeyword)).join(' ')}]`
  if (typeof value === 'string' && asKeyword) return `:${value}`
  if (typeof value !== 'object') return JSON.stringify(value)
  const fields = Object.entries(value).map(
    ([name, item]) => `:${name} ${edn(item, ['type', 'f', 'process'].includes(name))}`,
  )
  return `{${fields.join(', ')}}`
}

function logLine({ process, type, f, value, error }: Event): string {
  const head = [process, type, f].map((column) => edn(column, true))
  return [...head, edn(value), ...(error ? [error] : [])].join('\t')
}

/** The history in every format, each with the calls that the format can express. */
function render(calls: Call[], scenario: Scenario): [string, Call[]][] {
  const events = toEvents(calls, scenario, false)
  const maps = events.map((event) => edn(event))
  const lines = toEvents(calls, scenario, true).map(logLine)
  const log = (prefix: string) => lines.map((line) => prefix + line).join('\n')
  const withoutMismatches = calls.filter(({ outcome }) => outcome !== 'mismatch')
  return [
    [events.map((event) => JSON.stringify(event)).join('\n'), calls],
    [JSON.stringify(events), calls],
    [maps.join('\n'), calls],
    [`[\n${maps.map((map) => `#jepsen.history.Op${map}`).join(' ')}]`, calls],
    [log('INFO  jepsen.util - '), calls],
    [log('INFO [12:00:00,000] jepsen worker 3 - jepsen.util '), withoutMismatches],
    [log(''), withoutMismatches],
  ]
}

function compareWithOracle(runs: number): void {
  let linearizableCount = 0
  const property = fc.property(scenarios, (scenario) => {
    const initial = scenario.hasInitial ? scenario.pool[0] : null
    const calls = simulate(scenario, initial)
    const noise = scenario.hasNoise ? 'Starting jepsen\n{"level":"warn"}\n' : ''
    if (isLinearizable(calls, initial)) linearizableCount += 1
    for (const [text, expressedCalls] of render(calls, scenario)) {
      expect(verdictOf(noise + text, initial, scenario.split), text).toBe(
        isLinearizable(expressedCalls, initial) ? 'linearizable' : 'not linearizable',
      )
    }
  })
  fc.assert(property, seeded(runs))
  expect(linearizableCount / runs).toBeGreaterThan(0.2)
  expect(linearizableCount / runs).toBeLessThan(0.8)
}

const FORMATS_TEST = 'every format gets the same verdict as the oracle'
test(FORMATS_TEST, () => compareWithOracle(40))
test(
  `${FORMATS_TEST}, at full size`,
  { tags: ['slow', 'exhaustive'], timeout: RUNS * 120 },
  () => compareWithOracle(RUNS),
)

/** The order must be valid without any shortcuts, and a violation must really end it. */
function expectValidOrder(
  result: HistoryCheckResult,
  name: ModelName,
  initial: unknown,
) {
  const { operations, longest, stuckAt, verdict } = result
  const model = MODELS[name](operations)
  const remaining = new Set(operations)
  let state = model.initial(initial)
  for (const operation of longest.map((index) => operations[index] as Operation)) {
    expect(remaining.delete(operation)).toBe(true)
    expect([...remaining].filter((o) => o.returnedAt < operation.invokedAt)).toEqual([])
    state = model.step(state, operation)
    expect(state).toBeDefined()
  }
  if (verdict === 'linearizable')
    expect([...remaining].filter((o) => o.response)).toEqual([])
  else
    expect(
      model.step(state, operations[stuckAt[0] as number] as Operation),
    ).toBeUndefined()
}

/** @returns how many histories reached each goal. */
function compareShortcutsWithOracle(runs: number): Map<string, number> {
  const counts = new Map<string, number>()
  const reached = new Set<string>()
  watchSearches((goal) => reached.add(goal))
  const property = fc.property(contendedHistories, ({ calls, initial, model }) => {
    const history = { ...historyFromRows(toRows(calls, model === 'kv')), initial }
    const expected = isLinearizable(calls, initial) ? 'linearizable' : 'not linearizable'
    reached.clear()
    const result = check(history, { model })
    expect(result.verdict).toBe(expected)
    expectValidOrder(result, model, initial)
    // Most of these histories are so easy that the checker would skip the shortcuts.
    const { operations } = history
    const limits = { deadline: Infinity, maxSteps: 100_000 }
    const shortcutResult = searchKey(
      MODELS[model](operations),
      initial,
      operations,
      limits,
    )
    expect(shortcutResult.verdict).toBe(expected)
    expectValidOrder({ ...result, ...shortcutResult }, model, initial)
    expect(check(history, { model, split: false }).verdict).toBe(expected)
    // Without room to search, only an impossible read can decide.
    const { verdict, fault } = check(history, { model, maxSteps: 1 })
    expect([expected, 'unknown']).toContain(verdict)
    inspectHistory(history, (goal) => reached.add(goal))
    const violation = fault ? 'an impossible read' : 'a violation that takes a search'
    for (const goal of expected === 'linearizable' ? reached : [violation])
      counts.set(goal, (counts.get(goal) ?? 0) + 1)
  })
  fc.assert(property, seeded(runs))
  return counts
}

const SHORTCUTS_TEST = 'the shortcuts change no verdict'
test(SHORTCUTS_TEST, () => void compareShortcutsWithOracle(60))
test(`${SHORTCUTS_TEST}, at full size`, {
  tags: ['slow', 'exhaustive'],
  timeout: 300_000 + RUNS * 20,
}, () => {
  const counts = compareShortcutsWithOracle(Math.max(RUNS, 10_000))
  if (process.env.HISTORIES) console.table(Object.fromEntries(counts))
  const goals = [...GOALS, 'an impossible read', 'a violation that takes a search']
  expect(goals.filter((goal) => !counts.has(goal))).toEqual([])
})
