/** Taking and installing snapshots in the playground. */

import { expect, test } from 'vitest'
import type { UntimedAction } from '../src/sim/action.ts'
import { toHash } from '../src/sim/link.ts'
import type { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import { actAndWait, clusterWithLeader, recordingOf } from './cluster.ts'
import './parts.ts'

const put = (key: string): UntimedAction => ({ do: 'ask', what: 'put', key, value: '1' })

function logMessages({ events }: PlaygroundSimulation): string[] {
  return events.map(({ msg }) => msg)
}

test('a server takes a snapshot on request', async () => {
  const simulation = await clusterWithLeader(6)
  await actAndWait(simulation, put('x'), 1_000)
  expect(simulation.canTakeSnapshot(0)).toBe(true)
  const { lastApplied } = simulation.view(0)
  await actAndWait(simulation, { do: 'snapshot', server: 0 }, 100)
  expect(simulation.view(0).snapshots?.lastIndex).toBe(lastApplied)
  expect(logMessages(simulation)).toContain(
    `starts a snapshot up to entry ${lastApplied}`,
  )
  // The other servers haven't taken one.
  expect(simulation.view(1).snapshots?.lastIndex).toBe(0)
})

test('a snapshot needs a running server and newly applied entries', async () => {
  const simulation = await clusterWithLeader(6)
  await actAndWait(simulation, put('x'), 1_000)
  await actAndWait(simulation, { do: 'snapshot', server: 0 }, 100)
  expect(simulation.canTakeSnapshot(0)).toBe(false)
  await actAndWait(simulation, put('y'), 1_000)
  expect(simulation.canTakeSnapshot(0)).toBe(true)
  await actAndWait(simulation, { do: 'pause', server: 1 }, 10)
  expect(simulation.canTakeSnapshot(1)).toBe(false)
  await actAndWait(simulation, { do: 'crash', server: 2 }, 10)
  expect(simulation.canTakeSnapshot(2)).toBe(false)
  const countBefore = simulation.events.length
  simulation.perform({ do: 'snapshot', server: 2, at: simulation.now })
  expect(simulation.events).toHaveLength(countBefore)
})

test('the snapshot action does nothing in parts without snapshots', async () => {
  const simulation = await clusterWithLeader(5)
  expect(simulation.canTakeSnapshot(0)).toBeNull()
  await actAndWait(simulation, { do: 'snapshot', server: 0 }, 100)
  expect(logMessages(simulation).join()).not.toContain('snapshot')
})

test('a reconnected follower installs the leader’s snapshot', async () => {
  const simulation = await clusterWithLeader(6)
  await actAndWait(simulation, { do: 'disconnect', server: 2 }, 10)
  for (let i = 0; i < 8; i += 1) await actAndWait(simulation, put(`key-${i}`), 400)
  await actAndWait(simulation, { do: 'snapshot', server: 0 }, 500)
  expect(simulation.view(0).firstIndex).toBeGreaterThan(1)
  await actAndWait(simulation, { do: 'reconnect', server: 2 }, 5_000)
  expect(simulation.violation).toBeNull()
  // The leader may have changed, because the returning server has a higher term.
  const leader = simulation.view(simulation.leader as number)
  const snapshotIndex = leader.snapshots?.lastIndex
  expect(logMessages(simulation)).toContain(
    `installs a snapshot up to entry ${snapshotIndex}`,
  )
})

test('a snapshot action round-trips through a link', () => {
  const hash = 'part=6&servers=3&seed=1&t=500&do=400,snapshot,2'
  const recording = recordingOf(hash)
  expect(recording.actions).toEqual([{ do: 'snapshot', at: 400, server: 2 }])
  expect(toHash(recording, 500)).toBe(hash)
})
