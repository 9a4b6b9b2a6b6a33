/**
 * The liveness check: a healthy majority must eventually have a stable leader, matching
 * logs and no pending requests. Unlike the safety properties in Figure 3, this takes
 * time to become true.
 */
import { InvariantViolation } from 'tools/simulator/invariants/invariant'
import { RELIABLE } from 'tools/simulator/network'
import type { Simulation } from 'tools/simulator/simulation'
import type { ServerView } from 'tools/simulator/view'
import type { Membership, ServerLog } from './membership.ts'
import { LATENCY_MS, TIMING } from './timing.ts'

/** How long the cluster runs undisturbed before the check: a dozen election timeouts. */
export const QUIET_PERIOD_MS = 5_000
/** No election may start during this final stretch of the quiet period. */
const STABLE_MS = 3_000

/** A candidate needs three messages to stop its rivals: request, vote and heartbeat. */
const COLLISION_MS = 3 * LATENCY_MS[1]
/** The longest that one collision can delay an election. */
const RETRY_MS = TIMING.electionTimeout[1] + COLLISION_MS
/** More collisions than this point to a bug. */
const MAX_COLLISIONS = 25

export interface Candidacy {
  readonly server: number
  readonly time: number
}

interface Cluster {
  readonly simulation: Simulation
  readonly membership: Membership
  /** Grows as the run goes on. */
  readonly candidacies: readonly Candidacy[]
  /** The logs of the servers that are running and connected. */
  readonly healthyLogs: () => readonly ServerLog[]
}

/** After a quiet period, the cluster must make progress if a quorum is healthy. */
export class LivenessCheck {
  private readonly cluster: Cluster
  /** Lets a scheduled check detect that another action has happened since. */
  private restartCount = 0

  constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  /** Starts a new quiet period. Call this at the start and after every action. */
  restart(): void {
    this.restartCount += 1
    this.schedule(this.cluster.simulation.clock.now(), QUIET_PERIOD_MS)
  }

  private schedule(quietSince: number, delayMs: number): void {
    const { restartCount } = this
    this.cluster.simulation.clock.setTimeout(() => {
      if (this.restartCount === restartCount) this.check(quietSince)
    }, delayMs)
  }

  private check(quietSince: number): void {
    const { simulation, membership, healthyLogs } = this.cluster
    const { network, clock } = simulation
    if (network.faults !== RELIABLE) return
    const quorum = membership.findQuorum(healthyLogs())
    if (!quorum) return
    const { candidate, members: ids } = quorum
    const needed = [candidate, ...ids]
    const fullyConnected = needed.every((id) =>
      needed.every((to) => to === id || network.hasLink(id, to)),
    )
    if (!fullyConnected) return
    const candidacies = this.cluster.candidacies.filter(({ server }) =>
      ids.includes(server),
    )
    const servers = ids.map((id) => {
      const lastCandidacyAt = candidacies.findLast(({ server }) => server === id)?.time
      return { id, view: simulation.view(id), lastCandidacyAt }
    })
    // A change that had to wait disturbs the cluster long after the user requested it.
    const disturbedAt = Math.max(quietSince, membership.changedAt)
    const graceMs = gracePeriodMs(clock.now(), disturbedAt, candidacies)
    if (graceMs > 0) this.schedule(quietSince, graceMs)
    else assertLiveness(clock.now(), servers)
  }
}

/**
 * Random timeouts make split votes unlikely, not impossible (§5.2). Each collision
 * between candidates therefore gives the cluster time for one more election.
 *
 * @param quietSince the time of the last action or membership change.
 * @param candidacies oldest first.
 * @returns how long to postpone `assertLiveness`; 0 to check now.
 */
function gracePeriodMs(
  now: number,
  quietSince: number,
  candidacies: readonly Candidacy[],
): number {
  const times = candidacies.map(({ time }) => time).filter((time) => time >= quietSince)
  const collisions = Math.min(countCollisions(times), MAX_COLLISIONS)
  const deadline = quietSince + QUIET_PERIOD_MS - STABLE_MS + collisions * RETRY_MS
  const lastCandidacyAt = times.at(-1) ?? quietSince
  return lastCandidacyAt > deadline
    ? 0
    : Math.max(0, Math.ceil(lastCandidacyAt + STABLE_MS - now))
}

/** Counts bursts of candidacies. Identical times don't count: they aren't random. */
function countCollisions(times: readonly number[]): number {
  let collisions = 0
  let previous = Number.NEGATIVE_INFINITY
  let countedAt = previous
  for (const time of new Set(times)) {
    if (time - previous <= COLLISION_MS && time - countedAt > COLLISION_MS) {
      collisions += 1
      countedAt = time
    }
    previous = time
  }
  return collisions
}

/** A server that is running and connected. */
interface HealthyServer {
  readonly id: number
  readonly view: ServerView
  /** When it last became a candidate. */
  readonly lastCandidacyAt: number | undefined
}

/** @throws InvariantViolation if these servers, a majority, fail to make progress. */
function assertLiveness(now: number, servers: readonly HealthyServer[]): void {
  const problem =
    checkLeader(servers) ??
    checkStability(now, servers) ??
    checkConvergence(servers) ??
    checkPendingRequests(servers)
  if (problem === null) return
  throw new InvariantViolation(
    'Availability',
    `a majority has been healthy for ${QUIET_PERIOD_MS / 1000} s, but ${problem}`,
  )
}

function checkLeader(servers: readonly HealthyServer[]): string | null {
  const leaders = servers.filter(({ view }) => view.role === 'Leader')
  const term = leaders[0]?.view.term
  const followers = servers.filter(
    ({ view }) => view.role === 'Follower' && view.term === term,
  )
  if (leaders.length === 1 && followers.length === servers.length - 1) return null
  const states = servers.map(
    ({ id, view: { role, term } }) => `server ${id} is ${role} in term ${term}`,
  )
  return `they have not agreed on a leader: ${states.join('; ')}`
}

function checkStability(now: number, servers: readonly HealthyServer[]): string | null {
  const recentCandidate = servers.find(
    ({ lastCandidacyAt = 0 }) => lastCandidacyAt + STABLE_MS > now,
  )
  if (!recentCandidate) return null
  return `server ${recentCandidate.id} started another election at ${recentCandidate.lastCandidacyAt} ms`
}

function checkConvergence(servers: readonly HealthyServer[]): string | null {
  const leader = servers.find(({ view }) => view.role === 'Leader')?.view
  if (!leader) return null
  const { lastIndex, term } = leader
  const lastEntry = leader.entryAt(lastIndex)
  const diverged = servers.find(({ view }) => {
    const entry = view.entryAt(lastIndex)
    // Compacted entries can't be compared.
    const differs = entry && lastEntry && entry.term !== lastEntry.term
    // Extra entries remain until the leader sends an entry from its own term (§5.3).
    const isTooLong = view.lastIndex > lastIndex && lastEntry?.term === term
    return view.lastIndex < lastIndex || isTooLong || differs
  })
  if (diverged) return `server ${diverged.id}’s log differs from the leader’s`
  // Entries from earlier terms commit only with one from the current term (§5.4.2).
  if (lastEntry?.term !== term) return null
  const lagging = servers.find(({ view }) => view.lastApplied !== lastIndex)
  return lagging ? `server ${lagging.id} has not applied entry ${lastIndex}` : null
}

function checkPendingRequests(servers: readonly HealthyServer[]): string | null {
  const waiting = servers.find(({ view: { waiting = 0 } }) => waiting > 0)
  return waiting ? `a client is still waiting for server ${waiting.id}` : null
}
