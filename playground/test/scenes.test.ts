/** The built-in scenes do what their captions say. */
import { expect, test } from 'vitest'
import { fromHash, toHash } from '../src/sim/link.ts'
import { Playback } from '../src/sim/playback.ts'
import { findScene, SCENES } from '../src/sim/scenes/scenes.ts'
import { mostSignificantEvent } from '../src/sim/significance.ts'
import {
  labelLines,
  lane,
  nodeScale,
  partOfLane,
  position,
  TIMER_RADIUS,
} from '../src/view/cluster/geometry.ts'
import { serverLabels } from '../src/view/format.ts'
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
    steps: scene.captions.map(({ at }) => at),
    at: async (time: number) => {
      await playback.goTo(time)
      return playback.simulation.ids.map((server) => summarizeServer(playback, server))
    },
  }
}

test('first election: server 1 times out first and wins', async () => {
  const { playback, at, steps } = openScene('first-election')
  expect(await at(317.4)).toEqual(['F0', 'C1', 'F0', 'F0', 'F0'])
  expect(await at(345)).toEqual(['F1', 'C1', 'F1', 'F1', 'F1'])
  expect(await at(steps[3] as number)).toEqual(['F1', 'L1', 'F1', 'F1', 'F1'])
  expect(serverLabels(playback.simulation, 1, true)).toEqual([
    '3 of 5 votes',
    'from 0, 1, 4',
  ])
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

test('a restarted part 2 server votes twice, and both candidates win', async () => {
  const { playback, at, steps } = openScene('a-crash-forgets')
  const pictures = []
  for (const time of steps)
    pictures.push(`${await at(time)} ${serverLabels(playback.simulation, 1, true)[0]}`)
  expect(pictures).toEqual([
    'L1,F1,F0 voted for 0',
    'L1,D1,F0 crashed',
    'L1,F0,F0 no vote',
    'L1,F1,C1 voted for 2',
    'L1,F1,L1 voted for 2',
  ])
  expect(playback.simulation.violation?.invariant).toBe('Election Safety')
  const { recording } = playback
  expect(fromHash(toHash(recording, 0))).toEqual({ recording, time: 0 })
  // Any other run stops at the restart.
  await playback.load({ ...recording, amnesia: undefined })
  await playback.runToViolation()
  expect(playback.simulation.violation?.invariant).toBe('Monotonic Term')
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
  for (const id of playback.simulation.ids) {
    expect(playback.simulation.condition(id).skipped).toEqual({ 5: 'retry of 4' })
    expect(playback.simulation.keysAt(id)).toMatchObject([{ key: 'x', value: 'ab' }])
  }
  await at(2500)
  const { response, outcome } = playback.simulation.requests.at(-1) ?? {}
  expect(outcome).toBe('done')
  expect(response).toMatchObject({ version: 4, previous: 'a' })
})

test.each([3, 4, 5, 6, 7, 8, 9])(
  'a client’s messages cross none of %i servers',
  (size) => {
    const ids = [...Array(size).keys()]
    for (const id of ids) {
      const points = [lane(100, id, size), lane(id, 100, size)].flatMap((path) =>
        Array.from({ length: 51 }, (_, i) => partOfLane(path, i / 50)[2]),
      )
      const distances = ids
        .filter((other) => other !== id)
        .map((other) => position(other, size))
        .flatMap((at) => points.map(({ x, y }) => Math.hypot(x - at.x, y - at.y)))
      expect(Math.min(...distances), `to ${id}`).toBeGreaterThan(
        TIMER_RADIUS * nodeScale(size),
      )
    }
  },
)

test.each([3, 4, 5, 6, 7])(
  'no link or message crosses a label of %i servers',
  (size) => {
    const ids = [...Array(size).keys()]
    const ends = [...ids, 100]
    const points = ends
      .flatMap((from) =>
        ends.filter((to) => to !== from).map((to) => lane(from, to, size)),
      )
      .flatMap((path) =>
        Array.from({ length: 51 }, (_, i) => partOfLane(path, i / 50)[2]),
      )
    for (const id of ids) {
      const server = position(id, size)
      const [baseline = { x: 0, y: 0 }] = labelLines(id, size, 1)
      // The box of "disconnected", with a margin for a heartbeat's disc.
      const crossings = points.filter(
        ({ x, y }) =>
          Math.abs(x - server.x - baseline.x) < 46 + 6 &&
          Math.abs(y - server.y - baseline.y + 4) < 8 + 6,
      )
      expect(crossings, `server ${id}`).toEqual([])
    }
  },
)
