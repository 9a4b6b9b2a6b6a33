/** The page plays the gallery's stored runs. `npm run check` replays every one of them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { FailingCase } from 'tools/explore/case'
import { runSchedule } from 'tools/explore/run'
import type { TraceEvent } from 'tools/model-check/trace'
import {
  applyBug,
  compileWithBug,
  findGalleryBug,
  readGallery,
} from 'tools/parts/gallery-bugs'
import { expect, onTestFinished, test, vi } from 'vitest'
import shortest from '../../tools/gallery/shortest.json' with { type: 'json' }
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { markdownFiles } from '../../tools/src/base/markdown/files.ts'
import { loadPart } from '../../tools/src/sim/explore/run/load.ts'
import cases from '../src/explorer/cases.json' with { type: 'json' }
import { GALLERY, type GalleryBug } from '../src/sim/gallery.ts'
import { fromHash, toHash } from '../src/sim/link.ts'
import { loadedPart, type Part, withMistake } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import runs from '../src/sim/runs.json' with { type: 'json' }
import { QUIET_PERIOD_MS } from '../src/sim/simulation/liveness.ts'
import { decodeTrace, encodeTrace } from '../src/sim/trace-codec.ts'
import { recordingOf } from './cluster.ts'
import { invariantViolatedBy } from './find-run.ts'
import { HARMS } from './harms.ts'
import './parts.ts'

type Cases = Partial<Record<string, FailingCase>>
const EXPLORER_CASES = cases as unknown as Cases
const SHORTEST_CASES = shortest as unknown as Cases

const findBug = (name: string) =>
  GALLERY.find((item) => item.name === name) as GalleryBug

/** One esbuild bundle is far cheaper than the page's copy of every file in the part. */
async function buggyAdapter(name: string): Promise<Part['adapter']> {
  return loadPart(await compileWithBug(findGalleryBug(name)))
}

test('the playground includes every gallery bug', () => {
  const names = readGallery().bugs.map(({ name }) => name)
  expect(GALLERY.map(({ name }) => name)).toEqual(names)
  const storedNames = Object.keys({ ...runs, ...cases, ...shortest })
  expect(names).toEqual(expect.arrayContaining(storedNames))
  expect(Object.keys(shortest).length).toBeGreaterThan(20)
})

test('every bug has either a playground run or an explorer case', () => {
  const hasOneRepro = ({ run, steps }: GalleryBug) => (run === null) === steps.length > 0
  expect(GALLERY.filter((bug) => !hasOneRepro(bug))).toEqual([])
})

async function expectStoredRunsToFail(name: string): Promise<void> {
  const bug = findBug(name)
  const adapter = await buggyAdapter(name)
  const buggy = { ...loadedPart(bug.part), adapter, variantLabel: 'with the bug' }
  if (bug.run)
    expect(await invariantViolatedBy(bug.run, adapter)).toBe(
      runs[name as keyof typeof runs].invariant,
    )
  if (EXPLORER_CASES[name]) await replayInExplorer(buggy, EXPLORER_CASES[name])
  if (SHORTEST_CASES[name]) {
    await replayInExplorer(buggy, SHORTEST_CASES[name])
    await replayTraceOnPage(buggy, SHORTEST_CASES[name])
  }
}

async function replayInExplorer(buggy: Part, { schedule, violation }: FailingCase) {
  // One bug reads the wall clock, so freeze it.
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const violationIn = async ({ adapter }: Part) =>
    (await runSchedule(adapter, schedule)).violation
  expect(await violationIn(buggy)).toEqual(violation)
  expect(await violationIn(loadedPart(buggy.number))).toBeNull()
}

async function replayTraceOnPage(buggy: Part, { schedule, violation }: FailingCase) {
  const { servers } = schedule
  const trace = encodeTrace(schedule.story as TraceEvent[])
  expect(decodeTrace(trace, servers)).toEqual(schedule.story)
  const recording = { part: buggy.number, servers, seed: 1, story: trace, actions: [] }
  expect(fromHash(toHash(recording, 0))).toEqual({ recording, time: 0 })
  const playback = new Playback(recording, buggy)
  await playback.runToViolation()
  expect(playback.modifiedRun?.violation?.invariant).toBe(violation.invariant)
  expect(playback.time).toBeCloseTo(violation.atMs)
  await playback.goTo(QUIET_PERIOD_MS + 1)
  expect(playback.simulation.violation).toBeNull()
  expect(playback.simulation.leader).not.toBeNull()
}

/** Between them, these have a playground run, a shortest trace and an explorer case. */
const SAMPLE_BUGS = ['figure-8', 'torn-tail-left']
const OTHER_BUGS = Object.keys(shortest).filter((name) => !SAMPLE_BUGS.includes(name))
const TEST_NAME = '%s fails its stored runs, and the original passes them'

test.each(SAMPLE_BUGS)(TEST_NAME, expectStoredRunsToFail)
test.each(OTHER_BUGS)(TEST_NAME, { tags: 'slow' }, expectStoredRunsToFail)

test.each(['figure-8', 'rename-not-synced', 'learners-counted'])(
  'the page’s copy of %s has the bug, and changes exactly one file',
  { tags: 'slow' },
  async (name) => {
    const bug = findBug(name)
    const buggy = await withMistake(bug)
    const { sources } = loadedPart(bug.part)
    expect(buggy.sources.filter((source) => !sources.includes(source))).toEqual([
      { file: findGalleryBug(name).path, text: applyBug(findGalleryBug(name)) },
    ])
    if (EXPLORER_CASES[name]) await replayInExplorer(buggy, EXPLORER_CASES[name])
    else expect(await invariantViolatedBy(bug.run ?? '', buggy.adapter)).not.toBeNull()
  },
)

test('every run that a chapter links to has an expected harm', () => {
  const linked = markdownFiles(ROOT).flatMap(
    (file) =>
      readFileSync(join(ROOT, file), 'utf8').match(/(?<=#mistake=)[\w-]+(?=\))/g) ?? [],
  )
  expect(new Set(linked)).toEqual(new Set(Object.keys(HARMS)))
})

test.for(Object.entries(HARMS))(
  'the run of %s shows the harm that its chapter describes',
  async ([name, harm]) => {
    const playback = await playToViolation(name)
    expect(harm(playback.subject), playback.subject.violation?.message).toBe(true)
    expect(playback.simulation.violation).toBeNull()
  },
)

test('a run that violates the invariant without the harm is out of date', async () => {
  const bug = findBug('truncate-always')
  const adapter = await buggyAdapter(bug.name)
  // The follower deletes its entry, and stores the same one again.
  const run = `part=2&servers=3&seed=57&mistake=${bug.name}&do=270,pause,0;490,timeout,1;710,submit,1,c;980,resume,0`
  const unnamed = run.replace(`&mistake=${bug.name}`, '')
  expect(await invariantViolatedBy(unnamed, adapter)).toBe('State Machine Safety')
  expect(await invariantViolatedBy(run, adapter)).toBeNull()
})

async function playToViolation(name: string): Promise<Playback> {
  const bug = findBug(name)
  const adapter = await buggyAdapter(name)
  const playback = new Playback(recordingOf(bug.run ?? ''), {
    ...loadedPart(bug.part),
    adapter,
  })
  await playback.runToViolation()
  return playback
}

test('playback stops at a violation, and the original can continue', async () => {
  const bug = findBug('half-is-enough')
  const playback = new Playback(recordingOf(bug.run ?? ''), await withMistake(bug))
  await playback.runToViolation()
  const { simulation, modifiedRun } = playback
  expect(modifiedRun?.violation?.message).toContain('were both elected leader of term 1')
  expect(simulation.now).toBe(modifiedRun?.now)
  const failedAt = simulation.now
  playback.play()
  await playback.tick(50)
  expect(simulation.now).toBeGreaterThan(failedAt)
  expect(modifiedRun?.now).toBe(failedAt)
  await playback.back()
  await playback.back()
  expect(playback.modifiedRun?.violation).toBeNull()
})

test('playback stops at a violation that an action causes', async () => {
  const playback = await playToViolation('second-vote')
  expect(playback.modifiedRun?.violation).not.toBeNull()
  const failedAt = playback.time
  expect(playback.recording.actions.map(({ at }) => at)).toContain(failedAt)
  // From later on, it goes back to the violation.
  await playback.goTo(failedAt + 100)
  await playback.runToViolation()
  expect(playback.time).toBe(failedAt)
})

test('without a violation, playback stops at the time limit', {
  tags: 'slow',
}, async () => {
  const bug = findBug('file-not-locked')
  const recording = { part: 3, servers: 3, seed: 1, actions: [], mistake: bug.name }
  const playback = new Playback(recording, await withMistake(bug))
  await playback.runToViolation()
  expect(playback.modifiedRun?.violation).toBeNull()
  expect(playback.time).toBe(30_000)
})
