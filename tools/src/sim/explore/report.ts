import { join, relative, resolve, sep } from 'node:path'
import { openPage } from '../../base/cli/open.ts'
import { quoteArgument, slashed } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { printLine, printVerbatim } from '../../base/cli/terminal/print.ts'
import { defineInvariant } from '../../base/testlog/invariants.ts'
import type { Part } from '../simulator/index.ts'
import { type FailingCase, saveCase } from './case.ts'
import { loadPart } from './run/load.ts'
import type { Violation } from './run/run.ts'
import { describeSchedule, describeScheduleSize } from './schedules/describe.ts'
import type { Schedule } from './schedules/schedule.ts'
import { shrink } from './shrink.ts'
import { caseFileName, logCase, writeTimeline } from './timeline.ts'
import { hadToBeKilled, TERMINATION_INVARIANT } from './workers/explorer.ts'
import type { FailingSeed } from './workers/worker.ts'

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

/** Saves a case, and writes its timeline and any diagram of its client history. */
async function saveWithTimeline(
  part: Part,
  failingCase: FailingCase,
  replayCommand: string,
  outDir: string,
) {
  const base = join(outDir, caseFileName(failingCase))
  const [file, log] = [`${base}.json`, `${base}.log`]
  await saveCase(file, failingCase)
  const { picture, stack = '' } = await logCase(part, failingCase, log, replayCommand)
  return { file, timeline: await writeTimeline(log, outDir), picture, stack }
}

/** Prints a model checker counterexample, and opens its timeline. */
export async function showCounterexample(
  part: Part,
  failingCase: FailingCase,
  { outDir, open }: ShowOptions,
): Promise<void> {
  showSchedule(failingCase.schedule)
  showViolation(failingCase.violation)
  printLine('')
  const replay = replayCaseCommand(join(outDir, `${caseFileName(failingCase)}.json`))
  const { timeline } = await saveWithTimeline(part, failingCase, replay, outDir)
  printVerbatim(`Replay: ${replay}`)
  await showTimeline(timeline, open)
}

/** Prints a finding, shrinks it, and opens its timeline if possible. */
export async function showFinding(
  { hasInfiniteLoop = false, code, replay, ...failingCase }: Finding,
  { outDir, open }: ShowOptions,
): Promise<void> {
  const { violation, foundWithSeed, schedule } = failingCase
  const isHanging = hadToBeKilled({ violation, hasInfiniteLoop })
  const timeSuffix = isHanging ? '' : ` after ${formatMs(violation.atMs)}`
  printLine(`\nSeed ${foundWithSeed} breaks ${failingCase.part}${timeSuffix}:\n`)
  printLine(`  ${violation.message}`)
  showDefinition(violation.invariant)
  printLine('')
  printVerbatim(`Replay: ${replay}`)
  // Shrinking it or writing its log would hang too.
  if (isHanging) return
  const part = await loadPart(code)
  if (violation.invariant === TERMINATION_INVARIANT) {
    // Shrinking would run into the infinite loop many times.
    const { timeline } = await saveWithTimeline(part, failingCase, replay, outDir)
    return showTimeline(timeline, open)
  }
  const { tries, ...shrunk } = await shrink(part, schedule, violation)
  const saved = await saveWithTimeline(
    part,
    { ...failingCase, ...shrunk },
    replay,
    outDir,
  )
  printLine(`\nShrunk in ${tries} attempts from ${describeScheduleSize(schedule)}`)
  printLine(`to ${describeScheduleSize(shrunk.schedule)}:\n`)
  showSchedule(shrunk.schedule)
  const { message, atMs } = shrunk.violation
  printLine(`  at ${formatMs(atMs)} ${message}\n`)
  const thrownIn = methodsIn(saved.stack)
  if (thrownIn.length > 0) printLine(`Thrown in: ${thrownIn.join(', called from ')}`)
  printVerbatim(`Replay: ${replayCaseCommand(saved.file)}`)
  printVerbatim(`Timeline: ${saved.timeline}`)
  if (saved.picture) printVerbatim(`Client history: ${saved.picture}`)
  if (open) await openPage(saved.picture ?? saved.timeline)
}

/** The part's methods that were running when it threw, innermost first. */
function methodsIn(stack: string): string[] {
  const frames = stack.matchAll(/^ +at (?:\w+\.)?(#?\w+) \(/gm)
  return [...new Set([...frames].map(([, method = '']) => method))]
}

/** The command that replays a saved case. npm runs it in the repository's root. */
export function replayCaseCommand(file: string): string {
  const path = resolve(file).startsWith(ROOT + sep)
    ? relative(ROOT, file)
    : resolve(file)
  return `npm run explore -- --replay ${quoteArgument(slashed(path))}`
}

export async function showTimeline(url: string, open: boolean): Promise<void> {
  printVerbatim(`Timeline: ${url}`)
  if (open) await openPage(url)
}

export function showViolation({ invariant, message, atMs }: Violation): void {
  printLine(`  at ${formatMs(atMs)} ${message}`)
  showDefinition(invariant)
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
