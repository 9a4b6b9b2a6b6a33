/** Why a membership change that the user requested has not committed yet. */
import { quorumSize } from 'tools/events/raft'
import type { Part } from 'tools/simulator/part'
import type { ServerView } from 'tools/simulator/view'
import type { Membership } from './membership.ts'

interface RequestedChange {
  readonly kind: 'add' | 'remove'
  readonly server: number
}

/** What keeps a server from replying to the leader. */
export type Outage = 'crashed' | 'paused' | 'disconnected' | 'link cut'

type WaitReason =
  | { readonly is: 'no leader' }
  | { readonly is: 'leader paused'; readonly leader: number }
  /** `available` has the members that are up and, if there is a leader, can reply to it. */
  | {
      readonly is: 'no quorum'
      readonly leader: number | null
      readonly members: readonly number[]
      readonly available: readonly number[]
    }
  | { readonly is: 'unreachable'; readonly outage: Outage }
  | { readonly is: 'other learner'; readonly learner: number }
  | { readonly is: 'committing' | 'earlier change' | 'transfer' | 'new leader' }
  | { readonly is: 'catching up' | 'not a member' | 'queued' }

export type WaitingChange = RequestedChange & { readonly reason: WaitReason }

/** Part 7's view has these fields too. */
export type LeaderView = ServerView & {
  readonly learner?: number | null
  readonly isHandingOver?: boolean
}

interface Cluster {
  readonly leader: number | null
  readonly members: readonly number[]
  view(id: number): ServerView
  condition(id: number): Record<'isCrashed' | 'isPaused' | 'isConnected', boolean>
  hasLink(from: number, to: number): boolean
}

/** The changes that the user requested, except for those that were rejected. */
export class RequestedChanges {
  private readonly membership: Membership
  private changes: readonly RequestedChange[] = []

  constructor(membership: Membership) {
    this.membership = membership
  }

  add(change: RequestedChange): void {
    if (!this.changes.some((each) => isSame(each, change)))
      this.changes = [...this.changes, change]
  }

  waitingIn(cluster: Cluster): WaitingChange[] {
    const { committed } = this.membership
    return this.changes
      .filter((change) => !this.hasCommitted(change))
      .map((change) => ({
        ...change,
        reason: findWaitReason(change, cluster, committed),
      }))
  }

  /**
   * The operator silently drops a transfer that fails, and a change that is rejected.
   *
   * @returns the same part, but one that reports those.
   */
  watch(part: Part, report: (text: string) => void): Part {
    const { members } = part
    if (!members) return part
    const change: typeof members.change = (leader, request, onResult) =>
      members.change(leader, request, (isSettled) => {
        if (isSettled && 'remove' in request)
          this.settleRemoval(request.remove, part.view(leader), report)
        onResult(isSettled)
      })
    const handOver: typeof members.handOver = (leader, to) =>
      members.handOver(leader, to, (reason) =>
        report(`the leader gives up the transfer to server ${to}: ${reason}`),
      )
    return { ...part, members: { change, handOver } }
  }

  private settleRemoval(
    server: number,
    { members = [] }: ServerView,
    report: (text: string) => void,
  ): void {
    // If the leader's configuration has just lost this server, the removal was accepted.
    if (this.membership.hasJoined(server) && !members.includes(server)) return
    const removal = { kind: 'remove', server } as const
    this.changes = this.changes.filter((each) => !isSame(each, removal))
    const reason = members.length === 1 ? ': only one member is left' : ''
    report(`the leader won’t remove server ${server}${reason}`)
  }

  private hasCommitted({ kind, server }: RequestedChange): boolean {
    const { membership } = this
    return kind === 'add' ? membership.hasJoined(server) : membership.isRemoved(server)
  }
}

function isSame(a: RequestedChange, b: RequestedChange): boolean {
  return a.kind === b.kind && a.server === b.server
}

/** @param committed the members in the latest committed configuration. */
function findWaitReason(
  { kind, server }: RequestedChange,
  cluster: Cluster,
  committed: readonly number[],
): WaitReason {
  const { leader, members } = cluster
  const outageOf = (id: number) => findOutage(cluster, id)
  if (leader !== null && cluster.condition(leader).isPaused)
    return { is: 'leader paused', leader }
  const isCutOff = leader !== null && !cluster.condition(leader).isConnected
  const available = members.filter((id) => id === leader || !(isCutOff || outageOf(id)))
  if (available.length < quorumSize(members.length))
    return { is: 'no quorum', leader, members, available }
  if (leader === null) return { is: 'no leader' }
  if (members.includes(server) !== committed.includes(server)) {
    const isOurs = members.includes(server) === (kind === 'add')
    return { is: isOurs ? 'committing' : 'earlier change' }
  }
  if (kind === 'remove' && !members.includes(server)) return { is: 'not a member' }
  const outage = kind === 'add' && outageOf(server)
  if (outage) return { is: 'unreachable', outage }
  if (members.length !== committed.length) return { is: 'earlier change' }
  const view: LeaderView = cluster.view(leader)
  const { learner = null, term } = view
  if (view.isHandingOver) return { is: 'transfer' }
  if (view.commitIndex === 0 || (view.entryAt(view.commitIndex)?.term ?? term) < term)
    return { is: 'new leader' }
  if (kind === 'remove' || learner === null) return { is: 'queued' }
  return learner === server ? { is: 'catching up' } : { is: 'other learner', learner }
}

function findOutage(cluster: Cluster, id: number): Outage | null {
  const { leader } = cluster
  const { isCrashed, isPaused, isConnected } = cluster.condition(id)
  if (isCrashed) return 'crashed'
  if (isPaused) return 'paused'
  if (!isConnected) return 'disconnected'
  if (leader === null || leader === id) return null
  const isLinked = cluster.hasLink(leader, id) && cluster.hasLink(id, leader)
  return isLinked ? null : 'link cut'
}
