/**
 * The key-value service as its clients see it. After every scenario, the harness checks
 * that the recorded history is linearizable.
 */
import { expect } from 'vitest'
import { UnknownOutcome } from '../src/client.ts'
import { type Harness, scenario } from './harness.ts'
import type { RecordedClient } from './support/client.ts'
import { Load } from './support/load.ts'

/** Long enough to elect a new leader and for every server to learn of it. */
const ELECTION_MS = 1_000

function createClients(h: Harness, count: number): RecordedClient[] {
  return Array.from({ length: count }, () => h.client())
}

/** The IDs of the other servers, starting with the one after `id`. */
function others(h: Harness, id: number): number[] {
  return h.ids.slice(1).map((i) => (id + i) % h.ids.length)
}

/** Checked only in virtual time, because real timing depends on the machine. */
function expectWithin(h: Harness, sinceMs: number, ms: number): void {
  if (h.run.network === 'simulated') expect(h.nowMs() - sinceMs).toBeLessThan(ms)
}

// Scenarios from the Go original.

scenario('an idle service starts and stops cleanly', 3, async (h) => {
  await h.checkSingleLeader()
  h.client()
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
  const changes = clients.map((client, i) =>
    client.put('x', `${i}`, { if: { version: version as number } }),
  )
  const held = (await Promise.all(changes)).filter((change) => change.held)
  expect(held).toHaveLength(1)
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
  const { id } = await h.checkSingleLeader()
  for (const key of ['a', 'b', 'c']) await client.put(key, `of ${key}`)
  h.disconnectPeer(id)
  for (const key of ['a', 'b', 'c']) {
    expect(await client.get(key)).toMatchObject({ value: `of ${key}` })
  }
  await client.put('d', 'of a later term')
  h.reconnectPeer(id)
  await h.sleepMs(ELECTION_MS)
  expect(await client.get('d')).toMatchObject({ value: 'of a later term' })
})

scenario('requests fail while a majority is disconnected', 3, async (h) => {
  const client = h.client({ timeoutMs: 2_000 })
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  for (const isolated of [id, (id + 1) % 3]) h.disconnectPeer(isolated)
  await expect(client.get('x')).rejects.toThrow()
  for (const isolated of [id, (id + 1) % 3]) h.reconnectPeer(isolated)
  await h.sleepMs(ELECTION_MS)
  expect(await client.get('x')).toMatchObject({ value: '1' })
})

scenario('clients are unaffected by a follower crash', 3, async (h) => {
  const client = h.client()
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  await h.crashPeer((id + 1) % 3)
  await client.append('x', '2')
  expect(await client.get('x')).toMatchObject({ value: '12' })
})

scenario('writes survive a leader crash', 3, async (h) => {
  const client = h.client()
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  await h.crashPeer(id)
  expect(await client.get('x')).toMatchObject({ value: '1' })
})

scenario('a crashed leader catches up after it restarts', 3, async (h) => {
  const client = h.client()
  const { id } = await h.checkSingleLeader()
  await client.put('x', '1')
  await h.crashPeer(id)
  expect(await client.get('x')).toMatchObject({ value: '1' })
  await client.append('x', '2')
  await h.restartPeer(id)
  await h.sleepMs(ELECTION_MS)
  // A stale read comes from this server's own state.
  const localClient = h.client({ servers: [`${id}`] })
  expect(await localClient.get('x', { stale: true })).toMatchObject({ value: '12' })
})

// Scenarios from the MIT lab, kvraft part A.

scenario('a thousand sequential operations never wait for a heartbeat', 3, async (h) => {
  const client = h.client()
  await client.put('x', '')
  const startedAtMs = h.nowMs()
  for (let i = 0; i < 1_000; i += 1) await client.put('x', `${i}`)
  // Each takes one round trip to the leader and one from there to a follower.
  expectWithin(h, startedAtMs, 33_300)
})

scenario(
  'clients contending for the same keys see a linearizable history',
  5,
  async (h) => {
    const load = new Load(h, { clients: 5 })
    await h.sleepMs(3_000)
    await load.end()
    load.mustHaveDone(100)
  },
)

scenario('histories stay linearizable on an unreliable network', 5, async (h) => {
  h.setReliable(false)
  const load = new Load(h, { clients: 5 })
  await h.sleepMs(5_000)
  h.setReliable(true)
  await load.end()
  load.mustHaveDone(10)
})

scenario('appends to one key stay in order on an unreliable network', 3, async (h) => {
  h.setReliable(false)
  const clients = createClients(h, 5)
  const appended = await Promise.all(
    clients.map(async (client, i) => {
      const acknowledged: string[] = []
      for (let n = 0; n < 10; n += 1) {
        const text = `(${i} ${n})`
        await client.append('x', text).then(
          () => acknowledged.push(text),
          () => {},
        )
      }
      return acknowledged
    }),
  )
  h.setReliable(true)
  const { value } = (await h.client().get('x')) ?? { value: '' }
  for (const acknowledged of appended) {
    const positions = acknowledged.map((text) => value.indexOf(text))
    expect(positions).not.toContain(-1)
    expect(positions).toEqual([...positions].sort((a, b) => a - b))
    for (const text of acknowledged) expect(value.split(text)).toHaveLength(2)
  }
})

scenario('a minority serves no requests while the majority continues', 5, async (h) => {
  const { id } = await h.checkSingleLeader()
  const minority = [id, (id + 1) % 5]
  const majority = h.ids.filter((other) => !minority.includes(other))
  h.partition([minority, majority])
  const options = { servers: minority.map(String), timeoutMs: 10_000 }
  const waiting = [
    h.client(options).put('x', 'of the minority').catch(ignore),
    h.client(options).get('x'),
  ]
  let answers = 0
  for (const answer of waiting) answer.finally(() => (answers += 1)).catch(ignore)
  await h.sleepMs(900)
  expect(answers).toBe(0)
  await h.client({ servers: majority.map(String) }).put('x', 'of the majority')

  h.heal()
  const healedAtMs = h.nowMs()
  await Promise.all(waiting)
  expectWithin(h, healedAtMs, 3_000)
})

/** Repartitions the servers at random, about once per ELECTION_MS. */
async function partitionRepeatedly(h: Harness, ms: number): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += ELECTION_MS) {
    const sides: number[][] = [[], []]
    for (const id of h.ids) sides[h.chance() < 0.5 ? 0 : 1]?.push(id)
    h.partition(sides)
    await h.sleepMs(ELECTION_MS * (0.5 + h.chance()))
  }
  h.heal()
}

for (const count of [1, 5]) {
  const who = count === 1 ? 'one client' : `${count} clients`
  scenario(
    `histories stay linearizable under repeated partitions with ${who}`,
    5,
    async (h) => {
      const load = new Load(h, { clients: count })
      await partitionRepeatedly(h, 5_000)
      await h.sleepMs(ELECTION_MS)
      await load.end()
      load.mustHaveDone(0)
    },
  )
}

/** Cuts the power to all servers, then restarts them. */
async function crashAll(h: Harness): Promise<void> {
  for (const id of h.ids) await h.crashPeer(id)
  await h.sleepMs(100)
  for (const id of h.ids) await h.restartPeer(id)
}

for (const [count, reliable, split] of [
  [1, true, false],
  [5, true, false],
  [5, false, false],
  [5, true, true],
  [5, false, true],
] as const) {
  const network = reliable ? '' : ', over an unreliable network'
  const partitions = split ? ', between partitions' : ''
  const who = count === 1 ? 'one client' : `${count} clients`
  scenario(
    `power failures lose no writes with ${who}${network}${partitions}`,
    5,
    async (h) => {
      h.setReliable(reliable)
      const load = new Load(h, { clients: count })
      for (let i = 0; i < 3; i += 1) {
        if (split) await partitionRepeatedly(h, ELECTION_MS)
        else await h.sleepMs(ELECTION_MS)
        await crashAll(h)
      }
      await h.sleepMs(2 * ELECTION_MS)
      h.setReliable(true)
      await load.end()
      load.mustHaveDone(0)
    },
  )
}

scenario(
  'fifteen clients and seven servers survive all faults at once',
  7,
  async (h) => {
    h.setReliable(false)
    const load = new Load(h, { clients: 15 })
    for (let i = 0; i < 2; i += 1) {
      await partitionRepeatedly(h, 2 * ELECTION_MS)
      await crashAll(h)
      await h.sleepMs(ELECTION_MS)
    }
    h.setReliable(true)
    await load.end()
    load.mustHaveDone(0)
  },
)

// Scenarios from the MIT lab, rsm.

scenario(
  'a hundred operations sent to a minority complete after it heals',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    h.partition([[id], others(h, id)])
    // Entries already in its log may still commit, but new ones can't.
    const { lastLogIndex } = h.report(id)
    let [done, unknown] = [0, 0]
    const client = h.client({ servers: [`${id}`] })
    const all = Array.from({ length: 100 }, (_, i) =>
      client.put(`key ${i}`, 'x').then(
        () => (done += 1),
        (error) => {
          if (error instanceof UnknownOutcome) unknown += 1
        },
      ),
    )
    await h.sleepMs(900)
    expect(h.report(id).isLeader).toBe(true)
    expect(h.report(id).commitIndex).toBeLessThanOrEqual(lastLogIndex)
    expect([done, unknown]).toEqual([0, 0])

    h.heal()
    await h.sleepMs(1_000)
    await Promise.all(all)
    expect(done + unknown).toBe(100)
  },
)

scenario('requests pending at a stopped server fail immediately', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  for (const other of others(h, id)) h.disconnectPeer(other)
  const client = h.client({ servers: [`${id}`] })
  const { lastLogIndex } = h.report(id)
  const outcomes = Array.from({ length: 100 }, (_, i) =>
    client.put(`key ${i}`, 'x').catch((error: Error) => error),
  )
  while (h.report(id).lastLogIndex < lastLogIndex + outcomes.length) await h.sleepMs(10)
  const stoppedAtMs = h.nowMs()
  h.stopPeer(id)
  const told = await Promise.all(outcomes)
  expectWithin(h, stoppedAtMs, 100)
  for (const error of told) expect(error).toBeInstanceOf(UnknownOutcome)
})

// Additional scenarios.

scenario('clients fail over from a leader that cannot receive', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const load = new Load(h, { clients: 3 })
  await h.sleepMs(500)
  for (const other of others(h, id)) h.cutLink(other, id)
  await h.sleepMs(ELECTION_MS)
  for (const other of others(h, id)) h.mendLink(other, id)
  await h.sleepMs(ELECTION_MS)
  const before = load.done
  await h.sleepMs(500)
  await load.end()
  load.mustHaveDone(before)
})

scenario('a leader that resumes after a pause serves no stale reads', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  const load = new Load(h, { clients: 5, keys: 1 })
  for (let i = 0; i < 5; i += 1) {
    const leader = h.ids.find((id) => h.report(id).isLeader) ?? id
    await h.sleepMs(300)
    h.pausePeer(leader)
    await h.sleepMs(ELECTION_MS)
    h.resumePeer(leader)
  }
  await load.end()
  load.mustHaveDone(0)
})

scenario('an isolated client gets an unknown outcome and recovers', 3, async (h) => {
  const client = h.client()
  await client.put('x', '1')
  const change = client.append('x', '2').catch((error: Error) => error)
  h.cutClient(client)
  const outcome = await change
  expect(outcome).toBeInstanceOf(UnknownOutcome)
  h.mendClient(client)
  // The append may or may not have happened; only a read can tell.
  expect(['1', '12']).toContain((await client.get('x'))?.value)
})

scenario('clock drift does not affect what clients see', 5, async (h) => {
  for (const id of h.ids) h.cause({ kind: 'clock', server: id, rate: 0.6 + 0.3 * id })
  const load = new Load(h, { clients: 4 })
  await h.sleepMs(ELECTION_MS)
  await h.crashPeer((await h.checkSingleLeader()).id)
  await h.sleepMs(2 * ELECTION_MS)
  await load.end()
  load.mustHaveDone(0)
})

scenario(
  'a follower behind a slow link does not hold up the clients',
  3,
  async (h) => {
    const { id } = await h.checkSingleLeader()
    h.slowLink(id, (id + 1) % 3, 20_000)
    const load = new Load(h, { clients: 5 })
    await h.sleepMs(2_000)
    await load.end()
    load.mustHaveDone(100)
    expect(h.report(id)).toMatchObject({ isLeader: true })
  },
  { network: 'simulated' },
)

scenario('repeated leader crashes lose no acknowledged writes', 5, async (h) => {
  const load = new Load(h, { clients: 5 })
  for (let i = 0; i < 5; i += 1) {
    await h.sleepMs(ELECTION_MS)
    const leader = h.ids.find((id) => h.isAlive(id) && h.report(id).isLeader)
    if (leader === undefined) continue
    await h.crashPeer(leader)
    await h.sleepMs(200)
    await h.restartPeer(leader)
  }
  await h.sleepMs(ELECTION_MS)
  await load.end()
  load.mustHaveDone(100)
})

function ignore(): void {}
