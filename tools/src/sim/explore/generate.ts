/**
 * Generates the explorer's fault schedules. Uniformly random faults rarely combine in the
 * ways that expose bugs, so the generator is biased. A fault can target whichever server
 * leads when it fires, and partitions often leave the leader in the minority. Crashes
 * cluster where durability matters: after a vote, after an append, and around a write.
 * Some seeds depose one leader after another, because the Figure 8 bug needs three such
 * changes in a row. The `with…` functions add situations that are rarer still.
 */
import { FAULTS, type FaultName } from '../simulator/faults/index.ts'
import { FaultSampler, randomSubset } from '../simulator/faults/sampler.ts'
import { MAX_CLOCK_RATE } from '../simulator/faults/servers.ts'
import type { Part } from '../simulator/index.ts'
import {
  logUniform,
  pick,
  type Random,
  randomStreams,
  uniform,
} from '../simulator/random.ts'
import { withClients, withOtherReads } from './clients.ts'
import { generateDirectoryScenario } from './directory-scenario.ts'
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
import { generateWalScenario } from './wal-scenario.ts'

/** Cluster sizes, weighted by repetition. */
const CLUSTER_SIZES = [1, 2, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7] as const

/** The number of distinct election timeouts; 0 means no limit. */
const TIMEOUT_COUNTS = [0, 0, 0, 1, 2, 5] as const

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
  part?: Pick<Part, 'clients' | 'takeSnapshot' | 'members' | 'leases'>,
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
  const generator = new FaultGenerator(random, servers, profile)
  const faultTimes =
    profile.kinds.length > 0 ? randomTimes(random, profile.faultGapMs, durationMs) : []
  const faults = faultTimes.map((atMs) =>
    generator.fault(pick(random, profile.kinds), atMs),
  )
  const lingering = generator.lingeringFaults(kinds, durationMs)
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
  const slowed = withSlowness(schedule, nextStream(), options)
  const withLoad = withWorkload(slowed, nextStream, part?.clients)
  const withChanges = INDEPENDENT_KINDS.reduce(
    (soFar, kind) => withFaultKind(kind, soFar, nextStream(), options),
    withLoad,
  )
  const leased = withLeases(withChanges, nextStream(), options)
  const withStorage = part?.takeSnapshot
    ? withSnapshots(leased, nextStream, options)
    : leased
  const withTransfers = withLeadershipTransfers(withStorage, nextStream())
  const withEntryLoss = withLostEntry(withTransfers, nextStream(), options)
  const withConflicts = withDivergence(withEntryLoss, nextStream(), options)
  const withReads = withSlowReads(withConflicts, nextStream(), options, part)
  const withTimeouts = withMixedTimeouts(withReads, nextStream(), options)
  const withFreeze = withFrozenMinority(
    withTimeouts,
    nextStream(),
    options,
    part?.clients,
  )
  return withLateRequest(withFreeze, nextStream(), options, part)
}

/** Adds crashes at snapshots, and power-loss scenarios for the data directory. */
function withSnapshots(
  schedule: Schedule,
  nextStream: () => Random,
  options: GeneratorOptions,
): Schedule {
  const withCrashes = withCrashesAtSnapshots(schedule, nextStream(), options)
  const directoryRandom = nextStream()
  const hasDirectory =
    options.kinds.includes('file') && directoryRandom() < DIRECTORY_CHANCE
  return hasDirectory
    ? { ...withCrashes, folder: generateDirectoryScenario(directoryRandom) }
    : withCrashes
}

/** Adds clients, and other kinds of reads, if the part supports them. */
function withWorkload(
  schedule: Schedule,
  nextStream: () => Random,
  clients: Part['clients'],
): Schedule {
  if (!clients) return schedule
  const withLoad = withClients(schedule, nextStream(), clients.draw)
  return clients.drawRead
    ? withOtherReads(withLoad, nextStream(), clients.drawRead)
    : withLoad
}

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

class FaultGenerator {
  private readonly random: Random
  private readonly servers: number
  private readonly profile: FaultProfile
  private readonly sampler: FaultSampler

  constructor(random: Random, servers: number, profile: FaultProfile) {
    this.random = random
    this.servers = servers
    this.profile = profile
    this.sampler = new FaultSampler(random, servers)
  }

  /**
   * Generates the faults that outlast the others. Sometimes a minority stays isolated,
   * and sometimes a lagging server rejoins with a fast clock.
   */
  lingeringFaults(kinds: readonly FaultName[], durationMs: number): ScheduledFault[] {
    const roll = this.random()
    const atMs = Math.round(durationMs * uniform(this.random, 0.6, 1))
    const server = this.sampler.server()
    if (roll < 0.25 && kinds.includes('disconnect')) {
      const maxMinority = Math.floor((this.servers - 1) / 2)
      const ids = Array.from({ length: this.servers }, (_, id) => id)
      const isolated = randomSubset(
        this.random,
        ids,
        Math.ceil(this.random() * maxMinority),
      )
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

  fault(kind: FaultName, atMs: number): ScheduledFault {
    return {
      atMs,
      ...this.duration(kind),
      ...this.targeting(),
      kind,
      ...FAULTS[kind].draw(this.sampler),
    } as ScheduledFault
  }

  private duration(kind: FaultName): { forMs?: number } {
    const { minMs, maxMs } = this.profile
    if (SOMETIMES_PERMANENT.includes(kind) && this.random() < 0.03) return {}
    return { forMs: Math.round(logUniform(this.random, minMs, maxMs)) }
  }

  private targeting(): { fromLeader?: true } {
    return this.random() < this.profile.leaderBias ? { fromLeader: true } : {}
  }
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
