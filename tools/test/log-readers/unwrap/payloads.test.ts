/** What one line prints, such as a command, never changes how the other lines are read. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { analyzeLogs } from '../saved-logs.ts'

const LAYOUTS: readonly ((id: number, text: string) => string)[] = [
  (id, text) => `2026-02-03 10:00:0${id},250 - Node-${id} - INFO - ${text}`,
  (id, text) => `2026/02/03 10:00:0${id} node${id} ${text}`,
  (id, text) => `2026-02-03T10:00:0${id}.250Z node${id} ${text}`,
  (id, text) => `[2026-02-03 10:00:0${id}] [server ${id}] ${text}`,
  (id, text) => `177011280${id}.25 peer-${id}: ${text}`,
  (id, text) => `0${id}2500 LOG1 S${id} ${text}`,
]
const WRAPPERS = ['', '', 'kv  | ', 'my logs/a.log:', 'Feb  3 10:00:01 box kv[7]: ']
const KEYS = 'ts time timestamp level msg message test Action term role node pid line'
const VALUES = [
  ...[9, 1770112801, '2026-02-03T10:00:01Z', 'tea', 'run', 'leader', { test: 'a' }],
  ...['became leader in term 9', '8e9e05c52164694d became leader at term 9'],
  ...['=== RUN   TestA', '--- FAIL: TestA (0.1s)', '10:00:00.5 [1] becomes Dead'],
]
const payload = fc.dictionary(
  fc.constantFrom(...KEYS.split(' ')),
  fc.constantFrom<unknown>(...VALUES),
  { minKeys: 1 },
)

async function readWith(
  layout: (typeof LAYOUTS)[0],
  extra: string[],
  at = 0,
  wrapper = '',
) {
  const linesOf = (id: number) =>
    [`Starting election for term ${id}`, 'Became leader'].map((text) => layout(id, text))
  const { verdict, times, rows, notes } = await analyzeLogs({
    'a.log': linesOf(1)
      .toSpliced(at, 0, ...extra)
      .map((line) => wrapper + line)
      .join('\n'),
    'b.log': linesOf(2).join('\n'),
  })
  expect(verdict.leaders).toHaveLength(2)
  return { verdict, times, rows, notes }
}

testAtSizes('a payload changes no other line', { quick: 6, full: 500 }, async (runs) => {
  const property = fc.asyncProperty(
    fc.constantFrom(...LAYOUTS),
    fc.constantFrom(...WRAPPERS),
    fc.constantFrom('Stored entry 7: ', 'stored ', 'cmd: ', 'data=', ''),
    fc.boolean(),
    fc.nat(2),
    payload,
    async (layout, wrapper, label, hasHeader, at, fields) => {
      // A time that is only a number must begin its line.
      fc.pre(wrapper === '' || layout(1, '').includes('10:00'))
      // With nothing before it, that is a record from Loki.
      fc.pre(hasHeader || label !== '' || !('line' in fields))
      const read = (value: object) => {
        const text = label + JSON.stringify(value)
        return readWith(layout, [hasHeader ? layout(1, text) : text], at, wrapper)
      }
      expect(await read(fields)).toEqual(await read({ key: 'tea' }))
    },
  )
  await fc.assert(property, seeded(runs))
})

test('neither do many payloads', async () => {
  for (const layout of LAYOUTS.slice(0, 3)) {
    const read = (fields: string) =>
      readWith(
        layout,
        [1, 2, 3].map((n) => layout(1, `entry: {${fields}: ${n}}`)),
      )
    expect(await read('"test": "a", "term": 1, "time"')).toEqual(await read('"n"'))
  }
})

test('a payload is no record even if other lines might be', async () => {
  const read = (key: string) =>
    readWith(LAYOUTS[0] as never, [
      ...['{"leader": 0}', '{"leader": 1}'],
      `2026-02-03 10:00:01,000 - INFO - Stored entry 7: {"${key}": 1}`,
    ])
  expect(await read('timestamp')).toEqual(await read('amount'))
})

test.each(['', 'my logs/node 1.log:', 'Feb  3 10:00:01 node1 kv: '])(
  'a JSON log behind "%s" may hold text and payloads',
  async (prefix) => {
    const record = (node: number) =>
      JSON.stringify({
        ...{ time: 1770112801000, node, term: 1, role: 'leader', msg: 'became leader' },
        command: node === 1 ? { test: 'a', Action: 'run' } : null,
      })
    const lines = ['10:00:00 node 1 starts as a follower', record(1), record(2)]
    const log = lines.map((line) => prefix + line).join('\n')
    expect((await analyzeLogs({ log })).verdict.violations).toEqual(['Election Safety'])
  },
)
