/** The cluster tolerates dropped, delayed and duplicated messages. */
import { expect, test } from 'vitest'
import { healingActions } from '../src/view/controls/shortcuts.ts'
import { newSimulation } from './cluster.ts'
import './parts.ts'

test('messages are lost until the network is reliable again', async () => {
  const simulation = newSimulation(3)
  const countDrops = () =>
    simulation.events.filter(({ event }) => event === 'drop').length
  await simulation.runTo(2_000)
  expect(simulation.isReliable).toBe(true)
  expect(countDrops()).toBe(0)
  simulation.perform({ do: 'unreliable', at: 2_000 })
  await simulation.runTo(6_000)
  const lostWhileUnreliable = countDrops()
  expect(lostWhileUnreliable).toBeGreaterThan(0)
  expect(healingActions(simulation)).toEqual([{ do: 'reliable' }])
  simulation.perform({ do: 'reliable', at: 6_000 })
  // By now, all delayed messages have arrived.
  await simulation.runTo(7_000)
  const totalLost = countDrops()
  await simulation.runTo(12_000)
  expect(countDrops()).toBe(totalLost)
  expect(simulation.violation).toBeNull()
})

test('the liveness check ignores an isolated server', async () => {
  const simulation = newSimulation(2)
  simulation.perform({ do: 'disconnect', server: 2, at: 0 })
  await simulation.runTo(1_000)
  const server = simulation.leader ?? 0
  simulation.perform({ do: 'submit', server, command: 'x=1', at: 1_000 })
  await simulation.runTo(8_000)
  expect(simulation.violation).toBeNull()
  const views = [0, 1].map((id) => simulation.view(id))
  expect(views.map(({ lastApplied }) => lastApplied)).toEqual([1, 1])
})
