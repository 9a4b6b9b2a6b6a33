/** Writes that leave the old contents whole if they fail, as they do on a full disk. */
import {
  accessSync,
  closeSync,
  constants,
  createWriteStream,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { onExit, removeIfPossible } from '../cleanup.ts'
import { isSystemError, ownsProcess } from '../exit.ts'
import { relativePath } from '../platform.ts'
import { renameWithRetries } from './operations.ts'

type Chunks = Iterable<string> | AsyncIterable<string>

/**
 * Writes a file atomically, so that a reader sees either the old contents or all of the
 * new ones. Keeps its mode, follows a symlink, and creates the parent directory if needed.
 *
 * @param mode replaces that of an existing file.
 */
export async function writeFileAtomic(
  file: string,
  chunks: Chunks,
  mode?: number,
): Promise<void> {
  const stats = statSync(file, { throwIfNoEntry: false })
  // Write straight to a pipe or device; a rename would replace it.
  if (stats && !stats.isFile()) return pipeline(chunks, createWriteStream(file))
  const { target, draft } = draftOf(file)
  const unregister = ownsProcess ? onExit(() => removeIfPossible(draft)) : null
  try {
    // Create the file before pulling a chunk, so that it can't reappear after cleanup.
    const fd = openDraft(draft, target, mode)
    await pipeline(chunks, createWriteStream(draft, { fd }))
    renameWithRetries(draft, target)
  } catch (error) {
    removeIfPossible(draft)
    throw withAdvice(error, file)
  } finally {
    unregister?.()
  }
}

/**
 * The same for files that belong together, such as a user's sources. None is replaced
 * until all of them are on the disk.
 *
 * @param files their contents, by path.
 */
export function writeFilesAtomic(
  files: Iterable<readonly [string, string | Buffer]>,
): void {
  const drafts = new Map<string, string>()
  try {
    for (const [file, data] of files) {
      const { target, draft } = draftOf(file)
      drafts.set(draft, target)
      try {
        writeDraft(draft, target, data)
      } catch (error) {
        throw withAdvice(error, file)
      }
    }
    for (const [draft, target] of drafts) renameWithRetries(draft, target)
  } finally {
    for (const draft of drafts.keys()) removeIfPossible(draft)
  }
}

/**
 * Creates a folder, which appears only once it's complete.
 *
 * @param fill gets a path beside `folder`, so relative links stay valid. It must create it.
 * @param moveAway renames a folder that is in the way, and returns its new path.
 * @returns what `fill` returns, and where the old folder is.
 */
export function createFolderAtomic<T>(
  folder: string,
  fill: (draft: string) => T,
  moveAway?: (folder: string) => string,
): { readonly result: T; readonly moved: string | null } {
  const draft = join(dirname(folder), `.${basename(folder)}.${process.pid}.unfinished`)
  let moved: string | null = null
  try {
    // A process that was killed may have had the same ID.
    removeIfPossible(draft)
    const result = fill(draft)
    if (moveAway && existsSync(folder)) moved = moveAway(folder)
    renameWithRetries(draft, folder)
    return { result, moved }
  } catch (error) {
    removeIfPossible(draft)
    if (moved !== null) renameWithRetries(moved, folder)
    throw withAdvice(error, folder)
  }
}

/** Says which write has filled the disk, since Node's message may name no file. */
export function withAdvice(error: unknown, path: string): unknown {
  if (isSystemError(error) && (error.code === 'ENOSPC' || error.code === 'EDQUOT')) {
    const name = relativePath(process.cwd(), path)
    error.message =
      `cannot write ${name.startsWith('..') ? path : name}, because the disk is full ` +
      `(${error.code}). Nothing in it was changed; free some space, and try again`
  }
  return error
}

/** The draft goes beside the real file, since a rename can't cross file systems. */
function draftOf(file: string): { readonly target: string; readonly draft: string } {
  const target = followLinks(file)
  return { target, draft: `${target}.${process.pid}.unfinished` }
}

/** Unlike `realpathSync`, it also finds a file that doesn't exist yet. */
function followLinks(file: string): string {
  // This throws if the links form a loop.
  if (statSync(file, { throwIfNoEntry: false })) return realpathSync(file)
  if (!lstatSync(file, { throwIfNoEntry: false })) return file
  return followLinks(resolve(realpathSync(dirname(file)), readlinkSync(file)))
}

function writeDraft(draft: string, target: string, data: string | Buffer): void {
  // A rename would replace even a file that its owner has made read-only.
  if (existsSync(target)) accessSync(target, constants.W_OK)
  const fd = openDraft(draft, target)
  try {
    writeFileSync(fd, data)
    // Some file systems report a full disk only now.
    fsyncSync(fd)
  } finally {
    closeSync(fd)
  }
}

/** Creates an empty file with this mode, or else with the target's owner and mode. */
function openDraft(draft: string, target: string, mode?: number): number {
  mkdirSync(dirname(draft), { recursive: true })
  if (mode !== undefined) return openSync(draft, 'w', mode)
  const stats = statSync(target, { throwIfNoEntry: false })
  const fd = openSync(draft, 'w', stats && stats.mode & 0o777)
  if (!stats) return fd
  // Only root may give a file away, and some file systems have no modes.
  for (const keep of [
    () => fchownSync(fd, stats.uid, stats.gid),
    () => fchmodSync(fd, stats.mode & 0o777),
  ]) {
    try {
      keep()
    } catch {}
  }
  return fd
}
