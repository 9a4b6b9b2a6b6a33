import { InvariantViolation, type Random } from '../lab/index.ts'
import type { FileStorage } from '../lab/part.ts'
import { mark } from '../lab/reached.ts'
import { withFileCalls } from './file-calls.ts'
import { fs, join, tmpdir } from './node.ts'

/** One storage operation. An entry's command is derived from its index and term. */
type FileStep =
  | { readonly kind: 'vote'; readonly term: number; readonly votedFor: number | null }
  | { readonly kind: 'entry'; readonly index: number; readonly term: number }
  | { readonly kind: 'sync' }

/**
 * The fault that ends a scenario.
 * - `torn`: power fails during the last sync, after the fraction `share` is written.
 * - `sectors`: the same, but sectors in the middle of the write are missing.
 * - `power`: power fails after the last sync.
 * - `killed`: the process dies before the last sync, and power fails after a restart.
 * - `damage`: a bit flips in the synced data.
 * - `zeros`: a sector of synced data is zeroed.
 * - `failure`: the last sync returns an error.
 * - `second`: a second process opens the file.
 */
type FileTrouble =
  | { readonly kind: 'torn'; readonly share: number }
  | { readonly kind: 'sectors'; readonly shares: readonly number[] }
  | { readonly kind: 'damage'; readonly share: number }
  | { readonly kind: 'zeros'; readonly share: number }
  | { readonly kind: 'power' | 'killed' | 'failure' | 'second' }

/** A sequence of write-ahead log operations, followed by a fault. */
export interface FileStory {
  readonly steps: readonly FileStep[]
  readonly trouble: FileTrouble
}

export type OpenFile = (path: string) => FileStorage

type SavedState = ReturnType<FileStorage['load']>

const tornTail = mark('a file has a torn tail', (part) => !!part.storage)

/** The smallest unit that a disk writes. */
const SECTOR_BYTES = 512

export function drawFileStory(random: Random): FileStory {
  const steps: FileStep[] = []
  let term = 0
  let length = 0
  for (let left = 1 + Math.floor(random() * 20); left > 0; left -= 1) {
    const chance = random()
    if (chance < 0.2) {
      term += 1
      const votedFor = random() < 0.5 ? null : Math.floor(random() * 5)
      steps.push({ kind: 'vote', term, votedFor })
    } else if (chance < 0.7) {
      const back = random() < 0.2 ? Math.floor(random() * length) : 0
      length += 1 - back
      steps.push({ kind: 'entry', index: length, term })
    } else {
      steps.push({ kind: 'sync' })
    }
  }
  return { steps, trouble: drawTrouble(random) }
}

function drawTrouble(random: Random): FileTrouble {
  const chance = random()
  // The end of the file is where most can go wrong.
  const share = () => (random() < 0.2 ? 0.999 : Math.floor(random() * 1000) / 1000)
  if (chance < 0.25) return { kind: 'torn', share: share() }
  if (chance < 0.35) return { kind: 'sectors', shares: [share(), share(), share()] }
  if (chance < 0.65) return { kind: 'damage', share: share() }
  if (chance < 0.75) return { kind: 'zeros', share: share() }
  if (chance < 0.85) return { kind: 'power' }
  if (chance < 0.9) return { kind: 'killed' }
  return { kind: chance < 0.95 ? 'failure' : 'second' }
}

/** Runs a scenario. @throws InvariantViolation if saved data is lost or corrupt. */
export function runFileStory(openFile: OpenFile, story: FileStory): void {
  inFolder((folder) => new FileLife(openFile, join(folder, 'server.log')).run(story))
}

/** Empty directories to reuse; null when each scenario creates its own. */
let spare: string[] | null = null

/** Reuses directories during `work`, since creating one takes as long as a scenario. */
export async function reusingFolders<T>(work: () => Promise<T>): Promise<T> {
  const folders: string[] = []
  spare = folders
  try {
    return await work()
  } finally {
    spare = null
    for (const folder of folders) fs.rmdirSync(folder)
  }
}

/** Runs `work` in an empty directory, which is removed or emptied afterward. */
export function inFolder<T>(work: (folder: string) => T): T {
  const folder = spare?.pop() ?? fs.mkdtempSync(join(tmpdir(), 'raft-explore-'))
  try {
    return work(folder)
  } finally {
    for (const name of fs.readdirSync(folder)) {
      fs.rmSync(join(folder, name), { recursive: true })
    }
    if (spare) spare.push(folder)
    else fs.rmdirSync(folder)
  }
}

/** Larger than anything that a scenario writes. */
const SOMETHING = Buffer.alloc(256 * 1024)

/** @throws the system error if this machine cannot write files, as on a full disk. */
export function writeSomething(): void {
  inFolder((folder) => fs.writeFileSync(join(folder, 'something'), SOMETHING))
}

class FileLife {
  private readonly openFile: OpenFile
  private readonly file: string
  private storage: FileStorage | null = null
  /** The state at the last sync, and after each record since then. */
  private states: SavedState[] = [{ currentTerm: 0, votedFor: null, log: [] }]
  /** How much of the file would survive a power failure. */
  private durableBytes = 0
  private isFailing = false

  constructor(openFile: OpenFile, file: string) {
    this.openFile = openFile
    this.file = file
  }

  run({ steps, trouble }: FileStory): void {
    const sync = (fd: number) => this.onSync(fd)
    withFileCalls({ fsyncSync: sync, fdatasyncSync: sync }, () => {
      this.open()
      for (const step of steps) this.take(step)
      this.cause(trouble)
      this.storage?.close()
    })
  }

  private onSync(fd: number): void {
    if (this.isFailing) throw new Error('EIO: i/o error, fdatasync')
    const stat = fs.fstatSync(fd)
    if (stat.isFile()) this.durableBytes = stat.size
  }

  /** Simulates a restart. @returns the recovered state. */
  private open(): SavedState {
    this.storage?.close()
    this.storage = null
    const storage = this.openFile(this.file)
    this.storage = storage
    return storage.load()
  }

  private take(step: FileStep): void {
    const before = this.states.at(-1) as SavedState
    switch (step.kind) {
      case 'vote':
        this.states.push({ ...before, currentTerm: step.term, votedFor: step.votedFor })
        this.storage?.saveTermAndVote(step.term, step.votedFor)
        this.states = this.states.slice(-1)
        return
      case 'entry': {
        // Clamp to the end of the log, since shrinking may have removed earlier steps.
        const index = Math.min(step.index, before.log.length + 1)
        const { term } = step
        const entry = { command: `entry ${index} of term ${term}`, term }
        this.states.push({ ...before, log: [...before.log.slice(0, index - 1), entry] })
        this.storage?.saveEntries(index, [entry])
        return
      }
      case 'sync':
        this.storage?.sync()
        this.states = this.states.slice(-1)
    }
  }

  private cause(trouble: FileTrouble): void {
    if (trouble.kind === 'failure') this.failToSync()
    else if (trouble.kind === 'killed') this.kill()
    else this.causeAfterSync(trouble)
  }

  private causeAfterSync(trouble: FileTrouble): void {
    const before = fs.statSync(this.file).size
    this.storage?.sync()
    const after = fs.statSync(this.file).size
    const placeOf = (share: number) => Math.floor(share * after)
    switch (trouble.kind) {
      case 'power':
        fs.truncateSync(this.file, this.durableBytes)
        this.expect(this.recover('after a power failure'), this.states.slice(-1))
        return
      case 'torn': {
        const written = Math.floor(trouble.share * (after - before))
        if (written > 0) tornTail()
        fs.truncateSync(this.file, before + written)
        this.expect(this.recover('after a torn write'), this.states)
        this.goOn()
        return
      }
      case 'sectors':
        for (const share of trouble.shares) this.lose(placeOf(share), before)
        this.expect(this.recover('after a write with missing sectors'), this.states)
        this.goOn()
        return
      case 'damage':
        if (after > 0) this.damage(placeOf(trouble.share))
        return
      case 'zeros':
        this.loseSynced(placeOf(trouble.share), before, after)
        return
      case 'second':
        this.openTwice()
    }
  }

  private failToSync(): void {
    this.storage?.saveEntries(1, [{ command: 'the last one', term: 0 }])
    this.isFailing = true
    if (!this.fails(() => this.storage?.sync())) {
      throw lost('fsync failed, but the storage reported success')
    }
    this.isFailing = false
    if (!this.fails(() => this.storage?.sync())) {
      throw lost(
        'a retried sync reported success after fsync had failed, although the data ' +
          'from the first attempt may not be on disk',
      )
    }
  }

  private openTwice(): void {
    let second: FileStorage
    try {
      second = this.openFile(this.file)
    } catch {
      return
    }
    second.close()
    throw lost('two processes opened the same file, so the server could vote twice')
  }

  /**
   * Written data survives a process kill, and the restarted server then relies on it.
   */
  private kill(): void {
    this.isFailing = true
    this.fails(() => this.storage?.sync())
    this.isFailing = false
    const found = this.recover('after its process was killed')
    this.expect(found, this.states)
    fs.truncateSync(this.file, this.durableBytes)
    this.expect(this.recover('after a power failure'), [found])
  }

  private damage(offset: number): void {
    const byte = fs.readFileSync(this.file)[offset] ?? 0
    this.overwrite(offset, Buffer.from([byte ^ 1]))
    const damaged = fs.readFileSync(this.file)
    this.expectRefusal(`byte ${offset} of the file is corrupt`)
    if (damaged.equals(fs.readFileSync(this.file))) return
    throw lost(`byte ${offset} of the file is corrupt, and opening the file modified it`)
  }

  /** Zeroes a synced sector. A later record proves that data is missing. */
  private loseSynced(offset: number, before: number, after: number): void {
    const sector = Math.floor(offset / SECTOR_BYTES) * SECTOR_BYTES
    if (sector + SECTOR_BYTES > before || before === after) return
    this.lose(offset, 0)
    this.expectRefusal(`the sector at byte ${sector} of the file is zeroed`)
  }

  /** Zeroes the sector that contains `offset`, except for any bytes before `synced`. */
  private lose(offset: number, synced: number): void {
    const sector = Math.floor(offset / SECTOR_BYTES) * SECTOR_BYTES
    const from = Math.max(sector, synced)
    const to = Math.min(sector + SECTOR_BYTES, fs.statSync(this.file).size)
    if (from < to) this.overwrite(from, Buffer.alloc(to - from))
  }

  private overwrite(offset: number, bytes: Buffer): void {
    const fd = fs.openSync(this.file, 'r+')
    fs.writeSync(fd, bytes, 0, bytes.length, offset)
    fs.closeSync(fd)
  }

  private expectRefusal(what: string): void {
    let found: SavedState
    try {
      found = this.open()
    } catch {
      return
    }
    throw lost(
      `${what}, but the server starts without an error ` +
        `and recovers ${tell(found)} instead of ${tell(this.states[0])}`,
    )
  }

  /** After a torn write, the file must still accept writes and survive a restart. */
  private goOn(): void {
    const { currentTerm, log } = this.states[0] as SavedState
    this.take({ kind: 'entry', index: log.length + 1, term: currentTerm })
    this.take({ kind: 'vote', term: currentTerm + 1, votedFor: 0 })
    this.expect(this.recover('after a second restart'), this.states)
  }

  private recover(when: string): SavedState {
    try {
      return this.open()
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error)
      throw lost(
        `the server cannot start ${when}: ${reason.replaceAll(this.file, 'the file')}`,
      )
    }
  }

  private expect(found: SavedState, allowed: readonly SavedState[]): void {
    const text = tell(found)
    const match = allowed.find((state) => tell(state) === text)
    if (!match) {
      throw lost(`recovered ${text}, but ${tell(allowed[0])} had been synced`)
    }
    this.states = [match]
  }

  private fails(action: () => void): boolean {
    try {
      action()
      return false
    } catch {
      return true
    }
  }
}

export function lost(explanation: string): InvariantViolation {
  return new InvariantViolation('Durability', explanation)
}

function tell(state: SavedState | undefined): string {
  if (!state) return 'nothing'
  const terms = state.log.map(({ command }) => command).join(', ')
  return `term ${state.currentTerm}, vote ${state.votedFor}, log [${terms}]`
}
