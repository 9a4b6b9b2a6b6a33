/** Finds the type errors that come from combining a student's code with ours. */
import { cpSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createTempDir, removeIfPossible } from '../../base/cli/cleanup.ts'
import { copyRecursively } from '../../base/cli/files/operations.ts'
import { readText } from '../../base/cli/files/read-text.ts'
import { lineAt } from '../../base/source/text.ts'
import type { Diagnosis } from '../../sim/diagnose/diagnosis.ts'
import { STUB_PREFIX } from '../../sim/diagnose/stub.ts'
import { findTypeErrors, runTypeChecker } from '../../sim/diagnose/type-errors.ts'
import { hasOwnCode, withTodoAbove } from './carry/marks.ts'
import { bodyTexts, findBodies, isWritten, replaceBodies } from './editing/bodies.ts'
import { readSourceFiles } from './editing/sources.ts'

/** By their paths in the exercise. */
export type FileTexts = ReadonlyMap<string, string>

/** The type errors that a change would add. The exercise stays as it is. */
export function addedTypeErrors(
  partDir: string,
  folder: string,
  { before, after }: Readonly<Record<'before' | 'after', FileTexts>>,
): string[] {
  const copy = createTempDir('raft-give-')
  const errorsWith = (files: FileTexts): string[] => {
    for (const [file, text] of files) writeFileSync(join(copy, file), text)
    return findTypeErrors(copy).map((error) => `${error.file}: ${error.problem}`)
  }
  try {
    copyRecursively(join(folder, 'src'), join(copy, 'src'), { dereference: true })
    cpSync(join(partDir, 'package.json'), join(copy, 'package.json'))
    symlinkSync(join(partDir, 'node_modules'), join(copy, 'node_modules'), 'junction')
    const errors = errorsWith(after)
    for (const existing of errors.length > 0 ? errorsWith(before) : []) {
      if (errors.includes(existing)) errors.splice(errors.indexOf(existing), 1)
    }
    return [...new Set(errors)]
  } finally {
    removeIfPossible(copy)
  }
}

/**
 * Adds a comment above each type error in the student's code. That code can break without
 * being changed, for example when it builds a message that now has more fields.
 *
 * @returns the number of comments.
 */
export function markTypeErrors(root: string, folder: string, part: string): number {
  // From the bottom up, so that the remaining line numbers stay valid.
  const errors = typeErrorsWithoutThrows(root, folder).sort((a, b) => b.line - a.line)
  let markCount = 0
  for (const { file, line, problem } of errors) {
    const text = readText(join(folder, file))
    const isInStub = findBodies(text, file).some(
      ({ start, end, text: body }) =>
        lineAt(text, start) < line &&
        line <= lineAt(text, end) &&
        !isWritten(body) &&
        !hasOwnCode(body),
    )
    if (isInStub) continue
    writeFileSync(join(folder, file), withTodoAbove(text, line, { to: part }, problem))
    markCount += 1
  }
  return markCount
}

/**
 * The errors that the student will see after deleting the throws above their code. The
 * compiler doesn't narrow types in unreachable code, so it would report false ones.
 */
function typeErrorsWithoutThrows(root: string, folder: string): Diagnosis[] {
  const sources = readSourceFiles(folder).filter(({ text }) => hasOwnCode(text))
  try {
    for (const { file, text } of sources) {
      const bodies = [...bodyTexts(text, file)]
        .filter(([, body]) => hasOwnCode(body))
        .map(([name, body]): [string, string] => [
          name,
          body.replace(`throw new Error('${STUB_PREFIX}`, '// $&'),
        ])
      writeFileSync(join(folder, file), replaceBodies(text, file, new Map(bodies)))
    }
    return runTypeChecker(root, folder)
  } finally {
    for (const { file, text } of sources) writeFileSync(join(folder, file), text)
  }
}
