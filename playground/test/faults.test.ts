import type { Simulation as Simulator } from 'tools/simulator/simulation'
import { expect, onTestFinished, test, vi } from 'vitest'

test('adding buttons to the fault table adds them to the UI and to links', async () => {
  // The table is read only once, at import time.
  vi.resetModules()
  onTestFinished(() => void vi.resetModules())
  const { FAULTS } = await import('tools/simulator/faults/index')
  Object.assign(FAULTS.clock, {
    canEnd: (simulation: Simulator, { server }: { server: number }) =>
      simulation.machine(server).clock.now() > simulation.clock.now(),
    buttons: {
      begin: { word: 'hurry', text: 'Hurry' },
      end: { word: 'calm', text: 'Calm down' },
      at: (server: number) => ({ server, rate: 1.5 }),
    },
  })
  const { fromHash } = await import('../src/sim/link.ts')
  const { fetchPart } = await import('../src/sim/part.ts')
  const { PlaygroundSimulation: Simulation } = await import(
    '../src/sim/simulation/simulation.ts'
  )

  const target = fromHash('part=1&servers=3&seed=1&do=10,hurry,2')
  if (!target || !('recording' in target)) throw new Error('expected a recording')
  const simulation = new Simulation(target.recording, await fetchPart(1))
  const buttonLabels = () => simulation.buttonsAt(2).map(({ text }) => text)
  expect(buttonLabels()).toEqual(['Pause server', 'Disconnect', 'Hurry'])
  for (const action of target.recording.actions) simulation.perform(action)
  await simulation.runTo(20)
  expect(buttonLabels()).toContain('Calm down')
  expect(simulation.events.map(({ msg }) => msg)).toContain(
    'the clock on server 2 runs at 1.5x speed',
  )
})
