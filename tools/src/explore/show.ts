import { join, relative } from 'node:path'
import { openPage } from '../cli/open.ts'
import { say } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import type { Part } from '../lab/index.ts'
import { type Case, saveCase } from './case.ts'
import { describeSchedule, sizeOf } from './describe.ts'
import { NO_END } from './explore.ts'
import { loadPart } from './load.ts'
import type { Schedule } from './schedule.ts'
import { shrink } from './shrink.ts'
import { drawSeen, fileNameOf, logCase, writeTimeline } from './timeline.ts'

/** A seed that violated an invariant, with everything needed to report it. */
export interface Finding extends Case {
  /** The compiled part. */
  readonly code: string
  /** The command that replays the seed. */
  readonly replay: string
}

export interface ShowOptions {
  readonly outDir: string
  readonly open: boolean
}

/** Where a case and its timeline were written. */
interface Shown {
  readonly smaller: Case
  readonly tries: number
  readonly file: string
  readonly timeline: string
  /** A diagram of the client history, if that caused the violation. */
  readonly picture: string | null
}

/** Shrinks a case, saves it, and writes its timeline. */
async function keepFinding(finding: Finding, outDir: string): Promise<Shown> {
  const { code, replay, ...found } = finding
  const part = await loadPart(code)
  const { schedule, violation, tries } = await shrink(
    part,
    found.schedule,
    found.violation,
  )
  const smaller = { ...found, schedule, violation }
  const name = fileNameOf(found)
  return { smaller, tries, ...(await keepCase(part, smaller, replay, name, outDir)) }
}

/** Saves a case, and writes its timeline. */
async function keepCase(
  part: Part,
  found: Case,
  replay: string,
  name: string,
  outDir: string,
): Promise<Pick<Shown, 'file' | 'timeline' | 'picture'>> {
  const file = join(outDir, `${name}.json`)
  await saveCase(file, found)
  const log = join(outDir, `${name}.log`)
  const { seen } = await logCase(part, found, log, replay)
  const timeline = await writeTimeline(log, outDir)
  const picture = seen && (await drawSeen(name, seen, outDir))
  return { file, timeline, picture }
}

/** Prints a model checker counterexample, and opens its timeline. */
export async function showShortest(
  part: Part,
  found: Case,
  { outDir, open }: ShowOptions,
): Promise<void> {
  const { message, atMs } = found.violation
  showSchedule(found.schedule)
  say(`  at ${inMs(atMs)} ${message}\n`)
  const name = fileNameOf(found)
  const replay = `npm run explore -- --replay ${relative(ROOT, join(outDir, `${name}.json`))}`
  const { timeline } = await keepCase(part, found, replay, name, outDir)
  say(`Replay: ${replay}`)
  say(`Timeline: ${timeline}`)
  if (open) await openPage(timeline)
}

/** Prints a finding, shrinks it, and opens its timeline if possible. */
export async function showFinding(
  finding: Finding,
  options: ShowOptions,
): Promise<void> {
  const { violation, foundWithSeed, schedule, replay, part } = finding
  const isEndless = violation.invariant === NO_END
  const when = isEndless ? '' : ` after ${inMs(violation.atMs)}`
  say(`\nSeed ${foundWithSeed} breaks ${part}${when}:\n`)
  say(`  ${violation.message}\n`)
  say(`Replay: ${replay}`)
  // Shrinking it or writing its log would hang too.
  if (isEndless) return
  const { smaller, tries, file, ...pages } = await keepFinding(finding, options.outDir)
  say(`\nShrunk in ${tries} attempts from ${sizeOf(schedule)}`)
  say(`to ${sizeOf(smaller.schedule)}:\n`)
  showSchedule(smaller.schedule)
  const { message, atMs } = smaller.violation
  say(`  at ${inMs(atMs)} ${message}\n`)
  say(`Replay: npm run explore -- --replay ${relative(ROOT, file)}`)
  say(`Timeline: ${pages.timeline}`)
  if (pages.picture) say(`Client history: ${pages.picture}`)
  if (options.open) await openPage(pages.picture ?? pages.timeline)
}

export function showSchedule(schedule: Schedule): void {
  for (const line of describeSchedule(schedule)) say(`  ${line}`)
}

export function inMs(ms: number): string {
  return `${Math.round(ms)} ms`
}
