import type { Part } from './part.ts'

/** A situation that the explorer must reach for its search to be meaningful. */
interface CoverageGoal {
  readonly appliesTo: (part: Part) => boolean
  count: number
}

/**
 * All goals by name. The map is global to the thread, because each compiled part bundles
 * its own copy of this module and must share goals with the simulator.
 */
const GOALS_KEY = Symbol.for('raft marks')
const goals: Map<string, CoverageGoal> = Reflect.get(globalThis, GOALS_KEY) ?? new Map()
Reflect.set(globalThis, GOALS_KEY, goals)

/**
 * Declares a coverage goal. Its name is a key in JSON reports and shard files, so it
 * must not change.
 *
 * @returns a function to call whenever the goal is reached.
 */
export function coverageGoal(
  name: string,
  appliesTo = (_part: Part) => true,
): () => void {
  const goal = goals.get(name) ?? { appliesTo, count: 0 }
  goals.set(name, goal)
  return () => {
    goal.count += 1
  }
}

/** Returns how often each goal was reached, by name, and resets the counts. */
export function takeCoverage(part: Part): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const [name, goal] of goals) {
    if (goal.appliesTo(part)) counts[name] = goal.count
    goal.count = 0
  }
  return counts
}
