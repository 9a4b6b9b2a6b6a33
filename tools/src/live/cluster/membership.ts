/** Works out the cluster's current membership from its servers' status reports. */
import { latestReport } from '../processes/quorum.ts'
import type { ServerStatus } from '../processes/server-state.ts'

/** A server is `leaving` until its removal is known to have committed. */
export type MembershipState =
  'member' | 'learns' | 'no member yet' | 'leaving' | 'removed'

/** The configuration according to one server's log. */
export interface MembershipView {
  readonly members: readonly number[]
  /** The non-voting server that the leader is catching up. */
  readonly learner: number | null
  readonly removed: readonly number[]
}

/** Uses the most up-to-date report. Null if the part has fixed membership. */
export function latestMembership(
  statuses: readonly ServerStatus[],
): MembershipView | null {
  const latest = latestReport(statuses)
  // Parts with fixed membership don't report `removed`.
  if (!latest?.removed) return null
  const { members, removed } = latest
  // Only a leader knows its learner, and its followers' logs may be as up to date.
  const leader = statuses.find(
    ({ role, term }) => role === 'Leader' && term === latest.lastLogTerm,
  )
  const learner = leader?.learner?.id ?? null
  return { members: members.map(({ id }) => id), learner, removed }
}

export function membershipState(view: MembershipView, id: number): MembershipState {
  if (view.members.includes(id)) return 'member'
  if (view.learner === id) return 'learns'
  return view.removed.includes(id) ? 'leaving' : 'no member yet'
}
