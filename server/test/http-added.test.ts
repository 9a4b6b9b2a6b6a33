/** `POST /operations` has the checks of `/kv`. Our own operations stand in for added ones. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { ADDED, KeyValueStore } from '../../part7/src/kv.ts'
import { HttpFixture, headers, readError } from './support/http-fixture.ts'

const PUT = { op: 'put', key: 'x', value: '1' }
const declared = { ...ADDED }

beforeEach(() => {
  const get = { key: 'string', if: 'condition?' }
  Object.assign(ADDED, { get, put: { ...get, value: 'string' } })
})

afterEach(() => {
  Object.assign(ADDED, { get: declared.get, put: declared.put })
})

function post(server: HttpFixture, body: object, init: RequestInit = {}, query = '') {
  return server.request('POST', `/operations${query}`, {
    body: JSON.stringify(body),
    ...init,
  })
}

test('a result is sent whole, and a failed condition gets 412', async () => {
  const server = new HttpFixture()
  const replies = []
  for (const body of [{ op: 'get', key: 'x' }, PUT, { ...PUT, if: { absent: true } }]) {
    const response = await post(server, body)
    replies.push([response.status, await response.json()])
  }
  expect(replies).toEqual([
    [200, { kind: 'absent' }],
    [200, { kind: 'changed', version: 2, previous: null }],
    [412, { kind: 'mismatch', version: 2, error: expect.any(String) }],
  ])
  expect(server.entriesAdded).toBe(2)
})

test('a write goes through the log even if it asks for a stale read', async () => {
  const server = new HttpFixture({ leaderId: 1 })
  const response = await post(server, PUT, {}, '?consistency=stale')
  expect(response.status).toBe(307)
  expect(response.headers.get('location')).toBe(
    'http://127.0.0.1:8001/operations?consistency=stale',
  )
  const read = await post(server, { op: 'get', key: 'x' }, {}, '?consistency=stale')
  expect(await read.json()).toEqual({ kind: 'absent' })
  expect(read.headers.get('applied-index')).toBe('0')
})

test.each<[string, object, RequestInit, number]>([
  ['an undeclared operation', { op: 'delete', key: 'x' }, {}, 400],
  ['an invalid key', { ...PUT, key: '' }, {}, 400],
  ['a precondition header', PUT, headers(['if-match', '"1"']), 400],
  ['a long body', { ...PUT, value: 'x'.repeat(256 * 1024) }, {}, 413],
  ['another origin', PUT, headers(['origin', 'http://other.example']), 403],
  ['another host', PUT, headers(['host', 'other.example']), 403],
])('%s never reaches the log', async (_, body, init, status) => {
  const server = new HttpFixture()
  const response = await post(server, body, init)
  expect(response.status, await readError(response)).toBe(status)
  expect(server.entriesAdded).toBe(0)
})

test('a result that cannot be sent fails only its own request', async () => {
  const server = new HttpFixture()
  const apply = vi.spyOn(KeyValueStore.prototype, 'apply')
  onTestFinished(() => apply.mockRestore())
  const values = Array.from({ length: 5_000 }).fill('x'.repeat(250_000))
  apply.mockReturnValue({ kind: 'values', values } as never)
  expect((await post(server, { op: 'get', key: 'x' })).status).toBe(413)
  expect((await post(server, PUT)).status).toBe(500)
  // The listener turns this into a 500. Advancing the clock runs Raft, which must go on.
  const failure = server
    .send('POST', '/operations', { body: JSON.stringify(PUT) })
    .catch(String)
  apply
    .mockReturnValueOnce({ kind: 'sum', sum: 1n } as never)
    .mockReturnValue({ kind: 'absent' })
  expect((await post(server, PUT)).status).toBe(200)
  expect(await failure).toContain('BigInt')
})

test('it needs a token if the server does', async () => {
  const server = new HttpFixture({ tokens: ['secret'] })
  expect((await post(server, PUT)).status).toBe(401)
  const authorized = headers(['authorization', 'Bearer secret'])
  expect((await post(server, PUT, authorized)).status).toBe(200)
})

test('a server with its own state machine refuses it', async () => {
  const server = new HttpFixture({ isEmbedded: true })
  expect((await post(server, PUT)).status).toBe(403)
  expect(server.entriesAdded).toBe(0)
})
