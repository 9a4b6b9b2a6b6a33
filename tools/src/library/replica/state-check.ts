/**
 * Compares the replicas' states, as etcd's corruption check does. A replica logs a check
 * after it starts, and every few seconds while its state changes. Each replica hashes its
 * state at that entry and logs the hash, so all of them reach the verdict.
 */
import type { Logger } from 'pino'
import type { Clock } from '../../../../part7/src/messages.ts'
import { hashState, type StateHash } from './hash.ts'
import type { CheckEntry, HashReport, StoreEvents } from './machine-store.ts'
import { findUnstorable } from './plain-data.ts'
import { nameServers, type Tally, tally } from './tally.ts'
import { describeThrown } from './thrown.ts'
import { GUIDE, type Trust } from './trust.ts'
import type { Warnings } from './warnings.ts'

const INTERVAL_MS = 3_000
/** A slow hash lengthens the interval to this many times its duration, a failed one more. */
const PAUSE_FACTOR = 50
const FAILED_PAUSE_FACTOR = 200
/** Hashing has just blocked the event loop, so a verdict lets the heartbeats go first. */
const VERDICT_DELAY_MS = 50
/** How long a verdict waits for members that may be down. */
const GRACE_MS = 2_000
/** How many checks still accept a lagging member's hash. */
const MAX_OPEN_CHECKS = 16

const CHANGED_OUTSIDE = "this server's state changed outside `apply`, as by a timer"
const CAUSES =
  'Usually `apply` was edited, or depends on something outside the state. The majority ' +
  `may be the wrong side. ${GUIDE}`

export interface StateCheckOptions {
  readonly id: number
  readonly clock: Clock
  readonly events: StoreEvents
  readonly warnings: Warnings
  readonly trust: Trust
  readonly logger: Pick<Logger, 'info'>
  /** How long hashing may block the event loop. */
  readonly budgetMs: number
  readonly state: () => object
  readonly memberIds: () => readonly number[]
  /** Makes one attempt, and resolves to whether the entry is known to be committed. */
  readonly propose: (entry: CheckEntry) => Promise<boolean>
  /** Does nothing unless this server leads. */
  readonly transferLeadership: (to: number) => void
}

interface Check {
  /** By server ID. */
  readonly reports: Map<number, HashReport>
  timer: unknown
}

export class StateCheck {
  isRunning = false
  private readonly options: StateCheckOptions
  /** By the index of their entries, in order. */
  private readonly checks = new Map<number, Check>()
  private isStopping = false
  private timer: unknown
  private intervalMs = INTERVAL_MS
  /** Null if hashing gave up. */
  private latest: StateHash | null = null
  /** Why it gave up. Each reason is reported once in a row. */
  private obstacle: 'time' | 'error' | null = null
  private hasAppliedSince = true
  private hasChangedOutside = false
  /** Set while a turn of the event loop is hashing, since one turn can hold many checks. */
  private deadline: number | null = null
  /** The hash that the others know of. */
  private checkedHash: string | undefined
  private unsentReport: HashReport | undefined
  /** The last check in which this server was in a majority, or outvoted by one. */
  private lastDecided = 0
  private mismatch: { readonly index: number; readonly ids: number[] } | null = null

  constructor(options: StateCheckOptions) {
    this.options = options
    options.events.on('change', () => (this.hasAppliedSince = true))
    options.events.on('check', (index, { report }) => {
      if (report) this.addReport(report)
      else if (this.isRunning) this.beginCheck(index)
    })
    options.trust.on('cleared', () => {
      // The log has no hash of ours yet.
      this.checkedHash = undefined
      if (this.isRunning) this.scheduleTick(0)
    })
  }

  /** The number of values in the state, or null if it's unknown or in dispute. */
  get trustedSize(): number | null {
    return this.mismatch ? null : (this.latest?.size ?? null)
  }

  get isTooSlow(): boolean {
    return this.obstacle === 'time'
  }

  /** For a replica that is stopping. @returns the ms that a hash takes, or null if it fails. */
  dropTimeLimit(): number | null {
    const startedAt = performance.now()
    this.isStopping = true
    return this.hash() ? performance.now() - startedAt : null
  }

  /** Call this once the replica has caught up. Earlier checks are the replay's. */
  start(): void {
    this.isRunning = true
    this.tick()
  }

  stop(): void {
    this.isRunning = false
    this.options.clock.clearTimeout(this.timer)
    for (const index of this.checks.keys()) this.closeCheck(index)
  }

  /** Hashing first keeps an idle log from growing. */
  private tick(): void {
    const hash = this.hash()?.hash
    this.scheduleTick()
    if (hash && hash !== this.checkedHash) void this.propose({})
  }

  /** With jitter, one replica's check usually serves them all. */
  private scheduleTick(delayMs = this.intervalMs): void {
    const { clock } = this.options
    clock.clearTimeout(this.timer)
    this.timer = clock.setTimeout(() => this.tick(), delayMs * (1 + Math.random() / 3))
  }

  private hash(): StateHash | null {
    const { clock, budgetMs } = this.options
    const before = this.hasAppliedSince ? null : this.latest
    if (this.deadline === null) clock.setTimeout(() => this.endTurn(), 0)
    if (before && (this.deadline !== null || this.isStopping)) return before
    const startedAt = performance.now()
    const cpuBefore = process.cpuUsage()
    this.deadline ??= startedAt + budgetMs
    const latest = this.tryHashing(this.isStopping ? Infinity : this.deadline)
    const factor = latest ? PAUSE_FACTOR : FAILED_PAUSE_FACTOR
    // A stalled process says nothing about the state's size.
    const cpuMs = process.cpuUsage(cpuBefore).user / 1000
    const tookMs = Math.min(cpuMs, performance.now() - startedAt)
    this.intervalMs = Math.max(INTERVAL_MS, factor * tookMs)
    if (before && latest && before.canonical !== latest.canonical)
      this.hasChangedOutside = true
    this.hasAppliedSince = false
    this.latest = latest
    return latest
  }

  private tryHashing(deadline: number): StateHash | null {
    const { budgetMs, state, logger } = this.options
    const giveUp = (reason: string) =>
      logger.info(`giving up on a state check, since ${reason}; trying again later`)
    try {
      const hash = hashState(state(), deadline)
      if (!hash && this.obstacle !== 'time')
        giveUp(
          `hashing takes over ${Math.round(budgetMs)} ms and could cause an election`,
        )
      this.obstacle = hash ? null : 'time'
      return hash
    } catch (error) {
      if (this.obstacle !== 'error' && !this.warnIfUnstorable())
        giveUp(`hashing threw "${describeThrown(error)}"`)
      this.obstacle = 'error'
      return null
    }
  }

  private warnIfUnstorable(): boolean {
    const { warnings, state } = this.options
    let problem: string | null
    try {
      problem = findUnstorable(state(), 'state')
    } catch (error) {
      problem = `reading the state threw "${describeThrown(error)}"`
    }
    if (problem) warnings.warn('unstorable state', `snapshots will fail: ${problem}`)
    return problem !== null
  }

  private endTurn(): void {
    const report = this.unsentReport
    this.deadline = null
    this.unsentReport = undefined
    // A doubtful hash would be evidence against the right state.
    if (report && this.isRunning && this.options.trust.isTrusted)
      void this.propose({ report })
  }

  /** After a failure, as in a failover, we soon ask for a new check. */
  private async propose(entry: CheckEntry): Promise<void> {
    if ((await this.options.propose(entry)) || !this.isRunning) return
    this.checkedHash = undefined
    this.scheduleTick(this.intervalMs / 4)
  }

  private beginCheck(index: number): void {
    const { id, trust } = this.options
    this.checks.set(index, { reports: new Map(), timer: null })
    for (const oldest of [...this.checks.keys()].slice(0, -MAX_OPEN_CHECKS))
      this.closeCheck(oldest)
    const own = this.hash()
    this.scheduleTick()
    this.checkedHash = own?.hash
    if (!own) return
    const { hash, canonical } = own
    const isAccepted = trust.isAccepted || undefined
    this.unsentReport = { check: index, server: id, hash, canonical, isAccepted }
    this.addReport(this.unsentReport)
  }

  private closeCheck(index: number): void {
    this.options.clock.clearTimeout(this.checks.get(index)?.timer)
    this.checks.delete(index)
  }

  private addReport(report: HashReport): void {
    const { id, clock, memberIds } = this.options
    const { check: index, server } = report
    const check = this.checks.get(index)
    if (!check || check.reports.has(server)) return
    const { reports } = check
    reports.set(server, report)
    const result = tally([...reports.values()], id, memberIds())
    if (result.sides.length > 1 && index >= (this.mismatch?.index ?? 0))
      this.mismatch = { index, ids: [...reports.keys()] }
    this.updateTrust(index, result)
    const isComplete = memberIds().every((each) => reports.has(each))
    if (isComplete)
      for (const earlier of this.checks.keys())
        if (earlier < index) this.closeCheck(earlier)
    clock.clearTimeout(check.timer)
    const delayMs = isComplete ? VERDICT_DELAY_MS : GRACE_MS
    check.timer = clock.setTimeout(() => this.conclude(index, result), delayMs)
  }

  /** This doesn't wait for the other members, since any result until then may be wrong. */
  private updateTrust(index: number, result: Tally): void {
    if (index < this.lastDecided) return
    if (result.isInMajority || result.outvoting.length > 0) this.lastDecided = index
    this.options.trust.noteCheck(index, result)
  }

  private conclude(index: number, { sides, outvoting }: Tally): void {
    const { warnings, memberIds, logger, transferLeadership } = this.options
    // Since it could be hashed, the state is small enough for this.
    if (this.latest) this.warnIfUnstorable()
    const { mismatch } = this
    if (sides.length > 1) this.onMismatch(sides)
    else if (mismatch) {
      const isMissing = (id: number) =>
        memberIds().includes(id) && !sides[0]?.includes(id)
      if (index < mismatch.index || mismatch.ids.some(isMissing)) return
      this.mismatch = null
      warnings.clear('states differ')
      logger.info(`the replicas' states match again at entry ${index}`)
    } else if (this.hasChangedOutside)
      warnings.warn(
        'outside change',
        `${CHANGED_OUTSIDE}; a restart may undo it. ${GUIDE}`,
      )
    // Results and snapshots come from the leader.
    if (outvoting[0] !== undefined) transferLeadership(outvoting[0])
  }

  private onMismatch(sides: Tally['sides']): void {
    const { warnings, trust } = this.options
    const { hasChangedOutside } = this
    this.hasChangedOutside = false
    // A wrong replica has said so already.
    if (trust.whyNoResults() && !hasChangedOutside) return
    const names = sides.map(nameServers).join(' versus ')
    const cause = hasChangedOutside ? `, and ${CHANGED_OUTSIDE}` : ''
    warnings.warn(
      'states differ',
      `the replicas' states differ (${names})${cause}. ${CAUSES}`,
    )
  }
}
