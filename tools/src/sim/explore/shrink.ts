import { isDeepStrictEqual } from 'node:util'
import { fitFaultToCluster } from '../simulator/faults/index.ts'
import type { Part } from '../simulator/index.ts'
import { runSchedule, type Violation } from './run/run.ts'
import { explainSetupError } from './run/setup-error.ts'
import type { ClientPlan, Schedule, ScheduledFault } from './schedules/schedule.ts'

export interface ShrinkResult {
  readonly schedule: Schedule
  readonly violation: Violation
  /** How many schedules were tried. */
  readonly tries: number
}

/** The budget for shrinking, in events. This is about ten seconds of work. */
const MAX_EVENTS = 2_500_000
/** The setup and teardown cost of a run, in events. */
const EVENTS_PER_TRY = 500
/**
 * Removing a fault changes the rest of the run, so we try a few neighboring seeds in
 * case one of them reproduces the violation.
 */
const SEEDS_TO_TRY = 4

/**
 * Shrinks a schedule as long as it still violates the same invariant: fewer servers,
 * faults and commands, less time, and shorter commands.
 */
export async function shrink(
  part: Part,
  schedule: Schedule,
  violation: Violation,
  maxEvents = MAX_EVENTS,
): Promise<ShrinkResult> {
  const shrinker = new Shrinker(part, schedule, violation, maxEvents)
  await shrinker.run().catch((error) => {
    throw explainSetupError(part, error)
  })
  const { best, tries } = shrinker
  return { schedule: best, violation: shrinker.violation, tries }
}

class Shrinker {
  best: Schedule
  violation: Violation
  tries = 0
  private eventsUsed = 0
  private readonly part: Part
  private readonly maxEvents: number

  constructor(part: Part, schedule: Schedule, violation: Violation, maxEvents: number) {
    this.part = part
    this.maxEvents = maxEvents
    this.best = schedule
    this.violation = violation
  }

  async run(): Promise<void> {
    let before: Schedule
    do {
      before = this.best
      await this.shrinkWalScenario()
      await this.shrinkDirectoryScenario()
      await this.removeServers()
      await this.shortenDuration()
      await this.startEarlier()
      await this.removeItems(this.best.faults, (faults) => ({ faults }))
      await this.removeItems(this.best.commandsAtMs, (commandsAtMs) => ({
        commandsAtMs,
      }))
      await this.removeClients()
      await this.tryChange({ timeouts: 0 })
      await this.shortenFaults()
      await this.shortenCommands()
      if (this.best.lease) await this.tryChange({ lease: false })
      if (this.best.electionTimeouts) await this.tryChange({ electionTimeouts: null })
      if (this.best.freezes) await this.tryChange({ freezes: null })
      if (this.best.forgets) await this.tryChange({ forgets: false })
      // A change that is already in effect succeeds too, and gives an equal schedule.
    } while (!isDeepStrictEqual(this.best, before))
  }

  /** Keeps a change if the schedule still violates the same invariant. */
  private async tryChange(change: Partial<Schedule>): Promise<boolean> {
    const { seed } = this.best
    for (let i = 0; i < SEEDS_TO_TRY && this.eventsUsed < this.maxEvents; i += 1) {
      const candidate = { ...this.best, ...change, seed: (seed + i) % 2 ** 32 }
      const { violation, events } = await runSchedule(this.part, candidate)
      this.tries += 1
      this.eventsUsed += events + EVENTS_PER_TRY
      if (violation?.invariant !== this.violation.invariant) continue
      this.best = candidate
      this.violation = violation
      return true
    }
    return false
  }

  private async shrinkWalScenario(): Promise<void> {
    const { file } = this.best
    if (!file || (await this.tryChange({ file: null }))) return
    await this.tryChange({ servers: 1, faults: [], commandsAtMs: [] })
    await this.removeItems(file.steps, (steps) => ({ file: { ...file, steps } }))
  }

  private async shrinkDirectoryScenario(): Promise<void> {
    const { folder } = this.best
    if (!folder || (await this.tryChange({ folder: null }))) return
    await this.tryChange({ servers: 1, faults: [], commandsAtMs: [] })
    await this.removeItems(folder.steps, (steps) => ({ folder: { ...folder, steps } }))
  }

  private async removeServers(): Promise<void> {
    for (let servers = 1; servers < this.best.servers; servers += 1) {
      const faults = this.best.faults.flatMap((fault) =>
        fitFaultToCluster(fault, servers),
      )
      if (await this.tryChange({ servers, faults })) return
    }
  }

  /** Cuts everything after the violation, then tries to cut even more. */
  private async shortenDuration(): Promise<void> {
    const end = Math.ceil(this.violation.atMs)
    if (end < this.best.durationMs) await this.tryChange(truncate(this.best, end))
    for (let step = this.best.durationMs / 2; step >= 10; step /= 2) {
      const durationMs = Math.round(this.best.durationMs - step)
      if (durationMs > 0) await this.tryChange(truncate(this.best, durationMs))
    }
  }

  /** Cuts the idle time before the first fault or command. */
  private async startEarlier(): Promise<void> {
    const { faults, commandsAtMs, clients = [], durationMs } = this.best
    const firstActionMs = Math.min(
      ...faults.map(({ atMs }) => atMs),
      ...commandsAtMs,
      ...clients.map(({ startsAtMs }) => startsAtMs),
      durationMs,
    )
    for (let step = firstActionMs; step >= 10; step = Math.floor(step / 2)) {
      if (await this.tryChange(shiftEarlier(this.best, step))) return
    }
  }

  /** Delta debugging: removes halves, then quarters, down to single items. */
  private async removeItems<T>(
    allItems: readonly T[],
    toChange: (items: T[]) => Partial<Schedule>,
  ): Promise<void> {
    let items = [...allItems]
    let size = items.length
    while (size >= 1) {
      for (let at = 0; at < items.length; ) {
        const rest = items.toSpliced(at, size)
        if (await this.tryChange(toChange(rest))) items = rest
        else at += size
      }
      size = Math.floor(size / 2)
    }
  }

  /** Tries fewer clients, then fewer requests per client. */
  private async removeClients(): Promise<void> {
    const { clients } = this.best
    if (!clients) return
    await this.removeItems(clients, (clients) => ({ clients }))
    for (const [i] of (this.best.clients ?? []).entries()) {
      const allClients = this.best.clients ?? []
      const client = allClients[i] as ClientPlan
      await this.removeItems(client.operations, (operations) => ({
        clients: allClients.with(i, { ...client, operations }),
      }))
    }
  }

  /** Tries halving each fault's duration. */
  private async shortenFaults(): Promise<void> {
    for (let i = 0; i < this.best.faults.length; i += 1) {
      const fault = this.best.faults[i] as ScheduledFault
      const forMs = fault.forMs && Math.ceil(fault.forMs / 2)
      if (forMs && forMs < fault.forMs) await this.replaceFault(i, { ...fault, forMs })
    }
  }

  private async shortenCommands(): Promise<void> {
    const { commandLength } = this.best
    if (!commandLength || (await this.tryChange({ commandLength: 0 }))) return
    const half = Math.floor(commandLength / 2)
    if (half > 0) await this.tryChange({ commandLength: half })
  }

  private replaceFault(i: number, fault: ScheduledFault): Promise<boolean> {
    return this.tryChange({ faults: this.best.faults.with(i, fault) })
  }
}

/** The part of a schedule before `durationMs`. */
function truncate(schedule: Schedule, durationMs: number): Partial<Schedule> {
  return {
    durationMs,
    faults: schedule.faults.filter(({ atMs }) => atMs < durationMs),
    commandsAtMs: schedule.commandsAtMs.filter((atMs) => atMs < durationMs),
    ...(schedule.clients && {
      clients: schedule.clients.filter(({ startsAtMs }) => startsAtMs < durationMs),
    }),
  }
}

function shiftEarlier(schedule: Schedule, ms: number): Partial<Schedule> {
  return {
    durationMs: schedule.durationMs - ms,
    faults: schedule.faults.map((fault) => ({ ...fault, atMs: fault.atMs - ms })),
    commandsAtMs: schedule.commandsAtMs.map((atMs) => atMs - ms),
    ...(schedule.clients && {
      clients: schedule.clients.map((client) => ({
        ...client,
        startsAtMs: client.startsAtMs - ms,
      })),
    }),
  }
}
