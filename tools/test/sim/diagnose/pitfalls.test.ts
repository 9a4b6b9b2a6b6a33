/** JavaScript's pitfalls are found, and the idioms that resemble them are not. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { simulatedSources } from '../../../src/sim/diagnose/escapes.ts'
import { pitfallsIn } from '../../../src/sim/diagnose/pitfalls.ts'

const MEMBERS = `beat() { this.n++ } pure() {} arrow = () => this.n
  get size() { return this.n } other() { const far = a.indexOf(1) }`

const pitfallsInMethod = (code: string) =>
  pitfallsIn(`class A {\n${MEMBERS}\ntick(far) {\n${code}\n}\n}`, 'src/raft.ts')

test.each([
  ['clock.setTimeout(this.beat, 5)', 'passes this.beat as a callback'],
  ['const sorted = matches.toSorted().reverse()', 'sorts without a comparator'],
  ['this.log.slice(0, 1)', 'discards the result of slice'],
  ['class B { clock; tick = this.clock.now() }', 'reads this.clock before'],
  ['this.storage.flush', 'has a statement that does nothing'],
  ["this.role === 'Leader'", 'has a statement that does nothing'],
  ["if (this.role = 'Leader') f()", 'assigns in a condition'],
  ['const at = log.findIndex(f); if (!at) return', 'tests the result of findIndex'],
  ['if (ok && votes.indexOf(id)) return', 'tests the result of indexOf'],
])('%s is reported', (code, problem) => {
  expect(pitfallsInMethod(code)).toMatchObject([
    { line: 5, problem: expect.stringContaining(`tick ${problem}`) },
  ])
})

test.each([
  'f(this.pure, this.arrow, this.size, this.beat.bind(this), () => this.beat())',
  'this.log = this.log.concat(entries); this.log.splice(1)',
  'class B { clock; a = 1; b = this.a; c = () => this.clock }',
  'peers.forEach(this.beat, this)',
  'matches.sort((a, b) => a - b); ok && f(); this.timer?.cancel()',
  'while ((next = queue.pop())) f(next)',
  'const at = log.findIndex(f); if (at === -1 || far) return',
])('%s is accepted', (code) => {
  expect(pitfallsInMethod(code)).toEqual([])
})

test.each([
  [50, 0],
  [140, 1],
])('a default heartbeat of %i ms gets %i warnings', (ms, count) => {
  const timing = `{ heartbeatInterval: ${ms}, electionTimeout: [150, 300] }`
  expect(pitfallsIn(`const DEFAULT_TIMING = ${timing}`, 'src/raft.ts')).toHaveLength(
    count,
  )
})

test.each(listParts(ROOT))('%s has none', { tags: 'slow' }, (part) => {
  const sources = [...simulatedSources(join(ROOT, part))]
  expect(sources.flatMap(([file, text]) => pitfallsIn(text, file))).toEqual([])
})
