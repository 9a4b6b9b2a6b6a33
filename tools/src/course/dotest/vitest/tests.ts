import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Plugin } from 'vite'
import type { TaskMeta } from 'vitest'
import {
  createVitest,
  type Reporter,
  type SerializedError,
  type TestCase,
  type TestModule,
  type Vitest,
} from 'vitest/node'
import { assertPathSupported } from '../../../base/cli/checkout-path.ts'
import { cacheFolder } from '../../../base/cli/files/writable.ts'
import { slashed } from '../../../base/cli/platform.ts'
import { workerCount } from '../../../base/cli/workers.ts'
import { NOT_TESTS } from '../../../base/parts/files.ts'
import { isExerciseOrPuzzle } from '../../../base/parts/find.ts'
import { prepareCopy } from '../../../base/parts/prepare.ts'
import { withoutReplayNotes } from '../../../sim/harness/replay-notes.ts'
import { SEEDS_DONE } from '../../../sim/harness/settings.ts'
import { OUTSIDE_TESTS, type TestError } from '../failure.ts'
import { marksSteps, stepsPlugin } from '../steps/plugin.ts'
import { guardPlugin } from './guard-plugin.ts'
import { hideSlowShutdownWarning } from './pool-warning.ts'
import { prebuiltLibraries } from './prebuilt.ts'
import { type ListedTest, type TestFile, TestListCache } from './test-list-cache.ts'

export interface TestFailure {
  readonly name: string
  /** The seed that a scenario failed with. */
  readonly seed: number | null
  readonly errors: readonly TestError[]
  /** Describes a timer that acted when it should have been canceled. */
  readonly staleTimer?: string
  /** Vitest's limit is on real time, which also passes while a laptop sleeps. */
  readonly hasTimedOut?: boolean
}

/** Whether a guard stopped the test, because it would never have finished. */
export function isRunaway({ errors }: TestFailure): boolean {
  return errors.some(({ name }) => name === 'RunawayError')
}

export interface TestRunListener {
  /** @param isExcused it passed only because the exercise's CheckQuorum was excused. */
  onTestEnd?(name: string, passed: boolean, durationMs: number, isExcused: boolean): void
  onSeedsDone?(count: number): void
  /** Receives text that the code under test printed, for example with console.log. */
  onPrint?(text: string): void
}

/** List it first, so that its hooks surround those of the other setup files. */
export const ATTEMPT_SETUP_FILE = join(
  import.meta.dirname,
  '../../../sim/harness/attempt-setup.ts',
)
const LOG_SETUP_FILE = join(import.meta.dirname, '../../../sim/harness/log-setup.ts')

/** A part's tests, collected once and run as often as needed. */
export class PartTests {
  private readonly vitest: Vitest
  private readonly testListCache: TestListCache | null
  private readonly listenerRef: { to: TestRunListener }
  private files: readonly TestFile[] = []
  private overrides = new Map<string, string>()
  private preferred: readonly ListedTest[] = []
  private isFromCache = false
  private isRunning = false
  private hasStepMarkers = marksSteps()
  private isCancelled = false

  static async open(root: string, part: string): Promise<PartTests> {
    const setupFiles = [join(import.meta.dirname, 'setup.ts')]
    const config = { ...preparePart(root, part), ...prebuiltLibraries(), setupFiles }
    const overrides = new Map<string, string>()
    const plugins = [guardPlugin(config.root, part, overrides)]
    const cache = new TestListCache(config.root)
    return await PartTests.openWithConfig(config, plugins, cache, overrides)
  }

  /**
   * Like `open`, with explicit Vitest options and Vite plugins.
   * @param overrides the map that `guardPlugin` reads, for `overrideSources` to fill.
   */
  static async openWithConfig(
    config: Parameters<typeof createVitest>[1],
    plugins: Plugin[] = [],
    testListCache: TestListCache | null = null,
    overrides = new Map<string, string>(),
  ): Promise<PartTests> {
    const listenerRef = { to: {} }
    const required = {
      watch: false,
      includeTaskLocation: testListCache !== null,
      // The files share one log, so run them one at a time.
      fileParallelism: false,
      reporters: [reporterFor(listenerRef)],
      setupFiles: [ATTEMPT_SETUP_FILE, config.setupFiles ?? [], LOG_SETUP_FILE].flat(),
    }
    const vitest = await createVitest(
      'test',
      { ...config, ...required },
      { plugins: [...plugins, stepsPlugin()] },
    )
    hideSlowShutdownWarning(vitest)
    const tests = new PartTests(vitest, listenerRef, testListCache)
    tests.overrides = overrides
    return tests
  }

  private constructor(
    vitest: Vitest,
    listenerRef: { to: TestRunListener },
    testListCache: TestListCache | null,
  ) {
    this.vitest = vitest
    this.listenerRef = listenerRef
    this.testListCache = testListCache
  }

  /** @returns the names of all tests. @throws LoadError as `collect` does. */
  async list(): Promise<string[]> {
    const cached = this.testListCache?.read() ?? null
    if (cached === null) return await this.collect()
    this.files = cached
    this.isFromCache = true
    return this.names
  }

  /**
   * Loads all test files to find their tests.
   *
   * @param omittedTag tests with this tag are not listed, but can still be run by name.
   * @throws LoadError when one of them, or a file that it imports, cannot be loaded.
   */
  async collect(omittedTag?: string): Promise<string[]> {
    this.updateStepMarkers()
    const { testModules, unhandledErrors } = await this.vitest.collect()
    const errors = testModules.flatMap((module) => module.errors())
    if (errors.length + unhandledErrors.length > 0) {
      throw new LoadError([...errors, ...(unhandledErrors as SerializedError[])])
    }
    this.files = toTestFiles(testModules)
    this.isFromCache = false
    this.testListCache?.write(this.files)
    const omitted = omittedTag === undefined ? [] : this.tagged(omittedTag)
    return this.names.filter((name) => !omitted.includes(name))
  }

  /** @param file relative to the part. */
  inFile(file: string): readonly ListedTest[] {
    return this.files.find(({ path }) => path.endsWith(`/${file}`))?.tests ?? []
  }

  /** Makes these tests' names select only them, even if a copy has the same name. */
  prefer(tests: readonly ListedTest[]): void {
    this.preferred = tests
  }

  tagged(tag: string): string[] {
    const tests = this.files.flatMap((file) => file.tests)
    return tests.filter(({ tags }) => tags.includes(tag)).map(({ name }) => name)
  }

  /**
   * Runs the named tests with the settings currently in the environment.
   *
   * @param isParallel runs several files at once, which needs the test log to be off.
   * @throws StaleTestListError if the cached names may be wrong.
   * @throws CancelledError if a file is invalidated during the run.
   */
  async run(
    names: readonly string[],
    listener: TestRunListener,
    isParallel = false,
  ): Promise<TestFailure[]> {
    this.listenerRef.to = listener
    this.isCancelled = false
    this.updateStepMarkers()
    const named = this.files
      .flatMap(({ tests }) => tests)
      .filter(({ name }) => names.includes(name))
    const preferred = named.filter((test) =>
      this.preferred.some(({ id, name }) => id === test.id && name === test.name),
    )
    const selected = named.filter(
      (test) => preferred.includes(test) || preferred.every((p) => p.name !== test.name),
    )
    const selectedFiles = this.files
      .map(({ path, tests }) => ({
        path,
        testIds: tests.filter((test) => selected.includes(test)).map(({ id }) => id),
      }))
      .filter(({ testIds }) => testIds.length > 0)
    // If one of several files is broken, report it before the others are run.
    if (selectedFiles.length === 0) this.requireFreshList()
    const isTrial = this.overrides.size > 0
    if (selectedFiles.length > 1 && this.isFromCache && !isTrial && !isParallel) {
      const { testModules } = await this.vitest.collect(
        selectedFiles.map(({ path }) => path),
      )
      if (!this.matchesKnownTests(testModules)) this.requireFreshList()
    }
    const [project] = this.vitest.projects
    if (project) project.config.maxWorkers = isParallel ? workerCount() : 1
    const specifications = selectedFiles.flatMap(
      ({ path, testIds }) => project?.createSpecification(path, { testIds }) ?? [],
    )
    this.isRunning = true
    const { testModules, unhandledErrors } =
      await this.vitest.runTestSpecifications(specifications)
    this.isRunning = false
    if (this.isCancelled) throw new CancelledError()
    // Vitest also returns stale results for modules that it ran or collected earlier.
    const modules = testModules.filter(({ moduleId }) =>
      selectedFiles.some(({ path }) => path === moduleId),
    )
    const failures = modules.flatMap(failuresIn)
    // After an infinite loop, the remaining files were never loaded.
    const isComplete = !failures.some(isRunaway)
    if (isComplete && !isTrial && !this.matchesKnownTests(modules))
      this.requireFreshList()
    return [...failures, ...failuresOutsideTests(unhandledErrors as SerializedError[])]
  }

  /** @throws StaleTestListError if the names came from the cache, and may be wrong. */
  requireFreshList(): void {
    if (this.isFromCache) throw new StaleTestListError()
  }

  /** Makes Vitest reload these files, and cancels any run that is in progress. */
  async invalidate(paths: readonly string[]): Promise<void> {
    for (const path of paths) this.vitest.invalidateFile(slashed(path))
    if (!this.isRunning) return
    this.isCancelled = true
    // The first cancel waits for the test, which may never end. The second forces it.
    const cancel = () => this.vitest.cancelCurrentRun('keyboard-input')
    await Promise.all([cancel(), cancel()])
  }

  /** Runs later tests with this text in place of the files at these paths. */
  overrideSources(texts: ReadonlyMap<string, string>): void {
    const before = new Map(this.overrides)
    this.overrides.clear()
    for (const [path, text] of texts) this.overrides.set(slashed(path), text)
    for (const path of [...before.keys(), ...this.overrides.keys()])
      if (before.get(path) !== this.overrides.get(path)) this.vitest.invalidateFile(path)
  }

  async close(): Promise<void> {
    await this.vitest.close()
  }

  /** The tests that each check one rule on one server. They take a moment together. */
  get ruleTests(): string[] {
    return this.namesIn(/\/test\/rules[^/]*$/)
  }

  /** The tests that use real sockets or processes, whose results can vary. */
  get operationTests(): string[] {
    return this.namesIn(/\/test\/operation\/[^/]*$/)
  }

  namesIn(pattern: RegExp): string[] {
    const files = this.files.filter(({ path }) => pattern.test(path))
    return files.flatMap(({ tests }) => tests.map(({ name }) => name))
  }

  private get names(): string[] {
    return this.files.flatMap(({ tests }) => tests.map(({ name }) => name))
  }

  /** Test files are compiled differently once the log is switched on or off. */
  private updateStepMarkers(): void {
    if (this.hasStepMarkers === marksSteps()) return
    this.hasStepMarkers = marksSteps()
    for (const { path } of this.files) this.vitest.invalidateFile(path)
  }

  /** Whether these modules contain the tests we expect. A broken module has none. */
  private matchesKnownTests(modules: readonly TestModule[]): boolean {
    return toTestFiles(modules).every((file) =>
      this.files.some((knownFile) => isDeepStrictEqual(knownFile, file)),
    )
  }
}

function reporterFor(listenerRef: { readonly to: TestRunListener }): Reporter {
  return {
    onTestCaseResult(test) {
      const { state } = test.result()
      if (state === 'skipped' || state === 'pending') return
      // Later files may start real processes, where nothing would stop the same loop.
      if (toFailures(test).some(isRunaway) && !process.env.RAFT_RUNAWAYS)
        void test.project.vitest.cancelCurrentRun('test-failure')
      const durationMs = test.diagnostic()?.duration ?? 0
      const isExcused = state === 'passed' && test.meta().isExcused === true
      listenerRef.to.onTestEnd?.(
        test.fullName,
        state === 'passed',
        durationMs,
        isExcused,
      )
    },
    onTestCaseAnnotate(_test, annotation) {
      if (annotation.type !== SEEDS_DONE) return
      listenerRef.to.onSeedsDone?.(Number(annotation.message))
    },
    onUserConsoleLog: (log) => listenerRef.to.onPrint?.(log.content),
  }
}

/** Gets a part or an exercise ready to run, and returns its Vitest options. */
export function preparePart(root: string, part: string) {
  const folder = join(root, part)
  assertPathSupported('Vite', folder)
  if (!isExerciseOrPuzzle(part)) return configFor(folder)
  prepareCopy(root, part)
  return standaloneConfig(folder)
}

/**
 * Options for an exercise or puzzle, which is outside the repository's test projects.
 */
export function standaloneConfig(root: string, include?: string[]) {
  return { ...configFor(root, include), env: { RAFT_WORDING: 'any' } }
}

/** Avoids a config file and the default caches, which all write into node_modules. */
function configFor(root: string, include = ['test/**/*.test.ts']) {
  return {
    root,
    include,
    exclude: NOT_TESTS,
    config: false as const,
    pool: 'threads' as const,
    isolate: false,
    // A test runs here whatever its tags are, so they need no definitions.
    strictTags: false,
    cache: false as const,
    experimental: { fsModuleCache: true, fsModuleCachePath: cacheFolder('vitest') },
    testTimeout: TIMEOUT_MS,
    hookTimeout: TIMEOUT_MS,
  }
}

/** Matches vitest.config.ts. */
const TIMEOUT_MS = 120_000

export class LoadError extends Error {
  readonly errors: readonly SerializedError[]

  constructor(errors: readonly SerializedError[]) {
    super('the tests cannot be loaded')
    this.errors = errors
  }
}

/** The cached test list may be out of date, so collect the tests again. */
export class StaleTestListError extends Error {
  constructor() {
    super('the cached test list is stale')
  }
}

/** A file changed during the run. */
export class CancelledError extends Error {
  constructor() {
    super('the run was cancelled')
  }
}

/** Sorts by path, since Vitest lists modules in load order. */
function toTestFiles(modules: readonly TestModule[]): TestFile[] {
  const files = modules.map((module) => ({
    path: module.moduleId,
    tests: allTests(module).map(({ id, fullName, tags, location }) => ({
      id,
      name: fullName,
      tags,
      line: location?.line ?? 0,
    })),
  }))
  return files.sort((a, b) => a.path.localeCompare(b.path, 'en'))
}

function allTests(module: TestModule): TestCase[] {
  return [...module.children.allTests()]
}

export function failuresIn(module: TestModule): TestFailure[] {
  const errors = [...module.children.allSuites(), module]
    .flatMap((suite) => suite.errors())
    .map((error) => detachNote(error, module.meta()))
  return [...allTests(module).flatMap(toFailures), ...failuresOutsideTests(errors)]
}

function toFailures(test: TestCase): TestFailure[] {
  const { state, errors } = test.result()
  if (state !== 'failed') return []
  const meta = test.meta()
  const { seed = null, staleTimer, hasTimedOut } = meta
  return [
    {
      name: test.fullName,
      seed,
      errors: (errors ?? []).map((error) => detachNote(error, meta)),
      ...(staleTimer && { staleTimer }),
      ...(hasTimedOut && { hasTimedOut }),
    },
  ]
}

function detachNote(error: SerializedError, meta: TaskMeta): TestError {
  const message = withoutReplayNotes(error.message ?? '', meta)
  const replayNote = error.message?.slice(message.length)
  return replayNote ? { ...error, message, replayNote } : error
}

/** Reports errors that occurred outside any test, so that none goes unnoticed. */
function failuresOutsideTests(errors: readonly TestError[]): TestFailure[] {
  return errors.length === 0 ? [] : [{ name: OUTSIDE_TESTS, seed: null, errors }]
}
