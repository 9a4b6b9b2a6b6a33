// @module-tag slow
import { chmodSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inflateRawSync } from 'node:zlib'
import fc from 'fast-check'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { logOf, pageOf, readPage, write } from '../logs.ts'

const HISTORY = [
  { type: 'invoke', process: 0, f: 'read' },
  { type: 'ok', process: 0, f: 'read', value: 'never written' },
]
  .map((event) => `${JSON.stringify(event)}\n`)
  .join('')
const TWO_TESTS = logOf({ test: 'a' }, { test: 'b' })

describe.each([
  ['visualizer', ['run'], TWO_TESTS, 3],
  ['visualizer', ['--compare', 'run', 'run'], logOf({}), 3],
  ['linearizability', ['--open', 'run'], HISTORY, 1],
])('%s %j', (command, args, text, pageCount) => {
  function setUp() {
    // With this set, --open starts no browser.
    vi.stubEnv('CI', 'true')
    onTestFinished(() => void vi.unstubAllEnvs())
    const [input, outDir] = [join(tempFolder({ run: text }), 'run'), tempFolder()]
    const paths = args.map((arg) => (arg === 'run' ? input : arg))
    const run = async () => {
      const main = `tools/src/${command}/command/cli.ts`
      await runHere(main, '--out-dir', outDir, ...paths)
      return readdirSync(outDir).map((name) => join(outDir, name))
    }
    return { input, run }
  }

  test("replaces its own pages, but not the user's", async () => {
    const { run } = setUp()
    const files = await run()
    expect(files).toHaveLength(pageCount)
    expect(await run()).toEqual(files)
    for (const file of files) writeFileSync(file, '<title>Mine</title>')
    expect(await run()).toHaveLength(2 * pageCount)
    for (const file of files) expect(readFileSync(file, 'utf8')).toContain('Mine')
  })

  test('makes its pages no more readable than the input', async () => {
    const { input, run } = setUp()
    const modeOf = (file: string) => statSync(file).mode & 0o777
    const usualMode = modeOf(input)
    chmodSync(input, 0o644)
    expect((await run()).map(modeOf)).toEqual(Array(pageCount).fill(usualMode))
    chmodSync(input, 0o640)
    expect((await run()).map(modeOf)).toEqual(Array(pageCount).fill(0o600))
  })
})

describe("a server log's unrecognized lines", () => {
  const SECRET = 'Error: cannot reach postgres://app:secret@db'
  const event = (term: number) =>
    JSON.stringify({ time: term, node: 'n1', role: 'follower', term })

  async function pageWith(lines: readonly string[], allLines = false) {
    const log = [event(1), ...lines, event(2)].join('\n')
    const { timeline, raw } = await pageOf(log, { allLines })
    const rows = Array.from({ length: timeline.rows }, (_, row) => raw.line(row))
    const shown = (await Promise.all(rows)).slice(1, -1)
    return { shown, leftOut: timeline.header.leftOut }
  }

  test('are in the page only on request', async () => {
    const lines = [
      SECRET,
      '  password: secret',
      '{"msg":"received a login","token":"secret"}',
    ]
    expect(await pageWith(lines)).toMatchObject({ shown: [], leftOut: 3 })
    expect((await pageWith(lines, true)).shown).toEqual(lines)
  })

  test.each([
    [
      'panic: index out of range',
      'goroutine 7 [running]:',
      'main.(*Node).apply(0xc000, {0x1})',
      '\t/src/node.go:12 +0x1d',
      'created by main.start in goroutine 1',
      '\t/src/main.go:5 +0x2',
      'exit status 2',
    ],
    ['TypeError: x is undefined', '    at apply (/src/node.js:3:9)'],
    ['java.io.IOException: full', '\tat a.Node.run(Node.java:9)', 'Caused by: disk'],
    [
      'Traceback (most recent call last):',
      '  File "node.py", line 3, in apply',
      '    log[i]',
      'IndexError: out of range',
    ],
    ["thread 'main' panicked at src/node.rs:3:9:", 'no such entry'],
    ['{"level":"panic","msg":"tocommit is out of range"}'],
    ['--- FAIL: TestApply (0.01s)', '    node_test.go:12: wrong value', 'FAIL'],
  ])('stay if they report a failure, as in %j', async (...lines) => {
    expect(await pageWith([SECRET, ...lines])).toMatchObject({
      shown: lines,
      leftOut: 1,
    })
  })

  test('are left out again after a stack trace', async () => {
    const trace = ['panic: oops', '\t/src/node.go:12 +0x1d']
    expect((await pageWith([...trace, SECRET, ' key: secret'])).shown).toEqual(trace)
  })

  test("stay in a test's output", async () => {
    const lines = ['=== RUN   TestApply', 'anything']
    expect((await pageWith(lines)).shown).toEqual(lines)
  })
})

describe("a server log's unused fields", () => {
  const TIME = '2025-03-01T10:00:00.000Z'
  const LEADS = '1a1a1a1a1a1a1a1a became leader at term 7'
  const json = (line: object) => (extra: object) => JSON.stringify({ ...extra, ...line })
  const pairs = (extra: object) =>
    Object.entries(extra).map(
      ([key, value]) => `${key}=${JSON.stringify(JSON.stringify(value))}`,
    )
  const WRITERS: Record<string, (extra: object) => string> = {
    'a logger': json({ time: TIME, node: 1, role: 'leader', term: 7, msg: 'leads' }),
    'no message': json({ time: TIME, node: 1, role: 'leader', term: 7 }),
    'nested fields': (extra) =>
      JSON.stringify({
        time: TIME,
        fields: { ...extra, node: 1, role: 'leader', term: 7 },
      }),
    'a flag that is an object': (result) =>
      JSON.stringify({
        time: TIME,
        node: 1,
        role: 'leader',
        term: 7,
        msg: 'became leader',
        result,
      }),
    prose: json({ time: TIME, msg: 'S1 became leader in term 7' }),
    zap: json({ ts: TIME, caller: 'raft/raft.go:1', msg: LEADS }),
    "zap's console": (extra) =>
      `${TIME}\tinfo\traft/raft.go:1\t${LEADS}\t${JSON.stringify(extra)}`,
    hclog: json({
      '@timestamp': TIME,
      '@module': 'nomad.raft',
      '@message': 'election won',
      term: 7,
    }),
    logrus: json({ time: TIME, msg: 'election won', tally: 2, term: 7 }),
    logfmt: (extra) =>
      `time=${TIME} msg="election won" term=7 tally=2 ${pairs(extra).join(' ')}`,
  }

  async function storedOf(log: string, options = {}) {
    const { html, timeline, raw } = await pageOf(log, options)
    const rows = Array.from({ length: timeline.rows }, (_, row) => raw.line(row))
    const data = Buffer.from(/<!--(.*?)-->/.exec(html)?.[1] ?? '', 'base64')
    return {
      header: html + inflateRawSync(data),
      lines: (await Promise.all(rows)).join('\n'),
    }
  }

  test.each(Object.entries(WRITERS))('stay out of the page: %s', async (_, write) => {
    const key = fc.constantFrom(
      'api_token',
      'Cookie',
      'auth.token',
      'user',
      'headers',
      'env',
    )
    const value = fc.constantFrom('secret', 'a "secret" b=secret', ['secret'], {
      pin: 'secret',
    })
    const property = fc.asyncProperty(
      fc.dictionary(key, value, { minKeys: 1 }),
      async (extra) => {
        const { header, lines } = await storedOf(write(extra))
        expect(header + lines).not.toContain('secret')
        expect(header).toMatch(/"term":7,"leader":"/)
        expect(lines).toMatch(/term\W+7/)
        expect((await storedOf(write(extra), { allLines: true })).lines).toBe(
          write(extra),
        )
      },
    )
    await fc.assert(property, seeded(4))
  })

  const LINE = JSON.stringify({
    time: TIME,
    node: 1,
    role: 'leader',
    term: 7,
    mine: 'kept',
  })

  test.each([
    ['our own format', logOf({ event: 'note', server: 0, msg: 'a', mine: 'kept' }), {}],
    ["a test's output", `=== RUN   TestElection\n${LINE}`, {}],
    ['one that --field names', LINE, { fields: { command: 'mine' } }],
  ])('stay in %s', async (_, log, options) => {
    expect((await storedOf(log, options)).lines).toContain('"mine":"kept"')
  })

  test("a crash keeps its stack, but not the program's other fields", async () => {
    const crash = { msg: 'oops', level: 'fatal', stack: 'at apply' }
    const { lines } = await storedOf(`${LINE}\n${JSON.stringify({ ...crash, pin: 1 })}`)
    expect(JSON.parse(lines.split('\n')[1] ?? '')).toEqual(crash)
  })
})

test('tests with similar names keep their own pages, run after run', async () => {
  const long = 'x'.repeat(100)
  const names = [
    'выборы',
    '选举',
    '选举 (2)',
    'a < b',
    'a > b',
    'A & b',
    long,
    `${long}y`,
  ]
  const outDir = tempFolder()
  const files = new Map<string, string>()
  for (const test of [...names, ...names.toReversed()]) {
    const { pages } = await write(logOf({ test }), { outDir })
    const file = pages[0]?.file ?? ''
    expect(file).toBe(files.get(test) ?? file)
    files.set(test, file)
  }
  for (const [test, file] of files)
    expect((await readPage(file)).timeline.header.test).toBe(test)
  expect(files.get('a < b')).toBe(join(outDir, 'a-b.html'))
})
