/** Tests the linearizability checker on examples, and against a brute-force search. */

import fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import type {
  Condition,
  History,
  Operation,
  OperationResponse,
  StaleRead,
} from '../../../src/linearizability/model/history.ts'
import {
  acknowledgedVersions,
  keyValueModel,
  multiKeyModel,
  registerModel,
} from '../../../src/linearizability/model/model.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { check } from '../verdict.ts'

type OperationSpec = Partial<Operation> & { at: readonly [number, number | null] }

/**
 * `at` is the invocation and return time; a null return means that it never returned.
 */
function buildHistory(specs: readonly OperationSpec[]): History {
  const operations = specs
    .map(({ at: [invokedAt, returnedAt], ...operation }, i) => ({
      process: `${i}`,
      f: 'put',
      key: 'x',
      value: null,
      condition: null,
      invokedAt,
      returnedAt: returnedAt ?? Number.POSITIVE_INFINITY,
      response: returnedAt === null ? null : {},
      ...operation,
    }))
    .sort((a, b) => a.invokedAt - b.invokedAt)
  return { operations, staleReads: [], others: [], times: [], initial: null }
}

function verdictOf(specs: readonly OperationSpec[]): string {
  const { verdict } = check(buildHistory(specs))
  // Checking all keys together must give the same verdict.
  expect(check(buildHistory(specs), { split: false }).verdict).toBe(verdict)
  return verdict
}

const put = (
  at: OperationSpec['at'],
  value: string,
  response: OperationResponse = {},
): OperationSpec => ({
  at,
  f: 'put',
  value,
  response: at[1] === null ? null : response,
})
const append = (at: OperationSpec['at'], value: string): OperationSpec => ({
  ...put(at, value),
  f: 'append',
})
const get = (
  at: OperationSpec['at'],
  value: string | null,
  version?: number,
): OperationSpec => ({
  at,
  f: 'get',
  response: { value, version },
})
const list = (at: OperationSpec['at'], ...pairs: unknown[][]): OperationSpec => ({
  at,
  f: 'list',
  key: '',
  response: { value: pairs },
})
const stale = (
  spec: OperationSpec,
  incarnation: string | null = 'server 0',
): StaleRead => ({
  ...(buildHistory([spec]).operations[0] as Operation),
  incarnation,
})
const onlyIf = (condition: Condition, spec: OperationSpec): OperationSpec => ({
  ...spec,
  condition,
})

describe('a history is linearizable when', () => {
  test.each<[string, OperationSpec[]]>([
    ['it is empty', []],
    ['operations run sequentially', [put([1, 2], 'a'), get([3, 4], 'a')]],
    ['a read sees a concurrent write', [put([1, 4], 'a'), get([2, 3], 'a')]],
    ['a read misses a concurrent write', [put([1, 4], 'a'), get([2, 3], null)]],
    [
      'a pending write takes effect after all the others',
      [put([1, null], 'a'), get([2, 3], null), put([4, 5], 'b'), get([6, 7], 'a')],
    ],
    ['a pending write never takes effect', [put([1, null], 'a'), get([2, 3], null)]],
    [
      'only one of two conditional writes succeeds',
      [
        onlyIf({ absent: true }, put([1, 4], 'a', { held: true })),
        onlyIf({ absent: true }, put([2, 3], 'b', { held: false })),
        get([5, 6], 'a'),
      ],
    ],
    [
      'reads report the version of a pending write',
      [put([1, null], 'a'), get([2, 3], 'a', 7), get([4, 5], 'a', 7)],
    ],
    [
      'a pending delete satisfies the condition of a pending write',
      [
        put([1, 2], 'a'),
        { at: [3, null], f: 'delete' },
        onlyIf({ absent: true }, put([4, null], 'b')),
        get([5, 6], 'b'),
      ],
    ],
  ])('%s', (_, specs) => expect(verdictOf(specs)).toBe('linearizable'))
})

describe('a history is not linearizable when', () => {
  test.each<[string, OperationSpec[]]>([
    ['a read is stale', [put([1, 2], 'a'), put([3, 4], 'b'), get([5, 6], 'a')]],
    ['a write is lost', [put([1, 2], 'a'), get([3, 4], null)]],
    ['an append is executed twice', [append([1, 2], 'a'), get([3, 4], 'aa')]],
    [
      'reads see two writes in different orders',
      [
        put([1, 9], 'a'),
        put([1, 9], 'b'),
        get([2, 3], 'a'),
        get([4, 5], 'b'),
        get([6, 7], 'a'),
      ],
    ],
    [
      'two put-if-absent writes both succeed',
      [
        onlyIf({ absent: true }, put([1, 4], 'a', { held: true })),
        onlyIf({ absent: true }, put([2, 3], 'b', { held: true })),
      ],
    ],
    [
      'a write succeeds although its condition is false',
      [onlyIf({ version: 3 }, put([1, 2], 'a', { held: true }))],
    ],
    [
      'a write reports the wrong previous value',
      [put([1, 2], 'a'), put([3, 4], 'b', { previous: 'c' })],
    ],
    [
      'a version changes without a write',
      [put([1, 2], 'a', { version: 1 }), get([3, 4], 'a', 2)],
    ],
    [
      'a value is read before its write is invoked',
      [get([1, 2], 'a'), put([3, 4], 'a')],
    ],
  ])('%s', (_, specs) => expect(verdictOf(specs)).toBe('not linearizable'))
})

test('keys are independent unless a list spans them', () => {
  const specs: OperationSpec[] = [
    { ...put([1, 2], 'a'), key: 'x' },
    { ...put([3, 4], 'b'), key: 'y' },
    list([5, 6], ['y', 'b']),
  ]
  expect(check(buildHistory(specs)).verdict).toBe('not linearizable')
  expect(check(buildHistory(specs.slice(0, 2))).verdict).toBe('linearizable')
})

describe('a stale read', () => {
  /** x is set to a, then b, then deleted; y is set in between. The append is pending. */
  const writes = [
    put([1, 2], 'a', { version: 2, previous: null }),
    { ...put([3, 4], 'c', { version: 3, previous: null }), key: 'y' },
    put([5, 6], 'b', { version: 5, previous: 'a' }),
    { at: [7, 8], f: 'delete', response: { version: 8, previous: 'b' } } as const,
    append([9, null], 'd'),
  ]

  function classify(staleReads: readonly StaleRead[]): string {
    const history = { ...buildHistory(writes), staleReads }
    const { fault, verdict } = check(history)
    expect(fault === null).toBe(verdict === 'linearizable')
    if (!fault) return 'valid'
    expect(fault.rule).toBe('Stale Reads')
    return fault.before ? 'non-monotonic' : 'impossible'
  }

  test.each<[string, StaleRead[]]>([
    ['returns an old value', [stale(get([10, 11], 'a', 2))]],
    ['returns the initial state', [stale(get([10, 11], null))]],
    [
      'moves forward in time',
      [stale(get([10, 11], 'a', 2)), stale(get([12, 13], 'b', 5))],
    ],
    ['sees a later delete', [stale(get([10, 11], 'b', 5)), stale(get([12, 13], null))]],
    [
      'lags behind a read from another server',
      [stale(get([10, 11], 'b', 5)), stale(get([12, 13], 'a', 2), 'server 1')],
    ],
    [
      'lags behind a read from an unknown server',
      [stale(get([10, 11], 'b', 5), null), stale(get([12, 13], 'a', 2), null)],
    ],
    [
      'lags behind a concurrent read',
      [stale(get([10, 13], 'b', 5)), stale(get([11, 12], 'a', 2))],
    ],
    ['sees a pending write', [stale(get([10, 11], 'd', 10))]],
    ['lists a consistent snapshot', [stale(list([10, 11], ['x', 'a'], ['y', 'c']))]],
  ])('is valid when it %s', (_, reads) => expect(classify(reads)).toBe('valid'))

  test.each<[string, StaleRead[]]>([
    ['a value that was never written', [stale(get([10, 11], 'z', 2))]],
    ['a version that never existed', [stale(get([10, 11], 'a', 4))]],
    ['a future write', [stale(get([2.5, 2.6], 'b', 5))]],
    ['a pending write that has not been invoked yet', [stale(get([8.5, 8.6], 'd', 10))]],
    ['a list that mixes two points in time', [stale(list([10, 11], ['x', 'b']))]],
  ])('is invalid when it returns %s', (_, reads) =>
    expect(classify(reads)).toBe('impossible'),
  )

  test.each<[string, StaleRead[]]>([
    ['of the same key', [stale(get([10, 11], 'b', 5)), stale(get([12, 13], 'a', 2))]],
    [
      'of another key',
      [
        stale({ ...get([10, 11], 'c', 3), key: 'y' }),
        stale(get([12, 13], null)),
        stale(get([14, 15], 'a', 2)),
      ],
    ],
    [
      'of a pending write',
      [stale(get([10, 11], 'd', 10)), stale(get([12, 13], 'b', 5))],
    ],
    [
      'that was a list',
      [stale(list([10, 11], ['x', 'b'], ['y', 'c'])), stale(get([12, 13], 'a', 2))],
    ],
  ])('is invalid when it lags behind the server’s earlier read %s', (_, reads) =>
    expect(classify(reads)).toBe('non-monotonic'),
  )
})

describe('versions', () => {
  const putAtVersion = (version: number, at: OperationSpec['at']) =>
    put(at, 'a', { version })
  const mismatch = (at: OperationSpec['at'], version: number | null): OperationSpec =>
    onlyIf({ version: 7 }, put(at, 'b', { held: false, version }))
  const absent: OperationSpec = { ...mismatch([5, 6], null), key: 'y' }

  test.each<[string, OperationSpec[]]>([
    [
      'increase, even with gaps',
      [putAtVersion(1, [1, 2]), putAtVersion(4, [3, 4]), get([5, 6], 'a', 4)],
    ],
    [
      'are in either order for concurrent writes',
      [putAtVersion(4, [1, 3]), putAtVersion(1, [2, 4])],
    ],
    [
      'are reported by a failed condition',
      [putAtVersion(1, [1, 2]), mismatch([3, 4], 1)],
    ],
    ['are null for a missing key', [putAtVersion(1, [1, 2]), absent]],
    ['are reported by a list', [putAtVersion(1, [1, 2]), list([3, 4], ['x', 'a', 1])]],
    [
      'are revealed by a list for a pending write',
      [put([1, null], 'a'), list([3, 4], ['x', 'a', 1])],
    ],
  ])('are valid when they %s', (_, specs) =>
    expect(verdictOf(specs)).toBe('linearizable'),
  )

  test.each<[string, OperationSpec[]]>([
    ['two writes share one', [putAtVersion(1, [1, 3]), putAtVersion(1, [2, 4])]],
    [
      'writes to two keys share one',
      [putAtVersion(1, [1, 3]), { ...putAtVersion(1, [2, 4]), key: 'y' }],
    ],
    [
      'a later write has a lower one',
      [putAtVersion(4, [1, 2]), putAtVersion(1, [3, 4])],
    ],
    [
      'a later write to another key has a lower one',
      [putAtVersion(4, [1, 2]), { ...putAtVersion(1, [3, 4]), key: 'y' }],
    ],
    [
      'a write has a lower one than an earlier read saw',
      [put([0, null], 'a'), get([1, 2], 'a', 4), putAtVersion(3, [3, 4])],
    ],
    [
      'a failed condition reports the wrong one',
      [putAtVersion(1, [1, 2]), mismatch([3, 4], 2)],
    ],
    [
      'a true condition is reported as failed',
      [putAtVersion(7, [1, 2]), mismatch([3, 4], 7)],
    ],
    [
      'a list reports the same one for two keys',
      [put([1, null], 'a'), list([3, 4], ['x', 'a', 9], ['y', 'a', 9])],
    ],
    [
      'pending writes to two keys share one',
      [
        put([1, null], 'a'),
        { ...put([2, null], 'a'), key: 'y' },
        get([3, 4], 'a', 9),
        { ...get([5, 6], 'a', 9), key: 'y' },
      ],
    ],
    [
      'the concurrent write that wins has the lower one',
      [
        put([1, 4], 'a', { version: 4 }),
        put([2, 3], 'b', { version: 1 }),
        get([5, 6], 'b', 1),
      ],
    ],
    [
      'a write overwrites a value with a higher one',
      [
        put([1, 4], 'a', { version: 4 }),
        put([2, 3], 'b', { version: 1, previous: 'a' }),
      ],
    ],
    [
      'successive reads of a key see a decrease',
      [
        put([1, null], 'a'),
        put([2, null], 'b'),
        get([3, 4], 'a', 9),
        get([5, 6], 'b', 3),
      ],
    ],
    [
      'a read sees a lower one than an earlier write',
      [putAtVersion(9, [1, 2]), put([3, null], 'b'), get([4, 5], 'b', 3)],
    ],
    [
      'an existing key is reported as missing',
      [putAtVersion(1, [1, 2]), mismatch([3, 4], null)],
    ],
    ['a missing key is reported to have one', [mismatch([3, 4], 1)]],
    [
      'a list disagrees with the write',
      [putAtVersion(1, [1, 2]), list([3, 4], ['x', 'a', 2])],
    ],
    [
      'a list disagrees with a get',
      [put([1, null], 'a'), get([3, 4], 'a', 2), list([5, 6], ['x', 'a', 3])],
    ],
  ])('are invalid when %s', (_, specs) =>
    expect(verdictOf(specs)).toBe('not linearizable'),
  )
})

test('a failed condition reveals nothing about the value', () => {
  const mismatch = onlyIf(
    { version: 7 },
    { ...get([3, 4], null), response: { held: false, version: 1 } },
  )
  const history = {
    ...buildHistory([put([1, null], 'a'), append([2, null], 'd'), mismatch]),
    staleReads: [stale(get([5, 6], 'a', 1), null)],
  }
  expect(check(history).verdict).toBe('linearizable')
})

test('a violation reports the longest valid order and the blocked operation', () => {
  const specs = [put([1, 2], 'a'), put([3, 4], 'b'), get([5, 6], 'a'), get([7, 8], 'b')]
  const result = check(buildHistory(specs))
  expect(result.longest).toEqual([0, 1])
  expect(result.stuckAt).toEqual([2])
  expect(result.key).toBe('x')
})

test('an operation in the longest valid order is never reported as blocked', () => {
  // Each claims to be the first, so either order is stuck at the other.
  const first = (value: string) => ({
    ...put([1, 2], value),
    response: { previous: null },
  })
  const { longest, stuckAt } = check(buildHistory([first('a'), first('b')]))
  expect([longest.length, stuckAt.length]).toEqual([1, 1])
  expect(stuckAt).not.toEqual(longest)
})

/** Concurrent puts, then two reads that disagree. The cas turns off most shortcuts. */
const intractable = (count: number): OperationSpec[] => [
  ...Array.from({ length: count }, (_, i) => put([i, 100 + i], `${i}`)),
  get([200, 201], '0'),
  get([202, 203], '1'),
  { at: [204, null], f: 'cas', value: ['0', '1'] },
]

test('the verdict is unknown when the search runs out of memory or time', () => {
  const history = buildHistory(intractable(12))
  const unknown = (reason: string) => ({ verdict: 'unknown', reason })
  expect(check(history, { maxSteps: 100 })).toMatchObject(unknown('memory'))
  const tooLate = { deadline: performance.now() - 1, maxSteps: 1_000_000 }
  expect(check(history, tooLate)).toMatchObject(unknown('time'))
  const onlyStale = { ...buildHistory([]), staleReads: [stale(get([1, 2], null), null)] }
  expect(check(onlyStale, tooLate)).toMatchObject(unknown('time'))
})

test('an intractable key does not hide a violation in another', () => {
  // The clock advances by 1 per read, and the search reads it every thousand steps.
  const clock = vi.spyOn(performance, 'now')
  let now = 0
  clock.mockImplementation(() => (now += 1))
  const violating = [put([300, 301], 'a'), get([302, 303], 'b')]
  const history = buildHistory([
    ...intractable(40),
    ...violating.map((spec) => ({ ...spec, key: 'wrong' })),
  ])
  const result = check(history, { deadline: 1000, maxSteps: 16_000_000 })
  expect(result).toMatchObject({ verdict: 'not linearizable', key: 'wrong' })
  // The deadline was not reached.
  expect(now).toBeLessThan(500)
  clock.mockRestore()
})

const responseArb = fc.record(
  {
    value: fc.constantFrom(null, 'a', 1, '1', '1a'),
    version: fc.constantFrom(undefined, null, 1, 2, 3, 4),
    previous: fc.constantFrom(undefined, null, 'a', 1),
    held: fc.boolean(),
  },
  { requiredKeys: ['value', 'version', 'previous'] },
)

const operationArb = (names: readonly string[]) =>
  fc.record({
    f: fc.constantFrom(...names),
    value: fc.constantFrom('a', 1),
    key: fc.constantFrom('x', 'y'),
    condition: fc.constantFrom(null, { absent: true }, { version: 1 }),
    response: fc.option(responseArb),
    from: fc.integer({ min: 0, max: 9 }),
    for: fc.integer({ min: 0, max: 9 }),
  })

/** Random short histories. Some are linearizable, but most are not. */
const historyArb = (names: readonly string[]) =>
  fc.array(operationArb(names), { maxLength: 6 }).map((specs) =>
    buildHistory(
      specs.map(({ from, for: duration, response, condition, ...rest }, i) => ({
        ...rest,
        condition: condition as Condition | null,
        response: response as OperationResponse | null,
        // Gives every event a distinct time.
        at: [10 * from + i, response === null ? null : 10 * (from + duration) + i + 0.5],
      })),
    ),
  )

test('one pending operation can enable another', () => {
  // A pending delete, a pending put-if-absent, and a get that observes the put.
  const specs: OperationSpec[] = [
    put([0, 1], 'a', { version: 1 }),
    { at: [2, null], f: 'delete', response: null },
    { at: [3, null], f: 'put', value: 'b', condition: { absent: true }, response: null },
    { at: [4, 5], f: 'get', response: { value: 'b', version: 3 } },
  ]
  expect(verdictOf(specs)).toBe('linearizable')
  expect(verdictOf(specs.filter(({ f }) => f !== 'delete'))).toBe('not linearizable')
})

/**
 * Tries every order that respects real time, with and without each pending operation.
 */
function bruteForceLinearizable({ operations, initial }: History): boolean {
  const model = multiKeyModel(keyValueModel(acknowledgedVersions(operations)), initial)
  const visit = (
    remaining: readonly Operation[],
    state: ReturnType<typeof model.initial>,
  ): boolean =>
    remaining.every((operation) => operation.response === null) ||
    remaining.some((operation) => {
      const isNext = remaining.every(
        ({ returnedAt }) => operation.invokedAt < returnedAt,
      )
      const next = isNext ? model.step(state, operation) : undefined
      const rest = remaining.filter((other) => other !== operation)
      return next !== undefined && visit(rest, next)
    })
  return visit(operations, model.initial(initial))
}

/** Compares every pair of operations. Does not support lists. */
function bruteForceVersionsValid({ operations }: History): boolean {
  const versioned = operations.filter(
    ({ response }) => typeof response?.version === 'number',
  )
  const versionOf = ({ response }: Operation) => response?.version ?? 0
  const isWrite = ({ f, response }: Operation) => f !== 'get' && response?.held !== false
  return versioned.every((one) =>
    versioned.every((other) => {
      if (one === other) return true
      const isSame = versionOf(one) === versionOf(other)
      if (isSame && one.key !== other.key) return false
      if (isSame && isWrite(one) && isWrite(other)) return false
      if (one.returnedAt > other.invokedAt) return true
      if (isWrite(other)) return versionOf(one) < versionOf(other)
      return one.key !== other.key || versionOf(one) <= versionOf(other)
    }),
  )
}

testAtSizes(
  'the checker agrees with a brute-force search',
  { quick: 500, full: 10_000 },
  (runs) => {
    const names = ['put', 'append', 'delete', 'get']
    let linearizableCount = 0
    fc.assert(
      fc.property(historyArb(names), (generated) => {
        const isValid =
          bruteForceVersionsValid(generated) && bruteForceLinearizable(generated)
        const expected = isValid ? 'linearizable' : 'not linearizable'
        if (expected === 'linearizable') linearizableCount += 1
        for (const split of [true, false]) {
          expect(check(generated, { split }).verdict).toBe(expected)
          // Without room to search, only an impossible read can decide.
          const { verdict } = check(generated, { split, maxSteps: 1 })
          expect([expected, 'unknown']).toContain(verdict)
        }
      }),
      seeded(runs),
    )
    expect(linearizableCount / runs).toBeGreaterThan(0.01)
    expect(linearizableCount / runs).toBeLessThan(0.99)
  },
)

test('the register model supports compare-and-swap', () => {
  const common = { process: '0', key: '', condition: null, invokedAt: 0, returnedAt: 1 }
  const cas = { ...common, f: 'cas', value: [1, 2] }
  expect(registerModel.step(1, { ...cas, response: { held: true } })).toBe(2)
  expect(registerModel.step(1, { ...cas, response: { held: false } })).toBeUndefined()
  expect(registerModel.step(3, { ...cas, response: { held: false } })).toBe(3)
  expect(
    registerModel.step(null, {
      ...common,
      f: 'read',
      value: null,
      response: { value: null },
    }),
  ).toBeNull()
})
