import { brotliCompressSync, gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { readLines } from '../../../src/base/cli/files/lines.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'

/** Reads lines from bytes that arrive in chunks of the given size. */
async function readAllLines(bytes: Buffer, size = 64 * 1024): Promise<string[]> {
  const chunks = (async function* () {
    for (let offset = 0; offset < bytes.length; offset += size)
      yield bytes.subarray(offset, offset + size)
  })()
  const allLines: string[] = []
  for await (const lines of readLines(chunks)) allLines.push(...lines.map(String))
  return allLines
}

const TEXT = 'first line\nnaïve → ü\n\nlast'
const LINES = TEXT.split('\n')
const NUMBERS = Array.from({ length: 500 }, (_, i) => i ** 3).join('\n')
const BOM = '\ufeff'
const utf16be = (text: string) => Buffer.from(text, 'utf16le').swap16()

const ENCODINGS: readonly (readonly [string, Buffer])[] = [
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte-order mark', Buffer.from(BOM + TEXT)],
  ['CRLF line endings', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
  ['CR line endings', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['UTF-16', Buffer.from(BOM + TEXT, 'utf16le')],
  ['big-endian UTF-16', utf16be(BOM + TEXT)],
  ['gzip', gzipSync(TEXT)],
  ['gzip of UTF-16', gzipSync(Buffer.from(BOM + TEXT, 'utf16le'))],
  [
    'gzip in several members',
    Buffer.concat(['first li', 'ne', TEXT.slice(10)].map(gzipText)),
  ],
]

function gzipText(text: string): Buffer {
  return gzipSync(text)
}

describe('the line reader', () => {
  test.each(ENCODINGS)('decodes %s with any chunk size', async (_, bytes) => {
    for (const size of [1, 2, 7, 64 * 1024]) {
      expect(await readAllLines(bytes, size)).toEqual(LINES)
    }
  })

  test('strips byte-order marks from concatenated files', async () => {
    expect(await readAllLines(Buffer.from(`${BOM}a\n${BOM}b\n`))).toEqual(['a', 'b'])
  })

  test('keeps the zeros in a JSON array, where objects may be missing', async () => {
    const zeros = '\0'.repeat(9)
    expect(await readAllLines(Buffer.from(`[{"a": 1},\n${zeros} {"a": 3}]`))).toEqual([
      '{"a":1}',
      `${zeros}{"a":3}`,
    ])
  })

  test('reports corrupt gzip data', async () => {
    const intact = gzipSync(TEXT.repeat(100))
    const corrupt = Buffer.from(intact).fill(0xff, 20, 30)
    for (const bytes of [intact.subarray(0, -12), corrupt, intact.subarray(0, 5)]) {
      await expect(readAllLines(bytes)).rejects.toThrow(
        'its gzip data is corrupt or truncated',
      )
    }
  })

  test.each([
    ['a zip archive', Buffer.from('PK\x03\x04\x14\0\0\0\x08\0')],
    ['data in another compression format', brotliCompressSync(NUMBERS)],
    ['UTF-16 without a byte order mark', Buffer.from(TEXT, 'utf16le')],
    ['gzip of that', gzipSync(utf16be(TEXT))],
    ['UTF-32', Buffer.from('\xff\xfe\0\0a\0\0\0b\0\0\0\n\0\0\0', 'latin1')],
  ])('rejects %s', async (_, bytes) => {
    for (const size of [1, 64 * 1024])
      await expect(readAllLines(bytes, size)).rejects.toThrow("it isn't text")
  })

  test.each([
    ['colors and tabs', '\x1b[31ma\x1b[0m\tb\f'],
    ['a stray control character', 'a\x01b'],
    ['the zeros that a rotation leaves', `${'\0'.repeat(2000)}a`],
  ])('accepts text with %s', async (_, line) => {
    expect(await readAllLines(Buffer.from(`${line}\n`))).toEqual([line])
  })

  test('replaces the bytes that are not UTF-8', async () => {
    expect(await readAllLines(Buffer.from('caf\xe9\n', 'latin1'))).toEqual(['caf\ufffd'])
  })

  testAtSizes(
    'returns the same lines after gzip and arbitrary chunking',
    { quick: 20, full: 200 },
    async (runs) => {
      const line = fc.string({ unit: 'grapheme-ascii' })
      const lines = fc.array(line, { minLength: 1, maxLength: 20 })
      const property = fc.asyncProperty(
        lines,
        fc.integer({ min: 1, max: 9 }),
        expectSameLines,
      )
      await fc.assert(property, seeded(runs))
    },
  )
})

async function expectSameLines(lines: string[], size: number): Promise<void> {
  const text = Buffer.from(`a\n${lines.join('\n')}\nz`)
  expect(await readAllLines(gzipSync(text), size)).toEqual(await readAllLines(text))
}
