/** The reader's progress, saved in puzzles/progress.json. */
import { existsSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { z } from 'zod'
import { UsageError } from '../cli/exit.ts'
import { ROOT } from '../cli/root.ts'
import { fromStored, toStored } from '../cli/stored.ts'
import { readText } from '../cli/text.ts'
import { writeWhole } from '../cli/whole.ts'

/** Holds the reader's puzzles. Git ignores it. */
export const PUZZLES_FOLDER = join(ROOT, 'puzzles')
const FILE = join(PUZZLES_FOLDER, 'progress.json')

const count = z.int().min(0)

const attempt = z.strictObject({
  state: z.enum(['open', 'solved', 'given up']),
  /** The seed at which the search for a failing run started. */
  seed: count,
  hints: count,
  tries: count,
})

const progressSchema = z.strictObject({
  /** The number of the current puzzle. */
  current: count.nullable(),
  /** Keyed by puzzle number. */
  attempts: z.record(z.string().regex(/^\d+$/), attempt),
})

export type Attempt = Readonly<z.infer<typeof attempt>>

export interface Progress {
  readonly current: number | null
  readonly attempts: Readonly<Record<string, Attempt>>
}

/** @throws UsageError if the file is corrupt. */
export function readProgress(): Progress {
  if (!existsSync(FILE)) return { current: null, attempts: {} }
  try {
    return progressSchema.parse(fromStored(readText(FILE), relative(ROOT, FILE)))
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `${relative(ROOT, FILE)} is corrupt; fix it, or start over with --reset`,
    )
  }
}

/** Saves an attempt. The puzzle remains the current one until it is over. */
export async function keep(
  number: number,
  attempt: Attempt,
  isOver = false,
): Promise<void> {
  const { attempts } = readProgress()
  const current = isOver ? null : number
  const progress = { current, attempts: { ...attempts, [number]: attempt } }
  await writeWhole(FILE, [toStored(progress, 2)])
}

/** Resets progress, but keeps the directories, which may contain the reader's work. */
export function resetProgress(): void {
  rmSync(FILE, { force: true })
}
