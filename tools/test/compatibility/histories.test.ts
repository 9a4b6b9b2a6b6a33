/** Programs that use the history readers of any release keep working. */
import { AutoDetectSource } from 'tools/histories/detect-format'
import { EdnSource, firstValueIn } from 'tools/histories/edn'
import { eventsOf } from 'tools/histories/jepsen'
import { holdsOperation, JepsenLogSource } from 'tools/histories/jepsen-log'
import { NdjsonSource } from 'tools/histories/ndjson'
import { historyFrom, inFile } from 'tools/histories/read'
import { type HistorySource, nothingLeftOut } from 'tools/histories/source'
import { expect, test } from 'vitest'

const WRITE = '{"process": 0, "type": "invoke", "f": "write", "value": 1}'

test.each([
  [EdnSource, '{:process 0 :type :invoke :f :write :value 1}'],
  [JepsenLogSource, '0\t:invoke\t:write\t1'],
  [NdjsonSource, WRITE],
])('historyFrom reads from %o', (Source, line) => {
  const source = new Source()
  source.take(line, 1)
  expect(source.finish()).toMatchObject([
    { event: { f: 'write', value: 1 }, place: ':1', fields: { f: 'write' }, line: 1 },
  ])
  expect(source.initial('kv')).toBe(Source === EdnSource ? '' : null)
  expect(historyFrom('file', source, null)).toMatchObject({
    history: { operations: [{ f: 'write', value: 1 }] },
    model: 'register',
    left: { count: 0 },
  })
})

test('the deprecated history helpers keep their results', () => {
  expect(firstValueIn('[:a (1 2N)] 3')).toEqual(['a', [1, '2']])
  expect(firstValueIn('[[1')).toBeUndefined()
  expect(['0 :ok :read 1', 'hello'].map(holdsOperation)).toEqual([true, false])
  expect(() => inFile('file', ':7', () => JSON.parse('{'))).toThrow(/^file:7: /)
  expect(
    eventsOf([{ type: 'invoke', process: 0, f: 'write', value: ['k', 1], line: 3 }]),
  ).toMatchObject([{ event: { key: 'k', value: 1 }, place: ':3' }])
})

test('historyFrom reads from a source that has only raw events', () => {
  const source = new AutoDetectSource()
  source.take(WRITE, 1)
  expect(historyFrom('file', source, null).history.operations).toHaveLength(1)
})

test('historyFrom uses the events and the initial value of a caller’s source', () => {
  const source = new NdjsonSource()
  source.take(WRITE, 1)
  const editedSource = (change: object): HistorySource => ({
    take() {},
    finish: () =>
      source
        .finish()
        .map((record) => ({ ...record, event: { ...record.event, ...change } })),
    initial: (model) => model,
    left: nothingLeftOut(),
  })
  expect(historyFrom('file', editedSource({ f: 'put' }), null)).toMatchObject({
    history: { operations: [{ f: 'put', value: 1 }], initial: 'kv' },
    model: 'kv',
  })
  expect(() => historyFrom('file', editedSource({ f: 'frob' }), null)).toThrow(
    'file:1: f is frob',
  )
  source.initial = () => 7
  expect(historyFrom('file', source, null).history.initial).toBe(7)
})

test('a log’s events omit the nemesis, split tuples and mark a mismatch', () => {
  const source = new JepsenLogSource()
  const lines = [
    ':nemesis :info :start nil',
    '0 :invoke :cas [5 [1 2]]',
    '0 :fail :cas [5 [1 2]]',
  ]
  for (const [i, line] of lines.entries())
    source.take(`INFO jepsen.util - ${line}`, i + 1)
  expect(source.finish().map(({ event }) => event)).toMatchObject([
    { type: 'invoke', key: '5', value: [1, 2] },
    { type: 'ok', key: '5', answer: { held: false } },
  ])
})
