import { expect, test } from 'vitest'
import { firstDifference } from '../../../src/library/simulate/difference.ts'

test.each<[unknown, unknown, string, string, string]>([
  [[1], [1, 2], 's[1]', 'missing', '2'],
  [{ x: 1, y: 2 }, { x: 1 }, 's.y', '2', 'missing'],
  [new Map([['k', [1]]]), new Map([['k', [2]]]), "s.get('k')[0]", '1', '2'],
  [{ x: 1, y: 1 }, { y: 1, x: 1 }, 'key 0 of s', "'x'", "'y'"],
])('%o and %o differ at %s', (left, right, path, a, b) => {
  expect(firstDifference(left, right, 's')).toEqual({ path, a, b })
  expect(firstDifference(left, structuredClone(left), 's')).toBeNull()
})

test('a shared object is compared with each of its counterparts', () => {
  const shared = { x: 1 }
  expect(firstDifference([shared, shared], [{ x: 1 }, { x: 2 }], 's')?.path).toBe(
    's[1].x',
  )
})

test('values that are displayed alike still differ', () => {
  const long = 'x'.repeat(500)
  expect(firstDifference([`${long}a`], [`${long}b`], 's')?.path).toBe('s[0]')
})
