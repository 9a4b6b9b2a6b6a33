/** Traces a failure to the student's methods, by replacing them with ours. */

import { bisectMethods } from '../../sim/diagnose/bisect.ts'
import type { TestFailure } from '../dotest/vitest/tests.ts'
import { plansUpTo } from '../exercise/plan.ts'
import { sortByRelevance } from '../exercise/test-order.ts'
import { type BugHint, findHint, type Symptom } from './hint.ts'
import { caseOf } from './replay.ts'
import type { FailingSeed, RunnerStopped } from './runner/protocol.ts'
import type { Trials } from './trials.ts'

export interface Blame {
  /** The failure disappears when all of these are replaced. */
  readonly replaced: readonly string[]
  /** Those that may have the bug. The others merely don't fit our versions of these. */
  readonly suspects: readonly string[]
  /** The methods that were already replaced when the failure occurred. */
  readonly fromSolution: readonly string[]
}

export const NO_BLAME: Blame = { replaced: [], suspects: [], fromSolution: [] }

/** Runs with these methods replaced. @returns what went wrong, or null if nothing did. */
type Trial = (replaced: readonly string[]) => Promise<string | null>

/** The outcome of a trial that didn't finish. */
const STOPPED_OUTCOME = 'stopped'
/** About ten seconds on two cores. Counting events gives a busy machine the same result. */
const COUNTEREXAMPLE_EVENTS = 2_000_000
/** The files whose tests each check one rule on one server. */
const RULE_TEST_PATH = /^test\/rules\b/

export function blameTest(
  trials: Trials,
  failure: TestFailure,
  fromSolution: readonly string[],
  seeds: number,
): Promise<Blame> {
  const trial = testTrial(trials, failure.name, seeds)
  return findBlame(trials, fromSolution, signatureOf(failure), trial)
}

export function blameViolation(
  trials: Trials,
  failingSeed: FailingSeed,
): Promise<Blame> {
  return findBlame(
    trials,
    [],
    failingSeed.violation.invariant,
    searchTrial(trials, failingSeed),
  )
}

/** For a test that didn't finish. */
export async function blameStop(
  trials: Trials,
  { test, runaway }: RunnerStopped,
  fromSolution: readonly string[],
  seeds: number,
): Promise<Blame> {
  // A loop's own location is known, but RPCs are often sent on another method's behalf.
  if (test === null || (runaway && runaway.kind !== 'RPCs')) return NO_BLAME
  const trial = testTrial(trials, test, seeds)
  // Every trial that doesn't finish is slow, so first try a test that fails at once.
  const quickBlame = await withRuleTests(
    trials,
    fromSolution,
    async (ruleTrials, [failure]) =>
      failure ? blameTest(ruleTrials, failure, fromSolution, 1) : NO_BLAME,
  )
  const isCause =
    quickBlame.replaced.length > 0 &&
    (await trial([...fromSolution, ...quickBlame.replaced])) === null
  if (isCause) return quickBlame
  return runaway ? NO_BLAME : findBlame(trials, fromSolution, STOPPED_OUTCOME, trial)
}

/**
 * @param isVague whether many different bugs have this symptom, as in a cluster run.
 * The hint then comes from a rule test that the same methods fail, if there is one.
 */
export async function hintFor(
  trials: Trials,
  { replaced, suspects, fromSolution }: Blame,
  symptom: Symptom,
  isVague: boolean,
): Promise<BugHint | null> {
  const directHint = findHint(trials.location, suspects, symptom)
  if (!directHint || (directHint.description !== null && !isVague)) return directHint
  return withRuleTests(trials, fromSolution, async (ruleTrials, failures) => {
    if (failures.length === 0) return directHint
    const names = failures.map(({ name }) => name)
    const patched = await ruleTrials.runTests(names, [...fromSolution, ...replaced], 1)
    if (patched.kind === 'stopped') return directHint
    for (const { name, errors } of failures) {
      if (patched.failures.some((each) => each.name === name)) continue
      const hint = findHint(trials.location, suspects, { name, error: errors[0] })
      if (!hint?.description) continue
      // The other test may be about another bug, so a known requirement comes first.
      return !isVague && directHint.isForRequirement && !hint.isGeneral
        ? { ...directHint, note: `This code also fails “${name}”: ${hint.description}.` }
        : {
            ...hint,
            note: `The advice comes from “${name}”, which this code fails too.`,
          }
    }
    return directHint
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
  const reply = await trials.explore(seeds, [], {
    shouldShrink: true,
    maxEvents: COUNTEREXAMPLE_EVENTS,
  })
  const failingSeed = reply.kind === 'explored' ? reply.found : null
  if (!failingSeed?.terminates) return null
  const failingCase = caseOf(failingSeed, trials.location.exercise)
  const overrides = trials.textsWith(replaced)
  const patchedRun = await trials.send<'replayed'>({
    kind: 'replay',
    failingCase,
    texts: overrides,
  })
  if (patchedRun.kind === 'stopped' || patchedRun.violation) return null
  // Any change can upset the timing of one schedule, so check others too.
  const remainingViolation = await searchTrial(
    trials,
    failingSeed,
    2 * COUNTEREXAMPLE_EVENTS,
  )(replaced)
  return remainingViolation === failingSeed.violation.invariant ? null : failingSeed
}

/** @param originalOutcome what `trial` returns if nothing more is replaced. */
async function findBlame(
  trials: Trials,
  fromSolution: readonly string[],
  originalOutcome: string,
  trial: Trial,
): Promise<Blame> {
  const outcomes = new Map<string, Promise<string | null>>([
    ['', Promise.resolve(originalOutcome)],
  ])
  const outcomeWith: Trial = (methods) => {
    const cached = outcomes.get(methods.join()) ?? trial([...fromSolution, ...methods])
    outcomes.set(methods.join(), cached)
    return cached
  }
  const methods = trials.written.filter((method) => !fromSolution.includes(method))
  const replaced = await bisectMethods(
    methods,
    async (subset) => (await outcomeWith(subset)) === null,
  )
  // Methods that share added state can only be replaced together. Keeping the buggy one
  // brings back the same failure, whereas keeping a correct one causes a different one.
  const sameFailure: string[] = []
  for (const candidate of replaced) {
    const others = replaced.filter((method) => method !== candidate)
    if ((await outcomeWith(others)) === originalOutcome) sameFailure.push(candidate)
  }
  return {
    replaced,
    suspects: sameFailure.length > 0 ? sameFailure : replaced,
    fromSolution,
  }
}

function testTrial(trials: Trials, test: string, seeds: number): Trial {
  return async (replaced) => {
    const reply = await trials.runTests([test], replaced, seeds)
    if (reply.kind === 'stopped') return STOPPED_OUTCOME
    const [failure] = reply.failures
    return failure ? signatureOf(failure) : null
  }
}

function searchTrial(
  trials: Trials,
  { seed }: FailingSeed,
  maxEvents = Infinity,
): Trial {
  return async (replaced) => {
    // Allow extra seeds: with other methods swapped in, the bug may show up later.
    const reply = await trials.explore(3 * seed + 100, replaced, { maxEvents })
    return reply.kind === 'stopped'
      ? STOPPED_OUTCOME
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
  fromSolution: readonly string[],
  use: (ruleTrials: Trials, failures: readonly TestFailure[]) => Promise<T>,
): Promise<T> {
  const { root, part } = trials.location
  const files = plansUpTo(root, part).flatMap(({ plan }) => plan.files)
  const ruleTrials = trials.withFiles(
    [...new Set(files)].filter((f) => RULE_TEST_PATH.test(f)),
  )
  try {
    const loaded = await ruleTrials.load()
    const reply =
      loaded.kind === 'loaded' &&
      (await ruleTrials.findFailures(loaded.names, fromSolution, 1))
    const failures = reply && reply.kind === 'ran' ? reply.failures : []
    return await use(ruleTrials, sortByRelevance(failures, trials.location))
  } finally {
    ruleTrials.close()
  }
}
