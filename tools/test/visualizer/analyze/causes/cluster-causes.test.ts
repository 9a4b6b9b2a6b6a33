// @module-tag slow
import { describe, expect, test } from 'vitest'
import {
  asHclog,
  asZap,
  etcd,
  hashicorp,
  type Line,
  memberId,
  summarize,
} from '../../../log-readers/cluster-logs.ts'

const UNEXPLAINED = "s2 timed out; the log doesn't show why"

async function lastTerm(lines: readonly Line[], format: (line: Line) => string) {
  const [page] = await summarize(lines, format)
  return page?.terms.at(-1)
}

describe('etcd, after server 1 led term 2 and server 2 timed out at 100 s', () => {
  const { line, losesStream, follows, starts } = etcd
  // The first lines show that the log is unfiltered, the last that the clocks agree.
  const FIRST_ELECTION: Line[] = [
    line(1, 0, 'became follower at term 1'),
    [1, 0.5, 'serving client traffic', { caller: 'embed/serve.go:1' }],
    ...etcd.wins(1, 1, 2),
    ...[2, 3].flatMap((id) => follows(id, 1.01, 2, 1)),
  ]
  const FAILOVER = [
    ...FIRST_ELECTION,
    etcd.timesOut(2, 100, 2),
    ...etcd.wins(2, 100, 3, 3),
  ]
  const SHUTDOWN_MSG = 'received signal; shutting down'
  const lateHeartbeat = (at: number, duration: string): Line => [
    1,
    at,
    'leader failed to send out heartbeat on time',
    { 'exceeded-duration': duration },
  ]
  const removal = (server: number, at: number, removed: number): Line => [
    server,
    at,
    'removed member',
    { 'removed-remote-peer-id': memberId(removed) },
  ]

  test.each<[string, Line[], number]>([
    ['leader crashed or was killed', [losesStream(2, 98.1, 1, 'unexpected EOF')], 1910],
    ['leader was unresponsive (frozen or partitioned)', follows(1, 104, 3, 2), 10],
    ['leader was unresponsive: its peers', [losesStream(3, 103, 1, 'i/o timeout')], 10],
    [
      'leader was frozen or overloaded',
      [lateHeartbeat(103, '4s'), ...follows(1, 103, 3, 2)],
      1010,
    ],
    [
      'leader stalled for 3 s on a slow disk',
      [[1, 102, 'slow fdatasync', { took: '3s' }]],
      1010,
    ],
    [
      'leader was shut down',
      [[1, 98, SHUTDOWN_MSG], losesStream(2, 99, 1, 'EOF')],
      1010,
    ],
    ['leader was removed', [removal(1, 99, 1), losesStream(2, 99, 1, 'EOF')], 1010],
    [
      'leader lost its quorum',
      [line(1, 99, 'stepped down to follower since quorum is not active')],
      1010,
    ],
    ['leader went silent until its restart', starts(1, 130, 2), 10],
  ])('%s', async (cause, lines, leaderlessMs) => {
    const term = await lastTerm([...FAILOVER, ...lines], asZap)
    expect(term).toMatchObject({ cause: expect.stringContaining(cause), leaderlessMs })
    expect(term?.causeRows?.length).toBeGreaterThan(0)
  })

  test.each<[string, Line[]]>([
    ['no other line', []],
    ['a leader whose restart is missing', [line(1, 130, 'became follower at term 2')]],
    [
      'a pre-vote that was given up',
      [etcd.timesOut(3, 90, 2), line(3, 90.1, 'became follower at term 2')],
    ],
    ['an old stall', [lateHeartbeat(50, '4s')]],
    ['a short stall', [lateHeartbeat(100, '30ms')]],
    ["a follower's slow disk", [[3, 102, 'slow fdatasync', { took: '3s' }]]],
    ["a follower's shutdown", [[3, 99, SHUTDOWN_MSG], losesStream(3, 99, 1, 'EOF')]],
    ["a follower's removal", [removal(1, 99, 3), losesStream(3, 98.99, 1, 'EOF')]],
    [
      'a removal that only the follower logs',
      [losesStream(3, 95, 1, 'EOF'), removal(3, 95.01, 3)],
    ],
    ['a removal that the leader never applied', [removal(3, 99, 1)]],
    ['a shutdown after the election', [[1, 110, SHUTDOWN_MSG]]],
    ['an old lost connection', [losesStream(2, 40, 1, 'EOF')]],
    ['a lost connection to a follower', [losesStream(2, 99, 3, 'EOF')]],
    [
      'a connection that came back',
      [
        losesStream(2, 95, 1, 'EOF'),
        [2, 96, 'peer became active', { 'peer-id': memberId(1) }],
      ],
    ],
    [
      'an aborted transfer',
      [line(1, 97, '[term 2] starts to transfer leadership to 3a')],
    ],
  ])('does not blame %s', async (_, lines) => {
    expect(await lastTerm([...FAILOVER, ...lines], asZap)).toMatchObject({
      cause: UNEXPLAINED,
      leaderlessMs: 10,
      isLowerBound: true,
    })
  })

  test("a follower's earlier lost connection doesn't start the outage", async () => {
    const lost = [losesStream(3, 93, 1, 'EOF'), losesStream(2, 99, 1, 'EOF')]
    // This election's time is only known to the second.
    const inSeconds = (line: Line) => asZap(line).replace(/(01:40)\.\d+Z/, '$1Z')
    const term = await lastTerm([...FAILOVER, ...lost], inSeconds)
    expect(term).toMatchObject({ leaderlessMs: 1000, isLowerBound: true })
  })

  test('a frozen leader was gone for most of an election timeout', async () => {
    const settings = { 'heartbeat-interval': '100ms', 'election-timeout': '1s' }
    const start: Line = [2, 0, 'starting an etcd server', settings]
    const term = await lastTerm([start, ...FAILOVER, ...follows(1, 104, 3, 2)], asZap)
    expect(term).toMatchObject({ leaderlessMs: 810, isLowerBound: true })
  })

  test("a partitioned follower's campaigns are no outage, and have their own cause", async () => {
    const campaigns = [3, 4, 5].flatMap((term) => [
      etcd.timesOut(3, 80 + term * 3, term - 1),
      line(3, 80 + term * 3, `became candidate at term ${term}`),
    ])
    const failover = [etcd.timesOut(2, 100, 2), ...etcd.wins(2, 100, 6)]
    const lines = [...FIRST_ELECTION, ...campaigns, ...failover, ...starts(1, 130, 2)]
    const [page] = await summarize(lines, asZap)
    expect(page?.terms.slice(-2)).toMatchObject([
      { term: 5, cause: "s3 timed out; the log doesn't show why" },
      { term: 6, cause: 'leader went silent until its restart', leaderlessMs: 10 },
    ])
  })

  test("an isolated ex-leader's lines explain only its own replacement", async () => {
    const campaigns = [3, 4, 5].flatMap((term) => [
      etcd.timesOut(1, 98 + term, term - 1),
      line(1, 98 + term, `became candidate at term ${term}`),
    ])
    const lines = [
      ...FAILOVER,
      line(1, 100.2, 'stepped down to follower since quorum is not active'),
      line(1, 100.2, 'became follower at term 2'),
      ...campaigns,
    ]
    const [page] = await summarize(lines, asZap)
    expect(page?.terms.slice(-3).map(({ cause }) => cause)).toEqual([
      'leader lost its quorum',
      "s1 timed out; the log doesn't show why",
      "s1 timed out; the log doesn't show why",
    ])
  })

  test("a new process's first role is no step-down", async () => {
    const restart = [
      line(1, 99, 'became follower at term 2'),
      ...starts(1, 99, 2).slice(1),
    ]
    expect(await lastTerm([...FAILOVER, ...restart], asZap)).toMatchObject({
      cause: 'leader restarted',
      isLowerBound: true,
    })
  })

  test('a member that only hears of the winner cannot time the outage', async () => {
    const stepDown = line(1, 99, 'stepped down to follower since quorum is not active')
    const lines = [...etcd.wins(1, 1, 2), stepDown, ...follows(1, 160, 3, 2)]
    expect(await lastTerm(lines, asZap)).toMatchObject({ leaderlessMs: null })
  })

  describe('an excerpt that begins in the reign of a leader that stalls', () => {
    const campaign = (at: number, term: number): Line[] => [
      etcd.timesOut(2, at, term - 1),
      line(2, at, `became candidate at term ${term}`),
      ...(term === 3 ? [line(2, at, `lost leader ${memberId(1)} at term 3`)] : []),
    ]
    const late = (at: number, duration: string): Line => [
      1,
      at,
      'leader failed to send out heartbeat on time',
      { 'exceeded-duration': duration },
    ]
    const causes = async (lines: Line[]) =>
      (await summarize(lines, asZap)).flatMap(({ terms }) =>
        terms.slice(1).map(({ cause }) => `${cause}`),
      )
    const won = [...campaign(100, 3), ...etcd.wins(2, 100, 3, 3).slice(1)]

    test('blames the stall for a campaign that failed', async () => {
      const lines = [
        ...campaign(100, 3),
        late(100.1, '950ms'),
        line(
          1,
          101,
          `[term: 2] received a MsgAppResp message with higher term from ${memberId(2)} [term: 3]`,
        ),
        line(1, 101, 'became follower at term 3'),
        ...campaign(102, 4),
        ...etcd.wins(2, 102, 4, 1, 3).slice(1),
      ]
      expect(await causes(lines)).toEqual([
        expect.stringContaining('1 s late'),
        expect.stringContaining('deposed'),
      ])
    })

    test.each<[string, Line, boolean]>([
      ['that ended as the leader stepped down', late(104, '5s'), true],
      ['that was over long before', late(90, '5s'), false],
      ['that began after', [1, 104.6, 'slow fdatasync', { took: '700ms' }], false],
    ])('with no common clock, and a stall %s', async (_, stall, isBlamed) => {
      const [cause = ''] = await causes([...won, stall, ...follows(1, 104, 3, 2)])
      expect(/frozen or overloaded|slow disk/.test(cause), cause).toBe(isBlamed)
    })
  })

  test('an excerpt without the old election still names the lost leader', async () => {
    const leaderLost = line(2, 100, `lost leader ${memberId(1)} at term 2`)
    const lines = [
      losesStream(2, 99, 1, 'EOF'),
      leaderLost,
      ...FAILOVER.slice(FIRST_ELECTION.length),
    ]
    expect(await lastTerm(lines, asZap)).toMatchObject({
      cause: 'peers lost their connections to the leader',
      leaderlessMs: 1010,
    })
  })
})

describe('hashicorp/raft', () => {
  const { enters, timesOut, wins, starts } = hashicorp
  const QUORUM_LOST_MSG = 'failed to contact quorum of nodes, stepping down'

  test.each<[string, Line[]]>([
    [
      'leader was shut down',
      [
        [1, 2, '==> Vault shutdown triggered'],
        [1, 99, 'marked as sealed'],
      ],
    ],
    ['leader was sealed', [[1, 99, 'marked as sealed']]],
    [
      'leader was asked to step down',
      [[1, 99, 'stepping down from active operation to standby']],
    ],
    ['leader was removed from the cluster', [[1, 99, 'removed ourself, shutting down']]],
    [
      'leader crashed or was killed: it refused connections',
      [
        timesOut(2, 100, 1),
        [
          2,
          100.02,
          'failed to heartbeat to: peer=10.0.0.1:8300 error="connection refused"',
        ],
      ],
    ],
    [
      "the log doesn't show one",
      [[1, 30, 'stepping down from active operation to standby']],
    ],
    [
      "the log doesn't show one",
      [
        [1, 2, '==> Vault shutdown triggered'],
        [1, 200, 'marked as sealed'],
      ],
    ],
  ])('%s (%#)', async (cause, lines) => {
    const agentLine: Line = [1, 1.5, '==> Consul agent running!']
    const all = [...wins(1, 1, 2), agentLine, ...lines, ...wins(2, 100, 3)]
    expect(await lastTerm(all, asHclog)).toMatchObject({ cause })
  })

  test('a candidate that gave up may have lost to a server without a log', async () => {
    const lines = [
      ...starts(1, 0, 1),
      ...wins(1, 1, 2),
      ...starts(1, 95, 1),
      enters(2, 92, 'candidate', 'term=3'),
      enters(2, 92.1, 'follower'),
      ...wins(2, 100, 4),
    ]
    expect(await lastTerm(lines, asHclog)).toMatchObject({
      cause: "the log doesn't show one",
    })
  })

  test("an older leader's line explains only its own replacement", async () => {
    const wakeUpLines: Line[] = [[1, 60, QUORUM_LOST_MSG], enters(1, 60, 'follower')]
    const lines = [
      ...wins(1, 1, 2),
      timesOut(2, 50, 1),
      ...wins(2, 50, 3),
      ...wakeUpLines,
      ...wins(1, 65, 4),
    ]
    const [page] = await summarize(lines, asHclog)
    expect(page?.terms.slice(1).map(({ cause }) => cause)).toEqual([
      expect.stringContaining('unresponsive'),
      "the log doesn't show one",
    ])
  })

  test.each<[string, Line[], number]>([
    ['the next term', wins(1, 70, 3), 60_010],
    [
      'a term that another may have won',
      [enters(1, 12, 'candidate', 'term=3'), ...wins(1, 20, 4)],
      10,
    ],
    ['terms that it never saw', wins(1, 70, 6), 10],
    [
      'a term that it lost',
      [
        enters(1, 12, 'candidate', 'term=3'),
        enters(1, 13, 'follower'),
        ...wins(1, 70, 4),
      ],
      10,
    ],
  ])("one member's outage across %s", async (_, lines, leaderlessMs) => {
    const stepDownLines: Line[] = [[1, 10, QUORUM_LOST_MSG], enters(1, 10, 'follower')]
    const all = [...starts(1, 0, 1), ...wins(1, 1, 2), ...stepDownLines, ...lines]
    expect(await lastTerm(all, asHclog)).toMatchObject({ leaderlessMs })
  })
})
