import type { Logger } from 'pino'
import { playTrace } from '../../model-check/trace-player.ts'
import { asException, evidenceOf } from '../../simulator/evidence.ts'
import { injectFault, retargetFault } from '../../simulator/faults/index.ts'
import { historyInvariants } from '../../simulator/history-invariants.ts'
import {
  type Clock,
  InvariantViolation,
  type Part,
  type Random,
  Simulation,
  silentLogger,
} from '../../simulator/index.ts'
import { asViolation } from '../../simulator/invariants/invariant.ts'
import { assertLinearizable, HistoryViolation } from '../../simulator/linearizable.ts'
import { SetupError } from '../../simulator/setup-error.ts'
import { ClientWorkload } from '../schedules/clients.ts'
import { describeStep } from '../schedules/describe.ts'
import { checkFrozenMinority } from '../schedules/frozen-minority.ts'
import { checkLostEntry } from '../schedules/lost-entry.ts'
import { timingOf } from '../schedules/mixed-timeouts.ts'
import type { Schedule, ScheduledFault } from '../schedules/schedule.ts'
import {
  type DirectoryStep,
  runDirectoryScenario,
} from '../storage/directory-scenario.ts'
import {
  assertDiskWritable,
  runWalScenario,
  withFileSteps,
} from '../storage/wal-scenario.ts'
import { Recovery } from './recovery.ts'
import { StormGuard } from './storm.ts'

export interface Violation {
  /** The name of the violated invariant. */
  readonly invariant: string
  readonly message: string
  readonly atMs: number
}

/** The client history, if it caused the violation. */
export type FailedHistory = HistoryViolation['checked'] | null

export interface ScheduleOutcome {
  readonly violation: Violation | null
  readonly seen: FailedHistory
  readonly simulatedMs: number
  /** The number of server events. Invariants were checked after each. */
  readonly events: number
  /** Where a server threw, if that ended the run. */
  readonly stack?: string | undefined
  /** The error behind the violation, which has its evidence. */
  readonly error?: unknown
  /** The invariants that the clients' history left undecided. */
  readonly unchecked?: readonly string[]
}

type CreateLogger = (clock: Clock, checked: readonly string[]) => Logger

/** Runs a schedule deterministically. @throws SetupError */
export async function runSchedule(
  part: Part,
  schedule: Schedule,
  createLogger: CreateLogger = () => silentLogger,
): Promise<ScheduleOutcome> {
  try {
    return await executeSchedule(part, schedule, createLogger)
  } catch (error) {
    // The grader supplies the test setup, so only the submission can be at fault.
    if (!(error instanceof SetupError && process.env.RAFT_GRADE_SECONDS)) throw error
    return outcomeOf({ error }, 0, 0)
  }
}

async function executeSchedule(
  part: Part,
  schedule: Schedule,
  createLogger: CreateLogger,
): Promise<ScheduleOutcome> {
  const { story: trace, servers } = schedule
  if (trace) {
    const { error, atMs } = playTrace(part, { servers, scenes: trace }, createLogger)
    return outcomeOf(error === undefined ? null : { error }, atMs, trace.length)
  }
  watchUncaughtErrors()
  try {
    const run = new ScheduleRun(part, schedule, createLogger)
    const failure =
      (await run.run()) ?? fileFailure(part, schedule) ?? (await uncaughtFailure())
    const { clock, history } = run.simulation
    const isDecided = failure ? {} : historyInvariants(history.clients.rows)
    const unchecked = Object.keys(isDecided).filter((name) => !isDecided[name])
    return { ...outcomeOf(failure, clock.now(), run.events), unchecked }
  } finally {
    unwatchUncaughtErrors()
  }
}

/** Whatever was thrown, and when, if not at the end of the run. */
interface Failure {
  readonly error: unknown
  readonly atMs?: number
  /** Follows the error's message. */
  readonly origin?: string
}

function outcomeOf(
  failure: Failure | null,
  simulatedMs: number,
  events: number,
): ScheduleOutcome {
  if (!failure) return { violation: null, seen: null, simulatedMs, events }
  const { error, atMs = simulatedMs, origin = '' } = failure
  const { invariant, message } = asViolation(error)
  const stack =
    error instanceof InvariantViolation ? null : (error as Error | null)?.stack
  return {
    violation: { invariant, message: message + origin, atMs },
    seen: error instanceof HistoryViolation ? error.checked : null,
    simulatedMs,
    events,
    error,
    ...(stack && { stack }),
  }
}

/** Errors that a part throws outside virtual time, where nothing catches them. */
const uncaughtErrors: unknown[] = []
const recordUncaught = (error: unknown) => void uncaughtErrors.push(error)
let watcherCount = 0

/** Starts collecting uncaught errors in this thread, even between schedules. */
export function watchUncaughtErrors(): void {
  watcherCount += 1
  if (watcherCount > 1) return
  process.on('unhandledRejection', recordUncaught)
  process.on('uncaughtException', recordUncaught)
}

function unwatchUncaughtErrors(): void {
  watcherCount -= 1
  if (watcherCount > 0) return
  process.off('unhandledRejection', recordUncaught)
  process.off('uncaughtException', recordUncaught)
}

async function uncaughtFailure(): Promise<Failure | null> {
  // Let Node report unhandled rejections and fire any real timers that are due.
  await new Promise((resolve) => setImmediate(resolve))
  const [error] = uncaughtErrors.splice(0)
  if (error === undefined) return null
  const origin = '; in an unhandled promise or a real timer'
  return { error: asException(error), origin }
}

/**
 * File tests simulate fsync, but they need the real lock addon (see a part's platform.ts).
 * Only the message says that it is missing: a `StorageError` keeps nothing else, and
 * exercise folders have their own copy of that code.
 *
 * @throws a system error, as for a full disk, if `failure` says that it did not load.
 */
function throwIfLocksUnavailable(failure: string): void {
  const [reason] = /file locks are unavailable.*/.exec(failure) ?? []
  if (!reason) return
  const hint = 'To explore without real files, pass --faults a list without "file"'
  throw Object.assign(new Error(`${reason}. ${hint}`), { syscall: 'dlopen' })
}

/** File tests take no simulated time. */
function fileFailure(part: Part, schedule: Schedule): Failure | null {
  const { file, folder, durationMs } = schedule
  const { openFile, openFolder } = part.storage ?? {}
  let steps: readonly DirectoryStep[] = []
  try {
    if (file && openFile) runWalScenario(openFile, file)
    steps = folder?.steps ?? []
    if (folder && openFolder) runDirectoryScenario(openFolder, folder)
    return null
  } catch (error) {
    // On a full disk every part loses data, so don't blame the part.
    assertDiskWritable()
    throwIfLocksUnavailable(asViolation(error).message)
    const details = evidenceOf(error).flatMap((each) =>
      'steps' in each ? each.steps : [],
    )
    withFileSteps(error, [...steps.map(describeStep), ...details])
    return { error, atMs: durationMs }
  }
}

/** Servers that cause more events than this are considered livelocked. */
const MAX_EVENTS = 20_000
const MAX_EVENTS_PER_MS = 20
/** How much of such a storm the timeline describes. */
const STORM_SAMPLE_MS = 200

/** One execution of a schedule. Unlike `runSchedule`, it leaves `process` alone. */
export class ScheduleRun {
  readonly simulation: Simulation
  events = 0
  private readonly schedule: Schedule
  private readonly recovery: Recovery
  private readonly clients: ClientWorkload
  private readonly stormGuard: StormGuard
  /** Functions that end the active faults, oldest first. */
  private readonly activeFaults = new Map<ScheduledFault, () => void>()
  private commandCount = 0
  /** The number of requests sent. */
  private requestsSent = 0

  constructor(part: Part, schedule: Schedule, createLogger: CreateLogger) {
    this.schedule = schedule
    this.simulation = new Simulation({
      part,
      size: schedule.servers,
      seed: schedule.seed,
      timing: (id, restarts) => timingOf(schedule, id, restarts),
      lease: schedule.lease,
      logger: createLogger,
      luck: (random) => this.quantizeTimeouts(random),
      onEvent: () => this.countEvent(),
      onSend: (rpc) => {
        this.requestsSent += 1
        this.recovery.noteSent(rpc)
        this.stormGuard.noteSent(rpc)
      },
    })
    this.recovery = new Recovery(this.simulation, this.activeFaults)
    this.clients = new ClientWorkload(this.simulation)
    this.stormGuard = new StormGuard(this.simulation)
  }

  async run(): Promise<Failure | null> {
    const { simulation } = this
    try {
      simulation.startAll()
      for (const { atMs, act } of this.timedActions()) {
        await simulation.sleep(atMs - simulation.clock.now())
        act()
      }
      this.clients.stop()
      await this.recovery.run(this.commandCount)
      await this.clients.end()
      if (this.schedule.freezes)
        await checkFrozenMinority(simulation, this.schedule.freezes)
      simulation.audit()
      assertLinearizable(simulation.history.clients.rows)
      if (this.schedule.forgets)
        await checkLostEntry(simulation, () => this.requestsSent)
      return null
    } catch (error) {
      simulation.noteViolation(error)
      return { error }
    } finally {
      simulation.end()
    }
  }

  private timedActions(): { atMs: number; act: () => void }[] {
    const { faults, commandsAtMs, clients = [], durationMs } = this.schedule
    const timedActions = [
      ...faults.map((fault) => ({
        atMs: fault.atMs,
        act: () => this.startFault(fault),
      })),
      ...commandsAtMs.map((atMs) => ({ atMs, act: () => this.submitToAll() })),
      ...clients.map((client) => ({
        atMs: client.startsAtMs,
        act: () => this.clients.start(client),
      })),
      { atMs: durationMs, act: () => {} },
    ]
    return timedActions.sort((a, b) => a.atMs - b.atMs)
  }

  private quantizeTimeouts(random: Random): Random {
    const { timeouts } = this.schedule
    if (timeouts === 0) return random
    return () => {
      const value = random()
      return this.recovery.hasBegun ? value : Math.floor(value * timeouts) / timeouts
    }
  }

  /** Submits a distinct command to each server, like a client with no known leader. */
  private submitToAll(): void {
    this.commandCount += 1
    const { commandLength = 0 } = this.schedule
    for (const id of this.simulation.ids) {
      const command = `${this.commandCount}.${id}`.padEnd(commandLength, '.')
      if (this.simulation.machine(id).isUp) this.simulation.submit(id, command)
    }
  }

  private startFault(fault: ScheduledFault): void {
    const undo = injectFault(
      this.simulation,
      fault.fromLeader ? this.relativeToLeader(fault) : fault,
    )
    if (!undo) return
    const endFault = () => {
      if (this.activeFaults.delete(fault)) undo()
    }
    this.activeFaults.set(fault, endFault)
    if (fault.forMs !== undefined)
      this.simulation.clock.setTimeout(endFault, fault.forMs)
  }

  private relativeToLeader(fault: ScheduledFault): ScheduledFault {
    const leader = this.simulation.leader() ?? 0
    return retargetFault(fault, (id) => (id + leader) % this.schedule.servers)
  }

  private countEvent(): void {
    this.events += 1
    const limit = MAX_EVENTS + MAX_EVENTS_PER_MS * this.simulation.clock.now()
    if (this.events <= limit) return
    throw new InvariantViolation(
      'Bounded Work',
      `the servers handled ${this.events} messages and timers without settling down`,
      {
        kind: 'stall',
        since: this.simulation.clock.now() - STORM_SAMPLE_MS,
        missing: 'the servers never settled down',
      },
    )
  }
}
