/** Any request from the current leader counts as contact, even a rejected one (§5.2). */
import { expect, test } from 'vitest'
import type { ConsensusModule } from '../src/raft.ts'
import {
  ALMOST_TIMEOUT_MS,
  entriesOf,
  heartbeat,
  REST_OF_TIMEOUT_MS,
  startServer,
  timeOut,
} from './support/rules-setup.ts'

/** Delivers a request from server 1. */
type Send = (server: ConsensusModule, term: number) => void

const append =
  (fields: object): Send =>
  (server, term) =>
    server.appendEntries({ ...heartbeat(term, 1), ...fields })

const REQUESTS: Record<string, Record<string, Send>> = {
  AppendEntries: {
    'a heartbeat': append({}),
    'a request with entries': append({ entries: entriesOf(1) }),
    'a failed consistency check': append({ prevLogIndex: 9, prevLogTerm: 1 }),
  },
}

function testEachRequest(name: string, check: (send: Send, label: string) => void) {
  test.each(Object.entries(REQUESTS))(name, (_, requests) => {
    for (const [request, send] of Object.entries(requests))
      check(send, `after ${request}`)
  })
}

testEachRequest('%s from the leader makes a candidate concede (5.2)', (send, label) => {
  const { server, clock } = startServer(3)
  for (const term of [1, 2]) {
    timeOut(server, clock)
    expect(server.report()).toMatchObject({ role: 'Candidate', term })
    send(server, term)
    expect(server.report(), label).toMatchObject({ role: 'Follower', term, leaderId: 1 })
    expect(server.votedFor, label).toBe(0)
  }
})

testEachRequest('%s delays an election, unless it is stale (5.2)', (send, label) => {
  const { server, clock } = startServer(3)
  for (let i = 0; i < 3; i += 1) {
    send(server, 2)
    clock.advance(ALMOST_TIMEOUT_MS)
    expect(server.report(), label).toMatchObject({ role: 'Follower', term: 2 })
  }
  send(server, 1)
  clock.advance(REST_OF_TIMEOUT_MS)
  expect(server.report().role, `${label}, from an earlier term`).toBe('Candidate')
})
