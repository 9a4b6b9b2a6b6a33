import { coverageGoal } from '../../simulator/coverage.ts'
import { withEvidence } from '../../simulator/evidence.ts'
import { InvariantViolation, type Random } from '../../simulator/index.ts'
import type { FileStorage } from '../../simulator/part.ts'
import { withFsOverrides } from './fs-hooks.ts'
import { fs, join, tmpdir } from './node.ts'

/** One storage operation. An entry's command is derived from its index and term. */
type WalStep =
  | { readonly kind: 'vote'; readonly term: number; readonly votedFor: number | null }
  | { readonly kind: 'entry'; readonly index: number; readonly term: number }
  | { readonly kind: 'sync' }

/**
 * The fault that ends a scenario.
 * - `torn`: power fails during the last sync, after the fraction `share` is written.
 * - `sectors`: the same, but sectors in the middle of the write are missing.
 * - `power`: power fails after the last sync.
 * - `killed`: the process dies before the last sync, and power fails after a restart.
 * - `flipBit`: a bit flips in the synced data.
 * - `zeros`: a sector of synced data is zeroed.
 * - `failure`: the last sync returns an error.
 * - `second`: a second process opens the file.
 */
type WalFault =
  | { readonly kind: 'torn'; readonly share: number }
  | { readonly kind: 'sectors'; readonly shares: readonly number[] }
  | { readonly kind: 'damage'; readonly share: number }
  | { readonly kind: 'zeros'; readonly share: number }
  | { readonly kind: 'power' | 'killed' | 'failure' | 'second' }

/** A sequence of write-ahead log operations, followed by a fault. */
export interface WalScenario {
  readonly steps: readonly WalStep[]
  readonly trouble: WalFault
}

export type OpenFile = (path: string) => FileStorage

type SavedState = ReturnType<FileStorage['load']>

const coverTornTail = coverageGoal('a file has a torn tail', (part) => !!part.storage)

/** The smallest unit that a disk writes. */
const SECTOR_BYTES = 512

export function generateWalScenario(random: Random): WalScenario {
  const steps: WalStep[] = []
  let term = 0
  let logLength = 0
  for (let remaining = 1 + Math.floor(random() * 20); remaining > 0; remaining -= 1) {
    const roll = random()
    if (roll < 0.2) {
      term += 1
      const votedFor = random() < 0.5 ? null : Math.floor(random() * 5)
      steps.push({ kind: 'vote', term, votedFor })
    } else if (roll < 0.7) {
      const overwriteCount = random() < 0.2 ? Math.floor(random() * logLength) : 0
      logLength += 1 - overwriteCount
      steps.push({ kind: 'entry', index: logLength, term })
    } else {
      steps.push({ kind: 'sync' })
    }
  }
  return { steps, trouble: randomFault(random) }
}

function randomFault(random: Random): WalFault {
  const roll = random()
  // The end of the file is where most can go wrong.
  const randomFraction = () =>
    random() < 0.2 ? 0.999 : Math.floor(random() * 1000) / 1000
  if (roll < 0.25) return { kind: 'torn', share: randomFraction() }
  if (roll < 0.35)
    return {
      kind: 'sectors',
      shares: [randomFraction(), randomFraction(), randomFraction()],
    }
  if (roll < 0.65) return { kind: 'damage', share: randomFraction() }
  if (roll < 0.75) return { kind: 'zeros', share: randomFraction() }
  if (roll < 0.85) return { kind: 'power' }
  if (roll < 0.9) return { kind: 'killed' }
  return { kind: roll < 0.95 ? 'failure' : 'second' }
}

/** Runs a scenario. @throws InvariantViolation if saved data is lost or corrupt. */
export function runWalScenario(openFile: OpenFile, scenario: WalScenario): void {
  inTempDirectory((directory) => {
    const runner = new WalScenarioRunner(openFile, join(directory, 'server.log'))
    try {
      runner.run(scenario)
    } catch (error) {
      throw withFileSteps(error, runner.journal)
    }
  })
}

/** Cites what a storage test did before it failed, one citation per step. */
export function withFileSteps<E>(error: E, journal: readonly string[]): E {
  return withEvidence(
    error,
    ...journal.map((steps) => ({ kind: 'file', steps }) as const),
  )
}

/** Empty directories to reuse; null when each scenario creates its own. */
let spareDirectories: string[] | null = null

/** Reuses directories during `work`, since creating one takes as long as a scenario. */
export async function reusingTempDirectories<T>(work: () => Promise<T>): Promise<T> {
  const directories: string[] = []
  spareDirectories = directories
  try {
    return await work()
  } finally {
    spareDirectories = null
    for (const directory of directories) fs.rmdirSync(directory)
  }
}

/** Runs `work` in an empty directory, which is removed or emptied afterward. */
export function inTempDirectory<T>(work: (directory: string) => T): T {
  const directory =
    spareDirectories?.pop() ?? fs.mkdtempSync(join(tmpdir(), 'raft-explore-'))
  try {
    return work(directory)
  } finally {
    for (const name of fs.readdirSync(directory)) {
      fs.rmSync(join(directory, name), { recursive: true })
    }
    if (spareDirectories) spareDirectories.push(directory)
    else fs.rmdirSync(directory)
  }
}

/** Larger than anything that a scenario writes. */
const PROBE_DATA = Buffer.alloc(256 * 1024)

/** @throws the system error if this machine cannot write files, as on a full disk. */
export function assertDiskWritable(): void {
  inTempDirectory((directory) =>
    fs.writeFileSync(join(directory, 'something'), PROBE_DATA),
  )
}

class WalScenarioRunner {
  readonly journal: string[] = []
  private readonly openFile: OpenFile
  private readonly file: string
  private storage: FileStorage | null = null
  /** The state at the last sync, and after each record since then. */
  private states: SavedState[] = [{ currentTerm: 0, votedFor: null, log: [] }]
  /** How much of the file would survive a power failure. */
  private durableBytes = 0
  private shouldFailSync = false

  constructor(openFile: OpenFile, file: string) {
    this.openFile = openFile
    this.file = file
  }

  run({ steps, trouble }: WalScenario): void {
    const sync = (fd: number) => this.onSync(fd)
    withFsOverrides({ fsyncSync: sync, fdatasyncSync: sync }, () => {
      this.reopen()
      for (const step of steps) this.runStep(step)
      this.injectFault(trouble)
      this.storage?.close()
    })
  }

  private onSync(fd: number): void {
    if (this.shouldFailSync) throw new Error('EIO: i/o error, fdatasync')
    const stat = fs.fstatSync(fd)
    if (stat.isFile()) this.durableBytes = stat.size
  }

  /** Simulates a restart. @returns the recovered state. */
  private reopen(): SavedState {
    this.journal.push(this.storage ? 'restart, and load the file' : 'open a new file')
    this.storage?.close()
    this.storage = null
    const storage = this.openFile(this.file)
    this.storage = storage
    return storage.load()
  }

  private runStep(step: WalStep): void {
    const lastState = this.states.at(-1) as SavedState
    switch (step.kind) {
      case 'vote':
        this.states.push({
          ...lastState,
          currentTerm: step.term,
          votedFor: step.votedFor,
        })
        this.journal.push(`save term ${step.term} and vote ${step.votedFor ?? 'none'}`)
        this.storage?.saveTermAndVote(step.term, step.votedFor)
        this.states = this.states.slice(-1)
        return
      case 'entry': {
        // Clamp to the end of the log, since shrinking may have removed earlier steps.
        const index = Math.min(step.index, lastState.log.length + 1)
        const { term } = step
        const entry = { command: `entry ${index} of term ${term}`, term }
        this.states.push({
          ...lastState,
          log: [...lastState.log.slice(0, index - 1), entry],
        })
        this.journal.push(`save ${entry.command}`)
        this.storage?.saveEntries(index, [entry])
        return
      }
      case 'sync':
        this.journal.push('sync')
        this.storage?.sync()
        this.states = this.states.slice(-1)
    }
  }

  private injectFault(fault: WalFault): void {
    if (fault.kind === 'failure') this.failToSync()
    else if (fault.kind === 'killed') this.kill()
    else this.injectFaultAfterSync(fault)
  }

  private injectFaultAfterSync(fault: WalFault): void {
    const sizeBefore = fs.statSync(this.file).size
    this.journal.push('sync')
    this.storage?.sync()
    const sizeAfter = fs.statSync(this.file).size
    const offsetAt = (fraction: number) => Math.floor(fraction * sizeAfter)
    switch (fault.kind) {
      case 'power':
        this.losePower()
        this.expectRecovery('after a power failure', this.states.slice(-1))
        return
      case 'torn': {
        const written = Math.floor(fault.share * (sizeAfter - sizeBefore))
        if (written > 0) coverTornTail()
        this.journal.push(
          `power is lost during that sync, after ${written} of its ${sizeAfter - sizeBefore} bytes`,
        )
        fs.truncateSync(this.file, sizeBefore + written)
        this.expectRecovery('after a torn write', this.states)
        this.checkStillUsable()
        return
      }
      case 'sectors':
        this.journal.push('power is lost during that sync')
        for (const fraction of fault.shares)
          this.zeroSector(offsetAt(fraction), sizeBefore)
        this.expectRecovery('after a write with missing sectors', this.states)
        this.checkStillUsable()
        return
      case 'damage':
        if (sizeAfter > 0) this.flipBit(offsetAt(fault.share))
        return
      case 'zeros':
        this.zeroSyncedSector(offsetAt(fault.share), sizeBefore, sizeAfter)
        return
      case 'second':
        this.openTwice()
    }
  }

  private losePower(): void {
    this.journal.push(`power is lost, with ${this.durableBytes} bytes fsynced`)
    fs.truncateSync(this.file, this.durableBytes)
  }

  private failToSync(): void {
    this.journal.push('save entry 1', 'sync, but fsync fails')
    this.storage?.saveEntries(1, [{ command: 'the last one', term: 0 }])
    this.shouldFailSync = true
    if (!this.throwsError(() => this.storage?.sync())) {
      throw durabilityViolation('fsync failed, but the storage reported success')
    }
    this.journal.push('sync again, and fsync works')
    this.shouldFailSync = false
    if (!this.throwsError(() => this.storage?.sync())) {
      throw durabilityViolation(
        'a retried sync reported success after fsync had failed, although the data ' +
          'from the first attempt may not be on disk',
      )
    }
  }

  private openTwice(): void {
    this.journal.push('a second process opens the file')
    let second: FileStorage
    try {
      second = this.openFile(this.file)
    } catch {
      return
    }
    second.close()
    throw durabilityViolation(
      'two processes opened the same file, so the server could vote twice',
    )
  }

  /**
   * Written data survives a process kill, and the restarted server then relies on it.
   */
  private kill(): void {
    this.journal.push('sync, but the process is killed before its fsync')
    this.shouldFailSync = true
    this.throwsError(() => this.storage?.sync())
    this.shouldFailSync = false
    const recovered = this.expectRecovery('after its process was killed', this.states)
    this.losePower()
    this.expectRecovery('after a power failure', [recovered])
  }

  private flipBit(offset: number): void {
    this.journal.push(`a bit flips in byte ${offset}`)
    const byte = fs.readFileSync(this.file)[offset] ?? 0
    this.overwrite(offset, Buffer.from([byte ^ 1]))
    const corrupted = fs.readFileSync(this.file)
    this.expectOpenToFail(`byte ${offset} of the file is corrupt`)
    if (corrupted.equals(fs.readFileSync(this.file))) return
    throw durabilityViolation(
      `byte ${offset} of the file is corrupt, and opening the file modified it`,
    )
  }

  /** Zeroes a synced sector. A later record proves that data is missing. */
  private zeroSyncedSector(offset: number, sizeBefore: number, sizeAfter: number): void {
    const sectorStart = Math.floor(offset / SECTOR_BYTES) * SECTOR_BYTES
    if (sectorStart + SECTOR_BYTES > sizeBefore || sizeBefore === sizeAfter) return
    this.zeroSector(offset, 0)
    this.expectOpenToFail(`the sector at byte ${sectorStart} of the file is zeroed`)
  }

  /** Zeroes the sector that contains `offset`, except for any bytes before `synced`. */
  private zeroSector(offset: number, syncedBytes: number): void {
    const sectorStart = Math.floor(offset / SECTOR_BYTES) * SECTOR_BYTES
    const from = Math.max(sectorStart, syncedBytes)
    const to = Math.min(sectorStart + SECTOR_BYTES, fs.statSync(this.file).size)
    if (from >= to) return
    this.journal.push(`bytes ${from} to ${to - 1} are zeroed`)
    this.overwrite(from, Buffer.alloc(to - from))
  }

  private overwrite(offset: number, bytes: Buffer): void {
    const fd = fs.openSync(this.file, 'r+')
    fs.writeSync(fd, bytes, 0, bytes.length, offset)
    fs.closeSync(fd)
  }

  private expectOpenToFail(problem: string): void {
    let recovered: SavedState
    try {
      recovered = this.reopen()
    } catch {
      return
    }
    throw durabilityViolation(
      `${problem}, but the server starts without an error ` +
        `and recovers ${describeState(recovered)} instead of ${describeState(this.states[0])}`,
    )
  }

  /** After a torn write, the file must still accept writes and survive a restart. */
  private checkStillUsable(): void {
    const { currentTerm, log } = this.states[0] as SavedState
    this.runStep({ kind: 'entry', index: log.length + 1, term: currentTerm })
    this.runStep({ kind: 'vote', term: currentTerm + 1, votedFor: 0 })
    this.expectRecovery('after a second restart', this.states)
  }

  private recover(phase: string): SavedState {
    try {
      return this.reopen()
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      throw durabilityViolation(
        `the server cannot start ${phase}: ${reason.replaceAll(this.file, 'the file')}`,
      )
    }
  }

  private expectRecovery(phase: string, allowed: readonly SavedState[]): SavedState {
    const recovered = this.recover(phase)
    const text = describeState(recovered)
    const match = allowed.find((state) => describeState(state) === text)
    if (!match) {
      throw durabilityViolation(
        `${phase}, the server recovered ${text}, but ${describeState(allowed[0])} had been synced`,
      )
    }
    this.states = [match]
    return recovered
  }

  private throwsError(action: () => void): boolean {
    try {
      action()
      return false
    } catch {
      return true
    }
  }
}

export function durabilityViolation(explanation: string): InvariantViolation {
  return new InvariantViolation('Durability', explanation)
}

function describeState(state: SavedState | undefined): string {
  if (!state) return 'nothing'
  const commands = state.log.map(({ command }) => command).join(', ')
  return `term ${state.currentTerm}, vote ${state.votedFor}, log [${commands}]`
}
