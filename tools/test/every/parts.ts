import { type Bounds, Search, type Situation } from '../../src/every/search.ts'
import { loadPart } from '../../src/explore/load.ts'
import type { Part } from '../../src/lab/part.ts'
import { compilePart } from '../../src/parts/compile.ts'
import { compileMistake, findMistake } from '../../src/parts/mistake.ts'

/** Searches can take a while on a busy machine. */
export const SLOW = { timeout: 120_000 }

export async function partNamed(name: string): Promise<Part> {
  return loadPart(await compilePart(name))
}

export async function partWith(mistake: string): Promise<Part> {
  return loadPart(await compileMistake(findMistake(mistake)))
}

/** Returns bounds that allow only the given events. */
export function only(bounds: Partial<Bounds>): Bounds {
  const nothing = { timeouts: 0, heartbeats: 0, commands: 0, crashes: 0, doubled: 0 }
  return { ...nothing, ...bounds }
}

/** Runs an exhaustive search. */
export function searchAll(part: Part, bounds: Partial<Bounds>, servers = 3) {
  const search = new Search(part, servers)
  const options = { bounds: only(bounds), isGoal: null, isOver: () => false }
  return search.run(search.start, options)
}

/** Returns a state's successors, and their sorted keys or violation messages. */
export function whatFollows(search: Search, from: Situation, bounds: Bounds) {
  const next = search.stepsFrom(from, bounds).map((step) => search.take(from, step))
  const names = next.map(({ after, violation }) => {
    return violation ? `! ${violation.message}` : search.nameOf(after)
  })
  return { next, names: [...new Set(names)].sort() }
}
