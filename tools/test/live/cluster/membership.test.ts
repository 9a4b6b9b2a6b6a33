/** Working out the membership from the servers' status reports. */
import { expect, test } from 'vitest'
import {
  latestMembership,
  membershipState,
} from '../../../src/live/cluster/membership.ts'
import type { ServerStatus } from '../../../src/live/processes/server-state.ts'

const withIds = (...ids: readonly number[]) => ids.map((id) => ({ id }))

function status(fields: Partial<ServerStatus>): ServerStatus {
  return {
    id: 0,
    term: 1,
    role: 'Follower',
    leader: null,
    commitIndex: 0,
    lastApplied: 0,
    log: { first: 1, last: 0 },
    blocked: false,
    members: withIds(0, 1, 2),
    peers: [],
    lastLogTerm: 1,
    learner: null,
    removed: [],
    ...fields,
  }
}

test('prefers the most up-to-date log, whatever the terms and roles', () => {
  const stale = [status({ term: 5 }), status({ id: 1, role: 'Leader' })]
  const log = { first: 1, last: 2 }
  const longer = status({ id: 2, log, members: withIds(0, 2), removed: [1] })
  const view = { members: [0, 2], learner: null, removed: [1] }
  expect(latestMembership([...stale, longer])).toEqual(view)
  const later = status({ term: 2, lastLogTerm: 2 })
  expect(latestMembership([longer, later])?.members).toEqual([0, 1, 2])
})

test('takes the learner from the latest leader', () => {
  const leader = status({ id: 1, role: 'Leader', learner: { id: 3 } })
  expect(latestMembership([status({}), leader])?.learner).toBe(3)
  const later = status({ term: 2, lastLogTerm: 2 })
  expect(latestMembership([later, leader])?.learner).toBeNull()
})

test('ignores a new server with no configuration, whatever its term', () => {
  const newServer = status({ id: 3, term: 9, members: [] })
  expect(latestMembership([newServer, status({})])?.members).toEqual([0, 1, 2])
  expect(latestMembership([newServer])).toBeNull()
})

test('returns null for a part with fixed membership', () => {
  const { removed: _, learner: __, ...fixedMembership } = status({})
  expect(latestMembership([fixedMembership])).toBeNull()
})

test('distinguishes members, learners, leaving and joining servers', () => {
  const view = { members: [1, 2], learner: 3, removed: [0] }
  const states = [0, 1, 3, 4].map((id) => membershipState(view, id))
  expect(states).toEqual(['leaving', 'member', 'learns', 'no member yet'])
})
