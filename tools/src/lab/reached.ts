import type { Part } from './part.ts'

/** A situation that the explorer must reach for its search to be meaningful. */
interface Mark {
  readonly appliesTo: (part: Part) => boolean
  count: number
}

/**
 * All goals by name. The map is global to the thread, because each compiled part bundles
 * its own copy of this module and must share goals with the simulator.
 */
const marks: Map<string, Mark> = inThread(Symbol.for('raft marks'), () => new Map())

/**
 * Declares a coverage goal. Its name is a key in JSON reports and shard files, so it
 * must not change.
 *
 * @returns a function to call whenever the goal is reached.
 */
export function mark(name: string, appliesTo = (_part: Part) => true): () => void {
  const made = marks.get(name) ?? { appliesTo, count: 0 }
  marks.set(name, made)
  return () => {
    made.count += 1
  }
}

/** Returns how often each goal was reached, by name, and resets the counts. */
export function takeVisits(part: Part): Record<string, number> {
  const visits: Record<string, number> = {}
  for (const [name, made] of marks) {
    if (made.appliesTo(part)) visits[name] = made.count
    made.count = 0
  }
  return visits
}

function inThread<T>(key: symbol, make: () => T): T {
  const all = globalThis as unknown as Record<symbol, T | undefined>
  const value = all[key] ?? make()
  all[key] = value
  return value
}
