// @module-tag slow
import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { compileWithBug, findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { caseSchema } from '../../../src/sim/explore/case-schema.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { describeSchedule } from '../../../src/sim/explore/schedules/describe.ts'
import type { Schedule } from '../../../src/sim/explore/schedules/schedule.ts'
import { assertScheduleSupported } from '../../../src/sim/explore/search.ts'
import {
  type DirectoryScenario,
  type OpenDirectory,
  runDirectoryScenario,
} from '../../../src/sim/explore/storage/directory-scenario.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { defaultSchedule } from './helpers.ts'

const part5 = await loadPart(await compilePart('part5'))
const part6 = await loadPart(await compilePart('part6'))

/** Overrides that leave only the directory scenario. */
const noFaults = { faults: [], file: null, lease: false, commandLength: 0 }

function schedulesWithScenario(part: typeof part6, seeds = 100): Schedule[] {
  return Array.from({ length: seeds }, (_, i) => defaultSchedule(part, i + 1)).filter(
    ({ folder }) => folder,
  )
}

async function openerWithBug(bug: string): Promise<OpenDirectory> {
  const part = await loadPart(await compileWithBug(findGalleryBug(bug)))
  return part.storage?.openFolder as OpenDirectory
}

testAtSizes(
  'acknowledged data survives every outcome of a power failure',
  { quick: 100, full: 1_000 },
  (seeds) => {
    const scenarios = schedulesWithScenario(part6, seeds).map(
      ({ folder }) => folder as DirectoryScenario,
    )
    const kinds = scenarios.flatMap(({ steps }) => steps.map(({ kind }) => kind))
    expect(new Set(kinds)).toEqual(new Set(['vote', 'entries', 'take', 'install']))
    const completed = scenarios.map((scenario) =>
      runDirectoryScenario(part6.storage?.openFolder as OpenDirectory, scenario),
    )
    // Power fails both during a step and after it.
    expect(new Set(completed)).toEqual(new Set([true, false]))
  },
)

test('a part without snapshots gets no directory scenarios', () => {
  expect(schedulesWithScenario(part5)).toEqual([])
  const schedule = { ...(schedulesWithScenario(part6)[0] as Schedule), ...noFaults }
  const message = 'part5 does not support a fault in this schedule: files'
  expect(() => assertScheduleSupported(part5, 'part5', schedule)).toThrow(message)
})

/** Collects the violations from failing power at each point in the last step. */
function violationsAtEveryCrashPoint(
  openDirectory: OpenDirectory,
  steps: DirectoryScenario['steps'],
): Set<string> {
  const messages = new Set<string>()
  let completed = false
  for (let failsAfter = 0; !completed && failsAfter < 60; failsAfter += 1) {
    try {
      completed = runDirectoryScenario(openDirectory, { steps, failsAfter })
    } catch (error) {
      messages.add((error as Error).message)
    }
  }
  return messages
}

test('detects compacting the log before the snapshot is durable', async () => {
  const steps = [
    { kind: 'entries', count: 4, back: 0 },
    { kind: 'take', behind: 1, meanwhile: 0 },
  ] as const
  const messages = violationsAtEveryCrashPoint(
    await openerWithBug('cut-before-durable'),
    steps,
  )
  expect([...messages].join('\n')).toContain(
    'Durability: the restart after a power failure failed: …/log.1 depends on a ' +
      'snapshot that is missing',
  )
  expect(
    violationsAtEveryCrashPoint(part6.storage?.openFolder as OpenDirectory, steps),
  ).toEqual(new Set())
})

test('detects a rename without a directory fsync', async () => {
  const steps = [{ kind: 'install', ahead: 3, isOther: false }] as const
  const messages = violationsAtEveryCrashPoint(
    await openerWithBug('rename-not-synced'),
    steps,
  )
  expect([...messages].join('\n')).toContain(
    'Durability: after a power failure, the snapshot up to entry 3 is missing',
  )
  expect(
    violationsAtEveryCrashPoint(part6.storage?.openFolder as OpenDirectory, steps),
  ).toEqual(new Set())
})

test('a directory scenario can be described and saved', () => {
  const folder: DirectoryScenario = {
    steps: [
      { kind: 'vote', votedFor: null },
      { kind: 'entries', count: 1, back: 2 },
      { kind: 'take', behind: 1, meanwhile: 2 },
      { kind: 'install', ahead: -3, isOther: true },
    ],
    failsAfter: 7,
  }
  const schedule = {
    ...(schedulesWithScenario(part6)[0] as Schedule),
    ...noFaults,
    folder,
  }
  expect(describeSchedule(schedule)).toEqual([
    'log and snapshot operations: start a new term and vote for null; append 1 entry, ' +
      'replacing the last 2 if they are from an earlier term; snapshot all but the last 1 ' +
      'entry while appending 2 entries; install a snapshot that ends 3 entries before ' +
      'the end of the log and conflicts with it',
    'then power is lost after 7 file operations of the last step, or when it ends',
  ])
  const violation = { invariant: 'an invariant', message: 'it broke', atMs: 1 }
  const savedCase = { part: 'part6', foundWithSeed: 1, violation, schedule }
  expect(caseSchema.parse(savedCase)).toEqual(savedCase)
})
