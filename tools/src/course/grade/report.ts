import { readFileSync } from 'node:fs'
import {
  colorize,
  markScreen,
  printLine,
  printRow,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import { defineInvariant } from '../../base/testlog/invariants.ts'
import type { GradeFailure } from './failure.ts'
import type { Grade, GradeStep } from './grade.ts'

const UNCHECKED_NOTE =
  'A test fails when that code runs beside our versions of the later methods. ' +
  'It may have a bug, or ours may not fit the fields that you added. ' +
  "The grader checks it once you've finished those methods."
const PERCENT_NOTE = 'The percentage is your progress through the stages, not a mark.'

/** The rows that may follow a report: the watcher's last lines, or the shell's prompt. */
const TRAILING_ROWS = 5

export function printSteps(steps: readonly GradeStep[]): void {
  const width = Math.max(...steps.map(({ title }) => title.length))
  for (const [i, { title, state, extent, unchecked }] of steps.entries()) {
    const stepNumber = `${i + 1}`.padStart(2)
    const suffix = extent === '' ? '' : `  ${' '.repeat(width - title.length)}${extent}`
    printRow(
      `${statusLabel(state)}  ${stepNumber}  `,
      `${title}${colorize('dim', suffix)}`,
    )
    if (unchecked)
      printLine(colorize('yellow', `          not checked yet: ${unchecked.join(', ')}`))
  }
  if (steps.some(({ unchecked }) => unchecked)) printLine(`\n${UNCHECKED_NOTE}`)
}

/**
 * Prints the first failure and the score.
 *
 * @returns a function that repeats the hint if it has since scrolled off the screen.
 */
export function printGrade(grade: Grade): () => void {
  const { exercise, percent, failure, diagnoses = [] } = grade
  const scrollsAway = markScreen()
  for (const paragraph of diagnoses) printLine(`\n${paragraph}`)
  if (failure) printFailure(failure)
  const score = colorize('bold', `${exercise}: ${percent}%`)
  if (percent === 100) printLine(`\n${score}, all stages pass`)
  else printLine(`\n${colorize('dim', PERCENT_NOTE)}\n${score}`)
  return () => {
    if (scrollsAway(TRAILING_ROWS)) printRecap(grade)
  }
}

function printRecap({ exercise, steps, percent, failure, diagnoses }: Grade): void {
  if (!failure) return
  const { why, mistake: suspect, command } = failure
  const stage = steps.findIndex(({ state }) => state === 'fails') + 1
  const verdict = `In short, ${exercise} is at ${percent}% and fails stage ${stage}:`
  printLine(`\n${colorize('bold', verdict)}\n${colorize(['red', 'bold'], why)}`)
  if (suspect) printRow('look at     ', suspect)
  if (command) printVerbatim(`reproduce   ${command}`)
  if (diagnoses?.[0]) printRow('see above   ', diagnoses[0].replace(/\n.*/s, ''))
}

/** Prints the counterexample, or says that none was found. */
export function printCounterexample({ run }: GradeFailure): void {
  if (run === undefined) return
  if (run === null) {
    printLine('\nThe search found no short cluster run that fails because of this bug.')
    return
  }
  const { servers, story: steps, what, atMs, timeline } = run
  const size = servers === 1 ? '1 server' : `${servers} servers`
  printLine(
    `\n${colorize('bold', 'How this bug breaks a cluster')} (${size} running your code):\n`,
  )
  for (const line of steps) printLine(`  ${line}`)
  printLine(`  at ${Math.round(atMs)} ms ${colorize('red', what)}\n`)
  printVerbatim(`timeline    ${timeline}`)
}

function printFailure(failure: GradeFailure): void {
  const {
    why,
    details,
    command,
    read,
    timeline,
    mistake: suspect,
    reason,
    readWithoutCode,
  } = failure
  printLine(`\n${colorize(['red', 'bold'], why)}`)
  if (details !== '') printLine(details.replaceAll(/^(?=.)/gm, '  '))
  printLine('')
  const definition = defineInvariant(failure.rule ?? '')
  if (definition) printRow('invariant   ', definition)
  if (suspect) printRow('look at     ', suspect)
  if (command) printVerbatim(`reproduce   ${command}`)
  printRow('review      ', read)
  if (readWithoutCode)
    printVerbatim(`            without the solution: ${readWithoutCode}`)
  if (reason) printLine(`            ${colorize('dim', reason)}`)
  if (timeline) printVerbatim(`timeline    ${timeline}`)
}

function statusLabel(state: GradeStep['state']): string {
  if (state === 'holds') return colorize('green', 'PASS')
  return state === 'fails' ? colorize('red', 'FAIL') : colorize('dim', '   –')
}

/** Formats the grade as JUnit XML, with one test case per step. */
export async function formatJUnit({ exercise, steps, failure }: Grade): Promise<string> {
  // Loaded lazily, so that other runs don't pay for it.
  const { default: Handlebars } = await import('handlebars')
  const template = readFileSync(new URL('report.hbs', import.meta.url), 'utf8')
  const countSteps = (state: GradeStep['state']) =>
    steps.filter((s) => s.state === state).length
  return Handlebars.compile(template)({
    exercise,
    failures: countSteps('fails'),
    skipped: countSteps('not reached'),
    steps: steps.map(({ title, state }) => ({
      title,
      failure: state === 'fails' && failure,
      isSkipped: state === 'not reached',
    })),
  })
}
