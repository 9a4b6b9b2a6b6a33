import { statSync } from 'node:fs'
import { UsageError } from '../../base/cli/exit.ts'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { readText } from '../../base/cli/files/read-text.ts'
import {
  parseVersionedJson,
  toVersionedJson,
} from '../../base/cli/files/versioned-json.ts'
import type { Violation } from './run/run.ts'
import type { Schedule } from './schedules/schedule.ts'

/** A schedule that makes a part violate an invariant. It can be saved and replayed. */
export interface FailingCase {
  readonly part: string
  /** The gallery bug that was injected into the part, if any. */
  readonly mistake?: string
  /** The seed that generated the schedule, before shrinking. */
  readonly foundWithSeed: number
  readonly violation: Violation
  readonly schedule: Schedule
}

export async function saveCase(file: string, failingCase: FailingCase): Promise<void> {
  await writeFileAtomic(file, [toVersionedJson(failingCase, 2)])
}

/** @throws UsageError if the file is unreadable or is not a valid case. */
export async function readCase(file: string): Promise<FailingCase> {
  const value = readJson(file)
  // Imported lazily, because loading the schema takes longer than many searches.
  const { caseSchema } = await import('./case-schema.ts')
  const result = caseSchema.safeParse(value)
  if (result.success) return value as FailingCase
  const [issue] = result.error.issues
  const path = issue?.path.join('.') ?? ''
  const prefix = path === '' ? '' : `${path}: `
  throw new UsageError(
    `${file} is not a valid explorer case: ${prefix}${issue?.message}`,
  )
}

/** Far larger than any case that the explorer saves. */
const MAX_FILE_BYTES = 50_000_000

function readJson(file: string): unknown {
  try {
    const stat = statSync(file)
    if (!stat.isFile()) throw new Error('it is not a regular file')
    if (stat.size > MAX_FILE_BYTES) throw new Error('it is too large')
    return parseVersionedJson(readText(file), file)
  } catch (error) {
    if (error instanceof UsageError) throw error
    const reason = error instanceof Error ? error.message : String(error)
    throw new UsageError(`cannot read ${file}: ${reason}`)
  }
}
