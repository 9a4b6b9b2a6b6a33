/** Power-failure tests for a data directory that holds a log and its snapshots. */

import { coverageGoal } from '../../simulator/coverage.ts'
import type { Random } from '../../simulator/index.ts'
import type { Position, SnapshotStorage } from '../../simulator/part.ts'
import { withFsOverrides } from './fs-hooks.ts'
import { fs, isDeepStrictEqual, join } from './node.ts'
import { PowerFailureDisk } from './power-failure-disk.ts'
import { durabilityViolation, inTempDirectory, withFileSteps } from './wal-scenario.ts'

/**
 * One storage operation.
 * - `entries`: appends entries, possibly replacing some from an earlier term.
 * - `runStep`: snapshots all but the last few entries, while new ones arrive.
 * - `install`: installs a leader's snapshot, which may end before or after the end of
 * the log, and may conflict with the local entry at that index.
 */
export type DirectoryStep =
  | { readonly kind: 'vote'; readonly votedFor: number | null }
  | { readonly kind: 'entries'; readonly count: number; readonly back: number }
  | { readonly kind: 'take'; readonly behind: number; readonly meanwhile: number }
  | { readonly kind: 'install'; readonly ahead: number; readonly isOther: boolean }

/**
 * A sequence of steps that ends in a power failure, either after `failsAfter` file
 * operations of the last step or after all of them. With no steps, startup's operations
 * count. Unsynced data may survive fully, partly or not at all.
 */
export interface DirectoryScenario {
  readonly steps: readonly DirectoryStep[]
  readonly failsAfter: number
}

const coverCrashBeforeCompaction = coverageGoal(
  'power is lost when a snapshot has its name, before what it stands for is removed',
  (part) => !!part.storage?.openFolder,
)

export type OpenDirectory = (path: string) => SnapshotStorage
type RecoveredState = ReturnType<SnapshotStorage['load']>

const MAX_STEPS = 8
/** A snapshot takes about twenty operations. */
const MAX_OPERATIONS = 30
/** In characters. A disk sector holds a few entries, but not a whole snapshot. */
const ENTRY_LENGTH = 90
const CHUNK_LENGTH = 600

export function generateDirectoryScenario(random: Random): DirectoryScenario {
  const randomInt = (max: number) => Math.floor(random() * (max + 1))
  const earlierSteps = Array.from({ length: randomInt(MAX_STEPS - 1) }, () =>
    randomStep(randomInt),
  )
  const steps = [...earlierSteps, randomStep(randomInt, random() < 0.2 ? 0 : 5)]
  return { steps, failsAfter: randomInt(MAX_OPERATIONS) }
}

/** @param minRoll 0 for any step, or 5 for a snapshot step. */
function randomStep(randomInt: (max: number) => number, minRoll = 0): DirectoryStep {
  const roll = minRoll + randomInt(9 - minRoll)
  if (roll < 2)
    return { kind: 'vote', votedFor: randomInt(1) === 0 ? null : randomInt(4) }
  if (roll < 5) return { kind: 'entries', count: 1 + randomInt(7), back: randomInt(3) }
  if (roll < 8) return { kind: 'take', behind: randomInt(3), meanwhile: randomInt(3) }
  return { kind: 'install', ahead: randomInt(12) - 6, isOther: randomInt(1) === 1 }
}

/**
 * Runs a scenario, and checks every disk state that the power failure can leave.
 *
 * @returns whether the last step completed before power failed.
 * @throws InvariantViolation if acknowledged data is missing.
 */
export function runDirectoryScenario(
  openDirectory: OpenDirectory,
  scenario: DirectoryScenario,
): boolean {
  return inTempDirectory((parent) => {
    const directory = join(parent, 'server')
    fs.mkdirSync(directory)
    const disk = new PowerFailureDisk(directory)
    const runner = new DirectoryScenarioRunner()
    const { steps, failsAfter } = scenario
    const completed = disk.run(() => {
      if (steps.length === 0) disk.failAfter(failsAfter)
      runner.begin(openDirectory(join(directory, 'log')))
      for (const [i, step] of steps.entries()) {
        if (i === steps.length - 1) disk.failAfter(failsAfter)
        runner.runStep(step)
      }
    })
    if (disk.failedBefore === 'rmSync') coverCrashBeforeCompaction()
    try {
      for (const files of disk.survivingStates()) {
        withFsOverrides({ fsyncSync: () => {}, fdatasyncSync: () => {} }, () => {
          inTempDirectory((copy) => runner.assertRecoverable(copy, files, openDirectory))
        })
      }
    } catch (error) {
      throw withFileSteps(error, [...disk.describe(), ...runner.recovery])
    }
    return completed
  })
}

/**
 * Runs the steps and tracks which data must survive a restart. An entry's command is
 * derived from its position.
 */
class DirectoryScenarioRunner {
  /** The steps of the latest `assertRecoverable`. */
  recovery: string[] = []
  private storage: SnapshotStorage | null = null
  /** The server's in-memory log, including entries that have been compacted. */
  private log: Position[] = []
  private term = 0
  /** What must survive: the term and vote, and the entries by index. */
  private durable = { term: 0, votedFor: null as number | null }
  private readonly durableEntries = new Map<number, Position>()
  private snapshot: Position = { index: 0, term: 0 }

  begin(storage: SnapshotStorage): void {
    this.storage = storage
    storage.load()
  }

  runStep(step: DirectoryStep): void {
    switch (step.kind) {
      case 'vote':
        this.vote(step.votedFor)
        return
      case 'entries': {
        const hasOlderTerm = (this.log.at(-1)?.term ?? this.term) < this.term
        const end = this.log.length - (hasOlderTerm ? step.back : 0)
        this.saveEntries(Math.max(end, this.snapshot.index) + 1, step.count)
        return
      }
      case 'take': {
        const last = this.log[this.log.length - 1 - step.behind]
        if (last && last.index > this.snapshot.index)
          this.takeSnapshot(last, step.meanwhile)
        return
      }
      case 'install': {
        const index = Math.max(this.snapshot.index + 1, this.log.length + step.ahead)
        this.installSnapshot(index, step.isOther)
      }
    }
  }

  private vote(votedFor: number | null): void {
    this.term += 1
    this.storage?.saveTermAndVote(this.term, votedFor)
    this.durable = { term: this.term, votedFor }
  }

  private saveEntries(firstIndex: number, count: number): void {
    const { term } = this
    this.markNotDurable(firstIndex)
    const newEntries = Array.from({ length: count }, (_, i) => ({
      index: firstIndex + i,
      term,
    }))
    this.log = [...this.log.slice(0, firstIndex - 1), ...newEntries]
    this.storage?.saveEntries(firstIndex, newEntries.map(toEntry))
    this.storage?.sync()
    for (const entry of newEntries) this.durableEntries.set(entry.index, entry)
  }

  /** As in raft.ts, new entries arrive while the chunks are being written. */
  private takeSnapshot(last: Position, appendCount: number): void {
    const storage = this.storage as SnapshotStorage
    storage.startLog(last, this.log.slice(last.index).map(toEntry))
    const snapshot = storage.beginSnapshot(last)
    const [first, ...others] = snapshotChunks(last)
    snapshot.write(first as string)
    this.saveEntries(this.log.length + 1, appendCount)
    for (const chunk of others) snapshot.write(chunk)
    snapshot.end()
    this.snapshot = last
  }

  private installSnapshot(index: number, conflicts: boolean): void {
    const storage = this.storage as SnapshotStorage
    const localEntry = this.log[index - 1]
    if (!localEntry || conflicts) this.vote(null)
    const last = localEntry && !conflicts ? localEntry : { index, term: this.term }
    const retained = localEntry === last ? this.log.slice(index) : []
    const snapshot = storage.beginSnapshot(last)
    for (const chunk of snapshotChunks(last)) snapshot.write(chunk)
    this.markNotDurable(index + retained.length + 1)
    snapshot.end()
    this.snapshot = last
    storage.startLog(last, retained.map(toEntry))
    const compacted = Array.from({ length: index }, (_, i) => ({
      ...last,
      index: i + 1,
    }))
    this.log = [...compacted, ...retained]
  }

  /** From here on, these entries may or may not survive. */
  private markNotDurable(firstIndex: number): void {
    for (const index of this.durableEntries.keys())
      if (index >= firstIndex) this.durableEntries.delete(index)
  }

  /** Restarts twice from these files, and checks what is recovered each time. */
  assertRecoverable(
    directory: string,
    files: ReadonlyMap<string, Buffer>,
    openDirectory: OpenDirectory,
  ): void {
    const listing = [...files].map(([name, bytes]) => `${name} (${bytes.length} bytes)`)
    for (const [name, bytes] of files) fs.writeFileSync(join(directory, name), bytes)
    const fileList = `files on disk: ${listing.join(', ')}`
    this.recovery = [`restart with ${listing.join(', ') || 'no files'}`]
    const orViolation = <T>(phase: string, work: () => T): T => {
      try {
        return work()
      } catch (error) {
        const reason = (error as Error).message
          .replaceAll(directory, '…')
          .replaceAll('…\\', '…/')
        throw durabilityViolation(`${phase} failed: ${reason}; ${fileList}`)
      }
    }
    const restart = <T>(
      phase: string,
      work: (storage: SnapshotStorage, recovered: RecoveredState) => T,
    ) => {
      const storage = orViolation(phase, () => openDirectory(join(directory, 'log')))
      try {
        const recovered = orViolation(phase, () => storage.load())
        return work(storage, recovered)
      } finally {
        storage.close()
      }
    }
    const savedState = restart(
      'the restart after a power failure',
      (storage, recovered) => {
        const missing = this.findMissingData(recovered, storage)
        if (missing)
          throw durabilityViolation(`after a power failure, ${missing}; ${fileList}`)
        const { index, term } = recovered.base
        const log = [...recovered.log, { term: this.term, command: 'later' }]
        this.recovery.push(`save entry ${index + log.length}, and sync`)
        storage.saveEntries(index + log.length, log.slice(-1))
        storage.sync()
        return { index, term, log }
      },
    )
    this.recovery.push('restart again')
    const reloadedState = restart(
      'the second restart after a power failure',
      (_, { base, log }) => {
        return { index: base.index, term: base.term, log }
      },
    )
    if (isDeepStrictEqual(reloadedState, savedState)) return
    throw durabilityViolation(
      'data saved after recovering from a power failure was lost in the next restart',
    )
  }

  /** Describes the acknowledged data that is missing, or returns null if none is. */
  private findMissingData(
    { currentTerm, votedFor, base, log }: RecoveredState,
    storage: SnapshotStorage,
  ): string | null {
    const { durable, snapshot } = this
    const isSameVote = currentTerm === durable.term && votedFor === durable.votedFor
    if (!isSameVote && currentTerm <= durable.term) {
      return `term ${durable.term} and its vote for ${durable.votedFor} are lost`
    }
    const storedSnapshot = storage.openSnapshot()
    const index = storedSnapshot?.last.index ?? 0
    const text = storedSnapshot ? readSnapshot(storedSnapshot) : ''
    storedSnapshot?.close()
    if (index < snapshot.index)
      return `the snapshot up to entry ${snapshot.index} is missing`
    if (storedSnapshot && text !== snapshotChunks(storedSnapshot.last).join('')) {
      return `the snapshot up to entry ${index} is corrupt`
    }
    if (base.index > index) return `the entries up to ${base.index} are missing`
    for (const entry of this.durableEntries.values()) {
      const recovered = log[entry.index - 1 - base.index]
      if (entry.index > index && !isDeepStrictEqual(recovered, toEntry(entry)))
        return `entry ${entry.index} is lost`
    }
    return null
  }
}

function toEntry({ index, term }: Position): { term: number; command: string } {
  return { term, command: `entry ${index} of term ${term}`.padEnd(ENTRY_LENGTH, '.') }
}

function snapshotChunks({ index, term }: Position): string[] {
  const chunks = [`up to entry ${index}`, `of term ${term}`]
  return chunks.map((text) => `${text.padEnd(CHUNK_LENGTH, '.')}\n`)
}

function readSnapshot(
  snapshot: NonNullable<ReturnType<SnapshotStorage['openSnapshot']>>,
) {
  let text = ''
  for (let offset = 0; offset < snapshot.length; ) {
    const { data, end } = snapshot.read(offset)
    text += data
    offset = end
  }
  return text
}
