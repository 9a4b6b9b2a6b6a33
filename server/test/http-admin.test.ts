// @module-tag real-time
/** The HTTP routes for monitoring and controlling a server. */
import { EventEmitter } from 'node:events'
import { Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { createRequestHead, HttpFixture, readError } from './support/http-fixture.ts'

test('GET /ready tells a load balancer whether the server is ready, and why not', async () => {
  const server = new HttpFixture()
  const ready = await server.request('GET', '/ready')
  expect(ready.status).toBe(200)
  expect(await ready.json()).toEqual({ ready: true })
  server.whyNotReady = 'no contact with a leader'
  const notReady = await server.request('GET', '/ready')
  expect(notReady.status).toBe(503)
  expect(notReady.headers.get('retry-after')).toBe('1')
  expect(await readError(notReady)).toBe('no contact with a leader')
})

test('a server reports its status, applied changes and metrics', async () => {
  const server = new HttpFixture()
  expect(await (await server.request('GET', '/status')).json()).toEqual({ id: 0 })
  expect(await (await server.request('GET', '/applied')).text()).toBe(
    '{"index":1}\n{"index":2}\n',
  )
  await server.request('PUT', '/kv/x', { body: 'a' })
  const metrics = await server.request('GET', '/metrics')
  expect(metrics.headers.get('content-type')).toContain('text/plain')
  const text = await metrics.text()
  expect(text).toContain('kv_operations_total{op="put",outcome="done"} 1')
  expect(text).toContain('kv_operation_duration_seconds_count{op="put"} 1')
  expect(text).toContain('raft_is_leader 1')
  expect(text).toContain('kv_keys 1')
  expect(text).toContain('raft_members 1')
})

test('the test log streams as server-sent events while a client listens', async () => {
  const server = new HttpFixture()
  const response = await server.request('GET', '/log')
  expect(response.headers.get('content-type')).toBe('text/event-stream')
  const reader = (response.body as ReadableStream<Uint8Array>).getReader()
  const readChunk = async () => Buffer.from((await reader.read()).value ?? []).toString()
  expect(await readChunk()).toContain(': ')
  for (const onLine of server.logSubscribers) onLine('{"event":"note"}\n')
  expect(await readChunk()).toBe('data: {"event":"note"}\n\n')
  await reader.cancel()
  expect(server.logSubscribers.size).toBe(0)
  // A HEAD request doesn't subscribe.
  await server.request('HEAD', '/log')
  expect(server.logSubscribers.size).toBe(0)
})

test('a client that reads the log too slowly is disconnected', async () => {
  const server = new HttpFixture()
  const response = await server.request('GET', '/log')
  const line = 'x'.repeat(1024 * 1024)
  for (let i = 0; i < 20; i += 1) {
    for (const onLine of server.logSubscribers) onLine(line)
    await nextTurn()
  }
  expect(server.logSubscribers.size).toBe(0)
  await expect(response.text()).rejects.toThrow('too slow')
})

test('log lines are encoded once per turn and shared by all readers', async () => {
  const server = new HttpFixture()
  const openLogStream = async () => {
    const incoming = Object.assign(Readable.from([]), createRequestHead('GET', '/log'))
    return (await server.app(incoming, new EventEmitter())).body as Readable
  }
  const readers = [await openLogStream(), await openLogStream()]
  for (const reader of readers) reader.read()
  for (const line of ['1', '2'])
    for (const onLine of server.logSubscribers) onLine(`${line}\n`)
  await nextTurn()
  const [first, second] = readers.map((reader) => reader.read() as Buffer)
  expect(first?.toString()).toBe('data: 1\n\ndata: 2\n\n')
  expect(second).toBe(first)
})

test('a server can be isolated from its peers and reconnected', async () => {
  const server = new HttpFixture()
  expect(await (await server.request('POST', '/block')).json()).toEqual({
    blocked: true,
  })
  expect(server.isBlocked).toBe(true)
  expect(await (await server.request('POST', '/unblock')).json()).toEqual({
    blocked: false,
  })
  expect(server.isBlocked).toBe(false)
})

test('POST /snapshot takes a snapshot and returns its last index', async () => {
  const server = new HttpFixture()
  const value = 'x'.repeat(250_000)
  for (let i = 0; i < 6; i += 1) await server.request('PUT', '/kv/x', { body: value })
  // A request that arrives during a snapshot waits for that snapshot.
  const [first, second] = await Promise.all([
    server.request('POST', '/snapshot'),
    server.request('POST', '/snapshot'),
  ])
  expect(first.status).toBe(200)
  expect(await first.json()).toEqual({ lastIncludedIndex: 7 })
  expect(await second.json()).toEqual({ lastIncludedIndex: 7 })
  // Nothing has been applied since.
  const repeated = await server.request('POST', '/snapshot')
  expect(await repeated.json()).toEqual({ lastIncludedIndex: 7 })
  expect((await server.request('PUT', '/snapshot')).status).toBe(405)
  // The log retains a quarter of what was applied since the previous snapshot.
  const metrics = await (await server.request('GET', '/metrics')).text()
  expect(metrics).toContain('raft_snapshot_index 7\n')
  expect(metrics).toContain('raft_first_log_index 7\n')
  expect(metrics).toContain('raft_last_log_index 7\n')
})

test('a pending snapshot request fails when the server stops', async () => {
  const server = new HttpFixture()
  await server.request('PUT', '/kv/x', { body: 'x' })
  const pending = server.send('POST', '/snapshot')
  await nextTurn()
  server.single.consensus.stop()
  const response = await pending
  expect(response.status).toBe(503)
  expect(await response.json()).toEqual({ error: 'this server is shutting down' })
})

test('GET /snapshot downloads a file with every earlier write', async () => {
  const server = new HttpFixture()
  const response = await server.request('GET', '/snapshot')
  expect(response.status).toBe(200)
  expect(await response.text()).toBe('one\ntwo\n')
  server.isStopped = true
  const afterStop = await server.request('GET', '/snapshot')
  expect(afterStop.status).toBe(503)
  expect(await afterStop.json()).toEqual({ error: 'this server is shutting down' })
})

test('GET /snapshot on a follower waits for the read index', async () => {
  const server = new HttpFixture({ leaderId: 1 })
  let hasResponded = false
  const pending = server.send('GET', '/snapshot').then((response) => {
    hasResponded = true
    return response
  })
  await nextTurn()
  expect(hasResponded).toBe(false)
  server.readIndexCallbacks[0]?.(0)
  expect((await pending).status).toBe(200)
})
