import { isSystemError, UsageError } from '../../../base/cli/exit.ts'
import { type MutedCall, muteConsole } from '../../../base/cli/terminal/mute-console.ts'
import { countAborts } from '../../diagnose/guard.ts'
import { releaseConsole, sendConsoleToStderr } from '../../diagnose/learner-log.ts'
import { takeCoverage } from '../../simulator/coverage.ts'
import type { Part } from '../../simulator/index.ts'
import { loadPart } from '../run/load.ts'
import { runSchedule, type Violation, watchUncaughtErrors } from '../run/run.ts'
import { explainSetupError } from '../run/setup-error.ts'
import { generateSchedule } from '../schedules/generate.ts'
import type { GeneratorOptions, Schedule } from '../schedules/schedule.ts'
import { reusingTempDirectories } from '../storage/wal-scenario.ts'

/** What to run: the schedule that each seed generates, or one that is given. */
export type Task = {
  /** The compiled part. */
  readonly code: string
  readonly keepGoing: boolean
  readonly isReplay?: boolean
} & ({ readonly generatorOptions: GeneratorOptions } | { readonly schedule: Schedule })

/** A range of seeds for one worker to run. */
export type Batch = Task & {
  readonly from: number
  readonly count: number
  /** The worker writes its current seed here. */
  readonly at: Float64Array
}

/** An error in the host system or the test setup, which is not the servers' fault. */
export interface SystemFailure {
  readonly problem: string
}

export interface FailingSeed {
  readonly seed: number
  readonly violation: Violation
  /** Set if a loop guard fired. The violation may be only a consequence of that. */
  readonly hasInfiniteLoop?: boolean
  /** Set if the run was ended for using no CPU time. */
  readonly wasIdle?: boolean
}

export interface Tally {
  readonly seeds: number
  readonly simulatedMs: number
  readonly events: number
  readonly found: readonly FailingSeed[]
  /** How often each coverage goal was reached, by name. */
  readonly reached: Readonly<Record<string, number>>
  /** How many seeds left each invariant undecided. */
  readonly unchecked: Readonly<Record<string, number>>
  /** In a worker's reply, the part's first calls to the muted console. */
  readonly mutedCalls?: readonly MutedCall[]
}

let cachedPart: { code: string; part: Part } | null = null
const mutedCalls: MutedCall[] = []

// Watch for the worker's whole lifetime, since real timers can fire between batches.
watchUncaughtErrors()
muteConsole((call) => mutedCalls.push(call))

/** Runs a batch of seeds, stopping at the first failure unless `keepGoing` is set. */
export default async function runBatch(batch: Batch): Promise<Tally | SystemFailure> {
  if (batch.isReplay) sendConsoleToStderr()
  try {
    return { ...(await reusingTempDirectories(() => runSeeds(batch))), mutedCalls }
  } catch (error) {
    // Send a string, because only an error's message survives the thread boundary.
    if (isSystemError(error)) return { problem: `system error: ${error.message}` }
    const explained = cachedPart && explainSetupError(cachedPart.part, error)
    if (explained instanceof UsageError) return { problem: explained.message }
    throw error
  } finally {
    releaseConsole()
  }
}

async function runSeeds(batch: Batch): Promise<Tally> {
  if (cachedPart?.code !== batch.code) {
    cachedPart = { code: batch.code, part: await loadPart(batch.code) }
  }
  const { part } = cachedPart
  const failingSeeds: FailingSeed[] = []
  const unchecked: Record<string, number> = {}
  let seeds = 0
  let simulatedMs = 0
  let events = 0
  while (seeds < batch.count && (batch.keepGoing || failingSeeds.length === 0)) {
    const seed = batch.from + seeds
    batch.at[0] = seed
    const schedule =
      'schedule' in batch
        ? batch.schedule
        : generateSchedule(seed, batch.generatorOptions, part)
    const abortsBefore = countAborts()
    const outcome = await runSchedule(part, schedule)
    seeds += 1
    simulatedMs += outcome.simulatedMs
    events += outcome.events
    for (const name of outcome.unchecked ?? [])
      unchecked[name] = (unchecked[name] ?? 0) + 1
    const { violation } = outcome
    const hasInfiniteLoop = countAborts() > abortsBefore
    if (violation)
      failingSeeds.push({ seed, violation, ...(hasInfiniteLoop && { hasInfiniteLoop }) })
  }
  const reached = takeCoverage(part)
  return { seeds, simulatedMs, events, found: failingSeeds, reached, unchecked }
}
