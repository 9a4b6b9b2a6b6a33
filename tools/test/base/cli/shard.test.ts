/** Splitting a job across machines, and merging the results. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { mergeShards, saveShard } from '../../../src/base/cli/shard.ts'
import { findDefinitions } from '../../../src/base/source/definitions.ts'
import { mergeShardResults, optionsForShard } from '../../../src/live/chaos/shards.ts'
import { linesOfShard } from '../../../src/repo/mutants/shard-ranges.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'

const folder = sharedTempFolder()

interface ShardSpec {
  readonly index: number
  readonly count?: number
  readonly asked?: object
  readonly found?: unknown
}

let fileCount = 0

async function writeShards(...shards: readonly ShardSpec[]): Promise<string[]> {
  const written = shards.map(async ({ index, count = 2, asked = {}, found = index }) => {
    fileCount += 1
    const out = join(folder, `${fileCount}.json`)
    await saveShard({ out, shard: { index, count } }, { of: 'chaos', asked, found })
    return out
  })
  return Promise.all(written)
}

test('shards are merged in index order, regardless of file order', async () => {
  const asked = { part: 'part1' }
  const shards = await writeShards({ index: 2, asked }, { index: 1, asked })
  expect(mergeShards('chaos', shards)).toEqual({ asked, found: [1, 2] })
})

test('a shard saved as UTF-16 by a Windows shell is readable', async () => {
  const shards = await writeShards({ index: 1 }, { index: 2 })
  const [file = ''] = shards
  writeFileSync(file, Buffer.from(`\ufeff${readFileSync(file, 'utf8')}`, 'utf16le'))
  expect(mergeShards('chaos', shards).found).toEqual([1, 2])
})

test.each([
  ['a shard is missing', [{ index: 1, count: 2 }], /are missing: 2\/2$/],
  [
    'several shards are missing',
    [{ index: 2, count: 4 }],
    /missing: 1\/4, 3\/4 to 4\/4$/,
  ],
  ['a shard is duplicated', [{ index: 1 }, { index: 1 }], /are the same shard$/],
  [
    'the parameters differ',
    [{ index: 1 }, { index: 2, asked: { part: 'part2' } }],
    /are shards of different jobs/,
  ],
  ['the shard counts differ', [{ index: 1 }, { index: 2, count: 3 }], /different jobs/],
])('merging fails when %s', async (_name, shards, message) => {
  const paths = await writeShards(...shards)
  expect(() => mergeShards('chaos', paths)).toThrow(message)
})

test('a file that this command did not write is rejected', async () => {
  const [file = ''] = await writeShards({ index: 1, count: 1 })
  expect(() => mergeShards('mutants', [file])).toThrow(
    'was not written by mutants --out',
  )
  writeFileSync(file, 'null')
  expect(() => mergeShards('chaos', [file])).toThrow('was not written by chaos --out')
})

test('an incomplete or unreadable file is rejected', () => {
  const file = join(folder, 'empty.json')
  writeFileSync(file, '{"of":"chaos"}')
  expect(() => mergeShards('chaos', [file])).toThrow(
    `${file} was not written by chaos --out`,
  )
  expect(() => mergeShards('chaos', [folder])).toThrow(`${folder} cannot be read`)
})

test('each chaos shard gets its part of the duration and its own seed', () => {
  const jobOptions = { minutes: 60, seed: 7, servers: 3 }
  expect(optionsForShard(jobOptions)).toBe(jobOptions)
  const third = optionsForShard({ ...jobOptions, shard: { index: 3, count: 4 } })
  expect(third).toMatchObject({ minutes: 15, seed: 9, servers: 3 })
})

test('a failure in any shard fails the merged result', async () => {
  const resultWith = (exitCode: number) => ({ seed: 1, rows: [], exitCode })
  const mergedExitCode = async (...codes: readonly number[]) => {
    const shards = codes.map((code, i) => ({
      index: i + 1,
      count: codes.length,
      asked: { part: 'part7' },
      found: resultWith(code),
    }))
    return mergeShardResults(await writeShards(...shards), true)
  }
  expect(await mergedExitCode(0, 0)).toBe(0)
  expect(await mergedExitCode(0, 3)).toBe(3)
  expect(await mergedExitCode(3, 1, 0)).toBe(1)
})

test('mutation shards cover every line without splitting a function', () => {
  const names = ['part1/src/raft.ts', 'part1/src/server.ts']
  const readSource = (name: string) => readFileSync(join(ROOT, name), 'utf8')
  const shards = [1, 2, 3].map((index) =>
    linesOfShard(names, readSource, { index, count: 3 }),
  )
  const ranges = shards.map((shard) =>
    shard.map((range) => {
      const [, file = '', first, last] = /^(.+):(\d+)-(\d+)$/.exec(range) ?? []
      return { file, first: Number(first), last: Number(last) }
    }),
  )
  for (const name of names) {
    const text = readSource(name)
    const fileRanges = ranges.flat().filter(({ file }) => file === name)
    const lines = fileRanges.flatMap(({ first, last }) =>
      Array.from({ length: last - first + 1 }, (_, i) => first + i),
    )
    expect(lines).toEqual(text.split('\n').map((_, i) => i + 1))
    const members = findDefinitions(text, name).filter(({ name }) => name.includes('.'))
    for (const { firstLine, lastLine } of members) {
      const enclosing = fileRanges.filter(
        (r) => r.first <= firstLine && lastLine <= r.last,
      )
      expect(enclosing).toHaveLength(1)
    }
  }
  const sizes = ranges.map((shard) =>
    shard.reduce((sum, { first, last }) => sum + last - first + 1, 0),
  )
  expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThan(100)
})
