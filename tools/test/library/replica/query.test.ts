// @module-tag slow
/** What a checked run of a query sees, and which writes it catches. */
import assert from 'node:assert'
import { format, inspect, isDeepStrictEqual, types } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decode, encode } from '../../../src/library/replica/values/encoding.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { hostQueries } from './query-host.ts'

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
    sealed: Object.seal({ date: job.due }),
    odd: JSON.parse('{ "__proto__": [1], "toString": 2 }'),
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
  (x) => [types.isProxy(x), types.isMap(x), types.isSet(x), Object.isSealed(x)],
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

const READING_QUERIES: Query[] = [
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
  (s) => Map.prototype.get.call(s.map, s.job),
  (s) => Object.freeze(s.frozen),
  (s) => orElse(() => structuredClone(new Error('failed', { cause: s.job })).cause),
]

const REFUSED_QUERIES: Query[] = [
  (s) => s.count++,
  (s) => Object.assign(s.bare, { added: undefined }),
  (s) => Reflect.deleteProperty(s, 'count'),
  (s) => Object.defineProperty(s, 'count', { enumerable: false }),
  (s) => Object.setPrototypeOf(s.job, null),
  (s) => Reflect.set({}, 'count', 2, s),
  (s) => s.job.tags.sort(),
  (s) => s.jobs.pop(),
  (s) => Object.assign(s.jobs, { length: 0 }),
  (s) => s.jobs.forEach((_job, _index, jobs) => void jobs.pop()),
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
  (s) => Object.assign(s.date, { extra: 1 }),
  (s) => Map.prototype.set.call(s.map, 'key', 0),
  (s) => s.set.delete(s.job) && s.set.add(s.job),
  (s) => Object.assign(s.sparse, { length: 9 }),
  (s) => s.jobs.pop() && assert.fail('an error hides no write'),
]

/** These leave a mark on their copy, but none on its data. */
const MARKING_QUERIES: Query[] = [
  (s) => s.pattern.test('a'),
  (s) => Object.freeze(Object.assign(s.map, { clear() {} })).size,
  (s) => [Object.isFrozen(s.job), Object.freeze(s.job)],
  (s) => [Object.isFrozen(s.sealed), Object.freeze(s.sealed)],
]

const outcomeOf = async (work: () => unknown) => {
  try {
    return await work()
  } catch (error) {
    return String(error)
  }
}

/** The second run gets the copy that the first one had, unless it left a mark. */
async function expectSameOutcome(
  query: Query,
  generated?: unknown,
  name = String(query),
) {
  const expected = await outcomeOf(() => encode(query(createState(generated)), 'result'))
  const { queries } = hostQueries(createState(generated))
  let runs = 0
  for (const _ of [1, 2]) {
    const actual = await outcomeOf(() => queries.read((s) => ++runs && query(s)))
    expect(actual, name).toBe(expected)
  }
  expect(runs, name).toBe(2)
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

test('a query that changes no data has the result it would have on the state itself', async () => {
  for (const query of [...READING_QUERIES, ...MARKING_QUERIES])
    await expectSameOutcome(query)
})

test("a query can't tell that a value is a copy", async () => {
  for (const [key, twin] of Object.entries(createState()))
    for (const query of GENERIC_QUERIES)
      await expectSameOutcome(
        (s) => query(s[key as 'job'], twin),
        null,
        `${key}: ${query}`,
      )
})

test("a query can't tell that generated data is a copy", async () => {
  const check = fc.asyncProperty(
    data,
    fc.constantFrom(...GENERIC_QUERIES),
    async (value, query) => {
      const twin = createState(value).generated
      await expectSameOutcome((s) => query(s.generated, twin), value, String(query))
    },
  )
  await fc.assert(check, seeded(200))
})

test('a query that writes is refused every time, and nobody sees the write', async () => {
  const { state, read, lines, trust } = hostQueries(createState())
  const expected = fingerprint(createState())
  for (const query of [...REFUSED_QUERIES, ...REFUSED_QUERIES]) {
    await expect(read(query), String(query)).rejects.toThrow(REFUSAL)
    expect([fingerprint(state), await read(fingerprint)]).toEqual([expected, expected])
  }
  expect([lines, trust.doubt]).toEqual([[], null])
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

test('no query changes generated data, even through references that it keeps', async () => {
  const check = fc.asyncProperty(data, async (value) => {
    const { state, read } = hostQueries(createState(value))
    const expected = fingerprint(createState(value))
    const kept: unknown[] = []
    await read((s) => kept.push(s))
    vandalize(kept)
    expect(await read(fingerprint)).toEqual(expected)
    await expect(read((s) => vandalize(s))).rejects.toThrow(REFUSAL)
    expect(fingerprint(state)).toEqual(expected)
  })
  await fc.assert(check, seeded(20))
})

test("a query may allocate from the pool that holds one of the state's views", async () => {
  const pool = new Uint8Array(4)
  const { read } = hostQueries({ bytes: pool.subarray(0, 2) })
  expect(await read((s) => [s.bytes[0], pool.fill(1, 2).length])).toEqual([0, 4])
})

test("a state that can't be stored is still readable, and mostly protected", async () => {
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
  const { read } = hostQueries(state)
  expect(await read((s) => [s.counts.get('a'), ...query(s)])).toEqual([
    0,
    ...query(state),
  ])
  await expect(read((s) => s.cart.items.sort())).rejects.toThrow(REFUSAL)
  await expect(read((s) => s.buffer.fill(0))).rejects.toThrow(REFUSAL)
  await expect(read((s) => [s.cart])).rejects.toThrow('result[0] is an instance of')
})
