/** The corners of docs/histories.md that the differential test does not generate. */
import { expect, test } from 'vitest'
import { parseInitial } from '../../src/histories/initial-value.ts'
import { checkHistory, type HistoryRow } from '../../src/package/api.ts'
import { verdictOf } from './verdict.ts'

function call(f: string, input: string, output = input): string {
  const event = (type: string, value: string) =>
    `{:process 0 :type :${type} :f :${f} ${value && `:value ${value}`}}\n`
  return event('invoke', input) + event('ok', output)
}

test.each([
  ['#{1 {:a 1 :b 2}}', '#{{:b 2 :a 1} 1}', '[1 {:a 1 :b 2}]'],
  [':a', ':a', '"a"'],
  ['{1 2, [3] 4}', '{[3] 4, 1 2}', '{"1" 2, [3] 4}'],
  ['(7N)', '[7]', '["7"]'],
  ['9007199254740993N', '9007199254740993N', '9007199254740992N'],
  ['#uuid "a"', '#uuid "a"', '#uuid "b"'],
])('%s equals %s but not %s', (value, same, other) => {
  const write = call('write', value)
  expect(verdictOf(write + call('read', 'nil', same))).toBe('linearizable')
  expect(verdictOf(write + call('read', 'nil', other))).toBe('not linearizable')
})

test.each([
  ['must have a value', call('get', '')],
  ['must be invoked with a value', call('put', '', '1')],
  ['different value', call('write', '1', '2')],
  ['different value', call('cas', '[1 2]', 'false')],
  ['does not implement append', call('write', '1') + call('append', '"a"')],
  ['strings only', call('put', '1') + call('append', '"a"')],
  ['too large', call('write', '{:id 9007199254740993}')],
  ['tuples or plain arrays', call('write', '[1 2]') + call('read', '[1 2]')],
  ['but this one does not', call('write', '2') + call('read', '[1 nil]', '[1 2]')],
  ['but had invoked', call('read', '[1 nil]', '[2 nil]')],
])('rejects a history with "%s"', (message, text) => {
  expect(() => verdictOf(text)).toThrow(message)
})

test('a truncated first event is not mistaken for noise', () => {
  expect(verdictOf(`0 :type :invoke :f :write}\n${call('read', '', '1')}`)).toBe(
    'unknown',
  )
})

test('a missing EDN key reads as either nil or "", but not both', () => {
  const [empty, nil] = [call('get', '', '""'), call('get', '', 'nil')]
  expect(verdictOf(empty)).toBe('linearizable')
  expect(verdictOf(nil)).toBe('linearizable')
  expect(verdictOf(empty + nil)).toBe('not linearizable')
  expect(verdictOf(empty, null)).toBe('not linearizable')
})

test.each([
  ['0', 0],
  ['"0"', '0'],
  ['', ''],
  ['nil', null],
  ['{:a [1]}', { a: [1] }],
  ['[1', undefined],
])('--initial %j means %j', (text, value) => {
  expect(parseInitial(text)).toEqual(value)
})

test('the API suggests an initial value only if that fixes the history', () => {
  const read = (value: unknown): HistoryRow[] => [
    { type: 'invoke', process: 'client', f: 'read' },
    { type: 'ok', process: 'client', f: 'read', value },
  ]
  expect(checkHistory(read(4), 60_000).explanation.at(-1)).toContain('{ initial: 4 }')
  expect(checkHistory(read(4), { initial: 4 }).verdict).toBe('linearizable')
  expect(checkHistory([...read(4), ...read(5)]).explanation.join()).not.toContain(
    'initial',
  )
  expect(() => checkHistory(read(new Set([1])))).toThrow('not a JSON value')
})

test('an empty append recreates a key that a pending delete removed', () => {
  const pendingDelete = '{:process 1 :type :invoke :f :delete}\n'
  const rest = call('append', '""') + call('get', '', '""')
  expect(verdictOf(pendingDelete + rest, 'a')).toBe('linearizable')
  expect(verdictOf(rest, 'a')).toBe('not linearizable')
})
