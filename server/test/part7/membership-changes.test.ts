// @module-tag slow
// @module-tag real-time
/** Membership changes and rolling restarts of real processes under load. */
import { expect, test, vi } from 'vitest'
import { HttpTransport } from '../../src/http/transport.ts'
import { eventually, type ProcessCluster, run } from '../support/process-cluster.ts'
import {
  expectReplicasEqual,
  Load,
  newClient,
  startCluster,
  verifyHistory,
} from '../support/process-load.ts'

const CLIENTS = 4
/** How many operations must complete between steps. */
const OPERATIONS_PER_STEP = 40
/** An operation with no response by then counts as lost. */
const CLIENT_TIMEOUT_MS = 60_000

// Generous enough for a busy machine.
vi.setConfig({ testTimeout: 360_000 })
/** Timeouts long enough that the leader survives on a busy machine. */
const STABLE_LEADER = ['--election-timeout', '1500-3000', '--timeout', '20']

/** Detects a killed leader quickly, without spurious elections on a busy machine. */
const FAST_FAILOVER_ARGS = ['--election-timeout', '500-1000', '--timeout', '20']

/** Runs a raft.sh command against the whole cluster, and expects it to succeed. */
async function runCli(cluster: ProcessCluster, ...args: readonly string[]) {
  const servers = cluster.addresses.flatMap((address) => ['--server', address])
  const result = await run(...args, ...servers)
  expect(result).toMatchObject({ code: 0 })
  return result
}

async function restart(cluster: ProcessCluster, id: number): Promise<void> {
  await cluster.program(id).kill()
  cluster.launch(id)
  await eventually('the server did not restart', () => cluster.status(id))
}

/** Waits until a server's own log lists it as a member. */
async function waitUntilMember(cluster: ProcessCluster, id: number): Promise<void> {
  await eventually(`server ${id} is not added`, async () => {
    const status = await cluster.status(id)
    return status?.members.some((member) => member.id === id) || null
  })
}

/** Waits until every client has refreshed its server list, as it does every few seconds. */
async function waitUntilDiscovered(address: string): Promise<void> {
  const spy = vi.spyOn(HttpTransport.prototype, 'servers')
  await eventually(`the clients did not discover ${address}`, async () => {
    const { contexts, settledResults } = spy.mock
    const informed = contexts.filter((_, i) => {
      const result = settledResults[i]
      return result?.type === 'fulfilled' && result.value.includes(address)
    })
    return new Set(informed).size === CLIENTS || null
  }).finally(() => spy.mockRestore())
}

/** Removes a server with raft.sh, and waits for its process to exit. */
async function removeServer(cluster: ProcessCluster, id: number): Promise<void> {
  cluster.forget(id)
  await runCli(cluster, 'remove-server', `${id}`)
  const { code, errors } = await cluster.program(id).ended
  expect(errors).toContain('removed from the cluster; shutting down')
  expect(code).toBe(0)
}

test('a cluster grows from three servers to five and back while each is killed', async () => {
  const cluster = await startCluster(3, FAST_FAILOVER_ARGS)
  const load = new Load(cluster.addresses, CLIENTS, CLIENT_TIMEOUT_MS)
  await load.waitForOperations(OPERATIONS_PER_STEP)
  const { id: thirdId } = await cluster.reserveMember()
  cluster.launch(thirdId)
  await restart(cluster, 0)
  await waitUntilMember(cluster, thirdId)
  await load.waitForOperations(OPERATIONS_PER_STEP)
  const { id: fourthId } = await cluster.reserveMember()
  cluster.launch(fourthId)
  await restart(cluster, thirdId)
  await waitUntilMember(cluster, fourthId)
  await load.waitForOperations(OPERATIONS_PER_STEP)
  await Promise.all([1, fourthId].map((id) => restart(cluster, id)))
  await restart(cluster, 2)
  const { output } = await runCli(cluster, 'members', '--json')
  const { members } = JSON.parse(output)
  expect(members).toEqual(cluster.members)
  expect(members).toHaveLength(5)

  const leader = await cluster.leader()
  for (const id of [leader, (leader + 1) % 3]) {
    await removeServer(cluster, id)
    await load.waitForOperations(OPERATIONS_PER_STEP)
  }
  await load.stop()
  expect(cluster.ids).toHaveLength(3)
  await expectReplicasEqual(cluster)
  expect(load.lost).toBe(0)
  expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe('linearizable')
})

test('a rolling restart loses no operations, thanks to leadership transfer', async () => {
  const cluster = await startCluster(3, STABLE_LEADER)
  const load = new Load(cluster.addresses, CLIENTS, CLIENT_TIMEOUT_MS)
  await load.waitForOperations(OPERATIONS_PER_STEP)
  load.measureGaps()
  for (const id of cluster.ids) {
    const { leader, term } = (await cluster.status(id)) ?? {}
    const { code, errors } = await cluster.program(id).kill('SIGTERM')
    expect(code).toBe(0)
    if (leader === id) {
      expect(errors).toContain('has handed leadership over')
      // There's already a new leader, although no election timeout has elapsed.
      const others = cluster.ids.filter((other) => other !== id)
      const statuses = await Promise.all(others.map((other) => cluster.status(other)))
      expect(statuses.map((status) => status?.role)).toContain('Leader')
      expect(statuses.map((status) => status?.term)).toContain((term ?? 0) + 1)
    }
    cluster.launch(id)
    await eventually('the server did not restart', () => cluster.status(id))
    await load.waitForOperations(OPERATIONS_PER_STEP)
  }
  // The original leader was among the restarted servers.
  await load.stop()
  const gap = Math.round(load.longestGapMs)
  process.stdout.write(`rolling restart: ${load.done} done, longest gap ${gap} ms\n`)
  await expectReplicasEqual(cluster)
  expect(load.lost).toBe(0)
  expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe('linearizable')
})

test('all three servers are replaced one at a time under load', async () => {
  const cluster = await startCluster(3, FAST_FAILOVER_ARGS)
  const load = new Load(cluster.addresses, CLIENTS, CLIENT_TIMEOUT_MS)
  await load.waitForOperations(OPERATIONS_PER_STEP)
  for (const oldId of [0, 1, 2]) {
    const { id, http } = await cluster.reserveMember()
    cluster.launch(id)
    await waitUntilMember(cluster, id)
    // A client is stranded if all the servers it knows leave between two refreshes.
    if (oldId === 2) await waitUntilDiscovered(http)
    await removeServer(cluster, oldId)
    await load.waitForOperations(OPERATIONS_PER_STEP)
  }
  // A removed server that restarts doesn't disrupt the cluster, and exits again.
  const removedServer = cluster.launch(0)
  expect(await removedServer.ended).toMatchObject({ code: 0 })
  // None of the remaining servers is in the clients' original list.
  await cluster.program(await cluster.leader()).kill()
  await load.waitForOperations(OPERATIONS_PER_STEP)
  await load.stop()
  expect(cluster.ids).toEqual([3, 4, 5])
  expect(load.lost).toBe(0)
  const { output } = await runCli(cluster, 'members', '--json')
  expect(JSON.parse(output)).toMatchObject({ removed: [0, 1, 2], learner: null })
  expect(await newClient(cluster.addresses).get('none')).toBeNull()
  expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe('linearizable')
})
