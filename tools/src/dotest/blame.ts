/** Traces a failure to an edit, by rerunning the test with the committed code swapped in. */
import { colorize, printLine } from '../cli/print.ts'
import { bisectMethods } from '../diagnose/bisect.ts'
import { shortName } from '../exercise/plan.ts'
import { sortByRelevance } from '../exercise/test-order.ts'
import { basePartName } from '../parts/find.ts'
import { type Edits, findEdits } from './edits.ts'
import { CancelledError, type PartTests, type TestFailure } from './tests.ts'
import { TrialRunner } from './trial-runner.ts'

const MAX_LISTED_TESTS = 5

export interface BlameOptions {
  readonly root: string
  readonly part: string
  readonly tests: PartTests
  /** Whether the part is edited, and the test has the same result on every run. */
  readonly maySwap: boolean
  /** The single-server tests to list if they fail too. */
  readonly ruleTests: readonly string[]
}

/** Symbols that make the test pass when all of them are reverted. */
type Fix = readonly string[]

/** The environment must still have the settings that the test failed with. */
export async function printBlame(test: string, options: BlameOptions): Promise<void> {
  const { root, part, tests, maySwap, ruleTests } = options
  const edits = maySwap ? findEdits(root, part) : null
  const symbols = [...(edits?.locations.keys() ?? [])]
  const runner = new TrialRunner(tests, edits)
  let isSearching = symbols.length > 0
  if (isSearching)
    printLine(colorize('dim', `\nRerunning “${test}” with your edits undone in turn …`))
  try {
    const fixes = await findFixes(
      symbols,
      (reverted) => runner.passes(test, reverted),
      async (fix) => (await runner.ruleTestsFixedBy(fix)).length,
    )
    if (edits && isSearching) printLine(describeFixes(fixes, edits))
    isSearching = false
    if (ruleTests.length === 0) return
    const [fix] = fixes
    const failing = await (fix
      ? runner.ruleTestsFixedBy(fix)
      : runner.failingRuleTests())
    const listed = failing.filter(({ name }) => ruleTests.includes(name))
    printRuleTests(sortByRelevance(listed, { root, part: basePartName(part) }, fix), fix)
  } catch (error) {
    if (!(error instanceof CancelledError && runner.isOutOfTime)) throw error
    if (isSearching)
      printLine(`The search ran out of time. To see your edits: git diff HEAD ${part}`)
  } finally {
    await runner.close()
  }
}

/**
 * Undoing a harmless edit can shift the timing so that one seed misses the bug. So this
 * looks for every separate fix, and keeps those that also repair the most rule tests.
 */
export async function findFixes(
  symbols: readonly string[],
  passesWith: (reverted: Fix) => Promise<boolean>,
  countFixedRules: (fix: Fix) => Promise<number>,
): Promise<Fix[]> {
  const fixes: Fix[] = []
  for (;;) {
    const remaining = symbols.filter((symbol) => !fixes.flat().includes(symbol))
    const fix = await bisectMethods(remaining, passesWith)
    if (fix.length === 0) break
    fixes.push(fix)
  }
  if (fixes.length <= 1) return fixes
  const counts: number[] = []
  for (const fix of fixes) counts.push(await countFixedRules(fix))
  return fixes.filter((_, i) => counts[i] === Math.max(...counts))
}

function describeFixes(fixes: readonly Fix[], { locations }: Edits): string {
  if (fixes.length === 0) return 'This test fails with the original methods too.'
  const describe = (symbol: string) =>
    `${colorize('bold', `\`${shortName(symbol)}\``)} (${locations.get(symbol)})`
  const choices = fixes.map(
    (fix) => `with the original ${fix.map(describe).join(' and ')}`,
  )
  return `This test passes ${choices.join(', or ')}.`
}

/** A scenario's symptom can be far from its cause. A rule test's name states it. */
function printRuleTests(failures: readonly TestFailure[], fix: Fix | undefined): void {
  if (failures.length === 0) return
  const verdict = fix ? 'fail because of the same edit' : 'fail too'
  printLine(`\nThese single-server tests ${verdict}, and may be easier to debug:`)
  for (const { name } of failures.slice(0, MAX_LISTED_TESTS)) printLine(`  ${name}`)
  const omittedCount = failures.length - MAX_LISTED_TESTS
  if (omittedCount > 0) printLine(`  and ${omittedCount} more`)
}
