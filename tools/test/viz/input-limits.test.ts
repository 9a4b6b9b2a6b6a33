import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, expect, test } from 'vitest'
import { writeTimelines } from '../../src/viz/index.ts'

const EVENT = '{"time":0,"test":"t","server":0,"event":"note"}\n'
const folder = mkdtempSync(join(tmpdir(), 'raft-limits-'))
afterAll(() => rmSync(folder, { recursive: true }))

test.each([
  ['events', EVENT, '--max-events'],
  ['blank lines', '\n', '--max-events'],
  ['one line', 'a'.repeat(1000), '--max-bytes'],
])('an endless stream of %s stops at a limit', async (name, text, option) => {
  async function* endless() {
    for (;;) yield Buffer.from(text)
  }
  const inputs = [{ name, stream: endless() }]
  const limits = { maxEvents: 100, maxBytes: 100_000 }
  await expect(writeTimelines({ inputs, outDir: folder, limits })).rejects.toThrow(
    option,
  )
})

test('a gzip file is accepted at the limits, and rejected up front past them', async () => {
  const file = join(folder, 'run.log.gz')
  writeFileSync(file, gzipSync(EVENT.repeat(10_000)))
  const bytes = 10_000 * EVENT.length
  const outDir = join(folder, 'gzip')
  const write = (maxEvents: number, maxBytes: number) =>
    writeTimelines({ inputs: [file], outDir, limits: { maxEvents, maxBytes } })
  await expect(write(9999, bytes)).rejects.toThrow('9,999 events')
  await expect(write(10_000, bytes - 1)).rejects.toThrow('--max-bytes')
  expect(existsSync(outDir)).toBe(false)
  expect((await write(10_000, bytes)).pages).toMatchObject([{ events: 10_000 }])
})
