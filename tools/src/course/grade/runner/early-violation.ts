/** Looks for a short counterexample when a bug also causes message storms. */
import { runSchedule } from '../../../sim/explore/run/run.ts'
import { generateSchedule } from '../../../sim/explore/schedules/generate.ts'
import type { GeneratorOptions } from '../../../sim/explore/schedules/schedule.ts'
import type { FailingSeed } from '../../../sim/explore/workers/worker.ts'
import { type Part, silentLogger } from '../../../sim/simulator/index.ts'

/** In virtual time. A storm has little time to grow before then. */
const CUTOFF_MS = 1_200
/** The budget for the search: a few seconds. */
const MAX_EVENTS = 500_000
const MAX_SEEDS = 500

/** The first seed that violates an invariant before the cutoff. */
export async function findEarlyViolation(
  part: Part,
  options: GeneratorOptions,
): Promise<FailingSeed | null> {
  let totalEvents = 0
  for (let seed = 1; seed <= MAX_SEEDS && totalEvents < MAX_EVENTS; seed += 1) {
    const schedule = generateSchedule(seed, options, part)
    const { violation, events } = await runSchedule(part, schedule, (clock) => {
      clock.setTimeout(() => {
        throw new Error('the run is past its cutoff')
      }, CUTOFF_MS)
      return silentLogger
    })
    if (violation && violation.atMs < CUTOFF_MS) return { seed, violation }
    totalEvents += events
  }
  return null
}
