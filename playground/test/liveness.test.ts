import { expect, test } from 'vitest'
import { GALLERY, type GalleryBug } from '../src/sim/gallery.ts'
import { loadedPart, type Part, withMistake } from '../src/sim/part.ts'
import { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import './parts.ts'

/** With four of seven servers running, any two candidates split the vote. */
async function runBareMajority(part: Part, seed: number): Promise<PlaygroundSimulation> {
  const simulation = new PlaygroundSimulation({ part: 1, servers: 7, seed }, part)
  for (const server of [0, 1, 2]) simulation.perform({ do: 'pause', at: 0, server })
  await simulation.runTo(25_000)
  return simulation
}

test.each([454, 491, 505])('repeated split votes pass (seed %i)', async (seed) => {
  const { events, violation } = await runBareMajority(loadedPart(1), seed)
  expect(events.find(({ role }) => role === 'Leader')?.time).toBeGreaterThan(2_000)
  expect(violation).toBeNull()
})

test.each(['same-timeout', 'heartbeats-once', 'leader-times-out'])(
  'endless elections violate Availability (%s)',
  async (name) => {
    const bug = GALLERY.find((entry) => entry.name === name) as GalleryBug
    const { violation } = await runBareMajority(await withMistake(bug), 454)
    expect(violation?.invariant).toBe('Availability')
  },
)
