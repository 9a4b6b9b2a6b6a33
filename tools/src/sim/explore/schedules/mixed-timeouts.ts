/** Schedules whose servers differ in their election timeouts. */
import type { Timing } from '../../simulator/part.ts'
import { pick, type Random, uniform } from '../../simulator/random.ts'
import {
  type GeneratorOptions,
  type Schedule,
  type ScheduledFault,
  type TimeoutRange,
  withFaults,
} from './schedule.ts'

const MIXED_TIMEOUTS_CHANCE = 0.15
/** From the shortest that `serve` accepts to several times the default. */
const TIMEOUT_RANGES: readonly TimeoutRange[] = [
  [100, 200],
  [150, 300],
  [300, 600],
  [600, 900],
]
/** The share of these schedules that are a rolling change, if servers can restart. */
const ROLLING_CHANCE = 0.5
const RESTART_MS = 20
/** The time between two steps of a rolling change. */
const STEP_MS = [50, 200] as const
const ISOLATION_MS = [200, 1_000] as const

export function withMixedTimeouts(
  schedule: Schedule,
  random: Random,
  { kinds, mayMixTimeouts = true }: GeneratorOptions,
): Schedule {
  const isRolling = random() < ROLLING_CHANCE && kinds.includes('crash')
  if (!mayMixTimeouts || random() >= MIXED_TIMEOUTS_CHANCE) return schedule
  if (!isRolling) {
    const randomRanges = () =>
      Array.from({ length: schedule.servers }, () => pick(random, TIMEOUT_RANGES))
    return {
      ...schedule,
      electionTimeouts: { first: randomRanges(), restarted: randomRanges() },
    }
  }
  const oldRange = pick(random, TIMEOUT_RANGES)
  const newRange = pick(
    random,
    TIMEOUT_RANGES.filter((range) => range !== oldRange),
  )
  const steps = rollingChange(schedule, random).filter(({ kind }) =>
    kinds.includes(kind),
  )
  const electionTimeouts = { first: [oldRange], restarted: [newRange] }
  return { ...withFaults(schedule, steps), electionTimeouts }
}

/**
 * Restarts each follower, then isolates the leader. Chance alone rarely gives a leader
 * a longer timeout than its followers, because the shortest timeout tends to win.
 */
function rollingChange(
  { servers, durationMs }: Schedule,
  random: Random,
): ScheduledFault[] {
  const startMs = durationMs * uniform(random, 0.15, 0.5)
  const stepMs = uniform(random, ...STEP_MS)
  const timingAt = (step: number) => ({
    atMs: Math.round(startMs + step * stepMs),
    fromLeader: true,
  })
  const restarts = Array.from({ length: servers - 1 }, (_, i): ScheduledFault => {
    return { kind: 'crash', ...timingAt(i), forMs: RESTART_MS, server: i + 1 }
  })
  const forMs = Math.round(uniform(random, ...ISOLATION_MS))
  const isolation: ScheduledFault = {
    kind: 'disconnect',
    ...timingAt(servers),
    forMs,
    server: 0,
  }
  return [...restarts, isolation].filter(({ atMs }) => atMs < durationMs)
}

/** @param restarts how often the server has restarted. */
export function timingOf(
  { electionTimeouts }: Schedule,
  id: number,
  restarts: number,
): Timing | undefined {
  const ranges = electionTimeouts?.[restarts === 0 ? 'first' : 'restarted']
  const electionTimeout = ranges?.[id % ranges.length]
  return electionTimeout && { electionTimeout }
}
