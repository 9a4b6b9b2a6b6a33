/**
 * Exactly-once writes, ReadIndex and lease reads, as clients see them during partitions,
 * crashes and leader changes. A retried operation must execute only once.
 */
import { expect, test } from 'vitest'
import { NotDone, UnknownOutcome } from '../src/client.ts'
import { Harness, scenario } from './harness.ts'
import { REQUEST_TIMEOUT_MS, type RecordedClient } from './support/client.ts'

/** Long enough to elect a new leader and for every server to learn of it. */
const ELECTION_MS = 1_000
/** Clocks 10% slow and 10% fast: the most drift that leases tolerate. */
const SLOW_CLOCK = 0.9
const FAST_CLOCK = 1.1

/** The IDs of the other servers, starting with the one after `id`. */
function others(h: Harness, id: number): number[] {
  return h.ids.slice(1).map((i) => (id + i) % h.ids.length)
}

/** Drops a server's responses to a client. @returns a function that restores them. */
function dropResponses(h: Harness, id: number, client: RecordedClient): () => void {
  h.cutLink(id, client.id)
  return () => h.mendLink(id, client.id)
}

/** Isolates a server from its peers but not its clients. @returns the undo function. */
function isolateFromPeers(h: Harness, id: number): () => void {
  for (const other of others(h, id)) {
    h.cutLink(id, other)
    h.cutLink(other, id)
  }
  return () => h.heal()
}

// Exactly once.

scenario('an append whose response is lost executes once', 3, async (h) => {
  const client = h.client()
  await client.put('x', '')
  const { id } = await h.checkSingleLeader()
  const restoreResponses = dropResponses(h, id, client)
  const append = client.append('x', 'once ')
  await h.sleepMs(REQUEST_TIMEOUT_MS + 500)
  restoreResponses()
  expect(await append).toMatchObject({ held: true, previous: '' })
  expect(await client.get('x')).toMatchObject({ value: 'once ' })
})

scenario('an append whose response is 300 ms late executes once', 3, async (h) => {
  const client = h.client()
  await client.put('x', '')
  const { id } = await h.checkSingleLeader()
  h.pausePeer(id)
  const append = client.append('x', 'once ')
  await h.sleepMs(300)
  h.resumePeer(id)
  await append
  expect(await client.get('x')).toMatchObject({ value: 'once ' })
})

scenario('a new leader answers a retry with the original result', 3, async (h) => {
  const client = h.client()
  await client.put('x', '')
  const { id } = await h.checkSingleLeader()
  dropResponses(h, id, client)
  const append = client.append('x', 'once ')
  await h.sleepMs(100)
  await h.crashPeer(id)
  expect(await append).toMatchObject({ held: true, previous: '' })
  expect(await client.get('x')).toMatchObject({ value: 'once ' })
})

scenario('a retry is deduplicated after the whole cluster restarts', 3, async (h) => {
  const client = h.client()
  await client.put('x', '')
  const { id } = await h.checkSingleLeader()
  const restoreResponses = dropResponses(h, id, client)
  const append = client.append('x', 'once ')
  await h.sleepMs(200)
  for (const server of h.ids) await h.crashPeer(server)
  for (const server of h.ids) await h.restartPeer(server)
  restoreResponses()
  expect(await append).toMatchObject({ previous: '' })
  expect(await client.get('x')).toMatchObject({ value: 'once ' })
})

scenario('a retried conditional write returns its original result', 3, async (h) => {
  const client = h.client()
  const { version } = await client.put('x', '1')
  const { id } = await h.checkSingleLeader()
  const restoreResponses = dropResponses(h, id, client)
  const put = client.put('x', '2', { if: { version: version as number } })
  await h.sleepMs(REQUEST_TIMEOUT_MS + 500)
  restoreResponses()
  expect(await put).toMatchObject({ held: true, previous: '1' })
})

scenario('concurrent appends execute once on an unreliable network', 3, async (h) => {
  const clients = Array.from({ length: 5 }, () => h.client())
  h.setReliable(false)
  await Promise.all(
    clients.map(async (client, i) => {
      for (let n = 0; n < 10; n += 1) await client.append('x', `${i}.${n} `)
    }),
  )
  h.setReliable(true)
  const found = await (clients[0] as RecordedClient).get('x')
  const values = found?.value.trim().split(' ') ?? []
  expect(values).toHaveLength(50)
  expect(new Set(values).size).toBe(50)
  // Each client's appends keep their order.
  const fromFirstClient = values.filter((value) => value.startsWith('0.'))
  expect(fromFirstClient).toEqual(Array.from({ length: 10 }, (_, n) => `0.${n}`))
})

scenario('appends execute once across repeated leader crashes', 5, async (h) => {
  const clients = Array.from({ length: 3 }, () => h.client({ timeoutMs: 30_000 }))
  const work = Promise.all(
    clients.map(async (client, i) => {
      for (let n = 0; n < 20; n += 1) await client.append('x', `${i}.${n} `)
    }),
  )
  for (let round = 0; round < 4; round += 1) {
    await h.sleepMs(ELECTION_MS / 2)
    const leader = h.ids.find((id) => h.isAlive(id) && h.report(id).isLeader)
    if (leader === undefined) continue
    await h.crashPeer(leader)
    await h.sleepMs(ELECTION_MS)
    await h.restartPeer(leader)
  }
  await work
  const found = await (clients[0] as RecordedClient).get('x')
  const values = found?.value.trim().split(' ') ?? []
  expect(values).toHaveLength(60)
  expect(new Set(values).size).toBe(60)
})

const FEW_SESSIONS = { sessions: 2, bytes: 10_000, window: 8, idleMs: 600_000 }

scenario(
  'the outcome is unknown if the session expires mid-request',
  3,
  async (h) => {
    const client = h.client()
    await client.put('x', '')
    const { id } = await h.checkSingleLeader()
    const restoreResponses = dropResponses(h, id, client)
    const append = client.append('x', 'once ').catch((error: Error) => error)
    await h.sleepMs(REQUEST_TIMEOUT_MS / 2)
    // The limit is two sessions, so two new clients evict this one.
    for (const other of [h.client(), h.client()]) await other.put('y', '1')
    restoreResponses()
    expect(await append).toBeInstanceOf(UnknownOutcome)
    expect(await client.get('x')).toMatchObject({ value: 'once ' })
    // The client registers a new session.
    expect(await client.append('x', 'twice')).toMatchObject({ previous: 'once ' })
  },
  { settings: { sessionLimits: FEW_SESSIONS } },
)

scenario(
  'an idle client replaces its expired session transparently',
  3,
  async (h) => {
    const client = h.client()
    await client.put('x', '1')
    await h.sleepMs(10_000)
    expect(await client.put('x', '2')).toMatchObject({ previous: '1' })
  },
  { settings: { sessionLimits: { ...FEW_SESSIONS, idleMs: 2_000 } } },
)

scenario(
  'keep-alives preserve the session of an idle client',
  3,
  async (h) => {
    const client = h.client()
    const first = await client.put('x', '1')
    const { id } = await h.checkSingleLeader()
    for (let i = 0; i < 10; i += 1) {
      await h.sleepMs(1_000)
      await client.keepAlive()
    }
    const { lastLogIndex } = h.report(id)
    expect(lastLogIndex).toBe((first.version as number) + 10)
    await client.put('x', '2')
    // Only one new entry, so the client didn't have to register again.
    expect(h.report(id).lastLogIndex).toBe(lastLogIndex + 1)
  },
  { settings: { sessionLimits: { ...FEW_SESSIONS, idleMs: 2_000 } } },
)

// ReadIndex.

scenario('a read appends nothing to the log', 3, async (h) => {
  const client = h.client()
  await client.put('x', '1')
  // The put needed only a majority; let it reach the remaining follower.
  await h.sleepMs(200)
  const before = h.ids.map((id) => h.report(id).lastLogIndex)
  for (let i = 0; i < 100; i += 1) {
    expect(await client.get('x')).toMatchObject({ value: '1' })
  }
  expect(h.ids.map((id) => h.report(id).lastLogIndex)).toEqual(before)
})

scenario('concurrent reads share a round of heartbeats', 3, async (h) => {
  const clients = Array.from({ length: 50 }, () => h.client())
  await (clients[0] as RecordedClient).put('x', '1')
  await Promise.all(clients.map((client) => client.get('x')))
  const before = h.rpcCount()
  await Promise.all(clients.map((client) => client.get('x')))
  // One request per client, plus a few to each follower.
  expect(h.rpcCount() - before).toBeLessThan(clients.length + 40)
})

scenario('a stale leader serves no linearizable reads', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const writer = h.client({ servers: others(h, id).map(String) })
  const reader = h.client({ servers: [`${id}`], timeoutMs: 3_000 })
  await writer.put('x', 'old')
  expect(await reader.get('x')).toMatchObject({ value: 'old' })
  const heal = isolateFromPeers(h, id)
  await h.sleepMs(ELECTION_MS)
  await writer.put('x', 'new')
  expect(h.report(id).isLeader).toBe(true)
  expect(await reader.get('x', { consistency: 'stale' })).toMatchObject({ value: 'old' })
  await expect(reader.get('x')).rejects.toThrow(Error)
  heal()
  await h.sleepMs(ELECTION_MS)
  const anyServerClient = h.client()
  expect(await anyServerClient.get('x')).toMatchObject({ value: 'new' })
})

scenario('pending reads complete when the leader regains its quorum', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const client = h.client()
  await client.put('x', '1')
  // It can still send heartbeats, so nobody starts an election.
  for (const other of others(h, id)) h.cutLink(other, id)
  const read = client.get('x')
  await h.sleepMs(500)
  h.heal()
  expect(await read).toMatchObject({ value: '1' })
})

scenario('a follower read sees every earlier write', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const writer = h.client()
  for (const other of others(h, id)) {
    const reader = h.client({ servers: [`${other}`] })
    for (let i = 0; i < 20; i += 1) {
      await writer.put('x', `${other}.${i}`)
      const found = await reader.get('x', { consistency: 'follower' })
      expect(found).toMatchObject({ value: `${other}.${i}` })
    }
  }
})

scenario('a follower read waits for a lagging follower to catch up', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const [follower] = others(h, id) as [number]
  const writer = h.client()
  await writer.put('x', 'before')
  h.disconnectPeer(follower)
  for (let i = 0; i < 50; i += 1) await writer.put('x', `${i}`)
  h.reconnectPeer(follower)
  const reader = h.client()
  const found = await reader.get('x', { consistency: 'follower' })
  expect(found).toMatchObject({ value: '49' })
})

scenario('an isolated follower serves no follower reads', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const [follower] = others(h, id) as [number]
  const client = h.client({ servers: [`${follower}`], timeoutMs: 2_000 })
  await h.client().put('x', '1')
  await h.sleepMs(200)
  const heal = isolateFromPeers(h, follower)
  const read = client.get('x', { consistency: 'follower' })
  await expect(read).rejects.toThrow(Error)
  heal()
  await h.sleepMs(ELECTION_MS)
})

scenario('a read right after an election sees every earlier write', 5, async (h) => {
  const client = h.client()
  for (let round = 0; round < 3; round += 1) {
    await client.put('x', `${round}`)
    const { id } = await h.checkSingleLeader()
    await h.crashPeer(id)
    expect(await client.get('x')).toMatchObject({ value: `${round}` })
    await h.restartPeer(id)
  }
})

scenario('a read after a full restart sees every earlier write', 3, async (h) => {
  const client = h.client()
  await client.put('x', '1')
  for (const id of h.ids) await h.crashPeer(id)
  for (const id of h.ids) await h.restartPeer(id)
  expect(await client.get('x')).toMatchObject({ value: '1' })
})

// Lease reads. Only the simulator can make clocks drift.

const LEASE = { settings: { lease: true }, network: 'simulated' } as const

scenario(
  'a lease read needs no messages between servers',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    const client = h.client({ servers: [`${id}`] })
    await client.put('x', '1')
    await client.get('x')
    // These reads fit within one lease and one heartbeat interval.
    const before = h.rpcCount()
    for (let i = 0; i < 5; i += 1) await client.get('x')
    expect(h.rpcCount() - before).toBeLessThan(5 + 10)
  },
  LEASE,
)

scenario(
  'lease reads are never stale with 10% clock drift and an isolated leader',
  3,
  async (h) => {
    await h.checkSingleLeader()
    const readers = h.ids.map((id) => h.client({ servers: [`${id}`], timeoutMs: 20 }))
    for (let round = 0; round < 4; round += 1) {
      const leader = h.ids.find((id) => h.report(id).isLeader) ?? 0
      // The worst case: the leader's lease runs long and the followers' promises short.
      for (const id of h.ids) {
        h.cause({
          kind: 'clock',
          server: id,
          rate: id === leader ? SLOW_CLOCK : FAST_CLOCK,
        })
      }
      await h.sleepMs(ELECTION_MS)
      const heal = isolateFromPeers(h, leader)
      const puts = []
      for (let i = 0; i < 40; i += 1) {
        // Each new writer contacts the majority side, without knowing its leader.
        const writer = h.client({ servers: others(h, leader).map(String) })
        puts.push(writer.put('x', `${round}.${i}`).catch(ignoreFailure))
        await Promise.all(readers.map((reader) => reader.get('x').catch(ignoreFailure)))
      }
      await Promise.all(puts)
      heal()
      await h.sleepMs(ELECTION_MS)
    }
  },
  LEASE,
)

test('a lease read can be stale if clocks drift beyond the bound', async () => {
  const h = await Harness.create(3, { seed: 2, ...LEASE, except: ['Lease Safety'] })
  const { id } = await h.checkSingleLeader()
  const reader = h.client({ servers: [`${id}`], timeoutMs: 100 })
  await h.client().put('x', 'old')
  for (const other of others(h, id)) {
    h.cause({ kind: 'clock', server: other, rate: 1.9 })
  }
  await h.sleepMs(100)
  await reader.get('x')
  h.cause({ kind: 'clock', server: id, rate: 0.1 })
  isolateFromPeers(h, id)
  const elected = () => others(h, id).find((other) => h.report(other).isLeader)
  while (elected() === undefined) await h.sleepMs(1)
  await h.client({ servers: [`${elected()}`] }).put('x', 'new')
  // The old leader’s clock is so slow that its lease outlasts even a split vote.
  expect(await reader.get('x')).toMatchObject({ value: 'old' })
  await expect(h.shutdown()).rejects.toThrow('Linearizability')
})

scenario(
  'with leases, a follower that cannot hear the leader cannot depose it',
  3,
  async (h) => {
    const { id, term } = await h.checkSingleLeader()
    const [cutOffFollower] = others(h, id) as [number]
    const writer = h.client({ servers: [`${cutOffFollower}`] })
    const reader = h.client({ servers: [`${id}`] })
    await writer.put('x', 'old')
    h.cutLink(id, cutOffFollower)
    h.cutLink(cutOffFollower, id)
    // It keeps timing out, but the third server still hears the leader.
    for (let i = 0; i < 50; i += 1) {
      const put = writer.put('x', `${i}`)
      await h.sleepMs(10)
      await reader.get('x')
      await put
    }
    expect(h.report(id)).toMatchObject({ isLeader: true, term })
  },
  LEASE,
)

scenario(
  'with leases, a restarted server waits before it votes',
  3,
  async (h) => {
    const { id, term } = await h.checkSingleLeader()
    const [first, second] = others(h, id) as [number, number]
    const client = h.client()
    await client.put('x', '1')
    // The lease may depend on promises from both, and a restart erases them.
    for (const other of [first, second]) await h.crashPeer(other)
    for (const other of [first, second]) await h.restartPeer(other)
    await h.sleepMs(100)
    expect(h.report(id)).toMatchObject({ isLeader: true, term })
  },
  LEASE,
)

function ignoreFailure(error: Error): null {
  if (error instanceof NotDone || error instanceof UnknownOutcome) return null
  throw error
}
