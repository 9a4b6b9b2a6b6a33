/**
 * A follower that gets a request late rejects it in its own, newer term. So the reply's
 * term can be the current one although the request is from an earlier leadership.
 */
import { expect, test } from 'vitest'
import { heartbeat, startServer, timeOut } from './support/rules-setup.ts'

/** Elects server 0 in term 1 and again in term 3. Server 2 hasn't replied to anything. */
function electTwice() {
  const { server, clock, votes, appends } = startServer(3)
  timeOut(server, clock)
  votes[0]?.reply({ term: 1, voteGranted: true })
  clock.advance(0)
  server.appendEntries(heartbeat(2, 1))
  timeOut(server, clock)
  votes.find(({ args }) => args.term === 3)?.reply({ term: 3, voteGranted: true })
  clock.advance(0)
  expect(server.report()).toMatchObject({ role: 'Leader', term: 3 })
  return { server, lateVote: votes[1], lateAppend: appends.find(({ to }) => to === 2) }
}

test('a late RequestVote reply does not depose a valid leader (5.1)', () => {
  const { server, lateVote } = electTwice()
  expect(lateVote?.args.term).toBe(1)
  for (const term of [1, 2, 3]) lateVote?.reply({ term, voteGranted: false })
  expect(server.report(), 'after the late reply').toMatchObject({
    role: 'Leader',
    term: 3,
  })
})

test('a late AppendEntries reply does not depose a valid leader (5.1)', () => {
  const { server, lateAppend } = electTwice()
  expect(lateAppend?.args.term).toBe(1)
  for (const term of [1, 2, 3]) lateAppend?.reply({ term, success: false })
  expect(server.report(), 'after the late reply').toMatchObject({
    role: 'Leader',
    term: 3,
  })
})
