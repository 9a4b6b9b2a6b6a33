import { expect } from 'vitest'
import type { UntimedAction } from '../src/sim/action.ts'
import { loadedPart } from '../src/sim/part.ts'
import { PlaygroundSimulation } from '../src/sim/simulation.ts'

export function newSimulation(part: number): PlaygroundSimulation {
  return new PlaygroundSimulation({ part, servers: 3, seed: 1 }, loadedPart(part))
}

/** Performs an action, then advances time. */
export async function actAndWait(
  simulation: PlaygroundSimulation,
  action: UntimedAction,
  ms: number,
): Promise<void> {
  simulation.perform({ ...action, at: simulation.now })
  await simulation.runTo(simulation.now + ms)
}

/** Three servers, led by server 0. */
export async function clusterWithLeader(part: number): Promise<PlaygroundSimulation> {
  const simulation = newSimulation(part)
  await simulation.runTo(50)
  await actAndWait(simulation, { do: 'timeout', server: 0 }, 500)
  expect(simulation.leader).toBe(0)
  return simulation
}
