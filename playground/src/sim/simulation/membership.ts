/** Who belongs to the cluster. No single server's configuration can be trusted on that. */
import { compareLogs, type LogEnd, quorumSize } from 'tools/events/raft'
import type { AppliedEntry, ServerView } from 'tools/simulator/view'
import { entryMembers } from 'tools/testlog/entry'

/** Where a server's log ends, and the latest configuration in it. */
export interface ServerLog extends LogEnd {
  readonly id: number
  readonly members: readonly number[]
}

/** Follows the committed configuration. In parts 1 to 6, it never changes. */
export class Membership {
  /** When a leader last appended or committed a change of members. */
  changedAt = 0
  /** The latest committed configuration, and its entry. */
  private latest: LogEnd & { readonly members: readonly number[] }
  /** Every server that a committed configuration has included. */
  private readonly everMembers: Set<number>
  /** Each counts as a change only once, or a livelock would pass for progress. */
  private readonly seenConfigurations = new Set<string>()

  constructor(size: number) {
    const members = Array.from({ length: size }, (_, id) => id)
    this.latest = { lastIndex: 0, lastTerm: 0, members }
    this.everMembers = new Set(members)
    this.forgetAttempts()
  }

  get committed(): readonly number[] {
    return this.latest.members
  }

  /**
   * A configuration takes effect before it commits (thesis §4.1), so the one that counts
   * is in the most up-to-date log.
   *
   * @param servers those that can take part in an election.
   */
  current(servers: readonly ServerLog[]): readonly number[] {
    const [newest] = servers
      .filter((server) => this.mayCampaign(server))
      .sort((a, b) => compareLogs(b, a))
    const isCurrent = newest && compareLogs(newest, this.latest) >= 0
    return isCurrent ? newest.members : this.committed
  }

  /**
   * The servers that must elect a leader: the healthy members of a configuration under
   * which one of them could win. A candidate whose removal hasn't committed is needed
   * too (thesis §4.2.2), but only until it has.
   *
   * @returns null if no server could win, however correct the code is.
   */
  findQuorum(
    healthy: readonly ServerLog[],
  ): { readonly candidate: number; readonly members: readonly number[] } | null {
    const membersOf = ({ members }: ServerLog) =>
      healthy.filter(({ id }) => members.includes(id))
    const winner = healthy
      .filter((server) => this.mayCampaign(server))
      .sort((a, b) => compareLogs(b, a))
      .find((server) => {
        const voters = membersOf(server).filter((each) => compareLogs(server, each) >= 0)
        return voters.length >= quorumSize(server.members.length)
      })
    if (!winner) return null
    return { candidate: winner.id, members: membersOf(winner).map(({ id }) => id) }
  }

  private mayCampaign({ id, members }: ServerLog): boolean {
    if (this.isRemoved(id) || members.length === 0) return false
    return members.includes(id) || this.committed.includes(id)
  }

  hasJoined(id: number): boolean {
    return this.everMembers.has(id)
  }

  /** Whether its removal has committed. The server itself may never find out. */
  isRemoved(id: number): boolean {
    return this.hasJoined(id) && !this.committed.includes(id)
  }

  noteApplied({ index, term }: AppliedEntry, view: ServerView, now: number): void {
    if (index <= this.latest.lastIndex) return
    const members = entryMembers(view.entryAt(index))
    if (!members) return
    if (members.join() !== this.committed.join()) this.changedAt = now
    this.latest = { lastIndex: index, lastTerm: term, members }
    this.seenConfigurations.add(members.join())
    for (const id of members) this.everMembers.add(id)
  }

  /** Call this after every event on a server. */
  observe(view: ServerView, now: number): void {
    const key = view.role === 'Leader' ? view.members?.join() : undefined
    if (key === undefined || this.seenConfigurations.has(key)) return
    this.seenConfigurations.add(key)
    this.changedAt = now
  }

  /** A fault can undo a change, so that a correct leader has to append it again. */
  forgetAttempts(): void {
    this.seenConfigurations.clear()
    this.seenConfigurations.add(this.committed.join())
  }
}
