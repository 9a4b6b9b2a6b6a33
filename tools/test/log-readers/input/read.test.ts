// @module-tag slow
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { writeTimelines } from '../../../src/visualizer/command/timelines.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import {
  logInput,
  logOf,
  pageOf,
  readPage,
  timelineOf,
  write,
} from '../../visualizer/logs.ts'

const start = { event: 'test-start', servers: 3, seed: 4, part: 'part1' }
const end = { event: 'test-end', status: 'pass', durationMs: 3 }

describe('a test log', () => {
  test('assigns each line to the test it names, wherever it appears', async () => {
    const log = logOf(
      { test: 'one', ...start },
      { test: 'two', ...start },
      { test: 'one', server: 0, event: 'note', msg: 'of one' },
      { test: 'two', ...end },
      { test: 'one', ...end },
    )
    const { pages, index } = await write(log)
    expect(pages.map(({ test, events }) => [test, events])).toEqual([
      ['one', 3],
      ['two', 2],
    ])
    expect(index).toMatch(/index\.html$/)
  })

  test('each run of a test that runs several times gets a page', async () => {
    const log = logOf(start, end, start, { ...end, status: 'fail' })
    const { pages } = await write(log)
    expect(pages.map(({ status }) => status)).toEqual(['pass', 'fail'])
    expect(new Set(pages.map(({ file }) => file)).size).toBe(2)
  })

  test('skips and counts lines that are not events', async () => {
    const noise = [
      '',
      'npm warn something',
      '{"half":',
      '{"time":1}',
      '[1]',
      'null',
    ].join('\n')
    const { skipped, pages } = await write(`${noise}\n${logOf(start, end)}`)
    expect(skipped).toBe(5)
    const { timeline } = await readPage(pages[0]?.file ?? '')
    expect(timeline.header.skipped).toBe(5)
    expect(timeline.rows).toBe(2)
  })

  test('shows a run up to the point where it is truncated mid-line', async () => {
    const log = logOf(start, { server: 1, event: 'role', role: 'Leader', term: 1 }, end)
    const { pages, skipped } = await write(log.slice(0, -20))
    expect(pages[0]).toMatchObject({ status: 'unfinished', events: 2, leaderChanges: 1 })
    expect(skipped).toBe(1)
  })

  test('drops invalid fields but still shows the line', async () => {
    const bad = {
      server: 1,
      event: 'send',
      term: 'high',
      role: 'Emperor',
      rpc: { id: 1, from: 'x' },
      state: [1],
      fault: { kind: 'partition', groups: 4 },
      entries: [{ index: -1 }],
      msg: 'still here',
    }
    const timeline = await timelineOf(start, bad, { event: 'no such', msg: 7 }, end)
    expect(timeline.rows).toBe(4)
    expect(timeline.message.at(1)).toBe('still here')
    expect(timeline.snapshot(2, 1)).toEqual({ role: 0, term: 0, state: {}, log: 0 })
  })

  test('reads a 10 MB line and a line of null bytes like any other', async () => {
    const long = 'x'.repeat(10_000_000)
    const log = `${logOf(start, { msg: long, server: 0 })}\0\0\0\n${logOf(end)}`
    const { pages, skipped } = await write(log)
    const { timeline, raw } = await readPage(pages[0]?.file ?? '')
    expect([timeline.rows, skipped]).toEqual([3, 1])
    expect(JSON.parse(await raw.line(1)).msg).toBe(long)
    expect(JSON.parse(await raw.line(2)).status).toBe('pass')
  })

  const nested = (depth: number) => `${'['.repeat(depth)}${']'.repeat(depth)}`
  const request = { id: '1', method: 'Ping', kind: 'request', from: 0, to: 1 }

  test.each([
    ['is not JSON', '{"half":'],
    ['is not JSON', '{"time":NaN,"test":"a test","msg":""}'],
    ['has no test name', '{"time":1}'],
    ['has no time', '{"test":"a test","time":"1"}'],
    ['has no time', `{"test":"a test","time":${'9'.repeat(1_000_000)}}`],
    ['has more than 500 nested brackets', `{"x":${nested(100_000)}}`],
    ['is longer than 16 MiB', `{"x":"${'x'.repeat(17_000_000)}"}`],
  ])('skips a line that %s, and reports its line number', async (reason, line) => {
    const { skipped, problems } = await write(`${logOf(start)}${line}\n${logOf(end)}`)
    expect(skipped).toBe(1)
    expect(problems).toEqual([`The log: line 2 ${reason} and was skipped`])
  })

  test('reports only the first of several similar bad lines', async () => {
    const { problems } = await write(`${logOf(start)}{"a\n{}\n{"b\nnoise\n${logOf(end)}`)
    expect(problems).toEqual([
      'The log: line 2 is not JSON and was skipped, along with 1 more like it',
      'The log: line 3 has no test name and was skipped',
    ])
  })

  test.each([
    ['entries that are none', { rpc: { ...request, args: { entries: [null, 1, []] } } }],
    [
      'brackets in brackets',
      { rpc: { ...request, args: { x: JSON.parse(nested(400)) } } },
    ],
    ['an index beyond 32 bits', { entries: [{ index: 2 ** 40, term: 1, command: 1 }] }],
    ['a server beyond 32 bits', { server: 2 ** 31 }],
    ['groups of no servers', { fault: { kind: 'partition', groups: [[null], ['x']] } }],
    ['a rate that is none', { fault: { kind: 'clock', peer: 0, rate: {} } }],
    ['a time before all others', { time: -1e308 }],
    [
      '200,000 fields',
      Object.fromEntries(Array.from({ length: 2e5 }, (_, i) => [i, 1])),
    ],
  ])('a line with %s is shown', async (_name, fields) => {
    const log = logOf(start, { event: 'send', server: 1, msg: 'here', ...fields }, end)
    const { timeline } = await pageOf(log)
    expect(timeline.rows).toBe(3)
    expect(timeline.message.at(1)).toContain('here')
  })

  test('it may be in UTF-16', async () => {
    const log = `\ufeff${logOf(start, { msg: 'naïve → ü' }, end)}`
    const { timeline } = await pageOf(Buffer.from(log, 'utf16le'))
    expect(timeline.rows).toBe(3)
    expect(timeline.message.at(1)).toBe('naïve → ü')
  })

  test('adjacent lone surrogates don’t corrupt other strings', async () => {
    const halves = [{ msg: 'a\ud83d' }, { msg: '\ude00b' }, { msg: 'whole' }]
    const timeline = await timelineOf(start, ...halves, end)
    const texts = [1, 2, 3].map((row) => timeline.message.at(row))
    expect(texts).toEqual(['a\ufffd', '\ufffdb', 'whole'])
  })

  test('reassembles lines across any chunk boundaries and line endings', async () => {
    const log = Buffer.from(
      `\uFEFF${logOf(start, { msg: 'naïve → ü', server: 2 }, end)}`.replaceAll(
        '\n',
        '\r\n',
      ),
    )
    const stream = (async function* () {
      for (let i = 0; i < log.length; i += 7) yield log.subarray(i, i + 7)
    })()
    const inputs = [{ name: 'bytes', stream }]
    const { pages, skipped } = await writeTimelines({ inputs, outDir: tempFolder() })
    const { timeline } = await readPage(pages[0]?.file ?? '')
    expect([timeline.rows, skipped]).toEqual([3, 0])
    expect(timeline.message.at(1)).toBe('naïve → ü')
  })

  test('gives an undeclared server a column, but not thousands of them', async () => {
    const undeclared = { server: 7, event: 'note', msg: 'late' }
    const timeline = await timelineOf(start, undeclared, end)
    expect(timeline.header.lanes.map(({ label }) => label)).toEqual([
      'TEST',
      '0',
      '1',
      '2',
      '7',
    ])
    const many = Array.from({ length: 3000 }, (_, server) => ({
      server,
      msg: 'me, too',
    }))
    const crowdedPage = await pageOf(logOf(...many))
    expect(crowdedPage.timeline.header.lanes.length).toBeLessThan(100)
    expect(crowdedPage.timeline.rows).toBe(3000)
  })
})

describe('files', () => {
  test('a test name never becomes a path, and two tests never share a file', async () => {
    const names = ['../../tmp/x', '/etc/passwd', 'tmp x', 'index', 'CON', '選挙', '票']
    const log = logOf(...names.map((test) => ({ test, ...end })))
    const outDir = join(tempFolder(), 'pages')
    const { pages } = await write(log, { outDir })
    const files = readdirSync(outDir).sort()
    expect(files).toHaveLength(names.length + 1)
    expect(pages.every(({ file }) => dirname(file) === outDir)).toBe(true)
    expect(pages[0]?.file).toBe(join(outDir, 'tmp-x.html'))
    expect(existsSync(join(outDir, '../x.html'))).toBe(false)
  })

  test('a suffix keeps the runs of several seeds apart', async () => {
    const outDir = tempFolder()
    await write(logOf(start, end), { outDir, suffix: 'seed 1' })
    await write(logOf(start, end), { outDir, suffix: 'seed 2' })
    expect(readdirSync(outDir).sort()).toEqual([
      'a-test-seed-1.html',
      'a-test-seed-2.html',
    ])
  })

  test('only the tests that the pattern matches are written', async () => {
    const log = logOf({ test: 'comes back', ...end }, { test: 'goes', ...end })
    const { pages, index } = await write(log, { testPattern: 'back' })
    expect(pages.map(({ test }) => test)).toEqual(['comes back'])
    expect(index).toBeUndefined()
  })

  test.each([
    ['is empty', ''],
    ['contains no test log events', 'hello\nthere\n'],
    ["cannot be read: it isn't text", Buffer.from([0, 1, 2, 255, 254, 10, 0, 0])],
  ])('an input that %s is rejected with a one-line error', async (reason, text) => {
    await expect(write(text)).rejects.toThrow(`The log ${reason}`)
  })

  test('an input that fails partway is shown up to that point', async () => {
    const outDir = tempFolder()
    const stream = (async function* () {
      yield Buffer.from(logOf(start, end))
      throw Object.assign(new Error('EIO: i/o error, read'), { syscall: 'read' })
    })()
    const failing = { name: 'The disk', stream }
    const failure = writeTimelines({ inputs: [failing], outDir })
    await expect(failure).rejects.toThrow('The disk cannot be read further: EIO')
    expect(readdirSync(outDir)).toEqual(['a-test.html'])
  })

  test('a device is rejected, because it may never end', async () => {
    const failure = writeTimelines({ inputs: ['/dev/zero'], outDir: tempFolder() })
    await expect(failure).rejects.toThrow('/dev/zero is a device, not a test log')
  })

  test('an unwritable page doesn’t block the others or leave a partial file', async () => {
    const outDir = tempFolder()
    mkdirSync(join(outDir, 'two.html/full'), { recursive: true })
    const log = logOf(...['one', 'two', 'three'].map((test) => ({ test, ...end })))
    await expect(write(log, { outDir })).rejects.toThrow(/two\.html cannot be written: /)
    expect(readdirSync(outDir).sort()).toEqual([
      'index.html',
      'one.html',
      'three.html',
      'two.html',
    ])
  })

  test('a page has the license notice of the font that it embeds', async () => {
    const { pages } = await write(logOf(start, end))
    const html = readFileSync(pages[0]?.file ?? '', 'utf8')
    expect(html).toMatch(/font\/woff2.*Permission is hereby granted.*<\/style>/s)
  })

  test('the pages of more than 100 tests share their script and style', async () => {
    const outDir = tempFolder()
    const tests = Array.from({ length: 101 }, (_, i) => ({ test: `test ${i}`, ...end }))
    const { pages } = await write(logOf(...tests), { outDir })
    expect(pages.map(({ test }) => test)).toEqual(tests.map(({ test }) => test))
    const names = readdirSync(outDir)
    expect(names.filter((name) => name.endsWith('.html'))).toHaveLength(102)
    expect(names.filter((name) => !name.endsWith('.html'))).toHaveLength(2)
    expect(statSync(pages[0]?.file ?? '').size).toBeLessThan(4_000)
    const { timeline } = await readPage(pages[100]?.file ?? '')
    expect(timeline.rows).toBe(1)
  })

  test('one bad input doesn’t stop the others from being written', async () => {
    const outDir = tempFolder()
    const inputs = [
      logInput(''),
      logInput(logOf(start, end)),
      join(outDir, 'no such file'),
    ]
    const failure = await writeTimelines({ inputs, outDir }).catch((error) => error)
    expect(failure.message).toContain('is empty')
    expect(failure.message).toContain('no such file does not exist')
    expect(readdirSync(outDir)).toEqual(['a-test.html'])
  })
})
