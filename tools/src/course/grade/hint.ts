/** Picks the hint for a bug: which method, what it does wrong, and why that matters. */
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { failingLine, type TestError } from '../dotest/failure.ts'
import { addedCodeUsedBy, type ExerciseLocation } from '../exercise/added-code.ts'
import { findMethod } from '../exercise/editing/sources.ts'
import {
  helperSymbols,
  type KnownBug,
  parseSymbol,
  plansUpTo,
  type SymbolToWrite,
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
const IGNORED_CODE = /\/\/.*|`.*`|\b(if|else|const|let|return)\b/g
const CLAUSE_BOUNDARY = /[\n,;{}]|&&|\|\||=>|\) +(?=\w)/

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
  const candidates = assignmentsOf(root, part, method, symptom.name)
  const { update, since } = suspectUpdate(location, method, candidates)
  const matchesSymptom = ({ when }: KnownBug) =>
    new RegExp(when, 's').test(symptomSummary)
  // These have tests of their own, so the test's name counts even after a crash.
  const generalBug = plansUpTo(root, part)
    .filter(({ part }) => part >= since)
    .flatMap(({ part, plan }) => (plan.mistakes ?? []).map((bug) => ({ ...bug, part })))
    .find(({ when }) => new RegExp(when, 's').test(`${symptom.name}\n${symptomSummary}`))
  // A method that a later part adds isn't what an earlier part's requirement is about.
  const tested = findRequirement(location, symptom, since || candidates.at(-1)?.part)
  // Nor do an earlier part's known bugs explain the tests of a later one.
  const isAssertion = symptom.error && !symptom.error.invariant
  const withKnownBug = candidates
    .filter(({ part }) => part >= ((isAssertion && tested?.part) || since))
    .find(({ mistakes: knownBugs = [] }) => knownBugs.some(matchesSymptom))
  // Methods from an earlier part are explained there.
  const owningExercise = withKnownBug ?? candidates.find((e) => e.topic) ?? candidates[0]
  const knownBug = generalBug ?? withKnownBug?.mistakes?.find(matchesSymptom)
  const requirement = knownBug ? undefined : tested
  const isExplained = knownBug || owningExercise?.part === part
  const fallback = requirement ?? (isExplained ? undefined : update)
  const reading = generalBug ?? fallback ?? owningExercise
  // A method's reason explains its known bugs, and may have nothing to do with this one.
  const isReasonRelevant = knownBug || fallback || !owningExercise?.mistakes
  const reason = isReasonRelevant && (knownBug?.reason ?? reading?.reason)
  // The code leaves open whose bug it is, so mention the update too.
  const caveat = reading && update && update.part > reading.part && update.reason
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
    reason: [reason, caveat].filter(Boolean).join(' '),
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

/**
 * A bug in an update fails earlier parts' tests too, so only the code can locate it. Each
 * of our clauses that the student lacks dates from the first version with all its names.
 * If an update is to blame, `since` is its part, which rules out earlier advice.
 */
function suspectUpdate(
  { root, part, folder }: ExerciseLocation,
  method: string,
  assigned: readonly (SymbolToWrite & Requirement)[],
): { since: string; update?: Requirement | undefined } {
  const symbols = [method, ...assigned.flatMap(helperSymbols)]
  const theirs = clausesOf(folder, symbols)
  const isMissing = (clause: string) => !theirs.includes(clause)
  const versions = plansUpTo(root, part)
    .map(({ part, plan }) => ({ part, all: updatesFor(plan, parseSymbol(method).name) }))
    .filter(({ part, all }) => all.length > 0 || assigned.some((e) => e.part === part))
    .map((each) => ({ ...each, ours: clausesOf(join(root, each.part), symbols) }))
  const missing = versions[0]?.ours.filter(isMissing) ?? []
  // A version that the student has in full clears the earlier ones too.
  const intact = versions.find(({ ours }) => !ours.some(isMissing))
  const differing = versions.filter(({ part }) => part > (intact?.part ?? ''))
  const origins = missing.map((each) => differing.findLast((v) => covers(v.ours, each)))
  const earliest = versions.findLast((version) => origins.includes(version))
  const latest = versions.find((version) => origins.includes(version)) ?? versions[0]
  // Code in the student's own style lacks old clauses too, but was graded in earlier parts.
  const blamed = latest?.part === part && origins.includes(latest) ? latest : earliest
  const since = blamed?.all[0] ? blamed.part : ''
  if (!latest?.all[0]) return { since }
  const named = latest.all.filter(({ code }) => code && missing.join().match(code))
  const updates = named.length > 0 ? named : latest.all
  const read = updates[0]?.read ? { ...updates[0].read, part: latest.part } : assigned[0]
  const whys = updates.map(({ why }) => why).join(' ')
  const reason = `${latest.part.replace('part', 'Part ')} changes the method. ${whys}`
  return { since, update: read && { ...read, reason } }
}

/** Whether the clause has names, all of which occur in the version. */
function covers(version: readonly string[], clause: string): boolean | undefined {
  return clause.match(/\w+/g)?.every((n) => version.join(' ').split(' ').includes(n))
}

/** The methods' conditions, calls and arguments, without layout, comments or messages. */
function clausesOf(folder: string, symbols: readonly string[]): string[] {
  return symbols
    .map((symbol) => findMethod(folder, symbol).body ?? '')
    .flatMap((body) => body.replaceAll(IGNORED_CODE, '').split(CLAUSE_BOUNDARY))
    .flatMap((clause) => clause.match(/\w+|[^\s\w()'"#]/g)?.join(' ') ?? [])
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
function assignmentsOf(root: string, part: string, method: string, testName: string) {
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
