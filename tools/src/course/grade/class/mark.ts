/** Turns a student's results into a mark and a status. docs/teaching.md explains both. */
import { pluralize } from '../../../base/testlog/plural.ts'

/** The test stages share the other 90 points. */
const EXPLORER_POINTS = 10

/** What became of the graded tests with one version of the code. */
export interface Results {
  /** Each stage's tests. Empty if the code cannot be loaded. */
  readonly stages: readonly (readonly string[])[]
  readonly passed: ReadonlySet<string>
  /** What went wrong, by test. Some failures are outside any test. */
  readonly failures: ReadonlyMap<string, string>
  readonly passesExplorer: boolean
  /** Why these results might differ on another machine. */
  readonly doubts: readonly string[]
}

/** What a teacher should know about a submission, apart from its results. */
export interface Caveats {
  /** Why the mark may be too high or too low. */
  readonly doubts: readonly string[]
  /** Why it may be too low. These don't matter at 100. */
  readonly doubtsIfLow: readonly string[]
}

export interface Mark {
  /** A whole number from 0 to 100. Null if no test ran, as are `passed` and the points. */
  readonly mark: number | null
  readonly passed: number | null
  readonly total: number
  /** The points of each test stage, and then the explorer's. */
  readonly points: readonly (number | null)[]
  readonly status: 'marked' | 'check this' | "couldn't mark"
  /** Why the status isn't `marked`. */
  readonly notes: readonly string[]
}

/** The results of a submission in which we found nothing to run. */
export const NOT_RUN: Results = {
  stages: [],
  passed: new Set(),
  failures: new Map(),
  passesExplorer: false,
  doubts: [],
}

/** @param untouched the results of an exercise that nobody has worked on. */
export function markFor(untouched: Results, results: Results, caveats: Caveats): Mark {
  const tallies = countedTests(untouched).map((tests) => ({
    passed: tests.filter((name) => results.passed.has(name)).length,
    total: tests.length,
  }))
  const stageCount = tallies.filter(({ total }) => total > 0).length
  const points = [
    ...tallies.map(({ passed, total }) =>
      total === 0 ? 0 : ((100 - EXPLORER_POINTS) / stageCount) * (passed / total),
    ),
    results.passesExplorer ? EXPLORER_POINTS : 0,
  ]
  const isLoaded = results.stages.length > 0
  const unreported = isLoaded ? unreportedTests(untouched.stages, results) : []
  const isFlawless = results.failures.size === 0 && unreported.length === 0
  const mark = Math.min(Math.round(sum(points)), isFlawless ? 100 : 99)
  const notes = [
    ...caveats.doubts,
    ...(mark < 100 ? caveats.doubtsIfLow : []),
    ...results.doubts,
    ...(unreported.length > 0 ? [describeUnreported(unreported)] : []),
  ]
  const total = sum(tallies.map(({ total }) => total))
  if (!isTested(results)) {
    const blank = { mark: null, passed: null, points: points.map(() => null) }
    return { ...blank, total, status: "couldn't mark", notes }
  }
  const passed = sum(tallies.map(({ passed }) => passed))
  const status = notes.length > 0 ? 'check this' : 'marked'
  return { mark, passed, total, points, status, notes }
}

/** Code can load, and still stop the process before any test gives a result. */
function isTested({ stages, passed, failures }: Results): boolean {
  return stages.flat().some((name) => passed.has(name) || failures.has(name))
}

/** Code that does nothing violates no invariant, so it mustn't get the explorer's points. */
export function isWorthExploring(untouched: Results, { passed }: Results): boolean {
  return countedTests(untouched).some((tests) => tests.some((name) => passed.has(name)))
}

/** Whether an untouched exercise's results can decide which tests count. */
export function isValidBaseline(untouched: Results): boolean {
  const { stages, doubts } = untouched
  const isComplete = unreportedTests(stages, untouched).length === 0
  return stages.length > 0 && doubts.length === 0 && isComplete
}

/** A test that an untouched exercise passes says nothing about the student's work. */
function countedTests({ stages, failures }: Results): string[][] {
  return stages.map((tests) => tests.filter((name) => failures.has(name)))
}

function unreportedTests(
  stages: Results['stages'],
  { passed, failures }: Results,
): string[] {
  return stages.flat().filter((name) => !passed.has(name) && !failures.has(name))
}

function describeUnreported(names: readonly string[]): string {
  return `no result for ${pluralize(names.length, 'test')}, starting with “${names[0]}”`
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}
