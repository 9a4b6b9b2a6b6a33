/** Single-server tests of how a leader keeps track of its peers. They aren't graded. */
import { describe, expect, test } from 'vitest'
import {
  configurationOf,
  entry,
  HEARTBEAT_MS,
  heartbeat,
  MAX_TIMEOUT_MS,
  member,
  oneServerOf,
  requestChange,
  requestTransfer,
  TIMEOUT_MS,
} from './support/membership-setup.ts'

type Cluster = ReturnType<typeof oneServerOf>

const unstartedIn = ({ server }: Cluster) =>
  server.configurations.latest.configuration.unstarted

/** The new leader of five, whose no-op entry nobody has. Server 4 has never started. */
function electLeader(): Cluster {
  const cluster = oneServerOf([0, 1, 2, 3, 4])
  const configuration = { ...configurationOf([0, 1, 2, 3, 4]), unstarted: [4] }
  const entries = [entry(1, configuration)]
  cluster.server.appendEntries({ ...heartbeat(1, 1), entries, leaderCommit: 1 })
  cluster.clock.advance(TIMEOUT_MS)
  cluster.grantVotes(1, 2)
  expect(cluster.server.role).toBe('Leader')
  return cluster
}

describe("a leader records a member's first start", () => {
  test('once that member has its entries', () => {
    const cluster = electLeader()
    cluster.advance(3 * HEARTBEAT_MS, 1, 2, 3)
    expect(unstartedIn(cluster)).toEqual([4])
    cluster.advance(2 * HEARTBEAT_MS, 1, 2, 4)
    expect(unstartedIn(cluster)).toEqual([])
  })

  test('only after its no-op entry has committed', () => {
    const cluster = electLeader()
    cluster.advance(2 * HEARTBEAT_MS, 4)
    expect(cluster.server.matchIndex.get(4)).toBe(2)
    expect(unstartedIn(cluster)).toEqual([4])
    cluster.advance(2 * HEARTBEAT_MS, 1, 4)
    expect(unstartedIn(cluster)).toEqual([])
  })

  test.each<[string, (cluster: Cluster) => void]>([
    ['a leadership transfer', (cluster) => requestTransfer(cluster, 1)],
    ["a learner's catch-up", (cluster) => requestChange(cluster, { add: member(5) })],
    [
      'an uncommitted configuration',
      ({ server }) => server.changeTo(server.configurations.latest.configuration),
    ],
  ])('but not during %s', (_, begin) => {
    const cluster = electLeader()
    cluster.advance(2 * HEARTBEAT_MS, 1, 2, 3)
    begin(cluster)
    cluster.advance(2 * HEARTBEAT_MS, 4)
    expect(cluster.server.matchIndex.get(4)).toBeGreaterThanOrEqual(2)
    expect(unstartedIn(cluster)).toEqual([4])
    cluster.advance(12 * MAX_TIMEOUT_MS, 1, 2, 4)
    expect(unstartedIn(cluster)).toEqual([])
  })
})
