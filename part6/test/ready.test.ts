/** GET /ready, which load balancers use to decide where to send requests. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { request } from 'undici'
import { expect, onTestFinished, test } from 'vitest'
import { notReady } from '../src/operation/status.ts'
import { eventually, ProcessCluster } from './process-cluster.ts'

const LONG_MS = 240_000

test("a server is ready if it leads, or hears from a leader and isn't far behind", () => {
  const follower = { isLeader: false, heardMsAgo: 40, behind: 3 }
  expect(notReady(follower)).toBeNull()
  expect(notReady({ isLeader: true, heardMsAgo: null, behind: 0 })).toBeNull()
  expect(notReady({ ...follower, heardMsAgo: null })).toBe('no contact with a leader')
  expect(notReady({ ...follower, heardMsAgo: 5_000 })).toBe('no contact with a leader')
  const late = '7000 entries behind the leader'
  expect(notReady({ ...follower, behind: 7_000 })).toBe(late)
})

test(
  'an isolated follower is not ready until it is reconnected',
  async () => {
    // A long election timeout keeps it a follower, even on a busy machine.
    const cluster = await ProcessCluster.start(3, ['--election-timeout', '2000-3000'])
    onTestFinished(() => cluster.remove())
    const leader = await cluster.leader()
    const follower = (leader + 1) % 3
    const at = (id: number, path: string) => `http://${cluster.address(id)}${path}`
    const isReady = async (id: number) => (await request(at(id, '/ready'))).statusCode
    const becomes = (id: number, status: number) =>
      eventually(`server ${id} did not respond with ${status}`, async () =>
        (await isReady(id)) === status ? true : null,
      )
    await becomes(leader, 200)
    await becomes(follower, 200)
    await request(at(follower, '/block'), { method: 'POST' })
    await becomes(follower, 503)
    const { body } = await request(at(follower, '/ready'))
    expect(await body.json()).toEqual({ error: 'no contact with a leader' })
    await request(at(follower, '/unblock'), { method: 'POST' })
    await becomes(follower, 200)
  },
  LONG_MS,
)

test(
  'a follower that has lost entries is not ready, and the leader reports it',
  async () => {
    const cluster = await ProcessCluster.start(3, ['--election-timeout', '2000-3000'])
    onTestFinished(() => cluster.remove())
    const leader = await cluster.leader()
    const follower = (leader + 1) % 3
    await request(`http://${cluster.address(leader)}/kv/x`, { method: 'PUT', body: '1' })
    await cluster.converged()
    await cluster.program(follower).kill()
    const log = join(cluster.data(follower), 'raft.log')
    const lines = readFileSync(log, 'utf8').split(/(?<=\n)/)
    writeFileSync(log, lines.slice(0, -1).join(''))
    cluster.launch(follower)
    await eventually('the server did not start', () => cluster.status(follower))
    await eventually('the server still reports ready', async () => {
      const { body } = await request(`http://${cluster.address(follower)}/ready`)
      const { error } = (await body.json()) as { error?: string }
      return error === 'behind the leader and not catching up' || null
    })
    const { errors } = await cluster.program(leader).kill('SIGTERM')
    expect(errors).toContain(`server ${follower} lost acknowledged entries from`)
  },
  LONG_MS,
)
