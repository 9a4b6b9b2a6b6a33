/** The explorer's command line: searches for fault schedules that break a part. */

import { parse, resolve } from 'node:path'
import { redirectTempDir } from '../../base/cli/cleanup.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { dotestCommand, expandWildcards } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { mergeShards, saveShard } from '../../base/cli/shard.ts'
import { describeMutedCall, muteConsole } from '../../base/cli/terminal/mute-console.ts'
import {
  colorize,
  printError,
  printLine,
  printRow,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { compilePart } from '../../base/parts/compile.ts'
import { isExerciseOrPuzzle, listParts, resolvePart } from '../../base/parts/find.ts'
import { compileWithBug, findGalleryBug } from '../../base/parts/gallery-bugs.ts'
import { renameInvariants } from '../../base/testlog/invariants.ts'
import { pluralize } from '../../base/testlog/plural.ts'
import { findEscapes } from '../diagnose/escapes.ts'
import { guardedSources } from '../diagnose/guarded-sources.ts'
import { diagnose } from '../diagnose/index.ts'
import { isCopySafe } from '../model-check/copy-safety.ts'
import { summarizeModelCheck } from '../model-check/describe.ts'
import type { Part } from '../simulator/index.ts'
import { readCase } from './case.ts'
import { coverageLabel } from './coverage-labels.ts'
import {
  caseFromReport,
  createModelCheckTask,
  formatTaskFlags,
  runModelCheck,
} from './model-check.ts'
import {
  EXIT_INCONCLUSIVE,
  EXIT_VIOLATION,
  type ExploreOptions,
  exploreCommand,
  formatSeedFlags,
  fromShardedSearch,
  resolveOutDir,
  SEEDS_FOR_FULL_COVERAGE,
  type ShardedSearch,
  shardSeedRange,
  toShardedSearch,
} from './options.ts'
import {
  type Finding,
  replayCaseCommand,
  showCounterexample,
  showDefinition,
  showFinding,
  showSchedule,
  showTimeline,
  showViolation,
} from './report.ts'
import { loadPart } from './run/load.ts'
import { watchUncaughtErrors } from './run/run.ts'
import { generateSchedule } from './schedules/generate.ts'
import {
  type GeneratorOptions,
  type Schedule,
  STABLE_SEEDS,
} from './schedules/schedule.ts'
import {
  assertScheduleSupported,
  computeSpeed,
  generatorOptionsFor,
  mergeTimes,
  type SearchSpeed,
  type SearchTimes,
  showSearchProgress,
  stopwatch,
} from './search.ts'
import { logCase, writeTimeline } from './timeline.ts'
import {
  Explorer,
  hadToBeKilled,
  mergeTallies,
  type SeedSearch,
} from './workers/explorer.ts'
import type { Tally } from './workers/worker.ts'

/** Identifies this command in shard files. */
const COMMAND_NAME = 'explore'

/** A part's real timers go on firing after its run, and keep the process alive. */
let hasRealTimers = false

process.exitCode = await runMain(main)
if (hasRealTimers) process.stdout.write('', () => process.exit())

async function main(): Promise<number> {
  const command = exploreCommand().parse()
  const options = command.opts<ExploreOptions>()
  const [name] = command.args
  for (const [option, reason] of [
    ['replay', 'a saved case already names'],
    ['merge', 'shard files already name'],
  ] as const) {
    if (options[option] === undefined || name === undefined) continue
    throw new UsageError(`${reason} the part; omit either the part or --${option}`)
  }
  redirectTempDir('raft-explore-')
  muteConsole((call) => printError(describeMutedCall(call)))
  if (options.merge !== undefined)
    return reportMerged(await expandWildcards(options.merge), options)
  if (options.replay !== undefined) return replayFile(options.replay, options)
  if (name === undefined) {
    throw new UsageError(
      `name the part to explore, for example: ${unbroken('npm run explore -- part3')}`,
    )
  }
  return options.modelCheck ? modelCheck(name, options) : explore(name, options)
}

/** Explores every interleaving instead of random seeds. */
async function modelCheck(argument: string, options: ExploreOptions): Promise<number> {
  const name = resolvePart(argument, listParts(ROOT)) ?? argument
  const unguarded = await compilePart(name)
  // The fast search recognizes our own classes by their code, which guards would change.
  const code = isCopySafe(await loadPart(unguarded))
    ? unguarded
    : await compileGuarded(name)
  const part = await loadPart(code)
  const task = createModelCheckTask(part, name, options)
  const stopTimer = stopwatch()
  const report = await runModelCheck(name, code, task)
  const { seconds } = stopTimer()
  const { states, depth, isAll, inconclusive, story, violation } = report
  await printDiagnosis(name, violation !== null, options)
  if (options.json) {
    const { servers, bounds, after } = task
    const parameters = { part: name, servers, ...bounds, after }
    const results = { states, depth, isAll, inconclusive, violation, story }
    printVerbatim(JSON.stringify({ ...parameters, ...results }))
  } else {
    printLine(summarizeModelCheck(task, report))
    const counterexample = caseFromReport(name, task, report)
    const outDir = resolveOutDir(options)
    if (counterexample)
      await showCounterexample(part, counterexample, { outDir, open: options.open })
    printVerbatim(
      `${counterexample ? '\n' : ''}Options: --model-check ${formatTaskFlags(task)}`,
    )
    const rate = formatNumber(states / seconds)
    if (!counterexample) printLine(`Traces of up to ${depth} events, ${rate} states/s`)
  }
  if (violation) return EXIT_VIOLATION
  return isAll ? 0 : EXIT_INCONCLUSIVE
}

/** A compiled part, ready to explore. */
interface LoadedPart {
  readonly name: string
  readonly code: string
  readonly part: Part
  readonly generatorOptions: GeneratorOptions
}

/** One machine's results and timings. */
interface ShardResult {
  readonly tally: Tally
  readonly times: SearchTimes
}

async function explore(argument: string, options: ExploreOptions): Promise<number> {
  const loaded = await compileAndLoad(argument, options)
  const { keepGoing } = options
  const { code, generatorOptions, name } = loaded
  const search = { code, generatorOptions, keepGoing, ...shardSeedRange(options) }
  const isReplay = options.seeds === 1
  const result = await runSearch(name, { ...search, isReplay }, options)
  // Report first, in case writing the shard file fails on a full disk.
  const exitCode = await reportResults(loaded, result, options)
  await saveShard(options, {
    of: COMMAND_NAME,
    asked: toShardedSearch(name, options),
    found: result,
  })
  return exitCode
}

/** Reports the results of several shards as if they came from one run. */
async function reportMerged(
  files: readonly string[],
  localOptions: ExploreOptions,
): Promise<number> {
  const { asked, found } = mergeShards<ShardedSearch, ShardResult>(COMMAND_NAME, files)
  const options = fromShardedSearch(asked, localOptions)
  const merged = {
    tally: mergeTallies(
      found.map(({ tally }) => JSON.parse(renameInvariants(JSON.stringify(tally)))),
      options.keepGoing,
    ),
    times: mergeTimes(found.map(({ times }) => times)),
  }
  return reportResults(await compileAndLoad(asked.part, options), merged, options)
}

async function compileAndLoad(
  argument: string,
  options: ExploreOptions,
): Promise<LoadedPart> {
  const name = resolvePart(argument, listParts(ROOT)) ?? argument
  const code = await compileGuarded(name)
  const part = await loadPart(code)
  // The grader's replay commands name a seed, which must mean the same schedule here.
  const stableSeeds = isExerciseOrPuzzle(name) && STABLE_SEEDS
  return {
    name,
    code,
    part,
    generatorOptions: { ...generatorOptionsFor(part, options), ...stableSeeds },
  }
}

async function compileGuarded(name: string): Promise<string> {
  return compilePart(name, await guardedSources(name))
}

/** Prints what is wrong with the part's code itself, if anything. */
async function printDiagnosis(
  name: string,
  hasFailed: boolean,
  { json }: ExploreOptions,
): Promise<void> {
  const folder = resolve(ROOT, name)
  hasRealTimers = (await findEscapes(folder)).some(({ isDeferring }) => isDeferring)
  if (hasRealTimers) watchUncaughtErrors()
  const paragraphs = await diagnose({ folder, name }, hasFailed)
  for (const paragraph of paragraphs) (json ? printError : printLine)(`${paragraph}\n`)
}

/** @returns the exit code. */
async function reportResults(
  { name, code, part, generatorOptions }: LoadedPart,
  { tally, times }: ShardResult,
  options: ExploreOptions,
): Promise<number> {
  const speed = computeSpeed(tally, times)
  const findings = tally.found.map(({ seed, ...failure }) => ({
    part: name,
    code,
    foundWithSeed: seed,
    ...failure,
    schedule: generateSchedule(seed, generatorOptions, part),
    replay: `npm run explore -- ${name} --seeds 1 --from ${seed}${formatSeedFlags(options)}`,
  }))
  // The counters would push the verdict off a screen, but scripts expect them last.
  const isForScreen = Boolean(process.stdout.isTTY || process.env.RAFT_BRIEF)
  if (isForScreen && !options.json) {
    printStatistics(tally, speed)
    printOtherSeeds(name, findings)
    if (findings.length === 0) printLine('')
  }
  await printDiagnosis(name, findings.length > 0, options)
  if (options.json) printVerbatim(JSON.stringify(toJson(name, tally, speed, findings)))
  else {
    if (findings[0]) await explainFinding(findings[0], options)
    if (!isForScreen) printOtherSeeds(name, findings)
    printVerdict(name, tally)
    if (!isForScreen) printStatistics(tally, speed)
  }
  if (tally.found.length > 0) return EXIT_VIOLATION
  const missed = requiresFullCoverage(tally, options) ? missedGoals(tally) : []
  if (missed.length === 0) return 0
  const labels = missed.map(coverageLabel).join('; ')
  if (!options.json) printLine(`Inconclusive, because no seed reached: ${labels}`)
  return EXIT_INCONCLUSIVE
}

async function runSearch(
  name: string,
  search: SeedSearch,
  options: ExploreOptions,
): Promise<ShardResult> {
  const jobs = Math.min(options.jobs, search.seeds)
  const explorer = await Explorer.create(jobs)
  const progress = await showSearchProgress(name, search.seeds)
  const stopTimer = stopwatch()
  const tally = await explorer
    .search(search, ({ seeds }) => progress.update(seeds))
    .finally(progress.stop)
  const times = stopTimer()
  await explorer.close()
  return { tally, times }
}

function toJson(
  part: string,
  tally: Tally,
  speed: SearchSpeed,
  findings: Finding[],
): object {
  const { seeds, events, reached, unchecked } = tally
  const violations = findings.map(({ foundWithSeed: seed, violation, replay }) => {
    return { seed, ...violation, replay }
  })
  return { part, seeds, events, ...speed, reached, unchecked, violations }
}

async function explainFinding(finding: Finding, options: ExploreOptions): Promise<void> {
  await showFinding(finding, { outDir: resolveOutDir(options), open: options.open })
  printVerbatim(
    `A test may name the cause more precisely: ${dotestCommand(finding.part)} --quick`,
  )
}

function printOtherSeeds(name: string, [, ...others]: readonly Finding[]): void {
  if (others.length > 0) printLine(`\nOther seeds that break ${name}:`)
  for (const { foundWithSeed, violation } of others)
    printRow(`  ${foundWithSeed}  `, violation.message)
}

function printVerdict(name: string, { seeds, found, unchecked }: Tally): void {
  for (const [invariant, count] of Object.entries(unchecked)) {
    const where = `${pluralize(count, 'seed')}; see docs/invariants.md#operations-that-you-add`
    printLine(`${invariant} was not checked in ${where}`)
  }
  if (found.length > 0) printLine('')
  const summary = found.length > 0 ? `${found.length} failed` : 'no violations'
  printLine(colorize('bold', `${name}: ${pluralize(seeds, 'seed')}, ${summary}`))
}

function formatNumber(value: number): string {
  return Math.round(value).toLocaleString('en')
}

function printStatistics(tally: Tally, speed: SearchSpeed): void {
  printLine(
    `${formatNumber(speed.simulatedSeconds)} s simulated in ${speed.seconds.toFixed(1)} s, ` +
      `${formatNumber(speed.seedsPerSecond)} seeds/s`,
  )
  printLine(
    `per CPU second: ${formatNumber(speed.simulatedSecondsPerCoreSecond)} s simulated, ` +
      `${formatNumber(speed.eventsPerCoreSecond)} events (invariants checked after each)`,
  )
  printCoverage(tally)
}

/** Whether the search was large and unrestricted enough to reach every coverage goal. */
function requiresFullCoverage({ seeds }: Tally, options: ExploreOptions): boolean {
  return seeds >= SEEDS_FOR_FULL_COVERAGE && formatSeedFlags(options) === ''
}

function missedGoals({ reached }: Tally): string[] {
  return Object.keys(reached).filter((name) => reached[name] === 0)
}

function printCoverage({ reached }: Tally): void {
  printLine('coverage goals reached:')
  for (const [name, count] of Object.entries(reached)) {
    printRow(`  ${formatNumber(count).padStart(9)} ×  `, coverageLabel(name))
  }
}

async function replayFile(file: string, options: ExploreOptions): Promise<number> {
  const failingCase = await readCase(file)
  const { mistake: bugName, schedule } = failingCase
  const code = bugName
    ? await compileWithBug(findGalleryBug(bugName))
    : await compileGuarded(failingCase.part)
  const part = await loadPart(code)
  assertScheduleSupported(part, failingCase.part, schedule)
  if (await reportIfHanging(code, schedule)) return EXIT_VIOLATION
  const outDir = resolveOutDir(options)
  // Don't overwrite the case itself, or the log of a concurrent replay.
  const { name } = parse(file)
  const log = resolve(outDir, `${name}-replay.log`)
  const replayCommand = replayCaseCommand(file)
  const { violation } = await logCase(
    part,
    failingCase,
    log,
    replayCommand,
    `${name}, replayed`,
  )
  if (!bugName) await printDiagnosis(failingCase.part, violation !== null, options)
  showSchedule(schedule)
  if (violation) showViolation(violation)
  else printLine('No violation.')
  await showTimeline(await writeTimeline(log, outDir), options.open)
  return violation ? EXIT_VIOLATION : 0
}

/** Runs a schedule in a worker first, where it can be killed if it hangs. */
async function reportIfHanging(code: string, schedule: Schedule): Promise<boolean> {
  const explorer = await Explorer.create(1)
  try {
    const failure = await explorer.runSchedule(code, schedule)
    if (!failure || !hadToBeKilled(failure)) return false
    const { violation } = failure
    showSchedule(schedule)
    printLine(`  ${violation.message}`)
    showDefinition(violation.invariant)
    return true
  } finally {
    await explorer.close()
  }
}
