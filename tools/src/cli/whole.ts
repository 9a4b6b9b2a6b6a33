import { createWriteStream, rmSync, statSync } from 'node:fs'
import { mkdir, open, rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { atEnd } from './ending.ts'

type Pieces = Iterable<string> | AsyncIterable<string>

/**
 * Writes a file atomically, so that a reader sees either the old contents or all of the
 * new ones. Creates the parent directory if needed.
 */
export async function writeWhole(file: string, pieces: Pieces): Promise<void> {
  await mkdir(dirname(file), { recursive: true })
  const found = statSync(file, { throwIfNoEntry: false })
  // Write straight to a pipe or device; a rename would replace it.
  if (found && !found.isFile()) return pipeline(pieces, createWriteStream(file))
  const unfinished = `${file}.${process.pid}.unfinished`
  const forget = atEnd(() => rmSync(unfinished, { force: true }))
  try {
    // Create the file before pulling a chunk, so that it can't reappear after cleanup.
    const handle = await open(unfinished, 'w')
    await pipeline(pieces, handle.createWriteStream())
    await rename(unfinished, file)
  } catch (error) {
    await rm(unfinished, { force: true })
    throw error
  } finally {
    forget()
  }
}
