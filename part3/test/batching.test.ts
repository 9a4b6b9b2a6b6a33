/** Batching and flow control: many entries should cost few fsyncs and few messages. */
import { referenceOnly, settings } from 'tools/harness'
import { expect, vi } from 'vitest'
import type { AppendEntriesArgs } from '../src/raft.ts'
import { type Harness, type HarnessOptions, scenario } from './harness.ts'

/** The maximum size of a gRPC message, in bytes. */
const GRPC_LIMIT = 4 * 1024 * 1024

/** A simulated round trip takes 2 to 10 ms; a heartbeat comes every 50. */
const ROUND_TRIP_MS = 10
const HEARTBEATS_MS = 150
/** A generous timeout for real sockets on a busy machine. */
const REAL_TIME_MS = 10_000

/** Over gRPC all three servers share one thread, so a large message delays them all. */
const RELAXED_TIMING: HarnessOptions =
  settings.network === 'grpc'
    ? { timing: { electionTimeout: [400, 800], heartbeatInterval: 50 } }
    : {}

/** Checks after `ms` of virtual time, or in real time polls until `check` passes. */
async function checkWithin(h: Harness, ms: number, check: () => void): Promise<void> {
  if (isVirtual(h)) await h.sleepMs(ms)
  else await vi.waitFor(check, { timeout: REAL_TIME_MS, interval: 1 })
  check()
}

/** Exact bounds apply only in virtual time, where nothing else causes delays. */
function isVirtual(h: Harness): boolean {
  return h.run.network === 'simulated'
}

/** Records the AppendEntries that a server receives from now on, heartbeats included. */
function watchMessagesTo(h: Harness, id: number): readonly AppendEntriesArgs[] {
  const messages: AppendEntriesArgs[] = []
  const server = h.consensus(id)
  const receive = server.appendEntries.bind(server)
  server.appendEntries = (args) => {
    messages.push(args)
    return receive(args)
  }
  return messages
}

/** The number of entries in each message, ignoring heartbeats. */
function batchSizes(messages: readonly AppendEntriesArgs[]): number[] {
  return messages.map(({ entries }) => entries.length).filter((count) => count > 0)
}

function largestMessageBytes(messages: readonly AppendEntriesArgs[]): number {
  return Math.max(...messages.map((args) => Buffer.byteLength(JSON.stringify(args))))
}

/** Submits all the commands in one turn of the event loop. */
function submitMany(h: Harness, id: number, count: number, prefix: string): void {
  for (let i = 1; i <= count; i += 1) h.consensus(id).submit(`${prefix}-${i}`)
}

/** Reconnecting can trigger an election, so this also commits a new command. */
async function reconnectAndCatchUp(
  h: Harness,
  id: number,
  lastIndex: number,
): Promise<void> {
  h.reconnectPeer(id)
  const leader = await h.checkSingleLeader()
  h.submitToServer(leader.id, 'the last')
  // Long enough for a leader that retries only with its heartbeats.
  await checkWithin(h, 3 * HEARTBEATS_MS, () => {
    expect(h.report(id).lastApplied).toBeGreaterThanOrEqual(lastIndex + 1)
  })
}

scenario(
  'a command is committed at once, not with the next heartbeat',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    for (const command of [1, 2, 3, 4, 5]) {
      h.submitToServer(id, command)
      await checkWithin(h, ROUND_TRIP_MS, () => {
        expect(h.commandsOf(id).at(-1)).toBe(`${command}`)
      })
    }
  },
  RELAXED_TIMING,
)

/** Calls to onWrite per server: one before and one after each write. */
const writeHookCalls = new Map<number, number>()

scenario(
  'commands submitted in one turn share one sync and one round trip',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    await h.sleepMs(HEARTBEATS_MS)
    const messages = h.ids.filter((to) => to !== id).map((to) => watchMessagesTo(h, to))
    const { lastLogIndex: last } = h.report(id)
    writeHookCalls.clear()
    submitMany(h, id, 1_000, 'command')
    await checkWithin(h, ROUND_TRIP_MS, () => {
      expect(h.report(id).commitIndex).toBe(last + 1_000)
    })
    if (!isVirtual(h)) return

    await h.sleepMs(ROUND_TRIP_MS)
    for (const toPeer of messages) expect(batchSizes(toPeer)).toEqual([1_000])
    for (const each of h.ids) {
      const writes = (writeHookCalls.get(each) ?? 0) / 2
      expect(writes, 'storage calls for 1,000 commands').toBeLessThanOrEqual(10)
      // The reference solution saves them all in one call and syncs once.
      referenceOnly(() => expect(writes).toBe(1 + 1))
    }
  },
  {
    ...RELAXED_TIMING,
    onWrite: (id) => writeHookCalls.set(id, (writeHookCalls.get(id) ?? 0) + 1),
  },
)

// 7,000 entries are more than fit in one message.
for (const { count, tags } of [
  { count: 200, tags: [] },
  { count: 7_000, tags: ['slow'] },
]) {
  scenario(
    `${count.toLocaleString('en')} conflicting entries are replaced in few round trips`,
    3,
    async (h) => {
      const old = await h.checkSingleLeader()
      h.disconnectPeer(old.id)
      submitMany(h, old.id, count, 'lost')
      const next = await h.checkSingleLeader()
      submitMany(h, next.id, count, 'kept')
      await checkWithin(h, HEARTBEATS_MS, () => h.checkCommittedN(`kept-${count}`, 2))
      // Force an election, so that the leader must backtrack from the end of a long log.
      await h.crashPeer(next.id)
      await h.restartPeer(next.id)
      await h.checkSingleLeader()

      const messages = watchMessagesTo(h, old.id)
      await reconnectAndCatchUp(h, old.id, count)
      expect(h.commandsOf(old.id).slice(0, count).at(-1)).toBe(`kept-${count}`)
      if (isVirtual(h)) expect(batchSizes(messages).length).toBeLessThanOrEqual(4)
    },
    { ...RELAXED_TIMING, tags },
  )
}

scenario(
  'a paused follower delays nobody and is not flooded',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    const slow = (id + 1) % 3
    submitMany(h, id, 1, 'first')
    await h.sleepMs(HEARTBEATS_MS)
    const messages = watchMessagesTo(h, slow)
    h.pausePeer(slow)
    for (let i = 1; i <= 50; i += 1) {
      h.submitToServer(id, i)
      await checkWithin(h, ROUND_TRIP_MS, () => {
        expect(h.commandsOf(id).at(-1)).toBe(`${i}`)
      })
    }
    expect(h.commandsOf(slow)).not.toContain('1')
    h.resumePeer(slow)
    // Only one batch was in flight during the pause; the rest follows its reply. If the
    // follower's election timer expired meanwhile, there is an election first.
    const next = await h.checkSingleLeader()
    h.submitToServer(next.id, 51)
    await checkWithin(h, HEARTBEATS_MS, () => h.checkCommittedN(51, 3))
    if (isVirtual(h)) expect(batchSizes(messages).length).toBeLessThanOrEqual(4)
  },
  RELAXED_TIMING,
)

scenario(
  'a lagging follower catches up with messages of bounded size',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    const lagging = (id + 1) % 3
    h.disconnectPeer(lagging)
    const last = h.report(id).lastLogIndex + 2_500
    submitMany(h, id, 2_500, 'x'.repeat(2_000))
    await checkWithin(h, HEARTBEATS_MS, () =>
      expect(h.report(id).commitIndex).toBe(last),
    )
    const messages = watchMessagesTo(h, lagging)
    await reconnectAndCatchUp(h, lagging, last)
    expect(largestMessageBytes(messages)).toBeLessThan(GRPC_LIMIT)
    // Five million characters at about a million per message, plus any no-op entries.
    if (isVirtual(h)) expect(batchSizes(messages).length).toBeLessThanOrEqual(8)
  },
  RELAXED_TIMING,
)

for (const [kind, letter] of Object.entries({
  ASCII: 'x',
  Chinese: '木',
  emoji: '🛶',
})) {
  scenario(
    `the longest commands fit into messages: ${kind}`,
    3,
    async (h) => {
      const { id } = await h.checkSingleLeader()
      const lagging = (id + 1) % 3
      h.disconnectPeer(lagging)
      const longest = letter.repeat(1_000_000 / letter.length)
      for (const command of ['1', longest, '2', '3', longest, longest, '4']) {
        h.submitToServer(id, command)
      }
      const messages = watchMessagesTo(h, lagging)
      await reconnectAndCatchUp(h, lagging, 7)
      expect(largestMessageBytes(messages)).toBeLessThan(GRPC_LIMIT)
    },
    RELAXED_TIMING,
  )
}
