import type { Citation } from '../../../base/testlog/evidence.ts'
import { jsonLength } from '../../simulator/costs.ts'
import {
  type Entry,
  InvariantViolation,
  type Rpc,
  type ServerView,
  type Simulation,
} from '../../simulator/index.ts'

/** A follower may take this multiple of the ideal transfer time to catch up. */
const TIME_FACTOR = 2
/** Extra time for a few heartbeats and round trips. */
const TIME_SLACK_MS = 2_000
/** How many times missing entries may be sent, since a heartbeat can overtake them. */
const BYTES_FACTOR = 3
/** Extra bytes for the final command and message overhead. */
const BYTES_SLACK = 2_000

/**
 * Checks how a leader catches up lagging followers once messages stop being lost. From
 * part 3 on, followers must get their missing entries in about the time that the bytes
 * take to transfer, and must be sent little else. Part 2 can guarantee neither: every
 * heartbeat carries all unacknowledged entries, so a link that can't deliver them within
 * a heartbeat interval stays saturated forever.
 */
export class CatchUpChecker {
  private readonly simulation: Simulation
  private readonly leader: number
  private readonly startedAt: number
  /** Per server, the size of the leader's entries that it was missing at the start. */
  private readonly missingBytes = new Map<number, number>()
  /** Per server, this term's bytes that were queued at the start or sent since. */
  private readonly sentBytes = new Map<number, number>()
  /** The size of the whole log, since a second copy may already have been queued. */
  private readonly logBytes: number
  /** The leader's last index at the start. */
  private readonly lastIndex: number
  private readonly limitMs: number

  constructor(simulation: Simulation, leader: number, members: readonly number[]) {
    this.simulation = simulation
    this.leader = leader
    this.startedAt = simulation.clock.now()
    this.lastIndex = simulation.view(leader).lastIndex
    this.logBytes = jsonLength(this.entriesAfter(0))
    const followers = members.filter((id) => id !== leader)
    const neededMs = followers.map((id) => {
      const entries = this.missingEntries(id)
      this.missingBytes.set(id, jsonLength(entries) + this.snapshotBytesFor(id))
      // Messages from an earlier term can't be recalled and may be useless, so skip
      // them.
      const { term } = simulation.view(leader)
      this.sentBytes.set(id, simulation.network.slowLink(leader, id)?.bytesOf(term) ?? 0)
      return this.expectedMs(id, entries.length)
    })
    this.limitMs = TIME_SLACK_MS + TIME_FACTOR * Math.max(0, ...neededMs)
  }

  /** The deadline for all servers to catch up. */
  get endsAt(): number {
    return this.startedAt + this.limitMs
  }

  noteSent(rpc: Rpc): void {
    const { entries } = rpc.args
    if (rpc.method !== 'AppendEntries') return
    if (!Array.isArray(entries) || entries.length === 0) return
    this.sentBytes.set(rpc.to, (this.sentBytes.get(rpc.to) ?? 0) + jsonLength(rpc.args))
  }

  /** @throws InvariantViolation if a server is sent too much or takes too long. */
  check(): void {
    // A busy leader may accept earlier commands late, and clients may still be active.
    const newBytes = jsonLength(this.entriesAfter(this.lastIndex))
    for (const [id, sentBytes] of this.sentBytes) {
      const missingBytes = this.missingBytes.get(id)
      if (missingBytes === undefined) continue
      if (
        sentBytes <=
        BYTES_FACTOR * (missingBytes + newBytes) + this.logBytes + BYTES_SLACK
      )
        continue
      throw new InvariantViolation(
        'Bounded Bytes',
        `server ${id} was missing ${missingBytes} bytes of leader ${this.leader}’s log, ` +
          `but was sent ${sentBytes}`,
        {
          kind: 'stall',
          since: this.startedAt,
          missing: `the traffic to server ${id} never died down`,
          servers: [id],
        },
      )
    }
    if (this.simulation.clock.now() <= this.endsAt) return
    throw new InvariantViolation(
      'Catching Up',
      `after ${formatSeconds(this.limitMs)} s under leader ${this.leader}, some ` +
        'followers still lag, although that is enough time to send the missing entries',
      citeLag(
        this.simulation,
        this.leader,
        [this.leader, ...this.missingBytes.keys()],
        this.startedAt,
      ),
    )
  }

  /** The time to send a server's missing bytes, and to write and sync them. */
  private expectedMs(id: number, entryCount: number): number {
    const { network } = this.simulation
    const bytes = this.missingBytes.get(id) ?? 0
    const link = network.slowLink(this.leader, id)
    const transferMs = link
      ? ((link.bytesWaiting + bytes) / link.bytesPerSecond) * 1000
      : 0
    const handlingMs = [this.leader, id].map((server) => {
      const costs = this.simulation.costsOf(server)
      const syncMs = (entryCount + 1) * costs.ofSync()
      return costs.ofHandling(bytes, 2 * entryCount) + costs.ofWriting(bytes) + syncMs
    })
    return handlingMs.reduce((sum, ms) => sum + ms, transferMs)
  }

  /** The leader's entries from the point where a server's log diverges or ends. */
  private missingEntries(id: number): Entry[] {
    const log = this.simulation.view(id)
    const leaderLog = this.simulation.view(this.leader)
    let lastMatching = Math.min(log.lastIndex, leaderLog.lastIndex)
    // By Log Matching, if an entry's term matches, so does everything before it.
    while (
      lastMatching > 0 &&
      log.entryAt(lastMatching)?.term !== leaderLog.entryAt(lastMatching)?.term
    )
      lastMatching -= 1
    return this.entriesAfter(lastMatching)
  }

  /** A server that needs compacted entries is sent a snapshot instead. */
  private snapshotBytesFor(id: number): number {
    const { firstIndex, state } = this.simulation.view(this.leader)
    const isNeeded = this.simulation.view(id).lastIndex < firstIndex - 1
    return isNeeded ? jsonLength(state) : 0
  }

  /** Includes compacted entries, since they may still be in flight. */
  private entriesAfter(index: number): Entry[] {
    const view = this.simulation.view(this.leader)
    const { firstIndex, lastIndex } = view
    const applied = this.simulation.history.appliedBy(this.leader)
    const compacted = applied.filter(
      (entry) => entry.index > index && entry.index < firstIndex,
    )
    const first = Math.max(index + 1, firstIndex)
    const count = Math.max(0, lastIndex - first + 1)
    return [
      ...compacted,
      ...Array.from({ length: count }, (_, i) => view.entryAt(first + i) as Entry),
    ]
  }
}

/** Says which step the leader's last entry never took, and on which servers. */
export function citeLag(
  simulation: Simulation,
  leader: number,
  members: readonly number[],
  since: number,
): Citation {
  const { lastIndex } = simulation.view(leader)
  const term = simulation.view(leader).entryAt(lastIndex)?.term
  const steps: [string, (view: ServerView) => boolean][] = [
    [
      'stored',
      (view) => lastIndex < view.firstIndex || view.entryAt(lastIndex)?.term === term,
    ],
    ['committed', (view) => view.commitIndex >= lastIndex],
    ['applied', (view) => view.lastApplied >= lastIndex],
  ]
  for (const [verb, isDone] of steps) {
    const servers = members.filter((id) => !isDone(simulation.view(id)))
    if (servers.length === 0) continue
    const names = `server${servers.length > 1 ? 's' : ''} ${servers.join(', ')}`
    const missing = `${names} never ${verb} leader ${leader}’s entry ${lastIndex}`
    return { kind: 'stall', since, missing, servers }
  }
  return {
    kind: 'stall',
    since,
    missing: `leader ${leader} never applied a new command`,
  }
}

function formatSeconds(ms: number): string {
  return (ms / 1000).toFixed(1)
}
