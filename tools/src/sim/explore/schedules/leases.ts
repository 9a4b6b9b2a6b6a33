/** Schedules that stress lease reads. */
import { pick, type Random, uniform } from '../../simulator/random.ts'
import {
  type ClientPlan,
  type GeneratorOptions,
  type Schedule,
  type ScheduledFault,
  withFaults,
} from './schedule.ts'

const MAX_ATTACKS = 3
/** How long the leader is isolated. */
const ISOLATION_MS = [200, 1_000] as const
/** How soon a server that can't hear the leader starts an election. */
const ELECTION_MS = [100, 350] as const
/** A restart so quick that the server barely misses a heartbeat. */
const RESTART_MS = 20
/** The longest client think time, so that requests overlap the leader change. */
const MAX_THINK_TIME_MS = 5

/** Turns on lease reads, and limits clock drift to what the part tolerates. */
export function withLeases(
  schedule: Schedule,
  random: Random,
  { leases, kinds }: GeneratorOptions,
): Schedule {
  if (!leases) return schedule
  const { servers, durationMs, clients, faults } = schedule
  const [slowRate, fastRate] = [1 - leases.maxDrift, 1 + leases.maxDrift]
  const clamped = faults.map((fault): ScheduledFault => {
    if (fault.kind !== 'clock') return fault
    return { ...fault, rate: Math.min(Math.max(fault.rate, slowRate), fastRate) }
  })
  const attackCount = Math.floor(random() * (MAX_ATTACKS + 1))
  // Every fault in an attack must start before the fault phase ends.
  const latestStartMs = Math.max(0, durationMs - ELECTION_MS[1])
  const attackTimes = Array.from({ length: attackCount }, () =>
    Math.round(random() * latestStartMs),
  )
  const attacks = attackTimes.flatMap((atMs) =>
    leaseAttack(random, atMs, servers, [slowRate, fastRate]),
  )
  const allowed = attacks.filter(({ kind }) => kinds.includes(kind))
  return {
    ...withFaults({ ...schedule, faults: clamped }, allowed),
    lease: true,
    ...(clients && {
      clients: clients.map((client) => overlapWithAttack(client, random, attackTimes)),
    }),
  }
}

/**
 * Cuts one follower off from the leader, and then the others, which may vote for it.
 * They may also have just restarted, or have fast clocks while the leader's is slow.
 */
function leaseAttack(
  random: Random,
  atMs: number,
  servers: number,
  [slowRate, fastRate]: readonly [number, number],
): ScheduledFault[] {
  const followers = Array.from({ length: servers - 1 }, (_, i) => i + 1)
  const forMs = Math.round(uniform(random, ...ISOLATION_MS))
  const laterMs = Math.round(atMs + uniform(random, ...ELECTION_MS))
  const isSimultaneous = random() < 0.5
  const timing = { atMs, forMs, fromLeader: true }
  const cuts = followers.flatMap((follower): ScheduledFault[] => {
    const cutTiming = {
      ...timing,
      atMs: isSimultaneous || follower === 1 ? atMs : laterMs,
    }
    return [
      { kind: 'cut', ...cutTiming, from: 0, to: follower },
      { kind: 'cut', ...cutTiming, from: follower, to: 0 },
    ]
  })
  const clockFaults = [0, ...followers].map((server): ScheduledFault => {
    return { kind: 'clock', ...timing, server, rate: server === 0 ? slowRate : fastRate }
  })
  const restarts = followers.slice(1).map((server): ScheduledFault => {
    return { kind: 'crash', ...timing, atMs: laterMs, forMs: RESTART_MS, server }
  })
  const [hasClocks, hasRestarts] = [random() < 0.5, random() < 0.5]
  return [...cuts, ...(hasClocks ? clockFaults : []), ...(hasRestarts ? restarts : [])]
}

/** Keeps a client busy while the leader is isolated. */
function overlapWithAttack(
  client: ClientPlan,
  random: Random,
  attackTimes: readonly number[],
): ClientPlan {
  const gapMs = Math.min(client.gapMs, MAX_THINK_TIME_MS)
  if (attackTimes.length === 0) return { ...client, gapMs }
  const startsAtMs = Math.round(
    pick(random, attackTimes) + uniform(random, 0, ELECTION_MS[1]),
  )
  return { ...client, gapMs, startsAtMs }
}
