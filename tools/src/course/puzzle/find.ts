import { printError } from '../../base/cli/terminal/print.ts'
import type { GalleryBug } from '../../base/parts/gallery-bugs.ts'
import type { FailingCase } from '../../sim/explore/case.ts'
import { runSchedule } from '../../sim/explore/run/run.ts'
import { generateSchedule } from '../../sim/explore/schedules/generate.ts'
import { STABLE_SEEDS } from '../../sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../sim/explore/search.ts'
import { shrink } from '../../sim/explore/shrink.ts'
import type { Part } from '../../sim/simulator/index.ts'

/** In simulated seconds, like the explorer's default. */
const DURATION_S = 5
/** Every gallery bug is found well within this many seeds. */
const MAX_SEEDS = 10_000
/** Several seconds of work. */
const SEEDS_PER_PROGRESS_LINE = 500
/** The shrinking budget, in events. It amounts to a few seconds. */
const MAX_SHRINK_EVENTS = 1_000_000

/**
 * Finds the first failing run, starting at `firstSeed`, and shrinks it.
 * @param invariant the one that the run must violate, if it matters.
 * @returns null if every seed tried passes.
 */
export async function findRunOfBug(
  part: Part,
  { part: partName, lease, mixedTimeouts, heldRequests = false }: GalleryBug,
  firstSeed: number,
  invariant?: string,
): Promise<FailingCase | null> {
  const options = {
    ...generatorOptionsFor(part, { duration: DURATION_S, lease }),
    ...STABLE_SEEDS,
    mayMixTimeouts: mixedTimeouts,
    mayHoldRequests: heldRequests,
  }
  for (let seed = firstSeed; seed < firstSeed + MAX_SEEDS; seed += 1) {
    const tried = seed - firstSeed
    if (tried > 0 && tried % SEEDS_PER_PROGRESS_LINE === 0)
      printError(`  tried ${tried} of up to ${MAX_SEEDS} seeds …`)
    const schedule = generateSchedule(seed, options, part)
    const { violation } = await runSchedule(part, schedule)
    if (!violation || violation.invariant !== (invariant ?? violation.invariant))
      continue
    const shrunk = await shrink(part, schedule, violation, MAX_SHRINK_EVENTS)
    return {
      part: partName,
      foundWithSeed: seed,
      violation: shrunk.violation,
      schedule: shrunk.schedule,
    }
  }
  return null
}
