/** Which hint a failing test selects for a method. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { findHint } from '../../src/grade/hint.ts'

function hintFor(
  part: string,
  methods: string[],
  name: string,
  { error = undefined }: HintOptions = {},
) {
  const location = { root: ROOT, part, exercise: part, folder: join(ROOT, part) }
  const symbols = methods.map((method) => `src/raft.ts#ConsensusModule.${method}`)
  return findHint(location, symbols, { name, error })
}

interface HintOptions {
  error?: { name: string; message: string }
}

test.each([
  // Resetting the timer too often and too rarely both fail the first of these.
  [
    'part1',
    'appendEntries',
    'each election timeout is random and within its bounds',
    /stale.*restart/,
  ],
  ['part3', 'appendEntries', 'a stale leader is rejected', /timer alone/],
  [
    'part2',
    'onAppendReply',
    'a higher term from a request or a late reply',
    /observeTerm/,
  ],
  ['part3', 'advanceCommitIndex', 'commits once a majority stores it', /lastSynced/],
  ['part2', 'sendAppendEntries', 'a leader sends missing entries', /prevLogTerm/],
  ['part3', 'appendEntries', 'a follower persists entries before it', /call sync/],
  ['part5', 'resetElectionTimer', 'no election may start before', /wait one more/],
  ['part3', 'requestVote', 'Election Safety', /one vote per term, and persist/],
])('%s, %s: the hint for “%s”', (part, method, name, hint) => {
  expect(hintFor(part, [method], name)?.description).toMatch(hint)
})

test('a crash gets no hint about the subject of the test', () => {
  const name = 'a heartbeat resets the election timer (5.2)'
  const error = { name: 'TypeError', message: 'x is not a function' }
  expect(hintFor('part1', ['appendEntries'], name, { error })?.description).toBeNull()
})

test('of several suspects, the one with a hint leads, and the rest are listed', () => {
  const suspects = ['startElection', 'onVoteReply']
  expect(hintFor('part1', suspects, 'a duplicated vote counts once')).toMatchObject({
    method: 'onVoteReply',
    related: ['startElection'],
  })
})
