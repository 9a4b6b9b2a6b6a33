/** The corners of docs/histories.md that the differential test does not generate. */
import { expect, test } from 'vitest'
import { checkHistory, type HistoryRow } from '../../../src/library/package/api.ts'
import { parseInitial } from '../../../src/linearizability/read/initial-value.ts'
import { verdictOf } from '../verdict.ts'

function ednCall(f: string, input: string, output = input): string {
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
  const write = ednCall('write', value)
  expect(verdictOf(write + ednCall('read', 'nil', same))).toBe('linearizable')
  expect(verdictOf(write + ednCall('read', 'nil', other))).toBe('not linearizable')
})

test.each([
  ['must be invoked with a value', ednCall('put', '', '1')],
  ['completes with false', ednCall('cas', '[1 2]', 'false')],
  ['does not implement append', ednCall('write', '1') + ednCall('append', '"a"')],
  ['strings and numbers only', ednCall('put', '[1]') + ednCall('append', '"a"')],
  ['strings and numbers only', ednCall('append', '1') + ednCall('get', '', '[1]')],
  ['too large', ednCall('write', '{:id 9007199254740993}')],
  ['tuples or plain arrays', ednCall('write', '[1 2]') + ednCall('read', '[1 2]')],
  ['but this one does not', ednCall('write', '2') + ednCall('read', '[1 nil]', '[1 2]')],
  ['but had invoked', ednCall('read', '[1 nil]', '[2 nil]')],
])('rejects a history with "%s"', (message, text) => {
  expect(() => verdictOf(text)).toThrow(message)
})

test('a truncated first event is not mistaken for noise', () => {
  expect(verdictOf(`0 :type :invoke :f :write}\n${ednCall('read', '', '1')}`)).toBe(
    'unknown',
  )
})

test('a missing EDN key reads as either nil or "", but not both', () => {
  const [empty, nil] = [ednCall('get', '', '""'), ednCall('get', '', 'nil')]
  expect(verdictOf(empty)).toBe('linearizable')
  expect(verdictOf(nil)).toBe('linearizable')
  expect(verdictOf(empty + nil)).toBe('not linearizable')
  expect(verdictOf(empty, null)).toBe('not linearizable')
})

const EMPTY_STRING = '""'

test.each([
  ['a get and a cas', ednCall('get', '', EMPTY_STRING) + ednCall('cas', '["" "a"]')],
  ['a cas alone', ednCall('cas', '["" "a"]') + ednCall('get', '', '"a"')],
  [
    'a pending cas',
    `{:process 1 :type :invoke :f :cas :value ["" "a"]}\n${ednCall('get', '', '"a"')}`,
  ],
  [
    'a get before a delete',
    ednCall('get', '', EMPTY_STRING) + ednCall('delete', '') + ednCall('get', '', 'nil'),
  ],
])('%s shows that a missing EDN key reads as ""', (_, text) => {
  expect(verdictOf(text)).toBe('linearizable')
  expect(verdictOf(text, null)).toBe('not linearizable')
})

test.each([
  ['a get', ednCall('get', '', 'nil')],
  ['a cas', ednCall('cas', '[nil "a"]')],
])('%s shows that keys start out absent, although "" is read later', (_, first) => {
  expect(
    verdictOf(first + ednCall('put', EMPTY_STRING) + ednCall('get', '', EMPTY_STRING)),
  ).toBe('linearizable')
})

function callRows(f: string, value?: unknown, result?: unknown): HistoryRow[] {
  return [
    { type: 'invoke', process: 1, f, value },
    { type: 'ok', process: 1, f, value: result },
  ]
}

test.each([
  ['without a value', [], undefined, callRows('put', 'a')],
  [
    'ignored',
    [...callRows('put', 'a'), ...callRows('put', 'b', 'a')],
    'b',
    callRows('put', 'c'),
  ],
  ['ignored', callRows('put', 'a', 7), 'a', callRows('delete')],
  ['ignored', callRows('put', 'a', new Map()), 'a', callRows('put', 'b')],
  [
    'ignored',
    [...callRows('put', 'a'), ...callRows('append', 'b', 'ab')],
    'ab',
    callRows('append', 'c'),
  ],
  [
    'ignored',
    [...callRows('put', 0), ...callRows('cas', [0, 1], 0)],
    1,
    callRows('put', 0),
  ],
  [
    'ignored',
    [...callRows('put', false), ...callRows('cas', [false, 1], false)],
    1,
    callRows('put', 0),
  ],
  [
    'as text',
    [...callRows('put', 1), ...callRows('append', 2, 2)],
    '12',
    callRows('append', 3),
  ],
])(
  'a lenient reading is noted as "%s", and still finds a lost write',
  (note, before, value, lostWrite) => {
    const read = callRows('get', undefined, value)
    expect(checkHistory([...before, ...read])).toEqual({
      verdict: 'linearizable',
      explanation: [],
      notes: [expect.stringContaining(note)],
    })
    expect(checkHistory([...before, ...lostWrite, ...read]).verdict).toBe(
      'not linearizable',
    )
  },
)

test.each(['a', null, undefined, true, 'OK'])(
  'a put that returns %j needs no note',
  (result) => {
    expect(checkHistory(callRows('put', 'a', result))).not.toHaveProperty('notes')
  },
)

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
  const read = (value: unknown) => callRows('read', undefined, value)
  expect(checkHistory(read(4), 60_000).explanation.at(-1)).toContain('{ initial: 4 }')
  expect(checkHistory(read(4), { initial: 4 }).verdict).toBe('linearizable')
  expect(checkHistory([...read(4), ...read(5)]).explanation.join()).not.toContain(
    '{ initial',
  )
  expect(() => checkHistory(read(new Set([1])))).toThrow('not a JSON value')
})

test.each([
  [1, 2, '12'],
  [1, '', '1'],
  [0, 'a', '0a'],
  [-1.5, 0, '-1.50'],
  [false, 1, 'false1'],
])('a pending put of %j and append of %j explain %j', (base, suffix, text) => {
  const pending: HistoryRow[] = [
    { type: 'invoke', process: 2, f: 'put', value: base },
    { type: 'invoke', process: 3, f: 'append', value: suffix },
  ]
  const verdictAfterReading = (value: unknown) =>
    checkHistory([...pending, ...callRows('get', null, value)]).verdict
  expect(verdictAfterReading(text)).toBe('linearizable')
  expect(verdictAfterReading(12)).toBe('not linearizable')
})

test('a number is suggested as the initial value of a key with appends', () => {
  const rows = [...callRows('get', null, 1), ...callRows('append', 2)]
  expect(checkHistory(rows).explanation.at(-1)).toContain('{ initial: 1 }')
})

test.each(['"2026-03-02T10:00:00Z"', '#inst "2026-03-02"', 'nil'])(
  'a time of %s is ignored',
  (time) => {
    const timed = (text: string) => text.replaceAll('}', ` :time ${time} :version 1}`)
    const write = timed(ednCall('put', '1'))
    expect(verdictOf(write + timed(ednCall('get', '', '1')))).toBe('linearizable')
    expect(verdictOf(write + timed(ednCall('get', '', '2')))).toBe('not linearizable')
  },
)

test('an empty append recreates a key that a pending delete removed', () => {
  const pendingDelete = '{:process 1 :type :invoke :f :delete}\n'
  const rest = ednCall('append', '""') + ednCall('get', '', '""')
  expect(verdictOf(pendingDelete + rest, 'a')).toBe('linearizable')
  expect(verdictOf(rest, 'a')).toBe('not linearizable')
})
