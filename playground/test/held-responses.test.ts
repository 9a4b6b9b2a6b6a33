/** Holding back the leader's responses leaves the client unsure, so it retries. */

import { expect, test } from 'vitest'
import type { UntimedAction } from '../src/sim/action.ts'
import { fromHash, toHash } from '../src/sim/link.ts'
import type { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import { actAndWait, clusterWithLeader, newSimulation } from './cluster.ts'
import './parts.ts'

const appendAction: UntimedAction = { do: 'ask', what: 'append', key: 'x', value: 'b' }

/** How many times the append appears in the leader's log. */
function countAppends(simulation: PlaygroundSimulation): number {
  const view = simulation.view(0)
  const commands = Array.from({ length: view.lastIndex }, (_, i) =>
    String(view.entryAt(i + 1)?.command),
  )
  return commands.filter((command) => command.includes('append')).length
}

test('a client retries when responses are held back, and the append applies once', async () => {
  const simulation = await clusterWithLeader(5)
  await actAndWait(simulation, { do: 'ask', what: 'put', key: 'x', value: 'a' }, 400)
  await actAndWait(simulation, { do: 'hold' }, 10)
  expect(simulation.heldResponses).toBe(0)
  await actAndWait(simulation, appendAction, 1300)
  expect(simulation.heldResponses).toBeGreaterThan(0)
  expect(countAppends(simulation)).toBeGreaterThan(1)
  expect(simulation.requests.at(-1)?.outcome).toBeNull()
  await actAndWait(simulation, { do: 'release' }, 500)
  expect(simulation.heldResponses).toBeNull()
  expect(simulation.requests.at(-1)?.outcome).toBe('done')
  await actAndWait(simulation, { do: 'ask', what: 'get', key: 'x', value: '' }, 500)
  expect(simulation.requests.at(-1)?.response).toMatchObject({ value: 'ab' })
})

test('part 4’s client does not retry, and the outcome is unknown', async () => {
  const simulation = await clusterWithLeader(4)
  await actAndWait(simulation, { do: 'hold' }, 10)
  await actAndWait(simulation, appendAction, 3000)
  expect(countAppends(simulation)).toBe(1)
  expect(simulation.requests.at(-1)?.outcome).toBe('unknown')
})

test('holding responses does nothing without a leader or a client', async () => {
  for (const part of [3, 5]) {
    const simulation = newSimulation(part)
    await actAndWait(simulation, { do: 'hold' }, 10)
    expect(simulation.heldResponses).toBeNull()
    await actAndWait(simulation, { do: 'release' }, 10)
    expect(simulation.violation).toBeNull()
  }
})

test('a stale read returns what that server has applied', async () => {
  const simulation = await clusterWithLeader(5)
  await actAndWait(simulation, { do: 'disconnect', server: 2 }, 10)
  await actAndWait(simulation, { do: 'ask', what: 'put', key: 'x', value: 'a' }, 400)
  await actAndWait(simulation, { do: 'reconnect', server: 2 }, 0)
  await actAndWait(
    simulation,
    { do: 'ask', what: 'stale get at server', key: 'x', value: '2' },
    60,
  )
  await actAndWait(
    simulation,
    { do: 'ask', what: 'get at server', key: 'x', value: '2' },
    400,
  )
  const [, stale, fresh] = simulation.requests
  expect(stale).toMatchObject({
    stale: true,
    outcome: 'done',
    response: { value: null },
  })
  expect(fresh).toMatchObject({ outcome: 'done', response: { value: 'a' } })
  expect(simulation.violation).toBeNull()
})

test('hold and release actions round-trip through a link', () => {
  const actions = [
    { do: 'hold', at: 100 },
    { do: 'release', at: 200 },
  ] as const
  const recording = { part: 5, servers: 3, seed: 1, actions }
  expect(fromHash(toHash(recording, 300))).toEqual({ recording, time: 300 })
})
