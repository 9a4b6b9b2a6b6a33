import { cpSync, existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { FileStorage } from '../../../part7/src/storage.ts'
import { LogMonitor } from '../../src/part7/node/log-monitor.ts'
import { SnapshotControls } from '../../src/part7/node/snapshot-controls.ts'

function replace(file: string) {
  cpSync(file, `${file}-copy`)
  renameSync(`${file}-copy`, file)
}

// Windows cannot replace an open file, and with Node 20 it cannot delete one either.
test.skipIf(process.platform === 'win32').each<[string, (segment: string) => void]>([
  ['a deleted directory', (file) => rmSync(dirname(file), { recursive: true })],
  ['a deleted segment', (file) => rmSync(file)],
  ['a replaced segment', replace],
])('%s gives one warning, and compaction none', (_, damage) => {
  vi.useFakeTimers()
  const directory = mkdtempSync(join(tmpdir(), 'raft-log-'))
  const file = join(directory, 'raft.log')
  const storage = new FileStorage(file)
  onTestFinished(() => {
    vi.useRealTimers()
    storage.close()
    rmSync(directory, { recursive: true, force: true })
  })
  const warn = vi.fn()
  new LogMonitor(file, warn).start()
  const last = { index: 1, term: 1 }
  const placed = { index: 1, configuration: { members: [], removed: [] } }
  for (const step of [
    () => storage.startLog(last, []),
    () => storage.beginSnapshot({ ...last, placed }).end(),
    () => storage.startLog({ ...last, index: 2 }, []),
  ]) {
    step()
    vi.advanceTimersByTime(10_000)
  }
  expect(existsSync(file)).toBe(false)
  expect(warn).not.toHaveBeenCalled()
  damage(`${file}.2`)
  vi.advanceTimersByTime(10_000)
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(file))
})

test('an automatic snapshot waits until the log is back, and says why', () => {
  let [now, problem] = [0, 'the log is gone' as string | null]
  const [error, onUnstorable] = [vi.fn(), vi.fn()]
  const controls = new SnapshotControls({
    ...{ service: { store: {} }, logger: { error }, clock: { now: () => now } },
    ...{ whyNoBackup: () => problem, onUnstorable },
  } as never)
  expect(controls.mayStart()).toBe(false)
  expect(error).toHaveBeenCalledExactlyOnceWith('skipping a snapshot: the log is gone')
  expect(onUnstorable).not.toHaveBeenCalled()
  problem = null
  now += 60_000
  expect(controls.mayStart()).toBe(true)
})
