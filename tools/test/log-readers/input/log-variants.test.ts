// @module-tag slow
/** However a log was saved or copied, it must produce the same timeline. */

import { readdirSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { ROLES } from '../../../src/base/events/run.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { logOf, readPage, write } from '../../visualizer/logs.ts'

const GO_LOG = `=== RUN   TestVotes
10:00:00.100000 [0] becomes Candidate (currentTerm=1); log=[]
10:00:00.100100 [0] sending RequestVote to 1: {Term:1 CandidateId:0 LastLogIndex:-1 LastLogTerm:-1}
10:00:00.200000 [1] RequestVote: {Term:1 CandidateId:0 LastLogIndex:-1 LastLogTerm:-1} [currentTerm=0, votedFor=-1, log index/term=(-1, -1)]
10:00:00.300000 [0] becomes Leader; term=1, nextIndex=map[1:0 2:0], matchIndex=map[1:-1 2:-1]; log=[]
    votes_test.go:31: expected 1 leader,
        got none
--- FAIL: TestVotes (0.25s)
=== RUN   TestQuiet
10:00:01.000000 [TEST] Disconnect 2
--- PASS: TestQuiet (0.10s)
FAIL
FAIL	example.org/votes	0.351s
`
const NATIVE_LOG = logOf(
  { event: 'test-start', servers: 3, seed: 2, part: 'part1' },
  { event: 'role', server: 1, role: 'Leader', term: 1, msg: 'becomes " Leader, or: [}' },
  { event: 'test-end', status: 'pass', durationMs: 2 },
)

/** Everything the pages show for a log, plus the problems reported while reading it. */
async function displayOf(text: string | Buffer) {
  const { pages, skipped, problems } = await write(text)
  const runs = []
  for (const { file, test, status, failure } of pages) {
    const { timeline } = await readPage(file)
    const rows = Array.from({ length: timeline.rows }, (_, row) => [
      timeline.message.at(row),
      timeline.lane[row],
      timeline.times[row],
    ])
    runs.push({ test, status, failure, rows })
  }
  return { runs, skipped, problems }
}

const mapLines = (change: (line: string, i: number) => string) => (log: string) =>
  `${log.trimEnd().split('\n').map(change).join('\n')}\n`
const timestamp = (i: number) => `2026-03-04T05:06:${10 + i}.${1234567 + i}Z`

const VARIANTS: readonly (readonly [string, (log: string) => string])[] = [
  ['colors', mapLines((line) => `\u001b[1;36m${line}\u001b[0m`)],
  ['trailing spaces', mapLines((line) => `${line}   `)],
  ['Windows line endings', (log) => log.replaceAll('\n', '\r\n')],
  ['carriage returns as line endings', (log) => log.replaceAll('\n', '\r')],
  ['GitHub Actions timestamps', mapLines((line, i) => `${timestamp(i)} ${line}`)],
  [
    'gh run view prefixes',
    mapLines((line, i) => `test\tRun tests\t${timestamp(i)} ${line}`),
  ],
  ['Jenkins timestamps', mapLines((line, i) => `[${timestamp(i)}] ${line}`)],
  [
    'GitLab timestamps',
    mapLines((line, i) => `${timestamp(i)} 0${i % 2}${i % 3 ? 'O' : 'E'} ${line}`),
  ],
  ['a container name', mapLines((line) => `raft-tests-1  | ${line}`)],
  ['grep line numbers', mapLines((line, i) => `${i + 1}:${line}`)],
  ['grep file names', mapLines((line, i) => `logs/run-1.log:${i + 1}:${line}`)],
  ['cat line numbers', mapLines((line, i) => `${String(i + 1).padStart(6)}\t${line}`)],
  ['quote markers', mapLines((line) => `> ${line}`)],
  ['indentation', mapLines((line) => `    ${line}`)],
]

describe.each([
  ['from this project', NATIVE_LOG],
  ['from the Go original', GO_LOG],
])('a log %s', (_source, log) => {
  test.each(VARIANTS)('reads the same with %s', async (_form, change) => {
    expect(await displayOf(change(log))).toEqual(await displayOf(log))
  })
})

test('text that only looks like a prefix is kept', async () => {
  const message = '    votes_test.go:8: at 10:00:00.5 [0] it was late'
  const log = `=== RUN   TestA\n${message}\n2026/01/02 10:00:00 [INFO] up\n`
  for (const change of [String, mapLines((line, i) => `${timestamp(i)} ${line}`)]) {
    const { runs } = await displayOf(change(log))
    expect(runs[0]?.rows.map(([message]) => message)).toEqual([
      message.trim(),
      '2026/01/02 10:00:00 [INFO] up',
    ])
  }
})

test('a corrupt gzip file is shown up to the corruption', async () => {
  const outDir = tempFolder()
  // Hard-to-compress text, so that truncating the file leaves some of it readable.
  const noise = Array.from({ length: 5000 }, (_, i) => `10:00:01 [0] ${Math.sin(i)}\n`)
  const bytes = gzipSync(`=== RUN   TestA\n${noise.join('')}`)
  await expect(write(bytes.subarray(0, -20_000), { outDir })).rejects.toThrow(
    'cannot be read further: its gzip data is corrupt or truncated',
  )
  expect(readdirSync(outDir)).toEqual(['testa.html'])
})

test('non-breaking spaces, as copied from a web page, read like spaces', async () => {
  expect(await displayOf(GO_LOG.replaceAll(' ', '\u00a0'))).toEqual(
    await displayOf(GO_LOG),
  )
})

const events = NATIVE_LOG.trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line))

test.each([
  ['an array on one line', JSON.stringify(events)],
  ['an array over many lines', JSON.stringify(events, null, 2)],
  ['objects over many lines', events.map((e) => JSON.stringify(e, null, 4)).join('\n')],
])('%s reads like one event per line', async (_form, text) => {
  expect(await displayOf(text)).toEqual(await displayOf(NATIVE_LOG))
})

/** Simulates `go test -json`, splitting a package's output at arbitrary points. */
function goJson(log: string, size: number, Package = 'example.org/votes'): string[] {
  const chunks = log.match(new RegExp(`[^]{1,${size}}`, 'g')) ?? []
  const outputs = chunks.map((Output) => ({ Action: 'output', Package, Output }))
  return [{ Action: 'start', Package }, ...outputs].map((event) => JSON.stringify(event))
}

describe('go test -json', () => {
  test('reads like go test -v, however the output is divided', async () => {
    for (const size of [7, 60, 1000]) {
      expect(await displayOf(goJson(GO_LOG, size).join('\n'))).toEqual(
        await displayOf(GO_LOG),
      )
    }
  })

  test('reads like go test -v when the output has colors', async () => {
    const colored = mapLines((line) => `\u001b[32m${line}\u001b[0m`)(GO_LOG)
    expect(await displayOf(goJson(colored, 50).join('\n'))).toEqual(
      await displayOf(GO_LOG),
    )
  })

  test('keeps the lines of packages tested in parallel apart', async () => {
    const a = goJson(GO_LOG, 50, 'example.org/a')
    const b = goJson(GO_LOG.replaceAll('Test', 'TestOther'), 80, 'example.org/b')
    const mixed = a.flatMap((line, i) => [line, b[i] ?? ''])
    const { runs } = await displayOf(mixed.join('\n'))
    expect(runs.map(({ test, rows }) => `${test} ${rows.length}`).sort()).toEqual([
      'TestOtherQuiet 2',
      'TestOtherVotes 7',
      'TestQuiet 2',
      'TestVotes 7',
    ])
  })

  test('fails a test whose process died without a result', async () => {
    const test = { Package: 'p', Test: 'TestX' }
    const log = [
      { Action: 'output', ...test, Output: '=== RUN   TestX\n' },
      { Action: 'output', ...test, Output: '10:00:00.5 [0] goes' },
      { Action: 'fail', ...test, Elapsed: 1.5 },
    ]
    const { pages } = await write(log.map((line) => JSON.stringify(line)).join('\n'))
    expect(pages).toMatchObject([{ status: 'fail', durationMs: 1500, events: 2 }])
  })
})

describe('results', () => {
  test('are recognized after other text on the line, which is also shown', async () => {
    const log = 'half done...--- FAIL: TestA (0.10s)\n50%...=== RUN   TestB\n'
    const { runs } = await displayOf(`=== RUN   TestA\n${log}--- PASS: TestB (0.10s)\n`)
    expect(runs).toMatchObject([
      { test: 'TestA', status: 'fail' },
      { test: 'TestB', status: 'pass' },
    ])
    const messages = runs[0]?.rows.map(([message]) => message)
    expect(messages).toEqual(['half done...', '--- FAIL: TestA (0.10s)', '50%...'])
  })

  test('are ignored when merely quoted', async () => {
    const log = '=== RUN   TestA\nit said --- FAIL: TestOther (0.10s)\n'
    expect((await write(log)).pages).toMatchObject([{ status: 'unfinished' }])
  })

  test('are inferred as failures when a truncated log ends in one', async () => {
    const go = GO_LOG.replace('--- FAIL: TestVotes (0.25s)\n', '')
    expect((await write(go)).pages[0]).toMatchObject({
      status: 'fail',
      failure: 'votes_test.go:31: expected 1 leader,',
    })
    const violation = { event: 'check', invariant: 'Log Matching', msg: 'logs differ' }
    expect((await write(logOf(violation))).pages[0]).toMatchObject({
      status: 'fail',
      failure: 'logs differ',
    })
  })
})

describe('lines wrapped by a terminal', () => {
  const wrapAt = (width: number) => (log: string) =>
    log.replaceAll(new RegExp(`[^\\n]{${width}}(?!\\n)`, 'g'), '$&\n')

  test.each([60, 80, 100])('are joined at a width of %i', async (width) => {
    for (const log of [GO_LOG, NATIVE_LOG]) {
      const { problems, ...rest } = await displayOf(wrapAt(width)(log))
      expect({ ...rest, problems: [] }).toEqual(await displayOf(log))
      expect(problems).toEqual([
        expect.stringContaining(`had wrapped at ${width} characters`),
      ])
    }
  })

  test('are joined with the trailing space that the terminal dropped', async () => {
    const { runs } = await displayOf(GO_LOG)
    for (let width = 50; width < 90; width += 1) {
      const copied = wrapAt(width)(GO_LOG).replaceAll(/ +$/gm, '')
      expect((await displayOf(copied)).runs, `at ${width} characters`).toEqual(runs)
    }
  })

  test('at several widths cause a warning', async () => {
    const { problems } = await displayOf(wrapAt(80)(GO_LOG) + wrapAt(100)(GO_LOG))
    expect(problems).toEqual([
      expect.stringContaining('had wrapped at 100 characters'),
      expect.stringContaining('save the output to a file'),
    ])
  })

  test('are not detected just because text appears between events', async () => {
    const log = mapLines((line) => `${line}\nsome text`)(GO_LOG)
    const { runs, problems } = await displayOf(log)
    expect(runs[0]?.rows.filter(([message]) => message === 'some text')).toHaveLength(8)
    expect(problems).toEqual([])
  })
})

test('the output of ./dotest.sh keeps its roles and terms', async () => {
  const text = `a test
       time  server  role      term  what happens
      0.000  TEST                    3 servers, seed 1
    158.649  1       Candidate t1    becomes Candidate in term 1  votedFor=1
                                     … 2 heartbeats

FAIL  a test (3 ms)

a test
  AssertionError: expected 1 to be 9
  replay: ./dotest.sh part1 'a test' --seed 1

test log  /somewhere/else/a-test.log
`
  const { runs, problems } = await displayOf(text)
  expect(problems).toEqual([])
  expect(runs).toMatchObject([{ test: 'a test', status: 'fail' }])
  expect(runs[0]?.failure).toContain('expected 1 to be 9')
  expect(runs[0]?.rows).toEqual([
    ['3 servers, seed 1', 0, 0],
    ['becomes Candidate in term 1  votedFor=1', 1, 158.649],
  ])
  const { pages } = await write(text)
  const { timeline } = await readPage(pages[0]?.file ?? '')
  expect([timeline.role[1], timeline.term[1]]).toEqual([ROLES.indexOf('Candidate'), 1])
})

test.each([
  ['<!doctype html>\n<title>a test</title>', 'it is an HTML page; open it in a browser'],
  ['{"type":"invoke","process":0,"f":"get"}', 'try npm run linearizable'],
  [JSON.stringify({ part: 'part1', foundWithSeed: 3 }, null, 2), 'explore -- --replay'],
  ['\u001b[1m RUN \u001b[22m v4.1.12 /raft\n', './dotest.sh'],
  [' Test Files  1 passed (1)\n', './dotest.sh'],
  ['Dear all,\n', 'it begins with "Dear all,"'],
])('the message for %j names the kind of file and what to do', async (text, advice) => {
  await expect(write(text)).rejects.toThrow(advice)
})

testAtSizes(
  'any prefix that contains a number is stripped',
  { quick: 6, full: 60 },
  async (runs) => {
    const word = fc.stringMatching(/^[a-z.[(*+-]{0,8}$/)
    const parts = fc.tuple(word, fc.constantFrom(' ', '\t', ''), fc.nat(), word)
    const end = fc.constantFrom(' ', ': ', '| ', '\t', '> ')
    const expected = await displayOf(GO_LOG)
    const expectSame = async (
      [a, blank, first, b]: [string, string, number, string],
      separator: string,
    ) => {
      const prefixed = mapLines(
        (line, i) => a + blank + (first + i) + b + separator + line,
      )(GO_LOG)
      expect(await displayOf(prefixed)).toEqual(expected)
    }
    await fc.assert(fc.asyncProperty(parts, end, expectSame), seeded(runs))
  },
)
