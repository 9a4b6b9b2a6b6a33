/** Reads, copies and restores simulated disks. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Pair } from '../../../part7/src/kv.ts'
import { KeyValueService } from '../../../part7/src/service.ts'
import { Snapshots } from '../../../part7/src/snapshots.ts'
import { FileStorage, MemoryStorage, type Storage } from '../../../part7/src/storage.ts'
import type { Member } from '../../src/members.ts'
import { restore } from '../../src/part7/backup/restore.ts'

/** `restore` works on files, but only a simulated disk can lose power. */
export function copyDisk<T extends Storage>(from: Storage, to: T): T {
  const { currentTerm, votedFor, base, log } = from.load()
  to.load()
  to.saveTermAndVote(currentTerm, votedFor)
  const snapshot = from.openSnapshot()
  if (snapshot) {
    const copy = to.beginSnapshot(snapshot.last)
    for (let offset = 0; offset < snapshot.length; ) {
      const { data, end } = snapshot.read(offset)
      copy.write(data)
      offset = end
    }
    copy.end()
    snapshot.close()
    to.startLog(snapshot.last, [])
  }
  to.saveEntries(base.index + 1, log)
  to.sync()
  return to
}

/** The state that a disk's snapshot and all of its entries add up to. */
export function replayDisk(disk: Storage): KeyValueService {
  const service = new KeyValueService({ clock: { now: () => 0 } } as never)
  const { base, log } = disk.load()
  new Snapshots(disk, service).recover()
  for (const [i, entry] of log.entries())
    service.apply({ ...entry, index: base.index + 1 + i })
  return service
}

export function pairsOf(service: KeyValueService): readonly Pair[] {
  const { result } = service.readStale({ op: 'list', prefix: '' })
  return result.kind === 'listed' ? result.pairs : []
}

/** Runs the real `restore`, on the disk's snapshot file or on the whole directory. */
export function restoreDisk(
  disk: MemoryStorage,
  source: 'backup' | 'survivor',
  member: Member,
  nowMs: number,
): { storage: MemoryStorage; cluster: string } {
  const oldDirectory = mkdtempSync(join(tmpdir(), 'raft-old-'))
  try {
    copyDisk(disk, new FileStorage(join(oldDirectory, 'raft.log'))).close()
    writeFileSync(join(oldDirectory, 'id'), `${member.id}\n`)
    const { base, log } = disk.load()
    const backupFile =
      source === 'backup' ? `${oldDirectory}/raft.log.snapshot-${base.index}` : null
    const directory = backupFile ? join(oldDirectory, 'new') : oldDirectory
    const seedServer = { id: member.id, explicit: member, listed: undefined }
    const { lastIndex, cluster } = restore(
      seedServer,
      directory,
      backupFile,
      () => nowMs,
    )
    expect(lastIndex).toBe(base.index + log.length)
    const files = new FileStorage(join(directory, 'raft.log'))
    const storage = copyDisk(files, new MemoryStorage())
    files.close()
    return { storage, cluster }
  } finally {
    rmSync(oldDirectory, { recursive: true })
  }
}
