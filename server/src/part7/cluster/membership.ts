/**
 * Connects clients to membership changes, as KeyValueService connects them to the log.
 * The outcomes are the same: done, not done and unknown.
 *
 * Adding a server can outlast the usual timeout, because the server has to catch up
 * first. The request doesn't time out while that is in progress.
 */
import type { Change, Changes } from '../../../../part7/src/changes.ts'
import type { Configurations } from '../../../../part7/src/configuration.ts'
import type {
  Clock,
  OnOutcome,
  Outcome,
  Report,
} from '../../../../part7/src/messages.ts'
import { fromRaftMember, type Member, toRaftMember } from '../../members.ts'

export type MembershipResponse =
  | { readonly outcome: 'done' }
  | {
      readonly outcome: 'not done'
      readonly reason: string
      /** The leader to try instead, if this server knows of one. */
      readonly leaderId: number | null
      /** True if retrying can't change the result. */
      readonly isFinal: boolean
    }
  | { readonly outcome: 'unknown'; readonly reason: string }

/** The members of the cluster, according to the log of one server. */
export interface MembershipView {
  /** The cluster ID, or null until the first leader has set it. */
  readonly cluster: string | null
  /** Whether this configuration is known to be committed. */
  readonly committed: boolean
  readonly leader: number | null
  readonly members: readonly Member[]
  /** A non-voting server that is catching up before it becomes a member. */
  readonly learner: Member | null
  readonly removed: readonly number[]
}

/** The parts of a ConsensusModule that are needed here. */
export interface MembershipConsensus {
  readonly changes: Pick<Changes, 'learner' | 'handover' | 'request' | 'handOver'>
  readonly configurations: Pick<Configurations, 'latest' | 'previous' | 'members'>
  report(): Report
}

export interface MembershipOptions {
  readonly clock: Clock
  readonly consensus: () => MembershipConsensus
  /** How long a request may wait before its outcome is reported as unknown. */
  readonly timeoutMs?: number
  /** Returns a reason to reject a proposed member, or null to accept it. */
  readonly rejectionReason?: (member: Member) => string | null
  /** The same, for what only the server at that address can tell. `force` skips it. */
  readonly checkAddress?: (member: Member) => Promise<Outcome | null>
  /** Called when this server begins to transfer its leadership. */
  readonly onTransfer?: (to: number) => void
}

interface Waiter {
  readonly sendResponse: (response: MembershipResponse) => void
  timer: unknown
}

const DEFAULT_TIMEOUT_MS = 5_000

export class Membership {
  private readonly clock: Clock
  private readonly consensus: () => MembershipConsensus
  private readonly timeoutMs: number
  private readonly rejectionReason: (member: Member) => string | null
  private readonly checkAddress: MembershipOptions['checkAddress']
  private readonly onTransfer: MembershipOptions['onTransfer']
  /** Waiting clients, keyed by request. Identical requests share one change. */
  private readonly waitersByRequest = new Map<string, Set<Waiter>>()

  constructor({
    clock,
    consensus,
    timeoutMs,
    rejectionReason,
    checkAddress,
    onTransfer,
  }: MembershipOptions) {
    this.clock = clock
    this.consensus = consensus
    this.timeoutMs = timeoutMs ?? DEFAULT_TIMEOUT_MS
    this.rejectionReason = rejectionReason ?? (() => null)
    this.checkAddress = checkAddress
    this.onTransfer = onTransfer
  }

  /** The number of waiting clients. */
  get clients(): number {
    return [...this.waitersByRequest.values()].reduce((sum, { size }) => sum + size, 0)
  }

  view(): MembershipView {
    const { changes, configurations, report } = this.consensusState()
    const { index, configuration } = configurations.latest
    return {
      cluster: index > 0 ? (configuration.cluster ?? null) : null,
      committed: index <= report.commitIndex,
      leader: report.leaderId,
      members: configuration.members.map(fromRaftMember),
      learner: changes.learner && fromRaftMember(changes.learner),
      removed: configuration.removed,
    }
  }

  /** Includes a member removed by the latest change, which may still lead (§4.2.2). */
  httpOf(id: number): string | undefined {
    const { latest, previous } = this.consensus().configurations
    const members = [...latest.configuration.members, ...previous.configuration.members]
    const member = members.find((each) => each.id === id)
    return member && fromRaftMember(member).http
  }

  /**
   * Adds a server, or changes its addresses.
   *
   * @param sendResponse is called once, possibly before this returns.
   * @param force skips `checkAddress` and the check for a responsive quorum.
   * @returns a function that cancels the callback, for when the client disconnects.
   */
  add(member: Member, sendResponse: Waiter['sendResponse'], force = false): () => void {
    const problem = this.validateMember(member)
    if (problem) {
      sendResponse({
        outcome: 'not done',
        reason: problem,
        leaderId: null,
        isFinal: true,
      })
      return () => {}
    }
    const change = { add: toRaftMember(member) }
    const { checkAddress } = this
    if (force || !checkAddress) return this.requestChange(change, sendResponse, force)
    return this.submit(
      `check ${JSON.stringify(change)}`,
      sendResponse,
      async (onOutcome) => {
        const rejection = await checkAddress(member)
        if (rejection) onOutcome(rejection)
        else this.consensus().changes.request(change, onOutcome)
      },
    )
  }

  /** Removes a server. */
  remove(id: number, sendResponse: Waiter['sendResponse'], force = false): () => void {
    return this.requestChange({ remove: id }, sendResponse, force)
  }

  /** Makes another server the leader: the given one, or the best responsive one. */
  transfer(to: number | null, sendResponse: Waiter['sendResponse']): () => void {
    const { changes, report } = this.consensusState()
    if (report.isLeader && report.id === to && !changes.handover) {
      sendResponse({ outcome: 'done' })
      return () => {}
    }
    return this.submit(`transfer to ${to}`, sendResponse, (onOutcome) => {
      const earlier = changes.handover
      changes.handOver(to, onOutcome)
      if (changes.handover && !earlier) this.onTransfer?.(changes.handover.target.id)
    })
  }

  private consensusState() {
    const consensus = this.consensus()
    const { changes, configurations } = consensus
    return { changes, configurations, report: consensus.report() }
  }

  private requestChange(
    change: Change,
    sendResponse: Waiter['sendResponse'],
    force: boolean,
  ): () => void {
    return this.submit(JSON.stringify(change), sendResponse, (onOutcome) => {
      this.consensus().changes.request(change, onOutcome, force)
    })
  }

  /** Validates the addresses, which nothing else does. Followers defer to the leader. */
  private validateMember({ id, ...addresses }: Member): string | null {
    const { configurations, report } = this.consensusState()
    if (!report.isLeader) return null
    for (const member of configurations.members) {
      const { raft, http } = fromRaftMember(member)
      const conflict = [raft, http].find(
        (address) => address === addresses.raft || address === addresses.http,
      )
      if (member.id !== id && conflict)
        return `server ${member.id} already uses ${conflict}`
    }
    return this.rejectionReason({ id, ...addresses })
  }

  private submit(
    requestKey: string,
    sendResponse: Waiter['sendResponse'],
    start: (onOutcome: OnOutcome) => void,
  ): () => void {
    const waiter: Waiter = { sendResponse, timer: null }
    const existingWaiters = this.waitersByRequest.get(requestKey)
    const waiters = existingWaiters ?? new Set()
    waiters.add(waiter)
    this.startTimeout(waiter, waiters)
    if (existingWaiters) return () => this.removeWaiter(waiter, waiters)
    this.waitersByRequest.set(requestKey, waiters)
    start((outcome) => {
      this.waitersByRequest.delete(requestKey)
      const response = this.toResponse(outcome)
      for (const each of [...waiters]) {
        this.removeWaiter(each, waiters)
        each.sendResponse(response)
      }
    })
    return () => this.removeWaiter(waiter, waiters)
  }

  private startTimeout(waiter: Waiter, waiters: Set<Waiter>): void {
    waiter.timer = this.clock.setTimeout(() => {
      // Keep waiting: if the learner stops making progress, the change fails anyway.
      if (this.consensus().changes.learner) return this.startTimeout(waiter, waiters)
      this.removeWaiter(waiter, waiters)
      const reason = `the change was not decided within ${this.timeoutMs} ms`
      waiter.sendResponse({ outcome: 'unknown', reason })
    }, this.timeoutMs)
  }

  private removeWaiter(waiter: Waiter, waiters: Set<Waiter>): void {
    this.clock.clearTimeout(waiter.timer)
    waiters.delete(waiter)
  }

  private toResponse({ outcome, reason, ...rest }: Outcome): MembershipResponse {
    if (outcome === 'done') return { outcome }
    if (outcome === 'unknown') return { outcome, reason }
    const { isLeader, leaderId } = this.consensus().report()
    const isFinal = rest.isFinal === true
    return { outcome, reason, isFinal, leaderId: isLeader ? null : leaderId }
  }
}
