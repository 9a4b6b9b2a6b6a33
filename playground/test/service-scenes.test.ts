/** Each caption of the scenes from parts 4 to 7 is true at its step. */
import { expect, test } from 'vitest'
import { GALLERY } from '../src/sim/gallery.ts'
import { withMistake } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import { Lecture } from '../src/sim/scenes/lecture.ts'
import type { Scene } from '../src/sim/scenes/scene.ts'
import { findScene } from '../src/sim/scenes/scenes.ts'
import type { Run } from '../src/sim/simulation/simulation.ts'
import './parts.ts'

/** What the page shows. A log is its first, last and committed index. */
function observe(run: Run) {
  const views = run.ids.map((id) => run.view(id))
  const { f, outcome, response } = run.requests.at(-1) ?? {}
  return {
    roles: views.map(({ role, term }) => `${role.charAt(0)}${term}`).join(' '),
    logs: views
      .map((view) => `${view.firstIndex}-${view.lastIndex}/${view.commitIndex}`)
      .join(' '),
    members: views.map(({ members }) => members?.join('')).join(' '),
    values: run.ids.map((id) => run.keysAt(id)?.[0]?.value ?? '-').join(' '),
    learner: (views[0] as { learner?: number | null }).learner,
    request: [f, outcome ?? 'pending', response?.value].filter(Boolean).join(' '),
    inFlight: run.inFlight.map(({ id, lostAt }) => (lostAt ? 'lost ' : '') + id.message),
    events: run.events.map(({ server, msg }) => `${server} ${msg}`).join('\n'),
    violation: run.violation?.invariant ?? null,
  }
}

const has = (text: string) => expect.stringContaining(text)
const lacks = (pattern: RegExp) => expect.not.stringMatching(pattern)
const flying = (message: string) => expect.arrayContaining([message])

test.each<[string, object[]]>([
  [
    'stale-read',
    [
      { roles: 'L2 F2 F2', request: 'put done', events: has('"value":"old"') },
      { roles: 'L2 L3 F3' },
      { request: 'put done', logs: '1-1/1 1-2/2 1-2/2', values: 'old new new' },
      { request: 'get pending', inFlight: flying('Get') },
      { request: 'get done old', violation: 'Linearizability' },
    ],
  ],
  [
    'read-waits-for-a-quorum',
    [
      { roles: 'L2 F2 F2', request: 'put done', events: has('"value":"old"') },
      { roles: 'L2 L3 F3' },
      { request: 'put done', logs: '1-4/4 1-6/6 1-6/6' },
      { request: 'get pending', inFlight: flying('Get') },
      { roles: 'L2 L3 F3', request: 'get pending', events: has('0 receives Get') },
      { roles: 'F3 L3 F3', request: 'get done new', logs: '1-6/6 1-6/6 1-6/6' },
    ],
  ],
  [
    'snapshot',
    [
      { roles: 'L1 F1 F1', logs: '1-3/3 1-3/3 1-3/3' },
      { roles: 'L1 F1 D1', logs: '1-5/5 1-5/5 1-3/3' },
      { logs: '6-6/6 6-6/6 1-3/3' },
      { roles: 'L1 F1 F1', inFlight: flying('InstallSnapshot'), logs: has(' 1-3/') },
      {
        logs: '6-6/6 6-6/6 7-6/6',
        values: 'd d d',
        events: lacks(/^2 appends entry [456]/m),
      },
      { logs: expect.stringMatching(/ 7-7\/7$/), events: has('2 appends entry 7') },
    ],
  ],
  [
    'a-server-joins',
    [
      { members: '012 012 012', logs: '1-3/3 1-3/3 1-3/3' },
      { members: '012 012 012 ', logs: has(' 1-0/0'), learner: 3 },
      { members: '012 012 012 012', logs: '1-3/3 1-3/3 1-3/3 1-3/3', learner: 3 },
      { members: '0123 012 012 012', logs: has('1-4/3'), learner: null },
      {
        members: '0123 0123 0123 0123',
        values: '1 1 1 1',
        logs: '1-4/4 1-4/4 1-4/4 1-4/4',
      },
    ],
  ],
  [
    'disruptive-server',
    [
      { roles: 'L1 F1 F1', request: 'put done', logs: '1-3/3 1-3/3 1-1/1' },
      { roles: 'L1 F1 C3', inFlight: flying('lost RequestVote') },
      { roles: 'F4 F4 C4' },
      { roles: 'F5 L5 F5', events: lacks(/Leader of term [234]/) },
    ],
  ],
  [
    'pre-vote',
    [
      { roles: 'L1 F1 F1', request: 'put done', logs: '1-3/3 1-3/3 1-1/1' },
      { roles: 'L1 F1 F1', inFlight: flying('lost PreVote') },
      { roles: 'L1 F1 F1', inFlight: flying('PreVote') },
      {
        roles: 'L1 F1 F1',
        logs: '1-3/3 1-3/3 1-3/3',
        events: has('ignores candidate 2'),
      },
    ],
  ],
])('%s', async (id, claims) => {
  const scene = findScene(id) as Scene
  const playback = new Playback(scene.recording)
  const bug = GALLERY.find(({ name }) => name === scene.recording.mistake)
  if (bug) await playback.loadAlone(scene.recording, await withMistake(bug))
  const lecture = new Lecture(scene, playback)
  await lecture.arrive()
  expect(claims).toHaveLength(scene.captions.length)
  for (const [step, claim] of claims.entries()) {
    expect(observe(playback.simulation), `step ${step + 1}`).toMatchObject({
      violation: null,
      ...claim,
    })
    // The page gets there frame by frame.
    await lecture.next(true)
    while (playback.isPlaying) await playback.tick(100)
  }
  await lecture.back()
  expect(observe(playback.simulation)).toMatchObject(claims.at(-2) as object)
})
