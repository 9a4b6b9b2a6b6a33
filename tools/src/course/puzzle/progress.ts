/** The reader's progress, saved in puzzles/progress.json. */
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { UsageError } from '../../base/cli/exit.ts'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { readText } from '../../base/cli/files/read-text.ts'
import {
  parseVersionedJson,
  toVersionedJson,
} from '../../base/cli/files/versioned-json.ts'
import { relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'

/** Holds the reader's puzzles. Git ignores it. */
export const PUZZLES_FOLDER = join(ROOT, 'puzzles')
const PROGRESS_FILE = join(PUZZLES_FOLDER, 'progress.json')

const countSchema = z.int().min(0)

const attemptSchema = z.strictObject({
  state: z.enum(['open', 'solved', 'given up']),
  /** The seed at which the search for a failing run started. */
  seed: countSchema,
  hints: countSchema,
  tries: countSchema,
  /** Each as `src/raft.ts:120`, so that repeating one isn't another try. */
  guesses: z.array(z.string()).optional(),
})

const progressSchema = z.strictObject({
  /** The number of the current puzzle. */
  current: countSchema.nullable(),
  /** Keyed by puzzle number. */
  attempts: z.record(z.string().regex(/^\d+$/), attemptSchema),
})

export type Attempt = Readonly<z.infer<typeof attemptSchema>>

export interface Progress {
  readonly current: number | null
  readonly attempts: Readonly<Record<string, Attempt>>
}

/** @throws UsageError if the file is corrupt. */
export function readProgress(): Progress {
  if (!existsSync(PROGRESS_FILE)) return { current: null, attempts: {} }
  try {
    return progressSchema.parse(
      parseVersionedJson(readText(PROGRESS_FILE), relativePath(ROOT, PROGRESS_FILE)),
    )
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `${relativePath(ROOT, PROGRESS_FILE)} is corrupt; fix it, or start over with --reset`,
    )
  }
}

/** Saves an attempt. The puzzle remains the current one until it is over. */
export async function saveAttempt(
  number: number,
  attempt: Attempt,
  isOver = false,
): Promise<void> {
  const { attempts } = readProgress()
  const current = isOver ? null : number
  const progress = { current, attempts: { ...attempts, [number]: attempt } }
  await writeFileAtomic(PROGRESS_FILE, [toVersionedJson(progress, 2)])
}

/** Resets progress, but keeps the directories, which may contain the reader's work. */
export function resetProgress(): void {
  rmSync(PROGRESS_FILE, { force: true })
}
