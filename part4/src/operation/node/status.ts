/** Tracks the state of a server and its peers, for operators. */
import type { Logger } from 'pino'
import { isRead, type Operation, toOperation } from '../../kv.ts'
import type { AppendEntriesReply, AppliedEntry } from '../../messages.ts'
import type { ConsensusModule } from '../../raft.ts'
import type { Message } from '../../server.ts'
import type { KeyValueService } from '../../service.ts'
import type { Member } from '../cluster/members.ts'
import { realClock } from '../http/transport.ts'

/** A change in the log: an operation other than a read. */
export type AppliedChange = { readonly index: number; readonly term: number } & Exclude<
  Operation,
  { op: 'get' | 'list' }
>

export interface StatusOptions {
  readonly id: number
  readonly members: readonly Member[]
  readonly consensus: () => ConsensusModule
  readonly service: KeyValueService
  readonly logger: Logger
}

export class StatusTracker {
  private readonly options: StatusOptions
  /** When each peer's last heartbeat or heartbeat reply arrived, keyed by ID. */
  private readonly heardAt = new Map<number, number>()
  /** Servers that are missing entries they had acknowledged. */
  private readonly peersWithLostEntries = new Set<number>()

  constructor(options: StatusOptions) {
    this.options = options
  }

  /** Records a heartbeat or a heartbeat reply. */
  noteHeartbeat({ kind, from, args }: Message): void {
    this.heardAt.set(from, realClock.now())
    if (kind === 'reply') this.detectLostEntries(from, args as AppendEntriesReply)
  }

  /** The body of `GET /status`. */
  report(isBlocked: boolean): object {
    const { id, members, service } = this.options
    const { leaderId, lastLogIndex, isLeader, ...report } = this.consensus.report()
    const others = members.filter((member) => member.id !== id)
    return {
      ...report,
      leader: leaderId,
      log: { first: 1, last: lastLogIndex },
      blocked: isBlocked,
      ...service.gauge(),
      members,
      peers: others.map((peer) => ({
        id: peer.id,
        ...this.peerStatus(peer.id, isLeader),
      })),
    }
  }

  /** The changes that this server has applied, in order. */
  *applied(): Iterable<AppliedChange> {
    const { log, lastApplied } = this.consensus
    // Applied entries stay in the log, at their indexes.
    for (let index = 1; index <= lastApplied; index += 1) {
      const entry = log[index - 1]
      const change = entry && toAppliedChange({ index, ...entry })
      if (change) yield change
    }
  }

  private get consensus(): ConsensusModule {
    return this.options.consensus()
  }

  /** The last contact with a peer and, on the leader, its replication progress. */
  private peerStatus(id: number, isLeader: boolean): object {
    const heardAt = this.heardAt.get(id)
    const heardMsAgo =
      heardAt === undefined ? null : Math.round(realClock.now() - heardAt)
    if (!isLeader) return { heardMsAgo }
    const { nextIndex, matchIndex } = this.consensus
    return {
      heardMsAgo,
      nextIndex: nextIndex.get(id),
      matchIndex: matchIndex.get(id),
    }
  }

  /** Reports a follower that is missing an entry it had acknowledged. */
  private detectLostEntries(
    from: number,
    { success, conflictTerm = 0, conflictIndex = 0 }: AppendEntriesReply,
  ) {
    if (success || conflictIndex === 0 || this.peersWithLostEntries.has(from)) return
    const matchIndex = this.consensus.matchIndex.get(from) ?? 0
    if (conflictIndex > matchIndex) return
    // The hint names a whole term, which may begin with entries that do match ours.
    const { lastLogIndex } = this.consensus.report()
    const { term = conflictTerm } =
      this.consensus.log.at(matchIndex - lastLogIndex - 1) ?? {}
    if (conflictTerm > 0 && conflictTerm === term) return
    this.peersWithLostEntries.add(from)
    const problem = `server ${from} lost acknowledged entries from ${conflictIndex}`
    this.options.logger.error(
      `${problem}; stop it, and the others will continue without it`,
    )
  }
}

export function toAppliedChange({
  index,
  term,
  command,
}: AppliedEntry): AppliedChange | null {
  const operation = toOperation(command)
  return isRead(operation) ? null : { index, term, ...operation }
}
