/** What dotest.sh, the explorer and the grader say about the code that they ran. */
import { type Diagnosis, formatDiagnoses, type LearnerCode } from './diagnosis.ts'
import { findEscapes } from './escapes.ts'
import { findTypeErrors } from './type-errors.ts'

/**
 * The paragraphs to print ahead of a failure, since they may explain it. After a success
 * there are only warnings.
 *
 * @param tests test files to type-check along with the sources.
 */
export async function diagnose(
  code: LearnerCode,
  hasFailed: boolean,
  tests: readonly string[] = [],
): Promise<string[]> {
  const escapes = await findEscapes(code.folder)
  if (!hasFailed) return formatDiagnoses('warning', escapes, code)
  const typeErrors = typeErrorsBesides(escapes, code.folder, tests)
  return [
    ...formatDiagnoses('type error', typeErrors, code),
    ...formatDiagnoses('error', escapes, code),
  ]
}

/** A real timer's ID may have the wrong type too, but its own message says more. */
export function typeErrorsBesides(
  escapes: readonly Diagnosis[],
  folder: string,
  tests: readonly string[] = [],
): Diagnosis[] {
  return findTypeErrors(folder, tests).filter(
    ({ file, line }) =>
      !escapes.some((each) => each.file === file && each.line === line),
  )
}
