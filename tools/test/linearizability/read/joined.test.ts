/** Histories that were joined from several clients' files, or damaged by a crash. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkHistory, type HistoryRow } from '../../../src/library/package/api.ts'
import { buildHistoryPicture } from '../../../src/linearizability/check/picture.ts'
import { readHistory } from '../../../src/linearizability/read/read.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { check, verdictOf } from '../verdict.ts'

type Pair = [invocation: HistoryRow, completion: HistoryRow]

const write = (process: number, value: number, from: number, to: number): Pair => [
  { process, type: 'invoke', f: 'write', value, time: from },
  { process, type: 'ok', f: 'write', value, time: to },
]
const read = (process: number, value: number | null, from: number, to: number): Pair => [
  { process, type: 'invoke', f: 'read', value: null, time: from },
  { process, type: 'ok', f: 'read', value, time: to },
]
const together = (a: Pair, b: Pair) => [a[0], b[0], a[1], b[1]]

const ndjson = (rows: readonly HistoryRow[]) =>
  rows.map((row) => JSON.stringify(row)).join('\n')
const edn = (rows: readonly HistoryRow[], spell = (time: unknown) => `${time}000000`) =>
  rows
    .map(
      ({ process, type, f, value, time }) =>
        `{:process ${process}, :type :${type}, :f :${f}, :value ${value ?? 'nil'}, :time ${spell(time)}}`,
    )
    .join('\n')
const log = (rows: readonly HistoryRow[]) =>
  rows
    .map(
      ({ process, type, f, value }) => `${process}\t:${type}\t:${f}\t${value ?? 'nil'}`,
    )
    .join('\n')
const isoDate = (time: unknown) => new Date(Number(time)).toISOString()

const FORMATS: Record<string, (rows: readonly HistoryRow[]) => string> = {
  ndjson,
  dates: (rows) => ndjson(rows.map((row) => ({ ...row, time: isoDate(row.time) }))),
  edn,
  bigints: (rows) => edn(rows, (time) => `${1_700_000_000_000 + Number(time)}000000N`),
  insts: (rows) => edn(rows, (time) => `#inst "${isoDate(time)}"`),
}

const HIDDEN_STALE_READ = [...read(0, null, 30, 40), ...write(1, 1, 10, 20)]

test.each([
  ['a stale read that the file order hides', HIDDEN_STALE_READ, 'unknown'],
  [
    'a correct history that the file order breaks',
    [...write(0, 1, 10, 20), ...write(0, 2, 50, 60), ...read(1, 1, 30, 40)],
    'unknown',
  ],
  [
    'blocks of several clients, of which the first and last overlap',
    [
      ...together(read(0, null, 50, 60), read(1, null, 55, 65)),
      ...read(2, null, 70, 80),
      ...together(write(3, 1, 10, 20), read(4, 1, 15, 25)),
    ],
    'unknown',
  ],
  ['both orders pass', [...write(0, 1, 10, 40), ...read(1, 1, 20, 30)], 'linearizable'],
  [
    'both orders fail',
    [...write(0, 1, 10, 40), ...read(1, 7, 20, 30)],
    'not linearizable',
  ],
  [
    'blocks that only touch',
    [...write(0, 1, 10, 20), ...read(1, null, 20, 30)],
    'not linearizable',
  ],
  [
    'a skewed clock in a file that does not split',
    [...write(0, 1, 100, 110), ...read(1, 1, 10, 20), ...read(0, 1, 120, 130)],
    'linearizable',
  ],
  [
    'a skewed clock inside one of the blocks',
    [
      ...[...write(0, 1, 100, 110), ...read(1, 1, 10, 20), ...read(0, 1, 120, 130)],
      ...read(2, 1, 115, 140),
    ],
    'linearizable',
  ],
])('%s', (_, rows, verdict) => {
  for (const [name, format] of Object.entries(FORMATS))
    expect(verdictOf(format(rows)), name).toBe(verdict)
  expect(checkHistory(rows).verdict).toBe(verdict)
})

test('a write that ends as a read begins may not have taken effect yet', () => {
  const rows = [...write(0, 1, 10, 20), ...read(1, 1, 5, 30), ...read(2, null, 20, 25)]
  expect(checkHistory(rows).explanation[0]).toContain('only in time order')
})

test('the command, the API and the page say which order passes', async () => {
  const file = join(
    tempFolder({ 'history.ndjson': ndjson(HIDDEN_STALE_READ) }),
    'history.ndjson',
  )
  const run = await runHere('tools/src/linearizability/command/cli.ts', file, '--json')
  const [{ reason }] = JSON.parse(run.stdout)
  expect(run.exitCode).toBe(3)
  expect(reason).toMatch(/only in file order.*sort the events by "time"/)
  expect(checkHistory(HIDDEN_STALE_READ).explanation).toEqual([reason])
  const { history, model } = await readHistory(file)
  const found = check(history, { model, maxSteps: 1000 })
  const { summary, bars } = buildHistoryPicture('joined', { history, model, found })
  expect(summary).toContain(reason)
  expect(bars.map(({ fromMs }) => fromMs)).toEqual([10, 30])
})

test.each(Object.entries({ ndjson, edn, log }))(
  'zeros anywhere in %s prevent a verdict',
  (_, format) => {
    const lines = format([...write(0, 1, 1, 2), ...read(1, 1, 3, 4)]).split('\n')
    for (const zeros of ['\0', '\0'.repeat(50), `; ${'\0'.repeat(50)}`]) {
      for (let at = 0; at <= lines.length; at += 1) {
        let verdict = 'unknown'
        try {
          verdict = verdictOf(lines.toSpliced(at, 0, zeros).join('\n'))
        } catch {
          // A syntax error is no verdict either.
        }
        expect(verdict, `line ${at + 1}`).toBe('unknown')
      }
    }
  },
)

test('a string in EDN may hold a NUL, but not a run of them', () => {
  const withValue = (text: string) =>
    edn(write(0, 1, 1, 2)).replaceAll(':value 1', `:value "${text}"`)
  expect(verdictOf(withValue('a\0b'))).toBe('linearizable')
  expect(verdictOf(withValue('\0'.repeat(50)))).toBe('unknown')
})
