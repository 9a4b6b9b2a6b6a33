// @module-tag real-time
/** Redirects, failures and HTTP methods. */
import { EventEmitter, once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { PassThrough } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { toRequestListener } from '../src/http/listen.ts'
import { textReply } from '../src/http/reply.ts'
import { createRequestHead, HttpFixture, readError } from './support/http-fixture.ts'

test('a follower redirects to the leader, preserving the path and query', async () => {
  const server = new HttpFixture({ leaderId: 2 })
  for (const [method, path] of [
    ['GET', '/kv/a%2Fb'],
    ['PUT', '/kv/%2E%2E'],
    ['POST', '/kv/x'],
    ['DELETE', '/kv/x'],
    ['GET', '/kv?prefix=a%26&limit=3'],
  ] as const) {
    const response = await server.request(method, path)
    expect(response.status).toBe(307)
    expect(response.headers.get('location')).toBe(`http://127.0.0.1:8002${path}`)
    expect(await response.json()).toEqual({
      error: 'this server is not the leader',
      outcome: 'not done',
    })
  }
})

test('a server that knows no leader responds 503 with Retry-After', async () => {
  const response = await new HttpFixture({ leaderId: null }).request('PUT', '/kv/x', {
    body: 'a',
  })
  expect(response.status).toBe(503)
  expect(response.headers.get('retry-after')).toBe('1')
  expect(await response.json()).toMatchObject({ outcome: 'not done' })
})

test('an overloaded server responds 503 immediately', async () => {
  const server = new HttpFixture({ limits: { entries: 0, length: 0, reads: 0 } })
  const response = await server.send('PUT', '/kv/x', { body: 'a' })
  expect(response.status).toBe(503)
  expect(response.headers.get('retry-after')).toBe('1')
  expect(await readError(response)).toContain('too many')
})

test('an unknown outcome is 504', async () => {
  const server = new HttpFixture()
  const pending = server.send('PUT', '/kv/x', { body: 'a' })
  await nextTurn()
  server.single.consensus.stop()
  const response = await pending
  expect(response.status).toBe(504)
  expect(await response.json()).toEqual({
    error: 'this server is shutting down',
    outcome: 'unknown',
  })
})

test('a truncated body is not stored', async () => {
  const server = new HttpFixture()
  const incoming = Object.assign(new PassThrough(), createRequestHead('PUT', '/kv/x'))
  incoming.write('half of i')
  const pending = server.app(incoming, new EventEmitter())
  await nextTurn()
  incoming.destroy()
  expect((await pending).status).toBe(400)
  expect(server.entriesAdded).toBe(0)
})

test('a client that disconnects is forgotten', async () => {
  const server = new HttpFixture()
  const outgoing = new EventEmitter()
  server.send('PUT', '/kv/x', { body: 'a' }, outgoing)
  await nextTurn()
  expect(server.single.service.gauge()).toMatchObject({ clients: 1, entries: 1 })
  outgoing.emit('close')
  expect(server.single.service.gauge().clients).toBe(0)
})

test('HEAD gets the same status and headers as GET', async () => {
  const server = new HttpFixture()
  const put = await server.request('PUT', '/kv/x', { body: 'abc' })
  const head = await server.request('HEAD', '/kv/x')
  expect(head.status).toBe(200)
  expect(head.headers.get('etag')).toBe(put.headers.get('etag'))
  expect((await server.request('HEAD', '/kv/y')).status).toBe(404)
})

test('OPTIONS lists the allowed methods, and any other method is 405', async () => {
  const server = new HttpFixture()
  for (const [path, allow] of [
    ['/kv/x', 'GET, PUT, POST, DELETE, HEAD, OPTIONS'],
    ['/kv', 'GET, HEAD, OPTIONS'],
    ['/status', 'GET, HEAD, OPTIONS'],
    ['/block', 'POST, OPTIONS'],
    ['/members', 'GET, POST, HEAD, OPTIONS'],
    ['/members/2', 'DELETE, OPTIONS'],
    ['/transfer', 'POST, OPTIONS'],
  ] as const) {
    const options = await server.request('OPTIONS', path)
    expect(options.status).toBe(204)
    expect(options.headers.get('allow')).toBe(allow)
    const patch = await server.request('PATCH', path)
    expect(patch.status).toBe(405)
    expect(patch.headers.get('allow')).toBe(allow)
    expect(await readError(patch)).toContain(allow)
  }
  expect((await server.request('GET', '/block')).status).toBe(405)
  expect(server.isBlocked).toBe(false)
})

test('an unknown path is 404', async () => {
  const response = await new HttpFixture().request('GET', '/nowhere')
  expect(response.status).toBe(404)
  expect(await readError(response)).toBe('no such path: /nowhere')
})

test.each([10, 50_000])('a body of %i words arrives whole', async (count) => {
  const text = 'é€😀 '.repeat(count)
  const reply = () => textReply(200, 'text/plain', text)
  const server = createServer(toRequestListener(reply, reply))
  onTestFinished(() => server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  expect(await (await fetch(`http://127.0.0.1:${port}`)).text()).toBe(text)
})
