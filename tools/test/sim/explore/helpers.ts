import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../src/base/cli/root.ts'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { compileWithBug, findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule, type Violation } from '../../../src/sim/explore/run/run.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import type { Schedule } from '../../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'

export interface FoundBug {
  readonly part: Part
  readonly seed: number
  readonly schedule: Schedule
  readonly violation: Violation
}

/** Generates a seed's schedule with the explorer's default options. */
export function defaultSchedule(
  part: Part,
  seed: number,
  duration = 5,
  lease = false,
): Schedule {
  return generateSchedule(seed, generatorOptionsFor(part, { duration, lease }), part)
}

/** Finds the first seed that exposes a bug. @throws if there is none up to `seeds`. */
export async function findFailingSeed(name: string, seeds: number): Promise<FoundBug> {
  const bug = findGalleryBug(name)
  const part = await loadPart(await compileWithBug(bug))
  for (let seed = 1; seed <= seeds; seed += 1) {
    const schedule = defaultSchedule(part, seed, 5, bug.lease)
    const { violation } = await runSchedule(part, schedule)
    if (violation) return { part, seed, schedule, violation }
  }
  throw new Error(`${name} was not found with ${seeds} seeds`)
}

/** Loads a part with one edit to a source file. @throws if `pattern` isn't there. */
export async function loadEditedPart(
  name: string,
  file: string,
  pattern: RegExp,
  replacement: string,
): Promise<Part> {
  const path = `${name}/src/${file}`
  const source = readFileSync(join(ROOT, path), 'utf8')
  if (!pattern.test(source)) throw new Error(`${path} does not match ${pattern}`)
  const text = source.replace(pattern, replacement)
  return loadPart(await compilePart(name, { path, text }))
}
