/** Crash consistency between a snapshot and the log segment that follows it. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type DirectoryStep,
  type OpenDirectory,
  runDirectoryScenario,
} from 'tools/testing'
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import type { LogEntry } from '../../src/raft.ts'
import { FileStorage } from '../../src/storage.ts'
import { part } from '../lab.ts'

let folder: string

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raft-crashes-'))
  return () => rmSync(folder, { recursive: true })
})

const LATER_ENTRY: LogEntry = { term: 3, command: 'later' }

function makeEntries(term: number, count: number): LogEntry[] {
  return Array.from({ length: count }, (_, i) => ({ term, command: `${i + 1}` }))
}

test.each([
  ['ends before the snapshot', makeEntries(1, 2), []],
  ['conflicts with the last entry of the snapshot', makeEntries(1, 8), []],
  [
    'contains the last entry of the snapshot',
    makeEntries(2, 8),
    makeEntries(2, 8).slice(5),
  ],
])(
  'recovers from a crash between installing a snapshot and starting its segment, if the old log %s',
  (name, entries, keptEntries) => {
    const file = join(folder, `${name}.log`)
    const first = new FileStorage(file)
    first.load()
    first.saveTermAndVote(2, 1)
    first.saveEntries(1, entries)
    first.sync()
    const last = { index: 5, term: 2 }
    const snapshot = first.beginSnapshot(last)
    snapshot.write('{"x":1}\n')
    snapshot.end()
    first.close()

    const second = new FileStorage(file)
    expect(second.load()).toMatchObject({ base: last, log: keptEntries })
    second.saveEntries(last.index + keptEntries.length + 1, [LATER_ENTRY])
    second.sync()
    second.close()

    const third = new FileStorage(file)
    const state = {
      currentTerm: 2,
      votedFor: 1,
      base: last,
      log: [...keptEntries, LATER_ENTRY],
    }
    expect(third.load()).toMatchObject(state)
    third.close()
  },
)

/** The follower's log when a snapshot up to entry 20 arrives. */
const FOLLOWER_LOGS = [
  ['ends before it', 0, { ahead: 9, isOther: false }],
  ['conflicts with its last entry', 13, { ahead: -4, isOther: true }],
  ['contains its last entry', 13, { ahead: -4, isOther: false }],
] as const

test.each(FOLLOWER_LOGS)(
  'installing a snapshot survives a power failure at every step, if the log %s',
  { tags: 'slow' },
  (_, extraEntries, snapshot) => {
    const steps: DirectoryStep[] = [
      { kind: 'vote', votedFor: 0 },
      { kind: 'entries', count: 8, back: 0 },
      { kind: 'take', behind: 3, meanwhile: 3 },
      { kind: 'vote', votedFor: null },
      { kind: 'entries', count: extraEntries, back: 0 },
      { kind: 'install', ...snapshot },
      { kind: 'entries', count: 2, back: 0 },
      { kind: 'vote', votedFor: 1 },
    ]
    const openFolder = part.storage?.openFolder as OpenDirectory
    for (let count = 0; count <= steps.length; count += 1) {
      const scenario = { steps: steps.slice(0, count), failsAfter: 0 }
      while (!runDirectoryScenario(openFolder, scenario)) scenario.failsAfter += 1
    }
  },
)

test('a large obsolete segment is deleted in steps, resuming after a restart', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const directory = mkdtempSync(join(folder, 'long-'))
  const file = join(directory, 'raft.log')
  const obsoleteFiles = () =>
    readdirSync(directory).filter((name) => name.endsWith('.unneeded'))
  const sizeLeft = () => statSync(join(directory, obsoleteFiles()[0] as string)).size

  const first = new FileStorage(file)
  first.load()
  const entry = { term: 0, command: 'x'.repeat(1_000_000) }
  first.saveEntries(1, Array(20).fill(entry))
  const last = { index: 20, term: 0 }
  first.startLog(last, [])
  const snapshot = first.beginSnapshot(last)
  snapshot.write('{}\n')
  snapshot.end()
  expect(sizeLeft()).toBeGreaterThan(15_000_000)
  vi.advanceTimersByTime(10)
  expect(sizeLeft()).toBeLessThan(15_000_000)
  first.close()

  const second = new FileStorage(file)
  expect(second.load()).toMatchObject({ base: last, log: [] })
  vi.runAllTimers()
  expect(obsoleteFiles()).toEqual([])
  second.close()
})

test('a reader can finish a snapshot that a newer one has replaced', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const directory = mkdtempSync(join(folder, 'read-'))
  const snapshotFiles = () =>
    readdirSync(directory).filter((name) => name.includes('snapshot'))
  const storage = new FileStorage(join(directory, 'raft.log'))
  storage.load()
  storage.saveEntries(1, makeEntries(0, 2))
  const takeSnapshot = (index: number) => {
    const snapshot = storage.beginSnapshot({ index, term: 0 })
    for (let i = 0; i < 10; i += 1) snapshot.write(`${'x'.repeat(999_999)}\n`)
    snapshot.end()
  }
  takeSnapshot(1)
  const readers = [storage.openSnapshot(), storage.openSnapshot()]
  takeSnapshot(2)
  vi.runAllTimers()
  for (const reader of readers) {
    expect(reader?.read(9_000_000).data).toHaveLength(1_000_000)
    reader?.close()
  }
  // The snapshot is large too, so it is deleted in steps like a segment.
  expect(snapshotFiles()).toEqual([
    'raft.log.snapshot-1.unneeded',
    'raft.log.snapshot-2',
  ])
  vi.runAllTimers()
  expect(snapshotFiles()).toEqual(['raft.log.snapshot-2'])
  storage.close()
})
