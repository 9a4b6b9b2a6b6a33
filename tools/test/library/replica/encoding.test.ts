import fc from 'fast-check'
import { expect, test } from 'vitest'
import { counter } from '../../../../examples/counter.ts'
import { Sessions, toCommand } from '../../../../part7/src/sessions.ts'
import { MachineStore, toOperation } from '../../../src/library/replica/machine-store.ts'
import {
  decode,
  encode,
  encodeCommand,
  machineId,
} from '../../../src/library/replica/values/encoding.ts'
import { hashState } from '../../../src/library/replica/values/hash.ts'
import { runToEnd } from '../../../src/library/replica/work-queue.ts'
import { seeded } from '../../../src/sim/harness/index.ts'

// If one of these strings must change, existing directories need a migration.
test('the stored format is pinned', () => {
  const value = {
    m: new Map([[1n, new Date(0)]]),
    s: new Set(['<\ud800']),
    a: [undefined, Number.NaN, Uint8Array.of(1)],
  }
  const text = String.raw`1:[{"m":1,"s":4,"a":6},["Map",2,3],["BigInt","1"],["Date","1970-01-01T00:00:00.000Z"],["Set",5],"\u003C\ud800",[-1,-3,7],["Uint8Array",8],["ArrayBuffer","AQ=="]]`
  expect(encode(value, 'state')).toBe(text)
  expect(decode(text)).toStrictEqual(value)
  // Another hash would raise false alarms during a rolling upgrade.
  expect(
    runToEnd(hashState({ value, long: Array(2000).fill(text) })).hash,
  ).toMatchInlineSnapshot(`"lpZHQibVBdBODIamkxGBNU"`)
  expect(() => decode('2:[1]')).toThrow('format version')
  expect(machineId(counter)).toMatchInlineSnapshot(`"counter:9abb615f9b20"`)

  const sessions = new Sessions(
    undefined,
    new MachineStore(counter, encode(counter.initial, '')),
  )
  const entry = {
    ...toOperation(encode(5, ''), 'command'),
    session: [1, 1, 0],
  } as never
  sessions.apply({ op: 'register' }, 1, 1)
  sessions.apply(entry, 2, 1)
  expect(`${toCommand(entry)}\n${sessions.digest()}`).toMatchInlineSnapshot(`
    "{"op":"append","key":"command","value":"1:[5]","session":[1,1,0]}
    {"time":{"now":0,"term":1,"termBeganAt":0}}
    {"session":{"client":1,"usedAt":0,"acknowledged":0}}
    {"answer":[1,1,{"kind":"changed","version":2,"previous":"{\\"result\\":\\"1:[5]\\"}"},1390620866]}
    {"pair":[0,5,"state=1:[{\\"count\\":1},5]"]}
    "
  `)
})

const hashOf = (value: unknown) => runToEnd(hashState({ value })).hash

test('plain data and its hash survive encoding and UTF-8', () => {
  const data = fc.anything({
    ...{
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withTypedArray: true,
      withNullPrototype: true,
    },
    key: fc.string().filter((key) => key !== '__proto__'),
    stringUnit: fc.nat(0xffff).map((code) => String.fromCharCode(code)),
    maxDepth: 3,
  })
  const roundTrips = (value: unknown) => {
    const copy = decode(Buffer.from(encode(value, '')).toString())
    expect(copy).toEqual(value)
    expect(hashOf(copy)).toBe(hashOf(value) ?? 'a hash')
  }
  fc.assert(fc.property(data, roundTrips), seeded(100))
})

const chain = (length: number) =>
  Array.from({ length }).reduce((next) => ({ next }), null)

test.each(
  [
    [[() => 1], '[0] is a function'],
    [new Map([['a', new (class Job {})()]]), ".get('a') is an instance of Job"],
    [new (class Index extends Map {})(), ' is an instance of Index'],
    [new Set([Buffer.of(1)]), '[0] is an instance of Buffer'],
    [Object.create({ inherited: 1 }), ' is an instance of a custom prototype'],
    [Object.defineProperty({}, 'size', { get: () => 1 }), '.size is a getter'],
    [Object.defineProperty({}, 'a b', { value: 1 }), "['a b'] is not enumerable"],
    [Object.assign([], { total: 1 }), '.total is an extra property'],
    [Object.assign([], { [2 ** 32 - 1]: 1 }), "['4294967295'] is too large an index"],
    [JSON.parse('{"__proto__":1}'), '.__proto__ is a key'],
    [new Map().values(), ' is an iterator'],
    [chain(1001), '.next.next'],
  ].map(([x, message]) => ({ x, message })),
)('rejects state.x$message', ({ x, message }) => {
  expect(() => encode({ x }, 'state')).toThrow(`state.x${message}`)
})

const VIEW_TYPES = [Uint8Array, Int16Array, Uint32Array, BigInt64Array]
const bytesOf = (view: ArrayBufferView) =>
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength)

test.each(['command', 'result', 'state', 'initial'])(
  'an encoded %s has only the bytes that its views show, and they overlap as before',
  (name) => {
    const shape = fc.tuple(fc.constantFrom(...VIEW_TYPES), fc.nat(20), fc.nat(5))
    const check = fc.property(fc.array(shape, { minLength: 1 }), (shapes) => {
      // Every byte is different, and none is zero.
      const { buffer } = Uint8Array.from({ length: 201 }, (_, i) => i + 1)
      const views = shapes.map(
        ([View, start, length]) =>
          new View(buffer, start * View.BYTES_PER_ELEMENT, length),
      )
      const copies = decode(encode(views, name)) as typeof views
      expect(copies).toEqual(views)
      const [stored, ...others] = new Set(copies.map((copy) => copy.buffer))
      expect(others).toEqual([])
      const shown = new Set(views.flatMap((view) => [...bytesOf(view)]))
      const bytes = [...new Uint8Array(stored as ArrayBuffer)]
      expect(bytes.filter(Boolean)).toEqual([...shown].sort((a, b) => a - b))
    })
    fc.assert(check, seeded(50))
  },
)

test('a command or a result leaves out the rest of a huge buffer', () => {
  const buffer = new ArrayBuffer(1e6)
  const views = [new Uint8Array(buffer, 999_000, 3), new Uint8Array(buffer, 5, 2)]
  for (const text of [encodeCommand(views), encode(views, 'result')])
    expect((decode(text) as [Uint8Array])[0].buffer.byteLength).toBe(5)
})

test.each(['state', 'initial'])("a view in the %s keeps its buffer's layout", (name) => {
  const view = Uint16Array.of(1, 2, 3, 4).subarray(1, 2)
  const copy = decode(encode(view, name)) as Uint16Array
  expect(copy.byteOffset).toBe(2)
  expect(new Uint16Array(copy.buffer)).toEqual(Uint16Array.of(0, 2, 0, 0))
})

test.each(['command', 'state'])(
  'a buffer that is itself in a %s stays whole',
  (name) => {
    const view = Uint8Array.of(1, 2, 3).subarray(1, 2)
    const value = [view, view.buffer, Uint8Array.of(4, 5).subarray(1)] as const
    const [copy, buffer, other] = decode(encode(value, name)) as typeof value
    expect(copy.buffer).toBe(buffer)
    expect(new Uint8Array(buffer)).toEqual(Uint8Array.of(1, 2, 3))
    expect(new Uint8Array(other.buffer)).not.toContain(4)
  },
)

test('a command may have a view of shared memory', () => {
  const view = new Uint8Array(new SharedArrayBuffer(2)).fill(7)
  expect(decode(encodeCommand(view))).toEqual(Uint8Array.of(7, 7))
})

test('hidden bytes still count in a machine ID, and old text still has them', () => {
  const initial = { view: Uint8Array.of(1, 2, 3).subarray(1, 2) }
  expect(machineId({ ...counter, initial })).toBe('counter:28415be060df')
  const text = '1:[["Uint8Array",1,1,1],["ArrayBuffer","AQID"]]'
  const { buffer } = decode(text) as Uint8Array
  expect(new Uint8Array(buffer)).toEqual(Uint8Array.of(1, 2, 3))
})

test('a hash ignores sharing and the order of fields, and nothing else', () => {
  const ring = () => {
    const node = { text: 'x'.repeat(300), next: {} }
    return Object.assign(node, { next: node })
  }
  const shared = ring()
  expect(hashOf([shared, [shared]])).toBe(hashOf([ring(), [ring()]]))
  expect(hashOf({ a: 1, b: 2 })).toBe(hashOf({ b: 2, a: 1 }))
  const long = (first: number) => [first, ...Array(2000).fill(0)]
  const distinct = [
    ...[1, '1', 1n, null, undefined, '\ud800', '\ud801', /a/, /a/i, {}, [], Array(1)],
    ...[[1, 2], [2, 1], ['1,2'], { 0: 1, 1: 2 }, new Set([1, 2]), new Set([2, 1])],
    ...[
      new Map([[1, 2]]),
      new Map([[1, 3]]),
      new Date(0),
      new Date(1),
      long(0),
      long(1),
    ],
    ...[Uint8Array.of(1), Uint8Array.of(2), Int8Array.of(1), Uint8Array.of(1).buffer],
  ]
  expect(new Set(distinct.map(hashOf)).size).toBe(distinct.length)
})

test('the hash of a state that takes many steps is pinned too', () => {
  const keys = Array.from({ length: 11_001 }, (_, i) => [`k${(i * 7919) % 11_001}`, i])
  const bytes = new Uint8Array(2_500_000).fill(7, 1_999_999)
  expect(hashOf([Object.fromEntries(keys), bytes, chain(990)])).toBe(
    'w3SDh5F8sMTX-xhaJgTL5C',
  )
})

test('hashing visits a shared object once', () => {
  const diamonds = Array.from({ length: 60 }).reduce((each) => [each, each], null)
  expect(runToEnd(hashState({ diamonds })).size).toBeLessThan(1000)
})

test('a snapshot keeps a long, deep and cyclic state as it was when it began', () => {
  const state = { count: 0, text: '😀.'.repeat(40_000), deep: chain(1000), self: {} }
  state.self = state
  const source = new MachineStore(counter, encode(state, ''))
  const chunks = new Sessions(undefined, source).snapshot(100)
  source.execute(encode(1, ''))
  const target = new MachineStore(counter, encode({}, ''))
  const sessions = new Sessions(undefined, target)
  for (const chunk of chunks) sessions.restore(Buffer.from(chunk).toString(), sessions)
  expect(encode(target.state, '')).toBe(encode(state, ''))
})
