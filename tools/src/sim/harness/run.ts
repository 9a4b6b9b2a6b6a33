import { basename, dirname, isAbsolute } from 'node:path'
import { type DestinationStream, type Logger, pino } from 'pino'
import { expect } from 'vitest'
import { writableFolder } from '../../base/cli/files/writable.ts'
import { dotestCommand, quoteTestName, relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { violatedInvariant } from '../../base/testlog/invariants.ts'
import { silentLogger } from '../../base/testlog/logger.ts'
import { logTestEnd, logTestStart } from '../../base/testlog/test-markers.ts'
import {
  captureConsole,
  learnerLogger,
  releaseConsole,
} from '../diagnose/learner-log.ts'
import type { Clock } from '../simulator/clock.ts'
import { evidenceOf } from '../simulator/evidence.ts'
import { InvariantViolation } from '../simulator/invariants/invariant.ts'
import type { Random } from '../simulator/random.ts'
import type { Attempt } from './attempts.ts'
import { currentAttempt, currentSuite, failureIn, failureOf } from './current-test.ts'
import { listFailures } from './failures.ts'
import { readSettings } from './settings.ts'
import type { StepRecorder } from './steps/recorder.ts'

declare global {
  /** The current test's recorder. It exists only while a test log is being written. */
  var __raftSteps: StepRecorder | undefined
}

export const settings = readSettings(process.env)

const logDestination: DestinationStream | null =
  settings.logFile === null
    ? null
    : pino.destination({ dest: settings.logFile, append: true, sync: true, mkdir: true })

/** The names in the log of the runs that have yet to end. */
const openRuns = new Set<string>()

export type NetworkKind = 'simulated' | 'grpc'

/** One run of a test with one seed. Manages its test log and its replay command. */
export class TestRun {
  readonly seed: number
  readonly network: NetworkKind
  /** The command that replays this run. */
  readonly replay: string
  /** The directory for generated pages, next to the test log. */
  readonly outDir: string
  private readonly clusterSize: number
  private readonly isScripted: boolean
  private readonly hasMachines: boolean
  private readonly attempt: Attempt | undefined = currentAttempt()
  /** Outside a test, this is the name of the suite or the file. */
  private readonly testName: string
  private logName = ''
  private readonly steps = globalThis.__raftSteps
  private readonly part: string
  private logger: Logger = silentLogger
  private clock: Pick<Clock, 'now'> | null = null
  private startedAt = 0
  private ended = false
  /** A violation that `check` threw. The test may have expected it. */
  private violation: InvariantViolation | null = null
  /** The invariants that have passed `check`, and whether it could decide each. */
  private readonly passed: Record<string, boolean> = {}
  private watched: readonly string[] = []

  /**
   * @param options.isScripted the test plays the server's peers, as a rule test does.
   * @param options.hasMachines the log numbers machines, which may run any server.
   */
  constructor(options: {
    size: number
    seed?: number
    network?: NetworkKind
    isScripted?: boolean
    hasMachines?: boolean
  }) {
    const test = this.attempt?.test
    const name = (test ?? currentSuite())?.fullTestName ?? ''
    const file = test?.file.filepath ?? expect.getState().testPath ?? ''
    this.clusterSize = options.size
    this.isScripted = options.isScripted ?? false
    this.hasMachines = options.hasMachines ?? false
    this.seed = options.seed ?? settings.seed ?? 1
    this.network = options.network ?? settings.network
    this.testName = name || basename(file)
    this.part = partNameForDirectory(partDirectory(file))
    this.replay = this.replayCommand(name)
    this.outDir = settings.logFile
      ? dirname(settings.logFile)
      : writableFolder('timelines')
  }

  /** The title for generated pages. */
  get title(): string {
    return `${this.part}: ${this.testName}, seed ${this.seed}`
  }

  /**
   * Starts the test log, with timestamps from the cluster's clock.
   *
   * @param checked the invariants that the simulator checks after every event.
   */
  start(clock: Pick<Clock, 'now'>, checked?: readonly string[]): Logger {
    this.clock = clock
    this.watched = checked ?? []
    this.startedAt = clock.now()
    if (logDestination) {
      this.logName = claimLogName(this.testName)
      const [test, isRealTime] = [this.logName, this.network === 'grpc']
      const withSteps = (destination: DestinationStream) =>
        this.steps?.log.attach({ destination, test, clock, isRealTime }) ?? destination
      this.logger = learnerLogger(logDestination, test, clock, withSteps)
      captureConsole(this.logger)
      // If a server throws as it starts, there is no harness to end the run.
      const [attempt, cleanups] = [this.attempt, globalThis.__raftAttempts?.cleanups]
      attempt?.test.context.onTestFinished(() => this.end(failureOf(attempt)))
      if (attempt) attempt.endRun = (error) => this.end(error)
      else cleanups?.push(async (file) => this.end(failureIn(file)))
    }
    const { part, seed, network, clusterSize: servers, replay } = this
    const scripted = this.isScripted || undefined
    const machines = this.hasMachines || undefined
    const fields = { part, seed, network, servers, replay, scripted, machines, checked }
    logTestStart(this.logger, fields)
    return this.logger
  }

  /** Says in the log how the test is about to violate these invariants on purpose. */
  expectViolations(expects: readonly string[], reason: string): void {
    this.logger.info({ event: 'note', expects }, reason)
  }

  /** Runs a check of these invariants. If it throws and yet the test passes, the log says so. */
  check(invariant: () => void, isDecided: Record<string, boolean> = {}): void {
    try {
      invariant()
      Object.assign(this.passed, isDecided)
    } catch (error) {
      if (error instanceof InvariantViolation) this.violation ??= error
      throw error
    }
  }

  /**
   * Ends the test log, with any error and the URL of its client history's page.
   *
   * @param shutdownError what the final checks threw, if it may not be the first error.
   */
  end(error: unknown, history?: string, shutdownError: unknown = null): void {
    if (!this.clock || this.ended) return
    this.ended = true
    openRuns.delete(this.logName)
    releaseConsole()
    this.steps?.log.detach()
    if (error === null && this.violation) {
      const invariant = violatedInvariant(this.violation)
      const evidence = evidenceOf(this.violation)
      this.logger.info({ event: 'check', invariant, evidence }, this.violation.message)
    }
    const { attempt, steps, passed } = this
    const [main, ...others] =
      error === null
        ? []
        : listFailures(attempt, [error, shutdownError], steps?.softLines)
    logTestEnd(this.logger, this.clock.now() - this.startedAt, main?.fields ?? null, {
      ...main?.fields,
      evidence: evidenceOf(main?.error),
      history,
      checked: [...this.watched, ...Object.keys(passed).filter((name) => passed[name])],
      unchecked: Object.keys(passed).filter((name) => !passed[name]),
      ...(others.length > 0 && { others: others.map(({ fields }) => fields) }),
      isSkipped: attempt?.test.result?.state === 'skip',
    })
  }

  private replayCommand(pattern: string): string {
    // dotest.sh runs only the parts. Vitest joins a suite's name and a test's with a space.
    if (this.part === 'server') {
      const name = quoteTestName(pattern.replaceAll(' > ', ' '))
      return `RAFT_SEED=${this.seed} npm test -- server/ -t ${name}`
    }
    const network = this.network === 'grpc' ? ' --network grpc' : ''
    const variables = [
      settings.unreliableRpc ? 'RAFT_UNRELIABLE_RPC=1' : '',
      settings.forceMoreReelections ? 'RAFT_FORCE_MORE_REELECTION=1' : '',
    ]
    return dotestCommand(
      `${this.part} ${quoteTestName(pattern)} --seed ${this.seed}${network}`,
      variables.filter(Boolean),
    )
  }
}

/** A log tells runs apart by name, so two that overlap can't have the same one. */
function claimLogName(testName: string): string {
  let name = testName
  for (let n = 2; openRuns.has(name); n += 1) name = `${testName} (${n})`
  openRuns.add(name)
  return name
}

/** The part that a test file belongs to, however deep in `test` the file is. */
export function partDirectory(testFile: string): string {
  return /^(.*)\/test\//.exec(testFile)?.[1] ?? dirname(dirname(testFile))
}

/** A part's name on the command line. For a reader's own part, it is a longer path. */
function partNameForDirectory(directory: string): string {
  const path = relativePath(ROOT, directory)
  return path.startsWith('..') || isAbsolute(path) ? basename(directory) : path
}

/** Implements RAFT_FORCE_MORE_REELECTION: a third of all timeouts are the minimum. */
export function forceMoreReelections(random: Random): Random {
  return () => (random() < 1 / 3 ? 0 : random())
}
