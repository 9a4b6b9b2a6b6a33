/** Faults that are added on top of a seed's profile, each with its own probability. */
import { Dice } from '../lab/faults/dice.ts'
import { FAULTS, type FaultName } from '../lab/faults/index.ts'
import { between, logBetween, pick, type Random } from '../lab/random.ts'
import type { DrawOptions } from './schedule.ts'
import { type Fault, type Schedule, SLOW_KINDS } from './schedule.ts'

/** The probability of adding them, unless they are the only kinds allowed. */
const CHANCE = 0.2
const MOST = 3
/**
 * The probabilities that a fault targets the leader, and that it outlasts the others.
 */
const AIM = 0.7
const STAYS = 0.7

/** The probability of dropping all other faults, so that a slow leader stays leader. */
const CALM_CHANCE = 0.5
/** The probability that all commands arrive in one burst, in the second half. */
const BURST_CHANCE = 0.5

/** The length of commands in characters. Short ones are more likely. */
const COMMAND_LENGTH = [100, 50_000] as const
/** The length of a message in part 1, which has no commands. */
const MESSAGE_LENGTH = 100
/** Membership changes, and how long one takes without faults. */
const CHANGES: readonly FaultName[] = ['add-server', 'remove-server']
const CHANGE_MS = 50
/** How long a server is down after a crash at a snapshot. */
const DOWN_MS = [20, 1_000] as const

/** Adds slow links, machines and disks to some schedules. */
export function withSlowness(
  schedule: Schedule,
  random: Random,
  options: DrawOptions,
): Schedule {
  const possible = SLOW_KINDS.filter((kind) => options.kinds.includes(kind))
  const kinds = possible.filter((kind) => kind !== 'slow-link' || schedule.servers > 1)
  if (random() >= chanceOf(possible, options) || kinds.length === 0) return schedule
  const commandLength = Math.round(logBetween(random, ...COMMAND_LENGTH))
  const length = options.hasCommands ? commandLength : MESSAGE_LENGTH
  const bytes = length * Math.max(schedule.commandsAtMs.length, 1)
  const dice = new Dice(random, schedule.servers, bytes)
  // Most of them outlast the other faults, if the part must tolerate that.
  const slow = sprinkled(kinds, dice, options, options.bearsSlowness)
  const others = random() < CALM_CHANCE ? [] : schedule.faults
  const faults = inOrder([...others, ...slow])
  if (!options.hasCommands) return { ...schedule, faults }
  const burstAtMs = Math.round(schedule.durationMs * between(random, 0.5, 1))
  const isBurst = random() < BURST_CHANCE
  const commandsAtMs = schedule.commandsAtMs.map((atMs) => (isBurst ? burstAtMs : atMs))
  return { ...schedule, faults, commandsAtMs, commandLength }
}

/** Adds a kind of fault to some of the schedules. */
export function withSome(
  kind: FaultName,
  schedule: Schedule,
  random: Random,
  options: DrawOptions,
): Schedule {
  if (!options.kinds.includes(kind)) return schedule
  const { chance } = FAULTS[kind]
  if (random() >= chanceOf([kind], options, chance)) return schedule
  const dice = new Dice(random, schedule.servers)
  const some = sprinkled([kind], dice, options, false)
  return { ...schedule, faults: inOrder([...schedule.faults, ...some]) }
}

/**
 * Adds crashes right after a snapshot becomes durable, which rarely happens by chance.
 */
export function withCrashesAtSnapshots(
  schedule: Schedule,
  random: Random,
  { kinds, durationMs }: DrawOptions,
): Schedule {
  if (!kinds.includes('crash') || random() >= CHANCE) return schedule
  const count = 1 + Math.floor(random() * MOST)
  const crashes = Array.from({ length: count }, (): Fault => {
    return {
      kind: 'crash',
      atMs: Math.round(durationMs * between(random, 0, 0.9)),
      forMs: Math.round(logBetween(random, ...DOWN_MS)),
      server: Math.floor(random() * schedule.servers),
      moment: { on: 'snapshot' },
    }
  })
  return { ...schedule, faults: inOrder([...schedule.faults, ...crashes]) }
}

/**
 * Adds leadership transfers during membership changes, which rarely overlap by chance.
 */
export function withHandovers(schedule: Schedule, random: Random): Schedule {
  const changes = schedule.faults.filter(({ kind }) => CHANGES.includes(kind))
  if (random() >= CHANCE || changes.length === 0) return schedule
  const dice = new Dice(random, schedule.servers)
  const handovers = changes.map(({ atMs }): Fault => {
    const soonMs = Math.round(between(random, 0, CHANGE_MS))
    return { kind: 'transfer', atMs: atMs + soonMs, forMs: 1, server: dice.server(0) }
  })
  return { ...schedule, faults: inOrder([...schedule.faults, ...handovers]) }
}

function chanceOf(
  kinds: readonly FaultName[],
  options: DrawOptions,
  chance = CHANCE,
): number {
  return kinds.length === options.kinds.length ? 1 : chance
}

function sprinkled(
  kinds: readonly FaultName[],
  dice: Dice,
  { durationMs }: DrawOptions,
  mayStay: boolean,
): Fault[] {
  const { random } = dice
  const count = 1 + Math.floor(random() * MOST)
  return Array.from({ length: count }, () => {
    const kind = pick(random, kinds)
    const atMs = Math.round(durationMs * between(random, 0.1, 0.5))
    const stays = random() < STAYS && mayStay
    const forMs = stays ? undefined : Math.round(logBetween(random, 100, durationMs))
    const fromLeader = random() < AIM
    return {
      atMs,
      ...(forMs !== undefined && { forMs }),
      ...(fromLeader && { fromLeader }),
      kind,
      ...FAULTS[kind].draw(dice),
    } as Fault
  })
}

function inOrder(faults: Fault[]): Fault[] {
  return faults.sort((a, b) => a.atMs - b.atMs)
}
