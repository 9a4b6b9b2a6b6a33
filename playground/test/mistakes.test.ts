/** Every gallery bug can run side by side with the original part. */
import type { Case } from 'tools/explore/case'
import { runSchedule } from 'tools/explore/run'
import { readGallery } from 'tools/parts/mistake'
import { expect, onTestFinished, test, vi } from 'vitest'
import cases from '../src/explorer/cases.json' with { type: 'json' }
import { GALLERY, type Mistake } from '../src/sim/gallery.ts'
import { fromHash } from '../src/sim/link.ts'
import { type Part, partOf, withMistake } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import runs from '../src/sim/runs.json' with { type: 'json' }
import { breaks } from './find-run.ts'
import './parts.ts'

const named = (name: string) => GALLERY.find((one) => one.name === name) as Mistake

function recordingOf({ run }: Mistake) {
  const target = fromHash(run ?? '')
  if (target && 'recording' in target) return target.recording
  throw new Error(`no run: ${run}`)
}

test('the playground includes every gallery bug', () => {
  const names = readGallery().mistakes.map(({ name }) => name)
  expect(GALLERY.map(({ name }) => name)).toEqual(names)
  expect(names).toEqual(expect.arrayContaining(Object.keys(runs)))
})

test('every bug has either a playground run or an explorer case', () => {
  const isShown = ({ run, told }: Mistake) => (run === null) === told.length > 0
  expect(GALLERY.filter((mistake) => !isShown(mistake))).toEqual([])
})

test.each(GALLERY)('$name loads and changes exactly one file', async (mistake) => {
  const part = await withMistake(mistake)
  const right = partOf(mistake.part)
  expect(part.lab).not.toBe(right.lab)
  const [changed, ...more] = part.sources.filter((one) => !right.sources.includes(one))
  expect(more).toEqual([])
  const added = mistake.diff.split('\n').find((line) => /^\+[^+]/.test(line))
  if (added) expect(changed?.text).toContain(added.slice(1))
})

test.each(GALLERY.filter(({ run }) => run !== null))(
  '$name violates an invariant in a run that the original passes',
  async (mistake) => {
    expect(await breaks(await withMistake(mistake), recordingOf(mistake))).not.toBeNull()
  },
)

test.each(GALLERY.filter(({ told }) => told.length > 0))(
  '$name fails its explorer case as recorded, and the original passes',
  async (mistake) => {
    // One bug reads the wall clock, so freeze it.
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const { schedule, violation } = cases[mistake.name as keyof typeof cases]
    const run = async ({ lab }: Part) =>
      (await runSchedule(lab, schedule as unknown as Case['schedule'])).violation
    expect(await run(await withMistake(mistake))).toEqual(violation)
    expect(await run(partOf(mistake.part))).toBeNull()
  },
)

test('playback stops at a violation, and the original can continue', async () => {
  const mistake = named('half-is-enough')
  const playback = new Playback(recordingOf(mistake), await withMistake(mistake))
  await playback.toBreak()
  const { simulation, twin } = playback
  expect(twin?.violation?.message).toContain('were both elected leader of term 1')
  expect(simulation.now).toBe(twin?.now)
  const brokeAt = simulation.now
  playback.play()
  await playback.tick(50)
  expect(simulation.now).toBeGreaterThan(brokeAt)
  expect(twin?.now).toBe(brokeAt)
  await playback.back()
  await playback.back()
  expect(playback.twin?.violation).toBeNull()
})

test('without a violation, playback stops at the time limit', async () => {
  const mistake = named('file-not-locked')
  const own = { part: 3, servers: 3, seed: 1, actions: [], mistake: mistake.name }
  const playback = new Playback(own, await withMistake(mistake))
  await playback.toBreak()
  expect(playback.twin?.violation).toBeNull()
  expect(playback.time).toBe(30_000)
})
