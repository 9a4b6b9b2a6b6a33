// @module-tag real-time
/** Client sessions and idempotent retries over HTTP. */
import { expect, test } from 'vitest'
import { HttpFixture, headers, readError } from './support/http-fixture.ts'

test('POST /sessions opens a session, which the client can keep alive', async () => {
  const server = new HttpFixture()
  const registered = await server.request('POST', '/sessions')
  expect(registered.status).toBe(201)
  expect(registered.headers.get('location')).toBe('/sessions/2')
  expect(await registered.json()).toEqual({ client: 2 })
  expect(await (await server.request('POST', '/sessions')).json()).toEqual({ client: 3 })

  const keepAlive = await server.request('POST', '/sessions/2')
  expect(keepAlive.status).toBe(200)
  expect(await keepAlive.json()).toEqual({ kept: true })
  const unknown = await server.request('POST', '/sessions/9')
  expect(unknown.status).toBe(410)
  expect(await readError(unknown)).toContain('unknown or expired session')

  const { entriesAdded: entriesBefore } = server
  for (const client of ['0', '-1', 'x', '1.5', '1e3', '9'.repeat(16)]) {
    const rejected = await server.request('POST', `/sessions/${client}`)
    expect(rejected.status).toBe(400)
    expect(await readError(rejected)).toContain(`not ${client}`)
  }
  expect(server.entriesAdded).toBe(entriesBefore)
  for (const path of ['/sessions', '/sessions/2']) {
    expect((await server.request('OPTIONS', path)).headers.get('allow')).toBe(
      'POST, OPTIONS',
    )
    expect((await server.request('GET', path)).status).toBe(405)
  }
})

/** The header with a write's client ID, sequence number and acknowledgment. */
const idempotencyKey = (key: string) => headers(['Idempotency-Key', key])

test('a retry with the same Idempotency-Key runs once and gets the same response', async () => {
  const server = new HttpFixture()
  await server.request('POST', '/sessions')
  for (const [sequence, method, status] of [
    [1, 'PUT', 200],
    [2, 'POST', 200],
    [3, 'DELETE', 200],
    // Failures are cached too, even if the operation would succeed by now.
    [4, 'DELETE', 404],
  ] as const) {
    const init = { body: 'a', ...idempotencyKey(`2:${sequence}`) }
    const first = await server.request(method, '/kv/x', init)
    const retry = await server.request(method, '/kv/x', init)
    expect(first.status).toBe(status)
    expect(retry.status).toBe(status)
    expect(retry.headers.get('etag')).toBe(first.headers.get('etag'))
    expect(await retry.text()).toBe(await first.text())
  }
  expect((await server.request('GET', '/kv/x')).status).toBe(404)
  const ifExists = headers(['Idempotency-Key', '2:5'], ['If-Match', '*'])
  const put = () => server.request('PUT', '/kv/x', { body: 'a', ...ifExists })
  expect((await put()).status).toBe(412)
  await server.request('PUT', '/kv/x', { body: 'b' })
  expect((await put()).status).toBe(412)
  expect(await (await server.request('GET', '/kv/x')).text()).toBe('b')
})

test('an acknowledged write is 409, an unknown session is 410, and neither runs', async () => {
  const server = new HttpFixture()
  await server.request('POST', '/sessions')
  const append = (key: string) =>
    server.request('POST', '/kv/x', { body: 'a', ...idempotencyKey(key) })
  expect((await append('2:1')).status).toBe(200)
  expect((await append('2:2;acknowledged=1')).status).toBe(200)
  const lateRetry = await append('2:1')
  expect(lateRetry.status).toBe(409)
  expect(await readError(lateRetry)).toContain('acknowledged')
  // Responses this far behind are implicitly acknowledged and discarded.
  expect((await append('2:100')).status).toBe(200)
  expect((await append('2:3')).status).toBe(409)
  const unknown = await append('9:1')
  expect(unknown.status).toBe(410)
  expect(await readError(unknown)).toContain('was not executed')
  expect(await (await server.request('GET', '/kv/x')).text()).toBe('aaa')
})

test('a malformed Idempotency-Key is rejected', async () => {
  const server = new HttpFixture()
  for (const key of [
    '2',
    '2:',
    ':1',
    '2:0',
    '0:1',
    '2:1:1',
    '2:x',
    '2:1;acknowledged=x',
    '2:1;acknowledged=-1',
    '2:1;acknowledged=',
    '2:1;acknowledged=1',
    '2:1;answered=0',
  ]) {
    for (const method of ['PUT', 'POST', 'DELETE']) {
      const response = await server.request(method, '/kv/x', idempotencyKey(key))
      expect(response.status).toBe(400)
      expect(await readError(response)).toMatch(/Idempotency-Key|already acknowledged/)
    }
  }
  expect(server.entriesAdded).toBe(0)
  expect(
    (await server.request('PUT', '/kv/x', idempotencyKey('2:1;acknowledged=0'))).status,
  ).toBe(410)
})

test('a follower redirects session requests to the leader', async () => {
  for (const path of ['/sessions', '/sessions/2']) {
    const response = await new HttpFixture({ leaderId: 2 }).request('POST', path)
    expect(response.status).toBe(307)
    expect(response.headers.get('location')).toBe(`http://127.0.0.1:8002${path}`)
  }
})

test('CORS allows Idempotency-Key and exposes the staleness headers', async () => {
  const server = new HttpFixture()
  const origin: [string, string] = ['origin', 'http://page.example:1']
  const preflightHeaders = headers(origin, ['access-control-request-method', 'PUT'])
  const preflight = await server.request('OPTIONS', '/kv/x', preflightHeaders)
  const allowed = preflight.headers.get('access-control-allow-headers')
  expect(allowed).toContain('Idempotency-Key')
  const stale = await server.request('GET', '/kv/x?consistency=stale', headers(origin))
  const exposed = stale.headers.get('access-control-expose-headers')
  for (const name of ['Age', 'Applied-Index', 'Leader-Heard-Ms-Ago']) {
    expect(exposed).toContain(name)
  }
})
