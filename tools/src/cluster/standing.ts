/** Works out the cluster's current membership from its servers' status reports. */
import type { Status } from '../processes/server.ts'

export type Standing = 'member' | 'learns' | 'no member yet' | 'removed'

/** The configuration according to one server's log. */
export interface View {
  readonly members: readonly number[]
  /** The non-voting server that the leader is catching up. */
  readonly learner: number | null
  readonly removed: readonly number[]
}

/** Uses the most up-to-date report. Null if the part has fixed membership. */
export function viewOf(statuses: Iterable<Status | null>): View | null {
  // Skip new servers, whose logs don't contain a configuration yet.
  const known = [...statuses].filter((status) => status?.members?.length) as Status[]
  const [best] = known.sort((a, b) => rankOf(b) - rankOf(a))
  // Parts with fixed membership don't report `removed`.
  if (!best?.removed) return null
  const { members = [], learner, removed } = best
  return { members: members.map(({ id }) => id), learner: learner?.id ?? null, removed }
}

export function standingIn(view: View, id: number): Standing {
  if (view.members.includes(id)) return 'member'
  if (view.learner === id) return 'learns'
  return view.removed.includes(id) ? 'removed' : 'no member yet'
}

/** A later term wins, and within a term the leader does. */
function rankOf({ term, role }: Status): number {
  return role === 'Leader' ? term + 0.5 : term
}
