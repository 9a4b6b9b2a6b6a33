/** Compatibility of saved files. The samples predate format versioning. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { FileStorage } from '../../../../part3/src/storage.ts'
import {
  parseVersionedJson,
  toVersionedJson,
} from '../../../src/base/cli/files/versioned-json.ts'
import { mergeShards, saveShard } from '../../../src/base/cli/shard.ts'
import { readCase, saveCase } from '../../../src/sim/explore/case.ts'
import { runHere } from '../../support/run-here.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { everyRow, leader, logOf, pageOf } from '../../visualizer/logs.ts'

const SAMPLES_DIR = join(import.meta.dirname, 'files')
const samplePath = (name: string) => join(SAMPLES_DIR, name)
const folder = sharedTempFolder()

test('a saved case loads with or without a format version', async () => {
  const savedCase = await readCase(samplePath('case.json'))
  expect(savedCase).toMatchObject({
    mistake: 'removed-server-campaigns',
    foundWithSeed: 6,
  })
  const file = join(folder, 'case.json')
  await saveCase(file, savedCase)
  expect(readFileSync(file, 'utf8')).toMatch(/^{\n {2}"format": 1,\n/)
  expect(await readCase(file)).toEqual(savedCase)
})

test.each([
  ['Carried Out Once', 'At-Most-Once Execution'],
  ['Not Done Is Never', 'Definite Failure'],
  ['Snapshots Go On', 'Snapshot Coverage'],
  ['Majorities Meet', 'Quorum Overlap'],
  ['The Latest Is in Force', 'Latest Configuration'],
  ['Who Leaves Lets Go', 'Clean Step-Down'],
  ['Comes to an End', 'Termination'],
])('a log that reports %s reads like one that reports %s', async (oldName, newName) => {
  const read = async (invariant: string) => {
    const message = `${invariant}: broken`
    const lines = [
      { event: 'test-start', checked: [invariant] },
      leader(0, 1),
      { event: 'note', msg: oldName },
      { event: 'note', expects: [invariant], msg: 'on purpose' },
      { event: 'check', invariant, msg: message },
      {
        event: 'test-end',
        status: 'fail',
        error: { message },
        msg: `fails: ${message}`,
      },
    ]
    const { timeline, raw } = await pageOf(
      logOf(...lines.map((line) => ({ ...line, test: oldName }))),
    )
    const rows = await Promise.all(everyRow(timeline).map((row) => raw.line(row)))
    return {
      rows: rows.map((row) => JSON.parse(row)),
      analysis: timeline.header.analysis,
    }
  }
  const { rows, analysis } = await read(oldName)
  expect({ rows, analysis }).toEqual(await read(newName))
  expect(analysis?.violations).toMatchObject([{ invariant: newName }])
  // The reader's own words stay.
  expect(rows[2]).toMatchObject({ test: oldName, msg: oldName })
  expect(rows[4]).toMatchObject({ test: oldName, invariant: newName })
})

test('shards merge with or without a format version', async () => {
  const { asked, found } = mergeShards(
    'explore',
    [1, 2].map((i) => samplePath(`share-${i}.json`)),
  )
  expect(asked).toMatchObject({ part: 'part1', seeds: 60 })
  const out = join(folder, 'share.json')
  await saveShard({ out }, { of: 'explore', asked, found: found[0] })
  expect(readFileSync(out, 'utf8')).toMatch(/^{"format":1,/)
  expect(mergeShards('explore', [out])).toEqual({ asked, found: [found[0]] })
})

test.each(['progress.json', 'servers.json'])('%s survives a round trip', (name) => {
  const text = readFileSync(samplePath(name), 'utf8')
  expect(parseVersionedJson(text, name)).toEqual(JSON.parse(text))
  expect(parseVersionedJson(toVersionedJson(JSON.parse(text)), name)).toEqual(
    JSON.parse(text),
  )
})

test('a file in a newer format is rejected', async () => {
  const file = join(folder, 'later.json')
  writeFileSync(file, '{"format":2,"part":"part1"}')
  const message = `${file} has format 2, but this release reads only format 1`
  await expect(readCase(file)).rejects.toThrow(message)
  expect(() => mergeShards('explore', [file])).toThrow(message)
})

test('a format 1 log from part 3 is converted, and the original is kept', async () => {
  const file = join(folder, 'old.log')
  copyFileSync(samplePath('part3-format-1.log'), file)
  const convert = () => runHere('scripts/convert-log.ts', file)
  expect(await convert()).toMatchObject({ exitCode: 0, stderr: '' })
  const storage = new FileStorage(file)
  const { currentTerm, votedFor, log } = storage.load()
  storage.close()
  expect({ currentTerm, votedFor }).toEqual({ currentTerm: 7, votedFor: 2 })
  expect(log).toHaveLength(29)
  expect(log[28]).toEqual({ term: 2, command: 'x=28 ü 日本' })
  const original = readFileSync(`${file}.format-1`)
  expect(original).toEqual(readFileSync(samplePath('part3-format-1.log')))
  expect(await convert()).toMatchObject({ exitCode: 2 })
})
