// @module-tag slow
// @module-tag real-time
/** GET /ready, which load balancers use to decide where to send requests. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { request } from 'undici'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readinessProblem, StatusTracker } from '../src/node/status.ts'
import { describeParts, PARTS } from './support/parts.ts'
import { eventually, ProcessCluster } from './support/process-cluster.ts'

vi.setConfig({ testTimeout: 240_000 })

test("a server is ready if it leads, or hears from a leader and isn't far behind", () => {
  const follower = { isLeader: false, heardMsAgo: 40, behind: 3 }
  expect(readinessProblem(follower)).toBeNull()
  expect(readinessProblem({ isLeader: true, heardMsAgo: null, behind: 0 })).toBeNull()
  expect(readinessProblem({ ...follower, heardMsAgo: null })).toBe(
    'no contact with a leader',
  )
  expect(readinessProblem({ ...follower, heardMsAgo: 5_000 })).toBe(
    'no contact with a leader',
  )
  const lagMessage = '7000 entries behind the leader'
  expect(readinessProblem({ ...follower, behind: 7_000 })).toBe(lagMessage)
})

describeParts(['part7'], (part) => {
  test('an isolated follower is not ready until it is reconnected', async () => {
    // A long election timeout keeps it a follower, even on a busy machine.
    const cluster = await ProcessCluster.start(
      3,
      ['--election-timeout', '2000-3000'],
      part,
    )
    onTestFinished(() => cluster.remove())
    const leader = await cluster.leader()
    const follower = (leader + 1) % 3
    const url = (id: number, path: string) => `http://${cluster.address(id)}${path}`
    const readyStatus = async (id: number) =>
      (await request(url(id, '/ready'))).statusCode
    const waitForStatus = (id: number, status: number) =>
      eventually(`server ${id} did not respond with ${status}`, async () =>
        (await readyStatus(id)) === status ? true : null,
      )
    await waitForStatus(leader, 200)
    await waitForStatus(follower, 200)
    await request(url(follower, '/block'), { method: 'POST' })
    await waitForStatus(follower, 503)
    const { body } = await request(url(follower, '/ready'))
    expect(await body.json()).toEqual({ error: 'no contact with a leader' })
    await request(url(follower, '/unblock'), { method: 'POST' })
    await waitForStatus(follower, 200)
  })

  test('a follower that has lost entries is not ready, and the leader reports it', async () => {
    const cluster = await ProcessCluster.start(
      3,
      ['--election-timeout', '2000-3000'],
      part,
    )
    onTestFinished(() => cluster.remove())
    const leader = await cluster.leader()
    const follower = (leader + 1) % 3
    await request(`http://${cluster.address(leader)}/kv/x`, { method: 'PUT', body: '1' })
    await cluster.converged()
    await cluster.program(follower).kill()
    const log = join(cluster.dataDir(follower), 'raft.log')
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
  })
})

test.each([
  ['a log that ends before them', { conflictTerm: 0, conflictIndex: 2 }, 1],
  ['entries of another term in their place', { conflictTerm: 1, conflictIndex: 1 }, 1],
  ['more entries of the same term', { conflictTerm: 2, conflictIndex: 2 }, 0],
])('a follower has acknowledged 3 entries, and now has %s', (_, hint, alarms) => {
  const consensus = () => ({
    log: [1, 2, 2, 3].map((term) => ({ term })),
    matchIndex: new Map([[1, 3]]),
    report: () => ({ lastLogIndex: 4 }),
  })
  const logger = { error: vi.fn() }
  const reply = { kind: 'reply', from: 1, args: { success: false, ...hint } }
  new StatusTracker({ part: PARTS.part7, consensus, logger } as never).noteHeartbeat(
    reply as never,
  )
  expect(logger.error).toHaveBeenCalledTimes(alarms)
})
