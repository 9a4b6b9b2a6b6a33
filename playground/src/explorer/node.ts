/**
 * Browser replacements for the Node modules that the storage backends and the explorer's
 * storage tests import. Files live in memory, and only the calls below are supported.
 */
import * as checksum from 'crc-32'

interface File {
  bytes: Buffer
}

/** An open descriptor. `file` is null for a directory, which is just a path prefix. */
interface OpenFile {
  readonly file: File | null
  readonly appends: boolean
  /** The offset of the next write. */
  at: number
}

const filesByPath = new Map<string, File>()
const openFiles = new Map<number, OpenFile>()
/** The descriptor that holds the lock of each file. */
const locks = new Map<File, number>()
let lastId = 0

export const constants = { O_RDWR: 2, O_CREAT: 64 }

const memoryFs = {
  openSync(path: string, flags: string | number): number {
    const creates =
      typeof flags === 'number' ? flags & constants.O_CREAT : flags === 'a+'
    const isDirectory =
      flags === 'r' && !filesByPath.has(path) && pathsUnder(path).length > 0
    if (!isDirectory && (flags === 'w' || (creates && !filesByPath.has(path)))) {
      filesByPath.set(path, { bytes: Buffer.alloc(0) })
    }
    lastId += 1
    const file = isDirectory ? null : fileAtPath(path)
    openFiles.set(lastId, { file, appends: flags === 'a+', at: 0 })
    return lastId
  },
  closeSync(fd: number): void {
    unlock(fd)
    openFiles.delete(fd)
  },
  writeSync(
    fd: number,
    data: string | Buffer,
    offset = 0,
    length = data.length - offset,
    position?: number,
  ): number {
    const openFile = openFiles.get(fd) as OpenFile
    const file = fileForDescriptor(fd)
    const bytes =
      typeof data === 'string'
        ? Buffer.from(data)
        : data.subarray(offset, offset + length)
    const writeOffset = position ?? (openFile.appends ? file.bytes.length : openFile.at)
    const grown = Buffer.alloc(Math.max(file.bytes.length, writeOffset + bytes.length))
    grown.set(file.bytes)
    grown.set(bytes, writeOffset)
    file.bytes = grown
    openFile.at = writeOffset + bytes.length
    return bytes.length
  },
  readSync(fd: number, buffer: Buffer, offset: number, length: number, at: number) {
    const chunk = fileForDescriptor(fd).bytes.subarray(at, at + length)
    buffer.set(chunk, offset)
    return chunk.length
  },
  fstatSync(fd: number) {
    const { file } = openFiles.get(fd) as OpenFile
    return { size: file?.bytes.length ?? 0, isFile: () => file !== null }
  },
  ftruncateSync: (fd: number, length = 0) => truncate(fileForDescriptor(fd), length),
  fsyncSync() {},
  fdatasyncSync() {},
  existsSync: (path: string) => filesByPath.has(path),
  statSync: (path: string) => ({ size: fileAtPath(path).bytes.length }),
  truncateSync: (path: string, length: number) => truncate(fileAtPath(path), length),
  readFileSync(path: string, encoding?: BufferEncoding) {
    const { bytes } = fileAtPath(path)
    return encoding ? bytes.toString(encoding) : Buffer.from(bytes)
  },
  writeFileSync(path: string, data: string | Buffer): void {
    filesByPath.set(path, { bytes: Buffer.from(data as string) })
  },
  renameSync(from: string, to: string): void {
    filesByPath.set(to, fileAtPath(from))
    filesByPath.delete(from)
  },
  rmSync(path: string): void {
    filesByPath.delete(path)
    for (const name of pathsUnder(path)) filesByPath.delete(name)
  },
  readdirSync(path: string): string[] {
    const rest = pathsUnder(path).map((name) => name.slice(path.length + 1))
    return [...new Set(rest.map((name) => name.split('/')[0] ?? ''))]
  },
  // Directories are implicit: one exists as soon as it contains a file.
  mkdirSync() {},
  rmdirSync() {},
  mkdtempSync(prefix: string): string {
    lastId += 1
    return `${prefix}${lastId}`
  },
}
export default memoryFs

function fileAtPath(path: string): File {
  const file = filesByPath.get(path)
  if (file) return file
  throw new Error(`ENOENT: no such file or directory, open '${path}'`)
}

function fileForDescriptor(fd: number): File {
  return openFiles.get(fd)?.file as File
}

function pathsUnder(path: string): string[] {
  return [...filesByPath.keys()].filter((name) => name.startsWith(`${path}/`))
}

function truncate(file: File, length: number): void {
  file.bytes = file.bytes.subarray(0, length)
}

/** Looks up the function on each call, because fault injection may replace it. */
function lateBound<N extends keyof typeof memoryFs>(name: N): (typeof memoryFs)[N] {
  const call = (...args: never[]) =>
    (memoryFs[name] as (...args: never[]) => unknown)(...args)
  return call as (typeof memoryFs)[N]
}

export const openSync = lateBound('openSync')
export const closeSync = lateBound('closeSync')
export const writeSync = lateBound('writeSync')
export const readSync = lateBound('readSync')
export const fstatSync = lateBound('fstatSync')
export const ftruncateSync = lateBound('ftruncateSync')
export const statSync = lateBound('statSync')
export const truncateSync = lateBound('truncateSync')
export const fsyncSync = lateBound('fsyncSync')
export const fdatasyncSync = lateBound('fdatasyncSync')
export const existsSync = lateBound('existsSync')
export const readFileSync = lateBound('readFileSync')
export const writeFileSync = lateBound('writeFileSync')
export const renameSync = lateBound('renameSync')
export const rmSync = lateBound('rmSync')
export const readdirSync = lateBound('readdirSync')
export function syncBuiltinESMExports(): void {}

/** The only package that the storage code requires is the file-locking one. */
export const createRequire = () => () => ({ tryLock, unlock })

function tryLock(fd: number): boolean {
  const file = fileForDescriptor(fd)
  if (locks.has(file)) return false
  locks.set(file, fd)
  return true
}

function unlock(fd: number): void {
  const file = fileForDescriptor(fd)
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
  const [left, right] = [a, b] as Record<string, unknown>[]
  const keys = Object.keys(a)
  if (keys.length !== Object.keys(b).length) return false
  return keys.every((key) => isDeepStrictEqual(left?.[key], right?.[key]))
}
