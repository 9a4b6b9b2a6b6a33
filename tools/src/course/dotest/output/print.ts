import {
  colorize,
  printLine,
  printRow,
  printVerbatim,
} from '../../../base/cli/terminal/print.ts'
import { pluralize } from '../../../base/testlog/plural.ts'
import { failingLine, formatTestError, type TestError } from '../failure.ts'
import type { TestFailure } from '../vitest/tests.ts'

/** About four rows, so that the rest of the report keeps most of the screen. */
const MAX_RECAP_LENGTH = 280

/** After this many different errors, the others get a line each. */
const MAX_FULL_ERRORS = 5
const MAX_LISTED_ERRORS = 50

export function printTestResult(
  name: string,
  passed: boolean,
  durationMs: number,
  isExcused = false,
): void {
  const status = passed ? colorize('green', 'PASS') : colorize('red', 'FAIL')
  printRow(`${status}  `, `${name} ${colorize('dim', `(${Math.round(durationMs)} ms)`)}`)
  if (isExcused)
    printLine('      a failed check is excused, since your code has CheckQuorum')
}

export function printTestFailure(
  root: string,
  failure: TestFailure,
  replay?: string,
): void {
  printLine(`\n${colorize(['red', 'bold'], failure.name)}`)
  printTestErrors(root, failure.errors)
  if (replay && !failure.errors.some(({ replayNote }) => replayNote))
    printVerbatim(`  replay: ${replay}`)
  if (failure.staleTimer) printLine(`\n${failure.staleTimer.replaceAll(/^/gm, '  ')}`)
}

/** Repeats a failure in a few rows: the test, its reason, and the start of any diagnosis. */
export function printRecap(
  root: string,
  { name, seed, errors: [error] }: TestFailure,
  diagnosis?: string,
): void {
  const suffix = seed === null ? '' : ` ${colorize('dim', `(seed ${seed})`)}`
  printLine('')
  printRow(`${colorize('red', 'FAIL')}  `, colorize('bold', name) + suffix)
  if (error) printLine(`      ${headline(formatTestError(root, error))}`)
  // "Expected false to be true" doesn't say what was false.
  const check = error?.name === 'AssertionError' && failingLine(root, error).trim()
  if (check) printRow('      in ', headline(check))
  if (diagnosis) printLine(`      See above: ${headline(diagnosis)}`)
}

function headline(text: string): string {
  const [line = ''] = text.split('\n', 1)
  return line.length > MAX_RECAP_LENGTH ? `${line.slice(0, MAX_RECAP_LENGTH)}…` : line
}

/** In Vitest's diffs, a minus marks what was expected. */
function colorizeExpectation(line: string): string {
  if (line.startsWith('-')) return colorize('green', line)
  return line.startsWith('+') ? colorize('red', line) : line
}

/** Prints errors that would read the same only once, with a count. */
export function printTestErrors(root: string, errors: readonly TestError[]): void {
  const groups = new Map<string, { readonly error: TestError; count: number }>()
  for (const error of errors) {
    const text = formatTestError(root, { ...error, replayNote: '' })
    const group = groups.get(text) ?? { error, count: 0 }
    group.count += 1
    groups.set(text, group)
  }
  const listed = [...groups.values()].slice(0, MAX_LISTED_ERRORS)
  for (const [i, { error, count }] of listed.entries()) {
    const text = formatTestError(root, error, colorizeExpectation).trimEnd()
    const times = count > 1 ? `(${count.toLocaleString('en')} times) ` : ''
    const shown = i < MAX_FULL_ERRORS ? text : headline(text)
    printLine((times + shown).replaceAll(/^(?=.)/gm, '  '))
  }
  const omitted = groups.size - listed.length
  if (omitted > 0) printLine(`  … and ${pluralize(omitted, 'other error')}`)
}
