// @module-tag slow
// @module-tag real-time
/** Real processes, kills and files, over HTTP. These tests always run in real time. */

import { execFileSync } from 'node:child_process'
import { cpSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { request } from 'undici'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { describeParts } from './support/parts.ts'
import {
  type CliProcess,
  eventually,
  ProcessCluster,
} from './support/process-cluster.ts'
import {
  expectReplicasEqual,
  Load,
  newClient,
  retryUntilDone,
  startCluster,
  verifyHistory,
} from './support/process-load.ts'

/** How often to kill the leader, and how many operations must complete in between. */
const KILLS = 20
const OPERATIONS_PER_KILL = 100
const CLIENTS = 8

/** Generous enough for a busy machine. */
const TIMEOUT_MS = 240_000
vi.setConfig({ testTimeout: TIMEOUT_MS })
/** The chaos tests are the short version. */
const EXHAUSTIVE = { timeout: TIMEOUT_MS, tags: 'exhaustive' }

/** A peer that was heard from within this time counts as responsive. */
const RECENT_CONTACT_MS = 1_000

const SMALL_DISK_KIB = 40

/** Starts a server with little room for its log: on a small tmpfs if possible. */
function launchOnSmallDisk(cluster: ProcessCluster, id: number): CliProcess {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return cluster.launch(id, SMALL_DISK_KIB)
  }
  const directory = cluster.dataDir(id)
  const options = ['-t', 'tmpfs', '-o', `size=${SMALL_DISK_KIB}k`]
  cpSync(directory, `${directory}-copy`, { recursive: true })
  execFileSync('mount', [...options, 'tmpfs', directory])
  cpSync(`${directory}-copy`, directory, { recursive: true })
  onTestFinished(() => {
    execFileSync('umount', ['--lazy', directory])
  })
  return cluster.launch(id)
}

describeParts(['part7'], (part, has) => {
  const connect = (servers: readonly string[], timeoutMs?: number) =>
    newClient(servers, timeoutMs, part)

  /** Shared by tests that use default options and leave every server running. */
  let sharedCluster: ProcessCluster

  beforeAll(async () => {
    sharedCluster = await ProcessCluster.start(3, [], part)
  }, TIMEOUT_MS)

  afterAll(() => sharedCluster.remove())

  test(
    'the history is linearizable when the leader is killed with SIGKILL 20 times',
    EXHAUSTIVE,
    async () => {
      const cluster = sharedCluster
      const load = new Load(cluster.addresses, CLIENTS, undefined, part)
      for (let kill = 0; kill < KILLS; kill += 1) {
        await load.waitForOperations(OPERATIONS_PER_KILL)
        const id = await cluster.leader()
        await cluster.program(id).kill()
        cluster.launch(id)
      }
      // Peers can repair one server's lost data, so also kill them all at once.
      await load.waitForOperations(OPERATIONS_PER_KILL)
      await Promise.all(cluster.ids.map((id) => cluster.program(id).kill()))
      for (const id of cluster.ids) cluster.launch(id)
      await load.waitForOperations(OPERATIONS_PER_KILL)
      await load.stop()

      await expectReplicasEqual(cluster)
      expect(load.done).toBeGreaterThan(KILLS * OPERATIONS_PER_KILL)
      expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe(
        'linearizable',
      )
    },
  )

  test('completed writes survive a restart of every server', async () => {
    const cluster = sharedCluster
    const client = connect(cluster.addresses)
    for (let i = 0; i < 20; i += 1)
      await retryUntilDone(() => client.put(`kept ${i}`, `${i}`))
    const before = await client.list('kept ')
    await Promise.all(cluster.ids.map((id) => cluster.program(id).kill('SIGTERM')))
    for (const id of cluster.ids) cluster.launch(id)
    await cluster.leader()
    expect(await client.list('kept ')).toEqual(before)
    expect(before).toHaveLength(20)
  })

  test('a write to an isolated leader has an unknown outcome', async () => {
    const cluster = await startCluster(3, ['--timeout', '1'], part)
    const leader = await cluster.leader()
    const leaderUrl = `http://${cluster.address(leader)}`
    await request(`${leaderUrl}/block`, { method: 'POST' })
    const put = await request(`${leaderUrl}/kv/x`, { method: 'PUT', body: 'lost?' })
    expect(put.statusCode).toBe(504)

    const otherAddresses = cluster.addresses.filter((_, id) => id !== leader)
    await retryUntilDone(() => connect(otherAddresses).put('x', 'kept'))
    if (has.membership) {
      await eventually('the leader did not step down', async () => {
        return (await cluster.status(leader))?.role === 'Leader' ? null : true
      })
    }
    // Its state is stale and it can't know that, so it must not serve the read.
    expect((await request(`${leaderUrl}/kv/x`)).statusCode).toBe(
      has.readIndex ? 503 : 504,
    )
    const stale = await request(`${leaderUrl}/kv/x?consistency=stale`)
    expect(stale.statusCode).toBe(404)
    // With CheckQuorum, it has stepped down, and knows no other leader.
    expect(Number(stale.headers['leader-heard-ms-ago']) > 0).toBe(
      has.readIndex && !has.membership,
    )

    await request(`${leaderUrl}/unblock`, { method: 'POST' })
    await expectReplicasEqual(cluster)
    const client = connect([cluster.address(leader)])
    expect(await client.get('x')).toMatchObject({ value: 'kept' })
  })

  test('on SIGTERM a server replies to waiting clients, closes, and releases its data', async () => {
    // A long timeout keeps CheckQuorum from deposing the leader.
    const cluster = has.membership
      ? await startCluster(3, ['--election-timeout', '8000-9000'], part)
      : sharedCluster
    const leader = await cluster.leader()
    const address = cluster.address(leader)
    await request(`http://${address}/block`, { method: 'POST' })
    const pendingPut = request(`http://${address}/kv/x`, { method: 'PUT', body: '1' })
    await eventually('the request did not arrive', async () =>
      (await cluster.status(leader))?.clients === 1 ? true : null,
    )
    if (has.membership) {
      // Wait until it has no peer to transfer leadership to.
      await eventually('a peer still counts as responsive', async () => {
        const { peers = [] } = (await cluster.status(leader)) ?? {}
        const isSilent = peers.every(
          ({ heardMsAgo }) => (heardMsAgo ?? 0) > RECENT_CONTACT_MS,
        )
        return peers.length > 0 && isSilent ? true : null
      })
    }
    const logStream = await request(`http://${address}/log`)
    const logClosed = logStream.body.text().catch(() => 'cut off')
    const exited = cluster.program(leader).kill('SIGTERM')
    const { statusCode, body } = await pendingPut
    expect(statusCode).toBe(504)
    expect(await body.json()).toEqual({
      error: 'this server is shutting down',
      outcome: 'unknown',
    })
    expect(await exited).toMatchObject({ code: 0, signal: null })
    await logClosed
    await expect(request(`http://${address}/status`)).rejects.toThrow('ECONNREFUSED')
    cluster.launch(leader)
    await eventually('the server did not restart', () => cluster.status(leader))
  })

  test('a server with a full disk reports it and exits, losing no completed writes', async () => {
    const cluster = await startCluster(3, [], part)
    const id = await cluster.leader()
    await cluster.program(id).kill()
    const serverProcess = launchOnSmallDisk(cluster, id)
    await eventually('the server did not start', () => cluster.status(id))

    const load = new Load(cluster.addresses, CLIENTS, undefined, part)
    const { code, errors } = await serverProcess.ended
    expect(code).toBe(1)
    expect(errors).toMatch(/cannot write .*raft\.log: (ENOSPC|EFBIG)/)
    expect(errors).not.toContain('    at ')
    // The others continue without it.
    await load.waitForOperations(OPERATIONS_PER_KILL)
    await load.stop()
    expect(await verifyHistory(load, `${cluster.dataDir(0)}.ndjson`)).toBe(
      'linearizable',
    )
  })

  test('a paused leader is replaced, and a write sent to it has an unknown outcome', async () => {
    const cluster = sharedCluster
    const leader = await cluster.leader()
    const client = connect([cluster.address(leader), ...cluster.addresses], 500)
    await retryUntilDone(() => client.put('y', 'a session'))
    process.kill(cluster.program(leader).pid, 'SIGSTOP')
    await expect(client.put('x', '1')).rejects.toThrow(/^unknown: /)
    await sleep(100)
    const majorityClient = connect(cluster.addresses.filter((_, id) => id !== leader))
    await retryUntilDone(() => majorityClient.put('x', '2'))
    process.kill(cluster.program(leader).pid, 'SIGCONT')
    await expectReplicasEqual(cluster)
    // The first write was either dropped or ordered before the second.
    expect(await majorityClient.get('x')).toMatchObject({ value: '2' })
  })
})
