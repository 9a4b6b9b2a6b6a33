/**
 * Slow links, disks and CPUs: a slow follower must not hold up the rest of the cluster.
 */
import { expect } from 'vitest'
import { type Harness, type HarnessOptions, scenario } from './harness.ts'

/** Only the simulator can slow down links and disks. */
const SIMULATED: HarnessOptions = { network: 'simulated' }

/** In characters. An entry is a few bytes longer on the wire. */
const COMMAND_LENGTH = 2_000
const COMMANDS = 200
const TOTAL_BYTES = COMMANDS * COMMAND_LENGTH

/** An upper bound on two round trips and the event loop turns between them. */
const ROUND_TRIPS_MS = 20

interface Cluster {
  readonly leader: { id: number; term: number }
  readonly slow: number
  readonly fast: number
}

async function elect(h: Harness): Promise<Cluster> {
  const leader = await h.checkSingleLeader()
  // Let the messages from the election settle.
  await h.sleepMs(ROUND_TRIPS_MS)
  const [slow = 0, fast = 0] = h.ids.filter((id) => id !== leader.id)
  return { leader, slow, fast }
}

/** Submits enough commands in one turn to make a slow server fall behind. */
function submitMany(h: Harness, id: number): void {
  for (let i = 1; i <= COMMANDS; i += 1)
    h.submitToServer(id, `${i}`.padEnd(COMMAND_LENGTH, '.'))
}

/** Submits commands one at a time, and expects each to commit promptly. */
async function keepCommittingFor(
  h: Harness,
  { leader, fast }: Cluster,
  ms: number,
): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += ROUND_TRIPS_MS) {
    h.submitToServer(leader.id, `at ${elapsedMs} ms`)
    await h.sleepMs(ROUND_TRIPS_MS)
    expect(h.commandsOf(leader.id).at(-1)).toBe(`at ${elapsedMs} ms`)
    expect(h.report(fast).lastLogIndex).toBe(h.report(leader.id).lastLogIndex)
  }
}

/** Checks that the leader is unchanged and every server has applied the whole log. */
async function expectAllCaughtUp(h: Harness, { leader }: Cluster): Promise<void> {
  const { lastLogIndex } = h.report(leader.id)
  expect(h.report(leader.id)).toMatchObject({ isLeader: true, term: leader.term })
  for (const id of h.ids) expect(h.report(id).lastApplied).toBe(lastLogIndex)
}

scenario(
  'a follower on a slow link catches up without stalling the cluster',
  3,
  async (h) => {
    const cluster = await elect(h)
    const { leader, slow } = cluster
    const bytesPerSecond = 100_000
    const neededMs = (TOTAL_BYTES / bytesPerSecond) * 1000
    h.slowLink(leader.id, slow, bytesPerSecond)
    const sentBefore = h.rpcBytes()
    submitMany(h, leader.id)
    await h.sleepMs(ROUND_TRIPS_MS)
    await keepCommittingFor(h, cluster, neededMs / 2)
    expect(h.commandsOf(slow).length).toBeLessThan(COMMANDS)
    await keepCommittingFor(h, cluster, neededMs)
    await h.sleepMs(1000)
    await expectAllCaughtUp(h, cluster)
    // One copy per follower, or two if a heartbeat overtakes the entries before it.
    expect(h.rpcBytes() - sentBefore).toBeLessThan(2 * 2 * TOTAL_BYTES)
  },
  SIMULATED,
)

scenario(
  'a follower catches up quickly once its slow link recovers',
  3,
  async (h) => {
    const cluster = await elect(h)
    const { leader, slow } = cluster
    h.slowLink(leader.id, slow, 20_000)
    submitMany(h, leader.id)
    await h.sleepMs(1000)
    expect(h.commandsOf(slow)).toEqual([])
    h.fastLink(leader.id, slow)
    await h.sleepMs(150)
    await expectAllCaughtUp(h, cluster)
  },
  SIMULATED,
)

/** The speed of the slow disk and the slow machine, which also limits entries. */
const BYTES_PER_SECOND = 500_000
const ENTRIES_PER_SECOND = 1_000
/** How long the slow machine needs to process all the commands. */
const PROCESSING_MS =
  (TOTAL_BYTES / BYTES_PER_SECOND) * 1000 + (COMMANDS / ENTRIES_PER_SECOND) * 1000

for (const [resource, slowDown, resendCostMs] of [
  // A resend costs nothing here, because stored entries aren't written again.
  [
    'disk',
    (h, id) => h.slowDisk(id, { bytesPerSecond: BYTES_PER_SECOND, syncMs: 50 }),
    0,
  ],
  [
    'machine',
    (h, id) =>
      h.slowMachine(id, {
        bytesPerSecond: BYTES_PER_SECOND,
        entriesPerSecond: ENTRIES_PER_SECOND,
      }),
    PROCESSING_MS,
  ],
] as readonly [string, (h: Harness, id: number) => void, number][]) {
  scenario(
    `a follower with a slow ${resource} catches up without stalling the cluster`,
    3,
    async (h) => {
      const cluster = await elect(h)
      const { leader, slow } = cluster
      slowDown(h, slow)
      const sentBefore = h.rpcBytes()
      submitMany(h, leader.id)
      await h.sleepMs(ROUND_TRIPS_MS)
      await keepCommittingFor(h, cluster, 400)
      expect(h.commandsOf(slow)).toEqual([])
      // One copy per follower, or two if a heartbeat overtakes the entries before it.
      const copiesSent = Math.round((h.rpcBytes() - sentBefore) / TOTAL_BYTES)
      expect(copiesSent).toBeLessThanOrEqual(2 * 2)
      await keepCommittingFor(h, cluster, 1000)
      await h.sleepMs(500 + (copiesSent > 2 ? resendCostMs : 0))
      await expectAllCaughtUp(h, cluster)
    },
    SIMULATED,
  )
}

scenario(
  'a leader with a slow disk replicates during its sync, and commits after it',
  3,
  async (h) => {
    const cluster = await elect(h)
    const { leader } = cluster
    const syncMs = 40
    h.slowDisk(leader.id, { syncMs })
    const index = h.submitToServer(leader.id, 'one')
    await h.sleepMs(ROUND_TRIPS_MS)
    expect(h.report(cluster.slow).lastLogIndex).toBe(index)
    // The sync blocks the leader's event loop, so the followers' replies have to wait.
    await h.sleepMs(syncMs - ROUND_TRIPS_MS - 1)
    expect(h.commandsOf(leader.id)).toEqual([])
    await h.sleepMs(ROUND_TRIPS_MS)
    expect(h.commandsOf(leader.id)).toEqual(['one'])
    await h.sleepMs(150)
    await expectAllCaughtUp(h, cluster)
  },
  SIMULATED,
)
