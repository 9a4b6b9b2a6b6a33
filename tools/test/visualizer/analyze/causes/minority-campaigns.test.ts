/** An outage starts when the majority loses its leader, whatever a minority does. */
import { describe, expect, test } from 'vitest'
import {
  asHclog,
  asZap,
  etcd,
  hashicorp,
  type Line,
  summarize,
} from '../../../log-readers/cluster-logs.ts'

/** The outage before server 2 won, which it did 10 ms after it timed out at 100 s. */
async function outageMs(lines: readonly Line[], format: (line: Line) => string) {
  const [page] = await summarize(lines, format)
  return page?.terms.find(({ leader }) => leader === 's2')?.leaderlessMs
}

describe('five etcd servers', () => {
  const { line, timesOut, wins, losesStream } = etcd
  const enters = (term: number, at: number, ...servers: number[]) =>
    servers.map((server) => line(server, at, `became follower at term ${term}`))
  const campaigns = (server: number, at: number, term: number) => [
    timesOut(server, at, term - 1),
    line(server, at, `became candidate at term ${term}`),
  ]
  const preVotes = (server: number, at: number) => [
    timesOut(server, at, 2),
    line(server, at, 'became pre-candidate at term 2'),
  ]

  test.each<[string, Line[], number[], number]>([
    ['one campaign by an isolated server', campaigns(5, 88, 3), [3, 4], 10],
    ['one just before the election', campaigns(5, 99.5, 3), [3, 4], 10],
    ['a pre-vote by an isolated server', preVotes(5, 95), [3, 4], 10],
    [
      'a server that rejoins later',
      [...campaigns(5, 95, 3), ...enters(4, 104, 5)],
      [3, 4],
      10,
    ],
    ['a server that slept until the election', campaigns(5, 88, 3), [3, 4, 5], 10],
    [
      'a minority of two',
      [...campaigns(5, 92, 3), ...enters(3, 92.01, 4), ...campaigns(4, 94, 4)],
      [1, 3],
      10,
    ],
    [
      'a minority that is back for the election',
      [...campaigns(5, 94, 3), ...campaigns(4, 95, 4), ...campaigns(5, 97, 5)],
      [3, 4, 5],
      10,
    ],
    ['a leader that is up for the election', campaigns(5, 97, 3), [1, 3, 4, 5], 10],
    [
      'a leader that hears of a campaign late',
      [...campaigns(5, 99, 3), ...enters(3, 99.5, 1, 3)],
      [1, 3, 4, 5],
      10,
    ],
    [
      "an isolated server's lost connection",
      [losesStream(5, 87, 1, 'EOF'), ...campaigns(5, 88, 3)],
      [3, 4],
      10,
    ],
    [
      'a campaign that the majority heard',
      [...campaigns(5, 88, 3), ...enters(3, 88.004, 2, 3, 4)],
      [3, 4],
      12_010,
    ],
    ['a pre-vote on the majority side', preVotes(3, 99), [3, 4], 1010],
    [
      'a majority-side pre-vote beside an isolated server',
      [...campaigns(5, 93, 3), ...campaigns(5, 95, 4), ...preVotes(3, 99)],
      [3, 4],
      1010,
    ],
    [
      'a majority that keeps campaigning',
      [90, 93, 96].flatMap((at) =>
        [2, 3, 4].flatMap((id) => preVotes(id, at + id / 10)),
      ),
      [3, 4],
      9810,
    ],
  ])('%s', async (_, lines, followers, ms) => {
    // A gap in the terms could hide a leader, which would end the search early.
    const term = 3 + lines.filter(([, , msg]) => msg.includes('became candidate')).length
    const all = [
      ...wins(1, 1, 2, 2, 3, 4, 5),
      ...lines,
      timesOut(2, 100, term - 1),
      ...wins(2, 100, term, ...followers),
    ]
    expect(await outageMs(all, asZap)).toBeCloseTo(ms, -2)
  })
})

describe('five hashicorp/raft servers', () => {
  const { enters, timesOut, wins, starts } = hashicorp
  const campaigns = (server: number, at: number, term: number) => [
    timesOut(server, at, 1),
    enters(server, at, 'candidate', `term=${term}`),
  ]
  const RIVAL = [...campaigns(4, 100.5, 4), enters(5, 100.501, 'follower')]

  test.each<[string, Line[], number]>([
    ['one campaign by an isolated server', campaigns(5, 94, 3), 10],
    [
      'a minority whose members follow each other',
      [...campaigns(5, 94, 3), ...RIVAL],
      10,
    ],
    [
      'a campaign on the majority side',
      [...campaigns(3, 94, 3), enters(3, 100.012, 'follower')],
      6010,
    ],
    [
      'the same, with a leader that restarts just after the election',
      [...campaigns(3, 94, 3), enters(3, 100.012, 'follower'), ...starts(1, 100.5, 1)],
      6010,
    ],
  ])('%s', async (_, lines, ms) => {
    const all = [
      ...[1, 2, 3, 4, 5].flatMap((server) => starts(server, 0, 1)),
      // The first election shows that the clocks agree.
      ...[2, 3, 4, 5].flatMap((server) => [
        enters(server, 1, 'candidate', 'term=2'),
        enters(server, 1.012, 'follower'),
      ]),
      ...wins(1, 1, 2),
      ...lines,
      timesOut(2, 100, 1),
      ...wins(2, 100, 3),
    ]
    expect(await outageMs(all, asHclog)).toBeCloseTo(ms, -2)
  })
})
