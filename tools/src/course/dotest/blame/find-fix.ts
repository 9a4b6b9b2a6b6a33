/** Decides which edits cause a failure, from reruns with some of them undone. */
import { bisectMethods } from '../../../sim/diagnose/bisect.ts'

/** Undoing a harmless edit can shift a scenario's timing, so that one seed misses a bug. */
const OTHER_SEEDS = 20
/** For when there is reason to suspect another bug, which those seeds may miss too. */
const MANY_SEEDS = 200

/** The edits since one commit, and the failed test's result with some of them undone. */
export interface Baseline {
  readonly symbols: readonly string[]
  /** @param seeds tries seeds 1 to this, instead of the one that failed. */
  passes(undone: readonly string[], seeds?: number): Promise<boolean>
  /** How many rule tests fail. It reruns only those that fail with nothing undone. */
  brokenRules(undone: readonly string[]): Promise<number>
}

/** Symbols that make the test pass when all of them are undone. */
export interface Fix<B extends Baseline = Baseline> {
  readonly baseline: B
  readonly symbols: readonly string[]
}

/**
 * @param baselines the latest commit first.
 * @param hasSeed false if the test has no seed, so that one run decides.
 * @returns no fix, the fix, or two fixes that the reruns cannot tell apart.
 */
export async function findFixes<B extends Baseline>(
  baselines: readonly B[],
  hasSeed: boolean,
): Promise<Fix<B>[]> {
  for (const [i, baseline] of baselines.entries()) {
    const { symbols: edited, passes } = baseline
    const symbols = await (hasSeed ? narrow(baseline) : bisectMethods(edited, passes))
    if (symbols.length === 0) continue
    const fix = { baseline, symbols }
    return hasSeed ? await checkRivals(fix, baselines.slice(i)) : [fix]
  }
  return []
}

/** Rule tests are quick and have no timing, so their suspects are tried first. */
async function narrow(baseline: Baseline): Promise<readonly string[]> {
  const { symbols, passes, brokenRules } = baseline
  if (symbols.length === 0 || !(await passes(symbols))) return []
  const remaining = await brokenRules(symbols)
  const ruleBreakers = await bisectMethods(
    remaining < (await brokenRules([])) ? symbols : [],
    async (undone) => (await brokenRules(undone)) === remaining,
  )
  const isFix = passesReliably(baseline, remaining > 0 ? MANY_SEEDS : OTHER_SEEDS)
  const fix = await bisectMethods(ruleBreakers, isFix)
  return fix.length > 0 ? fix : await bisectMethods(symbols, isFix)
}

/** If undoing the other edits helps as well, one of the two may only have been lucky. */
async function checkRivals<B extends Baseline>(
  fix: Fix<B>,
  baselines: readonly B[],
): Promise<Fix<B>[]> {
  for (const baseline of baselines) {
    const others = baseline.symbols.filter((symbol) => !fix.symbols.includes(symbol))
    const symbols = await bisectMethods(others, passesReliably(baseline, OTHER_SEEDS))
    if (symbols.length === 0) continue
    const fixes: Fix<B>[] = []
    for (const each of [fix, { baseline, symbols }]) {
      if (await each.baseline.passes(each.symbols, MANY_SEEDS)) fixes.push(each)
    }
    return fixes
  }
  return [fix]
}

function passesReliably({ passes }: Baseline, seeds: number) {
  return async (undone: readonly string[]): Promise<boolean> =>
    (await passes(undone)) && passes(undone, seeds)
}
