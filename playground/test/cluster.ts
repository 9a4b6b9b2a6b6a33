import { expect } from 'vitest'
import type { Recording, UntimedAction } from '../src/sim/action.ts'
import { fromHash } from '../src/sim/link.ts'
import { loadedPart } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import { PlaygroundSimulation, type Run } from '../src/sim/simulation/simulation.ts'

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

/** @throws unless the link has a recording. */
export function recordingOf(hash: string): Recording {
  const target = fromHash(hash)
  if (!target || !('recording' in target)) throw new Error(`no recording in "${hash}"`)
  return target.recording
}

/** Plays a link's actions, in a cluster whose first leader is server 0. */
export async function play(
  part: number,
  actions: string,
  time: number,
  servers = 3,
): Promise<Run> {
  const hash = `part=${part}&servers=${servers}&seed=1&do=100,timeout,0;${actions}`
  const playback = new Playback(recordingOf(hash))
  await playback.goTo(time)
  return playback.simulation
}
