import { Dice, someOf } from '../lab/faults/dice.ts'
import { FAULTS, type FaultName } from '../lab/faults/index.ts'
import { FASTEST } from '../lab/faults/servers.ts'
import type { Part } from '../lab/index.ts'
import { between, logBetween, pick, type Random, randomStreams } from '../lab/random.ts'
import { withClients, withOtherReads } from './clients.ts'
import { withDivergence } from './divergence.ts'
import { drawFileStory } from './file.ts'
import { drawFolderStory } from './folder.ts'
import { withForgetting } from './forgetful.ts'
import { withLeases } from './leases.ts'
import {
  APART_KINDS,
  type DrawOptions,
  type Fault,
  type Schedule,
  TEMPER_KINDS,
} from './schedule.ts'
import { withSlowReads } from './slow-reads.ts'
import {
  withCrashesAtSnapshots,
  withHandovers,
  withSlowness,
  withSome,
} from './sprinkle.ts'

/** Cluster sizes, weighted by repetition. */
const SIZES = [1, 2, 2, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7] as const

/** The number of distinct election timeouts; 0 means no limit. */
const TIMEOUTS = [0, 0, 0, 1, 2, 5] as const

/** The parameters shared by all faults in one schedule. */
interface Temper {
  readonly kinds: readonly FaultName[]
  readonly faultGapMs: number
  readonly commandGapMs: number
  /** How long a fault lasts. */
  readonly minMs: number
  readonly maxMs: number
  /** The probability that a fault targets the leader. */
  readonly aim: number
}

/** Faults that depose a leader if they last for an election timeout. */
const DEPOSING: readonly FaultName[] = ['crash', 'pause', 'disconnect', 'partition']

/** Faults that occasionally never end. */
const LASTING: readonly FaultName[] = ['crash', 'clock']

/** The probability that a schedule attacks one leader after another. */
const CHASE_CHANCE = 0.25

/** Real files are slow, so only some seeds use them. */
const FILE_CHANCE = 0.2
const FOLDER_CHANCE = 0.1

/**
 * Generates a schedule from a seed. Uniformly spread faults rarely overlap, so each seed
 * gets its own profile (swarm testing): which kinds of faults, how frequent, how long,
 * and how many commands.
 */
export function drawSchedule(
  seed: number,
  options: DrawOptions,
  part?: Pick<Part, 'clients' | 'takeSnapshot' | 'members'>,
): Schedule {
  const nextStream = randomStreams(seed)
  const random = nextStream()
  const servers = options.servers ?? pick(random, SIZES)
  const { durationMs } = options
  const kinds = TEMPER_KINDS.filter((kind) => options.kinds.includes(kind))
  const temper = random() < CHASE_CHANCE ? chase(random, kinds) : medley(random, kinds)
  const draw = new Draw(random, servers, temper)
  const faultTimes =
    temper.kinds.length > 0 ? times(random, temper.faultGapMs, durationMs) : []
  const faults = faultTimes.map((atMs) => draw.fault(pick(random, temper.kinds), atMs))
  const ending = draw.ending(kinds, durationMs)
  const hasFile = options.kinds.includes('file') && random() < FILE_CHANCE
  const commandsAtMs = times(random, temper.commandGapMs, durationMs)
  const schedule: Schedule = {
    seed: Math.floor(random() * 2 ** 32),
    servers,
    durationMs,
    timeouts: pick(random, TIMEOUTS),
    faults: [...faults, ...ending].sort((a, b) => a.atMs - b.atMs),
    commandsAtMs: options.hasCommands ? commandsAtMs : [],
    file: hasFile ? drawFileStory(random) : null,
  }
  // These use separate random streams, so they don't affect the draws above.
  const slowed = withSlowness(schedule, nextStream(), options)
  const used = withUse(slowed, nextStream, part?.clients)
  const whole = APART_KINDS.reduce(
    (soFar, kind) => withSome(kind, soFar, nextStream(), options),
    used,
  )
  const leased = withLeases(whole, nextStream(), options)
  const stored = part?.takeSnapshot ? withSnapshots(leased, nextStream, options) : leased
  const changing = withHandovers(stored, nextStream())
  const forgetting = withForgetting(changing, nextStream(), options)
  const diverging = withDivergence(forgetting, nextStream(), options)
  return withSlowReads(diverging, nextStream(), options, part)
}

/** Adds crashes at snapshots, and power-loss scenarios for the data directory. */
function withSnapshots(
  schedule: Schedule,
  nextStream: () => Random,
  options: DrawOptions,
): Schedule {
  const crashed = withCrashesAtSnapshots(schedule, nextStream(), options)
  const story = nextStream()
  const hasFolder = options.kinds.includes('file') && story() < FOLDER_CHANCE
  return hasFolder ? { ...crashed, folder: drawFolderStory(story) } : crashed
}

/** Adds clients, and other kinds of reads, if the part supports them. */
function withUse(
  schedule: Schedule,
  nextStream: () => Random,
  clients: Part['clients'],
): Schedule {
  if (!clients) return schedule
  const busy = withClients(schedule, nextStream(), clients.draw)
  return clients.drawRead ? withOtherReads(busy, nextStream(), clients.drawRead) : busy
}

/** Mixes kinds of faults, favoring a few kinds over many. */
function medley(random: Random, kinds: readonly FaultName[]): Temper {
  const few = Math.min(random(), random()) * kinds.length
  const minMs = pick(random, [2, 20, 100])
  return {
    kinds: someOf(random, kinds, 1 + Math.floor(few)),
    faultGapMs: logBetween(random, 60, 1500),
    commandGapMs: logBetween(random, 15, 2000),
    minMs,
    maxMs: logBetween(random, 2 * minMs, 2000),
    aim: pick(random, [0, 0.5, 1]),
  }
}

/** Isolates each new leader for a while, often with some followers, as in Figure 8. */
function chase(random: Random, kinds: readonly FaultName[]): Temper {
  const deposing = kinds.filter((kind) => DEPOSING.includes(kind))
  const others = kinds.filter((kind) => !DEPOSING.includes(kind))
  return {
    kinds: [
      ...someOf(random, deposing, 1 + Math.floor(random() * deposing.length)),
      ...someOf(random, others, Math.floor(random() * 2)),
    ],
    faultGapMs: between(random, 200, 500),
    commandGapMs: between(random, 50, 500),
    minMs: 100,
    maxMs: between(random, 200, 800),
    aim: 1,
  }
}

class Draw {
  private readonly random: Random
  private readonly servers: number
  private readonly temper: Temper
  private readonly dice: Dice

  constructor(random: Random, servers: number, temper: Temper) {
    this.random = random
    this.servers = servers
    this.temper = temper
    this.dice = new Dice(random, servers)
  }

  /**
   * Generates the faults that outlast the others. Sometimes a minority stays isolated,
   * and sometimes a lagging server rejoins with a fast clock.
   */
  ending(kinds: readonly FaultName[], durationMs: number): Fault[] {
    const chance = this.random()
    const atMs = Math.round(durationMs * between(this.random, 0.6, 1))
    const server = this.dice.server()
    if (chance < 0.25 && kinds.includes('disconnect')) {
      const small = Math.floor((this.servers - 1) / 2)
      const ids = Array.from({ length: this.servers }, (_, id) => id)
      const gone = someOf(this.random, ids, Math.ceil(this.random() * small))
      return gone.map((server) => ({ kind: 'disconnect', server, atMs }))
    }
    if (chance < 0.5 && kinds.includes('disconnect') && kinds.includes('clock')) {
      return [
        { kind: 'disconnect', server, atMs, forMs: durationMs },
        { kind: 'clock', server, atMs, rate: FASTEST },
      ]
    }
    return []
  }

  fault(kind: FaultName, atMs: number): Fault {
    return {
      atMs,
      ...this.duration(kind),
      ...this.aimed(),
      kind,
      ...FAULTS[kind].draw(this.dice),
    } as Fault
  }

  private duration(kind: FaultName): { forMs?: number } {
    const { minMs, maxMs } = this.temper
    if (LASTING.includes(kind) && this.random() < 0.03) return {}
    return { forMs: Math.round(logBetween(this.random, minMs, maxMs)) }
  }

  private aimed(): { fromLeader?: true } {
    return this.random() < this.temper.aim ? { fromLeader: true } : {}
  }
}

function times(random: Random, gapMs: number, durationMs: number): number[] {
  const result: number[] = []
  let atMs = random() * 2 * gapMs
  while (atMs < durationMs) {
    result.push(Math.round(atMs))
    atMs += random() * 2 * gapMs
  }
  return result
}
