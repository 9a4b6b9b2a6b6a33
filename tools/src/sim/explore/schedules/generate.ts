/**
 * Generates the explorer's fault schedules. Uniformly random faults rarely combine in the
 * ways that expose bugs, so the generator is biased. A fault can target whichever server
 * leads when it fires, and partitions often leave the leader in the minority. Crashes
 * cluster where durability matters: after a vote, after an append, and around a write.
 * Some seeds depose one leader after another, because the Figure 8 bug needs three such
 * changes in a row. The `with…` functions add situations that are rarer still.
 */
import { FAULTS, type FaultName } from '../../simulator/faults/index.ts'
import { FaultSampler, randomSubset } from '../../simulator/faults/sampler.ts'
import { MAX_CLOCK_RATE } from '../../simulator/faults/servers.ts'
import type { Part } from '../../simulator/index.ts'
import {
  logUniform,
  pick,
  type Random,
  randomStreams,
  uniform,
} from '../../simulator/random.ts'
import { generateDirectoryScenario } from '../storage/directory-scenario.ts'
import { generateWalScenario } from '../storage/wal-scenario.ts'
import { withClients, withOtherReads } from './clients.ts'
import { withDivergence } from './divergence.ts'
import {
  withCrashesAtSnapshots,
  withFaultKind,
  withLeadershipTransfers,
  withSlowness,
} from './extra-faults.ts'
import { withFrozenMinority } from './frozen-minority.ts'
import { withLateRequest } from './late-request.ts'
import { withLeases } from './leases.ts'
import { withLostEntry } from './lost-entry.ts'
import { withMixedTimeouts } from './mixed-timeouts.ts'
import {
  type GeneratorOptions,
  INDEPENDENT_KINDS,
  PROFILE_KINDS,
  type Schedule,
  type ScheduledFault,
} from './schedule.ts'
import { withSlowReads } from './slow-reads.ts'

/** Cluster sizes, weighted by repetition. */
const CLUSTER_SIZES = [1, 2, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7] as const

/** The number of distinct election timeouts; 0 means no limit. */
const TIMEOUT_COUNTS = [0, 0, 0, 1, 2, 5] as const

type PartFeatures = Pick<Part, 'clients' | 'takeSnapshot' | 'members' | 'leases'>

/** Adds a rare situation to some schedules. */
type Addition = (
  schedule: Schedule,
  random: Random,
  options: GeneratorOptions,
  part?: PartFeatures,
) => Schedule

/** The parameters shared by all faults in one schedule. */
interface FaultProfile {
  readonly kinds: readonly FaultName[]
  readonly faultGapMs: number
  readonly commandGapMs: number
  /** How long a fault lasts. */
  readonly minMs: number
  readonly maxMs: number
  /** The probability that a fault targets the leader. */
  readonly leaderBias: number
}

/** Faults that depose a leader if they last for an election timeout. */
const DEPOSING_KINDS: readonly FaultName[] = [
  'crash',
  'pause',
  'disconnect',
  'partition',
]

/** Faults that occasionally never end. */
const SOMETIMES_PERMANENT: readonly FaultName[] = ['crash', 'clock']

/** The probability that a schedule attacks one leader after another. */
const CHASE_CHANCE = 0.25

/** Real files are slow, so only some seeds use them. */
const FILE_CHANCE = 0.2
const DIRECTORY_CHANCE = 0.1

/**
 * Generates a schedule from a seed. Uniformly spread faults rarely overlap, so each seed
 * gets its own profile (swarm testing): which kinds of faults, how frequent, how long,
 * and how many commands.
 */
export function generateSchedule(
  seed: number,
  options: GeneratorOptions,
  part?: PartFeatures,
): Schedule {
  const nextStream = randomStreams(seed)
  const random = nextStream()
  const servers = options.servers ?? pick(random, CLUSTER_SIZES)
  const { durationMs } = options
  const kinds = PROFILE_KINDS.filter((kind) => options.kinds.includes(kind))
  const profile =
    random() < CHASE_CHANCE
      ? leaderChaseProfile(random, kinds)
      : mixedProfile(random, kinds)
  const sampler = new FaultSampler(random, servers)
  const faultTimes =
    profile.kinds.length > 0 ? randomTimes(random, profile.faultGapMs, durationMs) : []
  const faults = faultTimes.map((atMs) => randomFault(sampler, profile, atMs))
  const lingering = lingeringFaults(sampler, kinds, durationMs)
  const hasFile = options.kinds.includes('file') && random() < FILE_CHANCE
  const commandsAtMs = randomTimes(random, profile.commandGapMs, durationMs)
  const schedule: Schedule = {
    seed: Math.floor(random() * 2 ** 32),
    servers,
    durationMs,
    timeouts: pick(random, TIMEOUT_COUNTS),
    faults: [...faults, ...lingering].sort((a, b) => a.atMs - b.atMs),
    commandsAtMs: options.hasCommands ? commandsAtMs : [],
    file: hasFile ? generateWalScenario(random) : null,
  }
  // These use separate random streams, so they don't affect the draws above.
  return additionsFor(part).reduce(
    (soFar, add) => add(soFar, nextStream(), options, part),
    schedule,
  )
}

/** Each takes the next random stream, so a new one must go last. */
function additionsFor({ clients, takeSnapshot }: PartFeatures = {}): Addition[] {
  const additions: (Addition | undefined)[] = [
    withSlowness,
    clients && ((schedule, random) => withClients(schedule, random, clients.draw)),
    clients?.drawRead && withOtherReads,
    ...INDEPENDENT_KINDS.map((kind) => withFaultKind.bind(null, kind)),
    withLeases,
    takeSnapshot && withCrashesAtSnapshots,
    takeSnapshot && withDirectoryScenario,
    withLeadershipTransfers,
    withLostEntry,
    withDivergence,
    withSlowReads,
    withMixedTimeouts,
    withFrozenMinority,
    withLateRequest,
  ]
  return additions.filter((add) => add !== undefined)
}

/** Adds a power-loss scenario for the data directory. */
const withDirectoryScenario: Addition = (schedule, random, { kinds }) =>
  kinds.includes('file') && random() < DIRECTORY_CHANCE
    ? { ...schedule, folder: generateDirectoryScenario(random) }
    : schedule

/** Mixes kinds of faults, favoring a few kinds over many. */
function mixedProfile(random: Random, kinds: readonly FaultName[]): FaultProfile {
  const extraKinds = Math.min(random(), random()) * kinds.length
  const minMs = pick(random, [2, 20, 100])
  return {
    kinds: randomSubset(random, kinds, 1 + Math.floor(extraKinds)),
    faultGapMs: logUniform(random, 60, 1500),
    commandGapMs: logUniform(random, 15, 2000),
    minMs,
    maxMs: logUniform(random, 2 * minMs, 2000),
    leaderBias: pick(random, [0, 0.5, 1]),
  }
}

/** Isolates each new leader for a while, often with some followers, as in Figure 8. */
function leaderChaseProfile(random: Random, kinds: readonly FaultName[]): FaultProfile {
  const deposing = kinds.filter((kind) => DEPOSING_KINDS.includes(kind))
  const others = kinds.filter((kind) => !DEPOSING_KINDS.includes(kind))
  return {
    kinds: [
      ...randomSubset(random, deposing, 1 + Math.floor(random() * deposing.length)),
      ...randomSubset(random, others, Math.floor(random() * 2)),
    ],
    faultGapMs: uniform(random, 200, 500),
    commandGapMs: uniform(random, 50, 500),
    minMs: 100,
    maxMs: uniform(random, 200, 800),
    leaderBias: 1,
  }
}

function randomFault(
  sampler: FaultSampler,
  profile: FaultProfile,
  atMs: number,
): ScheduledFault {
  const { random } = sampler
  const { kinds, minMs, maxMs, leaderBias } = profile
  const kind = pick(random, kinds)
  const isPermanent = SOMETIMES_PERMANENT.includes(kind) && random() < 0.03
  return {
    atMs,
    ...(!isPermanent && { forMs: Math.round(logUniform(random, minMs, maxMs)) }),
    ...(random() < leaderBias && { fromLeader: true }),
    kind,
    ...FAULTS[kind].draw(sampler),
  } as ScheduledFault
}

/**
 * Generates the faults that outlast the others. Sometimes a minority stays isolated,
 * and sometimes a lagging server rejoins with a fast clock.
 */
function lingeringFaults(
  sampler: FaultSampler,
  kinds: readonly FaultName[],
  durationMs: number,
): ScheduledFault[] {
  const { random, servers } = sampler
  const roll = random()
  const atMs = Math.round(durationMs * uniform(random, 0.6, 1))
  const server = sampler.server()
  if (roll < 0.25 && kinds.includes('disconnect')) {
    const maxMinority = Math.floor((servers - 1) / 2)
    const ids = Array.from({ length: servers }, (_, id) => id)
    const isolated = randomSubset(random, ids, Math.ceil(random() * maxMinority))
    return isolated.map((server) => ({ kind: 'disconnect', server, atMs }))
  }
  if (roll < 0.5 && kinds.includes('disconnect') && kinds.includes('clock')) {
    return [
      { kind: 'disconnect', server, atMs, forMs: durationMs },
      { kind: 'clock', server, atMs, rate: MAX_CLOCK_RATE },
    ]
  }
  return []
}

function randomTimes(random: Random, gapMs: number, durationMs: number): number[] {
  const result: number[] = []
  let atMs = random() * 2 * gapMs
  while (atMs < durationMs) {
    result.push(Math.round(atMs))
    atMs += random() * 2 * gapMs
  }
  return result
}
