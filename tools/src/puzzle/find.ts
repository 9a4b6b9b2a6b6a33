import type { Case } from '../explore/case.ts'
import { drawSchedule } from '../explore/draw.ts'
import { runSchedule } from '../explore/run.ts'
import { drawOptionsFor } from '../explore/search.ts'
import { shrink } from '../explore/shrink.ts'
import type { Part } from '../lab/index.ts'

/** In simulated seconds, like the explorer's default. */
const DURATION_S = 5
/** Every gallery bug is found well within this many seeds. */
const MOST_SEEDS = 10_000
/** The shrinking budget, in events. It amounts to a few seconds. */
const SHRINK_EVENTS = 1_000_000

/**
 * Finds the first failing run, starting at `firstSeed`, and shrinks it.
 * @param name the part's name, to record in the case.
 * @param lease whether lease reads are enabled.
 * @returns null if every seed tried passes.
 */
export async function findRun(
  part: Part,
  name: string,
  from: number,
  lease: boolean,
): Promise<Case | null> {
  const options = drawOptionsFor(part, { duration: DURATION_S, lease })
  for (let seed = from; seed < from + MOST_SEEDS; seed += 1) {
    const drawn = drawSchedule(seed, options, part)
    const { violation } = await runSchedule(part, drawn)
    if (!violation) continue
    const smaller = await shrink(part, drawn, violation, SHRINK_EVENTS)
    return {
      part: name,
      foundWithSeed: seed,
      violation: smaller.violation,
      schedule: smaller.schedule,
    }
  }
  return null
}
