import { describe, expect, test } from 'vitest'
import type { Role, Rpc, RunEvent } from '../../../src/base/events/event.ts'
import { Analyzer } from '../../../src/visualizer/analyze/analyzer.ts'
import type { Analysis } from '../../../src/visualizer/format/analysis.ts'

type Line = Partial<RunEvent>

/** Lines are 100 ms apart. */
function analyze(
  lines: readonly Line[],
  source: 'cluster' | 'raft' = 'cluster',
): Analysis {
  const analyzer = new Analyzer(source)
  lines.forEach((line, row) => {
    const event = { time: 100 * row, test: '', event: 'note', msg: '', ...line }
    const location = { file: 'a.log', line: row + 1 }
    analyzer.add({ event, row, bytes: Buffer.from(JSON.stringify(line)), location })
  })
  return analyzer.finish((id) => `n${id}`)
}

const becomes =
  (role: Role) =>
  (server: number, term: number): Line => ({ event: 'role', role, server, term })
const leader = becomes('Leader')
const candidate = becomes('Candidate')
const follower = becomes('Follower')
const vote = (term: number, votedFor: number): Line => ({
  event: 'vote',
  server: 0,
  term,
  state: { votedFor },
})
const grant = (to: number, rpc: Partial<Rpc> = {}): Line => ({
  event: 'send',
  server: 0,
  term: 1,
  rpc: {
    id: '1',
    method: 'RequestVote',
    kind: 'reply',
    from: 0,
    to,
    args: { term: 1, voteGranted: true },
    ...rpc,
  },
})
const apply = (server: number, index: number, command: unknown): Line => ({
  event: 'apply',
  server,
  index,
  command,
})
const append = (index: number, term: number, command: string): Line => ({
  event: 'append',
  server: 0,
  entries: [{ index, term, command }],
})
const truncate = (index: number): Line => ({ event: 'truncate', server: 0, index })
const START: Line = { event: 'start', server: 0 }
const CRASH: Line = { event: 'fault', fault: { kind: 'crash', peer: 0 } }
const RESTORE: Line = { event: 'fault', fault: { kind: 'restore', over: true } }
const COMMITTED: Line[] = [append(1, 1, 'a'), { event: 'commit', server: 0, index: 1 }]

test.each<[string, string, Line[], number[]]>([
  [
    'Election Safety',
    'two leaders',
    [leader(0, 1), follower(0, 2), leader(1, 1)],
    [1, 3],
  ],
  [
    'Election Safety',
    'even after a restart',
    [leader(1, 1), START, leader(0, 1)],
    [1, 3],
  ],
  [
    'Election Safety',
    'named by a follower',
    [leader(0, 1), { server: 2, term: 1, knownLeader: 1 }],
    [1, 2],
  ],
  ['One Vote per Term', 'two votes', [vote(1, 1), vote(1, 2)], [1, 2]],
  ['One Vote per Term', 'two replies', [grant(1), grant(2)], [1, 2]],
  [
    'One Vote per Term',
    'both after a restart',
    [vote(1, 1), START, vote(1, 1), vote(1, 2)],
    [3, 4],
  ],
  [
    'Monotonic Term',
    'a lower term',
    [follower(0, 3), follower(0, 2), follower(0, 2)],
    [1, 2],
  ],
  [
    'Monotonic Term',
    'another server restarted',
    [follower(1, 3), START, follower(1, 2)],
    [1, 3],
  ],
  [
    'State Machine Safety',
    'two commands',
    [apply(0, 1, 'a'), apply(1, 1, 'b'), apply(2, 1, 'b')],
    [1, 2],
  ],
  ['Election Safety', 'before a restore', [leader(0, 1), leader(1, 1), RESTORE], [1, 2]],
  ['State Machine Safety', 'another term', [...COMMITTED, append(1, 2, 'a')], [2, 3]],
  [
    'Log Matching',
    'two commands',
    [append(1, 1, 'a'), { ...append(1, 1, 'b'), server: 1 }],
    [1, 2],
  ],
  [
    'State Machine Safety',
    'a partial rewrite',
    [...COMMITTED, apply(0, 2, 'b'), truncate(1), append(1, 1, 'a')],
    [3, 4],
  ],
  [
    'State Machine Safety',
    'in a restored cluster',
    [
      append(2e14, 1, 'a'),
      { event: 'commit', server: 0, index: 2e14 },
      append(2e14, 2, 'b'),
    ],
    [2, 3],
  ],
  ['State Machine Safety', 'truncation', [...COMMITTED, truncate(1)], [2, 3]],
])('violates %s: %s', (invariant, _name, lines, lineNumbers) => {
  const evidence = lineNumbers.map((line) => ({
    file: 'a.log',
    line,
    text: JSON.stringify(lines[line - 1]),
  }))
  expect(analyze(lines).violations).toMatchObject([{ invariant, evidence }])
  const asProse = analyze(lines.map((line) => ({ ...line, isProse: true })))
  expect(asProse).toMatchObject({ violations: [], checked: [] })
})

test.each<[string, Line[]]>([
  ['overlapping leaders of different terms', [leader(0, 1), leader(1, 2), leader(0, 1)]],
  [
    'an inferred term',
    [leader(0, 1), follower(1, 2), { ...leader(1, 1), isTermInferred: true }],
  ],
  [
    'a leader line without a term',
    [leader(0, 1), follower(1, 1), { server: 1, role: 'Leader' }],
  ],
  [
    'a deposed leader that logs the new term',
    [leader(0, 1), leader(1, 2), { ...leader(0, 2), event: 'note' }],
  ],
  ['repeated votes, and votes in other terms', [vote(1, 1), vote(1, 1), vote(2, 2)]],
  [
    'a vote left from an older term',
    [vote(1, 1), { ...vote(2, 1), event: 'role' }, vote(2, 2)],
  ],
  ['a pre-vote', [grant(1, { method: 'PreVote' }), grant(2)]],
  [
    'a flagged pre-vote',
    [grant(1, { kind: 'request', args: { preVote: true } }), grant(1), grant(2)],
  ],
  ['a rejected vote', [grant(1, { args: { term: 1, voteGranted: false } }), grant(2)]],
  ['a guessed recipient', [{ ...grant(1), isGuess: true }, grant(2)]],
  [
    'the term of a stale message',
    [follower(0, 3), { ...follower(0, 2), event: 'receive' }],
  ],
  ['reordered keys', [apply(0, 1, { a: 1, b: 2 }), apply(1, 1, { b: 2, a: 1 })]],
  [
    'missing applies and commands',
    [apply(0, 1, 'a'), apply(1, 2, 'b'), apply(2, 1, undefined)],
  ],
  [
    'a replaced uncommitted entry',
    [...COMMITTED, append(2, 1, 'b'), truncate(2), append(2, 2, 'c')],
  ],
  [
    'replacing and committing in one step',
    [append(1, 1, 'a'), { ...append(1, 2, 'b'), state: { commitIndex: 1 } }],
  ],
  ['a rewritten identical entry', [...COMMITTED, truncate(1), append(1, 1, 'a')]],
  ['a missing append', [...COMMITTED, apply(0, 1, 'b'), append(1, 2, 'b')]],
  [
    'a term and an index that a restored cluster uses again',
    [
      leader(0, 2),
      apply(0, 1, 'a'),
      RESTORE,
      follower(0, 0),
      leader(1, 2),
      apply(1, 1, 'b'),
    ],
  ],
  ['a log restored from a backup', [...COMMITTED, START, append(1, 2, 'b')]],
])('raises no alarm for %s', (_name, lines) => {
  expect(analyze(lines)).toMatchObject({ violations: [], warnings: [] })
})

test.each<[string, Line[]]>([
  ['Monotonic Term', [follower(0, 3), START, follower(0, 1), follower(0, 2)]],
  ['Monotonic Term', [follower(0, 3), follower(0, 0)]],
  ['One Vote per Term', [vote(1, 1), CRASH, vote(1, 2)]],
])('%s is only a warning across a restart (%#)', (invariant, lines) => {
  expect(analyze(lines)).toMatchObject({ violations: [], warnings: [{ invariant }] })
})

test('an invariant counts as checked only with evidence', () => {
  expect(analyze([leader(0, 1)]).checked).toEqual(['Election Safety'])
  const lines = [
    candidate(0, 1),
    vote(1, 0),
    leader(0, 1),
    ...COMMITTED,
    apply(0, 1, 'a'),
  ]
  expect(analyze(lines).unchecked).toEqual(['Log Matching'])
  expect(analyze([...lines, { ...append(1, 1, 'a'), server: 1 }]).unchecked).toEqual([])
})

test('another command for a committed entry violates two invariants', () => {
  const { violations } = analyze([...COMMITTED, truncate(1), append(1, 1, 'b')])
  expect(violations).toMatchObject([
    { invariant: 'Log Matching', evidence: [{ line: 1 }, { line: 4 }] },
    { invariant: 'State Machine Safety', evidence: [{ line: 2 }, { line: 4 }] },
  ])
})

test('different predecessors violate Log Matching, unless a line may be missing', () => {
  const lines = [1, 2].map((term, server) =>
    [append(1, term, 'a'), append(2, 3, 'b')].map((line) => ({ ...line, server })),
  )
  const found = [{ invariant: 'Log Matching' }]
  expect(analyze(lines.flat())).toMatchObject({ violations: [], warnings: found })
  const joined = lines.map((own) => ({
    ...own[0],
    entries: own.flatMap(({ entries = [] }) => entries),
  }))
  expect(analyze(joined)).toMatchObject({ violations: found, warnings: [] })
})

test('many violations of one invariant do not hide another', () => {
  const lines = Array.from({ length: 50 }, (_, i) => [
    apply(0, i, 'a'),
    apply(1, i, 'b'),
  ])
  const { violations, omitted } = analyze([...lines.flat(), leader(0, 1), leader(1, 1)])
  expect([violations.length, omitted]).toEqual([21, 30])
  expect(violations.at(-1)?.message).toBe('servers n0 and n1 both led term 1')
})

describe('the term table', () => {
  test('measures an outage from the crash, across a failed election', () => {
    const votes = [2, 1, 1].map((voteFrom) => ({ server: 2, term: 3, voteFrom }))
    const { terms } = analyze(
      [
        leader(0, 1),
        CRASH,
        { event: 'timer', server: 1 },
        candidate(1, 2),
        candidate(2, 3),
        ...votes,
        leader(2, 3),
      ],
      'raft',
    )
    expect(terms).toMatchObject([
      { term: 1, leader: 'n0', leaderlessMs: null, causeRows: [] },
      {
        term: 2,
        leader: null,
        row: 3,
        cause: 'server 0 crashed, and server 1 timed out',
        causeRows: [1, 2],
      },
      {
        term: 3,
        leader: 'n2',
        row: 8,
        voters: ['n1', 'n2'],
        leaderlessMs: 700,
        isLowerBound: false,
      },
    ])
  })

  test('a fault explains a campaign whose timeout was not logged', () => {
    const { terms } = analyze([leader(0, 1), CRASH, candidate(1, 2)], 'raft')
    expect(terms[1]?.cause).toBe('server 0 crashed, and server 1 campaigned')
  })

  test('a restart explains an election only if the leader was silent', () => {
    const causeAfter = (...lines: Line[]) =>
      analyze([follower(0, 0), leader(0, 1), leader(1, 2), ...lines]).terms[1]?.cause
    expect(causeAfter(START)).toBe('leader went silent until its restart')
    expect(causeAfter(follower(0, 2), { ...START, time: 900 })).toBe(
      "the log doesn't show one",
    )
  })

  test.each(['cluster', 'raft'] as const)(
    'does not blame an election on an old transfer (%s)',
    (source) => {
      const transfer = { server: 0, electionCause: 'leadership transfer' }
      const causeAt = (time: number) =>
        analyze([leader(0, 1), transfer, { ...leader(1, 2), time }], source).terms[1]
          ?.cause
      expect(causeAt(200)).toBe('leadership transfer')
      expect(causeAt(60_000)).toBe("the log doesn't show one")
    },
  )

  test('lists the terms of a restored cluster after those of the old one', () => {
    const { terms } = analyze(
      [leader(0, 2), leader(0, 3), RESTORE, leader(1, 2)],
      'raft',
    )
    expect(terms.map(({ term, leader }) => `${term} ${leader}`)).toEqual([
      '2 n0',
      '3 n0',
      '2 n1',
    ])
  })

  test('shows an inferred leader unless a logged one contradicts it', () => {
    const inferred = { ...leader(0, 1), isTermInferred: true }
    expect(analyze([inferred]).terms).toMatchObject([{ leader: 'n0' }])
    expect(analyze([inferred, leader(1, 1)]).terms).toMatchObject([{ leader: 'n1' }])
  })
})
