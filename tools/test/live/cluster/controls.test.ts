import { expect, test } from 'vitest'
import { usableControls } from '../../../src/live/cluster/controls.ts'
import type { ServerView } from '../../../src/live/cluster/page-data.ts'
import type { ServerStatus } from '../../../src/live/processes/server-state.ts'

const FOLLOWER = {
  processState: 'running',
  isBlocked: false,
  standing: 'member',
  status: { role: 'Follower' },
} as ServerView

function unusable(server: ServerView, peers = [FOLLOWER]): string[] {
  const controls = Object.entries(usableControls(server, peers))
  return controls.filter(([, isUsable]) => !isUsable).map(([name]) => name)
}

test.each<[string, Partial<ServerView>, string[]]>([
  ['a follower', {}, []],
  ['the leader', { status: { role: 'Leader' } as ServerStatus }, ['makeLeader']],
  ['an isolated server', { isBlocked: true }, ['makeLeader']],
  ['a learner', { standing: 'learns' }, ['makeLeader', 'remove']],
  ['a starting server', { status: null }, ['isolateOrReconnect', 'makeLeader']],
  [
    'a paused server',
    { processState: 'paused', status: null },
    ['isolateOrReconnect', 'makeLeader'],
  ],
  [
    'a dead server',
    { processState: 'down', status: null },
    ['pauseOrResume', 'isolateOrReconnect', 'makeLeader'],
  ],
])('%s offers only the controls that can work', (_name, state, expected) => {
  expect(unusable({ ...FOLLOWER, ...state })).toEqual(expected)
})

test('the last member cannot be removed', () => {
  expect(unusable(FOLLOWER, [{ ...FOLLOWER, standing: 'learns' }])).toEqual(['remove'])
})
