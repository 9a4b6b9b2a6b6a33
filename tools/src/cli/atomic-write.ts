import { createWriteStream, statSync } from 'node:fs'
import { mkdir, open } from 'node:fs/promises'
import { dirname } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { onExit, removeIfPossible } from './cleanup.ts'
import { ownsProcess } from './exit.ts'
import { renameWithRetries } from './files.ts'

type Chunks = Iterable<string> | AsyncIterable<string>

/**
 * Writes a file atomically, so that a reader sees either the old contents or all of the
 * new ones. Creates the parent directory if needed.
 */
export async function writeFileAtomic(
  file: string,
  chunks: Chunks,
  mode?: number,
): Promise<void> {
  await mkdir(dirname(file), { recursive: true })
  const stats = statSync(file, { throwIfNoEntry: false })
  // Write straight to a pipe or device; a rename would replace it.
  if (stats && !stats.isFile()) return pipeline(chunks, createWriteStream(file))
  const tempFile = `${file}.${process.pid}.unfinished`
  const unregister = ownsProcess ? onExit(() => removeIfPossible(tempFile)) : null
  try {
    // Create the file before pulling a chunk, so that it can't reappear after cleanup.
    const handle = await open(tempFile, 'w', mode)
    await pipeline(chunks, handle.createWriteStream())
    renameWithRetries(tempFile, file)
  } catch (error) {
    removeIfPossible(tempFile)
    throw error
  } finally {
    unregister?.()
  }
}
