import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { RunEvent } from '../../../src/base/events/event.ts'
import {
  describeMatchedRequest,
  RequestIndex,
} from '../../../src/base/testlog/requests.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { PackedStrings } from '../../../src/visualizer/model/string-table.ts'
import { Column, EncodedTextColumn } from '../../../src/visualizer/pack/columns.ts'
import { RowTexts } from '../../../src/visualizer/pack/row-texts.ts'
import { summarizeEvent } from '../../../src/visualizer/wording/event-summary.ts'
import { shortLabel } from '../../../src/visualizer/wording/short-labels.ts'

/** Few choices each, so that rows often repeat or nearly repeat an earlier one. */
const fields = fc.dictionary(
  fc.constantFrom('entries', 'success'),
  fc.constantFrom<unknown>(
    true,
    null,
    [],
    {},
    [{ command: 'x' }],
    [{ command: 'y' }],
    [{ command: ['x'] }],
  ),
  { noNullPrototype: true },
)
const peer = fc.constantFrom(0, 1)
const rows = fc.record({
  event: fc.constantFrom('send', 'receive', 'drop'),
  msg: fc.constantFrom('a', 'b'),
  rpc: fc.record({
    id: fc.constant('1'),
    method: fc.constantFrom('AppendEntries', 'RequestVote'),
    kind: fc.constantFrom('request' as const, 'reply' as const),
    from: peer,
    to: peer,
    args: fields,
  }),
  state: fields,
  prefix: fc.constantFrom('', '', '[9] '),
})

function readBack({ numbers, texts }: EncodedTextColumn): string[] {
  const strings = new PackedStrings(Buffer.concat(texts.parts), texts.lengths.toArray())
  return Array.from(numbers.toArray(), (number) => strings.get(number))
}

test('a text column keeps more strings than it remembers, and stores a run once', () => {
  const texts = Array.from({ length: 3000 }, (_, i) => '€'.repeat(i % 7) + (i % 1500))
  const rows = texts.flatMap((text) => [text, '', text])
  const column = new EncodedTextColumn()
  for (const text of rows) column.push(text)
  expect(readBack(column)).toEqual(rows)
  expect(column.texts.lengths.length).toBe(1 + texts.length)
})

test('a row has the same texts whether or not they were cached', () => {
  const context = { changeAt: () => null, tellsSaved: false }
  const property = fc.property(fc.array(rows, { minLength: 100 }), (inputRows) => {
    const texts = new RowTexts(true, context.changeAt)
    const { short, summary, message, state: states } = texts
    const requests = new RequestIndex()
    const expected = inputRows.map(({ prefix, state, ...rest }) => {
      const event: RunEvent = { time: 0, test: '', ...rest }
      texts.add(event, prefix, state)
      const label = prefix + shortLabel(event, context)
      const request = requests.add(event)
      const summary = [summarizeEvent(event), describeMatchedRequest(event, request)]
      return [
        label,
        summary.filter(Boolean).join(', '),
        prefix + event.msg,
        JSON.stringify(state),
      ]
    })
    const columns = [short, summary, message, states].map(readBack)
    const actual = inputRows.map((_, row) => columns.map((column) => column[row]))
    expect(actual).toEqual(expected)
  })
  fc.assert(property, seeded(20))
})

test('a column keeps long stretches of zeros, also at its end', () => {
  const values = Array.from({ length: 300 }, (_, i) => (i === 16 || i === 128 ? -i : 0))
  const column = new Column()
  for (const value of values) column.push(value)
  expect(values.map((_, i) => column.at(i))).toEqual(values)
  expect([...column.toArray()]).toEqual(values)
})

test.each([
  [
    { f: 'append', value: 'b ', answer: { held: true, version: 4, previous: '' } },
    'added "b " at version 4, previously ""',
  ],
  [
    { f: 'delete', if: { version: 1 }, answer: { held: false, version: 3 } },
    'condition not met (if version 1), the key is at version 3',
  ],
  [
    { f: 'get', answer: { value: null, previous: null, shard: 2 } },
    'the key is absent, shard 2',
  ],
  [
    { event: 'append', entries: [{ command: '3' }, { command: null }] },
    '+2 [“3”; no-op]',
  ],
])('a row puts %j into words', (fields, text) => {
  expect(summarizeEvent({ event: 'return', ...fields } as never)).toBe(text)
})
