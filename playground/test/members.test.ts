/** Membership changes and leadership transfer in the playground. */
import { expect, test } from 'vitest'
import type { UntimedAction } from '../src/sim/action.ts'
import { fromHash, toHash } from '../src/sim/link.ts'
import { loadedPart } from '../src/sim/part.ts'
import { PlaygroundSimulation } from '../src/sim/simulation.ts'
import { describeEvent } from '../src/view/format.ts'
import './parts.ts'

function newSimulation(part = 7): PlaygroundSimulation {
  return new PlaygroundSimulation({ part, servers: 3, seed: 1 }, loadedPart(part))
}

/** Performs an action, then advances time. */
async function actAndWait(
  simulation: PlaygroundSimulation,
  action: UntimedAction,
  ms: number,
): Promise<void> {
  simulation.perform({ ...action, at: simulation.now })
  await simulation.runTo(simulation.now + ms)
}

async function clusterWithLeader(): Promise<PlaygroundSimulation> {
  const simulation = newSimulation()
  await simulation.runTo(50)
  await actAndWait(simulation, { do: 'timeout', server: 0 }, 500)
  expect(simulation.leader).toBe(0)
  return simulation
}

test('an added server catches up and becomes a member', async () => {
  const simulation = await clusterWithLeader()
  await actAndWait(simulation, { do: 'add' }, 10)
  expect(simulation.ids).toEqual([0, 1, 2, 3])
  expect(simulation.nonMemberStatus(3)).toBe('new')
  expect(simulation.changesAt(3)).toEqual({
    canAdd: true,
    canRemove: false,
    canLead: false,
  })
  await simulation.runTo(simulation.now + 2000)
  expect(simulation.members).toEqual([0, 1, 2, 3])
  expect(simulation.nonMemberStatus(3)).toBeNull()
  expect(simulation.changesAt(3)?.canLead).toBe(true)
})

test('a removed server leaves, and the cluster stays live without it', async () => {
  const simulation = await clusterWithLeader()
  await actAndWait(simulation, { do: 'remove', server: 0 }, 3000)
  expect(simulation.members).toEqual([1, 2])
  expect(simulation.nonMemberStatus(0)).toBe('gone')
  await simulation.runTo(simulation.now + 12_000)
  expect(simulation.violation).toBeNull()
})

test('leadership transfers to the chosen server', async () => {
  const simulation = await clusterWithLeader()
  await actAndWait(simulation, { do: 'lead', server: 2 }, 500)
  expect(simulation.leader).toBe(2)
})

test.each(['crash', 'pause', 'disconnect'] as const)(
  'after a %s, a server can be removed but not made leader',
  async (fault) => {
    const simulation = await clusterWithLeader()
    await actAndWait(simulation, { do: fault, server: 2 }, 0)
    expect(simulation.changesAt(2)).toMatchObject({ canRemove: true, canLead: false })
  },
)

test('membership actions do nothing in parts without membership changes', async () => {
  const simulation = newSimulation(6)
  expect(simulation.changesAt(0)).toBeNull()
  await actAndWait(simulation, { do: 'add' }, 100)
  await actAndWait(simulation, { do: 'remove', server: 0 }, 100)
  expect(simulation.ids).toEqual([0, 1, 2])
})

test('a link can refer to an added server, but not to a nonexistent one', () => {
  const hashWith = (actions: string) => `part=7&servers=3&seed=1&t=900&do=${actions}`
  const target = fromHash(hashWith('100,add;200,lead,3;300,remove,3'))
  if (!target || !('recording' in target)) throw new Error('expected a recording')
  expect(toHash(target.recording, target.time)).toBe(
    hashWith('100,add;200,lead,3;300,remove,3'),
  )
  expect(() => fromHash(hashWith('100,add;200,lead,4'))).toThrow('must be from 0 to 3')
})

test('an applied configuration isn’t called a no-op', async () => {
  const simulation = await clusterWithLeader()
  await actAndWait(simulation, { do: 'add' }, 2000)
  await actAndWait(simulation, { do: 'lead', server: 1 }, 1000)
  const applied = simulation.events.filter(
    ({ event, server }) => event === 'apply' && server === 0,
  )
  expect(applied.map(describeEvent)).toEqual([
    'Server 0 applies entry 1: members 0, 1, 2',
    'Server 0 applies entry 2: members 0, 1, 2, 3',
    'Server 0 applies entry 3: no-op',
  ])
})
