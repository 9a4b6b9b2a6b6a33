/** Adds what reading the student's code reveals, which beats any hint from a symptom. */
import { join } from 'node:path'
import { basePartName } from '../../base/parts/find.ts'
import {
  codeFrame,
  type Escape,
  formatDiagnoses,
  type LearnerCode,
} from '../../sim/diagnose/diagnosis.ts'
import { findEscapes } from '../../sim/diagnose/escapes.ts'
import { describeSuspects } from '../../sim/diagnose/index.ts'
import { warnIfSolutionIsEdited } from '../exercise/edited-solution.ts'
import { methodsUpTo, shortName } from '../exercise/plan.ts'
import type { TracedFailure } from './failure.ts'

interface Diagnosed {
  readonly failure: TracedFailure | null
  /** Type errors and warnings, as paragraphs. */
  readonly diagnoses: string[]
}

export async function diagnoseSubmission(
  failure: TracedFailure | null,
  code: LearnerCode & { readonly root: string },
): Promise<Diagnosed> {
  const part = basePartName(code.name)
  // Where the student has a stub, our code runs, and may call any of these.
  const assigned = methodsUpTo(code.root, part).map(({ symbol }) => shortName(symbol))
  const escapes = await findEscapes(code.folder, assigned)
  const harmful = escapes.filter(({ isHarmless }) => !isHarmless)
  const hasRun = failure && failure.kind !== 'unwritten' && failure.kind !== 'unloadable'
  const cause = hasRun ? findCause(failure, harmful) : undefined
  // The failure lists the lines that have the same fix.
  const otherEscapes = escapes.filter(
    ({ fix, isHarmless }) => isHarmless || fix !== cause?.fix,
  )
  return {
    failure: failure && cause ? blameEscape(failure, cause, harmful, code) : failure,
    diagnoses: [
      ...(hasRun ? await describeSuspects(code, harmful) : []),
      ...(hasRun ? warnIfSolutionIsEdited(part) : []),
      ...formatDiagnoses('warning', otherEscapes, code),
    ],
  }
}

/** The real time may serve only for logging, so it needs other evidence against it. */
function findCause(
  { suspects }: TracedFailure,
  escapes: readonly Escape[],
): Escape | undefined {
  return (
    escapes.find(({ isDeferring }) => isDeferring) ??
    escapes.find(({ method }) => suspects.length === 0 || suspects.includes(method))
  )
}

function blameEscape(
  failure: TracedFailure,
  cause: Escape,
  escapes: readonly Escape[],
  { folder, name }: LearnerCode,
): TracedFailure {
  const { file, line, method, problem, fix, heading, isDeferring } = cause
  const sameFix = escapes.filter((each) => each !== cause && each.fix === fix)
  const locations = sameFix.map((each) => `${each.file}:${each.line}`).join(', ')
  const details = [
    codeFrame(join(folder, file), line),
    fix,
    locations && `The same goes for ${locations}.`,
    failure.test && `The first test to fail is “${failure.test}”.`,
    // A timestamp or a random number may have nothing to do with the failure.
    ...(isDeferring
      ? []
      : ["If that line isn't the cause:", failure.why, failure.details]),
  ]
  return {
    ...failure,
    kind: 'stopped',
    why: problem,
    details: details.filter(Boolean).join('\n'),
    mistake: `${name}/${file}:${line}, ${method}`,
    suspects: [method],
    read: `docs/part1.md, “${heading}”`,
    reading: { part: 'part1', chapter: heading },
    reason: '',
  }
}
