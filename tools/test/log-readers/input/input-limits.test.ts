import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { writeTimelines } from '../../../src/visualizer/command/timelines.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'

const EVENT = '{"time":0,"test":"t","server":0,"event":"note"}\n'
const folder = sharedTempFolder()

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

const LOG = EVENT.repeat(1000)
const ARRAY = `[${LOG.trim().replaceAll('\n', ',')}]`

test.each([
  ['a plain file', LOG, LOG],
  ['a file without a final newline', LOG.trim(), LOG.trim()],
  ['gzip under any name', gzipSync(LOG), LOG],
  ['UTF-16', Buffer.from(`\ufeff${LOG}`, 'utf16le'), LOG],
  ['an array on one line', ARRAY, ARRAY],
])(
  '%s is accepted at the limits, and rejected up front past them',
  async (name, bytes, text) => {
    const file = join(folder, 'run.log')
    writeFileSync(file, bytes)
    const outDir = join(folder, `pages of ${name}`)
    const write = (maxEvents: number, maxBytes: number) =>
      writeTimelines({ inputs: [file], outDir, limits: { maxEvents, maxBytes } })
    await expect(write(999, Infinity)).rejects.toThrow('999 events')
    await expect(write(1000, text.length - 1)).rejects.toThrow('--max-bytes')
    expect(existsSync(outDir)).toBe(false)
    expect((await write(1000, text.length)).pages).toMatchObject([{ events: 1000 }])
  },
)
