/** Traces a failure to the student's methods, by replacing them with ours. */
import type { TestFailure } from '../dotest/tests.ts'
import { plansUpTo } from '../exercise/plan.ts'
import { bisectMethods } from './bisect.ts'
import { type BugHint, findHint, type Symptom } from './hint.ts'
import type { FailingSeed, RunnerStopped } from './protocol.ts'
import { caseOf } from './replay.ts'
import type { Trials } from './trials.ts'

export interface Blame {
  /** The failure disappears when all of these are replaced. */
  readonly replaced: readonly string[]
  /** Those that may have the bug. The others merely don't fit our versions of these. */
  readonly suspects: readonly string[]
  /** The methods that were already replaced when the failure occurred. */
  readonly given: readonly string[]
}

export const NOBODY: Blame = { replaced: [], suspects: [], given: [] }

/** Runs with these methods replaced. @returns what went wrong, or null if nothing did. */
type Trial = (replaced: readonly string[]) => Promise<string | null>

/** The outcome of a trial that didn't finish. */
const STOPPED = 'stopped'
/** The files whose tests each check one rule on one server. */
const RULE_TESTS = /^test\/rules\b/

export function blameTest(
  trials: Trials,
  failure: TestFailure,
  given: readonly string[],
  seeds: number,
): Promise<Blame> {
  const trial = testTrial(trials, failure.name, seeds)
  return blame(trials, given, signatureOf(failure), trial)
}

export function blameViolation(trials: Trials, found: FailingSeed): Promise<Blame> {
  return blame(trials, [], found.violation.invariant, searchTrial(trials, found))
}

/** For a test that didn't finish. */
export async function blameStop(
  trials: Trials,
  { test, runaway }: RunnerStopped,
  given: readonly string[],
  seeds: number,
): Promise<Blame> {
  // A loop's own location is known, but RPCs are often sent on another method's behalf.
  if (test === null || (runaway && !runaway.problem.includes('RPCs'))) return NOBODY
  const trial = testTrial(trials, test, seeds)
  // Every trial that doesn't finish is slow, so first ask a test that fails at once.
  const quick = await withRuleTests(trials, given, async (rules, [failure]) =>
    failure ? blameTest(rules, failure, given, 1) : NOBODY,
  )
  const isCause =
    quick.replaced.length > 0 && (await trial([...given, ...quick.replaced])) === null
  if (isCause) return quick
  return runaway ? NOBODY : blame(trials, given, STOPPED, trial)
}

/**
 * @param isVague whether many different bugs have this symptom, as in a cluster run.
 * The hint then comes from a rule test that the same methods fail, if there is one.
 */
export async function hintFor(
  trials: Trials,
  { replaced, suspects, given }: Blame,
  symptom: Symptom,
  isVague: boolean,
): Promise<BugHint | null> {
  const direct = findHint(trials.home, suspects, symptom)
  if (!direct || (direct.description !== null && !isVague)) return direct
  return withRuleTests(trials, given, async (rules, failures) => {
    if (failures.length === 0) return direct
    const names = failures.map(({ name }) => name)
    const fixed = await rules.runTests(names, [...given, ...replaced], 1)
    if (fixed.kind === 'stopped') return direct
    const hints = failures
      .filter(({ name }) => !fixed.failures.some((each) => each.name === name))
      .map(({ name, errors: [error] }) =>
        findHint(trials.home, suspects, { name, error }),
      )
    return hints.find((hint) => hint?.description) ?? direct
  })
}

/**
 * Searches the student's own code, with ours only in its stubs, for a violation that
 * disappears when the blamed methods are replaced.
 */
export async function findCounterexample(
  trials: Trials,
  { replaced }: Blame,
  seeds: number,
): Promise<FailingSeed | null> {
  const reply = await trials.explore(seeds, [], true)
  const found = reply.kind === 'explored' ? reply.found : null
  if (!found?.terminates) return null
  const failingCase = caseOf(found, trials.home.exercise)
  const texts = trials.textsWith(replaced)
  const fixed = await trials.send<'replayed'>({ kind: 'replay', failingCase, texts })
  if (fixed.kind === 'stopped' || fixed.violation) return null
  // Any change can upset the timing of one schedule, so check others too.
  const remaining = await searchTrial(trials, found)(replaced)
  return remaining === found.violation.invariant ? null : found
}

/** @param outcome what `trial` returns if nothing more is replaced. */
async function blame(
  trials: Trials,
  given: readonly string[],
  outcome: string,
  trial: Trial,
): Promise<Blame> {
  const outcomes = new Map<string, Promise<string | null>>([
    ['', Promise.resolve(outcome)],
  ])
  const outcomeWith: Trial = (methods) => {
    const known = outcomes.get(methods.join()) ?? trial([...given, ...methods])
    outcomes.set(methods.join(), known)
    return known
  }
  const methods = trials.written.filter((method) => !given.includes(method))
  const replaced = await bisectMethods(
    methods,
    async (some) => (await outcomeWith(some)) === null,
  )
  // Methods that share added state can only be replaced together. Keeping the buggy one
  // brings back the same failure, whereas keeping a correct one causes a different one.
  const alike: string[] = []
  for (const kept of replaced) {
    const others = replaced.filter((method) => method !== kept)
    if ((await outcomeWith(others)) === outcome) alike.push(kept)
  }
  return { replaced, suspects: alike.length > 0 ? alike : replaced, given }
}

function testTrial(trials: Trials, test: string, seeds: number): Trial {
  return async (replaced) => {
    const reply = await trials.runTests([test], replaced, seeds)
    if (reply.kind === 'stopped') return STOPPED
    const [failure] = reply.failures
    return failure ? signatureOf(failure) : null
  }
}

function searchTrial(trials: Trials, { seed }: FailingSeed): Trial {
  return async (replaced) => {
    // Allow extra seeds: with other methods swapped in, the bug may show up later.
    const reply = await trials.explore(3 * seed + 100, replaced)
    return reply.kind === 'stopped'
      ? STOPPED
      : (reply.found?.violation.invariant ?? null)
  }
}

/** Identifies a failure, whatever the servers, terms and times involved. */
function signatureOf({ errors: [error] }: TestFailure): string {
  const [message = ''] = (error?.message ?? '').split('\n')
  const frame = error?.stacks?.find(({ file }) => file.endsWith('.test.ts'))
  return `${frame?.line} ${message.replaceAll(/\d+/g, '')}`
}

/** Runs the rule tests of this exercise and the earlier ones. They affect no score. */
async function withRuleTests<T>(
  trials: Trials,
  given: readonly string[],
  use: (rules: Trials, failures: readonly TestFailure[]) => Promise<T>,
): Promise<T> {
  const { root, part } = trials.home
  const files = plansUpTo(root, part).flatMap(({ plan }) => plan.files)
  const rules = trials.withFiles([...new Set(files)].filter((f) => RULE_TESTS.test(f)))
  try {
    const loaded = await rules.load()
    const reply =
      loaded.kind === 'loaded' && (await rules.findFailures(loaded.names, given, 1))
    const failures = reply && reply.kind === 'ran' ? reply.failures : []
    // Later rules build on earlier ones, so the first one broken is the likeliest cause.
    const listed = plansUpTo(root, part)
      .toReversed()
      .flatMap(({ plan }) => plan.stages.flatMap(({ tests = [] }) => tests))
    const rank = ({ name }: TestFailure) =>
      listed.includes(name) ? listed.indexOf(name) : listed.length
    return await use(
      rules,
      failures.toSorted((a, b) => rank(a) - rank(b)),
    )
  } finally {
    rules.close()
  }
}
