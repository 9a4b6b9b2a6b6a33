import { expect, test } from 'vitest'
import { ROLES } from '../../../src/base/events/run.ts'
import { asZap, etcd, type Line } from '../../log-readers/cluster-logs.ts'
import { pageOf } from '../logs.ts'

const LEADS = [...etcd.starts(1, 0, 1), ...etcd.wins(1, 1, 2)]
const AT_START = { 'commitIndex at startup': 3 }
const VOTE = { votedFor: expect.any(Number) }

test.each<[string, Line[], string, object]>([
  ['nothing else', [], 'Leader', { ...AT_START, ...VOTE }],
  [
    'stepping down in its term',
    [etcd.line(1, 2, 'became follower at term 2')],
    'Follower',
    { ...AT_START, ...VOTE },
  ],
  ['a higher term', etcd.follows(1, 2, 3, 2), 'Follower', AT_START],
  ['an exit', [[1, 2, 'closed etcd server']], 'Dead', { ...AT_START, ...VOTE }],
  ['a restart', etcd.starts(1, 9, 2).slice(0, 1), 'Unknown', VOTE],
])('what the page shows of an etcd leader after %s', async (_, lines, role, state) => {
  const { timeline } = await pageOf([...LEADS, ...lines].map(asZap).join('\n'))
  const row = timeline.rows - 1
  const shown = timeline.snapshot(timeline.lane[row] ?? 0, row)
  expect([ROLES[shown.role], shown.state]).toEqual([role, state])
})
