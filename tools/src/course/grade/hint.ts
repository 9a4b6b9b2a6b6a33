/** Picks the hint for a bug: which method, what it does wrong, and why that matters. */
import { stripVTControlCharacters } from 'node:util'
import { failingLine, type TestError } from '../dotest/failure.ts'
import { addedCodeUsedBy, type ExerciseLocation } from '../exercise/added-code.ts'
import { findMethod } from '../exercise/editing/sources.ts'
import {
  type KnownBug,
  parseSymbol,
  plansUpTo,
  readPlan,
  shortName,
  updatesFor,
} from '../exercise/plan.ts'

export interface BugHint {
  /** The method's full name: `src/raft.ts#ConsensusModule.requestVote`. */
  readonly symbol: string
  readonly method: string
  /** Where else the bug may be: the method's helpers, and the other suspects. */
  readonly related: readonly string[]
  /** Where it is: `exercises/part1/src/raft.ts:184`. */
  readonly location: string
  /** Describes the bug; null if no known bug matches the symptom. */
  readonly description: string | null
  /** The chapter heading and the paper's sections; null if no exercise has the method. */
  readonly read: {
    readonly part: string
    readonly chapter: string
    readonly sections: string
  } | null
  /** Why Raft requires this behavior, in two sentences. */
  readonly reason: string
  /** Whether `read` was chosen by the failed requirement, for lack of a known bug. */
  readonly isForRequirement?: boolean
  /** Whether it describes a bug that any method can have, and that upsets many tests. */
  readonly isGeneral?: boolean
  /** What another failed test adds to the one that is reported. */
  readonly note?: string
}

export type Requirement = NonNullable<BugHint['read']> & {
  readonly reason?: string | undefined
}

const CRASH_ERROR_NAME = /^(Type|Reference|Range)Error$/

/** A failed test or a violated invariant. */
export interface Symptom {
  readonly name: string
  readonly error: TestError | undefined
}

/** @param suspects the methods that may have the bug. Some of them may be correct. */
export function findHint(
  location: ExerciseLocation,
  suspects: readonly string[],
  symptom: Symptom,
): BugHint | null {
  const hints = suspects.map((method) => hintForMethod(location, method, symptom))
  const hint = hints.find(({ description }) => description !== null) ?? hints[0]
  if (!hint) return null
  const names = [...suspects.map(shortName), ...hints.flatMap(({ related }) => related)]
  const related = [...new Set(names)].filter((name) => name !== hint.method)
  return { ...hint, related }
}

function hintForMethod(
  location: ExerciseLocation,
  method: string,
  symptom: Symptom,
): BugHint {
  const { root, part, exercise, folder } = location
  const symptomSummary = symptomText(root, symptom)
  const candidates = exercisesAssigning(root, part, method, symptom.name)
  const matchesSymptom = ({ when }: KnownBug) =>
    new RegExp(when, 's').test(symptomSummary)
  // These have tests of their own, so the test's name counts even after a crash.
  const generalBug = bugsOfAnyMethod(root, part).find(({ when }) =>
    new RegExp(when, 's').test(`${symptom.name}\n${symptomSummary}`),
  )
  // A method that a later part adds isn't what an earlier part's requirement is about.
  const tested = findRequirement(location, symptom, candidates.at(-1)?.part)
  // Nor do an earlier part's known bugs explain the tests of a later one.
  const isAssertion = symptom.error && !symptom.error.invariant
  const withKnownBug = candidates
    .filter(({ part }) => !isAssertion || part >= (tested?.part ?? ''))
    .find(({ mistakes: knownBugs = [] }) => knownBugs.some(matchesSymptom))
  // Methods from an earlier part are explained there.
  const owningExercise =
    generalBug ?? withKnownBug ?? candidates.find(({ topic }) => topic) ?? candidates[0]
  const knownBug = generalBug ?? withKnownBug?.mistakes?.find(matchesSymptom)
  const requirement = knownBug ? undefined : tested
  const isExplained = knownBug || owningExercise?.part === part
  const fallback =
    requirement ?? (isExplained ? undefined : updateOf(location, method, owningExercise))
  const reading = fallback ?? owningExercise
  // A method's reason explains its known bugs, and may have nothing to do with this one.
  const isReasonRelevant = knownBug || fallback || !owningExercise?.mistakes
  const { file, line } = findMethod(folder, method)
  const { helpers, callees, sharers } = addedCodeUsedBy(location, method)
  return {
    symbol: method,
    method: shortName(method),
    // Our version of the method ignores added fields, which can hide another one's bug.
    related: [...helpers, ...callees, ...sharers],
    location: `${exercise}/${file}:${line}`,
    description: knownBug?.says ?? null,
    read: reading ? { ...reading, chapter: knownBug?.chapter ?? reading.chapter } : null,
    isForRequirement: requirement !== undefined,
    isGeneral: generalBug !== undefined,
    reason: isReasonRelevant ? (knownBug?.reason ?? reading?.reason ?? '') : '',
  }
}

/** Where the chapters teach what a test checks, from `firstPart` on. */
export function findRequirement(
  { root, part }: Pick<ExerciseLocation, 'root' | 'part'>,
  symptom: Symptom,
  firstPart = '',
): Requirement | undefined {
  const text = symptomText(root, symptom)
  return plansUpTo(root, part)
    .filter(({ part }) => part >= firstPart)
    .flatMap(({ part, plan: { requirements = [] } }) =>
      requirements.map((each) => ({ ...each, part })),
    )
    .find(({ when }) => new RegExp(when).test(text))
}

/** Where this part explains its change to a method from an earlier exercise. */
function updateOf(
  { root, part }: ExerciseLocation,
  method: string,
  original: Requirement | undefined,
): Requirement | undefined {
  const updates = updatesFor(readPlan(root, part), parseSymbol(method).name)
  const reason = [
    'This part changes the method.',
    ...updates.map(({ why }) => why),
  ].join(' ')
  const [update] = updates
  const read = update?.read ? { ...update.read, part } : original
  return update && read && { ...read, reason }
}

/** Each is shaped like an exercise that knows only this bug. */
function bugsOfAnyMethod(root: string, part: string) {
  return plansUpTo(root, part).flatMap(({ part, plan: { mistakes = [] } }) =>
    mistakes.map((bug) => ({ ...bug, part, mistakes: [bug] })),
  )
}

/** The text that hints match against: the test's name, error and failing line. */
function symptomText(root: string, { name, error }: Symptom): string {
  if (!error) return name
  // Of a violation, only the invariant's name is stable.
  const [summary] = (error.invariant ?? error.message ?? '').split('\n')
  const headline = `${error.name}: ${summary}`
  // A crash has nothing to do with the requirement that the test is named after.
  if (CRASH_ERROR_NAME.test(error.name ?? '')) return headline
  const diff = stripVTControlCharacters(String(error.diff ?? '')).split('\n')
  const changedLines = diff.filter((line) => /^[+-] /.test(line))
  return [name, headline, ...changedLines, failingLine(root, error)].join('\n')
}

/**
 * The exercises that assign the method: this part's first, then earlier ones. Each names
 * the section on the failed test's topic, or else the one on the method.
 */
function exercisesAssigning(
  root: string,
  part: string,
  method: string,
  testName: string,
) {
  return plansUpTo(root, part).flatMap(({ part, plan }) =>
    plan.stages.flatMap(({ write, chapter, topics = [] }) =>
      write
        .filter(({ symbol }) => symbol === method)
        .map((toWrite) => {
          const topic = toWrite.chapter
            ? undefined
            : topics.find(({ when }) => new RegExp(when).test(testName))
          return {
            ...toWrite,
            part,
            topic,
            chapter: topic?.chapter ?? toWrite.chapter ?? chapter,
            sections: topic?.sections ?? toWrite.sections,
          }
        }),
    ),
  )
}
