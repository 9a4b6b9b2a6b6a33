/** Reading the history formats that Jepsen writes. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { parseEdn, parseFlatMap } from '../../../src/linearizability/read/edn-values.ts'
import { readHistory } from '../../../src/linearizability/read/read.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { check, verdictOf } from '../verdict.ts'

const folder = sharedTempFolder()

function readText(text: string) {
  const file = join(folder, 'history')
  writeFileSync(file, text)
  return readHistory(file)
}

async function checkText(text: string) {
  const { history, model, left } = await readText(text)
  const { verdict } = check(history, { model, maxSteps: 1_000_000 })
  return { verdict, operations: history.operations, left }
}

/** A client's or a nemesis's event: process, type, function, value. */
type Row = readonly [
  process: number | ':nemesis',
  type: string,
  f: string,
  value: string,
  error?: string,
]

const edn = ([process, type, f, value]: Row, index: number) =>
  `{:type :${type}, :f :${f}, :value ${value}, :time ${index + 1}000000, :process ${process}}`
const toColumns = ([process, type, f, value, error]: Row) =>
  [process, `:${type}`, `:${f}`, value, ...(error ? [error] : [])].join('\t')

/** Jepsen prints these first. Several lines resemble events. */
const SETTINGS = [
  '{:name "sample"',
  ' :first {:type :invoke :f :read}',
  ' :generator (sample.Mix',
  '  [{:f #{:nemesis},',
  '    :gen nil}',
  '   {:type :invoke, :f :write, :value 9, :process 0}',
  '   {"f": 1}])}',
]

/** A serializer for each format. */
const FORMATS: Record<string, (rows: readonly Row[]) => string> = {
  'one EDN map per line': (rows) => rows.map(edn).join('\n'),
  'one tagged EDN map per line': (rows) =>
    rows.map((row, i) => `#jepsen.history.Op${edn(row, i)}`).join('\n'),
  'a single-line EDN vector': (rows) => `[${rows.map(edn).join(' ')}]`,
  'a multi-line EDN vector': (rows) =>
    `; of a run\n[\n${rows.map(edn).join(',\n\n').replaceAll(', :f', ',\n  :f')}\n]\n`,
  'EDN after another map': (rows) => ['{:time 60}', ...rows.map(edn)].join('\n'),
  'an EDN list': (rows) => `(${rows.map(edn).join('\n ')})\n`,
  'history.txt': (rows) => rows.map(toColumns).join('\r\n'),
  'an old jepsen.log': (rows) =>
    rows.map((row) => `INFO  jepsen.util - ${toColumns(row)}`).join('\n'),
  'a current jepsen.log': (rows) =>
    [
      '2024-05-01 10:00:00,000{GMT}\tINFO\t[main] jepsen.core: Running test',
      ...SETTINGS,
      ...rows.map(
        (row, i) =>
          `2024-05-01 10:00:00,${100 + i}{GMT}\tINFO\t[jepsen worker ${row[0]}] ` +
          `jepsen.util: ${toColumns(row)}`,
      ),
    ].join('\n'),
}

FORMATS['a colored jepsen.log'] = (rows) =>
  rows
    .map((row) => `\u001b[34mINFO\u001b[0m  jepsen.util - ${toColumns(row)}`)
    .join('\n')

const WRITE_AND_READ: readonly Row[] = [
  [0, 'invoke', 'write', '3'],
  [':nemesis', 'info', 'start', '{"n1" :killed}'],
  [0, 'ok', 'write', '3'],
  [1, 'invoke', 'read', 'nil'],
  [1, 'ok', 'read', '3'],
]
const STALE_READ: readonly Row[] = [
  ...WRITE_AND_READ.slice(0, 4),
  [1, 'ok', 'read', 'nil'],
]
const IMPOSSIBLE_CAS: readonly Row[] = [
  ...WRITE_AND_READ,
  [0, 'invoke', 'cas', '[5 6]'],
  [0, 'ok', 'cas', '[5 6]'],
]
const INDEPENDENT_KEYS: readonly Row[] = [
  [0, 'invoke', 'write', '["a" 1]'],
  [0, 'ok', 'write', '["a" 1]'],
  [1, 'invoke', 'write', '["b" 2]'],
  [1, 'ok', 'write', '["b" 2]'],
  [0, 'invoke', 'read', '["a" nil]'],
  [0, 'ok', 'read', '["a" 1]'],
  [0, 'invoke', 'cas', '["a" [1 7]]'],
  [0, 'ok', 'cas', '["a" [1 7]]'],
]
const CROSS_KEY_READ: readonly Row[] = [
  ...INDEPENDENT_KEYS,
  [0, 'invoke', 'read', '["b" nil]'],
  [0, 'ok', 'read', '["b" 7]'],
]

describe.each(Object.entries(FORMATS))('%s', (_, serialize) => {
  test.each([
    ['a read of the latest write', WRITE_AND_READ, 'linearizable'],
    ['a stale read', STALE_READ, 'not linearizable'],
    ['an impossible compare-and-swap', IMPOSSIBLE_CAS, 'not linearizable'],
    ['independent keys', INDEPENDENT_KEYS, 'linearizable'],
    ['a read of another key’s value', CROSS_KEY_READ, 'not linearizable'],
  ])('checks %s', async (_, rows, expected) => {
    const { verdict, left } = await checkText(serialize(rows))
    expect(verdict).toBe(expected)
    expect(left.missing).toBeNull()
  })
})

test('a write with an unknown outcome can take effect late', async () => {
  const rows: Row[] = [
    [0, 'invoke', 'write', '3'],
    [0, 'info', 'write', '3', 'indeterminate'],
    [1, 'invoke', 'read', 'nil'],
    [1, 'ok', 'read', 'nil'],
    [1, 'invoke', 'read', 'nil'],
    [1, 'ok', 'read', '3'],
  ]
  const readsSwapped = [...rows.slice(0, 2), ...rows.slice(4), ...rows.slice(2, 4)]
  for (const serialize of Object.values(FORMATS)) {
    expect((await checkText(serialize(rows))).verdict).toBe('linearizable')
    expect((await checkText(serialize(readsSwapped))).verdict).toBe('not linearizable')
  }
})

test('a compare-and-swap that failed with an error reveals nothing', async () => {
  const rows = (error?: string): Row[] => [
    ...WRITE_AND_READ,
    [0, 'invoke', 'cas', '[3 4]'],
    [0, 'fail', 'cas', '[3 4]', ...(error ? [error] : [])] as unknown as Row,
  ]
  const serialize = FORMATS['an old jepsen.log'] as (rows: readonly Row[]) => string
  expect((await checkText(serialize(rows(':connection-refused')))).verdict).toBe(
    'linearizable',
  )
  expect((await checkText(serialize(rows()))).verdict).toBe('not linearizable')
})

test.each([
  ['0\t:invoke\t:write\t3\n0\t:ok\t:wri\n', 'line 2 has only part of an operation'],
  ['0\t:invoke\t:write\t[3\n0\t:invoke\t:write\t3\n', 'line 1 has only part of'],
  ['{:type :invoke, :f :write, :value 3, :process 0}\n{:type :ok, :f', 'line 2 ends in'],
  ['[{:type :invoke, :f :write, :value 3, :process 0}\n', 'line 1 ends in the middle'],
])('%j is reported as possibly incomplete', async (text, reason) => {
  expect((await checkText(text)).left.missing).toContain(reason)
})

test('lines without an operation are counted', async () => {
  const log = `INFO  jepsen.core - begins\n${FORMATS['an old jepsen.log']?.(WRITE_AND_READ)}\nat x.y\n`
  const { left } = await checkText(log)
  expect(left).toEqual({ count: 2, first: 1, missing: null })
})

test('settings of any shape never change a log’s verdict', () => {
  const log = STALE_READ.map(toColumns)
  const property = fc.property(fc.shuffledSubarray(SETTINGS), (settings) => {
    expect(verdictOf([...settings, ...log].join('\n'))).toBe('not linearizable')
  })
  fc.assert(property, seeded(50))
})

test.each(['{:key 1}', '[0 1 :ok :a :b]'])(
  'the first event may have %s on a line',
  (value) => {
    const write = (type: string) =>
      `{:value\n${value}\n:type :${type} :f :write :process 0}`
    expect(verdictOf(`${write('invoke')}\n${write('ok')}`)).toBe('linearizable')
  },
)

test('an error before the first completion names its own line', async () => {
  const lines = WRITE_AND_READ.map(edn)
  await expect(checkText(lines.with(1, '[7]').join('\n'))).rejects.toThrow('history:2: ')
})

test('a number that JavaScript would round is rejected', async () => {
  const text = '0\t:invoke\t:write\t9007199254740993\n'
  await expect(checkText(text)).rejects.toThrow('write it as a string')
})

const arbitraryRows = fc
  .array(
    fc.record({
      process: fc.integer({ min: 0, max: 3 }),
      f: fc.constantFrom('read', 'write', 'cas'),
      value: fc.integer({ min: 0, max: 2 }),
      outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
    }),
    { minLength: 1, maxLength: 8 },
  )
  .map((generated) =>
    // Sequential: each operation returns before the next is invoked.
    generated.flatMap(({ process, f, value, outcome }, i): Row[] => {
      const text = f === 'cas' ? `[${value} 1]` : `${value}`
      const processId = outcome === 'info' ? 100 + i : process
      // In a log, a failure without an error would also assert a mismatch.
      const error = outcome === 'ok' ? [] : ['refused']
      return [
        [processId, 'invoke', f, f === 'read' ? 'nil' : text],
        [processId, outcome, f, text, ...error] as unknown as Row,
      ]
    }),
  )

testAtSizes(
  'every format yields the same operations',
  { quick: 10, full: 200 },
  async (runs) => {
    const property = fc.asyncProperty(arbitraryRows, async (rows) => {
      const results = []
      for (const serialize of Object.values(FORMATS))
        results.push((await readText(serialize(rows))).history.operations)
      for (const operations of results) expect(operations).toEqual(results[0])
    })
    await fc.assert(property, seeded(runs))
  },
)

const ednField = fc
  .tuple(
    fc.constantFrom(':f', ':value', ':a-b', ':constructor', ':f', ':a/b', '"f"'),
    fc.constantFrom(' ', ' ', ' ', ' ', ' ', ''),
    fc.oneof(
      {
        weight: 6,
        arbitrary: fc.constantFrom('nil', '0', '12', ':ok', '""', '"a :b 1}"'),
      },
      fc.constantFrom('nils', '012', '-1', '1.5', '1N', ':a.b', '"a\\"b"', '[1]', '"'),
    ),
    fc.constantFrom(', ', ', ', ' ', ' ', ' ', ' ;', '} {'),
  )
  .map((parts) => parts.join(''))

test('the fast path for flat maps agrees with the EDN library, or declines', () => {
  const lines = fc
    .array(ednField, { minLength: 1, maxLength: 3 })
    .map((fields) => `{${fields.join('').replace(/,? $/, '}')}`)
  const fastPathOutcomes = new Set<boolean>()
  const property = fc.property(lines, (line) => {
    const fields = parseFlatMap(line)
    fastPathOutcomes.add(fields !== null)
    const names = line.match(/:[a-z-]+ /g) ?? []
    // EDN forbids duplicate keys.
    if (fields && new Set(names).size === names.length)
      expect([fields]).toEqual(parseEdn(line))
  })
  fc.assert(property, seeded(500))
  expect(fastPathOutcomes.size).toBe(2)
})

test('a map inside another value is not an event', async () => {
  const text = '{:type :invoke, :f :write, :process 0, :value\n{:type :ok}\n}\n'
  const { operations } = await checkText(text)
  expect(operations).toMatchObject([{ value: { type: { '#keyword': 'ok' } } }])
})
