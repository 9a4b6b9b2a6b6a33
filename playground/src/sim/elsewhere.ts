import type { Setup } from './action.ts'
import type { Part } from './part.ts'
import { type Run, Simulation } from './simulation.ts'

/** A part that runs in a worker. */
export interface PartElsewhere extends Part {
  /** Starts a run in the worker. */
  readonly begin: (setup: Setup) => Run
  /** Releases the worker. No runs can be started afterward. */
  readonly close: () => void
}

export function begin(setup: Setup, part: Part | PartElsewhere): Run {
  return 'begin' in part ? part.begin(setup) : new Simulation(setup, part)
}

export function close(part: Part | PartElsewhere | null): void {
  if (part && 'close' in part) part.close()
}
