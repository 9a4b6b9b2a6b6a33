/**
 * Creates a server's data directory and detects which part wrote it. Parts 5, 6 and 7
 * can each take over a directory from an earlier part in that range. Any other
 * combination would be misread: part 4's entries have no timestamps, and an earlier part
 * would overlook a later part's files and start empty.
 */

import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { StartError } from './errors.ts'
import type { Features, Part, Platform } from './part.ts'

/** The log's file name, which is also the prefix of the other storage files. */
export const LOG_FILE = 'raft.log'

/**
 * Creates the directory if it's missing, and fsyncs its parent.
 *
 * @param warn called once if the platform works, but is less safe.
 * @throws StartError. On an unsupported platform, nothing is created.
 */
export function createDataDirectory(
  platform: Platform,
  directory: string,
  warn?: (text: string) => void,
): void {
  try {
    createDurably(platform, directory, warn)
  } catch (error) {
    throw new StartError((error as Error).message)
  }
}

function createDurably(
  platform: Platform,
  directory: string,
  warn?: (text: string) => void,
): void {
  if (existsSync(directory)) {
    if (statSync(directory).isDirectory()) platform.checkPlatform(directory, warn)
    return
  }
  // One level at a time, because Node's `recursive` can hang where mkdir fails.
  createDurably(platform, dirname(directory), warn)
  try {
    mkdirSync(directory)
  } catch (error) {
    // Another server may have created it in the meantime.
    if (!existsSync(directory)) throw error
  }
  platform.syncDirectory(dirname(directory))
}

/** A read-only check. @throws StartError */
export function assertCompatibleDirectory(
  { PART, HAS, platform }: Part,
  directory: string,
): void {
  const writer = detectWriter(directory)
  if (writer === null || CAN_READ[writer](HAS)) return
  const own = PART.match(/(?<=part)\d+/)
  const problem = `${directory} was written by part ${writer}, not part ${own}`
  throw new StartError(
    `${problem}; start it with ${platform.LAUNCHER} part${writer} serve, or give this ` +
      'server another directory with --data',
  )
}

/** By the part that wrote a directory. */
const CAN_READ = {
  4: (has: Features) => !has.sessions,
  5: (has: Features) => has.sessions,
  6: (has: Features) => has.snapshots,
  7: (has: Features) => has.membership,
}

/** Null if we can't tell. Until its first snapshot, part 6 looks like part 5. */
function detectWriter(directory: string): keyof typeof CAN_READ | null {
  const names = existsSync(directory) ? readdirSync(directory) : []
  if (names.includes('id')) return 7
  if (names.some((name) => /^raft\.log\.(\d+|snapshot-\d+)$/.test(name))) return 6
  const logPath = join(directory, LOG_FILE)
  const logExists = names.includes(LOG_FILE) && statSync(logPath).isFile()
  const firstCommand = logExists ? peekFirstCommand(logPath) : null
  // From part 5 on, every leader starts with a no-op entry.
  if (firstCommand === null) return null
  return firstCommand === 'null' ? 5 : 4
}

const COMMAND_PATTERN = /"command":(null|")/
const CHUNK_BYTES = 64 * 1024

/** How the first entry's command starts, or null if the log has no entries. */
function peekFirstCommand(file: string): string | null {
  const fd = openSync(file, 'r')
  const chunk = Buffer.alloc(CHUNK_BYTES)
  let text = ''
  for (;;) {
    const length = readSync(fd, chunk)
    // A match can span two chunks.
    text =
      text.slice(-COMMAND_PATTERN.source.length) + chunk.toString('latin1', 0, length)
    const match = COMMAND_PATTERN.exec(text)
    if (length > 0 && !match) continue
    closeSync(fd)
    return match?.[1] ?? null
  }
}
