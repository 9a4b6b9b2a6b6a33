/** Encoding model checker traces in links, and replaying them in the playground. */
import type { TraceEvent } from 'tools/model-check/trace'
import { expect, test } from 'vitest'
import shortest from '../../tools/gallery/shortest.json' with { type: 'json' }
import { GALLERY, type GalleryBug } from '../src/sim/gallery.ts'
import { fromHash, LinkError, toHash } from '../src/sim/link.ts'
import { QUIET_PERIOD_MS } from '../src/sim/liveness.ts'
import { withMistake } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import { decodeTrace, encodeTrace } from '../src/sim/trace-codec.ts'
import './parts.ts'

test.each(Object.entries(shortest))(
  'the shortest trace for %s fails with the bug and passes without it',
  async (name, { schedule, violation }) => {
    const bug = GALLERY.find((each) => each.name === name) as GalleryBug
    const { servers } = schedule
    const story = encodeTrace(schedule.story as TraceEvent[])
    expect(decodeTrace(story, servers)).toEqual(schedule.story)
    const recording = { part: bug.part, servers, seed: 1, story, actions: [] }
    expect(fromHash(toHash(recording, 0))).toEqual({ recording, time: 0 })
    const playback = new Playback(recording, await withMistake(bug))
    await playback.runToViolation()
    expect(playback.twin?.violation?.invariant).toBe(violation.invariant)
    expect(playback.time).toBeCloseTo(violation.atMs)
    await playback.goTo(QUIET_PERIOD_MS + 1)
    expect(playback.simulation.violation).toBeNull()
    expect(playback.simulation.leader).not.toBeNull()
  },
)

const CLUSTER = { part: 3, servers: 3, seed: 1, actions: [] }

test('a user action cancels the trace', async () => {
  const playback = new Playback({ ...CLUSTER, story: '150,0,election,0' })
  await playback.act({ do: 'timeout', server: 2 })
  await playback.goTo(400)
  expect(playback.simulation.view(2)).toMatchObject({ role: 'Leader', term: 1 })
})

test('a server restarts even if it never reaches the write set to lose power', async () => {
  const playback = new Playback({ ...CLUSTER, story: '150,0,election,0,power,9,0' })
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
