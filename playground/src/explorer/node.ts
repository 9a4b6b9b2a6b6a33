/**
 * Browser replacements for the Node modules that the storage backends and the explorer's
 * storage tests import. Files live in memory, and only the calls below are supported.
 */
import * as checksum from 'crc-32'

interface File {
  bytes: Buffer
}

/** An open descriptor. `file` is null for a directory, which is just a path prefix. */
interface Opened {
  readonly file: File | null
  readonly appends: boolean
  /** The offset of the next write. */
  at: number
}

const names = new Map<string, File>()
const opened = new Map<number, Opened>()
/** The descriptor that holds the lock of each file. */
const locks = new Map<File, number>()
let count = 0

const files = {
  openSync(path: string, flags: string): number {
    const isFolder = flags === 'r' && !names.has(path) && inFolder(path).length > 0
    if (!isFolder && (flags === 'w' || (flags === 'a+' && !names.has(path)))) {
      names.set(path, { bytes: Buffer.alloc(0) })
    }
    count += 1
    const file = isFolder ? null : named(path)
    opened.set(count, { file, appends: flags === 'a+', at: 0 })
    return count
  },
  closeSync(fd: number): void {
    unlock(fd)
    opened.delete(fd)
  },
  writeSync(
    fd: number,
    data: string | Buffer,
    offset = 0,
    length = data.length - offset,
    position?: number,
  ): number {
    const to = opened.get(fd) as Opened
    const file = fileOf(fd)
    const bytes =
      typeof data === 'string'
        ? Buffer.from(data)
        : data.subarray(offset, offset + length)
    const at = position ?? (to.appends ? file.bytes.length : to.at)
    const grown = Buffer.alloc(Math.max(file.bytes.length, at + bytes.length))
    grown.set(file.bytes)
    grown.set(bytes, at)
    file.bytes = grown
    to.at = at + bytes.length
    return bytes.length
  },
  readSync(fd: number, into: Buffer, offset: number, length: number, at: number) {
    const piece = fileOf(fd).bytes.subarray(at, at + length)
    into.set(piece, offset)
    return piece.length
  },
  fstatSync(fd: number) {
    const { file } = opened.get(fd) as Opened
    return { size: file?.bytes.length ?? 0, isFile: () => file !== null }
  },
  ftruncateSync: (fd: number, length = 0) => cut(fileOf(fd), length),
  fsyncSync() {},
  fdatasyncSync() {},
  existsSync: (path: string) => names.has(path),
  statSync: (path: string) => ({ size: named(path).bytes.length }),
  truncateSync: (path: string, length: number) => cut(named(path), length),
  readFileSync(path: string, encoding?: BufferEncoding) {
    const { bytes } = named(path)
    return encoding ? bytes.toString(encoding) : Buffer.from(bytes)
  },
  writeFileSync(path: string, data: string | Buffer): void {
    names.set(path, { bytes: Buffer.from(data as string) })
  },
  renameSync(from: string, to: string): void {
    names.set(to, named(from))
    names.delete(from)
  },
  rmSync(path: string): void {
    names.delete(path)
    for (const name of inFolder(path)) names.delete(name)
  },
  readdirSync(path: string): string[] {
    const rest = inFolder(path).map((name) => name.slice(path.length + 1))
    return [...new Set(rest.map((name) => name.split('/')[0] ?? ''))]
  },
  // Directories are implicit: one exists as soon as it contains a file.
  mkdirSync() {},
  rmdirSync() {},
  mkdtempSync(prefix: string): string {
    count += 1
    return `${prefix}${count}`
  },
}
export default files

function named(path: string): File {
  const file = names.get(path)
  if (file) return file
  throw new Error(`ENOENT: no such file or directory, open '${path}'`)
}

function fileOf(fd: number): File {
  return opened.get(fd)?.file as File
}

function inFolder(path: string): string[] {
  return [...names.keys()].filter((name) => name.startsWith(`${path}/`))
}

function cut(file: File, length: number): void {
  file.bytes = file.bytes.subarray(0, length)
}

/** Looks up the function on each call, because fault injection may replace it. */
function live<N extends keyof typeof files>(name: N): (typeof files)[N] {
  const call = (...args: never[]) =>
    (files[name] as (...args: never[]) => unknown)(...args)
  return call as (typeof files)[N]
}

export const openSync = live('openSync')
export const closeSync = live('closeSync')
export const writeSync = live('writeSync')
export const readSync = live('readSync')
export const fstatSync = live('fstatSync')
export const ftruncateSync = live('ftruncateSync')
export const statSync = live('statSync')
export const truncateSync = live('truncateSync')
export const fsyncSync = live('fsyncSync')
export const fdatasyncSync = live('fdatasyncSync')
export const existsSync = live('existsSync')
export const readFileSync = live('readFileSync')
export const writeFileSync = live('writeFileSync')
export const renameSync = live('renameSync')
export const rmSync = live('rmSync')
export const readdirSync = live('readdirSync')
export function syncBuiltinESMExports(): void {}

/** The only package that the storage code requires is the file-locking one. */
export const createRequire = () => () => ({ tryLock, unlock })

function tryLock(fd: number): boolean {
  const file = fileOf(fd)
  if (locks.has(file)) return false
  locks.set(file, fd)
  return true
}

function unlock(fd: number): void {
  const file = fileOf(fd)
  if (locks.get(file) === fd) locks.delete(file)
}

export const tmpdir = () => '/tmp'
export const join = (...parts: string[]) => parts.join('/')
export const dirname = (path: string) => path.slice(0, path.lastIndexOf('/'))
export const basename = (path: string) => path.slice(path.lastIndexOf('/') + 1)

/** CRC-32, continued from `value`. */
export function crc32(data: string | Uint8Array, value = 0): number {
  const bytes = typeof data === 'string' ? Buffer.from(data) : data
  return checksum.buf(bytes, value) >>> 0
}

/** For plain data only. */
export function isDeepStrictEqual(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return a === b
  const [some, others] = [a, b] as Record<string, unknown>[]
  const keys = Object.keys(a)
  if (keys.length !== Object.keys(b).length) return false
  return keys.every((key) => isDeepStrictEqual(some?.[key], others?.[key]))
}
