/** Each snapshot coverage goal is counted when it happens, and only then. */
import { expect, test } from 'vitest'
import { part as part5 } from '../../../../part5/test/lab.ts'
import { part as part6 } from '../../../../part6/test/lab.ts'
import { takeCoverage } from '../../../src/sim/simulator/coverage.ts'
import { COVERAGE_OBSERVERS } from '../../../src/sim/simulator/coverage-goals.ts'
import { CrashTriggers } from '../../../src/sim/simulator/crash-triggers.ts'
import { InvariantChecker } from '../../../src/sim/simulator/invariants/checker.ts'
import { PowerFailure } from '../../../src/sim/simulator/machine.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'
import type { ServerView, SnapshotsView } from '../../../src/sim/simulator/view.ts'
import { view as plainView } from './server-view.ts'

const NO_ACTIVITY: SnapshotsView = {
  lastIndex: 0,
  isTaking: false,
  isArriving: false,
  isSending: false,
}

function view(fields: Partial<ServerView> = {}): ServerView {
  return plainView({ term: 1, snapshots: NO_ACTIVITY, ...fields })
}

/** The snapshot goals reached since the last call. */
function snapshotGoalsReached(): string[] {
  const counts = Object.entries(takeCoverage(part6 as unknown as Part))
  return counts.flatMap(([name, count]) =>
    count > 0 && name.includes('snapshot') ? name : [],
  )
}

function goalsAfter(...views: ServerView[]): string[] {
  snapshotGoalsReached()
  const checker = new InvariantChecker(COVERAGE_OBSERVERS)
  for (const state of views) checker.observe(0, state)
  return snapshotGoalsReached()
}

test('snapshot goals apply only to parts with snapshots', () => {
  const names = Object.keys(takeCoverage(part5 as unknown as Part))
  expect(names).toContain('a split vote')
  expect(names.filter((name) => name.includes('snapshot'))).toEqual([])
})

test('entries are applied while a snapshot arrives', () => {
  const applyIn = (snapshots: SnapshotsView) => {
    new InvariantChecker(COVERAGE_OBSERVERS).applied(0, view({ snapshots }), {
      index: 1,
      term: 1,
      command: 'x',
    })
    return snapshotGoalsReached()
  }
  expect(applyIn(NO_ACTIVITY)).toEqual([])
  expect(applyIn({ ...NO_ACTIVITY, isArriving: true })).toEqual([
    'entries are applied while a snapshot arrives',
  ])
})

test('a snapshot is taken while another arrives', () => {
  const taking = { ...NO_ACTIVITY, isTaking: true }
  const arriving = { ...NO_ACTIVITY, isArriving: true }
  expect(goalsAfter(view({ snapshots: taking }), view({ snapshots: arriving }))).toEqual(
    [],
  )
  expect(goalsAfter(view({ snapshots: { ...taking, isArriving: true } }))).toEqual([
    'a snapshot is taken while another arrives',
  ])
})

test('a leader is deposed while sending a snapshot', () => {
  const sendingLeader = view({
    role: 'Leader',
    snapshots: { ...NO_ACTIVITY, isSending: true },
  })
  const follower = view({ term: 2 })
  expect(goalsAfter(view({ role: 'Leader' }), follower)).toEqual([])
  expect(goalsAfter(sendingLeader, view({ role: 'Leader' }), follower)).toEqual([])
  expect(goalsAfter(sendingLeader, follower)).toEqual([
    'a leader is deposed that sends a snapshot',
  ])
})

test('power is lost after a snapshot is durable, before the log is updated', () => {
  const losePowerAt = (completedWrite: string | null) => {
    snapshotGoalsReached()
    const crashes = new CrashTriggers(() => {})
    crashes.arm(0, view(), { on: 'write', count: 0 }, () => {})
    expect(() => crashes.atWrite(0, completedWrite)).toThrow(PowerFailure)
    return snapshotGoalsReached()
  }
  expect(losePowerAt(null)).toEqual([])
  expect(losePowerAt('sync')).toEqual([])
  expect(losePowerAt('end')).toEqual([
    'power is lost when a snapshot is durable, before the log that follows on it',
  ])
})
