/** Links that contain a model checker trace. */
import { expect, test } from 'vitest'
import { fromHash, LinkError } from '../src/sim/link.ts'
import { Playback } from '../src/sim/playback.ts'
import './parts.ts'

const BASE_RECORDING = { part: 3, servers: 3, seed: 1, actions: [] }

test('a user action cancels the trace', async () => {
  const playback = new Playback({ ...BASE_RECORDING, story: '150,0,election,0' })
  await playback.act({ do: 'timeout', server: 2 })
  await playback.goTo(400)
  expect(playback.simulation.view(2)).toMatchObject({ role: 'Leader', term: 1 })
})

test('a server restarts even if it never reaches the write set to lose power', async () => {
  const playback = new Playback({
    ...BASE_RECORDING,
    story: '150,0,election,0,power,9,0',
  })
  await playback.goTo(151)
  const { violation, events } = playback.simulation
  expect(violation).toBeNull()
  expect(events.map(({ msg }) => msg)).toContain('server 0 restarts')
})

test.each([
  'part=1&story=',
  'part=1&story=150,0,elec',
  'part=1&servers=3&story=150,3,election,0',
  'part=1&story=150,0,election,0;100,1,election,0',
  'part=3&story=150,0,crash',
  'part=4&story=150,0,election,0',
])('%s is rejected', (hash) => {
  expect(() => fromHash(hash)).toThrow(LinkError)
})
