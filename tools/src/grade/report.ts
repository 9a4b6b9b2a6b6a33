import { readFileSync } from 'node:fs'
import { paint, say } from '../cli/print.ts'
import type { Failure } from './failure.ts'
import type { Grade, Step } from './grade.ts'

/** Prints the result of each stage, the first failure and the score. */
export function tell({ exercise, steps, percent, failure }: Grade): void {
  const width = Math.max(...steps.map(({ title }) => title.length))
  for (const [i, { title, state, extent }] of steps.entries()) {
    const number = `${i + 1}`.padStart(2)
    const rest = extent === '' ? '' : `  ${' '.repeat(width - title.length)}${extent}`
    say(`${signOf(state)}  ${number}  ${title}${paint('dim', rest)}`)
  }
  if (failure) tellFailure(failure)
  say(
    `\n${paint('bold', `${exercise}: ${percent}%`)}${percent === 100 ? ', all stages pass' : ''}`,
  )
}

/** Prints the counterexample, or says that none was found. */
export function tellRun({ run }: Failure): void {
  if (run === undefined) return
  if (run === null) {
    say('\nA short search of random fault schedules found no invariant violation.')
    return
  }
  const { servers, story, what, atMs, timeline } = run
  const size = servers === 1 ? '1 server' : `${servers} servers`
  say(
    `\n${paint('bold', 'How this bug breaks a cluster')} (${size}, with no other bugs):\n`,
  )
  for (const line of story) say(`  ${line}`)
  say(`  at ${Math.round(atMs)} ms ${paint('red', what)}\n`)
  say(`timeline    ${timeline}`)
}

function tellFailure(failure: Failure): void {
  const { why, details, command, read, timeline, mistake, reason, readWithoutCode } =
    failure
  say(`\n${paint(['red', 'bold'], why)}`)
  if (details !== '') say(details.replaceAll(/^(?=.)/gm, '  '))
  say('')
  if (mistake) say(`look at     ${mistake}`)
  if (command) say(`reproduce   ${command}`)
  say(`review      ${read}`)
  if (readWithoutCode) say(`            without the solution: ${readWithoutCode}`)
  if (reason) say(`            ${paint('dim', reason)}`)
  if (timeline) say(`timeline    ${timeline}`)
}

function signOf(state: Step['state']): string {
  if (state === 'holds') return paint('green', 'PASS')
  return state === 'fails' ? paint('red', 'FAIL') : paint('dim', '   –')
}

/** Formats the grade as JUnit XML, with one test case per step. */
export async function junitOf({ exercise, steps, failure }: Grade): Promise<string> {
  // Loaded lazily, so that other runs don't pay for it.
  const { default: Handlebars } = await import('handlebars')
  const template = readFileSync(new URL('report.hbs', import.meta.url), 'utf8')
  const number = (state: Step['state']) => steps.filter((s) => s.state === state).length
  return Handlebars.compile(template)({
    exercise,
    failures: number('fails'),
    skipped: number('not reached'),
    steps: steps.map(({ title, state }) => ({
      title,
      failure: state === 'fails' && failure,
      isSkipped: state === 'not reached',
    })),
  })
}
