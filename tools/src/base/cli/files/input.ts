import { createReadStream, readFileSync, statSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { InputLimitError, type InputLimits } from './input-limits.ts'
import { readLines } from './lines.ts'
import { isGzip } from './utf8.ts'

const CHUNK_BYTES = 1024 * 1024
const NEWLINE = 10

/** Explains why `path` cannot be read as a `kind` ("test log"), or returns null. */
export async function unreadableReason(
  path: string,
  kind: string,
): Promise<string | null> {
  const statsOrError = await stat(path).catch((error: NodeJS.ErrnoException) => error)
  if (statsOrError instanceof Error) {
    const isMissing = statsOrError.code === 'ENOENT'
    return `${path} ${isMissing ? 'does not exist' : `cannot be read: ${statsOrError.message}`}`
  }
  if (statsOrError.isDirectory()) return `${path} is a folder, not a ${kind}`
  // Reject devices, which may never reach EOF. Pipes are fine.
  const isDevice = statsOrError.isCharacterDevice() || statsOrError.isBlockDevice()
  return isDevice ? `${path} is a device, not a ${kind}` : null
}

/** Streams a file in large chunks. For just one, a stream costs more than the read. */
export async function* readChunks(path: string): AsyncIterable<Buffer> {
  const stats = statSync(path)
  if (stats.isFile() && stats.size > 0 && stats.size <= CHUNK_BYTES)
    yield readFileSync(path)
  else yield* createReadStream(path, { highWaterMark: CHUNK_BYTES })
}

/**
 * Rejects an oversized file before any of it is parsed. A pipe can be read only once, so
 * it hits the limits while `readLines` reads it.
 *
 * @param deadline when to give up, on the performance.now() clock.
 * @throws InputLimitError
 */
export async function precheckLimits(
  path: string,
  limits: InputLimits,
  deadline = Infinity,
): Promise<void> {
  const stats = await stat(path)
  if (!stats.isFile()) return
  try {
    const mayExceed =
      stats.size > limits.maxBytes ||
      (await mayHaveMoreLines(path, limits.maxEvents, deadline))
    if (!mayExceed) return
    const batches = readLines(readChunks(path), limits)
    while (performance.now() < deadline && !(await batches.next()).done);
    await batches.return()
  } catch (error) {
    // The real read reports other errors, after it has salvaged what it can.
    if (error instanceof InputLimitError) throw error
  }
}

/** Clears most files without decoding them, in a fraction of the time. */
async function mayHaveMoreLines(
  path: string,
  maxLines: number,
  deadline: number,
): Promise<boolean> {
  let lines = 0
  for await (const chunk of readChunks(path)) {
    if (lines === 0 && isGzip(chunk)) return true
    for (let at = chunk.indexOf(NEWLINE); at !== -1; at = chunk.indexOf(NEWLINE, at + 1))
      lines += 1
    if (lines >= maxLines || performance.now() > deadline) return true
  }
  // A JSON array may have all of its events on one line.
  return lines <= 1
}
