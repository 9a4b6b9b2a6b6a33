import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Search, SearchedServer, State } from 'tools/every/server'
import type { SymbolToWrite } from 'tools/exercise/plan'
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest'
import type { KvResults } from '../../bench/kv.ts'
import type { RoundSummary } from '../../src/chaos/shards.ts'
import { ROOT } from '../../src/cli/root.ts'
import type { Grade } from '../../src/grade/grade.ts'
import { findSource, listFilesRecursively } from '../../src/parts/files.ts'
import { listParts } from '../../src/parts/find.ts'
import { withoutDeprecated } from '../../src/parts/moved.ts'
import { runHere } from '../run-here.ts'

// The type checker enforces these: the reports take too long to produce in a test.
expectTypeOf<'part' | 'exercise' | 'percent' | 'failure'>().toExtend<keyof Grade>()
expectTypeOf<'title' | 'state' | 'extent'>().toExtend<keyof Grade['steps'][0]>()
expectTypeOf<'round' | 'verdict' | 'faults' | 'servers' | 'problem'>().toExtend<
  keyof RoundSummary
>()
expectTypeOf<'done' | 'not done' | 'unknown'>().toExtend<keyof RoundSummary>()
expectTypeOf<'life' | 'memory'>().toExtend<keyof Search['start']['servers'][0]>()
expectTypeOf((server: SearchedServer): State => server.start()).toBeFunction()
expectTypeOf<'ownWay'>().toExtend<keyof SymbolToWrite>()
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
])('diff --file %s shows %s', { tags: 'slow' }, async (file, currentPath) => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-old-paths-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const args = ['--file', file, '--no-open', '--out', join(folder, 'page.html')]
  const { stdout } = await runHere('tools/src/diff/cli.ts', 'part4', 'part5', ...args)
  expect(stdout).toContain(currentPath)
})

test('a forwarder is not a source to carry code into', () => {
  expect(findSource(join(ROOT, 'part5'), 'src/main.ts')).toBeNull()
})

test('deprecated names come last in a file, so that hiding them moves no line', () => {
  const files = listParts(ROOT).flatMap((part) =>
    listFilesRecursively(join(ROOT, part, 'src')).map((file) => join(part, 'src', file)),
  )
  const misplaced = files.filter((file) => {
    const source = readFileSync(join(ROOT, file), 'utf8')
    const shown = withoutDeprecated(source)
    return shown.includes('@deprecated') || !source.startsWith(shown.replace(/}\n$/, ''))
  })
  expect(misplaced).toEqual([])
})

test('code that follows a deprecated name is never hidden', () => {
  const source = 'a()\n\n/** @deprecated */ \nexport { a as b }\n\nexport const c = {}\n'
  expect(withoutDeprecated(source)).toBe(source)
})

test('drawArrows still takes four arguments', async () => {
  // A variable hides the module from the type checker, which has no DOM types here.
  const specifier = 'tools/viz/page/draw-arrows'
  const { drawArrows } = await import(specifier)
  const context = { canvas: {}, clearRect() {} }
  expect(() => drawArrows(context, [], {}, 0)).not.toThrow()
})

test('the page takes the arguments of 294ba7f7 and of c0376171', {
  tags: 'slow',
}, async () => {
  const [{ violationBox, warningBox }, { legend }, { MemberIds }] = await Promise.all(
    ['findings', 'help', 'member-ids']
      .map((name) => `tools/viz/page/${name}`)
      .map((specifier) => import(specifier)),
  )
  const createElement = () =>
    Object.assign([], {
      append: Array.prototype.push,
      setAttribute() {},
      addEventListener() {},
    })
  vi.stubGlobal('document', { createElement, createElementNS: createElement })
  onTestFinished(() => void vi.unstubAllGlobals())

  const evidence = [{ file: 'a.log', line: 1, row: 0, text: 'its line' }]
  const found = [{ invariant: 'Election Safety', message: 'two leaders', evidence }]
  const analysis = { violations: found, warnings: found }
  for (const first of [[], [{ header: {} }]]) {
    expect(`${violationBox(...first, analysis, () => {})}`).toContain('its line')
    expect(`${warningBox(...first, analysis, () => {})}`).toContain('1 warning')
  }
  const showsClients = (header: object) =>
    `${legend(null, { methods: [], outsiders: [], ...header })}`.includes(
      'client operation',
    )
  const headers = [{ lanes: [] }, { lanes: [{ kind: 'client' }] }, { operations: [{}] }]
  expect(headers.map(showsClients)).toEqual([false, true, true])
  const hash = '0123456789abcdef'
  for (const servers of [new Map([['a', [`${hash} leads`]]]), [{ label: 'a', hash }]])
    expect(new MemberIds(servers).toIds('a')).toBe(hash)
})
