/**
 * A restart replays the log since the last snapshot, perhaps with an edited `apply`. This
 * compares what the commands do now with what they did before.
 */
import { RateLimitedWarnings } from '../../../../../server/src/warnings.ts'
import type { MonitorOptions } from '../local-replica.ts'
import { hashState, type StateHash } from '../values/hash.ts'
import { describeThrown, framesOf } from '../values/thrown.ts'
import { runToEnd } from '../work-queue.ts'
import type { OutcomeRecord } from './outcome-record.ts'
import { tally } from './tally.ts'

/** Stands for this server before its restart, whose hash is evidence but has no vote. */
const PREVIOUS_RUN_ID = -1
const RETRY_MS = 500

export interface ReplayOptions extends MonitorOptions {
  readonly record: OutcomeRecord
  readonly snapshotIndex: () => number
}

export class ReplayGuard {
  /** From then on, the state check takes over. */
  isCaughtUp = false
  private readonly options: ReplayOptions
  private readonly errorLog: RateLimitedWarnings
  private suspectIndex: number | null = null
  /** By a command's index: the servers that have said that it always threw. */
  private readonly confirmations = new Map<number, Set<number>>()
  private timer: unknown
  private isStopped = false

  constructor(options: ReplayOptions) {
    this.options = options
    this.errorLog = new RateLimitedWarnings(options.logger)
    const { events, record, trust } = options
    events.on('command', (index, _, failure) => {
      if (failure) this.onThrown(index, failure.thrown)
      record.add(index, failure ? 'threw' : 'succeeded', trust.isTrusted)
    })
    events.on('check', (index, { report, alwaysThrew }) => {
      if (alwaysThrew) this.addConfirmation(alwaysThrew.index, alwaysThrew.server)
      if (!report && !this.isCaughtUp && index === options.checks.last.index)
        this.compare(index)
    })
    const adopt = () => record.adopt(options.snapshotIndex())
    events.on('snapshot', () => trust.isTrusted && adopt())
    trust.on('cleared', adopt)
    trust.on('outvoted', () => trust.isAccepted || record.forget())
  }

  /** Call this once the replica has caught up. */
  finish(): void {
    const { trust, record, snapshotIndex } = this.options
    this.isCaughtUp = true
    if (trust.isAccepted && trust.doubt) record.adopt(snapshotIndex())
    if (this.suspectIndex !== null && trust.isSuspect)
      this.confirmationsOf(this.suspectIndex)
    this.confirmSoon(0)
  }

  stop(): void {
    this.isStopped = true
    this.options.clock.clearTimeout(this.timer)
  }

  private onThrown(index: number, thrown: unknown): void {
    const { record, trust, logger, lastReplayedIndex } = this.options
    const describe = () =>
      [`\`apply\` threw "${describeThrown(thrown)}"`, ...framesOf(thrown)].join(' ')
    if (logger.isLevelEnabled('warn')) this.errorLog.warn(describe())
    if (index > lastReplayedIndex || trust.isBroken) return
    const before = record.before(index)
    if (before === 'succeeded') trust.noteBroken(index, describe())
    else if (before !== 'threw' && looksLikeBug(thrown) && !trust.isSuspect) {
      trust.noteSuspect(index, describe())
      this.suspectIndex = index
    }
  }

  /** The replay already blocks the program, so this hash may too. */
  private compare(index: number): void {
    const { id, state, checks, trust, memberIds } = this.options
    let own: StateHash
    try {
      own = runToEnd(hashState(state()))
    } catch {
      // The state check reports a state that can't be hashed.
      return
    }
    const logged = checks.last.reports.map((report) =>
      report.server === id ? { ...report, server: PREVIOUS_RUN_ID } : report,
    )
    const reports = [...logged, { ...own, check: index, server: id }]
    trust.noteReplay(index, tally(reports, id, memberIds()))
  }

  /**
   * If the whole cluster crashed before a command ran, no server has a record of it, and so
   * none can confirm another's state. But then no client has seen it succeed, either.
   */
  private addConfirmation(index: number, server: number): void {
    const { trust, memberIds } = this.options
    const servers = this.confirmationsOf(index).add(server)
    if (index === this.suspectIndex && memberIds().every((id) => servers.has(id)))
      trust.clearSuspect()
    if (this.isCaughtUp) this.confirmSoon(0)
  }

  private confirmationsOf(index: number): Set<number> {
    if (!this.confirmations.has(index)) this.confirmations.set(index, new Set())
    return this.confirmations.get(index) as Set<number>
  }

  private confirmSoon(delayMs: number): void {
    const { id, clock, record, trust, propose } = this.options
    clock.clearTimeout(this.timer)
    if (this.isStopped) return
    this.timer = clock.setTimeout(() => {
      for (const [index, servers] of this.confirmations) {
        const mayHaveSucceeded = ['succeeded', 'unknown'].includes(
          `${record.before(index)}`,
        )
        const alwaysThrew = !mayHaveSucceeded && record.now(index) === 'threw'
        if (!alwaysThrew || servers.has(id) || trust.whyNoResults()) continue
        void propose({ alwaysThrew: { index, server: id } }).then(
          (isDone) => isDone || this.confirmSoon(RETRY_MS),
        )
      }
    }, delayMs)
  }
}

function looksLikeBug(thrown: unknown): boolean {
  return ['TypeError', 'ReferenceError'].includes(Object(thrown).name)
}
