import { join, relative, resolve, sep } from 'node:path'
import { openPage } from '../../base/cli/open.ts'
import { quoteArgument, slashed } from '../../base/cli/platform.ts'
import { printLine, printVerbatim } from '../../base/cli/print.ts'
import { ROOT } from '../../base/cli/root.ts'
import { defineInvariant } from '../../base/testlog/invariants.ts'
import type { Part } from '../simulator/index.ts'
import { type FailingCase, saveCase } from './case.ts'
import { describeSchedule, describeScheduleSize } from './describe.ts'
import { hadToBeKilled, TERMINATION_INVARIANT } from './explorer.ts'
import { loadPart } from './load.ts'
import type { Schedule } from './schedule.ts'
import { shrink } from './shrink.ts'
import { caseFileName, logCase, writeTimeline } from './timeline.ts'
import type { FailingSeed } from './worker.ts'

/** A seed that violated an invariant, with everything needed to report it. */
export interface Finding extends FailingCase, Pick<FailingSeed, 'hasInfiniteLoop'> {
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
interface SavedFinding {
  readonly shrunk: FailingCase
  readonly tries: number
  readonly file: string
  readonly timeline: string
  /** A diagram of the client history, if that caused the violation. */
  readonly picture: string | null
  /** The part's methods that were running when it threw, innermost first. */
  readonly thrownIn: readonly string[]
}

/** Shrinks a case, saves it, and writes its timeline. */
async function shrinkAndSave(finding: Finding, outDir: string): Promise<SavedFinding> {
  const { code, replay, ...failingCase } = finding
  const part = await loadPart(code)
  const { schedule, violation, tries } = await shrink(
    part,
    failingCase.schedule,
    failingCase.violation,
  )
  const shrunk = { ...failingCase, schedule, violation }
  const name = caseFileName(failingCase)
  return {
    shrunk,
    tries,
    ...(await saveWithTimeline(part, shrunk, replay, name, outDir)),
  }
}

/** Saves a case, and writes its timeline. */
async function saveWithTimeline(
  part: Part,
  failingCase: FailingCase,
  replayCommand: string,
  name: string,
  outDir: string,
): Promise<Pick<SavedFinding, 'file' | 'timeline' | 'picture' | 'thrownIn'>> {
  const file = join(outDir, `${name}.json`)
  await saveCase(file, failingCase)
  const log = join(outDir, `${name}.log`)
  const { picture, stack = '' } = await logCase(part, failingCase, log, replayCommand)
  const timeline = await writeTimeline(log, outDir)
  const frames = stack.matchAll(/^ +at (?:\w+\.)?(#?\w+) \(/gm)
  const thrownIn = [...new Set([...frames].map(([, method = '']) => method))]
  return { file, timeline, picture, thrownIn }
}

/** Prints a model checker counterexample, and opens its timeline. */
export async function showCounterexample(
  part: Part,
  failingCase: FailingCase,
  { outDir, open }: ShowOptions,
): Promise<void> {
  const { invariant, message, atMs } = failingCase.violation
  showSchedule(failingCase.schedule)
  printLine(`  at ${formatMs(atMs)} ${message}`)
  showDefinition(invariant)
  printLine('')
  const name = caseFileName(failingCase)
  const replayCommand = replayCaseCommand(join(outDir, `${name}.json`))
  const { timeline } = await saveWithTimeline(
    part,
    failingCase,
    replayCommand,
    name,
    outDir,
  )
  printVerbatim(`Replay: ${replayCommand}`)
  printVerbatim(`Timeline: ${timeline}`)
  if (open) await openPage(timeline)
}

/** Prints a finding, shrinks it, and opens its timeline if possible. */
export async function showFinding(
  { hasInfiniteLoop = false, ...finding }: Finding,
  options: ShowOptions,
): Promise<void> {
  const { violation, foundWithSeed, schedule, replay, part } = finding
  const isHanging = hadToBeKilled({ violation, hasInfiniteLoop })
  const timeSuffix = isHanging ? '' : ` after ${formatMs(violation.atMs)}`
  printLine(`\nSeed ${foundWithSeed} breaks ${part}${timeSuffix}:\n`)
  printLine(`  ${violation.message}`)
  showDefinition(violation.invariant)
  printLine('')
  printVerbatim(`Replay: ${replay}`)
  // Shrinking it or writing its log would hang too.
  if (isHanging) return
  if (violation.invariant === TERMINATION_INVARIANT)
    return showInfiniteLoop(finding, options)
  const { shrunk, tries, file, ...saved } = await shrinkAndSave(finding, options.outDir)
  printLine(`\nShrunk in ${tries} attempts from ${describeScheduleSize(schedule)}`)
  printLine(`to ${describeScheduleSize(shrunk.schedule)}:\n`)
  showSchedule(shrunk.schedule)
  const { message, atMs } = shrunk.violation
  printLine(`  at ${formatMs(atMs)} ${message}\n`)
  if (saved.thrownIn.length > 0)
    printLine(`Thrown in: ${saved.thrownIn.join(', called from ')}`)
  printVerbatim(`Replay: ${replayCaseCommand(file)}`)
  printVerbatim(`Timeline: ${saved.timeline}`)
  if (saved.picture) printVerbatim(`Client history: ${saved.picture}`)
  if (options.open) await openPage(saved.picture ?? saved.timeline)
}

/** The command that replays a saved case. npm runs it in the repository's root. */
export function replayCaseCommand(file: string): string {
  const path = resolve(file).startsWith(ROOT + sep)
    ? relative(ROOT, file)
    : resolve(file)
  return `npm run explore -- --replay ${quoteArgument(slashed(path))}`
}

/** Opens the timeline up to an infinite loop. Shrinking would run into it many times. */
async function showInfiniteLoop(
  finding: Finding,
  { outDir, open }: ShowOptions,
): Promise<void> {
  const { code, replay, ...failingCase } = finding
  const name = caseFileName(failingCase)
  const part = await loadPart(code)
  const { timeline } = await saveWithTimeline(part, failingCase, replay, name, outDir)
  printVerbatim(`Timeline: ${timeline}`)
  if (open) await openPage(timeline)
}

export function showSchedule(schedule: Schedule): void {
  for (const line of describeSchedule(schedule)) printLine(`  ${line}`)
}

export function showDefinition(invariant: string): void {
  const definition = defineInvariant(invariant)
  if (definition) printLine(`  ${definition}`)
}

export function formatMs(ms: number): string {
  return `${Math.round(ms)} ms`
}
