// @module-tag slow
/** The grader blames the right method, and shows only failures that the code has. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { stubOutBodies } from '../../../src/course/exercise/editing/bodies.ts'
import { readPlan } from '../../../src/course/exercise/plan.ts'
import { SubmissionRunner } from '../../../src/course/grade/runner/submission-runner.ts'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { copySolution, SLOW, solutionWith } from '../exercise/copy.ts'
import { gradeFolder } from './grade-folder.ts'

const RAFT_FILE = 'src/raft.ts'

const HALF_MAJORITY: [string, string] = [
  quote('part1', 'Math.floor(servers / 2) + 1'),
  'Math.ceil(servers / 2)',
]

test('a counterexample keeps the student’s constructor', SLOW, async () => {
  const folder = solutionWith(
    'part1',
    [
      quote('part1', 'this.id = options.id'),
      'this.id = options.id\nthis.#all = () => this.peers',
    ],
    ['private electionTimer: unknown', '$&\n#all: () => readonly Peer[]'],
    [quote('part1', 'this.peers.length + 1'), 'this.#all().length + 1'],
    HALF_MAJORITY,
  )
  const { failure } = await gradeFolder(folder, { counterexampleSeeds: 300 })
  expect(failure?.mistake).toMatch(/, majority$/)
  expect(failure?.run?.what).toMatch(/^Election Safety/)
})

test('another bug’s violation is not shown as a counterexample', SLOW, async () => {
  const folder = solutionWith(
    'part1',
    // This one fails a test, but breaks no cluster.
    [quote('part1', 'this.leaderId = this.id'), ''],
    // Only the explorer has clusters of seven.
    [
      quote('part1', 'this.peers.length + 1'),
      'this.peers.length === 6 ? 1 : this.peers.length + 1',
    ],
  )
  const { failure } = await gradeFolder(folder, { counterexampleSeeds: 300 })
  expect(failure?.mistake).toMatch(/, becomeLeader$/)
  expect(failure?.run).toBeNull()
})

/** Correct, but our `becomeLeader` would stop this ticker for good. */
const TICKER_EDITS: [string, string][] = [
  ['private electionTimer: unknown', '$&\nprivate deadline = 0'],
  [
    quote('part1', 'this.clock.clearTimeout(this.electionTimer)\n    this.noteChange'),
    'this.noteChange',
  ],
  [
    quote('part1', 'private resetElectionTimer(): void {'),
    `private tick(): void {
      this.electionTimer = this.clock.setTimeout(() => this.tick(), 10)
      if (this.role !== 'Leader' && this.clock.now() >= this.deadline) this.startElection()
    }
    $&
      const [low, high] = this.timing.electionTimeout
      this.deadline = this.clock.now() + low + this.random() * (high - low)
      if (!this.electionTimer) this.tick()
    }
    unused(): void {`,
  ],
]

test('a design that doesn’t fit our code for its stubs is no bug', SLOW, async () => {
  const folder = solutionWith('part1', ...TICKER_EDITS)
  const file = join(folder, RAFT_FILE)
  const laterStages = readPlan(ROOT, 'part1').stages.slice(2)
  const stubs = laterStages.flatMap(({ write }) => write)
  writeFileSync(file, stubOutBodies(readFileSync(file, 'utf8'), RAFT_FILE, stubs))
  const { failure, steps } = await gradeFolder(folder, { counterexampleSeeds: 300 })
  expect(failure?.why).toMatch(/^isStill is not written yet/)
  expect(steps[0]).toMatchObject({ state: 'holds', unchecked: ['resetElectionTimer'] })
  expect(steps[1]?.unchecked).toBeUndefined()
  expect(failure?.run).toBeUndefined()
})

test('a helper that shares a field with the blamed method is named', SLOW, async () => {
  const folder = solutionWith('part1', ...TICKER_EDITS, ['>= this.deadline', '=== -1'])
  const { failure } = await gradeFolder(folder)
  expect(failure?.why).toMatch(/^resetElectionTimer \(or tick\): /)
})

test('methods that share a renamed field are blamed together', SLOW, async () => {
  const folder = solutionWith('part1', [
    quote('part1', 'if (!reply.voteGranted) return'),
    '',
  ])
  const file = join(folder, RAFT_FILE)
  const text = readFileSync(file, 'utf8')
  writeFileSync(
    file,
    text.replaceAll('votesReceived', 'tally').replaceAll('peerId', 'id'),
  )
  const { failure } = await gradeFolder(folder)
  expect(failure?.mistake).toMatch(/, onVoteReply \(also check .*countVotes/)
})

/** Its last occurrence computes matchIndex. */
const LAST_NEW_INDEX = quote('part3', 'args.prevLogIndex + args.entries.length')

for (const [part, expression] of [
  ['part2', 'this.nextIndexOf(peer.id) - 1 + args.entries.length'],
  ['part2', 'this.nextIndexOf(peer.id) - 1'],
  ['part3', 'this.nextIndexOf(peer.id) - 1'],
  // Part 4 neither assigns this method nor grades its rule tests.
  ['part4', 'this.nextIndexOf(peer.id) - 1 + args.entries.length'],
] as const)
  test(`in ${part}, matchIndex = ${expression} is explained`, {
    ...SLOW,
    ...exhaustiveUnless(part === 'part3'),
  }, async () => {
    const folder = copySolution(part)
    const pieces = readFileSync(join(folder, RAFT_FILE), 'utf8').split(LAST_NEW_INDEX)
    const tail = pieces.pop()
    writeFileSync(
      join(folder, RAFT_FILE),
      pieces.join(LAST_NEW_INDEX) + expression + tail,
    )
    const { failure } = await gradeFolder(folder)
    expect(failure?.why).toMatch(
      /^onAppendReply\b.*: .*set matchIndex .* never from nextIndex/,
    )
  })

test('a late reply that deposes a leader fails its method’s stage', SLOW, async () => {
  const folder = solutionWith('part1', [
    quote('part1', '(reply) => this.observeTerm(reply.term)'),
    "({ term }) => term > args.term && this.role !== 'Dead' && this.becomeFollower(term)",
  ])
  const { failure } = await gradeFolder(folder)
  expect(failure?.why).toMatch(/^sendAppendEntries: step down only if/)
  expect(failure?.details).toContain('later stage (4), but it fails stage 3')
})

/** Backtracks practically forever, with no loop to guard. */
const HANGING_REGEX = "/(a+)+$/.test('a'.repeat(60) + '!')"

test('a test that doesn’t finish is traced to its method', {
  ...SLOW,
  tags: 'exhaustive',
}, async () => {
  const methodHeader = quote('part1', 'private becomeLeader(): void {')
  const folder = solutionWith(
    'part1',
    [methodHeader, `${methodHeader}\n${HANGING_REGEX}`],
    [quote('part1', 'this.peers.length + 1'), '1 + this.peers.length'],
  )
  const [runner, onBlame] = [new SubmissionRunner(4), vi.fn()]
  const { failure, steps } = await gradeFolder(folder, { runner, onBlame })
  expect(onBlame.mock.lastCall?.[0]).toEqual(steps)
  expect(failure?.why).toMatch(/did not finish within 4 s/)
  expect(failure?.mistake).toMatch(/, becomeLeader$/)
})

test('a test that doesn’t finish hides no earlier failure', SLOW, async () => {
  const folder = solutionWith('part1', [
    quote('part1', 'if (!reply.voteGranted) return'),
    `if (this.peers.length === 3) ${HANGING_REGEX}`,
  ])
  const { failure } = await gradeFolder(folder)
  expect(failure?.test).toBe(
    'a candidate needs a majority of votes to become leader (5.2)',
  )
  expect(failure?.why).toMatch(/^onVoteReply: count a vote only if it was granted/)
})
