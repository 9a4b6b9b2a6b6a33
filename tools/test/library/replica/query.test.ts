// @module-tag slow
import assert from 'node:assert'
import { format, inspect, isDeepStrictEqual } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runQuery } from '../../../src/library/replica/client.ts'
import { decode, encode } from '../../../src/library/replica/encoding.ts'
import { seeded } from '../../../src/sim/harness/index.ts'

const REFUSAL = /^a query can't change the state; .*toSorted.*submit a command/
const capturedClone = structuredClone

/** Has one of everything, with shared references, a cycle and a generated part. */
function createState(generated: unknown = null) {
  const job = { id: 2, tags: ['b', 'a'], due: new Date(1234) }
  const bytes = Uint8Array.of(104, 105, 33, 0)
  const ring = { next: {} }
  ring.next = ring
  return {
    generated: decode(encode(generated, 'state')),
    count: 1,
    jobs: [job, { id: 1, tags: [], due: new Date(Number.NaN) }],
    job,
    date: job.due,
    map: new Map<unknown, { id: number }>([
      [job, { id: 7 }],
      [job.due, job],
      ['key', job],
    ]),
    set: new Set<unknown>([job, 1]),
    bytes,
    words: new Uint16Array(bytes.buffer, 2),
    pattern: /a/g,
    sparse: Object.assign(Array<number>(4), { 2: 1 }),
    bare: Object.assign(Object.create(null), { job }),
    frozen: Object.freeze({ job, list: Object.freeze([job]) }),
    frozenDate: Object.freeze({ date: job.due }),
    ring,
  }
}
type State = ReturnType<typeof createState>
type Query = (s: State) => unknown

function orElse(work: () => unknown): unknown {
  try {
    return work()
  } catch {
    return 'caught'
  }
}

/** These must work on any value. */
const GENERIC_QUERIES: ((value: unknown, twin: unknown) => unknown)[] = [
  (x) => x,
  (x) => [x, { x }, new Map([[x, new Set([x])]])],
  (x) => ({ ...Object(x) }),
  (x) => [...(x as unknown[])].length,
  (x) => Object.entries(Object(x)),
  (x) => Object.getOwnPropertyDescriptors(Object(x)),
  (x) => [Object.isFrozen(x), Object.isExtensible(x), Array.isArray(x)],
  (x) => [Object, Array, Map, Set, Date, Uint8Array].map((type) => x instanceof type),
  (x) => [ArrayBuffer.isView(x), Object.prototype.toString.call(x)],
  (x) => String(x),
  (x) => JSON.stringify(x),
  (x) => inspect([x], { depth: 5 }),
  (x) => inspect(x, { customInspect: false }),
  (x) => format('%s %o', x, x),
  (x) => structuredClone(x),
  (x) => orElse(() => structuredClone({ x, list: [x] })),
  (x) => capturedClone([x]),
  (x) => deserialize(serialize([x])).length,
  (x, twin) => [isDeepStrictEqual(x, twin), isDeepStrictEqual(twin, x)],
  (x) => [{}, [], new Map(), new Set()].map((empty) => isDeepStrictEqual(x, empty)),
  (x, twin) => orElse(() => assert.deepStrictEqual(x, twin)),
  (x) => assert.deepStrictEqual([x], ['something else']),
]

/** These must not need a copy of the whole state. */
const CHEAP_QUERIES: Query[] = [
  (s) => [s.count, s.jobs[1], s.map.get('key'), s.map.size, s.bytes[1]],
  (s) => [s.job === s.jobs[0], s.date === s.job.due, s.ring.next === s.ring],
  (s) => [s.jobs.indexOf(s.job), s.jobs.includes(s.bare.job), s.frozen.job === s.job],
  (s) => [s.map.get(s.job), s.map.get(s.date), s.map.has({}), s.set.has(s.job)],
  (s) => [new Map(s.map).get(s.job), new Set(s.set), new WeakSet(s.jobs).has(s.job)],
  (s) => [[...s.map], [...s.map.keys()], [...s.set.entries()], [...s.set.values()]],
  (s) => s.map.forEach((value, key, map) => void assert(map.get(key) === value)),
  (s) => [s.jobs.toSorted((a, b) => a.id - b.id), s.jobs.concat(s.jobs), s.jobs.flat()],
  (s) => [s.sparse.map((n) => n + 1), 0 in s.sparse, Object.keys(s.sparse)],
  (s) => [new Date(s.date), s.date.toISOString(), s.date, s.job],
  (s) => [Buffer.from(s.bytes).toString(), new TextDecoder().decode(s.bytes)],
  (s) => [s.bytes.buffer === s.words.buffer, s.words.byteOffset, s.bytes.subarray(1), s],
  (s) => ['banana'.replace(s.pattern, 'o'), s.pattern, s.map.constructor === Map],
  (s) => [{ ...s.frozen }, Object.entries(s.frozen.list), Object.getPrototypeOf(s.bare)],
  (s) => [structuredClone(s.job).tags.sort(), inspect(s.map), JSON.stringify(s.jobs)],
  (s) => Object.assign(Object.create(s.job), { id: 5 }).id,
  (s) => [Object.assign(s, { jobs: s.jobs }).count, Reflect.deleteProperty(s, 'none')],
  (s) => [s.map.delete('none'), s.map.set('key', s.job).size, s.set.add(1).size],
  (s) => {
    const keys = s.map.keys()
    const [first] = keys
    return [first, ...keys]
  },
  (s) => {
    throw new TypeError(`no job ${s.map.size}`)
  },
  (s) => ({ job: s.job, list: s.map.values() }),
  (s) => Object.defineProperty({ job: s.job }, 'id', { get: () => 1 }),
]

const COSTLY_QUERIES: Query[] = [
  (s) => Map.prototype.get.call(s.map, s.job),
  (s) => Object.freeze(s.frozen),
  (s) => orElse(() => structuredClone(new Error('failed', { cause: s.job })).cause),
]

const REFUSED_QUERIES: Query[] = [
  (s) => s.count++,
  (s) => Object.assign(s.bare, { added: undefined }),
  (s) => Reflect.deleteProperty(s, 'count'),
  (s) => Object.defineProperty(s, 'count', { enumerable: false }),
  (s) => Object.freeze(s.job),
  (s) => Object.setPrototypeOf(s.job, null),
  (s) => Reflect.set({}, 'count', 2, s),
  (s) => s.job.tags.sort(),
  (s) => s.jobs.pop(),
  (s) => Object.assign(s.jobs, { length: 0 }),
  (s) => s.jobs.forEach((_job, _index, jobs) => void jobs.reverse()),
  (s) => s.frozen.list[0]?.tags.push('c'),
  (s) => Object.getOwnPropertyDescriptor(s, 'jobs')?.value.pop(),
  (s) => Object.getOwnPropertyDescriptor(s.frozen, 'job')?.value.tags.pop(),
  (s) => s.map.set('key', { id: 0 }),
  (s) => s.map.delete('key'),
  (s) => s.map.clear(),
  (s) => s.set.add(2),
  (s) => Object.assign(s.map.get('key') ?? {}, { id: 0 }),
  (s) => Object.assign(s.map.keys().next().value as object, { id: 0 }),
  (s) => Object.assign([...s.map][0]?.[0] as object, { id: 0 }),
  (s) => Object.assign([...s.set][0] as object, { id: 0 }),
  (s) => s.map.forEach((_value, key) => void Object.assign(key as object, { id: 0 })),
  (s) => s.set.forEach((_value, _key, set) => void set.clear()),
  (s) => Date.prototype.setTime.call(s.date, 0),
  (s) => s.bytes.subarray(1).fill(0),
  (s) => new DataView(s.words.buffer).setUint8(2, 0),
  (s) => structuredClone(s.count, { transfer: [s.bytes.buffer] }),
]

/** These succeed, but change only a copy. */
const HARMLESS_QUERIES: Query[] = [
  (s) => s.pattern.test('a'),
  (s) =>
    structuredClone({
      jobs: s.jobs,
      get last() {
        return this.jobs.pop()
      },
    }),
  (s) => Object.assign(s.date, { extra: 1 }).extra,
  (s) => Map.prototype.set.call(s.map, 'key', 0),
  (s) => [capturedClone(s), s.jobs.pop(), s.date.setTime(0), s.bytes.fill(0)],
]

function outcomeOf(work: () => string): string {
  try {
    return work()
  } catch (error) {
    return String(error)
  }
}

function expectSameOutcome(query: Query, generated?: unknown, name = String(query)) {
  const expected = outcomeOf(() => encode(query(createState(generated)), 'result'))
  const actual = outcomeOf(() => runQuery(query, createState(generated)))
  expect(actual, name).toBe(expected)
}

const fingerprint = (state: State) => [
  inspect(state, { depth: null, showHidden: true }),
  Object.isExtensible(state.job),
]

const data = fc.anything({
  ...{ withBigInt: true, withDate: true, withMap: true, withSet: true },
  ...{ withTypedArray: true, withNullPrototype: true, withSparseArray: true },
  key: fc.string().filter((key) => key !== '__proto__'),
  maxDepth: 3,
})

test('a query that changes nothing has the result it would have on the state itself', () => {
  for (const query of [...CHEAP_QUERIES, ...COSTLY_QUERIES]) expectSameOutcome(query)
})

test.each(Object.keys(createState()) as (keyof State)[])(
  "a query can't tell that state.%s is protected",
  (key) => {
    const twin = createState()[key]
    for (const query of GENERIC_QUERIES)
      expectSameOutcome((s) => query(s[key], twin), null, String(query))
  },
)

test("a query can't tell that generated data is protected", () => {
  const check = fc.property(
    data,
    fc.constantFrom(...GENERIC_QUERIES),
    (value, query) => {
      const twin = createState(value).generated
      expectSameOutcome((s) => query(s.generated, twin), value, String(query))
    },
  )
  fc.assert(check, seeded(200))
})

test('an ordinary query runs once, and visits only what it asks for', () => {
  for (const query of CHEAP_QUERIES) {
    let runs = 0
    outcomeOf(() => runQuery((s) => [runs++, query(s)], createState()))
    expect(runs, String(query)).toBe(1)
  }
  const unlisted = <T extends object>(value: T) =>
    new Proxy(value, { ownKeys: () => assert.fail('the container was copied') })
  const state = unlisted({ list: unlisted([{ id: 1 }]) })
  expect(decode(runQuery((s) => s.list[0], state))).toEqual({ id: 1 })
})

test('a query that would change the state is refused, or changes only a copy', () => {
  for (const query of [...REFUSED_QUERIES, ...HARMLESS_QUERIES]) {
    const state = createState()
    const outcome = outcomeOf(() => runQuery(query, state)).replace('TypeError: ', '')
    expect(outcome, String(query)).toMatch(
      REFUSED_QUERIES.includes(query) ? REFUSAL : /^1:/,
    )
    expect(fingerprint(state), String(query)).toEqual(fingerprint(createState()))
  }
  expect(structuredClone).toBe(capturedClone)
})

/** Tries to change every object that it can reach. */
function vandalize(value: unknown, seen = new Set<unknown>()): void {
  if (typeof value !== 'object' || value === null || seen.has(value)) return
  seen.add(value)
  const isCollection = value instanceof Map || value instanceof Set
  for (const child of isCollection ? value : Object.values(value)) vandalize(child, seen)
  for (const method of ['clear', 'pop', 'reverse', 'fill', 'setTime'])
    orElse(() => Reflect.get(value, method).call(value, 1))
  orElse(() => Object.assign(value, { added: 1 }))
}

test('no query changes generated data, even through references that it keeps', () => {
  const check = fc.property(data, (value) => {
    const state = createState(value)
    const kept: unknown[] = []
    runQuery((s) => kept.push(s, s.generated, s.date, s.bytes) && kept, state)
    vandalize(kept)
    outcomeOf(() => runQuery(vandalize, state))
    expect(fingerprint(state)).toEqual(fingerprint(createState(value)))
  })
  fc.assert(check, seeded(20))
})

test("a query may allocate from the pool that holds one of the state's views", () => {
  const pool = new Uint8Array(4)
  const query = (s: { bytes: Uint8Array }) => [s.bytes[0], pool.fill(1, 2).length]
  expect(decode(runQuery(query, { bytes: pool.subarray(0, 2) }))).toEqual([0, 4])
})

test('a later query sees the same objects, with their current values', () => {
  const state = createState()
  let kept: unknown
  const queries: Query[] = [
    (s) => [kept === s.job, s.job.id, s.date],
    (s) => ({ ...s.frozenDate }),
  ]
  const readAll = () => queries.map((query) => decode(runQuery(query, state)))
  runQuery((s) => (kept = s.job), state)
  readAll()
  state.job.id = 3
  state.date.setTime(5)
  expect(readAll()).toEqual([[true, 3, new Date(5)], { date: new Date(5) }])
})

test("a state that can't be stored is still readable, and mostly protected", () => {
  class Cart {
    items = [2, 1]
    get sorted() {
      return [...this.items]
    }
  }
  class Secret {
    #value = 4
    reveal() {
      return this.#value
    }
  }
  class Counts extends Map<string, number> {
    override get(key: string) {
      return super.get(key) ?? 0
    }
  }
  const state = {
    ...{ cart: new Cart(), secret: new Secret(), counts: new Counts() },
    ...{ double: (n: number) => 2 * n, url: new URL('a:b'), buffer: Buffer.from('hi') },
    deep: Array.from({ length: 20_000 }).reduce((next) => ({ next }), null),
  }
  const query = (s: typeof state) => [
    ...[s.cart.sorted.sort(), s.cart instanceof Cart, s.secret.reveal()],
    ...[s.double(2), s.url.href, s.buffer.toString()],
  ]
  const expected = query(state)
  expect(decode(runQuery(query, state))).toEqual(expected)
  const costly = runQuery((s) => [s.counts.get('a'), ...query(s)], state)
  expect(decode(costly)).toEqual([0, ...expected])
  expect(() => runQuery((s) => s.cart.items.sort(), state)).toThrow(REFUSAL)
  expect(() => runQuery((s) => s.buffer.fill(0), state)).toThrow(REFUSAL)
  expect(() => runQuery((s) => [s.cart], state)).toThrow('result[0] is an instance of')
})
