/** Works out who can commit, from the servers' status reports and the links between them. */
import { compareLogs, quorumSize } from '../../base/events/raft.ts'
import type { ServerStatus } from './server-state.ts'

/** Longer than any election timeout. */
const MAX_SILENCE_MS = 1_000

export interface Observation {
  /** The servers that we run. A user may have added other members by hand. */
  readonly ids: readonly number[]
  /** The current reports of the servers that respond. */
  readonly running: readonly ServerStatus[]
  /** The last reports of the others, whose logs may hold a later configuration. */
  readonly silent?: readonly ServerStatus[]
  readonly isCut: (from: number, to: number) => boolean
}

/** The members, as seen from one server. */
interface Reach {
  readonly members: readonly number[]
  /** Those that can reply to its requests, which may include the server itself. */
  readonly available: readonly number[]
}

/** The reach is that of the leader, or else of the server that is best placed to lead. */
export interface ClusterQuorum extends Reach {
  /** The leader that can commit. */
  readonly leader: { readonly id: number; readonly term: number } | null
  /** The servers that think they lead, but that no quorum follows. */
  readonly stalledLeaders: readonly number[]
}

export function findQuorum(observation: Observation): ClusterQuorum {
  const leaders = observation.running.filter(({ role }) => role === 'Leader')
  const leader = leaders.find((each) => hasQuorum(followersOf(each, observation)))
  return {
    ...(leader ? followersOf(leader, observation) : bestCandidacy(observation)),
    leader: leader ? { id: leader.id, term: leader.term } : null,
    stalledLeaders: leaders.filter((each) => each !== leader).map(({ id }) => id),
  }
}

export function hasQuorum(reach: Reach): boolean {
  return reach.available.length >= quorumSize(reach.members.length)
}

/** The report with the most up-to-date log (§5.4.1) that holds a configuration. */
export function latestReport(
  statuses: readonly ServerStatus[],
): ServerStatus | undefined {
  const endOf = ({ log, lastLogTerm }: ServerStatus) => ({
    lastIndex: log.last,
    lastTerm: lastLogTerm ?? 0,
  })
  return statuses
    .filter(({ members }) => members.length > 0)
    .sort((a, b) => compareLogs(endOf(b), endOf(a)))[0]
}

/** The highest term proves nothing: an isolated server can raise its own without limit. */
function followersOf(leader: ServerStatus, observation: Observation): Reach {
  const ours = reachedFrom(leader, observation).filter(({ term }) => term <= leader.term)
  const others = leader.peers.filter(
    ({ id, heardMsAgo }) =>
      !observation.ids.includes(id) && (heardMsAgo ?? Infinity) < MAX_SILENCE_MS,
  )
  return reachOf(leader, [...ours, ...others])
}

function bestCandidacy(observation: Observation): Reach {
  const { running, silent = [] } = observation
  const reachUsing = (pick: (reached: ServerStatus[]) => ServerStatus | undefined) =>
    running
      .flatMap((server) => {
        const reached = reachedFrom(server, observation)
        const reach = reachOf(pick(reached), reached)
        return reach.members.includes(server.id) ? [reach] : []
      })
      .sort((a, b) => b.available.length - a.available.length)
  // A candidate can't act on a configuration that is out of its reach.
  const local = reachUsing(latestReport)
  const latest = latestReport([...running, ...silent])
  const [overall = reachOf(latest, [])] = reachUsing(() => latest)
  return local.find(hasQuorum) ?? (hasQuorum(overall) ? local[0] : null) ?? overall
}

/** An RPC needs both directions of a link: one for the request, and one for the reply. */
function reachedFrom(
  server: ServerStatus,
  { running, isCut }: Observation,
): ServerStatus[] {
  const isLinked = ({ id, blocked }: ServerStatus) =>
    !server.blocked && !blocked && !isCut(server.id, id) && !isCut(id, server.id)
  return running.filter((other) => other === server || isLinked(other))
}

function reachOf(
  configured: ServerStatus | undefined,
  reached: readonly { readonly id: number }[],
): Reach {
  const members = configured?.members.map(({ id }) => id) ?? []
  const available = members.filter((id) => reached.some((server) => server.id === id))
  return { members, available }
}
