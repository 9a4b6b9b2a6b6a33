import nodeCrypto from 'node:crypto'
import { expect, onTestFinished, test } from 'vitest'
import { MachineStore, toOperation } from '../../../src/library/replica/machine-store.ts'
import { stampsFor, withStamp } from '../../../src/library/replica/stamp.ts'
import { encode } from '../../../src/library/replica/values/encoding.ts'

const stampWith = (dots: string) => `loyw3v5n${dots}1x2y3z4w5v`
const STAMP = stampWith('.')
const TIME = 1_700_000_000_123

test('what a stamp yields never changes, since logs depend on it', () => {
  const read = () => [
    Date.now(),
    Date.parse(new Date().toISOString()),
    Date.parse(Date()),
    Math.random(),
    Math.random(),
  ]
  expect(withStamp(STAMP, read)).toMatchInlineSnapshot(`
    [
      1700000000123,
      1700000000123,
      1700000000000,
      0.015364530264592058,
      0.6890979985964107,
    ]
  `)
  const readNew = () => [Date.now(), Math.random(), Date.parse(Date()) < TIME]
  expect(
    ['..', '...'].map((dots) => withStamp(stampWith(dots), readNew)),
  ).toMatchInlineSnapshot(`
    [
      [
        1700000000123,
        0.3576579804582951,
        false,
      ],
      [
        1700000000123,
        0.15022574175201875,
        true,
      ],
    ]
  `)
})

test.each([
  ['(s) => { s.at = new Date() }', true],
  ['s=>{s.at=new Date}', true],
  ['s=>s.push(+new Date,1)', true],
  ['(s) => {\n  s.at = new Date\n  return s }', true],
  ['(s) => s.push(new globalThis.Date( ))', true],
  ['(s) => s.push(Date())', true],
  ['(s, c) => s.push(new Date(c.due), new Date(Date.now()))', false],
  ['(s, c) => s.push(new Date(\n  c.due,\n))', false],
  ['(s, c) => c.due.getDate() + toDate() + new DateRange()', false],
  ['(s, c) => c.due.constructor === Date', false],
  ['(s, c) => { /* Make a new Date for it. */ }', false],
])('in %j, `Date` is replaced: %s', (source, isReplaced) => {
  const original = Date
  expect(withStamp(stampsFor(source)(), () => Date !== original)).toBe(isReplaced)
})

test('crypto.randomUUID throws in a new entry, and only there', () => {
  let kept = () => ''
  for (const owner of [crypto, nodeCrypto]) {
    const draw = () => {
      kept = owner.randomUUID
      return owner.randomUUID()
    }
    expect(withStamp(STAMP, draw)).toHaveLength(36)
    for (const source of ['() => 1', '() => new Date()'])
      expect(() => withStamp(stampsFor(source)(), draw)).toThrow('ID in the command')
    expect([kept(), draw()].map((id) => id.length)).toEqual([36, 36])
  }
})

test('a program may protect Date.prototype', () => {
  const allowWrites = (writable: boolean) =>
    void Object.defineProperty(Date.prototype, 'constructor', { writable })
  allowWrites(false)
  onTestFinished(() => allowWrites(true))
  for (const dots of ['.', '..', '...'])
    expect(withStamp(stampWith(dots), () => Date.now())).toBe(TIME)
})

test('every server and replay gets the same values, and every command new ones', () => {
  const startedAt = Date.now()
  const apply = (state: object) => (state as unknown[]).push([Date.now(), Math.random()])
  const log = [1, 2].map(() => toOperation(encode(null, ''), stampsFor(apply)()))
  const [a, b] = [0, 1].map(() => {
    const store = new MachineStore({ name: 'a', initial: [], apply }, encode([], ''))
    for (const [i, operation] of log.entries()) store.apply(operation, i + 1)
    return store.state as [[number, number], [number, number]]
  })
  expect(a).toEqual(b)
  expect(a?.[0][0]).toBeGreaterThanOrEqual(startedAt)
  expect(a?.[0][1]).not.toBe(a?.[1][1])
})

test('Dates work as usual, and the real sources return even after a throw', () => {
  const sources = () => [Date, Date.now, Math.random, Date.prototype.constructor]
  const [before, outside] = [sources(), new Date(5)]
  let kept = Date.now
  const work = () => {
    class Deadline extends Date {}
    kept = Date.now
    expect([+new Date(5), +new Date(undefined as never), Date.UTC(1970)]).toEqual([
      5,
      NaN,
      0,
    ])
    expect([outside instanceof Date, outside.constructor === Date]).toEqual([true, true])
    expect([new Deadline() instanceof Deadline, +new Deadline()]).toEqual([true, kept()])
    throw new Error('no')
  }
  expect(() => withStamp(STAMP, work)).toThrow(/^no$/)
  expect(sources()).toEqual(before)
  expect(kept()).toBeGreaterThan(1.71e12)
  expect(withStamp('command', sources)).toEqual(before)
})

test('a loop that waits for the clock ends', () => {
  const spin = () => {
    const end = Date.now() + 3
    let turns = 0
    while (Date.now() < end && turns < 1e6) turns += 1
    return turns
  }
  expect(withStamp(STAMP, spin)).toBe(29_999)
})
