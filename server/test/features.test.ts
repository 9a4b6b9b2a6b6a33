// @module-tag real-time
/** The HTTP API of parts 4 to 6 has what each part offers, and no more. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger } from 'tools/simulator'
import { freePorts } from 'tools/testing'
import { expect, onTestFinished, test } from 'vitest'
import { startServer } from '../src/fixed/serve.ts'
import { PARTS } from './support/parts.ts'

async function start(name: 'part4' | 'part5' | 'part6') {
  const folder = mkdtempSync(join(tmpdir(), 'raft-features-'))
  const [raft, http] = await freePorts(2)
  const server = await startServer(PARTS[name] as typeof PARTS.part6, {
    id: 0,
    members: [{ id: 0, raft: `127.0.0.1:${raft}`, http: `127.0.0.1:${http}` }],
    folder,
    logger: silentLogger,
    timing: { electionTimeout: [20, 20], heartbeatInterval: 5 },
    timeoutMs: 60_000,
    allowOrigins: [],
    maxConnections: 10,
    lease: false,
  })
  onTestFinished(async () => {
    await server.stop()
    rmSync(folder, { recursive: true })
  })
  const request = (path: string, init?: RequestInit) =>
    fetch(`http://127.0.0.1:${http}${path}`, init)
  await expect
    .poll(async () => (await request('/ready')).ok, { timeout: 60_000, interval: 10 })
    .toBe(true)
  return request
}

test.each([
  ['part4', { session: 404, follower: 400, snapshot: 404, unknownSession: 200 }],
  ['part5', { session: 201, follower: 200, snapshot: 404, unknownSession: 410 }],
  ['part6', { session: 201, follower: 200, snapshot: 200, unknownSession: 410 }],
] as const)('%s has the routes of its features', async (name, expected) => {
  const request = await start(name)
  const { HAS } = PARTS[name]
  const post = async (path: string, headers = {}) =>
    (await request(path, { method: 'POST', body: 'a', headers })).status
  expect(await post('/kv/x')).toBe(200)
  // A read is no change, although part 4 logs it.
  expect(await (await request('/kv/x')).text()).toBe('a')
  const applied = (await (await request('/applied')).text()).trimEnd().split('\n')
  expect(applied.map((line) => JSON.parse(line))).toMatchObject([
    { op: 'append', key: 'x' },
  ])
  const stale = await request('/kv/x?consistency=stale')
  expect([await stale.text(), stale.headers.has('applied-index')]).toEqual([
    'a',
    HAS.readIndex,
  ])
  expect({
    session: await post('/sessions'),
    follower: (await request('/kv/x?consistency=follower')).status,
    snapshot: await post('/snapshot'),
    unknownSession: await post('/kv/x', { 'Idempotency-Key': '99:1' }),
  }).toEqual(expected)
  expect((await request('/members')).status).toBe(404)
  const metrics = await (await request('/metrics')).text()
  const gauges = ['kv_keys', 'kv_sessions', 'raft_snapshot_index', 'raft_members']
  expect(gauges.map((gauge) => metrics.includes(gauge))).toEqual([
    true,
    HAS.sessions,
    HAS.snapshots,
    false,
  ])
})
