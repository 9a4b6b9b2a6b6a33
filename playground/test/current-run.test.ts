import { beforeEach, expect, test, vi } from 'vitest'
import { GALLERY, type GalleryBug } from '../src/sim/gallery.ts'
import { fromHash } from '../src/sim/link.ts'
import { fetchPart, withMistake } from '../src/sim/part.ts'
import { variantForBug } from '../src/view/code/variant.ts'
import { CurrentRun } from '../src/view/current-run.ts'
import './parts.ts'

const BUG = GALLERY.find(({ name }) => name === 'half-is-enough') as GalleryBug
const SETUP = { part: 1, servers: 3, seed: 2 }
const RECORDING = { ...SETUP, actions: [] }
const offline = () => Promise.reject(new Error('offline'))

let run: CurrentRun
let fetch: typeof fetchPart
beforeEach(() => {
  fetch = fetchPart
  run = new CurrentRun((part) => fetch(part))
})

/** Each mode, and how to get there. */
const MODES = {
  'free play': () => run.replay(RECORDING, 50),
  'a scene': () => run.openScene('split-vote', 1),
  'a bug': () => run.replay({ ...RECORDING, mistake: BUG.name }, 50),
  'a takeover': () => run.openScene('split-vote', 1).then(() => run.takeOver()),
}
type Mode = keyof typeof MODES
type Transition = [Mode, string, () => Promise<void>, hash: string]

const TRANSITIONS: Transition[] = [
  ...(Object.keys(MODES) as Mode[]).flatMap((from): Transition[] => [
    [from, 'a scene', () => run.openScene('figure-8', 2), 'scene=figure-8&step=3'],
    [from, 'a link', () => run.replay(RECORDING, 9), 'part=1&servers=3&seed=2&t=9'],
    [from, 'a bug', () => run.openBug(BUG), `${BUG.run}`],
    [
      from,
      'a part',
      () => run.openSetup({ ...SETUP, part: 2 }),
      'part=2&servers=3&seed=2&t=',
    ],
  ]),
  ['a bug', 'a seed', () => run.openSetup({ ...SETUP, seed: 8 }), 'seed=8&mistake=half'],
  ['a bug', 'the original', () => run.leaveVariant(), 'seed=2&t=50'],
  ['a scene', 'a takeover', () => run.takeOver(), 'seed=5&t=100&do=100,timeout'],
  ['a takeover', 'its scene', () => run.returnToScene(), 'scene=split-vote&step=2'],
]

test('a bug keeps its lease reads in a new cluster, as its card says', async () => {
  const bug = GALLERY.find(({ lease }) => lease) as GalleryBug
  const setup = { ...SETUP, part: bug.part }
  const state = () => [
    run.playback.recording.lease,
    /Lease reads/.test(run.variant?.note ?? ''),
  ]
  await run.openBug(bug)
  await run.openSetup(setup)
  expect(state()).toEqual(['yes', true])
  await run.replay({ ...setup, mistake: bug.name, actions: [] })
  await run.openSetup({ ...setup, seed: 9 })
  expect(state()).toEqual([undefined, false])
})

test('lease reads outlast their bug, until the part changes', async () => {
  const bug = GALLERY.find(({ lease }) => lease) as GalleryBug
  await run.openBug(bug)
  await run.leaveVariant()
  await run.openSetup({ ...SETUP, part: bug.part })
  expect(run.hash).toContain('&lease=yes')
  await run.openSetup({ ...SETUP, part: bug.part + 1 })
  expect(run.hash).not.toContain('lease')
})

test.each(TRANSITIONS)(
  '%s switches to %s only once it loads',
  async (from, to, go, hash) => {
    await MODES[from]()
    const state = () => [
      run.hash,
      run.lecture,
      run.variant,
      run.takenOverFrom,
      run.playback.subject,
    ]
    const before = state()
    fetch = offline
    await expect(go()).rejects.toThrow('offline')
    expect(state().filter((field, i) => field !== before[i]).length).toBe(0)
    fetch = fetchPart
    await go()
    expect(run.hash).toContain(hash)
    expect(run.variant !== null).toBe(hash.includes('mistake'))
    expect(run.playback.modifiedRun !== null).toBe(hash.includes('mistake'))
    expect(run.takenOverFrom !== null).toBe(to === 'a takeover')
    const { scene, step = 0 } = run.lecture ?? {}
    if (scene) expect(run.playback.time).toBe(scene.captions[step]?.at)
  },
)

test('a variant’s worker is closed only when another run replaces it', async () => {
  const close = vi.fn()
  const variant = variantForBug(BUG)
  const load = async () => ({ ...(await withMistake(BUG)), close })
  await run.open(RECORDING, { ...variant, load })
  await expect(run.open(RECORDING, { ...variant, load: offline })).rejects.toThrow()
  expect(close).not.toHaveBeenCalled()
  await run.openScene('split-vote')
  expect(close).toHaveBeenCalledOnce()
})

test('a variant that passes this run moves to one that it fails', async () => {
  await run.openBug(BUG)
  for (const found of [null, run.playback.recording]) {
    const search = async () => ({ found, tried: 4 })
    await run.open(RECORDING, { ...variantForBug(BUG), search })
    expect(await run.findViolation()).toEqual(
      found ? { foundIn: 'another run' } : { foundIn: null, tried: 4 },
    )
    expect(run.playback.subject.violation !== null).toBe(found !== null)
  }
})

test.each([
  ['3', '&step=3'],
  ['99', '&step=4'],
  ['2.5', '&step=2'],
  ['-1', ''],
  ['x', ''],
])('step=%s opens the nearest step', async (text, expected) => {
  const { step } = fromHash(`scene=split-vote&step=${text}`) as { step?: number }
  await run.openScene('split-vote', step)
  expect(run.hash).toBe(`scene=split-vote${expected}`)
})
