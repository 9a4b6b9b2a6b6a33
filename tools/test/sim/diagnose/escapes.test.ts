/** Real timers, clocks, randomness and `await` are found, and look-alikes are not. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { findEscapes, simulatedSources } from '../../../src/sim/diagnose/escapes.ts'
import { parseSources } from '../../../src/sim/diagnose/harmless.ts'
import { findTypeErrors } from '../../../src/sim/diagnose/type-errors.ts'
import { tempFolder, writeFiles } from '../../support/temp-folder.ts'

function folderWith(files: Record<string, string>) {
  const folder = tempFolder()
  writeFiles(join(folder, 'src'), files)
  return folder
}

const escapesInMethod = (code: string, head = '') =>
  findEscapes(
    folderWith({
      'raft.ts': `${head}\nclass A { clock; random\n  tick() {\n    ${code}\n  }\n}`,
      'messages.ts': 'interface Clock { now(): number }',
    }),
  )

test.each([
  ['setTimeout(() => {}, 5)', 'setTimeout', 'this.clock.setTimeout'],
  ['globalThis.setTimeout(() => {}, 5)', 'setTimeout', 'this.clock.setTimeout'],
  ['this.timer ??= setInterval(f, 5)', 'setInterval', 'set the timer again'],
  ['clearTimeout(this.timer as never)', 'clearTimeout', 'this.clock.clearTimeout'],
  ['queueMicrotask(f)', 'queueMicrotask', '{ … }, 0)'],
  ['const t = this.last ?? Date.now()', 'Date.now', 'this.clock.now()'],
  ['const t = new Date().getTime()', 'new Date', 'this.clock.now()'],
  ['f(performance.now() - performance.now())', 'performance.now', 'this.clock.now()'],
  ['const random = Math.random', 'Math.random', 'this.random()'],
  ['peers.map(async (peer) => await call(peer))', 'await', '(reply) => { … }'],
  ['peers.map(async (peer) => peer.id)', 'async', '(reply) => { … }'],
  ['call(peer).then(f)', 'then', '(reply) => { … }'],
])('%s is reported, with its replacement', async (code, name, replacement) => {
  expect(await escapesInMethod(code)).toMatchObject([
    {
      file: 'src/raft.ts',
      line: 4,
      problem: expect.stringContaining(`tick uses ${name},`),
      fix: expect.stringContaining(replacement),
    },
  ])
})

test.each([
  ['class A { random; jitter = Math.random() }', /^jitter .*in the constructor/s],
  ['class A { #random; f() { Math.random() } }', /: this\.#random\(\)$/],
  ['class A { clock; f() { Math.random() } }', /: random\(\)\nPass in/],
  ['function f() { setTimeout(g) }', /: clock\.setTimeout.*\nPass in/],
])('the advice fits its place in %s', async (code, advice) => {
  const [found] = await findEscapes(folderWith({ 'raft.ts': code }))
  expect(`${found?.problem} ${found?.fix}`).toMatch(advice)
})

test('a timer imported from Node is a real one', async () => {
  const head = "import { setTimeout } from 'node:timers'"
  expect(await escapesInMethod('setTimeout(f, 5)', head)).toMatchObject([{ line: 4 }])
})

test.each([
  ['this.clock\n.setTimeout(f, 5); timers2.setInterval(f)'],
  ["f('setTimeout(f) and await') // Date.now()"],
  ['const { setTimeout } = this.clock; setTimeout(f, 5)'],
  ['setInterval(this.clock, f, 5)', "import { setInterval } from './util.ts'"],
  ['setInterval(f)', 'function setInterval(f) {}'],
  ['this.random = options.random ?? Math.random'],
  ['let timer: ReturnType<typeof setTimeout>; f({ setTimeout: 1, await: 2 })'],
  ['new Date(this.clock.now())'],
])('%s is accepted', async (code, head = '') => {
  expect(await escapesInMethod(code, head)).toEqual([])
})

test('only the code that the simulator runs is checked', async () => {
  const escapingCode = 'export async function f() { await setTimeout(g) }'
  const folder = folderWith({
    'raft.ts': "import {\n  f,\n} from './lib/util'\nimport { g } from './storage.ts'",
    'lib/util.ts': escapingCode,
    'service.ts': escapingCode,

    'storage.ts': escapingCode,
    'client.ts': escapingCode,
    'unused.ts': escapingCode,
  })
  const found = await findEscapes(folder)
  expect(found.map(({ file, problem }) => `${file}: ${problem.split(',')[0]}`)).toEqual([
    'src/lib/util.ts: f uses await',
    'src/lib/util.ts: f uses setTimeout',
    'src/service.ts: f uses setTimeout',
  ])
})

const SLEEP = 'const sleep = (ms) => new Promise((r) => setTimeout(r, ms))'

/** @param code follows the start of a method that the server calls. */
async function harmlessFlags(head: string, code: string) {
  const folder = folderWith({
    'raft.ts': `${head}\nexport class A { start() { ${code} } }`,
    'utils.ts': `export ${SLEEP}`,
    'server.ts': `import { A } from './raft.ts'; new A().start(); ${SLEEP}; sleep(1)`,
  })
  return [...new Set((await findEscapes(folder)).map(({ isHarmless }) => isHarmless))]
}

test.each([
  ['', 'console.log(new Date().toISOString()); this.trace("a", Date.now())'],
  ['', 'this.logger.child({}).debug({ at: performance.now() })'],
  ['const stamp = () => Date.now()', 'console.log(stamp())'],
  [`${SLEEP}; export { sleep }`, 'const sleep = 5; f(sleep, this.clock.sleep, "sleep")'],
  [`${SLEEP}; async function poll() { await sleep(1); poll() }`, ''],
  ["import { sleep } from './utils.js'", '/* sleep(1) */'],
  ['class Timer { start() { setInterval(f) } }', ''],
  ['', 'this.clock.now() } private now() { return Date.now()'],
  ['', '} async sleep() { await f()'],
])('“%s” with “%s” explains no failure', async (head, code) => {
  expect(await harmlessFlags(head, code)).toEqual([true])
})

test.each([
  ['', 'this.log.push(Date.now()); Math.log(Math.random())'],
  ['', 'setTimeout(() => console.log(1))'],
  ['', 'f(async () => console.log(await g()))'],
  [SLEEP, 'f({ sleep })'],
  [`${SLEEP}; function poll() { sleep.call(null) }`, 'poll()'],
  ["import { sleep } from './utils'", 'sleep(1)'],
  ["import { sleep as wait } from './utils'", 'wait(1)'],
  ["import * as utils from './utils'", 'utils.sleep(1)'],
  ['', 'f(this.#later) } #later = () => { setTimeout(f)'],
  ['', "this['later']() } private later() { setTimeout(f)"],
])('“%s” with “%s” may explain a failure', async (head, code) => {
  expect(await harmlessFlags(head, code)).toEqual([false])
})

test.each(listParts(ROOT))('all of %s counts as used', { tags: 'slow' }, (part) => {
  const files = [...simulatedSources(join(ROOT, part)).keys()]
  const { visitsOf, isHarmless } = parseSources(join(ROOT, part), files, [])
  const blocks = files
    .flatMap(visitsOf)
    .filter(({ node }) => node.type === 'BlockStatement')
  expect(blocks.filter(isHarmless).map(({ site }) => site().method)).toEqual([])
})

test.each(listParts(ROOT))('%s has no escapes', async (part) => {
  expect(await findEscapes(join(ROOT, part))).toEqual([])
})

test.each(['part1', 'part7'])('%s has no type errors', { tags: 'slow' }, (part) => {
  expect(findTypeErrors(join(ROOT, part))).toEqual([])
})

test('a misspelling is a type error, but our style is not', { tags: 'slow' }, () => {
  const text = `export * from './utils'; export class A {
    constructor(private terms: number[]) {}
    first(unused: number) { return this.terms[0] + 1 }
    last() { return this.trems.at(-1) }
  }`
  const folder = folderWith({
    'raft.ts': text,
    'utils.ts': 'export {}',
    '../package.json': '{"type":"module"}',
  })
  expect(findTypeErrors(folder)).toMatchObject([
    { file: 'src/raft.ts', line: 4, problem: expect.stringContaining("'trems'") },
  ])
})
