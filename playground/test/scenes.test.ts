/** The built-in scenes do what their captions say. */
import { expect, test } from 'vitest'
import { Playback } from '../src/sim/playback.ts'
import { findScene, SCENES } from '../src/sim/scenes.ts'
import { mostSignificantEvent } from '../src/sim/significance.ts'
import './parts.ts'

/** A server's role, term and log. A star marks entries it knows are committed. */
function summarizeServer(playback: Playback, id: number): string {
  const view = playback.simulation.view(id)
  const { role, term, lastIndex, commitIndex } = view
  const entries = Array.from({ length: lastIndex }, (_, i) => {
    const entry = view.entryAt(i + 1)
    return `${entry?.command}/${entry?.term}${i < commitIndex ? '*' : ''}`
  })
  return [`${role.charAt(0)}${term}`, ...entries].join(' ')
}

function openScene(id: string) {
  const scene = findScene(id)
  if (!scene) throw new Error(`there is no scene ${id}`)
  const playback = new Playback(scene.recording)
  return {
    playback,
    at: async (time: number) => {
      await playback.goTo(time)
      return playback.simulation.ids.map((server) => summarizeServer(playback, server))
    },
  }
}

test('first election: server 1 times out first and wins', async () => {
  const { at } = openScene('first-election')
  expect(await at(317.4)).toEqual(['F0', 'C1', 'F0', 'F0', 'F0'])
  expect(await at(345)).toEqual(['F1', 'C1', 'F1', 'F1', 'F1'])
  expect(await at(368)).toEqual(['F1', 'L1', 'F1', 'F1', 'F1'])
  expect(await at(3000)).toEqual(['F1', 'L1', 'F1', 'F1', 'F1'])
})

test('split vote: two votes each, then a new term', async () => {
  const { playback, at } = openScene('split-vote')
  expect(await at(180)).toEqual(['C1', 'C1', 'F1', 'F1'])
  for (const id of [0, 1]) {
    expect(playback.simulation.condition(id).votes).toHaveLength(2)
  }
  expect(await at(660)).toEqual(['F2', 'F2', 'L2', 'F2'])
})

test('an old leader returns, and its uncommitted entry is overwritten', async () => {
  const { at } = openScene('old-leader-returns')
  expect(await at(590)).toEqual(['L1 x=1/1*', ...Array(4).fill('F1 x=1/1*')])
  expect((await at(690))[0]).toBe('L1 x=1/1* x=2/1')
  expect((await at(1290))[0]).toBe('L1 x=1/1* x=2/1')
  expect((await at(1290))[2]).toBe('L2 x=1/1* x=3/2*')
  expect((await at(1700))[0]).toBe('F2 x=1/1* x=3/2*')
})

test('restarting a part 2 server violates an invariant', async () => {
  const { playback, at } = openScene('a-crash-forgets')
  await at(399)
  expect(playback.simulation.violation).toBeNull()
  await at(400)
  expect(playback.simulation.violation?.invariant).toBe('Monotonic Term')
  expect(playback.simulation.isOver).toBe(true)
})

test('figure 8: an uncommitted entry on a majority is overwritten', async () => {
  const { playback, at } = openScene('figure-8')
  expect(await at(590)).toEqual(['L1 a/1*', ...Array(4).fill('F1 a/1*')])
  expect((await at(849)).slice(0, 2)).toEqual(['L2 a/1 b/2', 'F2 a/1* b/2'])
  expect((await at(1059))[4]).toBe('L3 a/1* c/3')
  expect((await at(1390)).slice(0, 4)).toEqual([
    'L4 a/1 b/2',
    'F4 a/1* b/2',
    'F4 a/1* b/2',
    'F4 a/1*',
  ])
  expect((await at(1690)).slice(1)).toEqual([
    ...Array(3).fill('F5 a/1* c/3'),
    'L5 a/1 c/3',
  ])
  expect((await at(1900))[4]).toBe('L5 a/1* c/3* e/5*')
  expect(playback.simulation.violation).toBeNull()
})

test('figure 8: an entry of the leader’s own term commits those before it', async () => {
  const { playback, at } = openScene('figure-8-safe')
  expect((await at(1499))[0]).toBe('L4 a/1* b/2* d/4*')
  expect((await at(1600))[4]).toBe('C5 a/1 c/3')
  expect((await at(4000)).filter((server) => server.startsWith('L'))).toEqual([
    expect.stringMatching(/^L\d a\/1\* b\/2\* d\/4\*$/),
  ])
  expect(playback.simulation.violation).toBeNull()
})

test('scene IDs are unique, and captions are in order', async () => {
  expect(new Set(SCENES.map(({ id }) => id)).size).toBe(SCENES.length)
  for (const { captions } of SCENES) {
    const times = captions.map(({ at }) => at)
    expect(times).toEqual(times.toSorted((a, b) => a - b))
  }
})

test('the most significant of several simultaneous events is chosen', async () => {
  const { playback, at } = openScene('first-election')
  await at(317.4)
  expect(mostSignificantEvent(playback.simulation.events)?.msg).toContain(
    'becomes Candidate',
  )
  expect(mostSignificantEvent([])).toBeNull()
})

test('delayed response: the append is logged twice but applied once', async () => {
  const { playback, at } = openScene('a-late-answer')
  await at(890)
  expect(playback.simulation.heldResponses).toBe(0)
  await at(1000)
  expect(playback.simulation.view(0)).toMatchObject({ commitIndex: 4 })
  await at(2290)
  expect(playback.simulation.view(0)).toMatchObject({ commitIndex: 5 })
  expect(playback.simulation.heldResponses).toBe(2)
  expect(playback.simulation.requests.at(-1)?.outcome).toBeNull()
  await at(2500)
  const { answer, outcome } = playback.simulation.requests.at(-1) ?? {}
  expect(outcome).toBe('done')
  expect(answer).toMatchObject({ version: 4, previous: 'a' })
})
