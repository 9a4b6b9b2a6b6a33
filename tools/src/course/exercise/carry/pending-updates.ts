import { lineAt } from '../../../base/source/text.ts'
import { findBodies, isWritten } from '../editing/bodies.ts'
import { readSourceFiles } from '../editing/sources.ts'
import { needsUpdate } from './marks.ts'

export interface PendingUpdate {
  /** Relative to the exercise. */
  readonly file: string
  /** Like `ConsensusModule.startElection`. */
  readonly name: string
  readonly line: number
}

/**
 * Carried-over methods that still throw "not yet" and belong to no stage: they are marked
 * for an update, or the student has made them `#private`.
 */
export function pendingUpdates(folder: string): PendingUpdate[] {
  return readSourceFiles(folder).flatMap(({ file, text }) => {
    if (isWritten(text)) return []
    return findBodies(text, file).flatMap(({ name, start, text: body }) => {
      const isPending = needsUpdate(body) || (name.includes('#') && !isWritten(body))
      return isPending ? [{ file, name, line: lineAt(text, start) }] : []
    })
  })
}
