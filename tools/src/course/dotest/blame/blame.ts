/**
 * Traces a failure to an edit, by rerunning the test with the same seed and with earlier
 * methods, fields and constants swapped in. They come from the reader's last commit. If
 * the test fails with those too, they come from before the unpushed commits, and then
 * from the tutorial's own last commit. Renaming a method or field isn't an edit.
 * `find-fix.ts` decides which swaps to try, and `trial-runner.ts` limits their time.
 */
import {
  colorize,
  fitToTerminal,
  printLine,
  printVerbatim,
} from '../../../base/cli/terminal/print.ts'
import {
  commitBeforeEdits,
  lastTutorialCommit,
  sharedCommit,
} from '../../../base/parts/edited.ts'
import { basePartName } from '../../../base/parts/find.ts'
import { RELEASES } from '../../../base/parts/releases.ts'
import { shortName } from '../../exercise/plan.ts'
import { sortByRelevance } from '../../exercise/test-order.ts'
import {
  CancelledError,
  isRunaway,
  type PartTests,
  type TestFailure,
} from '../vitest/tests.ts'
import { type Edits, findEdits } from './edits.ts'
import { type Baseline, type Fix, findFixes } from './find-fix.ts'
import { TrialRunner } from './trial-runner.ts'

const MAX_LISTED_TESTS = 5
/** Keeps the rest of a long name from looking like another test. */
const HANGING_INDENT = 4
const SHORT_COMMIT_LENGTH = 10

export interface BlameOptions {
  readonly root: string
  readonly part: string
  readonly tests: PartTests
  /** Whether git has the part's code, and the test has the same result on every run. */
  readonly maySwap: boolean
  /** The single-server tests to list if they fail too. */
  readonly ruleTests: readonly string[]
}

type CommitBaseline = Baseline & Edits

/** The environment must still have the settings that the test failed with. */
export async function printBlame(
  failure: TestFailure,
  options: BlameOptions,
): Promise<void> {
  const { root, part, tests, maySwap, ruleTests } = options
  const runner = new TrialRunner(tests, failure.name)
  try {
    // These come first, so that they are listed even if the search runs out of time.
    const failing = failure.seed === null ? [] : await runner.failingRuleTests()
    const fix = maySwap ? await printFix(failure, options, runner) : null
    const fixed = fix?.rules ?? []
    const listed = (fixed.length > 0 ? fixed : failing).filter(({ name }) =>
      ruleTests.includes(name),
    )
    const sorted = sortByRelevance(
      listed,
      { root, part: basePartName(part) },
      fix?.symbols,
    )
    printRuleTests(sorted, fixed.length > 0)
  } catch (error) {
    if (!(error instanceof CancelledError && runner.isOutOfTime)) throw error
    printLine('\nThe single-server tests ran out of time, so no cause is named.')
  } finally {
    await runner.close()
  }
}

/** Says which edit is at fault, or why none is named. */
async function printFix(
  { name, seed }: TestFailure,
  { root, part }: BlameOptions,
  runner: TrialRunner,
): Promise<{ symbols: readonly string[]; rules: TestFailure[] } | null> {
  const baselines = findBaselines(root, part, runner)
  if (baselines.length === 0) {
    const reason = sharedCommit(root, ['HEAD'])
      ? `every method in ${part}/src is as you got it`
      : 'that takes a git history to compare your code with'
    printLine(`\nNo method is named, because ${reason}.`)
    return null
  }
  printLine(colorize('dim', `\nRerunning “${name}” with your edits undone in turn …`))
  try {
    const fixes = await findFixes(baselines, seed !== null)
    const [fix, rival] = fixes
    const rules =
      fix && !rival && seed !== null
        ? await runner.ruleTestsFixedBy(fix.baseline.revert(fix.symbols))
        : []
    printLine(describeFixes(fixes))
    return fix && !rival ? { symbols: fix.symbols, rules } : null
  } catch (error) {
    if (!(error instanceof CancelledError && runner.isOutOfTime)) throw error
    const received = lastTutorialCommit(root, part, RELEASES) ?? 'HEAD'
    const commit = received.slice(0, SHORT_COMMIT_LENGTH)
    printVerbatim(
      `The search ran out of time. To see your edits: git diff ${commit} ${part}`,
    )
    return null
  }
}

/** The last commit, then the code as the reader got it. Those without edits are left out. */
function findBaselines(
  root: string,
  part: string,
  runner: TrialRunner,
): CommitBaseline[] {
  const head = sharedCommit(root, ['HEAD'])
  const commits = [
    head,
    commitBeforeEdits(root, `${part}/src`),
    lastTutorialCommit(root, part, RELEASES),
  ]
  return [...new Set(commits)].flatMap((commit) => {
    if (commit === null) return []
    const edits = findEdits(root, part, commit)
    const baseline: CommitBaseline = {
      ...edits,
      symbols: [...edits.locations.keys()],
      passes: (undone, seeds) => runner.passes(edits.revert(undone), seeds),
      brokenRules: async (undone) =>
        (await runner.failingRuleTests()).length -
        (await runner.ruleTestsFixedBy(edits.revert(undone))).length,
    }
    return baseline.symbols.length > 0 ? [baseline] : []
  })
}

function describeFixes(fixes: readonly Fix<CommitBaseline>[]): string {
  const [fix, rival] = fixes.map(({ symbols, baseline }) =>
    symbols
      .map((symbol) => {
        const name = colorize('bold', `\`${shortName(symbol)}\``)
        return `${name} (${baseline.locations.get(symbol)})`
      })
      .join(' and '),
  )
  if (!fix) {
    return (
      'The search could not trace this failure to any one edit. It undoes edits until ' +
      'the test passes, so it cannot help with a test that needs them.'
    )
  }
  if (!rival) return `This test passes with the original ${fix}.`
  return `The search cannot tell which edit is at fault: undoing either ${fix} or ${rival} makes this test pass.`
}

/** A scenario's symptom can be far from its cause. A rule test's name states it. */
function printRuleTests(failures: readonly TestFailure[], areFixed: boolean): void {
  if (failures.length === 0) return
  const verdict = areFixed ? 'fail because of the same edit' : 'fail too'
  printLine(`\nThese single-server tests ${verdict}, and may be easier to debug:`)
  // A test that never finished didn't get to check its rule.
  const sorted = failures.toSorted((a, b) => Number(isRunaway(a)) - Number(isRunaway(b)))
  for (const { name } of sorted.slice(0, MAX_LISTED_TESTS))
    printVerbatim(fitToTerminal(`  ${name}`, HANGING_INDENT))
  const omittedCount = failures.length - MAX_LISTED_TESTS
  if (omittedCount > 0) printLine(`  and ${omittedCount} more`)
}
