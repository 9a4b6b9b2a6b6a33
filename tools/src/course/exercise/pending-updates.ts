import { join } from 'node:path'
import { readText } from '../../base/cli/read-text.ts'
import { findFunctionBodies } from '../../base/source/definitions.ts'
import { isWritten } from './bodies.ts'
import { listSourceFiles } from './carry-folder.ts'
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
  return listSourceFiles(folder).flatMap((file) => {
    const text = readText(join(folder, file))
    if (isWritten(text)) return []
    return findFunctionBodies(text, file).flatMap(({ name, start, end }) => {
      const body = text.slice(start, end)
      const isPending = needsUpdate(body) || (name.includes('#') && !isWritten(body))
      const line = text.slice(0, start).split('\n').length
      return isPending ? [{ file, name, line }] : []
    })
  })
}
