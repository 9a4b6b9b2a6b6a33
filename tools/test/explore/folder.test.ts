import { expect, test } from 'vitest'
import { caseSchema } from '../../src/explore/case-schema.ts'
import { describeSchedule } from '../../src/explore/describe.ts'
import {
  type FolderStory,
  type OpenFolder,
  runFolderStory,
} from '../../src/explore/folder.ts'
import { loadPart } from '../../src/explore/load.ts'
import type { Schedule } from '../../src/explore/schedule.ts'
import { mustBear } from '../../src/explore/search.ts'
import { compilePart } from '../../src/parts/compile.ts'
import { compileMistake, findMistake } from '../../src/parts/mistake.ts'
import { SLOW, scheduleOf } from './hunt.ts'

const part5 = await loadPart(await compilePart('part5'))
const part6 = await loadPart(await compilePart('part6'))
const seeds = Array.from({ length: 1000 }, (_, i) => i + 1)

/** Overrides that leave only the directory scenario. */
const calm = { faults: [], file: null, lease: false, commandLength: 0 }

function storiesOf(part: typeof part6): Schedule[] {
  return seeds.map((seed) => scheduleOf(part, seed)).filter(({ folder }) => folder)
}

async function openerOf(mistake: string): Promise<OpenFolder> {
  const part = await loadPart(await compileMistake(findMistake(mistake)))
  return part.storage?.openFolder as OpenFolder
}

test('acknowledged data survives every outcome of a power failure', SLOW, () => {
  const stories = storiesOf(part6).map(({ folder }) => folder as FolderStory)
  const kinds = stories.flatMap(({ steps }) => steps.map(({ kind }) => kind))
  expect(new Set(kinds)).toEqual(new Set(['vote', 'entries', 'take', 'install']))
  const hasLasted = stories.map((story) =>
    runFolderStory(part6.storage?.openFolder as OpenFolder, story),
  )
  // Power fails both during a step and after it.
  expect(new Set(hasLasted)).toEqual(new Set([true, false]))
})

test('a part without snapshots gets no directory scenarios', () => {
  expect(storiesOf(part5)).toEqual([])
  const schedule = { ...(storiesOf(part6)[0] as Schedule), ...calm }
  const refusal = 'part5 does not support a fault in this schedule: files'
  expect(() => mustBear(part5, 'part5', schedule)).toThrow(refusal)
})

/** Collects the violations from failing power at each point in the last step. */
function toldOf(openFolder: OpenFolder, steps: FolderStory['steps']): Set<string> {
  const told = new Set<string>()
  let isOver = false
  for (let failsAfter = 0; !isOver && failsAfter < 60; failsAfter += 1) {
    try {
      isOver = runFolderStory(openFolder, { steps, failsAfter })
    } catch (error) {
      told.add((error as Error).message)
    }
  }
  return told
}

test('detects compacting the log before the snapshot is durable', async () => {
  const steps = [
    { kind: 'entries', count: 4, back: 0 },
    { kind: 'take', behind: 1, meanwhile: 0 },
  ] as const
  const told = toldOf(await openerOf('cut-before-durable'), steps)
  expect([...told].join('\n')).toContain(
    'Durability: the restart after a power failure failed: …/log.1 follows on a ' +
      'snapshot that is not there',
  )
  expect(toldOf(part6.storage?.openFolder as OpenFolder, steps)).toEqual(new Set())
})

test('detects a rename without a directory fsync', async () => {
  const steps = [{ kind: 'install', ahead: 3, isOther: false }] as const
  const told = toldOf(await openerOf('rename-not-synced'), steps)
  expect([...told].join('\n')).toContain(
    'Durability: after a power failure, the snapshot up to entry 3 is missing',
  )
  expect(toldOf(part6.storage?.openFolder as OpenFolder, steps)).toEqual(new Set())
})

test('a directory scenario can be described and saved', () => {
  const folder: FolderStory = {
    steps: [
      { kind: 'vote', votedFor: null },
      { kind: 'entries', count: 1, back: 2 },
      { kind: 'take', behind: 1, meanwhile: 2 },
      { kind: 'install', ahead: -3, isOther: true },
    ],
    failsAfter: 7,
  }
  const schedule = { ...(storiesOf(part6)[0] as Schedule), ...calm, folder }
  expect(describeSchedule(schedule)).toEqual([
    'log and snapshot operations: start a new term and vote for null; append 1 entry, ' +
      'replacing the last 2 if they are from an earlier term; snapshot all but the last 1 ' +
      'entry while appending 2 entries; install a snapshot that ends 3 entries before ' +
      'the end of the log and conflicts with it',
    'then power is lost after 7 file operations of the last step, or when it ends',
  ])
  const violation = { invariant: 'an invariant', message: 'it broke', atMs: 1 }
  const found = { part: 'part6', foundWithSeed: 1, violation, schedule }
  expect(caseSchema.parse(found)).toEqual(found)
})
