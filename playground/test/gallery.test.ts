/** Every gallery bug can run side by side with the original part. */
import type { FailingCase } from 'tools/explore/case'
import { runSchedule } from 'tools/explore/run'
import { readGallery } from 'tools/parts/gallery-bugs'
import { expect, onTestFinished, test, vi } from 'vitest'
import cases from '../src/explorer/cases.json' with { type: 'json' }
import { GALLERY, type GalleryBug } from '../src/sim/gallery.ts'
import { fromHash } from '../src/sim/link.ts'
import { loadedPart, type Part, withMistake } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import runs from '../src/sim/runs.json' with { type: 'json' }
import { findViolation } from './find-run.ts'
import './parts.ts'

const findBug = (name: string) =>
  GALLERY.find((item) => item.name === name) as GalleryBug

function failingRecording({ run }: GalleryBug) {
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
  const isShown = ({ run, told }: GalleryBug) => (run === null) === told.length > 0
  expect(GALLERY.filter((bug) => !isShown(bug))).toEqual([])
})

test.each(GALLERY)('$name loads and changes exactly one file', async (bug) => {
  const part = await withMistake(bug)
  const original = loadedPart(bug.part)
  expect(part.lab).not.toBe(original.lab)
  const [changed, ...more] = part.sources.filter(
    (item) => !original.sources.includes(item),
  )
  expect(more).toEqual([])
  const added = bug.diff.split('\n').find((line) => /^\+[^+]/.test(line))
  if (added) expect(changed?.text).toContain(added.slice(1))
})

test.each(GALLERY.filter(({ run }) => run !== null))(
  '$name violates an invariant in a run that the original passes',
  async (bug) => {
    expect(
      await findViolation(await withMistake(bug), failingRecording(bug)),
    ).not.toBeNull()
  },
)

test.each(GALLERY.filter(({ told }) => told.length > 0))(
  '$name fails its explorer case as recorded, and the original passes',
  async (bug) => {
    // One bug reads the wall clock, so freeze it.
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const { schedule, violation } = cases[bug.name as keyof typeof cases]
    const run = async ({ lab }: Part) =>
      (await runSchedule(lab, schedule as unknown as FailingCase['schedule'])).violation
    expect(await run(await withMistake(bug))).toEqual(violation)
    expect(await run(loadedPart(bug.part))).toBeNull()
  },
)

test('playback stops at a violation, and the original can continue', async () => {
  const bug = findBug('half-is-enough')
  const playback = new Playback(failingRecording(bug), await withMistake(bug))
  await playback.runToViolation()
  const { simulation, twin } = playback
  expect(twin?.violation?.message).toContain('were both elected leader of term 1')
  expect(simulation.now).toBe(twin?.now)
  const failedAt = simulation.now
  playback.play()
  await playback.tick(50)
  expect(simulation.now).toBeGreaterThan(failedAt)
  expect(twin?.now).toBe(failedAt)
  await playback.back()
  await playback.back()
  expect(playback.twin?.violation).toBeNull()
})

test('without a violation, playback stops at the time limit', async () => {
  const bug = findBug('file-not-locked')
  const recording = { part: 3, servers: 3, seed: 1, actions: [], mistake: bug.name }
  const playback = new Playback(recording, await withMistake(bug))
  await playback.runToViolation()
  expect(playback.twin?.violation).toBeNull()
  expect(playback.time).toBe(30_000)
})
