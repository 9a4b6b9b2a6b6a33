/**
 * The givens of each problem in docs/problems.md. They are drawn in figures.ts, and
 * tools/test/repo/docs/problems runs them through the parts' code to compute the answers.
 */

/** A log, as the term of each entry. */
export type Terms = readonly number[]

/** A log entry whose contents matter. Without any, it is a no-op entry. */
export interface Entry {
  readonly term: number
  readonly command?: string
  /** The server that this configuration entry removes. */
  readonly removes?: number
}

/** A client's operation on one key, from its request to its response. */
export interface Operation {
  readonly client: number
  readonly f: 'get' | 'put' | 'append'
  /** The value written or read. */
  readonly value: string
  readonly from: number
  readonly to: number
  readonly failure?: 'not done' | 'unknown'
}

/** A request in the log of parts 5 and 6. Null is a no-op entry. */
export type Request =
  | { readonly op: 'register' }
  | {
      readonly op: 'append'
      readonly value: string
      readonly session?: readonly [client: number, serial: number, acknowledged: number]
    }
  | null

export interface AppendEntries {
  readonly term: number
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly entries: Terms
  readonly leaderCommit: number
}

// Part 1.

export const VOTES = {
  candidate: 4,
  servers: [
    { role: 'Leader', currentTerm: 3, votedFor: 0 },
    { role: 'Follower', currentTerm: 4, votedFor: 2 },
    { role: 'Candidate', currentTerm: 4, votedFor: 2 },
    { role: 'Follower', currentTerm: 4, votedFor: null },
    { role: 'Follower', currentTerm: 3, votedFor: 0 },
  ],
} as const

export const TALLY = {
  size: 5,
  term: 3,
  replies: [
    { from: 1, requestTerm: 2, term: 2, voteGranted: true },
    { from: 2, requestTerm: 3, term: 3, voteGranted: true },
    { from: 2, requestTerm: 3, term: 3, voteGranted: true },
    { from: 3, requestTerm: 3, term: 3, voteGranted: false },
    { from: 4, requestTerm: 3, term: 3, voteGranted: true },
    { from: 1, requestTerm: 3, term: 4, voteGranted: false },
  ],
} as const

export const TIMER = {
  state: { currentTerm: 2, votedFor: 1 },
  timeoutMs: 200,
  requests: [
    { atMs: 0, rpc: 'AppendEntries', from: 1, term: 2 },
    { atMs: 80, rpc: 'RequestVote', from: 2, term: 2 },
    { atMs: 150, rpc: 'RequestVote', from: 3, term: 3 },
    { atMs: 260, rpc: 'RequestVote', from: 4, term: 3 },
    { atMs: 300, rpc: 'AppendEntries', from: 1, term: 2 },
  ],
} as const

// Part 2.

export const FOLLOWER = {
  term: 3,
  log: [1, 1, 2, 2, 2],
  commitIndex: 1,
  requests: [
    { term: 3, prevLogIndex: 4, prevLogTerm: 3, entries: [], leaderCommit: 4 },
    { term: 3, prevLogIndex: 2, prevLogTerm: 1, entries: [], leaderCommit: 4 },
    { term: 3, prevLogIndex: 2, prevLogTerm: 1, entries: [3, 3], leaderCommit: 4 },
    { term: 3, prevLogIndex: 2, prevLogTerm: 1, entries: [3], leaderCommit: 2 },
  ] satisfies AppendEntries[],
}

export const WINNERS = {
  term: 4,
  logs: [[1, 1, 2, 2, 2], [1, 1, 3], [1, 1, 3, 3], [1, 1, 2], [1]],
}

/** Server 0 leads. */
export const COMMIT = {
  term: 4,
  commitIndex: 2,
  logs: [
    [1, 1, 2, 4, 4],
    [1, 1, 2, 4, 4],
    [1, 1, 2],
    [1, 1, 2],
    [1, 1, 3],
  ],
  later: { server: 2, stores: 4 },
}

export const STATES: readonly (readonly Terms[])[] = [
  [[1, 1, 3], [1, 2, 3], [1]],
  [
    [1, 1],
    [1, 1],
    [1, 2],
  ],
  [[1, 3], [2], [2]],
]

// Part 3.

export const RESTART = {
  term: 3,
  votedFor: 1,
  log: [1, 1, 2],
  commitIndex: 2,
  requests: [
    { term: 3, candidateId: 2, lastLogIndex: 3, lastLogTerm: 2 },
    { term: 3, candidateId: 1, lastLogIndex: 3, lastLogTerm: 2 },
    { term: 4, candidateId: 3, lastLogIndex: 2, lastLogTerm: 1 },
  ],
}

/** Server 0 leads. It syncs its log, and the two followers acknowledge entries. */
export const UNSYNCED = {
  term: 2,
  log: [1, 2, 2, 2, 2],
  commitIndex: 1,
  /** How far each server's copy is known to be durable. */
  durable: [2, 1, 1],
  events: [
    { server: 1, index: 4 },
    { server: 2, index: 3 },
    { server: 0, index: 5 },
  ],
}

/** Server 0 has just won `term`. */
export const BACKTRACK = {
  term: 4,
  logs: [
    [1, 1, 1, 3, 3, 3, 3],
    [1, 1, 1, 1, 1, 2, 2, 2],
    [1, 1],
  ],
}

// Part 4.

export const OUTCOMES = {
  term: 1,
  /** Each has one entry in the leader's log. */
  clients: ['P', 'Q', 'R'],
  acknowledged: 1,
  request: {
    term: 2,
    prevLogIndex: 2,
    prevLogTerm: 1,
    entries: [2],
    leaderCommit: 3,
  } satisfies AppendEntries,
  lateClient: 'S',
}

export const HISTORIES: readonly (readonly Operation[])[] = [
  [
    { client: 0, f: 'put', value: '1', from: 0, to: 2 },
    { client: 0, f: 'put', value: '2', from: 3, to: 10 },
    { client: 1, f: 'get', value: '2', from: 4, to: 7 },
    { client: 2, f: 'get', value: '1', from: 5.5, to: 9 },
  ],
  [
    { client: 0, f: 'put', value: '1', from: 0, to: 3.5 },
    { client: 1, f: 'put', value: '2', from: 1, to: 4.5 },
    { client: 2, f: 'get', value: '1', from: 5.2, to: 7.3 },
    { client: 1, f: 'get', value: '2', from: 7.9, to: 10 },
  ],
  [
    { client: 0, f: 'put', value: '1', from: 0, to: 2 },
    { client: 1, f: 'put', value: '2', from: 0.4, to: 4.6, failure: 'unknown' },
    { client: 2, f: 'get', value: '1', from: 5.2, to: 7.3 },
    { client: 0, f: 'get', value: '2', from: 7.9, to: 10 },
  ],
]

export const APPENDS: readonly Operation[] = [
  { client: 0, f: 'put', value: 'a', from: 0, to: 2 },
  { client: 0, f: 'append', value: 'b', from: 2.6, to: 5.5 },
  { client: 1, f: 'append', value: 'c', from: 2.4, to: 7.5, failure: 'unknown' },
  { client: 2, f: 'append', value: 'd', from: 2.5, to: 7.4, failure: 'not done' },
  { client: 0, f: 'get', value: '?', from: 7.9, to: 10 },
]

// Part 5.

export const RETRIES: readonly Request[] = [
  null,
  { op: 'register' },
  { op: 'register' },
  { op: 'append', value: 'a', session: [2, 1, 0] },
  { op: 'append', value: 'a', session: [3, 1, 0] },
  { op: 'append', value: 'b', session: [2, 2, 0] },
  { op: 'append', value: 'a', session: [2, 1, 0] },
  { op: 'append', value: 'c', session: [2, 3, 2] },
  { op: 'append', value: 'b', session: [2, 2, 0] },
]

export const EXPIRY: readonly {
  readonly term: number
  readonly request: Request
  readonly elapsedMinutes?: number
}[] = [
  { term: 1, request: null },
  { term: 1, request: { op: 'register' }, elapsedMinutes: 1 },
  { term: 1, request: { op: 'register' }, elapsedMinutes: 4 },
  { term: 1, request: { op: 'append', value: 'a' }, elapsedMinutes: 7 },
  { term: 2, request: null },
  {
    term: 2,
    request: { op: 'append', value: 'b', session: [2, 1, 0] },
    elapsedMinutes: 5,
  },
  { term: 2, request: { op: 'append', value: 'c', session: [3, 1, 0] } },
]

/** Server 0 has just won `term`, and appends its no-op entry to `log`. */
export const READ = {
  size: 5,
  term: 2,
  log: [1, 1, 1],
  commitIndex: 2,
  events: [
    { kind: 'round', round: 1 },
    { kind: 'read' },
    { kind: 'reply', round: 1, from: 1, success: true },
    { kind: 'reply', round: 1, from: 2, success: true },
    { kind: 'round', round: 2 },
    { kind: 'reply', round: 2, from: 1, success: true },
    { kind: 'reply', round: 2, from: 3, success: false },
    { kind: 'reply', round: 2, from: 2, success: true },
  ],
} as const

export const LEASE = {
  size: 5,
  rounds: [
    {
      sentMs: 0,
      replies: [
        { from: 3, atMs: 5 },
        { from: 4, atMs: 10 },
      ],
    },
    {
      sentMs: 50,
      replies: [
        { from: 1, atMs: 60 },
        { from: 2, atMs: 95 },
      ],
    },
    { sentMs: 100, replies: [{ from: 1, atMs: 110 }] },
  ],
}

// Part 6.

/** Server 0 has just won `term`, and appends its no-op entry to the first log. */
export const CATCH_UP = {
  term: 2,
  base: 3,
  snapshotIndex: 5,
  logs: [
    [1, 1, 1, 1, 1, 1, 1],
    [1, 1],
    [1, 1, 1],
    [1, 1, 1, 1, 1, 1],
    [1, 1, 1, 1, 1, 1, 1],
  ],
}

export const INSTALL = {
  term: 3,
  last: { index: 4, term: 2 },
  followers: [
    { log: [1, 1, 2, 2, 2, 2], commitIndex: 2 },
    { log: [1, 1, 1, 1, 1], commitIndex: 2 },
    { log: [1, 1, 2, 2, 2], commitIndex: 5 },
  ],
}

export const RECOVERY: { snapshotIndex: number; log: readonly Request[] } = {
  snapshotIndex: 4,
  log: [
    null,
    { op: 'register' },
    { op: 'append', value: 'a', session: [2, 1, 0] },
    { op: 'append', value: 'b', session: [2, 2, 1] },
    { op: 'append', value: 'b', session: [2, 2, 1] },
    { op: 'append', value: 'c', session: [2, 3, 2] },
  ],
}

// Part 7.

const AFTER_A_REMOVAL: readonly Entry[] = [
  { term: 1 },
  { term: 1, removes: 3 },
  { term: 2 },
  { term: 2, command: 'x=1' },
]

/** In each case, server 0 leads `term`. */
export const CHANGES = {
  members: [0, 1, 2, 3],
  term: 2,
  cases: [
    {
      log: [{ term: 1 }, { term: 1, command: 'x=1' }, { term: 2 }],
      commitIndex: 2,
      change: 'remove',
      server: 1,
    },
    {
      log: [{ term: 1 }, { term: 2 }, { term: 2, removes: 3 }],
      commitIndex: 2,
      change: 'remove',
      server: 1,
    },
    { log: AFTER_A_REMOVAL, commitIndex: 3, change: 'remove', server: 1 },
    { log: AFTER_A_REMOVAL, commitIndex: 3, change: 'add', server: 3 },
  ],
} as const

const REMOVING_ITSELF: readonly Entry[] = [
  { term: 1 },
  { term: 1, command: 'x=1' },
  { term: 1, removes: 0 },
]

export const QUORUMS = {
  members: [0, 1, 2, 3],
  term: 1,
  logs: [3, 3, 2, 1].map((length) => REMOVING_ITSELF.slice(0, length)),
  partitions: [
    [
      [0, 3],
      [1, 2],
    ],
    [[0, 2, 3], [1]],
    [
      [0, 1],
      [2, 3],
    ],
  ],
}

/** Server 0 led `term`, and has crashed. The last follower's timer fires. */
export const PRE_VOTE = {
  term: 2,
  followers: [
    { log: [1, 2], heardMsAgo: 100 },
    { log: [1, 2, 2], heardMsAgo: 200 },
    { log: [1, 2], heardMsAgo: 200 },
    { log: [1, 2], heardMsAgo: 200 },
  ],
  delaysMs: [0, 60],
}

/** Server 0 leads three members, and server 3 is the learner. */
export const LEARNER = {
  lastIndex: 20,
  /** When the learner acknowledged `matchIndex`, and the leader's last index by then. */
  replies: [
    { atMs: 250, matchIndex: 10, lastIndex: 24 },
    { atMs: 500, matchIndex: 20, lastIndex: 28 },
    { atMs: 850, matchIndex: 28, lastIndex: 33 },
    { atMs: 1050, matchIndex: 33, lastIndex: 36 },
    { atMs: 1150, matchIndex: 36, lastIndex: 36 },
  ],
}

/** In each case, the followers whose replies still reach server 0, and for how long. */
export const CHECK_QUORUM = {
  size: 5,
  term: 2,
  cases: [
    { heard: [1, 2], ms: 400 },
    { heard: [1], ms: 400 },
    { heard: [], ms: 200 },
  ],
}
