import { expect, test } from 'vitest'
import { checkHistory, type HistoryRow } from '../../../src/library/package/api.ts'

function call(f: string, value: unknown, fields: object = {}): HistoryRow[] {
  const row = { process: 'client', f, key: 'k', value, ...fields }
  return [
    { ...row, type: 'invoke' },
    { type: 'ok', ...row },
  ]
}

const failed = (f: string, value: unknown, key = 'k') =>
  call(f, value, { process: 'lost', type: 'fail', key })
const put = (value: unknown) => call('put', value)
const get = (value: unknown) => call('get', value)

/** The failed writes that the explanation of a violation names. */
function blamedWrites(calls: HistoryRow[][]): string | undefined {
  const { verdict, explanation } = checkHistory(calls.flat())
  expect(verdict).toBe('not linearizable')
  const hint = explanation.join('\n').match(/:fail \((.*)\).*timeout as :info/)
  return hint?.[1]?.replaceAll('process lost: ', '')
}

test.each([
  ['put k 2', [put(1), failed('put', 2), get(2)]],
  ['put k 3', [failed('put', 3), put(3), put(4), get(3)]],
  ['put k 4', [failed('put', 4), failed('put', 4), get(4), get('also wrong')]],
  ['put k 5', [failed('put', 5), call('cas', [5, 6])]],
  ['put k 6', [failed('put', 6), call('put', 7, { previous: 6 })]],
  ['put k 7', [failed('put', 7), call('list', [['k', 7]], { key: '' })]],
  ['put k 8', [failed('put', 8), call('get', 8, { stale: true, version: 1 })]],
  ['put k 9', [failed('put', 9), call('append', 0), get('90')]],
  ['put k {"a":1}', [failed('put', { a: 1 }), failed('put', { a: 2 }), get({ a: 1 })]],
  ['cas k [1,2]', [put(1), failed('cas', [1, 2]), failed('cas', [3, 2]), get(2)]],
  ['delete k', [put(1), failed('delete', null), get(null)]],
  ['append k "a"', [failed('append', 'a'), call('append', 'a'), get('aa')]],
  [
    'append k "a"; append k "c"',
    [failed('append', 'a'), call('append', 'b'), failed('append', 'c'), get('abc')],
  ],
])('a response that saw the failed %s names it', (writes, calls) => {
  expect(blamedWrites(calls)).toBe(writes)
})

const versioned = (f: string, key: string) => call(f, 1, { key, version: 1 })

test.each([
  ['of another value', [failed('put', 1), get(2)]],
  ['to another key', [failed('put', 1, 'other'), get(1)]],
  ['that began after the read', [get(1), failed('put', 1)]],
  ['that is only part of the value', [failed('append', 'a'), get('ab')]],
  ['that could not have matched', [put(1), failed('cas', [3, 2]), get(2)]],
  ['before a stale read', [failed('cas', [1, 2]), put(2), put(1), get(2)]],
  [
    'beside a reused version',
    [versioned('put', 'other'), failed('put', 1), put(1), versioned('get', 'k')],
  ],
])('a failed write %s is not blamed', (_, calls) => {
  expect(blamedWrites(calls)).toBeUndefined()
})

test('a violation in the first operation is explained by the initial value', () => {
  const rows = [...call('cas', [5, 6]), ...get(5)]
  expect(checkHistory(rows, { initial: 'a' }).explanation).toEqual([
    'the initial value for key "k" is "a", so no valid order can begin with',
    '  process client: cas k [5,6] → {"held":true}',
  ])
})
