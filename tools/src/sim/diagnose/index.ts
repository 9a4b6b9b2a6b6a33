/** What dotest.sh, the explorer and the grader say about the code that they ran. */
import { type Diagnosis, formatDiagnoses, type LearnerCode } from './diagnosis.ts'
import { findEscapes, simulatedSources } from './escapes.ts'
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
  const harmless = escapes.filter(({ isHarmless }) => isHarmless)
  const harmful = escapes.filter(({ isHarmless }) => !isHarmless)
  return [
    ...(await describeSuspects(code, harmful, tests)),
    ...formatDiagnoses('error', harmful, code),
    ...formatDiagnoses('warning', harmless, code),
  ]
}

/** Type errors and pitfalls. Finding them takes a second, so it waits for a failure. */
export async function describeSuspects(
  code: LearnerCode,
  escapes: readonly Diagnosis[],
  tests: readonly string[] = [],
): Promise<string[]> {
  // A real timer's ID may have the wrong type too, but its own message says more.
  const typeErrors = findTypeErrors(code.folder, tests).filter(
    ({ file, line }) =>
      !escapes.some((each) => each.file === file && each.line === line),
  )
  const { TIME_FIX_WITHOUT_NOW } = await import('./escape-rules.ts')
  const withFix = (error: Diagnosis): Diagnosis =>
    error.problem.includes("'now' does not exist on type 'Clock'")
      ? { ...error, fix: TIME_FIX_WITHOUT_NOW }
      : error
  const { pitfallsIn } = await import('./pitfalls.ts')
  const pitfalls = [...simulatedSources(code.folder)].flatMap(([file, text]) =>
    pitfallsIn(text, file),
  )
  return [
    ...formatDiagnoses('type error', typeErrors.map(withFix), code),
    ...formatDiagnoses('warning', pitfalls, code),
  ]
}
