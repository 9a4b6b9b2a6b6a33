/**
 * Models a directory on a disk that can lose power. A file's contents are durable once
 * the file is synced, and its name once the directory is. Anything else may or may not
 * survive, and `survivors` enumerates the meaningfully different outcomes.
 */
import { type FsFunctions, realFs, withFsOverrides } from './fs-hooks.ts'
import { fs, join } from './node.ts'

/** A file's contents, independent of its name, like an inode. */
interface Inode {
  bytes: Buffer
  synced: Buffer
}

/** An atomic change to directory entries: a create, a rename or a delete. */
type DirectoryChange = ReadonlyMap<string, Inode | null>
type Write = (fd: number, ...args: never[]) => number

/** How much of the unsynced data survives: a fraction, or all but one sector. */
const SURVIVING_FRACTIONS = [0, 0.5, 1, 'all but a sector'] as const
const SECTOR_BYTES = 512
/** Unsynced directory changes beyond this many are always lost. */
const MAX_UNSYNCED_CHANGES = 7

export class PowerFailureDisk {
  private readonly directory: string
  /** The number of operations before the power fails. */
  private operationsLeft = Number.POSITIVE_INFINITY
  /** The first operation that did not complete. */
  failedBefore: keyof FsFunctions | null = null
  /** What happened since `failAfter`, such as `rename a to b`. */
  private operations: string[] = []
  private interrupted = ''
  private readonly openFiles = new Map<number, Inode | 'folder'>()
  private filesByName = new Map<string, Inode>()
  private durableFilesByName = new Map<string, Inode>()
  private unsyncedChanges: DirectoryChange[] = []

  constructor(directory: string) {
    this.directory = directory
  }

  /** Makes the power fail after `count` more operations. */
  failAfter(count: number): void {
    this.operationsLeft = count
    this.operations = []
  }

  /** The operations since `failAfter`, and the moment of the power failure. */
  describe(): string[] {
    const done = this.operations.filter((text, i, all) => text !== all[i - 1])
    const cut = this.failedBefore ? ` before it could ${this.interrupted}` : ''
    return ['that step’s file operations follow', ...done, `power is lost${cut}`]
  }

  /** Runs `work` on this disk. @returns whether it finished before power failed. */
  run(work: () => void): boolean {
    try {
      withFsOverrides(this.fsOverrides(), work)
      return true
    } catch (error) {
      if (!this.failedBefore) throw error
      return false
    } finally {
      for (const fd of this.openFiles.keys()) realFs.closeSync(fd)
    }
  }

  /** Yields each state that the failure may leave, as file contents by name. */
  *survivingStates(): Iterable<ReadonlyMap<string, Buffer>> {
    const subsetCount = 2 ** Math.min(this.unsyncedChanges.length, MAX_UNSYNCED_CHANGES)
    for (let subset = 0; subset < subsetCount; subset += 1) {
      const names = new Map<string, Inode>(this.durableFilesByName)
      this.unsyncedChanges.forEach((change, i) => {
        if (subset & (1 << i)) applyChange(names, change)
      })
      const isFullySynced = [...names.values()].every(
        ({ bytes, synced }) => bytes === synced,
      )
      for (const fraction of isFullySynced ? [1 as const] : SURVIVING_FRACTIONS) {
        yield new Map(
          [...names].map(([name, file]) => [name, survivingBytes(file, fraction)]),
        )
      }
    }
  }

  private fsOverrides(): FsFunctions {
    const openSync = (path: string, flags: string, mode?: number) => {
      const name = this.relativeName(path)
      const file = name === null ? undefined : this.filesByName.get(name)
      if (name !== null && !file && flags !== 'r')
        this.countOperation('openSync', `create ${name}`)
      const fd = realFs.openSync(path, flags, mode)
      if (path === this.directory) this.openFiles.set(fd, 'folder')
      if (name !== null) this.openFiles.set(fd, file ?? this.createFile(name))
      return fd
    }
    const closeSync = (fd: number) => {
      this.openFiles.delete(fd)
      realFs.closeSync(fd)
    }
    const ftruncateSync = (fd: number, length = 0) => {
      this.countOperation('ftruncateSync', `truncate ${this.nameOf(fd)}`)
      const file = this.openFiles.get(fd) as Inode
      file.bytes = file.bytes.subarray(0, length)
      realFs.ftruncateSync(fd, length)
    }
    const sync = (fd: number) => {
      const file = this.openFiles.get(fd) as Inode | 'folder'
      this.countOperation('fsyncSync', `fsync ${this.nameOf(fd)}`)
      if (file !== 'folder') file.synced = file.bytes
      else {
        this.durableFilesByName = new Map(this.filesByName)
        this.unsyncedChanges = []
      }
    }
    const renameSync = (from: string, to: string) => {
      const [oldName, newName] = [
        this.relativeName(from) as string,
        this.relativeName(to) as string,
      ]
      this.countOperation('renameSync', `rename ${oldName} to ${newName}`)
      const file = this.filesByName.get(oldName) as Inode
      this.applyChange(
        new Map([
          [oldName, null],
          [newName, file],
        ]),
      )
      realFs.renameSync(from, to)
    }
    const rmSync = (path: string) => {
      const name = this.relativeName(path) as string
      this.countOperation('rmSync', `delete ${name}`)
      this.applyChange(new Map([[name, null]]))
      realFs.rmSync(path)
    }
    const overrides = { openSync, closeSync, ftruncateSync, renameSync, rmSync }
    const writes = {
      writeSync: this.tracked(realFs.writeSync),
      writevSync: this.tracked(realFs.writevSync),
      writeFileSync: wholeFileWriter('w'),
      appendFileSync: wholeFileWriter('a'),
    }
    return {
      ...overrides,
      ...writes,
      fsyncSync: sync,
      fdatasyncSync: sync,
    } as FsFunctions
  }

  /** Reads the file back after a write, so that Node decides what the arguments mean. */
  private tracked(write: Write): Write {
    return (fd, ...args) => {
      const file = this.openFiles.get(fd) as Inode | undefined
      if (!file) return write(fd, ...args)
      const name = this.nameOf(fd)
      this.countOperation('writeSync', `write ${name}`)
      const length = write(fd, ...args)
      if (this.filesByName.has(name))
        file.bytes = fs.readFileSync(join(this.directory, name))
      return length
    }
  }

  /** Once power has failed, every operation throws. */
  private countOperation(call: keyof FsFunctions, text: string): void {
    if (this.operationsLeft === 0 && !this.failedBefore) {
      this.failedBefore = call
      this.interrupted = text
    }
    if (this.failedBefore) throw new Error('the power has failed')
    this.operationsLeft -= 1
    this.operations.push(text)
  }

  private nameOf(fd: number): string {
    const file = this.openFiles.get(fd)
    for (const [name, each] of this.filesByName) if (each === file) return name
    return file === 'folder' ? 'the directory' : 'a deleted file'
  }

  private createFile(name: string): Inode {
    const file = { bytes: Buffer.alloc(0), synced: Buffer.alloc(0) }
    this.applyChange(new Map([[name, file]]))
    return file
  }

  private applyChange(change: DirectoryChange): void {
    this.unsyncedChanges.push(change)
    applyChange(this.filesByName, change)
  }

  private relativeName(path: string): string | null {
    return ['/', '\\'].some((sep) => path.startsWith(this.directory + sep))
      ? path.slice(this.directory.length + 1)
      : null
  }
}

/** Node's own `writeFileSync` and `appendFileSync` can bypass the hooked functions. */
function wholeFileWriter(defaultFlag: string): FsFunctions['writeFileSync'] {
  return (target, data, options) => {
    const settings = typeof options === 'string' ? { encoding: options } : { ...options }
    const { encoding, flag = defaultFlag, mode, flush } = settings
    const fd = typeof target === 'number' ? target : fs.openSync(target, flag, mode)
    fs.writeSync(
      fd,
      typeof data === 'string' ? Buffer.from(data, encoding ?? 'utf8') : data,
    )
    if (flush) fs.fsyncSync(fd)
    if (fd !== target) fs.closeSync(fd)
  }
}

function applyChange(names: Map<string, Inode>, change: DirectoryChange): void {
  for (const [name, file] of change) {
    if (file) names.set(name, file)
    else names.delete(name)
  }
}

function survivingBytes(
  { bytes, synced }: Inode,
  fraction: (typeof SURVIVING_FRACTIONS)[number],
): Buffer {
  const unsyncedBytes = bytes.length - synced.length
  if (unsyncedBytes <= 0) return fraction === 0 ? synced : bytes
  if (fraction !== 'all but a sector') {
    return bytes.subarray(0, synced.length + Math.floor(unsyncedBytes * fraction))
  }
  // The sector with the first unsynced byte is lost.
  const surviving = Buffer.from(bytes)
  const start = Math.floor(synced.length / SECTOR_BYTES) * SECTOR_BYTES
  return surviving.fill(
    0,
    synced.length,
    Math.min(start + SECTOR_BYTES, surviving.length),
  )
}
