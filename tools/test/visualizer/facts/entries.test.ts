import { expect, test } from 'vitest'
import {
  checkConsistency,
  commitsOf,
  lossOf,
  skippedRetriesAt,
} from '../../../src/visualizer/facts/entries.ts'
import { timelineOf } from '../logs.ts'

/** A timeline whose rows are these events of one server. */
async function serverTimeline(...lines: object[]) {
  const timeline = await timelineOf(...lines.map((line) => ({ server: 0, ...line })))
  return { timeline, lane: timeline.laneOfServer(0) }
}

test('the first index after a snapshot is not compacted', async () => {
  const { timeline, lane } = await serverTimeline({
    event: 'snapshot',
    state: { firstLogIndex: 3 },
  })
  const check = (index: number) =>
    checkConsistency(timeline, lane, 0, { index, term: 1 })
  expect([2, 3].map(check)).toEqual(['compacted', 'shorter'])
})

test('a server commits each index once', async () => {
  const commits = [1, 3, 4].map((commitIndex) => ({
    event: 'commit',
    state: { commitIndex },
  }))
  const { timeline } = await serverTimeline(...commits)
  const rows = [1, 2, 3, 4].map((index) => commitsOf(timeline, index, 1))
  expect(rows).toEqual([[0], [1], [1], []])
})

test('an entry that is lost twice has its latest loss reported', async () => {
  const entry = { index: 1, term: 1, command: '' }
  const lines = [
    { event: 'append', entries: [entry] },
    { event: 'truncate', index: 1 },
  ]
  const { timeline, lane } = await serverTimeline(...lines, ...lines)
  const rows = [0, 2, 3].map((end) => lossOf(timeline, lane, entry, end)?.row)
  expect(rows).toEqual([undefined, 1, 3])
})

test('a crash forgets the retries that were skipped', async () => {
  const { timeline, lane } = await serverTimeline(
    { event: 'apply', index: 2, skippedRetryOf: 1 },
    { event: 'fault', fault: { kind: 'crash', peer: 0 } },
  )
  expect([0, 1].map((end) => [...skippedRetriesAt(timeline, lane, end)])).toEqual([
    [[2, 1]],
    [],
  ])
})
