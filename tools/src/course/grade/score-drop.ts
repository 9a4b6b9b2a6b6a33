/** Explains a drop in the score, since even a correct change can cause one. */

import { createHash } from 'node:crypto'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { readOptionalJson } from '../../base/cli/files/optional-file.ts'
import { findBodies } from '../exercise/editing/bodies.ts'
import { readSourceFiles } from '../exercise/editing/sources.ts'
import { shortName } from '../exercise/plan.ts'
import type { Grade } from './grade.ts'

interface SavedGrade {
  readonly percent: number
  /** The hash of each method's text. */
  readonly methods: Readonly<Record<string, string>>
}

/**
 * Compares a grade with the previous one in `file`, and saves the new one there.
 * @returns an explanation if the score dropped, otherwise null.
 */
export async function explainScoreDrop(
  { steps, percent, failure }: Grade,
  folder: string,
  file: string,
): Promise<string | null> {
  // No test ran, so the next grade should be compared with the last real one.
  if (failure?.kind === 'unloadable') return null
  const current: SavedGrade = { percent, methods: hashMethods(folder) }
  const lastGrade = readSavedGrade(file)
  await writeFileAtomic(file, [JSON.stringify(current)])
  if (!lastGrade || lastGrade.percent <= percent) return null
  // A stub or a hang is not something that a correct change exposes.
  if (failure?.kind) return null
  const failedStage = steps.find(({ state }) => state !== 'holds')?.title
  const changedMethods = Object.keys(current.methods).filter(
    (name) => lastGrade.methods[name] !== current.methods[name],
  )
  const changedList = changedMethods.map((name) => shortName(name)).join(', ')
  const previousNote = `The previous score was ${lastGrade.percent}%, and “${failedStage}” passed.`
  if (changedList === '') return previousNote
  return (
    `${previousNote} Since then you have changed ${changedList}. ` +
    'The score counts the stages up to the first failure, so even a correct change can ' +
    'lower it by exposing a bug that another bug was hiding.'
  )
}

function hashMethods(folder: string): Record<string, string> {
  return Object.fromEntries(
    readSourceFiles(folder).flatMap(({ file, text }) =>
      findBodies(text, file).map((body) => [
        `${file.slice('src/'.length)}#${body.name}`,
        shortHash(body.text),
      ]),
    ),
  )
}

function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}

/** @returns null if the file is missing or corrupt. Grading works without it. */
function readSavedGrade(file: string): SavedGrade | null {
  const { percent, methods } = readOptionalJson<Partial<SavedGrade>>(file) ?? {}
  return typeof percent === 'number' && methods ? { percent, methods } : null
}
