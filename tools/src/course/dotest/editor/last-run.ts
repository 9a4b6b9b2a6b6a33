/** Remembers each folder's last test, for when the cursor is in a source file. */

import { join } from 'node:path'
import { writeFileAtomic } from '../../../base/cli/files/atomic-write.ts'
import { readOptionalJson } from '../../../base/cli/files/optional-file.ts'
import { writableFolder } from '../../../base/cli/files/writable.ts'

export interface LastTest {
  readonly test: string
  readonly seed: number
  /** Those of `FAULT_VARIABLES` that were set. */
  readonly variables: readonly string[]
  readonly hasFailed: boolean
}

/** A failed grade that no test of the exercise itself reproduces. */
export interface LastCommand {
  readonly command: string
  /** The copy of the exercise in which the command runs a test, if it does. */
  readonly copy?: string
}

export type LastRun = LastTest | LastCommand

/** With one of these set, the same seed gives a different run. */
const FAULT_VARIABLES = ['RAFT_UNRELIABLE_RPC', 'RAFT_FORCE_MORE_REELECTION']

/** @returns null if the record is missing or corrupt. */
export function readLastRun(part: string): LastRun | null {
  const run = Object(readOptionalJson(fileFor(part)))
  const isTest = run.test && Number.isInteger(run.seed) && Array.isArray(run.variables)
  return isTest || run.command ? run : null
}

export async function saveLastRun(part: string, run: LastRun | null): Promise<void> {
  await writeFileAtomic(fileFor(part), [JSON.stringify(run)])
}

/** For a test that runs with this process's environment. */
export async function saveLastTest(
  part: string,
  run: Omit<LastTest, 'variables'>,
): Promise<void> {
  const variables = FAULT_VARIABLES.filter((name) => process.env[name])
  await saveLastRun(part, { ...run, variables })
}

function fileFor(part: string): string {
  return join(writableFolder('timelines'), part, '.last-run.json')
}
