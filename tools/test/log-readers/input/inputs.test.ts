// @module-tag slow
import { readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { writeTimelines } from '../../../src/visualizer/command/timelines.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { logInput, logOf } from '../../visualizer/logs.ts'
import { analyzeLogs, clusterLog, memberFiles } from '../saved-logs.ts'

const lines = clusterLog('zap', [0, 1])
const logs = memberFiles(lines)
const HEALTHY = {
  verdict: { pages: 1, leaders: ['2 m0', '3 m1'] },
  rows: lines.length,
  unread: [],
}
const BINARY = Buffer.from(Array.from({ length: 600 }, (_, i) => (i * 37) % 256))

describe('a directory', () => {
  test('means the logs in it, and not its other files', async () => {
    const { 'm2.log': nested = '', ...others } = logs
    const root = tempFolder({
      ...others,
      'more/m2': gzipSync(nested),
      'notes.txt': 'It broke at noon.\n',
      'kubelet.log': '12:00:01 node 3 sent a heartbeat\n',
      'empty.log': '',
      'member/db': BINARY,
      'member/000012.log': BINARY,
      'heap.pb.gz': gzipSync(BINARY),
      'member/0.tmp': Buffer.alloc(100),
    })
    symlinkSync(root, join(root, 'loop'))
    // The second run finds the first one's pages in the directory.
    for (const _ of [1, 2]) {
      const result = await analyzeLogs({}, { inputs: [root], outDir: join(root, 'out') })
      expect(result).toMatchObject(HEALTHY)
      expect(result.notes).toMatch(/ignored: .*notes\.txt contains no/)
      expect(result.notes).toContain('ignored binary files')
    }
  })

  test.each([
    ['other.log', BINARY],
    ['m2', BINARY],
    ['rest.zip', BINARY],
    ['saved', Buffer.from(logs['m2.log'] ?? '', 'utf16le')],
  ])('with a log that is not text, named %s, is an error', async (name, bytes) => {
    const root = tempFolder({ 'm0.log': logs['m0.log'] ?? '', [name]: bytes })
    await expect(analyzeLogs({}, { inputs: [root] })).rejects.toThrow(
      `${name} cannot be read: it isn't text`,
    )
  })

  test.each([
    [{}, 'contains no logs'],
    [{ 'a.txt': 'hello' }, 'a.txt contains no test log events'],
    [{ 'a.log': '2025/03/01 10:00:00.310 Node 2 became leader\n' }, "no server's term"],
  ])('without logs is an error', async (files, message) => {
    await expect(analyzeLogs({}, { inputs: [tempFolder(files)] })).rejects.toThrow(
      message,
    )
  })
})

test('a file that is given again, by any path or as a copy, is read once', async () => {
  const first = logs['m0.log'] ?? ''
  const root = tempFolder({
    ...logs,
    'm0 (1).log': first,
    'old/m0.log.gz': gzipSync(first),
  })
  symlinkSync(join(root, 'm1.log'), join(root, 'zlink.log'))
  const result = await analyzeLogs({}, { inputs: [root, `${root}/old/../m2.log`, root] })
  expect(result).toMatchObject(HEALTHY)
  expect(result.notes).toMatch(
    /m0 \(1\)\.log: skipped, because it is the same log as .*m0\.log/,
  )
})

test('files of equal size are not taken for copies', async () => {
  const root = tempFolder({ a: logOf({ test: 'x' }), b: logOf({ test: 'y' }) })
  expect((await analyzeLogs({}, { inputs: [root] })).verdict.pages).toBe(2)
})

test('a rotated file may have no events, but an unrelated one is an error', async () => {
  const root = tempFolder({ ...logs, 'm0.log.1': 'hello\n', 'other.log': 'hello\n' })
  const read = (extra: string) =>
    analyzeLogs(
      {},
      { inputs: [...Object.keys(logs), extra].map((name) => join(root, name)) },
    )
  expect(await read('m0.log.1')).toMatchObject(HEALTHY)
  await expect(read('other.log')).rejects.toThrow('other.log')
})

describe('the limit on pages', () => {
  async function* endless(line: (i: number) => string) {
    for (let i = 0; ; i += 1) yield Buffer.from(line(i))
  }
  const testLine = (i: number) => logOf({ test: `t${i}`, server: 0 })

  test.each([
    ['a test log', testLine, []],
    ['a test log with a sibling', testLine, [logInput(testLine(0))]],
    ['a Go test log', (i: number) => `=== RUN   Test${i}\n10:00:00.1 [TEST] a\n`, []],
    ["a student's log", (i: number) => `Test (3A): case ${i} ...\n`, []],
  ])('stops %s that never ends', async (_, line, siblings) => {
    const outDir = tempFolder()
    const inputs = [{ name: 'log', stream: endless(line) }, ...siblings]
    await expect(writeTimelines({ inputs, outDir, maxPages: 3 })).rejects.toThrow(
      /^stopped at the limit of 3 pages.*--max-pages$/,
    )
    expect(readdirSync(outDir)).toHaveLength(4)
  })

  test('counts only the selected tests', async () => {
    const files = { log: [1, 2, 10].map(testLine).join('') }
    expect(
      (await analyzeLogs(files, { maxPages: 2, testPattern: 't1' })).verdict.pages,
    ).toBe(2)
  })
})
