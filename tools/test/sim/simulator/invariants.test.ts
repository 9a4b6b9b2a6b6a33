/** Violates each invariant in every way that the simulator should detect. */
import { expect, test } from 'vitest'
import { InvariantChecker } from '../../../src/sim/simulator/invariants/checker.ts'
import { INVARIANTS } from '../../../src/sim/simulator/invariants/index.ts'
import { InvariantViolation } from '../../../src/sim/simulator/invariants/invariant.ts'
import { SERVICE_INVARIANTS } from '../../../src/sim/simulator/invariants/services.ts'
import { type Entry, type ViewFields, view } from './server-view.ts'

const A: Entry = { term: 1, command: 'a' }
const B: Entry = { term: 1, command: 'b' }
const C: Entry = { term: 2, command: 'c' }

/** Returns the name of the violated invariant, or null. */
function violatedInvariant(action: () => void): string | null {
  try {
    action()
    return null
  } catch (error) {
    if (error instanceof InvariantViolation) return error.invariant
    throw error
  }
}

/** Observes the states in order. Only the last one may violate an invariant. */
function violationAfter(...history: [id: number, state: ViewFields][]): string | null {
  const checker = new InvariantChecker(INVARIANTS)
  const last = history.pop() as [number, ViewFields]
  for (const [id, state] of history) checker.observe(id, view(state))
  return violatedInvariant(() => checker.observe(last[0], view(last[1])))
}

test('a healthy history violates no invariant', () => {
  const checker = new InvariantChecker(INVARIANTS)
  const observe = (id: number, state: ViewFields) => checker.observe(id, view(state))
  for (const id of [0, 1, 2]) observe(id, {})
  observe(0, { term: 1, votedFor: 0, role: 'Candidate' })
  observe(1, { term: 1, votedFor: 0 })
  observe(0, { term: 1, votedFor: 0, role: 'Leader' })
  observe(0, { term: 1, votedFor: 0, role: 'Leader', log: [A, B] })
  observe(1, { term: 1, votedFor: 0, log: [A] })
  const committed = { term: 1, votedFor: 0, log: [A, B], commitIndex: 1 }
  observe(0, { ...committed, role: 'Leader' })
  checker.applied(0, view({ term: 1 }), { ...A, index: 1 })
  observe(0, { ...committed, role: 'Leader', lastApplied: 1 })
  // Server 1 restarts and wins term 2, which is legal since entry 2 was not committed.
  checker.restarted(1)
  observe(1, { term: 1, votedFor: 0, log: [A] })
  observe(1, { term: 2, votedFor: 1, role: 'Candidate', log: [A] })
  observe(1, { term: 2, votedFor: 1, role: 'Leader', log: [A, C] })
  // The old leader steps down, and the new leader overwrites its log.
  observe(0, { term: 2, log: [A, B], commitIndex: 1, lastApplied: 1 })
  const caughtUp = { term: 2, log: [A, C], commitIndex: 2 }
  observe(0, { ...caughtUp, lastApplied: 1 })
  checker.applied(0, view({ term: 2 }), { ...C, index: 2 })
  checker.audit(0, view({ ...caughtUp, lastApplied: 2 }))
})

test('Election Safety: two leaders in one term, even at different times', () => {
  expect(
    violationAfter(
      [0, { term: 1, role: 'Leader' }],
      [0, { term: 2 }],
      [1, { term: 1, role: 'Leader' }],
    ),
  ).toBe('Election Safety')
})

test('Monotonic Term: a term decreases, even across a crash', () => {
  expect(violationAfter([0, { term: 2 }], [0, { term: 1 }])).toBe('Monotonic Term')
  const checker = new InvariantChecker(INVARIANTS)
  checker.observe(0, view({ term: 2 }))
  checker.restarted(0)
  expect(violatedInvariant(() => checker.observe(0, view({ term: 1 })))).toBe(
    'Monotonic Term',
  )
})

test('One Vote per Term: a vote is changed or forgotten, even across a crash', () => {
  const voted = { term: 1, votedFor: 1 }
  expect(violationAfter([0, voted], [0, { ...voted, votedFor: 2 }])).toBe(
    'One Vote per Term',
  )
  expect(violationAfter([0, voted], [0, { ...voted, votedFor: null }])).toBe(
    'One Vote per Term',
  )
  expect(violationAfter([0, voted], [0, { term: 2, votedFor: 2 }])).toBe(null)
  const checker = new InvariantChecker(INVARIANTS)
  checker.observe(0, view(voted))
  checker.restarted(0)
  const withoutVote = view({ ...voted, votedFor: null })
  expect(violatedInvariant(() => checker.observe(0, withoutVote))).toBe(
    'One Vote per Term',
  )
})

test('Leader Append-Only: a leader removes or replaces one of its entries', () => {
  const leader = { term: 2, role: 'Leader', log: [A, B] } as const
  expect(
    violationAfter([0, { ...leader, log: [A, B] }], [0, { ...leader, log: [A] }]),
  ).toBe('Leader Append-Only')
  expect(
    violationAfter([0, { ...leader, log: [A, B] }], [0, { ...leader, log: [A, C] }]),
  ).toBe('Leader Append-Only')
  const follower = { term: 2 }
  expect(
    violationAfter([0, { ...follower, log: [A, B] }], [0, { ...follower, log: [A, C] }]),
  ).toBe(null)
})

test('Log Matching: two logs differ at or before an entry that they share', () => {
  const other: Entry = { term: 1, command: 'other' }
  expect(violationAfter([0, { log: [A] }], [1, { log: [other] }])).toBe('Log Matching')
  const second: Entry = { term: 2, command: 'x' }
  const third: Entry = { term: 3, command: 'x' }
  expect(violationAfter([0, { log: [A, third] }], [1, { log: [second, third] }])).toBe(
    'Log Matching',
  )
})

test('Log Matching: an entry is changed in the middle of a log', () => {
  const checker = new InvariantChecker(INVARIANTS)
  const log = [A, B]
  const follower = view({ term: 1, log })
  checker.observe(0, follower)
  log[0] = { ...A }
  // `observe` only looks at the end of the log, which is why `audit` exists.
  expect(violatedInvariant(() => checker.observe(0, follower))).toBe(null)
  expect(violatedInvariant(() => checker.audit(0, follower))).toBe('Log Matching')
  expect(() => checker.audit(0, follower)).toThrow('with an equal copy')
})

test('Monotonic Commit: the commit index decreases or passes the end of the log', () => {
  const state = { term: 1, log: [A, B], commitIndex: 2 }
  expect(violationAfter([0, state], [0, { ...state, commitIndex: 1 }])).toBe(
    'Monotonic Commit',
  )
  expect(violationAfter([0, { ...state, commitIndex: 3 }])).toBe('Monotonic Commit')
  expect(violationAfter([0, { ...state, commitIndex: 1, lastApplied: 2 }])).toBe(
    'Monotonic Commit',
  )
})

test('Lease Safety: a leader is elected while another still holds its lease', () => {
  const leader = { term: 1, role: 'Leader' } as const
  const next = { term: 2, role: 'Leader' } as const
  const leaseHolder = { ...leader, hasLease: true }
  expect(violationAfter([0, leaseHolder], [1, next])).toBe('Lease Safety')
  expect(violationAfter([0, { ...leader, hasLease: false }], [1, next])).toBe(null)
  expect(violationAfter([0, leader], [1, next])).toBe(null)
  expect(violationAfter([0, { ...leaseHolder, term: 3 }], [1, next])).toBe(null)
})

test('Leader Completeness: a later leader lacks a committed entry', () => {
  const leader = { term: 1, role: 'Leader', log: [A], commitIndex: 1 } as const
  const next = { term: 2, role: 'Leader' } as const
  expect(violationAfter([0, { ...leader, log: [A] }], [1, { ...next, log: [] }])).toBe(
    'Leader Completeness',
  )
  expect(violationAfter([0, { ...leader, log: [A] }], [1, { ...next, log: [A] }])).toBe(
    null,
  )
  // Also detected when the old leader commits after the new one is elected.
  expect(violationAfter([1, { ...next, log: [] }], [0, { ...leader, log: [A] }])).toBe(
    'Leader Completeness',
  )
})

test('State Machine Safety: two servers commit different entries at one index', () => {
  expect(
    violationAfter(
      [0, { term: 1, log: [A], commitIndex: 1 }],
      [1, { term: 2, log: [C], commitIndex: 1 }],
    ),
  ).toBe('State Machine Safety')
})

test('State Machine Safety: a server removes a committed entry', () => {
  const state = { term: 1, log: [A], commitIndex: 1 }
  expect(violationAfter([0, state], [0, { ...state, term: 2, log: [] }])).toBe(
    'State Machine Safety',
  )
})

test.each([
  ['rewrote committed entry 1 with an equal copy', [{ ...A }, { ...B }]],
  ['removed entry 2,', [{ ...A }]],
  ['removed entry 2,', [{ ...A }, C]],
])('State Machine Safety: a server %s', (message, log) => {
  const checker = new InvariantChecker(INVARIANTS)
  checker.observe(0, view({ term: 1, log: [A, B], commitIndex: 2 }))
  expect(() => checker.observe(0, view({ term: 2, log, commitIndex: 2 }))).toThrow(
    message,
  )
})

test('State Machine Safety: all servers apply the same entries, once and in order', () => {
  const violationOnApply = (...entries: [id: number, index: number, entry: Entry][]) => {
    const checker = new InvariantChecker(INVARIANTS)
    return violatedInvariant(() => {
      for (const [id, index, entry] of entries) {
        checker.applied(id, view({ term: 1 }), { ...entry, index })
      }
    })
  }
  expect(violationOnApply([0, 1, A], [0, 2, B], [1, 1, A])).toBe(null)
  expect(violationOnApply([0, 2, B])).toBe('State Machine Safety')
  expect(violationOnApply([0, 1, A], [0, 1, A])).toBe('State Machine Safety')
  expect(violationOnApply([0, 1, A], [1, 1, B])).toBe('State Machine Safety')
})

test('a compacted log is legal, and is still checked', () => {
  const checker = new InvariantChecker(INVARIANTS)
  const applied = { term: 1, log: [A, B], commitIndex: 2, lastApplied: 2 }
  checker.applied(0, view(applied), { ...A, index: 1 })
  checker.applied(0, view(applied), { ...B, index: 2 })
  checker.observe(0, view(applied))
  const compacted = { term: 1, log: [B], commitIndex: 2, lastApplied: 2, firstIndex: 2 }
  checker.observe(0, view(compacted))
  checker.audit(0, view(compacted))
  // Server 1 installs the snapshot with an empty log, then applies the next entry.
  const installed = { term: 1, commitIndex: 2, lastApplied: 2, firstIndex: 3 }
  checker.observe(1, view(installed))
  checker.observe(1, view({ ...installed, log: [C], commitIndex: 3 }))
  checker.applied(1, view({ ...installed, log: [C], commitIndex: 3 }), {
    ...C,
    index: 3,
  })
  const other = { ...installed, term: 2, log: [A], commitIndex: 3 }
  expect(violatedInvariant(() => checker.observe(2, view(other)))).toBe(
    'State Machine Safety',
  )
})

const pairs = (value: string) => ({
  pairs: [
    { key: 'a', value: '' },
    { key: 'k', value },
  ],
})
const session = (client: number, ...responseCache: object[]) => ({
  client,
  acknowledged: 4,
  responseCache,
  bytes: responseCache.length,
})
const lines = (...values: object[]) =>
  values.map((value) => JSON.stringify(value)).join('\n')

test.each([
  ['x=1\ny=2', 'x=1\ny=3', 'server 1 has y=3 where server 0 had y=2'],
  ['x=1\ny=2', 'x=1', 'server 1 has nothing more where server 0 had y=2'],
  [
    lines(pairs('1')),
    lines(pairs('2')),
    'key "k" has value "2" on server 1, but server 0 had value "1"',
  ],
  [
    lines({ time: 1, sessions: [session(2), session(3, { result: {} })] }),
    lines({ time: 2, sessions: [session(2), session(3)] }),
    'server 1 lacks the cached response 5 of session 3',
  ],
  [
    lines({ session: session(2) }),
    lines({ pair: [7, 3, 'a=b=c'] }, { session: session(2) }),
    'server 1 has key "a=b", which',
  ],
  [lines(session(2), session(3)), lines(session(3), session(2)), 'server 1 orders its'],
])(
  'Equal States names the first difference between %s and %s',
  (first, second, expected) => {
    const checker = new InvariantChecker(SERVICE_INVARIANTS)
    const apply = (id: number, state: string) =>
      checker.applied(id, view({ log: [A], state }), { ...A, index: 1 })
    apply(0, first)
    expect(() => apply(1, second)).toThrow(`after entry 1, ${expected}`)
  },
)
