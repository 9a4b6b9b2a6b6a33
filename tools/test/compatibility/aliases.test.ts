import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, expectTypeOf, onTestFinished, test } from 'vitest'
import type { KvResults } from '../../bench/kv.ts'
import type { RoundSummary } from '../../src/chaos/shards.ts'
import { ROOT } from '../../src/cli/root.ts'
import type { Grade } from '../../src/grade/grade.ts'
import { EdnSource, firstValueIn } from '../../src/histories/edn.ts'
import { eventsOf } from '../../src/histories/jepsen.ts'
import { holdsOperation, JepsenLogSource } from '../../src/histories/jepsen-log.ts'
import { NdjsonSource } from '../../src/histories/ndjson.ts'
import { historyFrom, inFile } from '../../src/histories/read.ts'
import { findSource } from '../../src/parts/files.ts'
import { runHere } from '../run-here.ts'

// The type checker enforces these: the reports take too long to produce in a test.
expectTypeOf<'part' | 'exercise' | 'percent' | 'failure'>().toExtend<keyof Grade>()
expectTypeOf<'title' | 'state' | 'extent'>().toExtend<keyof Grade['steps'][0]>()
expectTypeOf<'round' | 'verdict' | 'faults' | 'servers' | 'problem'>().toExtend<
  keyof RoundSummary
>()
expectTypeOf<'done' | 'not done' | 'unknown'>().toExtend<keyof RoundSummary>()
type KvRow = KvResults['rows'][0]
expectTypeOf<'cluster' | 'operation' | 'connections' | 'rounds'>().toExtend<
  keyof KvRow
>()
expectTypeOf<'perSecond' | 'p50Ms' | 'p99Ms' | 'failures'>().toExtend<keyof KvRow>()
type Growth = KvResults['growth' | 'growthByGets'][0]
expectTypeOf<'cluster' | 'before' | 'after'>().toExtend<keyof Growth>()
expectTypeOf<'entries' | 'heapBytes' | 'fileBytes'>().toExtend<keyof Growth['after']>()

test.each([
  ['src/main.ts', 'src/operation/main.ts'],
  ['main.ts', 'src/operation/main.ts'],
  ['src/clock.ts', 'src/operation/transport.ts'],
])('diff --file %s shows %s', { tags: 'slow' }, async (file, current) => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-old-paths-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const args = ['--file', file, '--no-open', '--out', join(folder, 'page.html')]
  const { stdout } = await runHere('tools/src/diff/cli.ts', 'part4', 'part5', ...args)
  expect(stdout).toContain(current)
})

test('a forwarder is not a source to carry code into', () => {
  expect(findSource(join(ROOT, 'part5'), 'src/main.ts')).toBeNull()
})

test.each([
  [EdnSource, '{:process 0 :type :invoke :f :write :value 1}'],
  [JepsenLogSource, '0\t:invoke\t:write\t1'],
  [NdjsonSource, '{"process": 0, "type": "invoke", "f": "write", "value": 1}'],
])('historyFrom reads from %o', (Source, line) => {
  const source = new Source()
  source.take(line, 1)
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
