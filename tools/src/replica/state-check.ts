/**
 * Compares the replicas' states, as etcd's corruption check does. A replica logs a check
 * after it starts, and every few seconds while its state changes. Each replica hashes its
 * state at that entry and logs the hash, so all of them reach the verdict.
 *
 * Nobody stops on a mismatch: the minority may have the only correct copy, and a harmless
 * rolling deploy can also differ for a while.
 */
import type { Logger } from 'pino'
import type { Clock } from '../../../part7/src/messages.ts'
import { hashState, type StateHash } from './hash.ts'
import type { CheckEntry, StoreEvents } from './machine-store.ts'
import { findUnstorable } from './plain-data.ts'
import { describeThrown } from './thrown.ts'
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

const CHANGED_OUTSIDE =
  "this server's state changed outside `apply`, as by a query that calls `sort`, or by " +
  'a timer'
const GUIDE = 'See "When replicas disagree" in docs/replica.md'
const RECOVERY =
  'Usually `apply` was edited, a query changes the state, or `apply` depends on ' +
  'something outside it. The majority may be the wrong side. Stop the servers and copy ' +
  'their directories. Then fix the code, so that old commands do what they first did ' +
  '(new behavior needs a new command), and start them again. If this warning returns, ' +
  'a snapshot holds the damage: take a `backup` of a server that is right and ' +
  "`restore` it, or delete every directory if you don't need the data. " +
  GUIDE

export interface StateCheckOptions {
  readonly id: number
  readonly clock: Clock
  readonly events: StoreEvents
  readonly warnings: Warnings
  readonly logger: Pick<Logger, 'info'>
  /** How long hashing may block the event loop. */
  readonly budgetMs: number
  readonly state: () => object
  readonly memberIds: () => readonly number[]
  /** Makes one attempt, and resolves to whether the entry is known to be committed. */
  readonly propose: (entry: CheckEntry) => Promise<boolean>
  /** Does nothing unless this server leads. */
  readonly handOver: (to: number) => void
}

interface Check {
  /** By server ID. */
  readonly hashes: Map<number, string>
  timer: unknown
}

export class StateCheck {
  private readonly options: StateCheckOptions
  /** By the index of their entries, in order. */
  private readonly checks = new Map<number, Check>()
  private isRunning = false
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
  private unsentReport: CheckEntry['report']
  private mismatch: { readonly index: number; readonly ids: number[] } | null = null

  constructor(options: StateCheckOptions) {
    this.options = options
    options.events.on('change', () => (this.hasAppliedSince = true))
    options.events.on('check', (index, { report }) => {
      if (report) this.addHash(report.check, report.server, report.hash)
      else if (this.isRunning) this.beginCheck(index)
    })
  }

  /** The number of values in the state, or null if it's unknown or in dispute. */
  get trustedSize(): number | null {
    return this.mismatch ? null : (this.latest?.size ?? null)
  }

  /** Call this once the replica has caught up, so that old hashes never judge new code. */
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
    const hash = this.hash()
    this.scheduleTick()
    if (hash && hash !== this.checkedHash) void this.propose({})
  }

  /** With jitter, one replica's check usually serves them all. */
  private scheduleTick(delayMs = this.intervalMs): void {
    const { clock } = this.options
    clock.clearTimeout(this.timer)
    this.timer = clock.setTimeout(() => this.tick(), delayMs * (1 + Math.random() / 3))
  }

  private hash(): string | undefined {
    const { clock, budgetMs } = this.options
    const before = this.hasAppliedSince ? null : this.latest
    if (before && this.deadline !== null) return before.hash
    if (this.deadline === null) clock.setTimeout(() => this.endTurn(), 0)
    const startedAt = performance.now()
    const cpuBefore = process.cpuUsage()
    this.deadline ??= startedAt + budgetMs
    const latest = this.tryHashing(this.deadline)
    const factor = latest ? PAUSE_FACTOR : FAILED_PAUSE_FACTOR
    // A stalled process says nothing about the state's size.
    const cpuMs = process.cpuUsage(cpuBefore).user / 1000
    const tookMs = Math.min(cpuMs, performance.now() - startedAt)
    this.intervalMs = Math.max(INTERVAL_MS, factor * tookMs)
    if (before && latest && before.hash !== latest.hash) this.hasChangedOutside = true
    this.hasAppliedSince = false
    this.latest = latest
    return latest?.hash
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
    if (report && this.isRunning) void this.propose({ report })
  }

  /** After a failure, as in a failover, we soon ask for a new check. */
  private async propose(entry: CheckEntry): Promise<void> {
    if ((await this.options.propose(entry)) || !this.isRunning) return
    this.checkedHash = undefined
    this.scheduleTick(this.intervalMs / 4)
  }

  private beginCheck(index: number): void {
    const { id } = this.options
    this.checks.set(index, { hashes: new Map(), timer: null })
    for (const oldest of [...this.checks.keys()].slice(0, -MAX_OPEN_CHECKS))
      this.closeCheck(oldest)
    const hash = this.hash()
    this.scheduleTick()
    this.checkedHash = hash
    if (!hash) return
    this.unsentReport = { check: index, server: id, hash }
    this.addHash(index, id, hash)
  }

  private closeCheck(index: number): void {
    this.options.clock.clearTimeout(this.checks.get(index)?.timer)
    this.checks.delete(index)
  }

  private addHash(index: number, server: number, hash: string): void {
    const { clock, memberIds } = this.options
    const check = this.checks.get(index)
    if (!check || check.hashes.has(server)) return
    const { hashes } = check
    hashes.set(server, hash)
    if (new Set(hashes.values()).size > 1 && index >= (this.mismatch?.index ?? 0))
      this.mismatch = { index, ids: [...hashes.keys()] }
    const isComplete = memberIds().every((id) => hashes.has(id))
    if (isComplete)
      for (const earlier of this.checks.keys())
        if (earlier < index) this.closeCheck(earlier)
    clock.clearTimeout(check.timer)
    const delayMs = isComplete ? VERDICT_DELAY_MS : GRACE_MS
    check.timer = clock.setTimeout(() => this.conclude(index, hashes), delayMs)
  }

  private conclude(index: number, hashes: ReadonlyMap<number, string>): void {
    const { warnings, memberIds, logger } = this.options
    // Since it could be hashed, the state is small enough for this.
    if (this.latest) this.warnIfUnstorable()
    const ids = [...hashes.keys()].sort((a, b) => a - b)
    const sides = [...new Set(ids.map((id) => hashes.get(id)))]
      .map((hash) => ids.filter((id) => hashes.get(id) === hash))
      .sort((a, b) => b.length - a.length)
    const { mismatch } = this
    if (sides.length > 1) this.onMismatch(sides)
    else if (mismatch) {
      const isMissing = (id: number) => memberIds().includes(id) && !hashes.has(id)
      if (index < mismatch.index || mismatch.ids.some(isMissing)) return
      this.mismatch = null
      warnings.clear('states differ')
      logger.info(`the replicas' states match again at entry ${index}`)
    } else if (this.hasChangedOutside)
      warnings.warn(
        'outside change',
        `${CHANGED_OUTSIDE}; a restart may undo it. ${GUIDE}`,
      )
  }

  /** @param sides the servers that share a state, largest group first. */
  private onMismatch(sides: readonly number[][]): void {
    const { id, warnings, memberIds, handOver } = this.options
    const names = sides.map(
      (ids) => `server${ids.length > 1 ? 's' : ''} ${ids.join(', ')}`,
    )
    const cause = this.hasChangedOutside ? `, and ${CHANGED_OUTSIDE}` : ''
    this.hasChangedOutside = false
    warnings.warn(
      'states differ',
      `the replicas' states differ (${names.join(' versus ')})${cause}. ${RECOVERY}`,
    )
    // Results and snapshots come from the leader.
    const members = memberIds()
    const largest = sides[0]?.filter((each) => members.includes(each)) ?? []
    const isOutvoted = !largest.includes(id) && 2 * largest.length > members.length
    if (isOutvoted) handOver(largest[0] as number)
  }
}
