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
export async function printBlame(
  failure: TestFailure,
  options: BlameOptions,
): Promise<void> {
  const { root, part, tests, maySwap, ruleTests } = options
  const edits = maySwap ? findEdits(root, part) : null
  const symbols = [...(edits?.locations.keys() ?? [])]
  const runner = new TrialRunner(tests, edits)
  let isSearching = symbols.length > 0
  if (isSearching)
    printLine(
      colorize('dim', `\nRerunning “${failure.name}” with your edits undone in turn …`),
    )
  try {
    const fix = await findFix(failure, symbols, runner)
    if (edits && isSearching) printLine(describeFix(fix, edits))
    isSearching = false
    if (ruleTests.length === 0) return
    const failing = await (fix.length > 0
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
 * Undoing a harmless edit can shift a scenario's timing so that one seed misses the bug.
 * Among several edits, a fix must therefore also repair a rule test, or pass other seeds.
 *
 * @returns no symbols if there is no such fix.
 */
export async function findFix(
  { name, seed }: Pick<TestFailure, 'name' | 'seed'>,
  symbols: readonly string[],
  runner: Pick<
    TrialRunner,
    'passes' | 'passesOtherSeeds' | 'failingRuleTests' | 'ruleTestsFixedBy'
  >,
): Promise<Fix> {
  const passes = (fix: Fix) => runner.passes(name, fix)
  if (seed === null || symbols.length <= 1) return bisectMethods(symbols, passes)
  if (!(await passes(symbols))) return []
  const { length: failingCount } = await runner.failingRuleTests()
  const ruleBreakers = await bisectMethods(
    failingCount > 0 ? symbols : [],
    async (fix) => (await runner.ruleTestsFixedBy(fix)).length === failingCount,
  )
  const passesReliably = async (fix: Fix) =>
    (await passes(fix)) && runner.passesOtherSeeds(name, fix)
  const fix = await bisectMethods(
    ruleBreakers,
    ruleBreakers.length > 1 ? passesReliably : passes,
  )
  return fix.length > 0 ? fix : bisectMethods(symbols, passesReliably)
}

function describeFix(fix: Fix, { locations }: Edits): string {
  if (fix.length === 0) return 'The search could not trace this failure to your edits.'
  const methods = fix.map(
    (symbol) =>
      `${colorize('bold', `\`${shortName(symbol)}\``)} (${locations.get(symbol)})`,
  )
  return `This test passes with the original ${methods.join(' and ')}.`
}

/** A scenario's symptom can be far from its cause. A rule test's name states it. */
function printRuleTests(failures: readonly TestFailure[], fix: Fix): void {
  if (failures.length === 0) return
  const verdict = fix.length > 0 ? 'fail because of the same edit' : 'fail too'
  printLine(`\nThese single-server tests ${verdict}, and may be easier to debug:`)
  for (const { name } of failures.slice(0, MAX_LISTED_TESTS)) printLine(`  ${name}`)
  const omittedCount = failures.length - MAX_LISTED_TESTS
  if (omittedCount > 0) printLine(`  and ${omittedCount} more`)
}
