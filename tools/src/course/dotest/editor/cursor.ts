/** Decides what `dotest FILE:LINE` runs. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../../base/cli/exit.ts'
import { readText } from '../../../base/cli/files/read-text.ts'
import { dotestCommand } from '../../../base/cli/platform.ts'
import { ROOT } from '../../../base/cli/root.ts'
import { printLine } from '../../../base/cli/terminal/print.ts'
import { unbroken } from '../../../base/cli/terminal/wrap.ts'
import { isExercise } from '../../../base/parts/find.ts'
import type { Cursor, DotestOptions } from '../options.ts'
import type { ListedTest } from '../vitest/test-list-cache.ts'
import type { PartTests } from '../vitest/tests.ts'
import { type LastCommand, type LastTest, readLastRun } from './last-run.ts'
import { testsAtLine } from './tests-at-line.ts'

/**
 * Replaces the cursor with the names of its tests, or else with the folder's last test.
 *
 * @throws UsageError if there is nothing to run.
 */
export async function resolveCursor(
  options: DotestOptions,
  cursor: Cursor,
  tests: Pick<PartTests, 'list' | 'inFile' | 'prefer'>,
): Promise<DotestOptions> {
  const { part, watch, inspect } = options
  const last = readLastRun(part)
  const found = await testsAtCursor(part, cursor, tests)
  if (found.length === 0) {
    if (last && 'command' in last) throw otherCommandError(part, cursor, last)
    const name = last && (await tests.list()).find((each) => each === last.test)
    if (!last || !name) throw nothingToRepeatError(part, cursor)
    const heading = `Repeating the last test of ${part}, “${name}”`
    return repeat(
      { ...options, cursor: undefined, names: [name] },
      cursor,
      last,
      heading,
    )
  }
  tests.prefer(found)
  let names = [...new Set(found.map(({ name }) => name))]
  const previous = last && 'test' in last && names.includes(last.test) ? last : null
  if ((watch || inspect) && names.length > 1) {
    const total = names.length
    names = previous ? [previous.test] : names.slice(0, 1)
    printLine(`Running one of the ${total} tests at this line: “${names[0]}”.`)
    printLine('To choose another, run it once by name.')
  }
  const resolved = { ...options, cursor: undefined, names }
  // A failure report links to the test, and the default seed may not fail.
  return previous?.hasFailed && !cursor.hasSeed
    ? repeat(
        resolved,
        cursor,
        previous,
        `Repeating the failed run of “${previous.test}”`,
      )
    : resolved
}

async function testsAtCursor(
  part: string,
  { file, line }: Cursor,
  tests: Pick<PartTests, 'list' | 'inFile'>,
): Promise<ListedTest[]> {
  if (!file.endsWith('.test.ts')) return []
  const text = readText(join(ROOT, part, file))
  if (line < 1 || line > text.split('\n').length)
    throw new UsageError(`${part}/${file} has no line ${line}; choose a line in a test`)
  await tests.list()
  return testsAtLine(text, line, tests.inFile(file))
}

function repeat(
  options: DotestOptions,
  { hasSeed }: Cursor,
  last: LastTest,
  heading: string,
): DotestOptions {
  const seed = hasSeed ? options.seed : last.seed
  for (const name of last.variables) process.env[name] = '1'
  const settings = [
    options.seeds === null ? `seed ${seed}` : `seeds 1 to ${options.seeds}`,
    ...last.variables.map((name) => `${name}=1`),
  ]
  printLine(`${heading}, with ${settings.join(' and ')}.`)
  return { ...options, seed, isRepeat: !hasSeed }
}

function otherCommandError(
  part: string,
  cursor: Cursor,
  { command, copy }: LastCommand,
): UsageError {
  if (!copy) {
    return new UsageError(
      `the last grade of ${part} didn't fail in a test, so there is none to repeat. ` +
        `To reproduce the failure, run this in a terminal:\n${unbroken(command)}`,
    )
  }
  const file = [cursor.file, 'src/raft.ts'].find((f) => existsSync(join(ROOT, copy, f)))
  if (!file) return nothingToRepeatError(part, cursor)
  return new UsageError(
    `the last grade of ${part} failed in a copy of your code, which this command runs:\n` +
      `${unbroken(command)}\n` +
      'To debug it, set your breakpoint in this file, and press F5 there:\n' +
      `${unbroken(`${copy}/${file}`)}\n` +
      'Make the fix in your own file, and grade again to update the copy.',
  )
}

function nothingToRepeatError(part: string, { file, line }: Cursor): UsageError {
  const command = isExercise(part) ? `npm run grade -- ${part}` : dotestCommand(part)
  return new UsageError(
    `${file}:${line} is not in a test, and ${part} has no last test to repeat. ` +
      `Put the cursor in a test in ${part}/test, or find a failing one with ${unbroken(command)}`,
  )
}
