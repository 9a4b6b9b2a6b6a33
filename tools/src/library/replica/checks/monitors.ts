/** Connects the state check and the replay's safeguards to a server that has just started. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { realClock } from '../../../../../server/src/http/transport.ts'
import { guardClock } from '../../../../../server/src/part7/embedding.ts'
import type {
  KeyValueServer,
  ServeOptions,
} from '../../../../../server/src/part7/node/serve.ts'
import type { LocalReplica, MonitorOptions } from '../local-replica.ts'
import { toCheckOperation } from '../machine-store.ts'
import { paceSnapshots } from '../snapshot-pacing.ts'
import type { ReplicaTransport } from '../transport.ts'
import { logFinalCheck } from './final-check.ts'
import { LoggedChecks } from './logged-checks.ts'
import { OutcomeRecord } from './outcome-record.ts'
import { ReplayGuard } from './replay.ts'
import { StateCheck } from './state-check.ts'

const DEFAULT_MIN_ELECTION_TIMEOUT_MS = 150
/** How long we may block the program, however patient its peers are. */
const MAX_PAUSE_MS = 500
const OUTCOMES_FILE = 'outcomes'
/** Another server usually confirms a suspect state within this time. */
const SUSPECT_GRACE_MS = 3_000
/** A member that has been silent for this long is no candidate for leadership. */
const MAX_SILENCE_MS = 1_000

export interface RunningReplica extends LocalReplica {
  readonly server: KeyValueServer
  readonly transport: ReplicaTransport
  /** Fires when the replica stops. */
  readonly signal: AbortSignal
  readonly catchUp: (signal: AbortSignal) => Promise<void>
  readonly onFatal: (error: Error) => void
}

export class Monitors {
  readonly check: StateCheck
  private readonly local: RunningReplica & MonitorOptions
  private readonly record: OutcomeRecord
  private readonly replay: ReplayGuard

  constructor(local: RunningReplica, options: ServeOptions) {
    const { server, transport, events, onFatal } = local
    const { id, logger, timing, folder } = options
    const { consensus } = server
    const [timeoutMs = DEFAULT_MIN_ELECTION_TIMEOUT_MS] = timing?.electionTimeout ?? []
    const clock = guardClock(realClock, onFatal)
    const { snapshotIndex, lastLogIndex } = consensus.report()
    const file = join(folder, OUTCOMES_FILE)
    const record = new OutcomeRecord({
      file,
      snapshotIndex,
      lastLogIndex,
      isLeader: () => consensus.role === 'Leader',
      onError: onFatal,
    })
    this.local = {
      ...{ ...local, id, clock, logger, lastReplayedIndex: lastLogIndex },
      checks: new LoggedChecks(consensus),
      memberIds: () => consensus.configurations.members.map((member) => member.id),
      propose: (entry) => transport.propose(toCheckOperation(entry)),
    }
    this.record = record
    this.replay = new ReplayGuard({
      ...{ ...this.local, record },
      snapshotIndex: () => consensus.snapshots.last.index,
    })
    this.check = new StateCheck({
      ...this.local,
      budgetMs: Math.min(timeoutMs / 3, MAX_PAUSE_MS),
      transferLeadership: (to) => this.transferLeadership(to),
    })
    let snapshotTimer: unknown
    const takeSnapshot = () => {
      snapshotTimer = null
      const isFree = !local.signal.aborted && !consensus.snapshots.isTaking
      if (isFree && server.snapshots.mayStart()) consensus.takeSnapshot()
    }
    paceSnapshots({
      events,
      budgetMs: Math.min(timeoutMs / 2, MAX_PAUSE_MS),
      trustedSize: () => this.check.trustedSize,
      requestSnapshot: () => (snapshotTimer ??= clock.setTimeout(takeSnapshot, 0)),
    })
    events.once('read', () => this.onCaughtUp())
    void local.catchUp(local.signal)
  }

  get isCaughtUp(): boolean {
    return this.replay.isCaughtUp
  }

  whyNoSnapshots(): string | null {
    const { server, trust, work, checks } = this.local
    // A snapshot must cover every entry that Raft has handed over.
    if (trust.isTrusted) work.finish()
    const isUnchecked =
      !this.replay.isCaughtUp && checks.last.index > server.consensus.lastApplied
    return (
      trust.whyNoSnapshots() ??
      (isUnchecked ? 'this server is still replaying its log; try again soon' : null)
    )
  }

  /**
   * Results come from the leader, so one that can't give any passes the job on. Going by
   * ID reaches a healthy server, even if the next one is wrong too.
   */
  passLeadershipOn(): void {
    const { id, memberIds, server } = this.local
    const { reads } = server.consensus
    const others = memberIds()
      .filter((each) => each !== id)
      .filter((each) => realClock.now() - reads.lastContact(each) < MAX_SILENCE_MS)
    const next = others.find((each) => each > id) ?? others[0]
    // We may be inside one of Raft's handlers.
    if (next !== undefined) setImmediate(() => this.transferLeadership(next))
  }

  /** For a clean stop. */
  async logFinalCheck(): Promise<void> {
    const { id, server } = this.local
    const { consensus } = server
    const isIsolated = !this.replay.isCaughtUp && consensus.report().leaderId === null
    if (isIsolated || !consensus.configurations.isMember(id)) return
    const report = () => consensus.report()
    await logFinalCheck({ ...this.local, check: this.check, report })
  }

  /** Call this right before the server stops, which applies no more entries. */
  stop(): void {
    this.local.events.removeAllListeners('read')
    this.replay.stop()
    this.check.stop()
    this.record.close()
  }

  private transferLeadership(to: number): void {
    const { consensus, membership } = this.local.server
    if (consensus.report().isLeader) membership.transfer(to, () => {})
  }

  /** Until now, a later entry could have lifted a doubt, so none has been announced. */
  private onCaughtUp(): void {
    const { trust, warnings, events, signal, logger } = this.local
    const announce = (text: string | null) => text && warnings.warn('wrong state', text)
    if (trust.isAccepted && trust.doubt)
      logger.warn(
        `accepting this state, as \`acceptState\` asks, although ${trust.doubt}`,
      )
    announce(trust.whyNoResults())
    trust.on('wrong', () => {
      warnings.clear('wrong state')
      announce(trust.whyNoResults())
      // This ends the watchers' loops.
      events.emit('change')
    })
    trust.on('cleared', () => {
      warnings.clear('wrong state')
      logger.info("a state check has confirmed this server's state")
    })
    if (!trust.isTrusted)
      sleep(SUSPECT_GRACE_MS, null, { signal }).then(
        () => announce(trust.whyNoSnapshots()),
        () => {},
      )
    this.replay.finish()
    this.check.start()
  }
}
