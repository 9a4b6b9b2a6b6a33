/** Writes the logs of a three-server cluster whose leaders fail in known ways. */
import {
  asHclog,
  asZap,
  etcd,
  hashicorp,
  type Line,
  memberId,
} from '../../../log-readers/cluster-logs.ts'

export const FAULTS = [
  'kill',
  'freeze',
  'partition',
  'stop',
  'transfer',
  'remove',
] as const
export type Fault = (typeof FAULTS)[number]

/** One change of leader. The fault is at 0 s, and the successor wins `term`. */
interface Failover {
  readonly old: number
  readonly next: number
  readonly third: number
  readonly term: number
}

export interface Product {
  readonly format: (line: Line) => string
  readonly boot: (server: number) => Line[]
  /** The campaign begins at `at`, and is won 10 ms later. */
  readonly elect: (failover: Failover, at: number, isTimeout: boolean) => Line[]
  readonly faults: Readonly<Record<Fault, (failover: Failover) => Line[]>>
}

/** Without a transfer, the successor campaigns this long after the fault. */
export const TIMEOUT_S = 1.5

const { line, losesStream, follows } = etcd
const etcdStart = (id: number, at: number, term: number): Line[] => [
  [id, at, `restarting member ${memberId(id)} in cluster c1`],
  line(id, at, `became follower at term ${term}`),
  [id, at, `newRaft ${memberId(id)} [peers: [], term: ${term}, commit: 3]`],
  [id, at, 'serving client traffic', { caller: 'embed/serve.go:1' }],
]
const etcdTransfer = ({ old, next, term }: Failover): Line[] => [
  line(old, 0, `[term ${term - 1}] starts to transfer leadership to ${memberId(next)}`),
  line(next, 0, `[term ${term - 1}] received MsgTimeoutNow from ${memberId(old)}`),
  ...follows(old, 0.012, term, next),
]
const disconnects = ({ old, next, third }: Failover, at: number): Line[] =>
  [next, third].map((id) => losesStream(id, at, old, 'EOF'))

const ETCD: Product = {
  format: asZap,
  boot: (id) => etcdStart(id, id / 10, 1),
  elect: ({ old, next, third, term }, at, isTimeout) => [
    ...(isTimeout ? [etcd.timesOut(next, at, term - 1)] : []),
    ...etcd.wins(next, at, term),
    ...(term > 2
      ? [line(next, at, `lost leader ${memberId(old)} at term ${term}`)]
      : []),
    ...follows(third, at + 0.012, term, next),
  ],
  faults: {
    kill: (f) => [
      ...disconnects(f, 0),
      ...etcdStart(f.old, 1, f.term - 1),
      ...follows(f.old, 1.8, f.term, f.next),
    ],
    freeze: ({ old, next, term }) => [
      [
        old,
        5,
        'leader failed to send out heartbeat on time',
        { 'exceeded-duration': '4.9s' },
      ],
      ...follows(old, 5, term, next),
    ],
    partition: ({ old, next, term }) => [
      line(old, 1, 'stepped down to follower since quorum is not active'),
      line(old, 1, `became follower at term ${term - 1}`),
      etcd.timesOut(old, 2.5, term - 1),
      ...follows(old, 6, term, next),
    ],
    stop: (f) => [
      [f.old, 0, 'received signal; shutting down'],
      ...etcdTransfer(f),
      [f.old, 0.1, 'closed etcd server'],
      ...disconnects(f, 0.1),
      ...etcdStart(f.old, 4, f.term),
    ],
    transfer: etcdTransfer,
    remove: (f) => [
      [f.old, 0, 'removed member', { 'removed-remote-peer-id': memberId(f.old) }],
      [f.old, 0.1, 'the member has been permanently removed from the cluster'],
      ...disconnects(f, 0.1),
    ],
  },
}

const { enters, timesOut } = hashicorp
const hashicorpStart = (id: number, at: number): Line[] => [
  ...hashicorp.starts(id, at, 1),
  [id, at, '==> Consul agent running!'],
]
const refuses = ({ old, next }: Failover): Line => [
  next,
  TIMEOUT_S + 0.02,
  `failed to heartbeat to: peer=10.0.0.${old}:8300 error="connection refused"`,
]
const losesLease = (id: number, at: number): Line[] => [
  [id, at, 'failed to contact quorum of nodes, stepping down'],
  enters(id, at, 'follower'),
]

const HASHICORP: Product = {
  format: asHclog,
  boot: (id) => hashicorpStart(id, id / 10),
  elect: ({ old, next, third, term }, at, isTimeout) => {
    if (!isTimeout) return hashicorp.wins(next, at, term)
    const leader = term > 2 ? old : undefined
    // Only a rival's lines show whether the clocks agree, and not every election has one.
    const rival = [
      timesOut(third, at - 0.2, leader),
      enters(third, at - 0.2, 'candidate', `term=${term}`),
      enters(third, at + 0.012, 'follower'),
    ]
    return [
      timesOut(next, at, leader),
      ...hashicorp.wins(next, at, term),
      ...(term % 2 === 0 ? rival : []),
    ]
  },
  faults: {
    kill: (f) => [refuses(f), ...hashicorpStart(f.old, 4)],
    freeze: ({ old }) => losesLease(old, 5),
    partition: ({ old, term }) => [
      ...losesLease(old, 0.5),
      timesOut(old, 2.5),
      enters(old, 2.5, 'candidate', `term=${term}`),
      enters(old, 6, 'follower'),
    ],
    stop: (f) => [
      [f.old, 0, 'Caught signal: terminated'],
      [f.old, 0, 'shutdown complete'],
      refuses(f),
      ...hashicorpStart(f.old, 4),
    ],
    transfer: ({ old }) => [
      [old, 0, 'starting leadership transfer'],
      [old, 0.005, 'lost leadership because received a requestVote with a newer term'],
      enters(old, 0.005, 'follower'),
    ],
    remove: ({ old }) => [
      [old, 0, 'removed ourself, transitioning to follower'],
      enters(old, 0, 'follower'),
    ],
  },
}

const becomes = (id: number, at: number, role: string, term: number): Line => [
  id,
  at,
  role === 'Leader' ? `leads term ${term}` : `is a ${role} in term ${term}`,
  { role, term },
]
const serveStart = (id: number, at: number, term: number): Line[] => [
  [
    id,
    at,
    `is a Follower in term ${term}`,
    { role: 'Follower', term, isNewProcess: true },
  ],
  [id, at, `server ${id} listens at http://localhost`, { id }],
]
const serveTransfer = ({ old, next, term }: Failover): Line[] => [
  [old, 0, `is transferring leadership to ${next}`],
  becomes(old, 0.005, 'Follower', term),
]
const exits = (id: number, term: number): Line => [
  id,
  0.1,
  'no longer takes part',
  { role: 'Dead', term },
]

const SERVE: Product = {
  format: ([, at, msg, fields]) =>
    JSON.stringify({
      time: Date.UTC(2025, 2, 1) + Math.round(at * 1000),
      ...fields,
      msg,
    }),
  boot: (id) => [
    ...serveStart(id, id / 10, 0),
    [id, 3 + id / 1000, 'is of cluster c1', { cluster: 'c1' }],
  ],
  elect: ({ next, term }, at) => [
    becomes(next, at, 'Candidate', term),
    becomes(next, at + 0.01, 'Leader', term),
  ],
  faults: {
    kill: ({ old, term }) => serveStart(old, 4, term - 1),
    freeze: ({ old, term }) => [becomes(old, 5, 'Follower', term)],
    partition: ({ old, term }) => [becomes(old, 0.5, 'Follower', term - 1)],
    stop: (f) => [
      [f.old, 0, 'received SIGTERM; shutting down'],
      ...serveTransfer(f),
      exits(f.old, f.term),
      ...serveStart(f.old, 4, f.term),
    ],
    transfer: serveTransfer,
    remove: ({ old, term }) => [
      becomes(old, 0, 'Follower', term - 1),
      [old, 0.05, 'removed from the cluster; shutting down'],
      exits(old, term - 1),
    ],
  },
}

export const PRODUCTS = { etcd: ETCD, hashicorp: HASHICORP, serve: SERVE }

export function isTransfer(product: Product, fault: Fault): boolean {
  return fault === 'transfer' || (fault === 'stop' && product !== HASHICORP)
}

/** Server 1 wins term 2, and each fault ends a term. Nothing may follow a removal. */
export function faultLog(
  product: Product,
  faults: readonly Fault[],
  reignS = 12,
): Line[] {
  const lines = [1, 2, 3].flatMap(product.boot)
  let failover: Failover = { old: 3, next: 1, third: 2, term: 2 }
  lines.push(...product.elect(failover, 2, true))
  if (product === ETCD) lines.push(...follows(3, 2.012, 2, 1))
  for (const [i, fault] of faults.entries()) {
    const { old, next, third, term } = failover
    failover = { old: next, next: third, third: old, term: term + 1 }
    const isTimeout = !isTransfer(product, fault)
    const election = product.elect(failover, isTimeout ? TIMEOUT_S : 0, isTimeout)
    for (const [id, at, msg, fields = {}] of [
      ...product.faults[fault](failover),
      ...election,
    ])
      lines.push([id, at + (i + 1) * reignS, msg, fields])
  }
  lines.sort((a, b) => a[1] - b[1])
  return product === SERVE ? withPids(lines) : lines
}

function withPids(lines: readonly Line[]): Line[] {
  const pids = new Map<number, number>()
  return lines.map(([id, at, msg, fields = {}], i) => {
    if ('isNewProcess' in fields) pids.set(id, i + 1)
    return [id, at, msg, { ...fields, pid: pids.get(id) }]
  })
}
