/** Operations that a reader adds, from a part's recorder to the verdict and the diagram. */
import fc from 'fast-check'
import { describe, expect, onTestFinished, test } from 'vitest'
import {
  toRequestFields,
  toResponseFields,
} from '../../../../part5/test/support/recorder.ts'
import { SPECIFICATIONS } from '../../../../part5/test/support/specifications.ts'
import { buildHistoryPicture } from '../../../src/linearizability/check/picture.ts'
import type { Store } from '../../../src/linearizability/model/history.ts'
import { checkHistory, type HistoryRow } from '../../../src/linearizability/read/rows.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { ClientHistory, historyOfClients } from '../../../src/sim/simulator/history.ts'
import { citeOperations } from '../../../src/sim/simulator/history-evidence.ts'
import { historyInvariants } from '../../../src/sim/simulator/history-invariants.ts'
import { assertLinearizable } from '../../../src/sim/simulator/linearizable.ts'
import { SetupError } from '../../../src/sim/simulator/setup-error.ts'
import { check } from '../verdict.ts'

const RUNS = Number(process.env.HISTORIES ?? 200)

interface Request {
  readonly op: string
  readonly key: string
  readonly [field: string]: unknown
}
type Result = { readonly kind: string; readonly [field: string]: unknown }
type Meaning = (store: Store, request: Request, observed?: Result) => Result

function write(store: Store, key: string, value: string): Result {
  const previous = store.get(key) ?? null
  store.set(key, value)
  return { kind: 'changed', previous }
}

function read(store: Store, { key }: Request): Result {
  return store.has(key) ? { kind: 'found', value: store.get(key) } : { kind: 'absent' }
}

const BUILT_IN: Record<string, Meaning> = {
  get: read,
  put: (store, { key, value }) => write(store, key, `${value}`),
  append: (store, { key, value }) =>
    write(store, key, `${store.get(key) ?? ''}${value}`),
}

const ADDED: Record<string, Meaning> = {
  increment: (store, { key, by }) =>
    write(store, key, `${Number(store.get(key) ?? 0) + Number(by)}`),
  // It is a no-op in some states, with the same result.
  raise(store, { key, by }) {
    if (Number(store.get(key) ?? 0) < Number(by)) store.set(key, `${by}`)
    return { kind: 'raised' }
  },
  pop(store, request) {
    const result = read(store, request)
    store.delete(request.key)
    return result
  },
  // It uses other keys only in some states, and gives them one version.
  spread(store, { key }) {
    const value = store.get(key)
    if (value === undefined) return { kind: 'absent' }
    for (const each of ['x', 'y']) store.set(each, value)
    return { kind: 'changed', previous: value }
  },
  // It would swallow anything that the store throws.
  copy(store, { key }) {
    try {
      return write(store, 'y', store.get(key) ?? '')
    } catch {
      return { kind: 'absent' }
    }
  },
  count: (store) => ({ kind: 'counted', keys: store.keys().length }),
}

function specify(meanings: Record<string, unknown>): void {
  Object.assign(SPECIFICATIONS, meanings)
  onTestFinished(() => {
    for (const op in meanings) Reflect.deleteProperty(SPECIFICATIONS, op)
  })
}

/** A call without a result has an unknown outcome. */
interface Call {
  readonly request: Request
  readonly result?: Result | undefined
  readonly start: number
  readonly end: number
  readonly stale?: true
}

function toRows(calls: readonly Call[]): HistoryRow[] {
  const rows = calls.flatMap(({ request, result, start, end, stale }, process) => {
    const fields = toRequestFields(request as never)
    const response = result && toResponseFields(result as never, fields)
    const { f, key } = fields
    return [
      { type: 'invoke', process, time: start, ...fields },
      { type: result ? 'ok' : 'info', process, time: end, f, key, stale, ...response },
    ] as const
  })
  return rows.sort((a, b) => a.time - b.time)
}

function inSequence(...calls: [Request, Result?, true?][]): HistoryRow[] {
  return toRows(
    calls.map(([request, result, stale], i) => ({
      ...{ request, result, start: 2 * i, end: 2 * i + 1 },
      ...(stale && { stale }),
    })),
  )
}

const verdictOf = (rows: HistoryRow[]) => checkHistory(historyOfClients(rows)).verdict

type Pairs = ReadonlyMap<string, { value: string; version: number }>

/** A real store: it knows each key's version, which the checker has to infer. */
function execute(before: Pairs, request: Request, index: number): [Pairs, Result] {
  const pairs = new Map(before)
  const version = before.get(request.key)?.version ?? null
  if (request.if && version !== null) return [before, { kind: 'mismatch', version }]
  const store: Store = {
    get: (key) => pairs.get(key)?.value,
    has: (key) => pairs.has(key),
    keys: () => [...pairs.keys()],
    set: (key, value) => void pairs.set(key, { value, version: index }),
    delete: (key) => void pairs.delete(key),
  }
  const result = ({ ...BUILT_IN, ...ADDED }[request.op] as Meaning)(store, request)
  const versions: Record<string, unknown> = { changed: index, found: version }
  const { kind } = result
  return [pairs, kind in versions ? { ...result, version: versions[kind] } : result]
}

const withoutVersion = ({ version: _, ...rest }: Result) => rest

/** Tries every order of every subset that has all completed calls. Ignores versions. */
function hasOrder(calls: readonly Call[], pairs: Pairs = new Map()): boolean {
  const completed = calls.filter(({ result }) => result)
  if (completed.length === 0) return true
  return calls.some((call) => {
    if (completed.some(({ end }) => end < call.start)) return false
    const [after, result] = execute(pairs, call.request, 1)
    const [got, correct] = [call.result ?? result, result].map(withoutVersion)
    const rest = calls.filter((other) => other !== call)
    return JSON.stringify(got) === JSON.stringify(correct) && hasOrder(rest, after)
  })
}

const steps = fc.array(
  fc.record({
    op: fc.constantFrom('get', 'get', ...Object.keys({ ...BUILT_IN, ...ADDED })),
    key: fc.constantFrom('x', 'x', 'y'),
    amount: fc.integer({ min: 1, max: 2 }),
    isConditional: fc.constantFrom(false, false, false, true),
    fate: fc.constantFrom('done', 'done', 'done', 'unanswered', 'lost', 'forgotten'),
    before: fc.nat(2),
    after: fc.nat(2),
  }),
  { minLength: 2, maxLength: 7, size: 'max' },
)

/** A forgotten call gets its result, but the store stays as it was. */
function simulate(plan: typeof steps extends fc.Arbitrary<infer T> ? T : never): Call[] {
  let pairs: Pairs = new Map()
  return plan.map(({ op, key, amount, isConditional, fate, before, after }, i) => {
    const request = {
      ...{ op, key },
      ...(op in ADDED ? { by: amount } : op !== 'get' && { value: `${amount}` }),
      ...(isConditional && op !== 'get' && { if: { absent: true } }),
    }
    const [next, result] = execute(pairs, request, i + 1)
    if (fate === 'done' || fate === 'unanswered') pairs = next
    const hasResult = fate === 'done' || fate === 'forgotten'
    const [start, end] = [i - before - 0.25 + i / 100, i + after + 0.25 + i / 100]
    return { request, result: hasResult ? result : undefined, start, end }
  })
}

test('the verdicts agree with a brute-force search', () => {
  specify(ADDED)
  const seen = new Set<string>()
  fc.assert(
    fc.property(steps, (plan) => {
      const calls = simulate(plan)
      const unversioned = calls.map((call) => ({
        ...call,
        // A mismatch is recognized by its version.
        result:
          call.result?.kind === 'mismatch'
            ? undefined
            : call.result && withoutVersion(call.result),
      }))
      const verdict = hasOrder(unversioned) ? 'linearizable' : 'not linearizable'
      expect(verdictOf(toRows(unversioned))).toBe(verdict)
      seen.add(verdict)
      if (!plan.some(({ fate }) => fate === 'forgotten'))
        expect(verdictOf(toRows(calls))).toBe('linearizable')
      else if (!hasOrder(calls))
        expect(verdictOf(toRows(calls))).toBe('not linearizable')
    }),
    seeded(RUNS),
  )
  expect(seen.size).toBe(2)
})

const changed = (version: number, previous: string | null) => ({
  kind: 'changed',
  version,
  previous,
})
const found = (version: number, value: string) => ({ kind: 'found', value, version })
const get = (key: string) => ({ op: 'get', key })
const PUT: [Request, Result] = [{ op: 'put', key: 'x', value: '5' }, changed(1, null)]
const INCREMENT = { op: 'increment', key: 'x', by: 1 }
const RAISE = { op: 'raise', key: 'x', by: 3 }
const SPREAD = { op: 'spread', key: 'x' }

test.each<[string, boolean, ...[Request, Result?, true?][]]>([
  ['a new version', true, [INCREMENT, changed(2, '5')], [get('x'), found(2, '6')]],
  [
    'a no-op that did something',
    true,
    [{ ...PUT[0], value: '1' }],
    [RAISE, { kind: 'raised' }],
    [get('x'), found(3, '3')],
  ],
  [
    'the second of two unanswered ones',
    true,
    [{ op: 'append', key: 'x', value: '0' }],
    [INCREMENT],
    [{ ...INCREMENT, by: 2 }],
    [get('x'), found(2, '7')],
  ],
  [
    'one version in two keys',
    true,
    [SPREAD],
    [get('x'), found(2, '5')],
    [get('y'), found(2, '5')],
  ],
  [
    'the version of another key',
    true,
    [{ op: 'copy', key: 'x' }, changed(2, null)],
    [get('x'), found(1, '5')],
    [get('y'), found(2, '5')],
  ],
  [
    'the result of a caught error',
    false,
    [{ op: 'copy', key: 'x' }, { kind: 'absent' }],
  ],
  [
    'a read of another key',
    true,
    [{ op: 'peek', key: 'y' }, found(1, '5')],
    [{ ...PUT[0], key: 'y' }, changed(2, null)],
    [{ op: 'peek', key: 'y' }, found(1, '5')],
  ],
  ['a reused version', false, [INCREMENT, changed(1, '5')]],
  ['an old version', false, [INCREMENT, changed(2, '5')], [get('x'), found(1, '6')]],
  ['a field too many', false, [INCREMENT, { ...changed(2, '5'), sum: 6 }]],
  ['a wrong version read', false, [{ op: 'pop', key: 'x' }, found(2, '5')]],
  [
    'a false mismatch',
    false,
    [
      { ...INCREMENT, if: { version: 1 } },
      { kind: 'mismatch', version: 1 },
    ],
  ],
  ['an unanswered write to another key', true, [SPREAD], [get('y'), found(2, '5')]],
  ['a stale read of its value', true, [INCREMENT], [get('x'), found(2, '6'), true]],
  [
    'stale reads of one version',
    true,
    [SPREAD],
    [get('x'), found(2, '5'), true],
    [get('y'), found(2, '5'), true],
  ],
  [
    'a stale list',
    true,
    [INCREMENT],
    [
      { op: 'list', key: '' },
      { kind: 'listed', pairs: [{ key: 'x', value: '6' }] },
      true,
    ],
  ],
  ['a stale read of a wrong value', false, [INCREMENT], [get('x'), found(1, '6'), true]],
  ['a stale read of the future', false, [get('x'), found(2, '6'), true], [INCREMENT]],
])('after a put, %s is valid: %s', (_, isValid, ...calls) => {
  specify({ ...ADDED, peek: (store: Store) => read(store, get('x')) })
  expect(verdictOf(inSequence(PUT, ...calls))).toBe(
    isValid ? 'linearizable' : 'not linearizable',
  )
})

test('a few writes among many unanswered ones are found without trying every order', () => {
  specify(ADDED)
  const appends = Array.from({ length: 20 }, (_, i): [Request] => [
    { op: 'append', key: 'x', value: `${10 + i}` },
  ])
  const rows = inSequence(PUT, ...appends, [INCREMENT], [get('x'), found(3, '530')])
  expect(verdictOf(rows)).toBe('linearizable')
})

test('when the search gives up, a value that no client sent is not a violation', () => {
  specify(ADDED)
  const rows = inSequence(PUT, [INCREMENT, changed(2, '5')], [get('x'), found(2, '6')])
  expect(check(historyOfClients(rows), { maxSteps: 1 }).verdict).toBe('unknown')
})

test('a specification can copy what it cannot predict, and replace a built-in one', () => {
  specify({
    put: (store: Store, { key }: Request, observed?: Result) => ({
      ...write(store, key, 'fixed'),
      at: observed?.at,
    }),
  })
  const put: [Request, Result] = [
    { ...PUT[0], ttl: 9 },
    { ...PUT[1], at: 17 },
  ]
  expect(verdictOf(inSequence(put, [get('x'), found(1, 'fixed')]))).toBe('linearizable')
})

test('a get that has a specification may write', () => {
  specify({ get: ADDED.raise })
  const raise: [Request, Result] = [{ ...RAISE, op: 'get' }, { kind: 'raised' }]
  const rows = inSequence(PUT, [{ ...PUT[0], value: '1' }], raise, [
    PUT[0],
    changed(4, '3'),
  ])
  expect(verdictOf(rows)).toBe('linearizable')
})

test('the message and the diagram show the request and both results', () => {
  specify(ADDED)
  const rows = inSequence(
    PUT,
    [INCREMENT, changed(2, '5')],
    [INCREMENT, changed(3, '1')],
  )
  expect(() => assertLinearizable(rows)).toThrow(
    /leaves x = "6" at version 2,.*\n.*increment x {"by":1} → .*"1"}\n +its specification returns .*"6"/,
  )
  const history = historyOfClients(rows)
  const checked = { history, model: 'kv', found: checkHistory(history) } as const
  const { bars, steps, stuck } = buildHistoryPicture('', checked)
  expect(steps.map(({ after }) => after)).toEqual(['"5"', '"6"'])
  expect(stuck.map((i) => bars[i])).toMatchObject([
    { request: 'increment by=1', response: 'changed previous="1"' },
  ])
})

test('the evidence includes the operation that wrote the key, whichever it names', () => {
  specify(ADDED)
  const clients = new ClientHistory()
  const calls = [PUT, [SPREAD, changed(2, '5')], [get('y'), { kind: 'absent' }]]
  for (const [request, result] of calls) {
    const fields = toRequestFields(request as never)
    clients.invoke(100, 0, fields)('ok', 0, toResponseFields(result as never, fields))
  }
  const { rows } = clients
  const history = historyOfClients(rows)
  expect(citeOperations(rows, history, checkHistory(history))).toMatchObject([
    { nth: 1 },
    { nth: 2, isWrong: true, expected: '"5"' },
  ])
})

test.each([[[{ key: 'x', version: 1 }]], [{ key: 'x', version: 1 }], [{ version: 1 }]])(
  'without a key, the condition %j is for the specification to judge',
  (condition) => {
    specify({ transact: (store: Store) => write(store, 'y', '1') })
    const request = { op: 'transact', if: condition } as never
    expect(verdictOf(inSequence(PUT, [request, changed(2, null)]))).toBe('linearizable')
  },
)

test('without a key, an operation that writes nothing may report any version', () => {
  specify({ clear: () => ({ kind: 'changed', previous: null }) })
  const clear = { op: 'clear' } as never
  const rows = inSequence([clear, changed(1, null)], [clear, changed(2, null)])
  expect(verdictOf(rows)).toBe('linearizable')
})

test.each<[string, string[], ...[Request, Result?, true?][]]>([
  ['a new version', [], [{ ...INCREMENT, key: 'y' }, changed(2, null)]],
  ['an old version', ['Versions'], [{ ...INCREMENT, key: 'y' }, changed(1, null)]],
  ['a stale read before it', [], [get('x'), found(1, '5'), true], [INCREMENT]],
  [
    'a stale read after it',
    ['Stale Reads'],
    [INCREMENT],
    [get('x'), found(2, '?'), true],
  ],
])(
  'with an added operation and %s, a pass leaves %j unchecked',
  (_, names, ...calls) => {
    specify(ADDED)
    const rows = inSequence(PUT, ...calls)
    expect(verdictOf(rows)).toBe('linearizable')
    const isDecided = historyInvariants(rows)
    expect(Object.keys(isDecided).filter((name) => !isDecided[name])).toEqual(names)
  },
)

describe('a mistake in the tests is no violation', () => {
  test.each<[string, Record<string, unknown>, [Request, Result?, true?], RegExp]>([
    ['a new operation', {}, [INCREMENT], /operation increment.*specifications\.ts/],
    ['a cas', {}, [{ op: 'cas', key: 'x', value: '1' }], /operation cas/],
    ['a new field', {}, [{ ...PUT[0], ttl: 9 }], /ttl.*SPECIFICATIONS\.put/],
    ['a negation', {}, [{ ...PUT[0], if: { not: { version: 1 } } }], /what if does/],
    ['a new result', {}, [PUT[0], { kind: 'full' }], /"full".*SPECIFICATIONS\.put/],
    [
      'a throw',
      { increment: () => JSON.parse('') },
      [INCREMENT, changed(1, null)],
      /increment in .* threw SyntaxError/,
    ],
    ['no result', { increment() {} }, [INCREMENT, changed(1, null)], /must return/],
    [
      'a stale read',
      ADDED,
      [{ op: 'count', key: 'x' }, { kind: 'counted' }, true],
      /stale count/,
    ],
  ])('%s', (_, meanings, call, message) => {
    specify(meanings)
    const judge = () => assertLinearizable(inSequence(call))
    expect(judge).toThrow(SetupError)
    expect(judge).toThrow(message)
  })
})
