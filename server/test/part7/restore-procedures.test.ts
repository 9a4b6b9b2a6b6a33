/** Restores, in virtual time, with clients running and faults striking at random. */
import { describe, expect } from 'vitest'
import { MemoryStorage } from '../../../part7/src/storage.ts'
import { adding } from '../../../part7/test/harness.ts'
import { type Deployment, procedure } from '../../../part7/test/support/deployment.ts'
import { copyDisk, pairsOf, replayDisk, restoreDisk } from '../support/disks.ts'

/** The server that a restore turns into the new cluster. */
const RESTORED_ID = 0
const RESTORED_MEMBER = {
  id: RESTORED_ID,
  raft: '127.0.0.1:7000',
  http: '127.0.0.1:8000',
}

/** Turns an old server's disk into the first disk of the new cluster. */
type Restore = (d: Deployment, disk: MemoryStorage) => MemoryStorage

function restoreFrom(source: 'backup' | 'survivor'): Restore {
  return ({ h }, disk) => restoreDisk(disk, source, RESTORED_MEMBER, h.nowMs()).storage
}

/** Earlier releases kept the log, and appended the new cluster's configuration. */
const restoreAsEarlierReleases: Restore = (d, disk) => {
  const { currentTerm, base, log } = disk.load()
  const term = currentTerm + 1
  const members = [{ id: RESTORED_ID, address: `server-${RESTORED_ID}` }]
  const configuration = { cluster: 'new', members, removed: [] }
  disk.saveTermAndVote(term, RESTORED_ID)
  disk.saveEntries(base.index + log.length + 1, [{ term, command: null, configuration }])
  disk.sync()
  // A real server learns this from its directory, or from the leader's first message.
  d.onStart = (id) => {
    d.h.consensus(id).configurations.cluster = 'new'
  }
  return disk
}

/** The old cluster's life. On some seeds, it removes an ID that the new one will use. */
async function runOldCluster(d: Deployment): Promise<void> {
  await d.runWithFaults()
  if (d.h.chance() < 0.5) {
    await d.change({ remove: 2 })
    await d.stop(2)
    await d.runWithFaults()
  }
}

/** Has a server take a snapshot. @returns a disk that holds only that snapshot. */
async function takeBackup(d: Deployment, id: number): Promise<MemoryStorage> {
  const { h } = d
  const { commitIndex } = h.report(d.leader() ?? id)
  const hasSnapshot = () => h.report(id).snapshotIndex >= Math.max(commitIndex, 1)
  await d.until('the snapshot is durable', () => {
    if (!hasSnapshot() && h.isAlive(id)) h.snapshot(id).catch(() => {})
    return hasSnapshot()
  })
  const backup = copyDisk(d.disks[id] as MemoryStorage, new MemoryStorage())
  backup.startLog(backup.load().base, [])
  return backup
}

/** Loses the old cluster, restores one server, and has the others join under old IDs. */
async function recover(d: Deployment, restore: Restore, backup?: MemoryStorage) {
  const { h } = d
  for (const id of h.ids) await d.stop(id)
  await d.endFaults()
  await h.replaceCluster()
  await h.sleepMs(200)

  const disk = backup ?? (d.disks[RESTORED_ID] as MemoryStorage)
  const state = replayDisk(disk)
  d.splitHistory(pairsOf(state))
  for (const id of h.ids) d.disks[id] = new MemoryStorage()
  d.disks[RESTORED_ID] = restore(d, disk)
  expect(replayDisk(d.disks[RESTORED_ID]).digest()).toBe(state.digest())
  for (const id of h.ids) await d.start(id)

  await joinAll(d)
  await d.runWithFaults()
  await d.expectHealthy(h.ids)
}

async function joinAll(d: Deployment): Promise<void> {
  const { h } = d
  const joiners = h.ids.filter((id) => id !== RESTORED_ID)
  const addedIds = new Set([RESTORED_ID])
  let isStranded = false
  const checkJoiners = () => {
    for (const id of h.members(RESTORED_ID)) addedIds.add(id)
    for (const id of joiners) {
      const { role, commitIndex, lastLogIndex } = h.report(id)
      const isRemoved = h.consensus(id).configurations.isRemoved(id, commitIndex)
      if (isRemoved) throw new Error(`server ${id} believes that it was removed`)
      if (role === 'Leader' && !h.members(id).includes(RESTORED_ID))
        throw new Error(`server ${id} leads a cluster without the restored server`)
      if (isStranded || lastLogIndex === 0) continue
      // The worst moment to lose the only member: a joiner has part of the log.
      isStranded = true
      d.inject({ kind: 'disconnect', server: RESTORED_ID }, 700)
    }
  }
  for (const id of joiners) await d.change(adding(id), checkJoiners)
  expect(isStranded).toBe(true)
}

/**
 * A client takes a lock in a write that the restore will lose.
 *
 * @returns a function that checks that its version and session are worthless afterward.
 */
async function takeLostLock(d: Deployment): Promise<() => Promise<void>> {
  const holder = d.h.client({ timeoutMs: 50_000 })
  let version = 0
  void holder.put('lock', 'old').then((result) => {
    version = result.version as number
  })
  await d.until('the lock is taken', () => version > 0)
  await d.runWithFaults()
  return async () => {
    expect(await holder.get('lock')).toBeNull()
    const { version: newVersion } = await d.h.client().put('lock', 'new')
    const swap = await holder.put('lock', 'stolen', { if: { version } })
    expect(swap).toMatchObject({ held: false, version: newVersion })
    // No version is issued twice. A session's ID is a log index too.
    const writes = d.h.history().filter(({ held }) => held)
    const versions = writes.map((row) => row.version)
    expect(new Set(versions).size).toBe(versions.length)
  }
}

describe('a restore starts a new cluster', () => {
  procedure('from a backup', 3, async (d) => {
    await runOldCluster(d)
    const backup = await takeBackup(d, d.pick(d.inService))
    const expectLockLost = await takeLostLock(d)
    await recover(d, restoreFrom('backup'), backup)
    await expectLockLost()
  })

  procedure('from a survivor that ran on alone', 3, async (d) => {
    await runOldCluster(d)
    if (d.h.chance() < 0.7) await takeBackup(d, RESTORED_ID)
    await d.runWithFaults()
    // If it leads, it appends entries that never commit.
    for (const id of [1, 2]) await d.stop(id)
    await d.h.sleepMs(400 * d.h.chance())
    await recover(d, restoreFrom('survivor'))
  })

  procedure('from a survivor that had fallen behind', 3, async (d) => {
    await d.runWithFaults()
    await takeBackup(d, RESTORED_ID)
    await d.runWithFaults()
    await d.stop(RESTORED_ID)
    const expectLockLost = await takeLostLock(d)
    await recover(d, restoreFrom('survivor'))
    await expectLockLost()
  })

  procedure(
    'from a directory that an earlier release restored',
    3,
    async (d) => {
      await runOldCluster(d)
      await takeBackup(d, RESTORED_ID)
      await d.runWithFaults()
      await recover(d, restoreAsEarlierReleases)
    },
    // Such a log changes all members in one entry.
    { except: ['Quorum Overlap'] },
  )
})
