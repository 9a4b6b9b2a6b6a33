import { join } from 'node:path'
import { compileWithBug, findGalleryBug } from '../../src/base/parts/gallery-bugs.ts'
import { readPuzzleSeeds } from '../../src/course/puzzle/puzzles.ts'
import { loadPart } from '../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../src/sim/explore/run/run.ts'
import { generateSchedule } from '../../src/sim/explore/schedules/generate.ts'
import { STABLE_SEEDS } from '../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../src/sim/explore/search.ts'
import { shrink } from '../../src/sim/explore/shrink.ts'
import { logCase } from '../../src/sim/explore/timeline.ts'

/** A fraction of the usual effort, which is quick and leaves the pages crowded. */
const SHRINK_EVENTS = 30_000
const MAX_SEEDS = 10_000

/** Logs the failing run that a gallery bug's puzzle starts from. @returns the log's path. */
export async function logBug(name: string, folder: string): Promise<string> {
  const { part, found } = await findBug(name)
  const log = join(folder, 'run.log')
  await logCase(part, found, log, `npm run gallery -- run ${name}`)
  return log
}

export async function findBug(name: string) {
  const bug = findGalleryBug(name)
  const part = await loadPart(await compileWithBug(bug))
  const firstSeed = readPuzzleSeeds()[name]?.seed ?? 1
  const options = {
    ...generatorOptionsFor(part, { duration: 5, lease: bug.lease }),
    ...STABLE_SEEDS,
    mayMixTimeouts: bug.mixedTimeouts,
    mayHoldRequests: bug.heldRequests === true,
  }
  for (let seed = firstSeed; seed < firstSeed + MAX_SEEDS; seed += 1) {
    const schedule = generateSchedule(seed, options, part)
    const { violation } = await runSchedule(part, schedule)
    if (!violation) continue
    const shrunk = await shrink(part, schedule, violation, SHRINK_EVENTS)
    const found = { ...shrunk, part: bug.part, mistake: name, foundWithSeed: seed }
    return { part, found }
  }
  throw new Error(`no seed exposes ${name}`)
}
