import { compilePart } from '../../../src/base/parts/compile.ts'
import { compileWithBug, findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import {
  type Bounds,
  type ClusterState,
  ModelChecker,
} from '../../../src/sim/model-check/search.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'

export async function loadNamedPart(name: string): Promise<Part> {
  return loadPart(await compilePart(name))
}

export async function loadPartWithBug(bug: string): Promise<Part> {
  return loadPart(await compileWithBug(findGalleryBug(bug)))
}

/** Returns bounds that allow only the given events. */
export function boundsWith(bounds: Partial<Bounds>): Bounds {
  const zero = { timeouts: 0, heartbeats: 0, commands: 0, crashes: 0, doubled: 0 }
  return { ...zero, ...bounds }
}

/** Runs an exhaustive search. */
export function searchAll(part: Part, bounds: Partial<Bounds>, servers = 3) {
  const checker = new ModelChecker(part, servers)
  const options = { bounds: boundsWith(bounds), isGoal: null, isOver: () => false }
  return checker.run(checker.start, options)
}

/** Returns a state's successors, and their sorted keys or violation messages. */
export function successors(checker: ModelChecker, from: ClusterState, bounds: Bounds) {
  const next = checker.stepsFrom(from, bounds).map((step) => checker.take(from, step))
  const keys = next.map(({ after, violation }) => {
    return violation ? `! ${violation.message}` : checker.keyOf(after)
  })
  return { next, names: [...new Set(keys)].sort() }
}
