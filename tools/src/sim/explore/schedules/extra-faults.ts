/** Faults that are added on top of a seed's profile, each with its own probability. */

import { FAULTS, type FaultName } from '../../simulator/faults/index.ts'
import { FaultSampler } from '../../simulator/faults/sampler.ts'
import { logUniform, pick, type Random, uniform } from '../../simulator/random.ts'
import {
  type GeneratorOptions,
  type Schedule,
  type ScheduledFault,
  SLOW_KINDS,
  withFaults,
} from './schedule.ts'

/** The probability of adding them, unless they are the only kinds allowed. */
const EXTRA_FAULT_CHANCE = 0.2
const MAX_FAULTS = 3
/**
 * The probabilities that a fault targets the leader, and that it outlasts the others.
 */
const LEADER_BIAS = 0.7
const PERMANENT_CHANCE = 0.7

/** The probability of dropping all other faults, so that a slow leader stays leader. */
const SLOW_ONLY_CHANCE = 0.5
/** The probability that all commands arrive in one burst, in the second half. */
const BURST_CHANCE = 0.5

/** The length of commands in characters. Short ones are more likely. */
const COMMAND_LENGTH = [100, 50_000] as const
/** The length of a message in part 1, which has no commands. */
const MESSAGE_LENGTH = 100
/** Membership changes, and how long one takes without faults. */
const MEMBERSHIP_CHANGES: readonly FaultName[] = ['add-server', 'remove-server']
const MEMBERSHIP_CHANGE_MS = 50
/** How long a server is down after a crash at a snapshot. */
const DOWNTIME_MS = [20, 1_000] as const

/**
 * Adds slow links, machines and disks to some schedules. Unlimited speed would hide one
 * kind of bug: a leader mistakes a slow follower for one that lost its messages, resends
 * everything, and slows it down further.
 */
export function withSlowness(
  schedule: Schedule,
  random: Random,
  options: GeneratorOptions,
): Schedule {
  const allowedKinds = SLOW_KINDS.filter((kind) => options.kinds.includes(kind))
  const kinds = allowedKinds.filter(
    (kind) => kind !== 'slow-link' || schedule.servers > 1,
  )
  if (random() >= effectiveChance(allowedKinds, options) || kinds.length === 0)
    return schedule
  const commandLength = Math.round(logUniform(random, ...COMMAND_LENGTH))
  const length = options.hasCommands ? commandLength : MESSAGE_LENGTH
  const bytes = length * Math.max(schedule.commandsAtMs.length, 1)
  const sampler = new FaultSampler(random, schedule.servers, bytes)
  // Most of them outlast the other faults, if the part must tolerate that.
  const slowFaults = randomFaults(kinds, sampler, options, options.toleratesSlowness)
  const otherFaults = random() < SLOW_ONLY_CHANCE ? [] : schedule.faults
  const slowed = withFaults({ ...schedule, faults: otherFaults }, slowFaults)
  if (!options.hasCommands) return slowed
  const burstAtMs = Math.round(schedule.durationMs * uniform(random, 0.5, 1))
  const isBurst = random() < BURST_CHANCE
  const commandsAtMs = schedule.commandsAtMs.map((atMs) => (isBurst ? burstAtMs : atMs))
  return { ...slowed, commandsAtMs, commandLength }
}

/** Adds a kind of fault to some of the schedules. */
export function withFaultKind(
  kind: FaultName,
  schedule: Schedule,
  random: Random,
  options: GeneratorOptions,
): Schedule {
  if (!options.kinds.includes(kind)) return schedule
  const { chance } = FAULTS[kind]
  if (random() >= effectiveChance([kind], options, chance)) return schedule
  const sampler = new FaultSampler(random, schedule.servers)
  const added = randomFaults([kind], sampler, options, false)
  return withFaults(schedule, added)
}

/**
 * Adds crashes right after a snapshot becomes durable, which rarely happens by chance.
 */
export function withCrashesAtSnapshots(
  schedule: Schedule,
  random: Random,
  { kinds, durationMs }: GeneratorOptions,
): Schedule {
  if (!kinds.includes('crash') || random() >= EXTRA_FAULT_CHANCE) return schedule
  const count = 1 + Math.floor(random() * MAX_FAULTS)
  const crashes = Array.from({ length: count }, (): ScheduledFault => {
    return {
      kind: 'crash',
      atMs: Math.round(durationMs * uniform(random, 0, 0.9)),
      forMs: Math.round(logUniform(random, ...DOWNTIME_MS)),
      server: Math.floor(random() * schedule.servers),
      moment: { on: 'snapshot' },
    }
  })
  return withFaults(schedule, crashes)
}

/**
 * Adds leadership transfers during membership changes, which rarely overlap by chance.
 */
export function withLeadershipTransfers(schedule: Schedule, random: Random): Schedule {
  const changes = schedule.faults.filter(({ kind }) => MEMBERSHIP_CHANGES.includes(kind))
  if (random() >= EXTRA_FAULT_CHANCE || changes.length === 0) return schedule
  const sampler = new FaultSampler(random, schedule.servers)
  const transfers = changes.map(({ atMs }): ScheduledFault => {
    const delayMs = Math.round(uniform(random, 0, MEMBERSHIP_CHANGE_MS))
    return {
      kind: 'transfer',
      atMs: atMs + delayMs,
      forMs: 1,
      server: sampler.server(0),
    }
  })
  return withFaults(schedule, transfers)
}

function effectiveChance(
  kinds: readonly FaultName[],
  options: GeneratorOptions,
  chance = EXTRA_FAULT_CHANCE,
): number {
  return kinds.length === options.kinds.length ? 1 : chance
}

function randomFaults(
  kinds: readonly FaultName[],
  sampler: FaultSampler,
  { durationMs }: GeneratorOptions,
  allowPermanent: boolean,
): ScheduledFault[] {
  const { random } = sampler
  const count = 1 + Math.floor(random() * MAX_FAULTS)
  return Array.from({ length: count }, () => {
    const kind = pick(random, kinds)
    const atMs = Math.round(durationMs * uniform(random, 0.1, 0.5))
    const isPermanent = random() < PERMANENT_CHANCE && allowPermanent
    const forMs = isPermanent
      ? undefined
      : Math.round(logUniform(random, 100, durationMs))
    const fromLeader = random() < LEADER_BIAS
    return {
      atMs,
      ...(forMs !== undefined && { forMs }),
      ...(fromLeader && { fromLeader }),
      kind,
      ...FAULTS[kind].draw(sampler),
    } as ScheduledFault
  })
}
