/** Watches a run: logs each change, checks the invariants and keeps the first failure. */
import type { Logger } from 'pino'
import { violatedInvariant } from '../../base/testlog/invariants.ts'
import type { ChangeRecorder } from './change-recorder.ts'
import { type Clock, VirtualClock } from './clock.ts'
import { COVERAGE_OBSERVERS } from './coverage-goals.ts'
import { evidenceOf } from './evidence.ts'
import { InvariantChecker } from './invariants/checker.ts'
import { INVARIANTS } from './invariants/index.ts'
import {
  asViolation,
  type Invariant,
  InvariantViolation,
} from './invariants/invariant.ts'
import { SERVICE_INVARIANTS } from './invariants/services.ts'
import { NodeLogs } from './node-logs.ts'
import type { Part, Server } from './part.ts'
import type { NetworkNode } from './rpc-router.ts'
import { SetupError } from './setup-error.ts'
import type { SimulationOptions } from './simulation-options.ts'
import { SkippedRetries } from './skipped-retries.ts'
import type { AppliedEntry, ServerView } from './view.ts'

/** One incarnation of a server. */
export interface ServerNode<S = Server> extends NetworkNode {
  readonly server: S
  readonly view: ServerView
  /** Null if nothing is logged. */
  readonly recorder: ChangeRecorder | null
}

export class RunMonitor {
  readonly logger: Logger
  readonly nodeLogs: NodeLogs
  violation: InvariantViolation | null = null
  /** The first one, which ends the run even if the code that it interrupts catches it. */
  setupError: SetupError | null = null

  private readonly servers: readonly ServerNode[]
  private readonly invariants: readonly Invariant[]
  private readonly options: SimulationOptions<Server>
  private readonly checked: string[] = []
  private readonly isSimulated: boolean
  private retries = new SkippedRetries()
  private currentChecker: InvariantChecker | null = null
  private hasEnded = false

  /** @param servers the current incarnations, which the caller keeps up to date. */
  constructor(
    options: SimulationOptions<Server>,
    clock: Clock,
    servers: readonly ServerNode[],
  ) {
    const { part, except = [], logger } = options
    this.options = options
    this.servers = servers
    this.invariants = invariantsOf(part).filter(({ name }) => !except.includes(name))
    this.isSimulated = clock instanceof VirtualClock
    this.noteChecked()
    this.logger = logger(clock, this.checked)
    // In real time, the servers keep running after a violation.
    const isOver = () => this.hasEnded || (this.violation !== null && this.isSimulated)
    this.nodeLogs = new NodeLogs(this.logger, isOver)
  }

  /** Created on first use, so that a `watch` that throws fails the run like any hook. */
  get checker(): InvariantChecker {
    this.currentChecker ??= new InvariantChecker([
      ...this.invariants,
      ...COVERAGE_OBSERVERS,
    ])
    return this.currentChecker
  }

  afterEvent(id: number, { view, recorder }: ServerNode): void {
    if (!this.violation && !this.hasEnded) recorder?.catchUp()
    if (recorder) this.noteChecked(view)
    this.nodeLogs.flush()
    this.runCheck(() => this.checker.observe(id, view))
  }

  onApplied(id: number, { view, recorder }: ServerNode, entry: AppliedEntry): void {
    if (recorder) {
      this.noteChecked(view)
      this.retries.noteApplied(id, entry, view)
      recorder.noteApplied(entry.index, this.retries.skippedBy(id)[entry.index])
      this.nodeLogs.afterApply()
    }
    this.runCheck(
      () => this.checker.applied(id, view, entry),
      () => recorder?.recordApply(entry),
    )
  }

  onDenied(id: number, { view, trace }: ServerNode, index: number, term: number): void {
    this.runCheck(
      () => this.checker.denied(id, view, index, term),
      () => trace('note', `tells a client that entry ${index} was not done`, {}),
    )
  }

  onRestart(id: number): void {
    this.currentChecker?.restarted(id)
  }

  /** Makes the invariants forget everything that they have seen. */
  resetInvariants(): void {
    this.currentChecker = null
    this.retries = new SkippedRetries()
  }

  end(): void {
    if (!this.violation) this.recordUntraced()
    this.hasEnded = true
  }

  note(event: string, message: string, fields: object): void {
    this.nodeLogs.flush()
    this.logger.info({ event, ...fields }, message)
  }

  /**
   * Stores a failure, because in real time nothing catches errors from timers.
   *
   * @param logEvent logs the event that a violation interrupts.
   */
  runCheck(check: () => void, logEvent?: () => void): void {
    if (this.violation || this.setupError) return
    try {
      check()
    } catch (error) {
      if (error instanceof SetupError) this.setupError = error
      else if (error instanceof InvariantViolation) {
        logEvent?.()
        this.noteViolation(error)
      } else throw error
      if (this.isSimulated) throw error
    }
  }

  noteViolation(error: unknown): InvariantViolation {
    if (this.setupError) throw this.setupError
    if (error instanceof SetupError) throw error
    const violation = asViolation(error)
    if (this.violation) return violation
    this.recordUntraced()
    this.violation = violation
    const fields = {
      invariant: violatedInvariant(violation),
      evidence: evidenceOf(violation),
    }
    this.note('check', violation.message, fields)
    return violation
  }

  throwIfFailed(): void {
    const failure = this.setupError ?? this.violation
    if (failure) throw failure
  }

  /** Lists an invariant once the run has something for it to check. */
  private noteChecked(view: Partial<ServerView> = {}): void {
    const { part, size, lease: leases } = this.options
    const hasLog = part.submit !== undefined || part.clients !== undefined
    const used = {
      leases,
      takeSnapshot: view.snapshots?.lastIndex,
      members: (view.members?.length || size) !== size,
      sessions: view.lastExecution?.operation,
    }
    for (const { name, needs, ofLogs, isCoverage } of this.invariants) {
      const applies = !isCoverage && (hasLog || !ofLogs) && (!needs || used[needs])
      if (applies && !this.checked.includes(name)) this.checked.push(name)
    }
  }

  /** Catches up on an event that an error has interrupted. */
  private recordUntraced(): void {
    try {
      for (const node of this.servers)
        if (!node.machine.crashed) node.recorder?.catchUp()
      this.nodeLogs.flush()
    } catch {
      // The error may have left a server unreadable, and must not be masked.
    }
  }
}

function invariantsOf({ clients, rules }: Part): Invariant[] {
  return [...INVARIANTS, ...(clients ? SERVICE_INVARIANTS : []), ...(rules ?? [])]
}
