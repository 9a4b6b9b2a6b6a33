/** Works out the cluster's current membership from its servers' status reports. */
import type { ServerStatus } from '../processes/server-state.ts'

export type MembershipState = 'member' | 'learns' | 'no member yet' | 'removed'

/** The configuration according to one server's log. */
export interface MembershipView {
  readonly members: readonly number[]
  /** The non-voting server that the leader is catching up. */
  readonly learner: number | null
  readonly removed: readonly number[]
}

/** Uses the most up-to-date report. Null if the part has fixed membership. */
export function latestMembership(
  statuses: Iterable<ServerStatus | null>,
): MembershipView | null {
  // Skip new servers, whose logs don't contain a configuration yet.
  const configured = [...statuses].filter(
    (status) => status?.members?.length,
  ) as ServerStatus[]
  const [freshest] = configured.sort((a, b) => freshness(b) - freshness(a))
  // Parts with fixed membership don't report `removed`.
  if (!freshest?.removed) return null
  const { members = [], learner, removed } = freshest
  return { members: members.map(({ id }) => id), learner: learner?.id ?? null, removed }
}

export function membershipState(view: MembershipView, id: number): MembershipState {
  if (view.members.includes(id)) return 'member'
  if (view.learner === id) return 'learns'
  return view.removed.includes(id) ? 'removed' : 'no member yet'
}

/** A later term wins, and within a term the leader does. */
function freshness({ term, role }: ServerStatus): number {
  return role === 'Leader' ? term + 0.5 : term
}
