/**
 * The key-value service as its clients see it. After every scenario, the harness checks
 * that the recorded history is linearizable.
 */
import { expect } from 'vitest'
import { UnknownOutcome } from '../src/client.ts'
import { type Harness, scenario } from './harness.ts'
import { REQUEST_TIMEOUT_MS, type RecordedClient } from './support/client.ts'
import { Load } from './support/load.ts'
import { waitForLeader, waitUntil } from './support/wait.ts'

/** Long enough to elect a new leader and for every server to learn of it. */
const ELECTION_MS = 1_000

function createClients(h: Harness, count: number): RecordedClient[] {
  return Array.from({ length: count }, () => h.client())
}

/** The IDs of the other servers, starting with the one after `id`. */
function peersOf(h: Harness, id: number): number[] {
  return h.ids.slice(1).map((i) => (id + i) % h.ids.length)
}

/** Checked only in virtual time, because real timing depends on the machine. */
function expectWithin(h: Harness, sinceMs: number, ms: number): void {
  if (h.run.network === 'simulated') expect(h.nowMs() - sinceMs).toBeLessThan(ms)
}

// Scenarios from the Go original.

scenario('an idle service starts and stops cleanly', 3, async (h) => {
  await h.checkSingleLeader()
  for (const id of h.ids) h.stopPeer(id)
  const rpcsBefore = h.rpcCount()
  await h.sleepMs(ELECTION_MS / 2)
  for (const id of h.ids) expect(h.report(id).role).toBe('Dead')
  expect(h.rpcCount()).toBe(rpcsBefore)
})

scenario('a request sent before the first election waits for a leader', 3, async (h) => {
  const client = h.client()
  expect(h.ids.some((id) => h.report(id).isLeader)).toBe(false)
  await client.put('x', '1')
  expect(await client.get('x')).toMatchObject({ value: '1' })
})

scenario('get returns the value put, or null for a missing key', 3, async (h) => {
  const client = h.client()
  const { version } = await client.put('x', '1')
  expect(await client.get('x')).toEqual({ value: '1', version })
  expect(await client.get('y')).toBeNull()
})

scenario('a write returns the previous value', 3, async (h) => {
  const client = h.client()
  expect(await client.put('x', '1')).toMatchObject({ held: true, previous: null })
  expect(await client.append('x', '2')).toMatchObject({ previous: '1' })
  expect(await client.put('x', '3')).toMatchObject({ previous: '12' })
  expect(await client.delete('x')).toMatchObject({ previous: '3' })
  expect(await client.delete('x')).toMatchObject({ version: null, previous: null })
})

scenario('a write by one client is visible to another', 3, async (h) => {
  const [first, second] = createClients(h, 2) as [RecordedClient, RecordedClient]
  await first.put('x', 'of the first')
  expect(await second.get('x')).toMatchObject({ value: 'of the first' })
  await second.put('x', 'of the second')
  expect(await first.get('x')).toMatchObject({ value: 'of the second' })
})

scenario('a conditional write applies only if its condition is met', 3, async (h) => {
  const client = h.client()
  const first = await client.put('x', '1', { if: { absent: true } })
  expect(first.held).toBe(true)
  expect(await client.put('x', '2', { if: { absent: true } })).toEqual({
    held: false,
    version: first.version,
    previous: null,
  })
  const version = first.version as number
  const second = await client.put('x', '2', { if: { version } })
  expect(second).toMatchObject({ held: true, previous: '1' })
  expect(await client.delete('x', { if: { version } })).toMatchObject({ held: false })
  expect(await client.get('x')).toMatchObject({ value: '2' })
})

scenario('exactly one of twenty concurrent compare-and-swaps succeeds', 3, async (h) => {
  const clients = createClients(h, 20)
  const { version } = await (clients[0] as RecordedClient).put('x', 'none')
  const writes = clients.map((client, i) =>
    client.put('x', `${i}`, { if: { version: version as number } }),
  )
  const succeeded = (await Promise.all(writes)).filter((write) => write.held)
  expect(succeeded).toHaveLength(1)
})

for (const size of [3, 5]) {
  scenario(`${size} servers serve nine concurrent clients`, size, async (h) => {
    const clients = createClients(h, 9)
    await Promise.all(
      clients.map(async (client, i) => {
        await client.put(`key ${i}`, `value ${i}`)
        expect(await client.get(`key ${i}`)).toMatchObject({ value: `value ${i}` })
      }),
    )
    const listed = await h.client().list('key ')
    expect(listed.map(({ value }) => value)).toEqual(clients.map((_, i) => `value ${i}`))
  })
}

scenario('writes survive a disconnected leader', 3, async (h) => {
  const client = h.client()
  const { id, term } = await h.checkSingleLeader()
  for (const key of ['a', 'b', 'c']) await client.put(key, `of ${key}`)
  h.disconnectPeer(id)
  await waitForLeader(h, term)
  for (const key of ['a', 'b', 'c']) {
    expect(await client.get(key)).toMatchObject({ value: `of ${key}` })
  }
  await client.put('d', 'of a later term')
  h.reconnectPeer(id)
  await waitUntil(h, 'the old leader steps down', () => !h.report(id).isLeader)
  expect(await client.get('d')).toMatchObject({ value: 'of a later term' })
})

scenario('requests fail while a majority is disconnected', 3, async (h) => {
  const client = h.client()
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  // The client can still reach the leader, which has the value but no quorum.
  for (const other of peersOf(h, id)) h.disconnectPeer(other)
  await expect(client.get('x', { timeoutMs: 2_000 })).rejects.toThrow()
  for (const other of peersOf(h, id)) h.reconnectPeer(other)
  expect(await client.get('x')).toMatchObject({ value: '1' })
})

scenario('clients are unaffected by a follower crash', 3, async (h) => {
  const client = h.client()
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  const follower = (id + 1) % 3
  await h.crashPeer(follower)
  const crashedAtMs = h.nowMs()
  await client.append('x', '2')
  expect(await client.get('x')).toMatchObject({ value: '12' })
  // Too soon for an election or a timeout.
  expectWithin(h, crashedAtMs, 150)
  expect(h.report(follower).lastLogIndex).toBeLessThan(h.report(id).commitIndex)
})

scenario('writes survive a leader crash', 3, async (h) => {
  const client = h.client()
  const { id, term } = await h.checkSingleLeader()
  await client.put('x', '1')
  await h.crashPeer(id)
  await waitForLeader(h, term)
  expect(await client.get('x')).toMatchObject({ value: '1' })
})

// Not as in part4: reads have three kinds of consistency.
scenario('a crashed leader catches up after it restarts', 3, async (h) => {
  const client = h.client()
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  await h.crashPeer(id)
  expect(await client.get('x')).toMatchObject({ value: '1' })
  const { version } = await client.append('x', '2')
  expect(h.report(id).lastLogIndex).toBeLessThan(version as number)
  await h.restartPeer(id)
  await h.sleepMs(ELECTION_MS)
  // A stale read comes from this server's own state.
  const localClient = h.client({ servers: [`${id}`] })
  expect(await localClient.get('x', { consistency: 'stale' })).toMatchObject({
    value: '12',
  })
})

// Scenarios from the MIT lab, kvraft part A.

function sequentialPuts(count: number) {
  return async (h: Harness) => {
    const client = h.client()
    await client.put('x', '')
    const startedAtMs = h.nowMs()
    for (let i = 0; i < count; i += 1) await client.put('x', `${i}`)
    // Each takes one round trip to the leader and one from there to a follower.
    // Waiting for a heartbeat would take 50 ms.
    expect((h.nowMs() - startedAtMs) / count).toBeLessThan(33.3)
  }
}

scenario(
  'thirty sequential operations never wait for a heartbeat',
  3,
  sequentialPuts(30),
  { network: 'simulated' },
)

scenario(
  'a thousand sequential operations never wait for a heartbeat',
  3,
  sequentialPuts(1_000),
  { network: 'simulated', tags: 'slow' },
)

scenario(
  'clients contending for the same keys see a linearizable history',
  5,
  async (h) => {
    const load = new Load(h, { clients: 5 })
    await load.complete(100)
    await load.end()
    expect(load.contended).toBeGreaterThan(30)
  },
)

scenario('histories stay linearizable on an unreliable network', 5, async (h) => {
  h.setReliable(false)
  const load = new Load(h, { clients: 5 })
  await load.complete(40)
  await waitUntil(h, 'every client has had a request go unanswered', () =>
    load.clients.every(({ attempts }) => attempts.unknown > 0),
  )
  h.setReliable(true)
  await load.end()
})

scenario('appends to one key stay in order on an unreliable network', 3, async (h) => {
  h.setReliable(false)
  const clients = createClients(h, 5)
  const valuesByClient = await Promise.all(
    clients.map(async (client, i) => {
      const ackedValues: string[] = []
      for (let n = 0; n < 100 && client.attempts.unknown < 3; n += 1) {
        const text = `(${i} ${n})`
        await client.append('x', text).then(
          () => ackedValues.push(text),
          () => {},
        )
      }
      return ackedValues
    }),
  )
  h.setReliable(true)
  for (const { attempts } of clients) expect(attempts.unknown).toBeGreaterThan(0)
  expect(valuesByClient.flat()).not.toEqual([])
  const { value } = (await h.client().get('x')) ?? { value: '' }
  for (const ackedValues of valuesByClient) {
    const positions = ackedValues.map((text) => value.indexOf(text))
    expect(positions).not.toContain(-1)
    expect(positions).toEqual([...positions].sort((a, b) => a - b))
    const pieces = value.split(/(?=\()/)
    for (const text of ackedValues) {
      expect(pieces.filter((piece) => piece === text)).toEqual([text])
    }
  }
})

scenario('a minority serves no requests while the majority continues', 5, async (h) => {
  const { id } = await h.checkSingleLeader()
  const minority = [id, (id + 1) % 5]
  const majority = h.ids.filter((other) => !minority.includes(other))
  h.partition([minority, majority])
  const { lastLogIndex } = h.report(id)
  const options = { servers: minority.map(String), timeoutMs: 10_000 }
  let doneCount = 0
  const onDone = () => (doneCount += 1)
  const requests = [
    h.client(options).put('x', 'of the minority').then(onDone, ignore),
    h.client(options).get('x').then(onDone),
  ]
  for (const request of requests) request.catch(ignore)
  await h.sleepMs(900)
  // The old leader accepted a request, but can't commit it.
  expect(h.report(id).lastLogIndex).toBeGreaterThan(lastLogIndex)
  expect(doneCount).toBe(0)
  await h.client({ servers: majority.map(String) }).put('x', 'of the majority')

  h.heal()
  const healedAtMs = h.nowMs()
  await Promise.all(requests)
  expectWithin(h, healedAtMs, 3_000)
})

/** Isolates the leader until it's replaced, then splits the servers at random. */
async function repartition(h: Harness): Promise<void> {
  const { id, term } = await waitForLeader(h)
  h.partition([[id], peersOf(h, id)])
  await waitForLeader(h, term)
  const sides: number[][] = [[], []]
  for (const id of h.ids) sides[h.chance() < 0.5 ? 0 : 1]?.push(id)
  h.partition(sides)
}

for (const clientCount of [1, 5]) {
  const clientsLabel = clientCount === 1 ? 'one client' : `${clientCount} clients`
  scenario(
    `histories stay linearizable under repeated partitions with ${clientsLabel}`,
    5,
    async (h) => {
      const load = new Load(h, { clients: clientCount })
      for (let i = 0; i < 4; i += 1) await load.survive(() => repartition(h))
      h.heal()
      await load.complete()
      await load.end()
    },
  )
}

/** Cuts the power to all servers, then restarts them without any partition. */
async function crashAll(h: Harness): Promise<void> {
  for (const id of h.ids) await h.crashPeer(id)
  await h.sleepMs(100)
  h.heal()
  for (const id of h.ids) await h.restartPeer(id)
}

for (const [clientCount, reliable, partitioned] of [
  [1, true, false],
  [5, true, false],
  [5, false, false],
  [5, true, true],
  [5, false, true],
] as const) {
  const network = reliable ? '' : ', over an unreliable network'
  const partitions = partitioned ? ', between partitions' : ''
  const clientsLabel = clientCount === 1 ? 'one client' : `${clientCount} clients`
  scenario(
    `power failures lose no writes with ${clientsLabel}${network}${partitions}`,
    5,
    async (h) => {
      h.setReliable(reliable)
      const load = new Load(h, { clients: clientCount, keys: 5 })
      for (let i = 0; i < 3; i += 1) {
        if (partitioned) await load.survive(() => repartition(h))
        await load.survive(() => crashAll(h))
      }
      h.setReliable(true)
      await load.end()
    },
    partitioned ? { tags: 'slow' } : {},
  )
}

function allFaults(clients: number, rounds: number) {
  return async (h: Harness) => {
    h.setReliable(false)
    // Many unknown outcomes on one key would overwhelm the linearizability checker.
    const load = new Load(h, { clients, keys: clients })
    for (let i = 0; i < rounds; i += 1) {
      await load.survive(async () => {
        await repartition(h)
        await h.sleepMs(ELECTION_MS * h.chance())
        await crashAll(h)
      })
    }
    h.setReliable(true)
    await load.end()
  }
}

scenario('three clients and five servers survive all faults at once', 5, allFaults(3, 1))

scenario(
  'fifteen clients and seven servers survive all faults at once',
  7,
  allFaults(15, 2),
  { tags: 'slow' },
)

// Scenarios from the MIT lab, rsm.

// Not as in part6: CheckQuorum makes the isolated leader step down.
scenario(
  'a hundred operations sent to a minority complete after it heals',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    const client = h.client({ servers: [`${id}`] })
    await client.put('x', 'before')
    h.partition([[id], peersOf(h, id)])
    // Entries already in its log may still commit, but new ones can't.
    const { lastLogIndex } = h.report(id)
    let [doneCount, unknownCount] = [0, 0]
    const puts = Array.from({ length: 100 }, (_, i) =>
      client.put(`key ${i}`, 'x').then(
        () => (doneCount += 1),
        (error) => {
          if (error instanceof UnknownOutcome) unknownCount += 1
        },
      ),
    )
    // Requests time out after 1 s, and in real time, sending them takes part of that.
    await h.sleepMs(h.run.network === 'grpc' ? 700 : 900)
    expect(h.report(id).isLeader).toBe(false)
    expect(h.report(id).lastLogIndex).toBeGreaterThan(lastLogIndex)
    expect(h.report(id).commitIndex).toBeLessThanOrEqual(lastLogIndex)
    expect([doneCount, unknownCount]).toEqual([0, 0])

    h.heal()
    await Promise.all(puts)
    expect(doneCount + unknownCount).toBe(100)
  },
)

scenario(
  'requests pending at a stopped server fail over to the others',
  3,
  async (h) => {
    const clients = createClients(h, 20)
    await Promise.all(clients.map((client, i) => client.put(`key ${i}`, 'before')))
    const { id } = await h.checkSingleLeader()
    for (const other of peersOf(h, id)) h.disconnectPeer(other)
    const { lastLogIndex } = h.report(id)
    const writes = clients.map((client, i) => client.append(`key ${i}`, '!'))
    const pendingCount = () => h.report(id).lastLogIndex - lastLogIndex
    await waitUntil(h, 'all requests are pending', () => pendingCount() >= writes.length)
    const stoppedAtMs = h.nowMs()
    h.stopPeer(id)
    for (const other of peersOf(h, id)) h.reconnectPeer(other)
    for (const write of await Promise.all(writes)) {
      expect(write.previous).toBe('before')
    }
    for (const { attempts } of clients) expect(attempts.unknown).toBeGreaterThan(0)
    expectWithin(h, stoppedAtMs, ELECTION_MS + REQUEST_TIMEOUT_MS)
  },
)

// Additional scenarios.

// Not as in part6: CheckQuorum makes it step down, so the links can stay cut.
scenario('clients fail over from a leader that cannot receive', 3, async (h) => {
  const { id, term } = await h.checkSingleLeader()
  const load = new Load(h, { clients: 3 })
  await load.survive(async () => {
    for (const other of peersOf(h, id)) h.cutLink(other, id)
    await waitForLeader(h, term)
  })
  await load.end()
})

scenario('a leader that resumes after a pause serves no stale reads', 3, async (h) => {
  const { id, term } = await h.checkSingleLeader()
  const reader = h.client({ servers: [`${id}`] })
  await reader.put('x', 'old')
  h.pausePeer(id)
  // The partition makes sure that the read arrives before news of the next term.
  h.partition([[id], peersOf(h, id)])
  const successor = await waitForLeader(h, term)
  await h.client({ servers: [`${successor.id}`] }).put('x', 'new')
  const read = reader.get('x')
  await h.sleepMs(50)
  expect(h.report(id).isLeader).toBe(true)
  h.resumePeer(id)
  await h.sleepMs(50)
  h.heal()
  await read
  h.checkLinearizable()
})

scenario('histories stay linearizable across repeated leader pauses', 3, async (h) => {
  const load = new Load(h, { clients: 5, keys: 1 })
  for (let i = 0; i < 3; i += 1) {
    await load.survive(async () => {
      const { id, term } = await waitForLeader(h)
      h.pausePeer(id)
      await waitForLeader(h, term)
      h.resumePeer(id)
    })
  }
  await load.end()
})

scenario('an isolated client gets an unknown outcome and recovers', 3, async (h) => {
  const client = h.client()
  await client.put('x', '1')
  const write = client
    .append('x', '2', { timeoutMs: 2_000 })
    .catch((error: Error) => error)
  h.cutClient(client)
  const outcome = await write
  expect(outcome).toBeInstanceOf(UnknownOutcome)
  h.mendClient(client)
  // The append may or may not have happened; only a read can tell.
  expect((await client.get('x'))?.value).to.be.oneOf(['1', '12'])
})

/** Crashes the leader, and restarts it once another server has taken over. */
async function crashLeader(h: Harness): Promise<void> {
  const { id, term } = await waitForLeader(h)
  await h.crashPeer(id)
  await waitForLeader(h, term)
  await h.restartPeer(id)
}

scenario(
  'clock drift does not affect what clients see',
  5,
  async (h) => {
    for (const id of h.ids) h.cause({ kind: 'clock', server: id, rate: 0.6 + 0.3 * id })
    const load = new Load(h, { clients: 4 })
    for (let i = 0; i < 2; i += 1) await load.survive(() => crashLeader(h))
    await load.end()
  },
  // Only the simulator can make clocks drift.
  { network: 'simulated' },
)

// Not as in part4: a read may wait for its batch, so only writes set the pace.
scenario(
  'a follower behind a slow link does not hold up the clients',
  3,
  async (h) => {
    const { id, term } = await h.checkSingleLeader()
    const follower = (id + 1) % 3
    h.slowLink(id, follower, 20_000)
    const load = new Load(h, { clients: 5, writesOnly: true })
    const startedAtMs = h.nowMs()
    await load.complete(200)
    expectWithin(h, startedAtMs, 1_500)
    // The follower lacks more entries than the clients have in flight.
    const lag = h.report(id).commitIndex - h.report(follower).lastLogIndex
    expect(lag).toBeGreaterThan(load.clients.length)
    await load.end()
    expect(h.report(id)).toMatchObject({ isLeader: true, term })
  },
  { network: 'simulated' },
)

scenario('repeated leader crashes lose no acknowledged writes', 5, async (h) => {
  const load = new Load(h, { clients: 3 })
  for (let i = 0; i < 5; i += 1) await load.survive(() => crashLeader(h))
  await load.end()
})

function ignore(): void {}
