import type { ClusterSetup } from './action.ts'
import type { Part } from './part.ts'
import { PlaygroundSimulation, type Run } from './simulation/simulation.ts'

/** A part that runs in a worker. */
export interface RemotePart extends Part {
  /** Starts a run in the worker. */
  readonly begin: (setup: ClusterSetup) => Run
  /** Releases the worker. No runs can be started afterward. */
  readonly close: () => void
}

/** The worker never started, so none of the user's code has run in it. */
export class WorkerLoadError extends Error {}

export function startRun(setup: ClusterSetup, part: Part | RemotePart): Run {
  return 'begin' in part ? part.begin(setup) : new PlaygroundSimulation(setup, part)
}

export function closePart(part: Part | RemotePart | null): void {
  if (part && 'close' in part) part.close()
}
