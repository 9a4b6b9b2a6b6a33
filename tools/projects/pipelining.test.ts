/**
 * The acceptance tests of the pipelining project in docs/projects.md. Copy this file into
 * part3/test. The tests watch only what the followers receive, and what commits.
 */
import { expect } from 'vitest'
import type { AppendEntriesArgs } from '../src/raft.ts'
import { type Harness, scenario } from './harness.ts'

/** The bounds on your window: how many batches may be unacknowledged per follower. */
const MIN_WINDOW = 4
const MAX_WINDOW = 256

/** A message takes at most 5 ms, so batches that are this far apart stay in order. */
const GAP_MS = 8
/** Long enough to notice a loss with a heartbeat or a timeout, and to repair it. */
const RECOVERY_MS = 1_000

/** Only the simulator lets a test hold back a reply. */
function simulated(name: string, size: number, body: (h: Harness) => Promise<void>) {
  // These tests count milliseconds, so they don't inherit the defaults in raft.ts.
  const timing = { electionTimeout: [150, 300], heartbeatInterval: 50 } as const
  scenario(name, size, body, { network: 'simulated', timing })
}

/** Stands in front of a follower's `appendEntries`, until that server crashes. */
class Follower {
  readonly id: number
  /** Every request that arrived, including heartbeats and the lost ones. */
  received: AppendEntriesArgs[] = []
  /** Picks the requests that the follower never gets to see. */
  loses = (_args: AppendEntriesArgs) => false
  /** While this is an array, it collects the replies. Calling one sends it. */
  held: (() => void)[] | null = null

  constructor(h: Harness, id: number) {
    this.id = id
    const server = h.consensus(id)
    const handle = server.appendEntries.bind(server)
    server.appendEntries = (args, send?: (reply: unknown) => void) => {
      this.received.push(args)
      if (this.loses(args)) {
        server.trace('note', 'the test drops this request')
        // Resets the election timer, in case your heartbeats carry entries too.
        handle({
          ...args,
          prevLogIndex: 0,
          prevLogTerm: 0,
          entries: [],
          leaderCommit: 0,
        })
        return null
      }
      const reply = handle(args)
      if (this.held === null) return reply
      server.trace('note', 'the test holds back the reply')
      this.held.push(() => send?.(reply))
      return null
    }
  }

  /** The commands of each request that had any. */
  get batches(): string[][] {
    const batches = this.received.map(commandsIn)
    return batches.filter((commands) => commands.length > 0)
  }
}

function commandsIn({ entries }: AppendEntriesArgs): string[] {
  return entries.map(({ command }) => command)
}

/** Waits until a leader has heard from every follower, and has just sent heartbeats. */
async function elect(h: Harness) {
  const { id: leader, term } = await h.checkSingleLeader()
  h.submitToServer(leader, 'first')
  await h.sleepMs(200)
  h.checkCommittedN('first', h.ids.length)
  const follower = new Follower(h, (leader + 1) % h.ids.length)
  for (let ms = 0; ms < 100 && follower.received.length === 0; ms += 1)
    await h.sleepMs(1)
  await h.sleepMs(GAP_MS)
  follower.received = []
  return { leader, term, follower }
}

type Cluster = Awaited<ReturnType<typeof elect>>

/** Submits each command in a turn of its own, while the follower's replies are held. */
async function sendWithoutReplies(h: Harness, cluster: Cluster, commands: string[]) {
  const { leader, follower } = cluster
  follower.held = []
  for (const command of commands) {
    h.submitToServer(leader, command)
    await h.sleepMs(GAP_MS)
  }
  if (follower.batches.flat().includes(commands[1] as string)) return follower.held
  throw new Error(
    'Start in sendMore, in src/raft.ts: send a follower its next batch without ' +
      'waiting for its reply to the last one.',
  )
}

async function expectRecovery(
  h: Harness,
  { leader, term }: Cluster,
  commands: string[],
) {
  await h.sleepMs(RECOVERY_MS)
  expect(h.report(leader), 'the leader').toMatchObject({ role: 'Leader', term })
  for (const id of h.ids)
    expect(h.commandsOf(id), `what server ${id} applied`).toEqual(
      expect.arrayContaining(commands),
    )
}

const numbered = (count: number) => Array.from({ length: count }, (_, i) => `${i + 1}`)

simulated('pipelining 1: four batches go out before any reply', 3, async (h) => {
  const cluster = await elect(h)
  const commands = numbered(MIN_WINDOW)
  await sendWithoutReplies(h, cluster, commands)
  expect(cluster.follower.batches, 'the batches that the follower received').toEqual(
    commands.map((command) => [command]),
  )
})

simulated('pipelining 2: a reply acknowledges only its own entries', 2, async (h) => {
  const cluster = await elect(h)
  const { leader, follower } = cluster
  follower.loses = (args) => commandsIn(args).includes('b')
  const replies = await sendWithoutReplies(h, cluster, ['a', 'b'])
  for (const send of replies) send()
  await h.sleepMs(GAP_MS)
  expect(h.commandsOf(leader).at(-1), 'the last command that committed').toBe('a')
})

simulated('pipelining 3: each reply makes room for another batch', 3, async (h) => {
  const cluster = await elect(h)
  const { leader, follower } = cluster
  const replies = await sendWithoutReplies(h, cluster, ['a', 'b'])
  // A heartbeat that overtook a batch would be rejected, and could empty the window.
  follower.loses = (args) => args.prevLogIndex > h.report(follower.id).lastLogIndex
  for (const command of numbered(MAX_WINDOW)) {
    // Replies lag one batch behind, so there is always one in flight.
    const older = replies.splice(0)
    follower.received = []
    h.submitToServer(leader, command)
    await h.sleepMs(GAP_MS)
    expect(follower.batches.flat(), 'what was sent at once').toContain(command)
    for (const send of older) send()
    await h.sleepMs(GAP_MS)
  }
})

simulated('pipelining 4: a lost batch is resent with those behind it', 3, async (h) => {
  const cluster = await elect(h)
  const { follower } = cluster
  follower.loses = (args) => commandsIn(args).includes('a')
  const replies = await sendWithoutReplies(h, cluster, ['a', 'b', 'c'])
  follower.loses = () => false
  follower.held = null
  for (const send of replies) send()
  await expectRecovery(h, cluster, ['a', 'b', 'c'])
})

simulated('pipelining 5: a lost batch is resent with none behind it', 3, async (h) => {
  const cluster = await elect(h)
  const { follower } = cluster
  follower.loses = (args) => commandsIn(args).includes('b')
  const replies = await sendWithoutReplies(h, cluster, ['a', 'b'])
  follower.loses = () => false
  follower.held = null
  for (const send of replies) send()
  await expectRecovery(h, cluster, ['a', 'b'])
})

simulated('pipelining 6: replies may come twice and in any order', 2, async (h) => {
  const cluster = await elect(h)
  const { leader, follower } = cluster
  const replies = await sendWithoutReplies(h, cluster, ['a', 'b', 'c'])
  follower.held = null
  for (const send of [...replies.toReversed(), ...replies.toReversed()]) {
    send()
    await h.sleepMs(GAP_MS)
  }
  h.submitToServer(leader, 'd')
  await expectRecovery(h, cluster, ['a', 'b', 'c', 'd'])
})

simulated('pipelining 7: a silent follower is not flooded', 3, async (h) => {
  const cluster = await elect(h)
  const { follower } = cluster
  await sendWithoutReplies(h, cluster, numbered(MAX_WINDOW + 10))
  // For each last index, how many batches lead up to it. A resend starts a new count.
  const depths = new Map<number, number>()
  for (const { prevLogIndex, entries } of follower.received) {
    if (entries.length === 0) continue
    depths.set(prevLogIndex + entries.length, (depths.get(prevLogIndex) ?? 0) + 1)
  }
  expect(Math.max(...depths.values()), 'the unacknowledged batches').toBeLessThanOrEqual(
    MAX_WINDOW,
  )
})

for (const lost of ['replies', 'batches']) {
  simulated(`pipelining 8: a window of lost ${lost} opens again`, 3, async (h) => {
    const cluster = await elect(h)
    const { follower } = cluster
    const commands = numbered(MAX_WINDOW + 10)
    if (lost === 'batches') follower.loses = ({ entries }) => entries.length > 0
    await sendWithoutReplies(h, cluster, commands)
    follower.loses = () => false
    follower.held = null
    await expectRecovery(h, cluster, commands)
  })
}

simulated('pipelining 9: the logs converge after crashes and losses', 3, async (h) => {
  const cluster = await elect(h)
  await sendWithoutReplies(h, cluster, ['a', 'b'])
  cluster.follower.held = null
  for (let round = 1; round <= 4; round += 1) {
    const { id } = await h.checkSingleLeader()
    h.setReliable(false)
    for (const command of numbered(20)) {
      h.submitToServer(id, `${round}.${command}`)
      await h.sleepMs(2)
    }
    await h.crashPeer(id)
    await h.restartPeer(id)
    h.setReliable(true)
    await h.sleepMs(RECOVERY_MS)
  }
  h.submitToServer((await h.checkSingleLeader()).id, 'last')
  await h.sleepMs(RECOVERY_MS)
  h.checkCommittedN('last', 3)
})
