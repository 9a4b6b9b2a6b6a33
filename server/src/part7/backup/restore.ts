/**
 * Starts a new cluster from a backup, or from one surviving server's data after a quorum
 * has been lost.
 *
 * The new cluster may be missing writes that the old one acknowledged, so it inherits
 * only the keys and sessions. It gets its own ID, its own members and its own range of
 * log indexes. All of that goes into one snapshot with an empty log after it, so no
 * server that joins ever sees a configuration of the old cluster. Otherwise it could
 * find its own ID among the old members, and become a second leader with the vote of
 * another server that is joining.
 */

import { randomBytes, randomInt } from 'node:crypto'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { EMPTY_CONFIGURATION } from '../../../../part7/src/configuration.ts'
import type { Configuration } from '../../../../part7/src/messages.ts'
import { Sessions, toEntry } from '../../../../part7/src/sessions.ts'
import * as platform from '../../../../part7/src/storage/platform.ts'
import {
  SnapshotFileReader,
  type SnapshotReader,
} from '../../../../part7/src/storage/snapshot-file.ts'
import { lock, release } from '../../../../part7/src/storage/storage-lock.ts'
import { FileStorage } from '../../../../part7/src/storage.ts'
import { StartError, UsageError } from '../../errors.ts'
import { createDataDirectory, LOG_FILE } from '../../folder.ts'
import { fromRaftMember, type Member, toRaftMember } from '../../members.ts'
import { StoredIdentity } from '../cluster/identity.ts'
import { machineOf, withMachine } from '../embedding.ts'
import type { LoggedCluster } from './restore-check.ts'
import { keepOldFiles, latestOldFiles } from './restore-copy.ts'
import { RestoreMarker } from './restore-marker.ts'

export interface RestoreResult {
  /** The new cluster's ID. */
  readonly cluster: string
  /** The index of the last restored entry, in the old cluster's log. */
  readonly lastIndex: number
  /** If the directory was rewritten: the subdirectory with a copy of what it held. */
  readonly oldFiles?: string | undefined
}

/** The first server of a restored cluster. */
export interface SeedServer {
  readonly id: number
  /** Its address from the command line, which takes precedence. */
  readonly explicit: Member | undefined
  /** Its default address, used if the restored data doesn't have one either. */
  readonly listed: Member | undefined
}

/** What is left of the old cluster. */
interface OldCluster {
  readonly term: number
  readonly lastIndex: number
  readonly configuration: Configuration
  /** The state machine's text, after entry `lastIndex`. */
  readonly chunks: Iterable<string>
}

/** More entries than a cluster can sustain. */
const INDEXES_PER_MS = 100
/** Session IDs have at most 15 digits. This leaves a tenth of them for new entries. */
const MAX_FIRST_INDEX = 9e14
/** The least that a restore skips when it can't trust the clock. */
const MIN_RANDOM_GAP = 1e10
/** In characters. Each chunk costs an fsync. */
const CHUNK_LENGTH = 1_000_000

/**
 * Turns a stopped server into a new single-server cluster. If it fails, call it again.
 * Without a file, first make sure that the cluster in `readLoggedCluster` has stopped.
 *
 * @param directory the data directory. It must be empty when restoring a backup, and
 * contain a log otherwise.
 * @param file a backup, or null to use the data in the directory.
 * @param now returns the time in ms since 1970.
 * @throws StartError, or UsageError if the server's address is unknown.
 */
export function restore(
  seed: SeedServer,
  directory: string,
  file: string | null,
  now: () => number = Date.now,
): RestoreResult {
  try {
    if (file === null) return restoreSurvivor(seed, directory, now)
    return restoreBackup(seed, directory, file, now)
  } catch (error) {
    if (error instanceof UsageError || error instanceof StartError) throw error
    const { isSet } = new RestoreMarker(directory, file === null ? 'log' : 'backup')
    const advice = isSet ? '. Once that is fixed, run the same restore again' : ''
    throw new StartError((error as Error).message + advice)
  }
}

function restoreBackup(
  seed: SeedServer,
  directory: string,
  file: string,
  now: () => number,
): RestoreResult {
  const backup = openBackup(file)
  try {
    const { index: lastIndex, term, placed } = backup.last
    const { configuration } = placed
    const oldCluster = { term, lastIndex, configuration, chunks: chunksOf(backup) }
    const writeCluster = planCluster(seed, oldCluster, now)
    createDataDirectory(platform, directory)
    const identity = new StoredIdentity(directory)
    const marker = new RestoreMarker(directory, 'backup')
    if (hasLog(directory)) deletePartialRestore(directory, marker)
    const machine = machineOf(configuration.cluster)
    if (readdirSync(directory).includes('id'))
      identity.assertOwner(seed.id, true, machine)
    marker.set(lastIndex)
    identity.assertOwner(seed.id, false, machine)
    const cluster = withStorage(directory, (storage) => {
      storage.load()
      return writeCluster(storage, identity)
    })
    marker.clear()
    return { cluster, lastIndex }
  } finally {
    backup.close()
  }
}

/** @throws StartError */
export function readLoggedCluster(id: number, directory: string): LoggedCluster {
  try {
    const { cluster } = checkSurvivor(id, directory)
    const configurations = withStorage(directory, (storage) => {
      const { log } = storage.load()
      const snapshot = storage.openSnapshot()
      snapshot?.close()
      return [snapshot?.last.placed, ...log].flatMap((each) => each?.configuration ?? [])
    })
    // The last change may not have committed, so the members before it count too.
    const members = configurations.slice(-2).flatMap(({ members }) => members)
    const byAddress = new Map(members.map((member) => [member.address, member]))
    // An interrupted restore may have replaced the directory's ID, but not the log's.
    const storedId = new RestoreMarker(directory, 'log').isSet ? null : cluster
    return {
      id: storedId ?? configurations.at(-1)?.cluster,
      members: [...byAddress.values()].map(fromRaftMember),
    }
  } catch (error) {
    throw new StartError((error as Error).message)
  }
}

/** Checks that the directory has this server's data, in a form that we can apply. */
function checkSurvivor(id: number, directory: string): StoredIdentity {
  createDataDirectory(platform, directory)
  new RestoreMarker(directory, 'backup').assertAbsent()
  if (!hasLog(directory)) {
    throw new StartError(
      `${directory} has no log to restore from; specify a backup file, or the right ` +
        'directory with --data',
    )
  }
  const identity = new StoredIdentity(directory)
  if (identity.machine) {
    throw new StartError(
      `${directory} belongs to a program's own state machine, whose log this command ` +
        'cannot apply; restore a backup into a new directory',
    )
  }
  identity.assertOwner(id, true)
  return identity
}

function restoreSurvivor(
  seed: SeedServer,
  directory: string,
  now: () => number,
): RestoreResult {
  const identity = checkSurvivor(seed.id, directory)
  const marker = new RestoreMarker(directory, 'log')
  const result = withStorage(directory, (storage) => {
    const oldCluster = replay(storage)
    if (oldCluster.lastIndex === 0 && (identity.isStarted || identity.rejection(true))) {
      throw new StartError(
        `${directory} has no entries; restore a server that kept its data, or a backup`,
      )
    }
    const writeCluster = planCluster(seed, oldCluster, now)
    // An interrupted restore may already have renumbered the log.
    const lastIndex = marker.lastIndex ?? oldCluster.lastIndex
    const oldFiles = marker.isSet ? latestOldFiles(directory) : keepOldFiles(directory)
    marker.set(lastIndex)
    return { cluster: writeCluster(storage, identity), lastIndex, oldFiles }
  })
  marker.clear()
  return result
}

/**
 * Validates the new cluster, before anything is changed.
 *
 * @returns a function that writes it, and returns its ID.
 */
function planCluster(
  seed: SeedServer,
  oldCluster: OldCluster,
  now: () => number,
): (storage: FileStorage, identity: StoredIdentity) => string {
  const machine = machineOf(oldCluster.configuration.cluster)
  const cluster = withMachine(randomBytes(8).toString('hex'), machine)
  const members = [toRaftMember(resolveAddress(seed, oldCluster.configuration))]
  const index = unusedIndexAfter(oldCluster.lastIndex, now())
  const placed = { index, configuration: { cluster, members, removed: [] } }
  const last = { index, term: oldCluster.term + 1, placed }
  return (storage, identity) => {
    identity.found(cluster)
    storage.saveTermAndVote(last.term, seed.id)
    const snapshot = storage.beginSnapshot(last)
    for (const chunk of oldCluster.chunks) snapshot.write(chunk)
    snapshot.end()
    storage.startLog(last, [])
    return cluster
  }
}

/**
 * Versions and session IDs are log indexes, and clients still hold those that the old
 * cluster issued after `lastIndex`. We can't know how far it got, but the clock counts
 * faster than any log grows. A fixed gap would fail if a backup were restored twice.
 *
 * This assumes that the old cluster has stopped, and that it averaged fewer than 100,000
 * entries per second. The random gap for a wrong clock only makes a collision unlikely.
 * A correct clock reaches MAX_FIRST_INDEX in the year 2255.
 */
function unusedIndexAfter(lastIndex: number, nowMs: number): number {
  const clockIndex = Math.floor(nowMs * INDEXES_PER_MS)
  // If the clock is behind the data, this machine's or an earlier one's is wrong.
  const index =
    clockIndex > lastIndex
      ? clockIndex
      : lastIndex + randomInt(MIN_RANDOM_GAP, 10 * MIN_RANDOM_GAP)
  if (index <= MAX_FIRST_INDEX) return index
  throw new StartError(
    `the new cluster would start at entry ${index}, beyond the limit of ` +
      `${MAX_FIRST_INDEX}; check this machine's clock`,
  )
}

/** @throws UsageError */
function resolveAddress(
  { id, explicit, listed }: SeedServer,
  { members }: Configuration,
): Member {
  const loggedMember = members.find((member) => member.id === id)
  const ownMember = explicit ?? (loggedMember ? fromRaftMember(loggedMember) : listed)
  if (ownMember) return ownMember
  throw new UsageError(`the cluster has no server ${id}; give its --address`)
}

/** Applies all of the server's entries, including those that weren't committed yet. */
function replay(storage: FileStorage): OldCluster {
  const { currentTerm, base, log } = storage.load()
  const stateMachine = new Sessions()
  const snapshot = storage.openSnapshot()
  let { configuration } = snapshot?.last.placed ?? EMPTY_CONFIGURATION
  if (snapshot) {
    for (const chunk of chunksOf(snapshot)) stateMachine.restore(chunk, stateMachine)
    snapshot.close()
  }
  let lastIndex = base.index
  for (const entry of log) {
    lastIndex += 1
    configuration = entry.configuration ?? configuration
    const { command, term } = entry
    if (command !== null) stateMachine.apply(toEntry(command), lastIndex, term)
  }
  const chunks = stateMachine.snapshot(CHUNK_LENGTH)
  return { term: currentTerm, lastIndex, configuration, chunks }
}

/** @throws StartError if the file is corrupt or isn't a backup. */
export function openBackup(file: string): SnapshotFileReader {
  let reader: SnapshotFileReader | null = null
  try {
    reader = new SnapshotFileReader(file)
    reader.check()
    return reader
  } catch (error) {
    reader?.close()
    throw new StartError(`${file} is not a valid backup: ${(error as Error).message}`)
  }
}

function* chunksOf(snapshot: SnapshotReader): Iterable<string> {
  for (let offset = 0; offset < snapshot.length; ) {
    const { data, end } = snapshot.read(offset)
    yield data
    offset = end
  }
}

function withStorage<T>(directory: string, work: (storage: FileStorage) => T): T {
  const storage = new FileStorage(join(directory, LOG_FILE))
  try {
    return work(storage)
  } finally {
    storage.close()
  }
}

function hasLog(directory: string): boolean {
  return readdirSync(directory).some((name) => name.startsWith(LOG_FILE))
}

/** Deletes the log only if an unfinished restore of a backup wrote it. */
function deletePartialRestore(directory: string, marker: RestoreMarker): void {
  if (!marker.isSet) {
    throw new StartError(
      `${directory} already has a server's data; restore a backup into a new directory`,
    )
  }
  // That restore may still be running.
  const lockHandle = lock(join(directory, LOG_FILE))
  try {
    for (const name of readdirSync(directory)) {
      const isData = name.startsWith(LOG_FILE) && !name.endsWith('.pid')
      if (isData) rmSync(join(directory, name))
    }
  } finally {
    release(lockHandle)
  }
}
