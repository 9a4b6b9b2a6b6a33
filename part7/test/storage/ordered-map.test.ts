/** The behavior that we rely on from the B-tree library. */
import { expect, test } from 'vitest'
import { createOrderedMap } from '../../src/ordered-map.ts'

test('keys are sorted by code unit', () => {
  const texts = ['b', 'B', 'ä', 'a', '', '10', '9', '\uffff', '😀']
  const map = createOrderedMap<number>()
  for (const [i, text] of texts.entries()) map.set(text, i)
  expect([...map.keys()]).toEqual([...texts].sort())
})

test('iteration can start at any key', () => {
  const map = createOrderedMap<number>()
  for (let i = 0; i < 1_000; i += 1) map.set(`${1_000 + i}`, i)
  expect([...map.entries('1997')].map(([, i]) => i)).toEqual([997, 998, 999])
  expect([...map.entries('19965')].map(([, i]) => i)).toEqual([997, 998, 999])
  expect([...map.entries('2')]).toEqual([])
})

test('a clone and its original are independent', () => {
  const map = createOrderedMap<string>()
  for (let i = 0; i < 1_000; i += 1) map.set(`${i}`, 'before')
  const clone = map.clone()
  for (let i = 0; i < 1_000; i += 2) map.delete(`${i}`)
  for (let i = 1; i < 1_000; i += 2) map.set(`${i}`, 'after')
  map.set('new', 'new')
  expect([...clone.values()]).toEqual(Array.from({ length: 1_000 }, () => 'before'))
  clone.set('5', 'of the clone')
  expect(map.get('5')).toBe('after')
  expect([map.size, clone.size]).toEqual([501, 1_000])
})

test('iterating over a clone is unaffected by concurrent writes', () => {
  const map = createOrderedMap<string>()
  for (let i = 0; i < 1_000; i += 1) map.set(`${i}`, 'before')
  const visited: string[] = []
  for (const value of map.clone().values()) {
    visited.push(value)
    map.set(`${visited.length}`, 'after')
    map.delete(`${1_000 - visited.length}`)
  }
  expect(visited).toEqual(Array.from({ length: 1_000 }, () => 'before'))
})
