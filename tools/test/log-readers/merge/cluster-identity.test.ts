import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import type { Analysis } from '../../../src/visualizer/format/analysis.ts'
import {
  asHclog,
  asZap,
  etcd,
  hashicorp,
  type Line,
  memberId,
  summarize,
} from '../cluster-logs.ts'

/** Such as "2:s1 3:s2 | 2:s3", with a "!" after a page that has a violation. */
function leaderSummary(pages: readonly Analysis[]): string {
  return pages
    .map(({ terms, violations }) => {
      const winners = terms.flatMap(({ term, leader }) =>
        leader ? `${term}:${leader}` : [],
      )
      return winners.join(' ') + (violations.length > 0 ? '!' : '')
    })
    .join(' | ')
}

describe('a restore', () => {
  const { starts, wins, follows } = etcd
  const OLD_CLUSTER = [...wins(1, 1, 2, 2, 3), ...wins(2, 10, 3, 1, 3)]
  const STILL_RUNNING = [etcd.timesOut(1, 200, 3), etcd.timesOut(2, 200, 3)]

  test.each<[string, Line[], string]>([
    [
      'of two members',
      [...starts(2, 60, 1), ...starts(3, 60, 1), ...wins(3, 61, 2, 2)],
      '2:s1 3:s2 | 2:s3',
    ],
    [
      'while an old member still runs',
      [
        ...starts(2, 60, 1),
        ...starts(3, 60, 1),
        ...wins(3, 61, 2, 2),
        etcd.timesOut(1, 200, 3),
      ],
      '2:s1 3:s2 | 2:s3',
    ],
    [
      'of one member, which another joins later',
      [
        ...starts(3, 60, 1),
        ...wins(3, 61, 2),
        ...starts(1, 90, 0),
        ...follows(1, 91, 2, 3),
      ],
      '2:s1 3:s2 | 2:s3',
    ],
    [
      'of a minority of a running cluster',
      [...starts(3, 60, 1), ...wins(3, 61, 2), ...STILL_RUNNING],
      '2:s1 2:s3 3:s2!',
    ],
    [
      'is not a forced restart',
      [...starts(3, 60, 2, 'forcing restart of'), ...wins(3, 61, 3)].concat(
        STILL_RUNNING,
      ),
      '2:s1 3:s2 3:s3!',
    ],
    [
      'is not a wiped member that rejoins',
      [...starts(3, 60, 0), ...follows(3, 61, 3, 2)],
      '2:s1 3:s2',
    ],
  ])('%s', async (_, lines, expected) => {
    expect(leaderSummary(await summarize([...OLD_CLUSTER, ...lines], asZap))).toBe(
      expected,
    )
  })

  test("shows in a single member's log", async () => {
    const lines = [...OLD_CLUSTER, ...starts(1, 60, 1), ...wins(3, 61, 2, 1)]
    const pages = await summarize(
      lines.filter(([server]) => server === 1),
      asZap,
    )
    expect(pages.map(({ violations }) => violations)).toEqual([[], []])
  })

  const h = hashicorp
  const STARTUP_LINES = [1, 2, 3].flatMap((server) => h.starts(server, 0, 1))
  const recoveryLines = (at: number): Line[] => [
    [3, at, 'raft recovery initiated'],
    ...h.starts(3, at, 1),
  ]

  test.each<[string, Line[], string]>([
    [
      'into empty servers',
      [...h.starts(2, 60, 0), ...h.starts(3, 60, 0), ...h.wins(3, 61, 2)],
      '2:s1 3:s2 | 2:s3',
    ],
    [
      'with peers.json',
      [...recoveryLines(20), ...h.wins(3, 21, 4)],
      '2:s1 3:s2 | 4:10.0.0.3:8300',
    ],
    [
      'on each server in turn',
      [
        ...recoveryLines(20),
        ...h.wins(3, 21, 4),
        [1, 30, 'found peers.json file'],
        ...h.starts(1, 30, 1),
      ],
      '2:s1 3:s2 | 4:s3',
    ],
    [
      'of a stale survivor',
      [...recoveryLines(600), ...h.wins(3, 601, 3)],
      '2:s1 3:s2 | 3:10.0.0.3:8300',
    ],
    [
      'next to a live leader',
      [...recoveryLines(12), ...h.wins(3, 13, 3)],
      '2:s1 3:s2 3:s3!',
    ],
    [
      'is not a rolling replacement',
      [...h.starts(1, 60, 0), ...h.starts(3, 90, 0), ...h.wins(3, 200, 4)],
      '2:s1 3:s2 4:s3',
    ],
  ])('of hashicorp/raft %s', async (_, lines, expected) => {
    const all = [...STARTUP_LINES, ...h.wins(1, 1, 2), ...h.wins(2, 10, 3), ...lines]
    expect(leaderSummary(await summarize(all, asHclog))).toBe(expected)
  })
})

describe('names', () => {
  const { starts, wins } = hashicorp
  const banner = (server: number, at: number): Line[] => [
    [server, at, '==> Starting Consul agent...'],
    [server, at, `Node name: 'n${server}'`],
  ]
  const joinLines = (server: number, at: number): Line[] => [
    [server, at, `serf: EventMemberJoin: n${server} 10.0.0.9`],
    [server, at + 0.5, `serf: EventMemberJoin: n${(server % 3) + 1} 10.0.0.9`],
  ]
  type Naming = (server: number, at: number, start: Line[]) => Line[]
  /** After the restart, each server has its neighbor's address. */
  const swappedLog = (naming: Naming): Line[] => [
    ...[1, 2, 3].flatMap((id) => naming(id, id / 10, starts(id, id / 10, 1))),
    ...wins(1, 1, 2),
    ...wins(2, 10, 3),
    ...[1, 2, 3].flatMap((id) =>
      naming(id, 50 + id, starts(id, 50 + id, 1, (id % 3) + 1)),
    ),
    ...wins(3, 61, 4, 1),
    ...wins(1, 70, 5, 2),
  ]
  const NAMINGS: [string, Naming, string][] = [
    ['a banner', (id, at, start) => [...banner(id, at), ...start], 'n'],
    ['gossip', (id, at, start) => [...start, ...joinLines(id, at)], 'n'],
    ['the file', (_id, _at, start) => start, 's'],
  ]

  test.each(NAMINGS)(
    'from %s follow pods that swap addresses',
    async (_, naming, prefix) => {
      expect(leaderSummary(await summarize(swappedLog(naming), asHclog))).toBe(
        '2:#1 3:#2 4:#3 5:#1'.replaceAll('#', prefix),
      )
    },
  )

  test('missing lines never turn two servers into a violation', {
    tags: 'slow',
  }, async () => {
    const logs = fc.oneof(
      ...NAMINGS.map(([, naming]) => fc.subarray(swappedLog(naming), { minLength: 15 })),
    )
    const property = fc.asyncProperty(logs, async (lines) => {
      expect(leaderSummary(await summarize(lines, asHclog))).not.toContain('!')
    })
    await fc.assert(property, seeded(100))
  })

  test('from a banner survive the swap in a log that the pods share', async () => {
    const lines = swappedLog((id, at, start) => [...banner(id, at), ...start])
    const pages = await summarize(lines, asHclog, () => 'all.log')
    expect(leaderSummary(pages)).toBe('2:n1 3:n2 4:n3 5:n1')
  })

  test('in a shared Consul log come from the servers that it discovers', async () => {
    const serverAdded = (id: number): Line => [
      id,
      3,
      `Adding LAN server: server="n${id} (Addr: tcp/10.0.0.${id}:8300)"`,
    ]
    const lines = [
      ...banner(1, 0),
      ...banner(2, 0),
      ...starts(2, 1, 1),
      ...starts(1, 2, 1),
      ...wins(2, 5, 2),
    ]
    const leaderIn = async (all: Line[]) =>
      leaderSummary(await summarize(all, asHclog, () => 'all.log'))
    expect(await leaderIn(lines)).toBe('2:10.0.0.2:8300')
    expect(await leaderIn([...lines, serverAdded(1), serverAdded(2)])).toBe('2:n2')
  })

  test('in a shared etcd log come only from lines that also have the ID', async () => {
    const lines: Line[] = [
      [1, 0, 'starting an etcd server', { name: 'east' }],
      [2, 0, 'starting an etcd server', { name: 'west' }],
      ...etcd.starts(1, 1, 1),
      ...etcd.starts(2, 1, 1),
      ...etcd.wins(1, 2, 2, 2),
      [2, 3, 'published {Name:west ClientURLs:[]} to cluster c1'],
    ]
    const fields = {
      'local-member-id': memberId(1),
      'local-member-attributes': '{Name:east }',
    }
    const leaderIn = async (all: Line[]) =>
      leaderSummary(await summarize(all, asZap, () => 'all.log'))
    expect(await leaderIn(lines)).toBe(`2:${memberId(1)}`)
    expect(await leaderIn([...lines, [1, 4, 'published local member', fields]])).toBe(
      '2:east',
    )
  })
})

describe('a hashicorp/raft leader is listed once among its voters', () => {
  const SELF = 'voting for self: term=2 id=a'
  const votes = (...ids: string[]) =>
    ids.map((id, i) => `vote granted: from=${id} term=2 tally=${i + 1}`)
  const OLD_VOTES = [
    'Vote granted from a in term 2. Tally: 1',
    'Vote granted from b in term 2. Tally: 2',
  ]

  test.each([
    ['with host names', 'host-', [SELF, ...votes('a', 'b')]],
    ['if a peer votes first', 'host-', [SELF, ...votes('b', 'a')]],
    ['if it never logs its ID', 'host-', votes('a', 'b')],
    ['in the old wording', 'host-', OLD_VOTES],
    ['with IP addresses and no ID', '10.0.0.', votes('b', 'a')],
  ])('%s', async (_, prefix, messages) => {
    const servers = ['a', 'b', 'c'].map(
      (id, i) => `{Suffrage:Voter ID:${id} Address:${prefix}${i + 1}:8300}`,
    )
    const lines: Line[] = [
      [1, 0, `initial configuration: index=1 servers="[${servers.join(' ')}]"`],
      ...hashicorp.wins(1, 1, 2),
      ...messages.map((msg): Line => [1, 1.005, msg]),
    ]
    const [page] = await summarize(lines, asHclog)
    expect(page?.terms).toMatchObject([{ voters: ['10.0.0.1:8300', `${prefix}2:8300`] }])
  })
})
