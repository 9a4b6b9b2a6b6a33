/**
 * A few scenarios expect a leader that is cut off to keep leading. An exercise may add
 * CheckQuorum, which makes it step down, so those expectations must not fail it.
 */
import { chai } from 'vitest'
import { captureConsole, releaseConsole } from '../diagnose/learner-log.ts'
import { keepingStaleTimerReport } from '../diagnose/stale-timers.ts'
import { beginFault, type Part, Simulation, silentLogger } from '../simulator/index.ts'
import { isExercise } from './reference-only.ts'

/** In each, the first check that CheckQuorum can fail must be an `expect`. */
const ASSUME_NO_CHECK_QUORUM: readonly string[] = [
  'a stale leader rejoining 3 servers does not depose the new one',
  'a stale leader rejoining 5 servers does not depose the new one',
  'a partitioned leader steps down when the network heals',
  'a leader that can send but not receive keeps its followers',
  'without a majority a command does not commit and may be lost',
  'a leader that cannot receive commits nothing but stays leader',
]

/** None of those scenarios waits longer than this for a leader to step down. */
const WAIT_MS = 2_000

/** Only a failed `expect` is excused, and never a crash or a violated invariant. */
export function isDueToCheckQuorum(part: Part, test: string, error: unknown): boolean {
  return (
    isExercise() &&
    error instanceof chai.AssertionError &&
    ASSUME_NO_CHECK_QUORUM.includes(test) &&
    keepingStaleTimerReport(() => hasCheckQuorum(part))
  )
}

/** Whether a leader keeps its term while it is connected, and steps down once it isn't. */
function hasCheckQuorum(part: Part): boolean {
  // This run must stay out of the test's log.
  captureConsole(silentLogger)
  try {
    const simulation = new Simulation({
      part,
      size: 3,
      seed: 1,
      logger: () => silentLogger,
    })
    simulation.startAll()
    simulation.advance(WAIT_MS)
    const server = simulation.ids.find((id) => simulation.view(id).role === 'Leader')
    if (server === undefined) return false
    const { term } = simulation.view(server)
    const stillLeadsLater = (): boolean => {
      simulation.advance(WAIT_MS)
      const view = simulation.view(server)
      return view.role === 'Leader' && view.term === term
    }
    if (!stillLeadsLater()) return false
    beginFault(simulation, { kind: 'disconnect', server })
    return !stillLeadsLater() && simulation.violation === null
  } catch {
    // The scenario's own failure is reported instead.
    return false
  } finally {
    releaseConsole()
  }
}
