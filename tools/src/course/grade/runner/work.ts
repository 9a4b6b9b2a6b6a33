/** The child process that runs the student's code. It is killed if that code hangs. */

import { appendFileSync, existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { VitestPluginContext } from 'vitest/node'
import { readText } from '../../../base/cli/files/read-text.ts'
import { cacheFolder } from '../../../base/cli/files/writable.ts'
import { relativePath, slashed } from '../../../base/cli/platform.ts'
import { ROOT } from '../../../base/cli/root.ts'
import { muteConsole } from '../../../base/cli/terminal/mute-console.ts'
import { workerCount } from '../../../base/cli/workers.ts'
import { compileSources } from '../../../base/parts/compile.ts'
import { sourceInCopy } from '../../../base/parts/copy.ts'
import { filesInSrc } from '../../../base/parts/imports.ts'
import { instrument } from '../../../sim/diagnose/instrument.ts'
import { clearRunaway, readRunaway } from '../../../sim/diagnose/runaway.ts'
import { startWatchdog } from '../../../sim/diagnose/watchdog.ts'
import { loadPart } from '../../../sim/explore/run/load.ts'
import { runSchedule } from '../../../sim/explore/run/run.ts'
import { generateSchedule } from '../../../sim/explore/schedules/generate.ts'
import { STABLE_SEEDS } from '../../../sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../sim/explore/search.ts'
import { shrink } from '../../../sim/explore/shrink.ts'
import { logCase } from '../../../sim/explore/timeline.ts'
import {
  Explorer,
  TERMINATION_INVARIANT,
} from '../../../sim/explore/workers/explorer.ts'
import { isOutOfMemory } from '../../dotest/failure.ts'
import { guardPlugin } from '../../dotest/vitest/guard-plugin.ts'
import { prebuiltLibraries } from '../../dotest/vitest/prebuilt.ts'
import { LoadError, PartTests, standaloneConfig } from '../../dotest/vitest/tests.ts'
import type { SourceOverrides } from '../../exercise/solution-patcher.ts'
import { findEarlyViolation } from './early-violation.ts'
import {
  EXIT_CPU_LIMIT,
  EXIT_HUNG,
  type RunnerProgress,
  type RunnerRequest,
  type RunnerResponse,
  type Submission,
} from './protocol.ts'

/** Limits per explorer seed: about a thousand times what one needs. */
const RUN_LIMITS = { seconds: 20, megabytes: 512 }
/** The budget for shrinking a schedule: about two seconds. */
const MAX_SHRINK_EVENTS = 500_000
/** A run with more events has a message storm, and is too long to shrink or read. */
const LONG_RUN_EVENTS = 30_000
/** In simulated seconds. Matches the explorer's default. */
const DURATION_S = 5
/** Code that is idle for this long is considered hung. */
const HANG_TIMEOUT_MS = 10_000
/** Once a test has failed, there is something to report, so don't wait for a slow one. */
const CPU_LIMIT_AFTER_FAILURE_S = 3
/** The prefix of a module that re-exports one of the student's files. */
const STAND_IN = '\0student:'

muteConsole((call) =>
  appendFileSync(process.env.RAFT_GRADE_LOGGED ?? '', `${JSON.stringify(call)}\n`),
)

let currentSubmission: Submission | null = null
let partTests: PartTests | null = null

process.on('message', (request: RunnerRequest) => void handleRequest(request))

/** Off for the explorer, which enforces its own limits. */
let isWatchdogOn = false
let mayStopEarly = false

const cpuLimitS = Number(process.env.RAFT_GRADE_SECONDS)
const { noteProgress } = startWatchdog(({ cpuMs, idleMs }) => {
  if (!isWatchdogOn) return
  const hasFailed = existsSync(process.env.RAFT_GRADE_FAILED ?? '')
  const limitS = hasFailed && mayStopEarly ? CPU_LIMIT_AFTER_FAILURE_S : cpuLimitS
  if (cpuMs > limitS * 1000) process.exit(EXIT_CPU_LIMIT)
  if (idleMs >= HANG_TIMEOUT_MS) process.exit(EXIT_HUNG)
})

async function handleRequest(request: RunnerRequest): Promise<void> {
  noteProgress()
  isWatchdogOn = request.kind === 'load' || request.kind === 'tests'
  mayStopEarly = request.kind === 'tests' && request.mayStopEarly === true
  const reply = await replyTo(request)
  isWatchdogOn = false
  process.send?.(reply)
}

async function replyTo(request: RunnerRequest): Promise<RunnerResponse> {
  switch (request.kind) {
    case 'load':
      currentSubmission = request.sources
      return load(request.sources)
    case 'tests':
      return runTests(request)
    case 'explore':
      return explore(currentSubmission as Submission, request)
    case 'replay':
      return replay(currentSubmission as Submission, request)
  }
}

async function load({
  part,
  folder,
  files,
  pickFrom = [],
}: Submission): Promise<RunnerResponse> {
  // Unlike the usual cache, it never has a learner's code, so a sandbox may read it.
  const cache = cacheFolder(`grade-${part}`)
  const config = {
    ...standaloneConfig(join(ROOT, part), [...files, ...pickFrom]),
    ...prebuiltLibraries(),
    // The watchdog counts CPU time instead.
    testTimeout: 0,
    hookTimeout: 0,
    setupFiles: [join(import.meta.dirname, 'setup.ts')],
    disableConsoleIntercept: true,
    experimental: { fsModuleCache: true, fsModuleCachePath: cache },
  }
  const overrides = new Map<string, string>()
  const plugins = [
    redirectSourcesPlugin(part, folder),
    guardPlugin(folder, '', overrides, needsGuards),
    // Vite listens nowhere, but would look up "localhost", which a sandbox can't.
    { name: 'no-lookup', config: () => ({ server: { host: '127.0.0.1' } }) },
  ]
  partTests = await PartTests.openWithConfig(config, plugins, null, overrides)
  // Vitest's listener exits, but a replay reports the student's rejection as a violation.
  process.removeAllListeners('unhandledRejection')
  try {
    // Slow tests are stress tests. They count only if a stage lists them.
    const names = await partTests.collect('slow')
    const graded = partTests.namesIn(new RegExp(`/(${files.join('|')})$`))
    return { kind: 'loaded', names: names.filter((name) => graded.includes(name)) }
  } catch (error) {
    await partTests.close()
    if (!(error instanceof LoadError)) throw error
    return { kind: 'unloadable', errors: error.errors }
  }
}

/** Unlike in dotest.sh, this includes `src/operation`. */
function needsGuards(file: string): boolean {
  return /^src\/.+\.ts$/.test(file)
}

/**
 * Makes the part's tests import the student's files instead of the part's `src`. They do so
 * through stand-ins, so that a compiled test is the same for any folder and can be cached.
 */
function redirectSourcesPlugin(part: string, folder: string) {
  const partDir = join(ROOT, part)
  const redirect = (path: string, from: string) => {
    const source = sourceInCopy(partDir, folder, { path, from })
    return source && slashed(source)
  }
  const isOwn = (id: string) => id.startsWith(slashed(folder)) || id.startsWith(STAND_IN)
  return {
    name: 'redirect-sources',
    enforce: 'pre' as const,
    resolveId(path: string, importer = '') {
      // Vite would follow a link, and the overrides and guards go by the link's path.
      if (path.startsWith(STAND_IN) || importer.startsWith(STAND_IN)) return path
      const source = redirect(path, dirname(importer))
      if (!source || isOwn(importer)) return source
      return STAND_IN + relativePath(join(partDir, 'test'), join(importer, '..', path))
    },
    load(id: string) {
      if (!id.startsWith(STAND_IN)) return null
      const source = redirect(id.slice(STAND_IN.length), join(partDir, 'test'))
      return `export * from ${JSON.stringify(source)}`
    },
    configureVitest({ experimental_defineCacheKeyGenerator }: VitestPluginContext) {
      experimental_defineCacheKeyGenerator(({ id }) => (isOwn(id) ? false : null))
    },
  }
}

async function runTests(request: Extract<RunnerRequest, { kind: 'tests' }>) {
  const { names, seeds, seed, log } = request
  partTests?.overrideSources(request.texts)
  // The tests read their settings from the environment when they are loaded.
  Object.assign(process.env, {
    RAFT_NETWORK: 'simulated',
    RAFT_SEEDS: `${seeds ?? ''}`,
    RAFT_SEED: `${seed ?? ''}`,
    RAFT_LOG: log ?? '',
  })
  const passed: string[] = []
  const excused: string[] = []
  const failures = await (partTests as PartTests).run(names, {
    onTestEnd(name, hasPassed, _durationMs, isExcused) {
      noteProgress()
      if (hasPassed) passed.push(name)
      if (isExcused) excused.push(name)
    },
  })
  const hasFilledMemory = failures.some(({ errors }) => errors.some(isOutOfMemory))
  // If the loop is known, don't fill the memory again to search for the method.
  if (hasFilledMemory && (readRunaway() || request.mustFinish))
    process.kill(process.pid, 'SIGKILL')
  return { kind: 'ran', passed, excused, failures } as const
}

function compile(
  { part, folder }: Submission,
  overrides: SourceOverrides,
): Promise<string> {
  const replacements = filesInSrc(folder)
    .filter(needsGuards)
    .map((file) => {
      const path = join(folder, file)
      return { path, text: instrument(overrides.get(path) ?? readText(path), file) }
    })
  return compileSources(part, folder, replacements)
}

async function explore(
  submission: Submission,
  {
    seeds,
    texts,
    shouldShrink,
    maxEvents = Infinity,
    jobs = workerCount(),
  }: Extract<RunnerRequest, { kind: 'explore' }>,
): Promise<RunnerResponse> {
  clearRunaway()
  const code = await compile(submission, texts)
  const part = await loadPart(code)
  const generatorOptions = {
    ...generatorOptionsFor(part, { duration: DURATION_S }),
    ...STABLE_SEEDS,
  }
  const explorer = await Explorer.create(jobs, RUN_LIMITS)
  const search = { code, generatorOptions, from: 1, seeds, keepGoing: false }
  let reported = 0
  const { found, ...tally } = await explorer.search({ ...search, maxEvents }, (done) => {
    process.send?.({
      kind: 'progress',
      schedules: done.seeds - reported,
    } satisfies RunnerProgress)
    reported = done.seeds
  })
  let [failure] = found
  // A run that never ends would hit the time limit again.
  if (shouldShrink && failure && failure.violation.invariant !== TERMINATION_INVARIANT) {
    const { events } = await explorer.search({ ...search, from: failure.seed, seeds: 1 })
    if (events > LONG_RUN_EVENTS)
      failure = (await findEarlyViolation(part, generatorOptions)) ?? failure
  }
  await explorer.close()
  if (!failure) return { kind: 'explored', seeds: tally.seeds, found: null }
  const { seed, hasInfiniteLoop, wasIdle = false } = failure
  const invariant = hasInfiniteLoop ? TERMINATION_INVARIANT : failure.violation.invariant
  const terminates = invariant !== TERMINATION_INVARIANT
  const generated = {
    schedule: generateSchedule(seed, generatorOptions, part),
    violation: { ...failure.violation, invariant },
  }
  const { schedule, violation } =
    shouldShrink && terminates
      ? await shrink(part, generated.schedule, generated.violation, MAX_SHRINK_EVENTS)
      : generated
  const runaway = terminates ? null : readRunaway()
  return {
    kind: 'explored',
    seeds: tally.seeds,
    found: { seed, schedule, violation, terminates, runaway, wasIdle },
  }
}

async function replay(
  submission: Submission,
  { failingCase, texts, log }: Extract<RunnerRequest, { kind: 'replay' }>,
): Promise<RunnerResponse> {
  const part = await loadPart(await compile(submission, texts))
  const { violation } = log
    ? await logCase(part, failingCase, log.file, log.command, log.title)
    : await runSchedule(part, failingCase.schedule)
  return { kind: 'replayed', violation }
}

// This module never finishes loading, so nothing that imports it can continue.
await new Promise((resolve) => process.once('disconnect', resolve))
process.exit()
