/**
 * Compares the replicas' states, as etcd's corruption check does. A replica logs a check
 * after it starts, and every few seconds while its state changes. Each replica hashes its
 * state at that entry and logs the hash, so all of them reach the verdict.
 */
import type { MonitorOptions } from '../local-replica.ts'
import type { CheckEntry, HashReport } from '../machine-store.ts'
import { hashState, type StateHash } from '../values/hash.ts'
import { findUnstorable } from '../values/plain-data.ts'
import { describeThrown } from '../values/thrown.ts'
import { type Steps, timed } from '../work-queue.ts'
import { describeSides, type Tally, tally } from './tally.ts'
import { FIX_APPLY, GUIDE } from './trust.ts'

const INTERVAL_MS = 3_000
/** A slow hash lengthens the interval to this many times its duration. */
const PAUSE_FACTOR = 50
/** Checks come in bursts, as after a start. A hash that is this recent serves them all. */
const RECENT_MS = 200
/** About how fast a slow machine looks for a value that can't be stored. */
const STORABLE_VALUES_PER_MS = 1_000
/** How long a verdict waits for members that may be down. */
const GRACE_MS = 2_000
/** How many checks still accept a lagging member's hash. */
const MAX_OPEN_CHECKS = 16

export interface StateCheckOptions extends MonitorOptions {
  /** How long we may block the event loop. */
  readonly budgetMs: number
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
  private timer: unknown
  /** Null if hashing threw. */
  private latest: StateHash | null = null
  private hashedAt = 0
  private hashMs = 0
  private hasAppliedSince = true
  /** The hash that the others know of, and who they are. */
  private checked: string | undefined
  private witnesses: readonly number[] = []
  /** The last check in which this server was in a majority, or outvoted by one. */
  private lastDecided = 0
  private mismatch: { readonly index: number; readonly ids: number[] } | null = null

  constructor(options: StateCheckOptions) {
    this.options = options
    options.events.on('change', () => (this.hasAppliedSince = true))
    options.events.on('check', (index, { report }) => {
      if (report) this.addReport(report)
      // A server that is catching up skips to the last check.
      else if (this.isRunning && index >= options.checks.last.index)
        void options.work.run(this.beginCheck(index), { isUrgent: true })
    })
    options.trust.on('cleared', () => {
      // The log has no hash of ours yet.
      this.checked = undefined
      this.scheduleTick(0)
    })
  }

  /** The number of values in the state, or null if it's unknown or in dispute. */
  get trustedSize(): number | null {
    return this.mismatch ? null : (this.latest?.size ?? null)
  }

  /** Whether another member would notice if this server's state changed. */
  get hasWitness(): boolean {
    const isWitness = (id: number) => this.witnesses.includes(id)
    return this.latest !== null && this.options.memberIds().some(isWitness)
  }

  /** @returns the ms that a hash takes, or null if it fails. */
  async timeHashing(): Promise<number | null> {
    return (await this.options.work.run(this.hash())) && this.hashMs
  }

  /** Call this once the replica has caught up. Earlier checks are the replay's. */
  start(): void {
    this.isRunning = true
    void this.tick()
  }

  stop(): void {
    this.isRunning = false
    this.options.clock.clearTimeout(this.timer)
    for (const index of this.checks.keys()) this.closeCheck(index)
  }

  private async tick(): Promise<void> {
    this.scheduleTick()
    if (!this.hasAppliedSince) {
      // Hashing first keeps an idle log from growing.
      const own = await this.options.work.run(this.hash())
      if (!own || this.describe(own) === this.checked) return
    }
    if (this.isRunning) await this.propose({})
  }

  /** Removing a member can end a dispute. */
  private describe({ hash }: StateHash): string {
    return `${hash} ${this.options.memberIds()}`
  }

  /** With jitter, one replica's check usually serves them all. */
  private scheduleTick(delayMs = this.intervalMs): void {
    const { clock } = this.options
    clock.clearTimeout(this.timer)
    if (!this.isRunning) return
    this.timer = clock.setTimeout(() => this.tick(), delayMs * (1 + Math.random() / 3))
  }

  private get intervalMs(): number {
    return Math.max(INTERVAL_MS, PAUSE_FACTOR * this.hashMs)
  }

  private *hash(): Steps<StateHash | null> {
    const { trust, budgetMs } = this.options
    const before = this.hasAppliedSince ? null : this.latest
    if (before && performance.now() < this.hashedAt + RECENT_MS) return before
    const [latest, tookMs] = yield* timed(this.tryHashing())
    this.latest = latest
    this.hashMs = tookMs
    this.hashedAt = performance.now()
    this.hasAppliedSince = false
    if (before && latest && before.canonical !== latest.canonical)
      trust.noteOutsideChange()
    yield
    if (!before && (latest?.size ?? 0) <= budgetMs * STORABLE_VALUES_PER_MS)
      this.warnIfUnstorable()
    return latest
  }

  private *tryHashing(): Steps<StateHash | null> {
    try {
      return yield* hashState(this.options.state())
    } catch {
      // Only a state that can't be stored does this, and that has a warning.
      return null
    }
  }

  private warnIfUnstorable(): void {
    const { warnings, state } = this.options
    let problem: string | null
    try {
      problem = findUnstorable(state(), 'state')
    } catch (error) {
      problem = `reading the state threw "${describeThrown(error)}"`
    }
    if (problem) warnings.warn('unstorable state', `snapshots will fail: ${problem}`)
  }

  /** After a failure, as in a failover, we soon ask for a new check. */
  private async propose(entry: CheckEntry): Promise<void> {
    if ((await this.options.propose(entry)) || !this.isRunning) return
    this.checked = undefined
    this.scheduleTick(this.intervalMs / 4)
  }

  private *beginCheck(index: number): Steps {
    const { id, clock, trust } = this.options
    this.checks.set(index, { reports: new Map(), timer: null })
    for (const oldest of [...this.checks.keys()].slice(0, -MAX_OPEN_CHECKS))
      this.closeCheck(oldest)
    const own = yield* this.hash()
    this.scheduleTick()
    if (!own || !this.isRunning) return
    this.checked = this.describe(own)
    const { hash, canonical } = own
    const isAccepted = trust.isAccepted || undefined
    const report = { check: index, server: id, hash, canonical, isAccepted }
    this.addReport(report)
    // We may be inside one of Raft's handlers.
    const send = () => this.isRunning && trust.mayLogHash && this.propose({ report })
    clock.setTimeout(send, 0)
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
    const delayMs = isComplete ? 0 : GRACE_MS
    check.timer = clock.setTimeout(() => this.conclude(index, result), delayMs)
  }

  /** This doesn't wait for the other members, since any result until then may be wrong. */
  private updateTrust(index: number, result: Tally): void {
    if (index < this.lastDecided) return
    if (result.isInMajority || result.outvoting.length > 0) this.lastDecided = index
    this.options.trust.noteCheck(index, result)
  }

  private conclude(index: number, result: Tally): void {
    const { warnings, memberIds, logger, trust, transferLeadership } = this.options
    const { sides, outvoting } = result
    const { mismatch } = this
    if (index >= this.lastDecided) {
      this.witnesses = result.witnesses
      trust.noteVerdict(index, result)
    }
    if (sides.length > 1) {
      const text = `${describeSides(sides)}. The majority may be the wrong side. ${FIX_APPLY}`
      // A wrong replica has said so already.
      if (!trust.whyNoResults()) warnings.warn('states differ', `${text} ${GUIDE}`)
    } else if (mismatch) {
      const isMissing = (id: number) =>
        memberIds().includes(id) && !sides[0]?.includes(id)
      if (index < mismatch.index || mismatch.ids.some(isMissing)) return
      this.mismatch = null
      warnings.clear('states differ')
      logger.info(`the replicas' states match again at entry ${index}`)
    }
    // Results and snapshots come from the leader.
    if (outvoting[0] !== undefined) transferLeadership(outvoting[0])
  }
}
