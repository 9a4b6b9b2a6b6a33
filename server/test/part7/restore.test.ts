/** What `restore` writes, and what it leaves behind when it is interrupted. */
import { once } from 'node:events'
import fs, {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { createServer as createHttpServer } from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { Configurations } from '../../../part7/src/configuration.ts'
import { Sessions, toCommand } from '../../../part7/src/sessions.ts'
import { FileStorage } from '../../../part7/src/storage.ts'
import { StartError } from '../../src/errors.ts'
import { parseMember, toRaftMember } from '../../src/members.ts'
import { readLoggedCluster, restore } from '../../src/part7/backup/restore.ts'
import { assertStopped } from '../../src/part7/backup/restore-check.ts'
import { StoredIdentity } from '../../src/part7/cluster/identity.ts'
import { startServer } from '../../src/part7/node/serve.ts'

const SELF = parseMember('0=127.0.0.1:7000/8000')
const SEED_SERVER = { id: 0, explicit: undefined, listed: undefined }
const NOW = Date.UTC(2030, 0)
const OLD_CONFIG = { cluster: 'old', members: [toRaftMember(SELF)], removed: [2] }

let root: string
let pathCount = 0
const newPath = () => join(root, `${pathCount++}`)

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'raft-restore-'))
  return () => rmSync(root, { recursive: true })
})

/** A directory with `a` in a snapshot up to entry 2, and `b` in entry 3. */
function writeSurvivor(): string {
  const directory = newPath()
  mkdirSync(directory)
  writeFileSync(join(directory, 'id'), '0\n')
  writeFileSync(join(directory, 'cluster'), 'old\n')
  const storage = new FileStorage(join(directory, 'raft.log'))
  storage.load()
  storage.saveTermAndVote(1, 0)
  const machine = new Sessions()
  machine.apply({ op: 'put', key: 'a', value: '1' }, 2, 1)
  const last = { index: 2, term: 1, placed: { index: 1, configuration: OLD_CONFIG } }
  const snapshot = storage.beginSnapshot(last)
  snapshot.write(machine.digest())
  snapshot.end()
  const command = toCommand({ op: 'put', key: 'b', value: '2' })
  storage.startLog(last, [{ term: 1, command }])
  storage.close()
  return directory
}

function snapshotIn(directory: string): string {
  const name = readdirSync(directory).find((each) => each.includes('.snapshot-'))
  return join(directory, name as string)
}

function readDirectory(directory: string) {
  const storage = new FileStorage(join(directory, 'raft.log'))
  const { log } = storage.load()
  const snapshot = storage.openSnapshot()
  const machine = new Sessions()
  machine.restore(snapshot?.read(0).data ?? '', machine)
  snapshot?.close()
  storage.close()
  const pairs = [...machine.store.pairs()].map(({ key, version }) => `${key}@${version}`)
  return { log, pairs, ...snapshot?.last }
}

function expectSurvivorIn(directory = ''): void {
  expect(readDirectory(directory)).toMatchObject({ index: 2, log: [{ term: 1 }] })
  expect(new StoredIdentity(directory).cluster).toBe('old')
}

function serve(folder: string) {
  const logger = pino({ level: 'silent' })
  const limits = { timeoutMs: 1_000, allowOrigins: [], maxConnections: 1 }
  const flags = { insecure: false, lease: false }
  return startServer({
    id: 0,
    members: [],
    join: [],
    folder,
    logger,
    ...limits,
    ...flags,
  })
}

/** Calls `onCall` before each file system call that `work` makes. */
function withFsHook(onCall: () => void, work: () => unknown): void {
  const realFs = { ...fs }
  let isNested = false
  for (const call of ['open', 'write', 'fsync', 'fdatasync', 'rename', 'rm'] as const) {
    const original = realFs[`${call}Sync`] as (...args: unknown[]) => unknown
    const hook = (...args: unknown[]) => {
      if (isNested) return original(...args)
      isNested = true
      try {
        onCall()
        return original(...args)
      } finally {
        isNested = false
      }
    }
    Object.assign(fs, { [`${call}Sync`]: hook })
  }
  syncBuiltinESMExports()
  try {
    work()
  } finally {
    for (const call of Object.keys(realFs).filter((name) => name.endsWith('Sync')))
      Reflect.set(fs, call, Reflect.get(realFs, call))
    syncBuiltinESMExports()
  }
}

describe.each([
  ['a backup', 2, ['a@2']],
  ['a survivor', 3, ['a@2', 'b@3']],
] as const)('restoring %s', (source, lastIndex, pairs) => {
  function prepare() {
    const survivor = writeSurvivor()
    if (source === 'a survivor') return { directory: survivor, file: null }
    const directory = newPath()
    mkdirSync(directory)
    return { directory, file: snapshotIn(survivor) }
  }

  /** The server must reject the directory if it has changed, and a retry must work. */
  async function expectRetryWorks(directory: string, file: string | null) {
    const isMarked = readdirSync(directory).some((name) => name.startsWith('restoring'))
    if (isMarked) {
      await expect(serve(directory)).rejects.toThrow('holds an unfinished restore')
      // The other kind of restore would lose data, or take part of it for the whole.
      const otherSource = file ? null : snapshotIn(writeSurvivor())
      expect(() => restore(SEED_SERVER, directory, otherSource)).toThrow(StartError)
    } else if (file) expect(readdirSync(directory)).toEqual([])
    else expect(readDirectory(directory)).toMatchObject({ index: 2, log: [{ term: 1 }] })
    const result = restore(SEED_SERVER, directory, file)
    expect(result).toMatchObject({ lastIndex })
    if (!file) expectSurvivorIn(result.oldFiles)
    expect(readDirectory(directory)).toMatchObject({ pairs, log: [] })
    return isMarked
  }

  test('keeps the keys and their versions, and nothing of the old cluster', () => {
    const { directory, file } = prepare()
    const result = restore(SEED_SERVER, directory, file, () => NOW)
    expect(result.lastIndex).toBe(lastIndex)
    const configuration = { ...OLD_CONFIG, cluster: result.cluster, removed: [] }
    const index = NOW * 100
    expect(readDirectory(directory)).toEqual({
      pairs,
      log: [],
      index,
      term: 2,
      placed: { index, configuration },
    })
  })

  test('can be retried after a kill at any point', { tags: 'slow' }, async () => {
    const { directory, file } = prepare()
    const crashStates: string[] = []
    const saveCrashState = () => {
      crashStates.push(newPath())
      cpSync(directory, crashStates.at(-1) as string, { recursive: true })
    }
    withFsHook(saveCrashState, () => restore(SEED_SERVER, directory, file))
    // The last two calls only fsync the directory of a finished restore.
    for (const finished of crashStates.splice(-2))
      expect(readDirectory(finished)).toMatchObject({ pairs, log: [] })
    let rejectedCount = 0
    for (const each of crashStates)
      if (await expectRetryWorks(each, file)) rejectedCount += 1
    expect(rejectedCount).toBeGreaterThan(20)
  })

  test('can be retried after a failure at any point', { tags: 'slow' }, async () => {
    let failAt = 1
    for (; ; failAt += 1) {
      const { directory, file } = prepare()
      let calls = 0
      let error: unknown
      const failOnce = () => {
        if (++calls === failAt) throw new Error('EIO: i/o error')
      }
      try {
        withFsHook(failOnce, () => restore(SEED_SERVER, directory, file))
      } catch (thrown) {
        error = thrown
      }
      if (calls < failAt) break
      expect(error).toBeInstanceOf(StartError)
      // A process would have exited, and released its locks.
      const copy = newPath()
      cpSync(directory, copy, { recursive: true })
      await expectRetryWorks(copy, file)
    }
    expect(failAt).toBeGreaterThan(20)
  })
})

test('a finished restore is not overwritten by another', () => {
  const [directory, file] = [newPath(), snapshotIn(writeSurvivor())]
  restore(SEED_SERVER, directory, file)
  expect(() => restore(SEED_SERVER, directory, file)).toThrow(
    "already has a server's data",
  )
})

test("each restore of a server's own data keeps the files that it replaces", () => {
  const directory = writeSurvivor()
  const first = restore(SEED_SERVER, directory, null)
  const second = restore(SEED_SERVER, directory, null)
  expectSurvivorIn(first.oldFiles)
  expect(second.oldFiles).toBe(join(directory, 'before-restore-2'))
  expect(readLoggedCluster(0, second.oldFiles ?? '').id).toBe(first.cluster)
})

describe('looking for running members', { tags: 'real-time' }, () => {
  async function listen(server: Server | null): Promise<string> {
    const listener = server ?? createServer()
    await once(listener.listen(0, '127.0.0.1'), 'listening')
    const { port } = listener.address() as AddressInfo
    if (server) onTestFinished(() => void server.close())
    else await once(listener.close(), 'close')
    return `127.0.0.1:${port}`
  }
  const replying = (body: string) =>
    createHttpServer((_, response) => response.end(body))
  const silent = () => createServer((socket) => socket.on('error', () => {}).resume())
  async function check(raft: Server | null, http: Server | null, timeoutMs?: number) {
    const member = { id: 1, raft: await listen(raft), http: await listen(http) }
    return assertStopped({ id: 'old', members: [member] }, timeoutMs)
  }

  test('asks the members from before and after the last change', () => {
    const directory = writeSurvivor()
    const other = parseMember('1=127.0.0.1:7001/8001')
    const configuration = { ...OLD_CONFIG, members: [toRaftMember(other)] }
    const storage = new FileStorage(join(directory, 'raft.log'))
    storage.load()
    storage.saveEntries(4, [{ term: 1, command: null, configuration }])
    storage.sync()
    storage.close()
    expect(readLoggedCluster(0, directory)).toEqual({
      id: 'old',
      members: [SELF, other],
    })
  })

  test('a running or frozen member stops the restore', async () => {
    await expect(check(null, replying('{"cluster":"old"}'))).rejects.toThrow(
      'is running',
    )
    await expect(check(silent(), silent(), 200)).rejects.toThrow('frozen')
  })

  test("another cluster or program at a member's address doesn't", async () => {
    await check(null, null)
    for (const body of ['{"cluster":"new"}', '{"cluster":null}', 'null', '<html>'])
      await check(silent(), replying(body))
    await check(null, silent(), 100)
    const stalling = createHttpServer((_, response) => response.write('{'))
    await check(null, stalling, 100)
  })
})

describe('the first index of a restored cluster', () => {
  function restoreAt(file: string, nowMs: number) {
    const directory = newPath()
    restore(SEED_SERVER, directory, file, () => nowMs)
    return { file: snapshotIn(directory), index: readDirectory(directory).index ?? 0 }
  }

  test('clears what an earlier restore of the same backup can have issued', () => {
    const backup = snapshotIn(writeSurvivor())
    const first = restoreAt(backup, NOW)
    // Both the original backup and a newer one, after an hour at 99,999 entries a second.
    for (const file of [backup, first.file]) {
      const second = restoreAt(file, NOW + 3_600_000)
      expect(second.index).toBeGreaterThan(first.index + 3_600 * 99_999)
      expect(second.index).toBeLessThan(first.index + 3_601 * 100_000)
    }
  })

  test('is a random jump ahead if the clock is behind the data', () => {
    const { file, index } = restoreAt(snapshotIn(writeSurvivor()), NOW)
    const [a, b] = [restoreAt(file, 0).index, restoreAt(file, 0).index]
    expect(a).not.toBe(b)
    expect(Math.min(a, b)).toBeGreaterThanOrEqual(index + 1e10)
    expect(Math.max(a, b)).toBeLessThan(index + 1e11)
  })

  test('must leave room for 15-digit session IDs, or nothing is changed', () => {
    const directory = writeSurvivor()
    const farFuture = () => Date.UTC(2300, 0)
    expect(() => restore(SEED_SERVER, directory, null, farFuture)).toThrow(
      "machine's clock",
    )
    expect(readDirectory(directory)).toMatchObject({ index: 2 })
    expect(readdirSync(directory).join()).not.toContain('restoring')
  })
})

test("an old cluster's configurations neither admit nor remove a server", () => {
  const configurations = new Configurations(OLD_CONFIG.members)
  configurations.replaceFrom(1, [{ term: 1, command: null, configuration: OLD_CONFIG }])
  const verdicts = () => [
    configurations.mayCampaign(0, 0),
    configurations.isRemoved(2, 1),
  ]
  configurations.cluster = 'old'
  expect(verdicts()).toEqual([true, true])
  configurations.cluster = 'new'
  expect(verdicts()).toEqual([false, false])
})
